#include "checkers/history/imports/jepsen_settings.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/edn.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/json.hpp"
#include "checkers/history/reading_time.hpp"
#include "checkers/history/text_lines.hpp"

namespace faultrig {
namespace {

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
