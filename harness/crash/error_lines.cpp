#include "harness/crash/error_lines.hpp"

#include <algorithm>
#include <cctype>

#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/crash/crash.hpp"
#include "harness/plain_log_line.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_log_prefix = 80;  // a line's timestamp and level come within it
constexpr std::size_t max_signature_length = 140;
constexpr std::size_t max_error_line_length = 300;

bool is_log_letter(char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0; }

// In `shape`, a 9 stands for any digit.
bool starts_with_shape(std::string_view text, std::string_view shape) {
  return std::ranges::equal(text.substr(0, shape.size()), shape, [](char c, char wanted) {
    return wanted == '9' ? c >= '0' && c <= '9' : c == wanted;
  });
}

// A date may have the name of a month, so all that precedes the time of day is dropped.
std::string_view after_timestamp(std::string_view line) {
  for (std::size_t at = 0; at < std::min(line.size(), max_log_prefix); ++at) {
    if (!starts_with_shape(line.substr(at), "99:99:99")) continue;
    const std::size_t end = line.find_first_not_of("0123456789:.,+-Z", at);
    return end == std::string_view::npos ? line.substr(0, at) : line.substr(end);
  }
  return line;
}

std::string without_folders(std::string_view line) {
  constexpr std::string_view separators = " \t\"'`=(),[]";
  std::string text;
  while (!line.empty()) {
    const std::size_t length = std::min(line.find_first_of(separators), line.size() - 1) + 1;
    const std::string_view word = line.substr(0, length);
    text += word.starts_with('/') ? word.substr(word.rfind('/') + 1) : word;
    line.remove_prefix(length);
  }
  return text;
}

}  // namespace

std::string line_signature(std::string_view line) {
  std::string storage;
  std::string text = crash_identity(without_folders(
      after_timestamp(plain_log_line(line.substr(0, 4 * max_error_line_length), storage))));
  auto start = std::ranges::find_if(text, is_log_letter);
  if (start != text.begin() && start != text.end() && *(start - 1) == '[') --start;
  text.erase(text.begin(), start);
  // Shortening with `shown` would add the length, which differs from line to line.
  if (text.size() > max_signature_length) {
    const std::size_t space = text.rfind(' ', max_signature_length);
    const bool is_near = space != std::string::npos && space > max_signature_length / 2;
    text = text.substr(0, is_near ? space : max_signature_length) + " ...";
  }
  return visible_line(strings::trim(text));
}

bool has_error_level(std::string_view line) {
  if (starts_with_shape(line, "E9999") || starts_with_shape(line, "F9999")) return true;  // glog
  constexpr std::string_view errors[] = {"ERR",      "ERRO",  "ERROR",  "FATAL", "CRIT",
                                         "CRITICAL", "PANIC", "SEVERE", "EMER",  "EMERG"};
  constexpr std::string_view others[] = {"TRACE", "DEBUG", "DBG",     "INFO",  "INF",
                                         "LOG",   "WARN",  "WARNING", "NOTICE"};
  const std::string_view prefix = line.substr(0, max_log_prefix);
  for (const auto* at = prefix.begin(); at != prefix.end();) {
    const auto* const begin = std::find_if(at, prefix.end(), is_log_letter);
    at = std::find_if_not(begin, prefix.end(), is_log_letter);
    const std::string_view word(begin, at);
    if (strings::is_among(word, errors)) return true;
    if (strings::is_among(word, others)) return false;
  }
  return strings::contains_any(
             prefix, {"[error]", "[crit]", "[emerg]", "[E]", " E | ", " C | ", R"("s":"E")"}) ||
         strings::contains_any(line, {"level=error", "level=fatal", R"("level":"error")",
                                      R"("level": "error")", R"("level":"fatal")"}) ||
         line.starts_with("error:") || line.starts_with("fatal:");
}

std::string cause_of_exit(const std::vector<std::string>& last_lines,
                          const std::set<std::string>& routine) {
  std::string last;
  for (const std::string& line : last_lines) {
    std::string signature = line_signature(line);
    if (signature.empty() || routine.contains(signature)) continue;
    const bool is_error =
        has_error_level(line) ||
        strings::contains_any(strings::lower_case(signature),
                              {"error", "exception", "fatal", "cannot", "can't", "could not",
                               "unable", "failed", "corrupt", "invalid", "bad "});
    if (is_error) return signature;
    last = std::move(signature);
  }
  return last;
}

void note_error_line(std::string_view line, ErrorLines& lines) {
  if (lines.size() >= max_error_lines) return;
  std::string storage;
  line = plain_log_line(line, storage);
  if (!has_error_level(line)) return;
  const auto [entry, is_new] = lines.try_emplace(line_signature(line));
  if (is_new) entry->second = shown(line, max_error_line_length);
}

}  // namespace faultrig
