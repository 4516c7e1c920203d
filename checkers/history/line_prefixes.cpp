#include "checkers/history/line_prefixes.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

bool is_space_or_tab(char c) { return c == ' ' || c == '\t'; }
bool is_in_name(char c) {
  return is_ascii_letter(c) || is_ascii_digit(c) || c == '_' || c == '-' || c == '.' || c == '/' ||
         c == '@' || c == '$';
}

// Steps through a line; each step is false, and stays where it is, when something else comes.
class LineStart {
 public:
  explicit LineStart(std::string_view line) : line_(line) {}

  std::size_t at() const { return at_; }
  std::string_view rest() const { return line_.substr(at_); }
  bool take(std::string_view text) {
    if (!rest().starts_with(text)) return false;
    at_ += text.size();
    return true;
  }
  template <typename Kind>
  std::size_t run(Kind is_of) {
    const std::size_t begin = at_;
    while (at_ < line_.size() && is_of(line_[at_])) ++at_;
    return at_ - begin;
  }
  std::size_t blanks() { return run(is_space_or_tab); }
  // 0 in the pattern stands for any digit, and everything else for itself.
  bool digits_like(std::string_view pattern) {
    if (rest().size() < pattern.size()) return false;
    for (std::size_t i = 0; i < pattern.size(); ++i) {
      const char c = line_[at_ + i];
      if (pattern[i] == '0' ? !is_ascii_digit(c) : c != pattern[i]) return false;
    }
    at_ += pattern.size();
    return true;
  }

 private:
  std::string_view line_;
  std::size_t at_ = 0;
};

// Where an operation begins, nothing stands before it: `3 :invoke`, `p0 |--`, `[1] call`.
bool begins_history(std::string_view line) {
  if (line.find("jepsen.util") != line.npos || line.find("jepsen.print") != line.npos) return true;
  std::string_view rest = line;
  const std::string_view first = take_word(rest), second = take_word(rest);
  const bool is_type = second.starts_with(':') && event_type_from(second.substr(1)).has_value();
  if (is_type && take_word(rest).starts_with(':') && first.find(':', 1) == first.npos) return true;
  if (first == "check" || (first.starts_with('[') && (second == "call" || second == "return"))) {
    return true;
  }
  const bool is_row = first.size() > 1 && first[0] == 'p' && is_ascii_digit(first[1]);
  return is_row && second.starts_with("|-");
}

std::size_t length_of_quote(std::string_view line) {
  LineStart start(line);
  start.blanks();
  if (!start.take(">")) return 0;
  start.take(" ");
  return start.at();
}

// `number` is that of the line, to be looked at beside those of the others.
std::size_t length_of_number(std::string_view line, std::int64_t& number) {
  LineStart start(line);
  start.blanks();
  const std::size_t begin = start.at();
  if (start.run(is_ascii_digit) == 0) return 0;
  number = whole<std::int64_t>(line.substr(begin, start.at() - begin)).value_or(-1);
  const bool is_marked = start.take(":") || start.take("\t") || start.take("|") ||
                         start.take(".") || start.take(")") || start.take("-");
  if (!is_marked && !start.take(" ")) return 0;
  return start.at();
}

// `run.log:` of grep.
std::size_t length_of_file(std::string_view line) {
  LineStart start(line);
  const std::size_t name = start.run(is_in_name);
  const std::size_t dot = line.substr(0, name).rfind('.');
  const bool is_file = dot != line.npos && dot + 1 < name && is_ascii_letter(line[dot + 1]);
  return is_file && start.take(":") && !start.rest().starts_with(' ') ? start.at() : 0;
}

std::size_t length_of_service(std::string_view line) {
  LineStart start(line);
  if (start.take("[pod/")) {
    start.run([](char c) { return c != ']'; });
    if (!start.take("]")) return 0;
    start.take(" ");
    return start.at();
  }
  const std::size_t name = start.run(is_in_name);
  if (name == 0 || !std::any_of(line.begin(), line.begin() + static_cast<std::ptrdiff_t>(name),
                                is_ascii_letter)) {
    return 0;
  }
  start.blanks();
  if (!start.take("|")) return 0;
  if (!start.rest().empty() && !start.take(" ")) return 0;
  return start.at();
}

bool take_clock(LineStart& start) {
  if (!start.digits_like("00:00:00")) return false;
  if (start.take(".") || start.take(",")) start.run(is_ascii_digit);
  return true;
}

bool take_day(LineStart& start) {
  return start.digits_like("0000-00-00") || start.digits_like("0000/00/00");
}

// "May  1 ", as syslog writes it.
bool take_month(LineStart& start) {
  constexpr std::string_view months = "JanFebMarAprMayJunJulAugSepOctNovDec";
  const std::size_t month = months.find(start.rest().substr(0, 3));
  if (start.rest().size() < 3 || month == months.npos || month % 3 != 0) return false;
  start.take(start.rest().substr(0, 3));
  return start.blanks() > 0 && start.run(is_ascii_digit) > 0 && start.take(" ");
}

std::size_t length_of_time(std::string_view line) {
  LineStart start(line);
  const bool is_in_brackets = start.take("[") || start.take("(");
  start.blanks();
  if (take_day(start)) {
    if (!start.take("T") && !start.take(" ")) return 0;
    if (!take_clock(start)) return 0;
  } else if (take_month(start)) {
    if (!take_clock(start)) return 0;
  } else if (!take_clock(start)) {  // seconds since 1970, or since a start
    const std::size_t digits = start.run(is_ascii_digit);
    if (digits == 0 || !start.take(".") || start.run(is_ascii_digit) < 3) return 0;
  }
  if (!start.take("Z") && !start.take("{GMT}") && !start.take(" UTC") &&
      (start.take("+") || start.take("-"))) {
    start.run([](char c) { return is_ascii_digit(c) || c == ':'; });
  }
  if (is_in_brackets && !start.take("]") && !start.take(")")) return 0;
  start.take(":");
  return start.rest().empty() || start.blanks() > 0 ? start.at() : 0;
}

// [INFO], and what stands in brackets beside it: [main].
std::size_t length_in_brackets(std::string_view line) {
  LineStart start(line);
  if (!start.take("[") || start.run(is_ascii_letter) == 0) return 0;
  start.run([](char c) { return is_in_name(c) || c == ' ' || c == ':'; });
  if (!start.take("]")) return 0;
  start.take(":");
  return start.blanks() > 0 ? start.at() : 0;
}

std::size_t length_of_level(std::string_view line) {
  constexpr std::array<std::string_view, 12> levels = {"TRACE",   "DEBUG", "INFO", "NOTICE",
                                                       "WARNING", "WARN",  "info", "debug",
                                                       "warn",    "ERROR", "Info", "error"};
  for (const std::string_view level : levels) {
    LineStart start(line);
    if (!start.take(level)) continue;
    start.take(":");
    if (start.blanks() > 0) return start.at();
  }
  return 0;
}

// A name that says who logs: `tester`, `tester[12]:`, `org.example.Tester -`.
std::size_t length_of_logger(std::string_view line) {
  LineStart start(line);
  if (line.empty() || !is_ascii_letter(line[0]) || start.run(is_in_name) < 2) return 0;
  if (start.take("[")) {
    start.run(is_ascii_digit);
    if (!start.take("]")) return 0;
  }
  start.take(":");
  if (start.blanks() == 0) return 0;
  if (start.take("- ") || start.take(": ")) start.blanks();
  return start.at();
}

enum class Prefix { quote, file, service, time, in_brackets, level, number, logger };
constexpr std::array all_prefixes = {Prefix::quote,  Prefix::file,        Prefix::service,
                                     Prefix::time,   Prefix::in_brackets, Prefix::level,
                                     Prefix::number, Prefix::logger};

std::size_t length_of(Prefix prefix, std::string_view line, std::int64_t& number) {
  switch (prefix) {
    case Prefix::quote:
      return length_of_quote(line);
    case Prefix::file:
      return length_of_file(line);
    case Prefix::service:
      return length_of_service(line);
    case Prefix::time:
      return length_of_time(line);
    case Prefix::in_brackets:
      return length_in_brackets(line);
    case Prefix::level:
      return length_of_level(line);
    case Prefix::number:
      return length_of_number(line, number);
    case Prefix::logger:
      return length_of_logger(line);
  }
  return 0;
}

// Lines between two empty ones.
class Paragraph {
 public:
  explicit Paragraph(std::vector<std::string_view> lines) : lines_(std::move(lines)) {}

  std::vector<std::string_view> without_prefixes() {
    constexpr int most_kinds = 16;  // one after the other
    for (int i = 0; i < most_kinds; ++i) {
      if (std::none_of(all_prefixes.begin(), all_prefixes.end(),
                       [&](Prefix prefix) { return take(prefix); })) {
        break;
      }
    }
    return std::move(lines_);
  }

 private:
  // Whether most lines had it.
  bool take(Prefix prefix) {
    // A word before each line may be one of the history, unless a logger was at work.
    if (prefix == Prefix::logger && !is_logged_) return false;
    std::vector<std::size_t> lengths;
    std::size_t having = 0;
    std::int64_t last = -1;
    std::string_view logger;
    for (const std::string_view line : lines_) {
      std::int64_t number = last + 1;
      const std::size_t length = begins_history(line) ? 0 : length_of(prefix, line, number);
      lengths.push_back(length);
      if (length == 0) continue;
      if (prefix == Prefix::number && number <= last) return false;
      const std::string_view name = without_blanks(line.substr(0, length));
      if (prefix == Prefix::logger && having > 0 && name != logger) return false;
      logger = name;
      last = number;
      ++having;
    }
    const bool is_enough = prefix == Prefix::quote ? having > 0 : having * 2 > lines_.size();
    if (!is_enough) return false;
    for (std::size_t i = 0; i < lines_.size(); ++i) lines_[i].remove_prefix(lengths[i]);
    is_logged_ = is_logged_ || prefix == Prefix::time || prefix == Prefix::level ||
                 prefix == Prefix::in_brackets;
    return true;
  }

  std::vector<std::string_view> lines_;
  bool is_logged_ = false;
};

}  // namespace

std::string without_line_prefixes(std::string_view text) {
  std::string result;
  result.reserve(text.size());
  std::vector<std::string_view> lines;
  const auto end_paragraph = [&] {
    for (const std::string_view line : Paragraph(std::move(lines)).without_prefixes()) {
      result += line;
      result += '\n';
    }
    lines.clear();
  };
  bool is_whole = true;
  while (!text.empty()) {
    const std::string_view line = take_line(text, is_whole);
    if (!without_blanks(line).empty()) {
      lines.push_back(line);
      continue;
    }
    end_paragraph();
    result += '\n';
  }
  end_paragraph();
  if (!is_whole && !result.empty()) result.pop_back();
  return result;
}

}  // namespace faultrig
