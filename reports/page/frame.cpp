#include "reports/page/frame.hpp"

#include <fmt/format.h>

#include <charconv>
#include <cstddef>

#include "harness/archives.hpp"
#include "reports/html.hpp"
#include "reports/web/styles.hpp"
#include "reports/words.hpp"

namespace faultrig {

std::string page_head(std::string_view title, std::string_view style, std::string_view policy) {
  const std::string element =
      policy.empty()
          ? ""
          : fmt::format(
                "<meta http-equiv='Content-Security-Policy' content=\"{}; base-uri 'none'\">\n",
                policy);
  return fmt::format(
      "<!doctype html>\n<html lang='en'><head><meta charset='utf-8'>\n{}"
      "<meta name='viewport' content='width=device-width,initial-scale=1'>\n"
      "<title>{} - faultrig</title>\n<style>{}{}</style></head>\n<body><main>\n",
      element, escape_markup(title), page_style, style);
}

std::string page_foot(const std::string& payload) {
  std::string text = "</main>";
  const std::string_view bundle = page_bundle();
  if (bundle.empty()) {
    text += fmt::format("<script>{}</script>", page_script);
  } else {
    if (!payload.empty()) {
      text += "<script type='text/plain' id='payload'>" + payload + "</script>\n";
    }
    text += "<script>";
    text += bundle;
    text += "</script>";
  }
  return text + "</body></html>\n";
}

std::string list_page(std::string_view title, std::string_view style, const std::string& banner,
                      const std::string& body) {
  // Without the bundle there is only the script of the copy buttons, which has no digest.
  const std::string policy =
      page_bundle().empty()
          ? "default-src 'none'; script-src 'unsafe-inline'; style-src 'unsafe-inline'"
          : page_policy(false);
  const std::string all_style = std::string(list_style) + std::string(style);
  return page_head(title, all_style, policy) + banner + "<div id='list'></div>\n" + body +
         page_foot("");
}

std::string page_banner(std::string_view css, std::string_view word, std::string_view lead,
                        std::string_view details) {
  return fmt::format(
      "<header class='{0}'><h1 class='{0}'>{1}</h1><div>\n<p class='lead'>{2}</p>\n<p>{3}</p>\n"
      "</div></header>\n",
      css, escape_markup(word), escape_markup(lead), escape_markup(details));
}

std::string minute_of(const std::string& started_at) {
  std::string text = started_at.substr(0, 16);
  if (text.size() == 16) text[10] = ' ';
  return text;
}

std::string command_line(std::string_view id, std::string_view command) {
  // Lines break between words only, and not behind the dashes of a flag.
  std::string words = "<span>";
  for (const char letter : escape_markup(command)) {
    words += letter == ' ' ? std::string("</span> <span>") : std::string(1, letter);
  }
  words += "</span>";
  return fmt::format(
      "<div class='repeat'><pre id='{0}' tabindex='0'>{1}</pre>"
      "<button type='button' data-copy='{0}'>copy</button></div>\n",
      id, words);
}

}  // namespace faultrig

#ifdef FAULTRIG_PAGE_BUNDLE
namespace faultrig::live {  // where cmake/embed.cmake puts them
extern const unsigned char page_bundle_bytes[];
extern const std::size_t page_bundle_bytes_size;
extern const unsigned char page_bundle_digest[];  // in hexadecimal digits, then the file's name
extern const std::size_t page_bundle_digest_size;
}  // namespace faultrig::live
#endif

namespace faultrig {

#ifdef FAULTRIG_PAGE_BUNDLE
std::string_view page_bundle() {
  return {reinterpret_cast<const char*>(live::page_bundle_bytes), live::page_bundle_bytes_size};
}

std::string page_bundle_source() {
  const std::string_view digits(reinterpret_cast<const char*>(live::page_bundle_digest), 64);
  std::string digest;
  for (std::size_t i = 0; i < digits.size(); i += 2) {
    unsigned byte = 0;
    std::from_chars(digits.data() + i, digits.data() + i + 2, byte, 16);
    digest += static_cast<char>(byte);
  }
  return "sha256-" + to_base64(digest);
}
#else
std::string_view page_bundle() { return {}; }
std::string page_bundle_source() { return ""; }
#endif

}  // namespace faultrig
