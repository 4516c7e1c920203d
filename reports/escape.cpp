#include "reports/words.hpp"

#include "checkers/history/shown_text.hpp"

namespace faultrig {

std::string escape_markup(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (const char byte : visible(text)) {
    switch (byte) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&quot;";
        break;
      case '\'':
        out += "&#39;";
        break;
      default:
        out += byte;
    }
  }
  return out;
}

std::string markup_with_code(std::string_view text) {
  std::string out = escape_markup(text);
  for (std::size_t at = out.find('`'); at != std::string::npos; at = out.find('`', at)) {
    const std::size_t end = out.find('`', at + 1);
    if (end == std::string::npos) break;
    out.replace(end, 1, "</code>").replace(at, 1, "<code>");
  }
  return out;
}

}  // namespace faultrig
