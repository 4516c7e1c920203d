// The parts that all HTML pages share: colors and fonts in light and dark themes, and the only
// script that the security policy allows. Pages fetch nothing.
#pragma once

#include <string>
#include <string_view>

namespace faultrig {

// Returns the start of a page, up to <main>. `style` is additional CSS. `policy` is the content
// security policy; empty if the server sends it.
std::string page_head(std::string_view title, std::string_view style, std::string_view policy);
// Returns the end of a page from </main> on, with the script. `payload` is the script's data, or
// empty.
std::string page_foot(const std::string& payload);

// Returns a complete page that shows a list, such as a suite's problems or a class's grades.
// Elements with `data-entry` are searchable, and the keyboard steps through those that are a
// <section>.
std::string list_page(std::string_view title, std::string_view style, const std::string& banner,
                      const std::string& body);
// Returns the colored banner of a page. `css` is "valid", "unknown", "invalid" or "neutral". It
// escapes the texts.
std::string page_banner(std::string_view css, std::string_view word, std::string_view lead,
                        std::string_view details);
// Shortens a timestamp like "2026-12-20T07:02:11Z" to "2026-12-20 07:02".
std::string minute_of(const std::string& started_at);
// Returns HTML for a command with a copy button. `id` must be unique within the page.
std::string command_line(std::string_view id, std::string_view command);

// Returns the JavaScript bundle built from reports/web (cmake/web_page.cmake). It is empty if the
// build had no bundler, and pages are then static.
std::string_view page_bundle();
// Returns the script's hash, "sha256-...", by which the content security policy allows it and no
// other.
std::string page_bundle_source();

}  // namespace faultrig
