// Recognizes files that are not histories, and suggests what to do instead:
// results, pages, pictures, source code, logs without operations. Cost: linear.
#pragma once

#include <string>
#include <string_view>

namespace faultrig {

// "this is Jepsen's result, and no history; ..."
std::string why_no_history(std::string_view text);

// The same of a file that is no text, by its first bytes; empty for others.
std::string_view name_of_binary(std::string_view content);

}  // namespace faultrig
