// Marks a line of a node's log that its process did not finish.
//
// C's stdio writes to a file in blocks, so a killed process often leaves half a line. The backend
// ends that line with this mark before it starts the next process, and checks ignore such lines.
#pragma once

#include <string_view>

namespace faultrig {

inline constexpr std::string_view cut_line_mark = " [faultrig: the process ended here]";

}  // namespace faultrig
