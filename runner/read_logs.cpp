#include "runner/read_logs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/node/trace_event.hpp"
#include "harness/plain_log_line.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/run/node_logs.hpp"
#include "harness/store.hpp"
#include "harness/stored_files.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t max_log_line_size = 400;
constexpr std::size_t max_quote_size = 80;
constexpr std::uintmax_t max_log_bytes = 32 << 20;

// A trace line as "raft.commit {"index":96}"; its node and its own clock are told by the table.
// What is no such line is shown as it is.
std::string traced(std::string_view line, std::string& event) {
  try {
    const Value all = parse_json(line);
    if (!all.is_map()) return std::string(line);
    event = all.string_or("event", "");
    Value::Map rest;
    for (const auto& [name, field] : all.as_map()) {
      if (name != "t" && name != "node" && name != "seq" && name != "event") {
        rest.emplace_back(name, field);
      }
    }
    return rest.empty() ? event : event + " " + to_json(Value(std::move(rest)));
  } catch (const JsonError&) {
    return std::string(line);
  }
}

// Knows a leader by its trace line, or by what the manifest says of its log.
class LeaderWatcher {
 public:
  explicit LeaderWatcher(const TargetManifest* manifest) {
    if (manifest == nullptr) return;
    event_ = manifest->leader_event;
    if (!manifest->leader_log.empty()) log_.emplace(manifest->leader_log);
    if (!manifest->leader_command.empty()) log_.emplace("^faultrig: leader (\\d+)");
  }
  std::optional<std::int64_t> term_in(const std::string& event, std::string_view line) const {
    if (!event.empty()) {
      if (event != event_) return std::nullopt;
      return parse_json(line).integer_or("term", 0);
    }
    return log_ ? log_->number_in(line, 0) : std::nullopt;
  }

 private:
  std::string event_;
  std::optional<LogExpression> log_;
};

struct Collected {
  std::vector<std::pair<std::string, LogLine>> lines;  // with the kind of trace line, or ""
  std::map<std::string, std::size_t> counts;           // of each kind
  std::vector<LeaderChange> leaders;
};

void collect(const StoredLog& log, const LeaderWatcher& watcher, Collected& all) {
  std::error_code missing;
  const std::uintmax_t size = fs::file_size(log.file, missing);
  if (missing) return;
  for_each_log_line(log, size > max_log_bytes ? size - max_log_bytes : 0,
                    [&](std::string_view line, Time at) {
                      std::string event;
                      std::string words = log.is_trace ? traced(line, event) : std::string(line);
                      if (const auto term = watcher.term_in(event, line)) {
                        all.leaders.push_back({at, log.node, *term});
                      }
                      ++all.counts[event];
                      all.lines.push_back({event, {at, log.node, shown(words, max_log_line_size)}});
                    });
}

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

std::string malformed_trace_warning(const fs::path& run, const NodeName& node) {
  const fs::path file = run / "nodes" / node / node_log_names.back();
  std::uint64_t count = 0;
  std::string first;
  std::string text;  // from the beginning of a line
  for (std::uint64_t read = 0;;) {
    const std::string more = read < max_log_bytes ? read_from(file, read) : "";
    text += more;
    if (more.empty()) text += '\n';
    std::size_t begin = 0;
    for (std::size_t end; (end = text.find('\n', begin)) != std::string::npos; begin = end + 1) {
      const std::string_view line = std::string_view(text).substr(begin, end - begin);
      const std::size_t start = line.find_first_not_of(" \t\r");
      if (start == std::string_view::npos || line[start] == '{') continue;
      if (++count == 1) first = shown(line, max_quote_size);
    }
    text.erase(0, begin);
    if (more.empty()) break;
  }
  if (count == 0) return "";
  if (count == 1) {
    return fmt::format("a line of {}'s trace is not a JSON object and was skipped: {}", node,
                       first);
  }
  return fmt::format(
      "{} lines of {}'s trace are not JSON objects and were skipped, starting with: {}", count,
      node, first);
}

std::optional<Time> wall_clock_at_zero(const fs::path& run) {
  if (!fs::exists(run / log_times_file)) return std::nullopt;
  const std::string text = read_file(run / log_times_file);
  try {
    const Value first = parse_json(std::string_view(text).substr(0, text.find('\n')));
    const Value* wall = first.find("wall");
    if (wall == nullptr || !wall->is_integer()) return std::nullopt;
    return Time(wall->as_integer() - first.integer_or("time", 0));
  } catch (const JsonError&) {
    return std::nullopt;
  }
}

NodeLogs read_node_logs(const fs::path& run, const TargetManifest* manifest, std::size_t most) {
  const LeaderWatcher watcher(manifest);
  NodeLogs logs;
  if (!fs::exists(run / log_times_file)) return logs;
  Collected all;
  for (const StoredLog& log : logs_of_run(run)) collect(log, watcher, all);
  std::size_t left = all.lines.size();
  std::vector<std::pair<std::size_t, std::string>> kinds;
  for (const auto& [event, count] : all.counts) {
    if (!event.empty()) kinds.emplace_back(count, event);
  }
  std::ranges::sort(kinds, std::greater());
  std::set<std::string> dropped;
  for (const auto& [count, event] : kinds) {
    if (left <= most) break;
    dropped.insert(event);
    left -= count;
  }
  for (auto& [event, line] : all.lines) {
    if (!dropped.contains(event)) logs.lines.push_back(std::move(line));
  }
  std::ranges::stable_sort(logs.lines, {}, &LogLine::at);
  logs.leaders = std::move(all.leaders);
  std::ranges::stable_sort(logs.leaders, {}, &LeaderChange::at);
  if (!dropped.empty()) {
    logs.left_out =
        fmt::format("{} lines are left out: {}", all.lines.size() - left, fmt::join(dropped, ", "));
  }
  if (logs.lines.size() > most) {
    const std::size_t early = logs.lines.size() - most;
    logs.lines.erase(logs.lines.begin(), logs.lines.begin() + static_cast<std::ptrdiff_t>(early));
    if (!logs.left_out.empty()) logs.left_out += "; ";
    logs.left_out += fmt::format("the first {} lines are left out", early);
  }
  return logs;
}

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

void for_each_log_line(const StoredLog& log, std::uint64_t offset,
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
    for_each_log_line(log, 0, [&](std::string_view line, Time) {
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
