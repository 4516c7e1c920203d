#include "checkers/history/pasted/cleanup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <limits>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

constexpr char escape = '\x1B';

// The first byte from `at` on that is not ASCII; the size when there is none.
std::size_t first_beyond_ascii(std::string_view text, std::size_t at) {
  constexpr std::uint64_t high_bits = 0x8080808080808080ULL;
  std::array<std::uint64_t, 8> many{};
  for (; at + sizeof many <= text.size(); at += sizeof many) {
    std::memcpy(many.data(), text.data() + at, sizeof many);
    const std::uint64_t any =
        (many[0] | many[1] | many[2] | many[3]) | (many[4] | many[5] | many[6] | many[7]);
    if ((any & high_bits) != 0) break;
  }
  while (at < text.size() && static_cast<unsigned char>(text[at]) < 0x80) ++at;
  return at;
}

enum class Meant { itself, blank, nothing, quote, apostrophe, minus, long_dash };

Meant plain_form_of(char32_t point) {
  const auto is_within = [&](char32_t first, char32_t last) {
    return point >= first && point <= last;
  };
  if (point == 0xA0 || point == 0x1680 || is_within(0x2000, 0x200A) || is_within(0x2028, 0x2029) ||
      point == 0x202F || point == 0x205F || point == 0x3000) {
    return Meant::blank;
  }
  if (point == 0xAD || is_within(0x200B, 0x200F) || is_within(0x202A, 0x202E) ||
      is_within(0x2060, 0x2069) || point == 0xFEFF) {
    return Meant::nothing;
  }
  if (is_within(0x201C, 0x201F) || point == 0xFF02) return Meant::quote;
  if (is_within(0x2018, 0x201B) || point == 0xFF07) return Meant::apostrophe;
  if (is_within(0x2010, 0x2012) || point == 0x2212 || point == 0xFF0D) return Meant::minus;
  if (is_within(0x2013, 0x2014)) return Meant::long_dash;
  return Meant::itself;
}

bool is_of_a_word(char c) { return is_ascii_letter(c) || is_ascii_digit(c); }

// As they stand in the source of a web page.
struct Entity {
  std::string_view name;
  Meant meant;
  std::string_view plain;
};
constexpr std::array<Entity, 8> entities = {{{"&quot;", Meant::quote, "\""},
                                             {"&#34;", Meant::quote, "\""},
                                             {"&#39;", Meant::apostrophe, "'"},
                                             {"&apos;", Meant::apostrophe, "'"},
                                             {"&nbsp;", Meant::blank, " "},
                                             {"&gt;", Meant::itself, ">"},
                                             {"&lt;", Meant::itself, "<"},
                                             {"&amp;", Meant::itself, "&"}}};

// How long the order to a terminal is that begins at `at` with ESC (ECMA-48).
std::size_t length_of_order(std::string_view text, std::size_t at) {
  std::size_t end = at + 1;
  if (end == text.size()) return 1;
  if (text[end] == ']') {  // a title or a link, up to BEL or ESC and a backslash
    for (++end; end < text.size() && text[end] != '\n'; ++end) {
      if (text[end] == '\a') return end + 1 - at;
      if (text[end] == escape) return std::min(end + 2, text.size()) - at;
    }
    return end - at;
  }
  if (text[end] != '[') return 2;
  ++end;
  while (end < text.size() && text[end] >= 0x20 && text[end] <= 0x3F) ++end;
  return std::min(end + 1, text.size()) - at;
}

class Plainer {
 public:
  // `blanks_in_texts`: a page has made them.
  Plainer(std::string_view text, bool blanks_in_texts)
      : text_(text), blanks_in_texts_(blanks_in_texts) {}

  std::string result() {
    out_.reserve(text_.size());
    for (std::size_t at = 0; at < text_.size();) {
      const char c = text_[at];
      if (c == escape) {
        at += length_of_order(text_, at);
      } else if (static_cast<unsigned char>(c) >= 0x80) {
        at += take_wide(at);
      } else if (const Entity* const entity = entity_at(at)) {
        const std::size_t end = at + entity->name.size();
        put(entity->meant, entity->plain, end < text_.size() ? text_[end] : '\n');
        at = end;
      } else {
        follow(at);
        out_ += c;
        ++at;
      }
    }
    return std::move(out_);
  }
  bool has_blank_between() const { return has_blank_between_; }
  bool has_blank_in_text() const { return has_blank_in_text_; }

 private:
  enum class Within { nothing, plain_quotes, typographic_quotes };

  // Texts end with their line: what prose leaves open goes no further.
  void follow(std::size_t at) {
    const char c = text_[at];
    if (c == '\n') within_ = Within::nothing;
    const bool is_escaped = within_ != Within::nothing && is_after_backslash_;
    is_after_backslash_ = c == '\\' && !is_escaped;
    if (c != '"' || is_escaped) return;
    within_ = within_ == Within::nothing ? Within::plain_quotes : Within::nothing;
  }

  // None within quotes, where it is a value.
  const Entity* entity_at(std::size_t at) const {
    if (text_[at] != '&' || within_ == Within::plain_quotes) return nullptr;
    const auto* const found = std::find_if(
        entities.begin(), entities.end(),
        [&](const Entity& entity) { return text_.substr(at).starts_with(entity.name); });
    return found == entities.end() ? nullptr : found;
  }

  std::size_t take_wide(std::size_t at) {
    const Utf8Character character = first_character(text_.substr(at));
    const std::size_t length = std::max<std::size_t>(character.length, 1);
    const Meant meant = character.length == 0 ? Meant::itself : plain_form_of(character.point);
    is_after_backslash_ = false;
    if (within_ == Within::plain_quotes) {
      has_blank_in_text_ = has_blank_in_text_ || character.point == 0xA0;
      if (blanks_in_texts_ && character.point == 0xA0) {
        out_ += ' ';
      } else {
        out_ += text_.substr(at, length);
      }
      return length;
    }
    const char next = at + length < text_.size() ? text_[at + length] : '\n';
    put(meant, text_.substr(at, length), next);
    return length;
  }

  void put(Meant meant, std::string_view character, char next) {
    const char last = out_.empty() ? '\n' : out_.back();
    switch (meant) {
      case Meant::blank:
        has_blank_between_ = true;
        out_ += ' ';
        return;
      case Meant::nothing:
        return;
      case Meant::quote:
        within_ =
            within_ == Within::typographic_quotes ? Within::nothing : Within::typographic_quotes;
        out_ += '"';
        return;
      case Meant::apostrophe:  // it stays where it belongs to a word
        if (is_of_a_word(last) && is_of_a_word(next)) break;
        out_ += '\'';
        return;
      case Meant::minus:
        out_ += '-';
        return;
      case Meant::long_dash:  // a sign before a number, or an arrow: 1->2
        if (next != '>' && (!is_ascii_digit(next) || is_of_a_word(last))) break;
        out_ += '-';
        return;
      case Meant::itself:
        break;
    }
    out_ += character;
  }

  std::string_view text_;
  std::string out_;
  Within within_ = Within::nothing;
  bool blanks_in_texts_;
  bool is_after_backslash_ = false;
  bool has_blank_between_ = false;
  bool has_blank_in_text_ = false;
};

bool has_odd_character(std::string_view text) {
  constexpr std::size_t beginning = 4096;  // of a page's source, which has entities all over
  if (text.find(escape) != text.npos) return true;
  if (text.substr(0, beginning).find("&quot;") != text.npos) return true;
  for (std::size_t at = first_beyond_ascii(text, 0); at < text.size();) {
    const Utf8Character character = first_character(text.substr(at));
    if (character.length > 0 && plain_form_of(character.point) != Meant::itself) return true;
    at = first_beyond_ascii(text, at + std::max<std::size_t>(character.length, 1));
  }
  return false;
}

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
    constexpr int max_kinds = 16;  // one after the other
    for (int i = 0; i < max_kinds; ++i) {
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

constexpr std::size_t longest_gap_line = 120;  // bytes of such a line

constexpr std::array<std::string_view, 10> leaving_out = {
    "snip",   "snipped",   "omitted",  "truncated", "skipped",
    "elided", "shortened", "abridged", "left",      "cut"};
constexpr std::array<std::string_view, 27> beside_it = {
    "more",    "lines",   "line",    "events", "event", "operations", "ops",  "records", "rows",
    "entries", "output",  "history", "here",   "out",   "and",        "some", "many",    "other",
    "others",  "further", "the",     "rest",   "of",    "middle",     "part", "etc",     "several"};

// Only dots and signs, or only words about leaving out.
bool stands_for_others(std::string_view line) {
  if (line.size() > longest_gap_line) return false;
  const bool has_dots = line.find("...") != line.npos || line.find("\u2026") != line.npos;
  bool has_word = false, has_number = false, says_it = false;
  for (std::size_t at = 0; at < line.size();) {
    const char c = line[at];
    if (!is_ascii_letter(c)) {
      has_number = has_number || (c >= '0' && c <= '9');
      // Signs that values and operations are made of.
      if (c == ':' || c == '=' || c == '_' || c == '@') return false;
      ++at;
      continue;
    }
    std::string word;
    for (; at < line.size() && is_ascii_letter(line[at]); ++at) {
      word += static_cast<char>(line[at] | 0x20);
    }
    const bool says = strings::is_among(word, leaving_out);
    if (!says && !strings::is_among(word, beside_it)) return false;
    has_word = true;
    says_it = says_it || says;
  }
  return has_word ? says_it || has_dots : has_dots && !has_number;
}

// "4: ..." of `grep -n`, "  4  ..." of `cat -n`, "tester-1  | ..." of `docker compose logs`.
std::string_view without_prefix(std::string_view line) {
  const std::size_t number = std::min(line.find_first_not_of("0123456789"), line.size());
  if (number > 0 && number < line.size()) {
    const std::size_t next = line.find_first_not_of(":-\t ", number);
    if (next != line.npos && next > number) return line.substr(next);
  }
  const std::size_t bar = line.find("  | ");
  return bar == line.npos ? line : line.substr(bar + 4);
}

bool is_add(const Operation& operation) {
  return operation.f == "add" || operation.f == "insert" || operation.f == "broadcast";
}

// Elements are added to a set, and nothing takes them out again.
bool is_growing_set(const History& history) {
  return std::all_of(
      history.operations().begin(), history.operations().end(), [](const Operation& one) {
        const bool is_told = one.outcome == Outcome::ok;
        return is_add(one) || (one.f == "read" && (!is_told || one.output.is_list()));
      });
}

// An add before everything else, by a process of its own.
Operation earlier_add(const Operation& like, Value element, std::int64_t number) {
  Operation add = like;
  add.process = std::numeric_limits<ProcessId>::max() - number;
  add.outcome = Outcome::info;
  add.f = "add";
  add.input = std::move(element);
  add.output = {};
  add.invoked_at = -2 * number - 2;
  add.completed_at = Operation::never;
  add.complete_time.reset();
  return add;
}

// What was left out added all that reads show and nobody else added.
History with_adds_left_out(const History& history) {
  std::vector<Operation> operations(history.operations().begin(), history.operations().end());
  std::set<std::pair<Value, Value>> known;  // key and element
  for (const Operation& one : history.operations()) {
    if (is_add(one)) known.emplace(one.key.value_or(Value()), one.input);
  }
  std::int64_t number = 0;
  for (const Operation& one : history.operations()) {
    if (is_add(one) || !one.output.is_list()) continue;
    for (const Value& element : one.output.as_list()) {
      if (!known.emplace(one.key.value_or(Value()), element).second) continue;
      operations.push_back(earlier_add(one, element, number++));
    }
  }
  return history_of(operations);
}

// What was left out added an element that no read shows.
History with_a_loss_left_out(const History& history) {
  std::vector<Operation> operations(history.operations().begin(), history.operations().end());
  Operation add = earlier_add(operations.front(), Value("left out"), 0);
  add.outcome = Outcome::ok;
  add.completed_at = add.invoked_at + 1;
  add.complete_time = add.invoke_time;
  operations.push_back(std::move(add));
  return history_of(operations);
}

// A crash can leave a block of NUL bytes in a file. EDN allows them within a string, and the reader
// of JSON rejects them by itself.
bool has_hole(std::string_view line) {
  const std::size_t nul = line.find('\0');
  return nul != line.npos && !line.starts_with("{\"") &&
         std::ranges::count(line.substr(0, nul), '"') % 2 == 0;
}

}  // namespace

std::string_view plain_characters(std::string_view text, std::string& storage) {
  if (!has_odd_character(text)) return text;
  Plainer plainer(text, false);
  std::string plain = plainer.result();
  if (plainer.has_blank_between() && plainer.has_blank_in_text()) {
    plain = Plainer(text, true).result();
  }
  storage = std::move(plain);
  return storage;
}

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

std::vector<std::int64_t> lines_left_out(std::string_view text) {
  std::vector<std::int64_t> found;
  bool is_whole = true, is_in_trace = false;
  const bool has_nul = text.find('\0') != text.npos;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = without_blanks(take_line(text, is_whole));
    if (has_nul && number > 1 && !text.empty() && has_hole(line)) {
      found.push_back(number);
      continue;
    }
    // Most lines are events.
    const bool is_map = line.starts_with("{:") || line.starts_with("{\"index\":");
    if (is_map && line.find('|') == line.npos) {
      is_in_trace = false;
      continue;
    }
    if (line.empty()) continue;
    const bool stands = stands_for_others(line) || stands_for_others(without_prefix(line));
    if (stands && !is_in_trace) found.push_back(number);
    is_in_trace = line.starts_with("at ") || (is_in_trace && stands);
  }
  return found;
}

std::string without_lines(std::string_view text, const std::vector<std::int64_t>& lines) {
  std::string rest;
  rest.reserve(text.size());
  auto next = lines.begin();
  bool is_whole = true;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = take_line(text, is_whole);
    if (next != lines.end() && *next == number) {
      ++next;
    } else {
      rest += line;
    }
    if (is_whole) rest += '\n';
  }
  return rest;
}

void doubt_what_was_left_out(const std::vector<std::int64_t>& lines, History& history) {
  std::int64_t first = std::numeric_limits<std::int64_t>::max(), last = 0;
  for (const Operation& operation : history.operations()) {
    // A history of ours counts its events, and is refused where one is missing.
    if (operation.origin == nullptr) return;
    first = std::min(first, operation.origin->first_line);
    last = std::max(last, operation.origin->last_line);
    if (operation.origin->counts != Origin::Counts::lines) continue;
    first = std::min(first, operation.invoked_in_file);
    last = std::max({last, operation.invoked_in_file, operation.completed_in_file});
  }
  const auto among = std::find_if(lines.begin(), lines.end(),
                                  [&](std::int64_t line) { return line > first && line < last; });
  if (among == lines.end()) return;
  const std::string why = fmt::format(
      "part of the history is omitted on line {}, and the missing operations could have changed "
      "any value",
      *among);
  if (!is_growing_set(history)) return history.add_reading({why, {}, false});
  // An element that was acknowledged is lost, whatever else was added.
  history.add_reading({why, with_adds_left_out, true});
  history.add_reading({why, with_a_loss_left_out, false});
}

}  // namespace faultrig
