#include "runner/log_lines.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "harness/node/trace_event.hpp"
#include "harness/plain_log_line.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t longest_unread_line = 120;

using NamedLengths = std::map<std::pair<NodeName, std::string>, std::vector<StoredLog::Length>>;

NamedLengths lengths_in(const fs::path& file) {
  NamedLengths lengths;
  for_each_json_line(read_file(file), [&](const Value& line) {
    lengths[{line.string_or("node", ""), line.string_or("file", "")}].push_back(
        {static_cast<std::uint64_t>(line.integer_or("bytes", 0)),
         Time(line.integer_or("time", 0))});
  });
  return lengths;
}

}  // namespace

std::vector<StoredLog> logs_of_run(const fs::path& run) {
  std::vector<StoredLog> logs;
  if (!fs::exists(run / log_times_file)) return logs;
  for (auto& [log, lengths] : lengths_in(run / log_times_file)) {
    const auto& [node, name] = log;
    const bool is_known = std::count(node_log_names.begin(), node_log_names.end(), name) > 0;
    const bool is_one_name = node.find('/') == std::string::npos && node != "..";
    if (!is_known || !is_one_name) continue;
    logs.push_back(
        {node, name != node_log_names.front(), run / "nodes" / node / name, std::move(lengths)});
  }
  return logs;
}

void each_line(const StoredLog& log, std::uint64_t offset,
               const std::function<void(std::string_view line, Time at)>& take) {
  auto length = log.lengths.begin();
  std::string text;  // from the beginning of a line
  for (std::uint64_t read = offset;;) {
    const std::string more = read_from(log.file, read);
    text += more.empty() && !text.empty() ? "\n" : more;  // the last line may have no end
    // A long run that was killed leaves a hole where the old lines were.
    std::size_t begin = std::min(text.find_first_not_of('\0'), text.size());
    offset += begin;
    for (std::size_t end; (end = text.find('\n', begin)) != std::string::npos; begin = end + 1) {
      offset += end + 1 - begin;
      while (length != log.lengths.end() && length->bytes < offset) ++length;
      const Time at = length != log.lengths.end() ? length->at : log.lengths.back().at;
      if (end > begin) take(std::string_view(text).substr(begin, end - begin), at);
    }
    text.erase(0, begin);
    if (more.empty()) return;
  }
}

std::string event_named_in(std::string_view line) {
  constexpr std::string_view field = "\"event\"";
  const std::size_t at = line.find(field);
  if (at == std::string_view::npos) return "";
  const std::size_t quote = line.find_first_not_of(": ", at + field.size());
  if (quote == std::string_view::npos || line[quote] != '"') return "";
  line.remove_prefix(quote + 1);
  return std::string(line.substr(0, line.find('"')));
}

void note_unread_trace_lines(const fs::path& run, const std::vector<std::string>& events,
                             RunRecord& record) {
  if (!record.rules) return;
  for (const StoredLog& log : logs_of_run(run)) {
    if (!log.is_trace) continue;
    std::uint64_t count = 0;
    std::string first;
    each_line(log, 0, [&](std::string_view line, Time) {
      std::string storage;
      line = plain_log_line(line, storage);
      const bool is_whole = line.starts_with('{') && line.ends_with('}') &&
                            line.find("\"event\"") == line.rfind("\"event\"");
      if (!is_whole || std::ranges::count(events, event_named_in(line)) == 0) return;
      if (!read_trace_line(log.node, line) && ++count == 1)
        first = shown(line, longest_unread_line);
    });
    if (count == 0) continue;
    record.rules->not_judged.push_back(fmt::format(
        "the rules skipped events in the trace of {} that are not valid JSON, {} in all, first: {}",
        log.node, count, first));
  }
}

}  // namespace faultrig
