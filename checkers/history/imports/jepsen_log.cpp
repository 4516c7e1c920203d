#include "checkers/history/imports/jepsen_log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <unordered_map>
#include <utility>

#include "checkers/history/edn.hpp"
#include "checkers/history/foreign_events.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/imports/format_readers.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/reading_time.hpp"
#include "checkers/history/text_lines.hpp"
#include "checkers/history/whole.hpp"

namespace faultrig {
namespace {

// Where the name of the logger of operations begins and ends; npos if the line has none. An error
// in history.txt may mention it after the operation.
std::pair<std::size_t, std::size_t> logger_in(std::string_view line) {
  const std::string_view head = line.substr(0, line.find("\t:"));
  for (const std::string_view name : {"jepsen.util", "jepsen.print"}) {
    if (const std::size_t at = head.find(name); at != head.npos) return {at, at + name.size()};
  }
  // Any other logger of Jepsen counts if tabs separate the fields.
  const std::size_t at = head.size() < line.size() ? head.rfind("jepsen.") : head.npos;
  return {at, std::min(head.find(' ', at), head.size())};
}

// "2021-04-13 23:32:29,000", at the start of the line or behind `INFO [`.
std::optional<Time> time_at_start(std::string_view line) {
  const std::size_t begin = line.find_first_of("0123456789");
  if (begin == line.npos || line.size() < begin + 23) return std::nullopt;
  const std::string_view text = line.substr(begin, 23);
  if (text[4] != '-' || text[7] != '-' || text[13] != ':' || text[16] != ':') return std::nullopt;
  const auto part = [&](std::size_t at, std::size_t length) {
    return whole<std::int64_t>(text.substr(at, length)).value_or(-1);
  };
  const std::chrono::year_month_day day{std::chrono::year(static_cast<int>(part(0, 4))),
                                        std::chrono::month(static_cast<unsigned>(part(5, 2))),
                                        std::chrono::day(static_cast<unsigned>(part(8, 2)))};
  const std::int64_t hour = part(11, 2), minute = part(14, 2), second = part(17, 2);
  const std::int64_t millisecond = part(20, 3);
  if (!day.ok() || std::min({hour, minute, second, millisecond}) < 0) return std::nullopt;
  // Nanoseconds from 1970 on do not reach further.
  if (day.year() < std::chrono::year(1970) || day.year() > std::chrono::year(2200)) {
    return std::nullopt;
  }
  return std::chrono::sys_days(day).time_since_epoch() + std::chrono::hours(hour) +
         std::chrono::minutes(minute) + std::chrono::seconds(second) +
         std::chrono::milliseconds(millisecond);
}

// The value is one form; what follows it is an error, which may be any text.
void read_rest(std::string_view rest, Event& event) {
  const std::string_view text = without_blanks(rest);
  if (text.empty()) return;
  EdnReader reader(text);
  if (auto value = reader.next()) event.value = std::move(*value);
  // The fields are apart by tabs, unless somebody pasted them.
  const std::size_t tab = text.rfind('\t');
  if (event.type != EventType::invoke && tab != text.npos) {
    event.error = std::string(without_blanks(text.substr(tab)));
  }
}

class JepsenLines {
 public:
  JepsenLines(const std::string& source, ForeignEvents& events, bool is_log)
      : source_(source), events_(events), is_log_(is_log) {}

  // `is_whole`: it ended, and was not cut off.
  void read(std::string_view line, std::int64_t number, bool is_whole) {
    const auto found = jepsen_line_in(line);
    if (!found) {
      // Errors are printed as they are, line ends included.
      const bool is_other = is_log_ || may_go_on_ || without_blanks(line).starts_with('#');
      if (is_other && !looks_like_operation(line)) {
        if (line.find("\t:invoke\t") != line.npos || line.find("\t:ok\t") != line.npos) {
          events_.skipped().add("operations in lines of an unknown layout", number,
                                SkippedInput::Risk::explains_anomaly);
        } else if (line.starts_with("# ") && jepsen_line_in(line.substr(2)) &&
                   !std::exchange(has_comments_, true)) {
          events_.warn(commented_out_warning(source_, number));
        }
        return;
      }
      throw HistoryError(
          source_, number,
          "a line of Jepsen's history.txt must have the form `process :type :f value`");
    }
    Event event;
    event.type = found->type;
    event.f = std::string(found->f);
    try {
      read_rest(found->rest, event);
    } catch (const EdnError& error) {
      throw HistoryError(source_, number,
                         fmt::format("the value is not valid EDN: {}", std::string(error.what())));
    }
    std::string& in_flight = in_flight_[std::string(found->process)];
    if (event.type == EventType::invoke) in_flight = event.f;
    if (!is_whole && in_flight != event.f) {
      throw HistoryError(source_, number, fmt::format("`{}` is not a complete word", event.f));
    }
    may_go_on_ = event.type == EventType::fail || event.type == EventType::info;
    events_.add(std::move(event), number, {Value(found->process), found->time});
  }

 private:
  const std::string& source_;
  ForeignEvents& events_;
  bool is_log_;
  bool may_go_on_ = false;
  bool has_comments_ = false;                               // with events in them
  std::unordered_map<std::string, std::string> in_flight_;  // what each process is doing
};

// Appends the words that are the value of `key`, wherever it occurs in the map.
void collect_entries(std::string_view map, std::string_view key, std::vector<std::string>& words) {
  constexpr std::size_t max_value = 400;
  for (std::size_t at = 0; (at = map.find(key, at)) != map.npos;) {
    at += key.size();
    if (at == map.size() || std::string_view(" \r\n").find(map[at]) == map.npos) continue;
    try {
      const Value value = EdnReader(map.substr(at, max_value)).next().value_or(Value());
      for (const Value& word : value.is_list() ? value.as_list() : Value::List{value}) {
        if (word.is_string()) words.push_back(word.as_string());
      }
    } catch (const EdnError&) {
      // An object or a function, and not a name.
    }
  }
}

// Appends the comma-separated values of an option on the test's command line.
void collect_option(std::string_view command, std::string_view option,
                    std::vector<std::string>& words) {
  for (std::string_view word = take_word(command); !word.empty(); word = take_word(command)) {
    if (word != option) continue;
    for (std::string_view values = take_word(command); !values.empty();) {
      const std::size_t end = std::min(values.find(','), values.size());
      words.emplace_back(values.substr(0, end));
      values.remove_prefix(std::min(end + 1, values.size()));
    }
  }
}

// "2024-05-01T10:00:00.25+02:00" as "2024-05-01T10:00:00.250".
std::string with_milliseconds(const std::string& timestamp) {
  constexpr std::size_t seconds_end = 19;
  std::string fraction;
  if (timestamp.size() > seconds_end && timestamp[seconds_end] == '.') {
    fraction = timestamp.substr(seconds_end + 1, 3);
    fraction.resize(std::min(fraction.find_first_not_of("0123456789"), fraction.size()));
  }
  fraction.resize(3, '0');
  return timestamp.substr(0, seconds_end) + "." + fraction;
}

}  // namespace

std::optional<JepsenLine> jepsen_line_in(std::string_view line) {
  JepsenLine found;
  std::string_view rest = line;
  if (const auto [at, end] = logger_in(line); at != line.npos) {
    found.is_logged = true;
    found.time = time_at_start(line.substr(0, at));
    rest = line.substr(end);
    rest.remove_prefix(std::min(rest.find_first_not_of(" \t-:"), rest.size()));
    // `: :nemesis` has lost its colon.
  }
  found.process = take_word(rest);
  if (found.process.find_first_of("{}[]()\"`") != line.npos) return std::nullopt;
  if (found.process.starts_with(':')) found.process.remove_prefix(1);
  if (found.process.find(':') != found.process.npos) return std::nullopt;  // `12:3` of grep -n
  const std::string_view type = take_word(rest);
  const auto known = type.starts_with(':') ? event_type_from(type.substr(1)) : std::nullopt;
  found.f = take_word(rest);
  if (found.process.empty() || !known || found.f.empty()) return std::nullopt;
  if (found.f.starts_with(':')) found.f.remove_prefix(1);
  found.type = *known;
  found.rest = rest;
  return found;
}

bool looks_like_operation(std::string_view line) {
  if (const auto [at, end] = logger_in(line); at != line.npos) {
    line = line.substr(end);
    line.remove_prefix(std::min(line.find_first_not_of(" \t-:"), line.size()));
  }
  const std::string_view process = take_word(line), type = take_word(line);
  return whole<std::int64_t>(process) && type.size() > 1 && type.starts_with(':') &&
         is_ascii_letter(type[1]);
}

std::string_view first_logged_operation(std::string_view text) {
  while (!text.empty()) {
    bool is_whole = true;
    const std::string_view line = take_line(text, is_whole);
    const auto operation = jepsen_line_in(line);
    if (operation && operation->is_logged) return line;
  }
  return {};
}

LogHistory read_jepsen_log(std::string_view text, const std::string& source, Keyed keyed) {
  LogHistory log;
  ForeignEvents events(source);
  JepsenLines lines(source, events, !first_logged_operation(text).empty());
  for (std::int64_t number = 1; !text.empty(); ++number) {
    bool is_whole = true;
    const std::string_view line = take_line(text, is_whole);
    if (without_blanks(line).empty()) continue;
    try {
      lines.read(line, number, is_whole);
    } catch (const HistoryError&) {
      if (is_whole || events.is_empty()) throw;
      log.warnings.push_back(
          fmt::format("{}:{}: the last line is truncated and was ignored", source, number));
    }
  }
  log.history = events.finish(keyed);
  log.nemesis = events.nemesis();
  log.skipped = events.skipped();
  log.warnings.insert(log.warnings.end(), events.warnings().begin(), events.warnings().end());
  return log;
}

JepsenTest read_jepsen_test(std::string_view log) {
  JepsenTest test;
  const std::string_view head = log.substr(0, log.find("\t:invoke\t"));
  const std::string_view map = head.substr(std::min(head.find("Running test:"), head.size()));
  collect_entries(map, ":workload", test.names);
  collect_entries(map, ":name", test.names);
  collect_entries(map, ":expected-consistency-model", test.consistency_models);
  if (test.consistency_models.empty()) {
    collect_entries(map, ":consistency-models", test.consistency_models);
  }
  // A shortened log may have only the command line.
  std::string_view command = head.substr(std::min(head.find("lein run "), head.size()));
  command = command.substr(0, command.find('\n'));
  for (const char* option : {"-w", "--workload"}) collect_option(command, option, test.names);
  if (test.consistency_models.empty()) {
    collect_option(command, "--consistency-models", test.consistency_models);
  }
  test.is_complete = log.find("Run complete") != log.npos;
  return test;
}

std::optional<std::string> plain_jepsen_log(std::string_view text, const std::string& source) {
  if (!text.starts_with('{')) return std::nullopt;
  const std::string_view first = text.substr(0, text.find('\n'));
  if (first.find("\"logger_name\"") == first.npos || first.find("\"message\"") == first.npos ||
      text.find("\"jepsen.") == text.npos) {
    return std::nullopt;
  }
  std::string plain;
  bool is_whole = true;
  for (std::int64_t number = 1; !text.empty(); ++number) {
    ReadingTime::ask();
    const std::string_view line = without_blanks(take_line(text, is_whole));
    try {
      const Value entry = line.empty() ? Value() : parse_json(line);
      std::string message = entry.string_or("message", "");
      std::ranges::replace(message, '\n', ' ');
      plain +=
          fmt::format("{}\tINFO\t{}: {}\n", with_milliseconds(entry.string_or("@timestamp", "")),
                      entry.string_or("logger_name", ""), message);
    } catch (const JsonError& error) {
      if (is_whole) throw HistoryError(source, number, fmt::format("not JSON: {}", error.what()));
    }
  }
  return plain;
}

}  // namespace faultrig
