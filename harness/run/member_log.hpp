// The log of the program that tells a system about a joining or leaving node, in the node's folder.
#pragma once

#include <string_view>

namespace faultrig {

// The name of that log.
inline constexpr const char* teller_log = "members.txt";
// The line that it writes once the data folder of a joining node is empty.
inline constexpr std::string_view data_reset_line = "faultrig: the data folder was reset";

}  // namespace faultrig
