// Recognizes files that are not histories, and suggests what to do instead:
// results, pages, pictures, source code, logs without operations. Cost: linear.
#pragma once

#include <string>
#include <string_view>

namespace faultrig {

// Returns an error message that says what the text seems to be instead, such as Jepsen's results
// file.
std::string why_no_history(std::string_view text);

// Returns a description of a binary file, recognized by its first bytes; empty for any other
// content.
std::string_view name_of_binary(std::string_view content);

}  // namespace faultrig
