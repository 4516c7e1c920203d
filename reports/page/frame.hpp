// What all pages share: colours and type, light and dark, and the one script of ours that the
// security policy lets run. Nothing is fetched.
#pragma once

#include <string>
#include <string_view>

namespace faultrig {

// Up to <main>. `style`: what this page adds to the common one. `policy`: what may run in it and
// where it may ask; empty where whoever serves the page says so.
std::string page_head(std::string_view title, std::string_view style, std::string_view policy);
// From </main> on, with the script; `payload` is what it draws from, or empty.
std::string page_foot(const std::string& payload);

// A page that is a list: of a suite's problems, of a class. Elements with `data-entry` can be
// searched, and <section> among them gone through by keys.
std::string list_page(std::string_view title, std::string_view style, const std::string& banner,
                      const std::string& body);
// The coloured head of a page. `css`: valid, unknown or invalid. Texts are escaped here.
std::string page_banner(std::string_view css, std::string_view word, std::string_view lead,
                        std::string_view details);
// "2026-12-20 07:02" of "2026-12-20T07:02:11Z".
std::string minute_of(const std::string& started_at);
// A command with a button that copies it. `id`: unique within the page.
std::string command_line(std::string_view id, std::string_view command);

// The script of the page, as the build made it of reports/web (cmake/web_page.cmake).

// Empty where the build had no bundler: then the page is a still one.
std::string_view page_bundle();
// "sha256-...", by which the page's security policy lets this script run and no other.
std::string page_bundle_source();

}  // namespace faultrig
