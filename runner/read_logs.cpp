#include "runner/read_logs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/store.hpp"
#include "runner/log_lines.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t longest_log_line = 400;
constexpr std::size_t longest_quote = 80;
constexpr std::uintmax_t most_log_bytes = 32 << 20;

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
  each_line(log, size > most_log_bytes ? size - most_log_bytes : 0,
            [&](std::string_view line, Time at) {
              std::string event;
              std::string words = log.is_trace ? traced(line, event) : std::string(line);
              if (const auto term = watcher.term_in(event, line)) {
                all.leaders.push_back({at, log.node, *term});
              }
              ++all.counts[event];
              all.lines.push_back({event, {at, log.node, shown(words, longest_log_line)}});
            });
}

}  // namespace

std::string strange_trace_lines(const fs::path& run, const NodeName& node) {
  const fs::path file = run / "nodes" / node / node_log_names.back();
  std::uint64_t count = 0;
  std::string first;
  std::string text;  // from the beginning of a line
  for (std::uint64_t read = 0;;) {
    const std::string more = read < most_log_bytes ? read_from(file, read) : "";
    text += more;
    if (more.empty()) text += '\n';
    std::size_t begin = 0;
    for (std::size_t end; (end = text.find('\n', begin)) != std::string::npos; begin = end + 1) {
      const std::string_view line = std::string_view(text).substr(begin, end - begin);
      const std::size_t start = line.find_first_not_of(" \t\r");
      if (start == std::string_view::npos || line[start] == '{') continue;
      if (++count == 1) first = shown(line, longest_quote);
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

}  // namespace faultrig
