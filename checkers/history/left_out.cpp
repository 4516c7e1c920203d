#include "checkers/history/left_out.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cstddef>
#include <limits>
#include <set>
#include <string>
#include <utility>

#include "checkers/history/text_lines.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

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

}  // namespace

std::vector<std::int64_t> lines_left_out(std::string_view text) {
  std::vector<std::int64_t> found;
  bool is_whole = true, is_in_trace = false;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    const std::string_view line = without_blanks(take_line(text, is_whole));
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
