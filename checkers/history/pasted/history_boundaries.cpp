#include "checkers/history/pasted/history_boundaries.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <unordered_map>
#include <unordered_set>

#include "checkers/history/foreign_events.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/short_text.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_title_size = 120;

// Speaks of one run among several, and is no sentence that mentions one.
bool is_title_of_run(std::string_view line) {
  constexpr std::array<std::string_view, 12> runs = {
      "run",     "test",       "history",   "seed",     "trial",     "attempt",
      "example", "experiment", "iteration", "scenario", "execution", "case"};
  constexpr std::array<std::string_view, 8> which = {"first", "second", "third",  "another",
                                                     "next",  "last",   "fourth", "other"};
  if (line.size() > max_title_size) return false;
  const std::string lower = strings::lower_case(line);
  bool names_run = false, is_numbered = false, tells_which = false;
  int words = 0;
  for (std::size_t at = 0; at < lower.size();) {
    if (!is_ascii_letter(lower[at])) {
      ++at;
      continue;
    }
    std::size_t end = at;
    while (end < lower.size() && is_ascii_letter(lower[end])) ++end;
    const std::string_view word = std::string_view(lower).substr(at, end - at);
    if (std::find(runs.begin(), runs.end(), word) != runs.end()) {
      names_run = true;
      const std::size_t number = lower.find_first_not_of(" #", end);
      is_numbered =
          is_numbered || (number != lower.npos && lower[number] >= '0' && lower[number] <= '9');
    }
    const bool is_early = ++words <= 2;
    tells_which =
        tells_which || (is_early && std::find(which.begin(), which.end(), word) != which.end());
    at = end;
  }
  const bool is_heading = line.starts_with('#') || line.ends_with(':') || line.ends_with('*');
  constexpr std::size_t short_line = 40;
  return names_run && (is_heading || tells_which || (is_numbered && line.size() <= short_line));
}

// `==> name <==`, `=== RUN   name`.
std::optional<std::string_view> name_of_file(std::string_view line) {
  if (line.starts_with("==> ") && line.ends_with(" <==")) return line.substr(4, line.size() - 8);
  constexpr std::string_view go_test = "=== RUN ";
  if (line.starts_with(go_test)) return without_blanks(line.substr(go_test.size()));
  return std::nullopt;
}

bool is_drawn_row(std::string_view line) {
  return line.size() > 2 && line[0] == 'p' && line[1] >= '0' && line[1] <= '9' &&
         line.find('|') != line.npos;
}

class MarkFinder {
 public:
  void look_at(std::string_view whole, std::int64_t number) {
    std::string_view line = without_blanks(whole);
    if (line.empty()) return;
    // Most lines are events.
    if ((line[0] >= '0' && line[0] <= '9') || line[0] == '{' || line[0] == '[') {
      if (line.find("Running test:") == line.npos) return;
    }
    if (line.find("Running test:") != line.npos && line.find("jepsen") != line.npos) {
      return add(number, "", true);
    }
    if (line.starts_with("INFO")) return;
    if (const auto file = name_of_file(line)) return add(number, *file, true);
    if (is_drawn_row(line)) {
      has_rows_ = true;
      return;
    }
    if (line.starts_with("check ") && line.find('=') != line.npos) {
      if (has_rows_) add(number, "", true);
      has_rows_ = false;
      return;
    }
    if (line.starts_with("```") || line.starts_with("~~~")) return look_at_fence(number);
    while (line.starts_with(';') || line.starts_with("//")) line = without_blanks(line.substr(1));
    while (line.starts_with('/')) line = without_blanks(line.substr(1));
    if (is_title_of_run(line)) add(number, plain(line), true);
    if (!is_fenced_) title_ = plain(line);
  }
  std::vector<HistoryMark> take() { return std::move(marks_); }

 private:
  static std::string plain(std::string_view title) {
    const std::size_t begin = title.find_first_not_of("#*_ ");
    if (begin == title.npos) return "";
    return shown(title.substr(begin, title.find_last_not_of("#*_: ") - begin + 1), 60);
  }

  void look_at_fence(std::int64_t number) {
    is_fenced_ = !is_fenced_;
    if (is_fenced_) add(number, title_, false);
  }

  void add(std::int64_t line, std::string_view name, bool is_sure) {
    marks_.push_back({line, std::string(name), is_sure});
  }

  std::vector<HistoryMark> marks_;
  std::string title_;  // the last line of text
  bool is_fenced_ = false;
  bool has_rows_ = false;
};

using Numbers = std::vector<std::int64_t>;

// What all events have under this name; nothing where one has no whole number there.
std::optional<Numbers> numbers_of(const std::vector<FoundMap>& events, std::string_view name) {
  Numbers numbers;
  numbers.reserve(events.size());
  for (const FoundMap& one : events) {
    const Value* const field = one.map.find(name);
    if (field == nullptr || !field->is_integer() || field->as_integer() < 0) return std::nullopt;
    numbers.push_back(field->as_integer());
  }
  return numbers;
}

// Whether the numbers grow from each of these beginnings on.
bool grow_between(const Numbers& numbers, const std::vector<std::size_t>& beginnings,
                  bool may_repeat) {
  for (std::size_t i = 1; i < numbers.size(); ++i) {
    const bool begins = std::binary_search(beginnings.begin(), beginnings.end(), i);
    const bool grows = numbers[i] > numbers[i - 1] || (may_repeat && numbers[i] == numbers[i - 1]);
    if (!begins && !grows) return false;
  }
  return true;
}

// Where they fall to what they began with, or below.
std::vector<std::size_t> restarts(const Numbers& numbers) {
  std::vector<std::size_t> found = {0};
  for (std::size_t i = 1; i < numbers.size(); ++i) {
    if (numbers[i] < numbers[i - 1] && numbers[i] <= numbers[found.back()]) found.push_back(i);
  }
  return found;
}

// Whether some process acts on both sides of each of these places, and its number falls there. One
// that only sorts its file by processes has none.
bool same_process_restarts(const std::vector<FoundMap>& events, const Numbers& numbers,
                           const std::vector<std::size_t>& beginnings) {
  std::unordered_map<std::string, std::int64_t> last;
  std::size_t confirmed = 0, history = 0;
  for (std::size_t i = 0; i < events.size(); ++i) {
    if (history + 1 < beginnings.size() && beginnings[history + 1] == i) ++history;
    const Value* const process =
        find_loosely(events[i].map, {"process", "client", "clientid", "thread", "worker"});
    const auto [known, is_new] =
        last.try_emplace(process == nullptr ? "" : process->to_string(), numbers[i]);
    if (!is_new && numbers[i] <= known->second && confirmed < history) confirmed = history;
    known->second = numbers[i];
  }
  return confirmed + 1 == beginnings.size();
}

// No run begins with an answer.
bool begin_with_questions(const std::vector<FoundMap>& events,
                          const std::vector<std::size_t>& places) {
  return std::all_of(places.begin() + 1, places.end(), [&](std::size_t place) {
    const std::string type = events[place].map.string_or("type", "");
    return type != "ok" && type != "fail" && type != "info";
  });
}

// Answers alone, each with an index of its own: somebody picked them, in any order.
bool are_put_together(const std::vector<FoundMap>& events) {
  const std::optional<Numbers> numbers = numbers_of(events, "index");
  if (!numbers) return false;
  const bool asks = std::any_of(events.begin(), events.end(), [](const FoundMap& one) {
    return one.map.string_or("type", "") == "invoke";
  });
  const std::unordered_set<std::int64_t> different(numbers->begin(), numbers->end());
  return !asks && different.size() == numbers->size();
}

std::vector<HistoryBeginning> named(const std::vector<std::size_t>& places,
                                    const std::vector<FoundMap>& events,
                                    const std::vector<HistoryMark>& marks) {
  std::vector<HistoryBeginning> beginnings;
  for (const std::size_t place : places) {
    const std::int64_t after = place == 0 ? 0 : events[place - 1].line;
    const HistoryMark* const mark = mark_between(marks, after, events[place].line);
    beginnings.push_back({place, mark == nullptr ? "" : mark->name});
  }
  return beginnings;
}

}  // namespace

std::vector<HistoryMark> find_history_marks(std::string_view text) {
  MarkFinder finder;
  bool is_whole = true;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    finder.look_at(take_line(text, is_whole), number);
  }
  return finder.take();
}

const HistoryMark* mark_between(const std::vector<HistoryMark>& marks, std::int64_t after,
                                std::int64_t before) {
  const HistoryMark* found = nullptr;
  auto mark =
      std::upper_bound(marks.begin(), marks.end(), after,
                       [](std::int64_t line, const HistoryMark& one) { return line < one.line; });
  for (; mark != marks.end() && mark->line < before; ++mark) {
    if (found == nullptr || mark->is_sure || !found->is_sure) found = &*mark;
  }
  return found;
}

std::string extract_line_range(std::string_view text, std::int64_t begin, std::int64_t end) {
  std::string part;
  bool is_whole = true;
  for (std::int64_t number = 1; !text.empty() && (end == 0 || number < end); ++number) {
    const std::string_view line = take_line(text, is_whole);
    if (number >= begin) part += line;
    if (is_whole) part += '\n';
  }
  return part;
}

std::vector<HistoryBeginning> find_history_starts(const std::vector<FoundMap>& events,
                                                  const std::vector<HistoryMark>& marks,
                                                  const std::string& source) {
  if (are_put_together(events)) return named({0}, events, marks);
  bool goes_on = false;  // by a clock that counts from the start of a run
  for (const std::string_view name : {"index", "time"}) {
    const std::optional<Numbers> numbers = numbers_of(events, name);
    if (!numbers) continue;
    const bool is_index = name == "index";
    const bool grows = grow_between(*numbers, {0}, true);
    if (is_index && grows) return named({0}, events, marks);
    goes_on = grows && zero_of_clock(Time(numbers->front())) == Time{};
    const std::vector<std::size_t> places = restarts(*numbers);
    if (places.size() > 1 && grow_between(*numbers, places, !is_index) &&
        begin_with_questions(events, places) && same_process_restarts(events, *numbers, places)) {
      return named(places, events, marks);
    }
  }
  std::vector<std::size_t> places = {0};
  for (std::size_t i = 1; i < events.size(); ++i) {
    const HistoryMark* const mark = mark_between(marks, events[i - 1].line, events[i].line);
    const bool is_sure = mark != nullptr && mark->is_sure;
    if (!is_sure && (goes_on || (mark == nullptr && !events[i].opens_list))) continue;
    if (!is_sure) {
      throw HistoryError(source, events[i].line, std::string(one_or_two));
    }
    places.push_back(i);
  }
  return named(places, events, marks);
}

}  // namespace faultrig
