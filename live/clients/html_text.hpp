// The visible text of an HTML error page. Messages quote only the start of a response, which in a
// page is markup that says nothing about the error.
//
// Cost: linear in the size of the page.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace faultrig::live {

// The title and the text, on one line, without tags, comments, scripts and styles. Entities stay as
// they are. Nothing if the body is not an HTML document, or has no text.
std::optional<std::string> text_of_html_page(std::string_view body);

}  // namespace faultrig::live
