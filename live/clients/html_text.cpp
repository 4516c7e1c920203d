#include "live/clients/html_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "checkers/strings.hpp"

namespace faultrig::live {
namespace {

constexpr const char* html_spaces = " \t\r\n";

// The length of the tag, comment, script or style at the start of `markup`, which is in lower case.
std::size_t length_of_markup(std::string_view markup) {
  const std::string_view closing = markup.starts_with("<!--")      ? "-->"
                                   : markup.starts_with("<script") ? "</script>"
                                   : markup.starts_with("<style")  ? "</style>"
                                                                   : ">";
  const std::size_t end = markup.find(closing);
  return end == markup.npos ? markup.size() : end + closing.size();
}

}  // namespace

std::optional<std::string> text_of_html_page(std::string_view body) {
  body = strings::trim(body, html_spaces);
  if (!body.starts_with('<')) return std::nullopt;
  const std::string lower = strings::lower_case(std::string(body));
  if (!lower.starts_with("<!doctype html") && !lower.starts_with("<html")) return std::nullopt;
  std::string text;
  for (std::size_t at = 0; at < body.size();) {
    const std::size_t tag = std::min(body.find('<', at), body.size());
    text.append(body.substr(at, tag - at)).push_back(' ');
    at = tag + length_of_markup(std::string_view(lower).substr(tag));
  }
  text = fmt::to_string(fmt::join(strings::words(text, html_spaces), " "));
  return text.empty() ? std::nullopt : std::optional(text);
}

}  // namespace faultrig::live
