// The other direction of checkers/history/timeline.hpp: text to history.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "checkers/history/foreign/operation_names.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/micro_operation.hpp"
#include "checkers/history/timeline.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

struct DrawnBar {
  Event invocation;
  std::optional<Event> completion;  // none when unknown
  std::size_t begin;                // columns
  std::size_t end;
  std::int64_t line;
};

// Where `what` occurs outside JSON strings, from `at` on.
std::size_t find_outside_strings(std::string_view text, std::string_view what, std::size_t at = 0) {
  bool quoted = false;
  for (std::size_t i = at; i < text.size(); ++i) {
    if (quoted && text[i] == '\\') {
      ++i;
    } else if (text[i] == '"') {
      quoted = !quoted;
    } else if (!quoted && text.substr(i).starts_with(what)) {
      return i;
    }
  }
  return std::string_view::npos;
}

// Counts from 1, as editors do.
std::size_t column_at(std::string_view line, std::size_t byte) {
  return columns_of(line.substr(0, byte)) + 1;
}

std::string_view character_at(std::string_view line, std::size_t byte) {
  std::size_t length = 1;
  while (byte + length < line.size() && columns_of(line.substr(byte + length, 1)) == 0) ++length;
  return line.substr(byte, length);
}

class TimelineReader {
 public:
  explicit TimelineReader(const std::string& source) : source_(source) {}

  Timeline read(std::string_view text) {
    bool below = false;  // the line of dashes
    while (!text.empty()) {
      const std::size_t end = text.find('\n');
      const std::string_view line = text.substr(0, end);
      text.remove_prefix(end == std::string_view::npos ? text.size() : end + 1);
      ++line_;
      const std::string_view words = strings::trim(line);
      if (words.starts_with('#') || words.empty()) continue;
      if (words == "----") {
        below = true;
      } else if (below) {
        if (!timeline_.expected.empty()) timeline_.expected += '\n';
        timeline_.expected += words;
      } else if (words.starts_with("check ")) {
        read_header(words.substr(6));
      } else {
        read_row(line);
      }
    }
    timeline_.history = built();
    return std::move(timeline_);
  }

 private:
  [[noreturn]] void refuse(const std::string& rule) const {
    throw HistoryError(source_, line_, rule);
  }

  // `linearizable model=register initial=0`
  void read_header(std::string_view words) {
    while (!(words = strings::trim(words)).empty()) {
      const std::size_t end = std::min(words.find(' '), words.size());
      const std::string_view word = words.substr(0, end);
      words.remove_prefix(end);
      if (timeline_.checker.empty()) {
        timeline_.checker = word;
        continue;
      }
      const std::size_t equals = word.find('=');
      if (equals == std::string_view::npos) {
        refuse(fmt::format(
            "\"{}\" is not valid in a check line; expected name=value after the checker", word));
      }
      timeline_.options[std::string(word.substr(0, equals))] = word.substr(equals + 1);
    }
  }

  // Gives a row with a name a process number that no drawing uses.
  ProcessId process_named(std::string_view name) {
    constexpr ProcessId first = 1'000'000;
    const auto known = std::find(names_.begin(), names_.end(), name);
    if (known != names_.end()) return first + (known - names_.begin());
    names_.emplace_back(name);
    return first + static_cast<ProcessId>(names_.size()) - 1;
  }

  ProcessId process_of(std::string_view line, std::size_t& at) {
    ProcessId process = 0;
    at = line.find_first_not_of(' ');
    const std::size_t blank = std::min(line.find(' ', at), line.size());
    const std::string_view digits = line.substr(at + 1, blank - at - 1);
    const bool is_numbered = line[at] == 'p' && !digits.empty() &&
                             digits.find_first_not_of("0123456789|") == digits.npos;
    if (!is_numbered && is_named_row(line)) {
      const std::size_t word = std::exchange(at, blank);
      return process_named(line.substr(word, blank - word));
    }
    const char* begin = line.data() + at + 1;
    const char* end = line.data() + line.size();
    if (line[at] != 'p') refuse("a row must start with its process, as in p3");
    const auto [stop, error] = std::from_chars(begin, end, process);
    if (error != std::errc() || process < 0) refuse("a row must start with its process, as in p3");
    at = static_cast<std::size_t>(stop - line.data());
    return process;
  }

  void read_row(std::string_view line) {
    std::size_t at = 0;
    const ProcessId process = process_of(line, at);
    bool is_retired = false;
    while ((at = line.find_first_not_of(" \r", at)) != std::string_view::npos) {
      if (line[at] != '|') {
        refuse(fmt::format("column {}: a bar must start with |, not with {}", column_at(line, at),
                           character_at(line, at)));
      }
      if (is_retired) {
        refuse(
            fmt::format("column {}: process {} acts again after an operation with unknown "
                        "outcome; give the next one a row and number of its own",
                        column_at(line, at), process));
      }
      at = read_bar(line, at, process) + 1;
      is_retired = !bars_.back().completion.has_value();
    }
  }

  // The first closing mark after the label: | or ? anywhere outside strings, x behind two dashes.
  std::size_t end_of_bar(std::string_view line, std::size_t begin) const {
    const std::size_t label = std::min(line.find_first_not_of('-', begin + 1), line.size());
    std::size_t end = std::string_view::npos;
    for (std::string_view mark : {"|", "?", "--x"}) {
      const std::size_t found = find_outside_strings(line, mark, label);
      if (found != std::string_view::npos) end = std::min(end, found + mark.size() - 1);
    }
    if (end == std::string_view::npos) {
      refuse(fmt::format("column {}: this bar has no end; | is ok, ? unknown, --x failed",
                         column_at(line, begin)));
    }
    return end;
  }

  std::size_t read_bar(std::string_view line, std::size_t begin, ProcessId process) {
    const std::size_t end = end_of_bar(line, begin);
    std::string_view label = line.substr(begin + 1, end - begin - 1);
    label.remove_prefix(std::min(label.find_first_not_of('-'), label.size()));
    label = label.substr(0, label.find_last_not_of('-') + 1);
    label = strings::trim(label);
    if (label.empty())
      refuse(fmt::format("column {}: this bar has no label", column_at(line, begin)));
    const std::size_t column = columns_of(line.substr(0, begin));
    DrawnBar bar{
        {}, std::nullopt, column, column + columns_of(line.substr(begin, end - begin)), line_};
    bar.invocation.process = process;
    Value output;
    read_label(label, bar.invocation, output);
    if (line[end] != '?') {
      bar.completion = bar.invocation;
      bar.completion->type = line[end] == '|' ? EventType::ok : EventType::fail;
      bar.completion->value = output;
    }
    bars_.push_back(std::move(bar));
    return end;
  }

  Value value_of(std::string_view text) const {
    text = strings::trim(text);
    if (text == "nil") return {};
    try {
      return parse_json(text);
    } catch (const JsonError&) {
      refuse(fmt::format("\"{}\" is not a valid value; use JSON or nil", text));
    }
  }

  void read_label(std::string_view label, Event& invocation, Value& output) const {
    if (label.starts_with('[')) {
      const std::size_t close = find_outside_strings(label, "] ");
      if (close == std::string_view::npos) refuse("write a key as [7], followed by a space");
      invocation.key = value_of(label.substr(1, close - 1));
      label = strings::trim(label.substr(close + 1));
    }
    const std::size_t result = find_outside_strings(label, " => ");
    const bool has_output = result != std::string_view::npos;
    if (has_output) {
      output = value_of(label.substr(result + 4));
      label = label.substr(0, result);
    }
    const std::size_t space = std::min(label.find(' '), label.size());
    invocation.f = label.substr(0, space);
    const std::string_view argument = strings::trim(label.substr(space));
    if (argument.empty()) return;
    const std::size_t arrow = find_outside_strings(argument, "->");
    if (invocation.f == "cas" && arrow != std::string_view::npos) {
      invocation.value =
          Value::list({value_of(argument.substr(0, arrow)), value_of(argument.substr(arrow + 2))});
    } else if ((invocation.f == "read" || invocation.f == "get") && !has_output) {
      output = value_of(argument);
    } else {
      invocation.value = value_of(argument);
      // An output that only repeats the input is not drawn. For a transaction it is the answer.
      if (!has_output && is_transaction(invocation.value)) output = invocation.value;
    }
  }

  History built() {
    struct End {
      std::size_t column;
      bool is_completion;
      std::size_t bar;
    };
    std::vector<End> ends;
    for (std::size_t i = 0; i < bars_.size(); ++i) {
      ends.push_back({bars_[i].begin, false, i});
      if (bars_[i].completion) ends.push_back({bars_[i].end, true, i});
    }
    std::stable_sort(ends.begin(), ends.end(), [](const End& a, const End& b) {
      return a.column != b.column ? a.column < b.column : a.is_completion < b.is_completion;
    });
    Origin origin;
    origin.counts = Origin::Counts::lines;
    origin.has_times = false;
    for (const std::string& name : names_) origin.process_names.emplace(process_named(name), name);
    HistoryBuilder builder(source_, std::make_shared<const Origin>(std::move(origin)));
    std::int64_t index = 0;
    for (const End& end : ends) {
      DrawnBar& bar = bars_[end.bar];
      Event& event = end.is_completion ? *bar.completion : bar.invocation;
      event.index = index++;
      event.time = Time(event.index * 1'000'000);  // a made-up millisecond each
      builder.add(event, bar.line, bar.line);
    }
    return builder.finish();
  }

  std::string source_;
  std::int64_t line_ = 0;
  Timeline timeline_;
  std::vector<DrawnBar> bars_;
  std::vector<std::string> names_;
};

}  // namespace

bool is_named_row(std::string_view line) {
  const std::size_t begin = line.find_first_not_of(' ');
  if (begin == line.npos || (line[begin] | 0x20) < 'a' || (line[begin] | 0x20) > 'z') return false;
  const std::size_t blank = line.find(' ', begin);
  const std::size_t bar = blank == line.npos ? blank : line.find_first_not_of(' ', blank);
  return bar != line.npos && line.substr(bar).starts_with("|-");
}

Timeline parse_timeline(std::string_view text, const std::string& source) {
  return TimelineReader(source).read(text);
}

}  // namespace faultrig
