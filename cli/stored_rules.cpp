#include "cli/stored_rules.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <functional>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/text/decoded_text.hpp"
#include "checkers/history/text_lines.hpp"
#include "cli/check_limit.hpp"
#include "experiment/log_watch.hpp"
#include "experiment/rule_watch.hpp"
#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plain_log_line.hpp"
#include "harness/run/node_logs.hpp"
#include "harness/store.hpp"
#include "runner/bundled.hpp"
#include "runner/read_logs.hpp"

namespace faultrig {
namespace {

namespace fs = std::filesystem;

struct Asked {
  std::vector<Rule> rules;
  TargetManifest manifest;  // by which events are found in logs
};

Asked read_asked(const std::string& texts, const RunPlan& plan) {
  Asked asked;
  bool has_manifest = false;
  for (const std::string& text : split_rules(texts)) {
    std::vector<Rule> more;
    if (names_manifest(text)) {
      asked.manifest = read_manifest_file(text);
      has_manifest = true;
      RunPlan without_rules;
      without_rules.backend = plan.backend;
      more = read_rules(asked.manifest, without_rules);
    } else {
      more = read_rules(text, SourcePlace());
    }
    std::ranges::move(more, std::back_inserter(asked.rules));
  }
  if (asked.rules.empty()) {
    throw UsageError("--rules does not contain any rule", "try --rules raft, or see docs/rules.md");
  }
  if (has_manifest) return asked;
  try {
    asked.manifest = find_target(plan.target);
  } catch (const UsageError&) {
    // It has gone since; traces need none.
  }
  return asked;
}

// Replays the sizes in which a stored log grew, as a live run sees them.
class StoredGrowth {
 public:
  explicit StoredGrowth(const StoredLog& log) {
    for_each_log_line(log, 0,
                      [&](std::string_view line, Time at) { bytes_[at] += line.size() + 1; });
  }

  void note_line(std::string_view line, Time at) {
    constexpr Duration idle_look = std::chrono::milliseconds(150);
    if (at != last_) {
      if (last_ && at - *last_ > idle_look) buffering_.note_read(0, at);
      buffering_.note_read(bytes_[at], at);
      last_ = at;
    }
    buffering_.note_line(line.empty());
  }
  void note_event(const std::string& name) { buffering_.note_event(name); }

  void report(const NodeName& node, Time end, RuleWatch& watch) {
    buffering_.note_read(0, end);
    if (buffering_.has_merged_lines()) watch.note_gap(node);
    if (last_.value_or(Time{}) == Time{}) return;  // the run has not stored when its logs grew
    for (const auto& [event, since] : buffering_.buffered_events())
      watch.note_buffered(node, event, since);
  }

 private:
  std::map<Time, std::size_t> bytes_;
  std::optional<Time> last_;
  LogBuffering buffering_;
};

// In order of time, and of one file in the order in which they stand there.
std::vector<NodeEvent> events_in_logs(const fs::path& run, const RunRecord& record,
                                      const Asked& asked, RuleWatch& watch) {
  const std::vector<std::string> names = events_of(asked.rules);
  const std::set<std::string> named(names.begin(), names.end());
  std::vector<NodeEvent> events;
  Time now{};
  std::optional<StoredGrowth> growth;  // of the current log, unless it is a trace
  const auto keep = [&](const TraceEvent& event) {
    if (growth) growth->note_event(event.event);
    if (named.contains(event.event)) {
      events.push_back({event.node, event.event, event.fields, now});
    }
  };
  LogWatch patterns(asked.manifest);
  patterns.set_event_sink(keep);
  patterns.on_unread([&](const NodeName& node, const std::string& event, std::string_view why) {
    watch.note_unread(node, event, now, why);
  });
  TraceContinuity continuity;
  const std::vector<StoredLog> logs = logs_of_run(run);
  if (!record.simulation && std::ranges::none_of(logs, &StoredLog::is_trace))
    watch.note_no_traces();
  for (const StoredLog& log : logs) {
    growth.reset();
    if (!log.is_trace && !record.simulation) growth.emplace(log);
    const auto take_line = [&](const std::string& line) {
      if (growth) growth->note_line(line, now);
      patterns.take_line(log.node, line);
    };
    std::optional<std::string> last;  // it waits, since the last line of a log may be unfinished
    for_each_log_line(log, 0, [&](std::string_view line, Time at) {
      if (last) take_line(*last);
      now = at;
      if (!log.is_trace) {
        last = line;
        return;
      }
      const std::optional<TraceEvent> event = read_trace_line(log.node, line);
      if (!event) return;
      const bool is_numbered = event->fields.find("seq") != nullptr;
      if (is_numbered && continuity.take(*event) == TraceContinuity::Place::gap) {
        watch.note_gap(log.node);
      }
      keep(*event);
    });
    if (!last) continue;
    std::uint64_t end = fs::file_size(log.file) - 1;
    if (read_from(log.file, end).ends_with('\n')) take_line(*last);
    if (growth) growth->report(log.node, record.ended.value_or(now), watch);
  }
  std::ranges::stable_sort(events, {}, &NodeEvent::at);
  return events;
}

// "n1.log" is that of n1, and so is "n1/trace.jsonl".
NodeName node_of_log(const fs::path& file) {
  const std::string name = file.filename();
  const bool is_ours = std::ranges::count(node_log_names, name) > 0;
  const fs::path folder = fs::absolute(file).lexically_normal().parent_path().filename();
  return is_ours ? folder.string() : file.stem().string();
}

// Logs are read piece by piece, unless they are packed, wider than UTF-8, or without line feeds.
void each_line_of(const fs::path& file, const std::function<void(std::string_view)>& take) {
  std::uint64_t offset = 0;
  const std::string head = read_from(file, offset);
  const bool is_encoded =
      head.starts_with("\x1F\x8B") || head.starts_with("\xFF\xFE") || head.starts_with("\xFE\xFF");
  if (!is_encoded && (head.find('\n') != head.npos || head.find('\r') == head.npos)) {
    return for_each_log_line({"", false, file, {{}}}, 0,
                             [&](std::string_view line, Time) { take(line); });
  }
  const std::string content = read_file(file);
  std::string storage;
  std::vector<std::string> warnings;
  std::string_view text = decoded_text(content, storage, file, memory_for_reading(""), warnings);
  for (const std::string& warning : warnings)
    fmt::print(stderr, "warning: {}\n", visible_line(warning));
  for (bool is_whole = true; !text.empty();) take(faultrig::take_line(text, is_whole));
}

// Returns whether it is a trace: it has an event as JSON, or no line at all.
bool take_log(const fs::path& file, const TargetManifest& manifest, LogWatch& patterns,
              RuleJudge& rule_checker, Time& line_number) {
  const NodeName node = node_of_log(file);
  line_number = {};
  TraceContinuity continuity;
  bool has_event = false;
  each_line_of(file, [&](std::string_view line) {
    ++line_number;
    std::string storage;
    const bool is_json = plain_log_line(line, storage).starts_with('{');
    const auto event = is_json ? read_trace_line(node, line) : std::nullopt;
    if (!event) {
      const std::string name = event_named_in(line);
      if (!manifest.events.contains(name)) {
        rule_checker.note_unparsed(node, name, line_number, "is not valid JSON");
      }
      return patterns.take_line(node, std::string(line));
    }
    const bool is_numbered = event->fields.find("seq") != nullptr;
    if (is_numbered && continuity.take(*event) == TraceContinuity::Place::gap)
      rule_checker.note_gap(node);
    rule_checker.take({node, event->event, event->fields, line_number});
    has_event = true;
  });
  return has_event || line_number == Time{};
}

}  // namespace

Verdict check_logs(const std::vector<std::string>& files, const std::string& rules) {
  const Asked asked = read_asked(rules, RunPlan());
  RuleJudge::Context hearing;
  hearing.nodes = files.size();
  hearing.is_ordered = hearing.has_timestamps = false;
  RuleJudge rule_checker(asked.rules, hearing);
  Time line_number{};
  LogWatch patterns(asked.manifest);
  patterns.set_event_sink([&](const TraceEvent& event) {
    rule_checker.take({event.node, event.event, event.fields, line_number});
  });
  patterns.on_unread([&](const NodeName& node, const std::string& event, std::string_view why) {
    rule_checker.note_unparsed(node, event, line_number, why);
  });
  std::vector<std::string> sorted = files;  // functions in Lua see the order of the logs
  std::ranges::stable_sort(sorted, {}, node_of_log);
  bool has_trace = false;
  for (const std::string& file : sorted) {
    if (!fs::is_regular_file(file)) {
      throw UsageError(fmt::format("--rules: there is no log {}", file),
                       "give a run folder, or one log file per node");
    }
    has_trace = take_log(file, asked.manifest, patterns, rule_checker, line_number) || has_trace;
  }
  rule_checker.finish({});
  Verdict verdict;
  verdict.checker = checks::invariants;
  verdict.procedure = fmt::format("over {} logs", files.size());
  verdict.reasons = rule_checker.unchecked_rules();
  const auto has_source = [&](const std::string& event) {
    return has_trace || asked.manifest.events.contains(event);
  };
  for (const Rule& rule : asked.rules) {
    if (rule.form != Rule::Form::never || std::ranges::all_of(rule.events, has_source)) continue;
    verdict.reasons.push_back(fmt::format(
        "rule `{}` was not checked: no manifest has a pattern for its event, and no log is a trace",
        rule.name));
  }
  verdict.validity = verdict.reasons.empty() ? Validity::valid : Validity::unknown;
  if (rule_checker.broken().empty()) return verdict;
  verdict.validity = Validity::invalid;
  verdict.reasons.clear();
  for (const BrokenRule& broken : rule_checker.broken()) {
    verdict.reasons.push_back(fmt::format("rule `{}` is broken: {}", broken.rule, broken.what));
  }
  return verdict;
}

void check_stored_rules(const fs::path& run, const std::string& rules, RunRecord& record) {
  const Asked asked = read_asked(rules, record.plan);
  RuleWatch watch(asked.manifest, record.plan, asked.rules, true);
  if (record.ended && !record.simulation) watch.note_shutdown(*record.ended);
  std::vector<NodeEvent> events = events_in_logs(run, record, asked, watch);
  for (const NodeRecord& node : record.nodes) {
    if (record.plan.keep_last.count() > 0) watch.note_gap(node.name);  // traces lack old lines
  }
  if (record.healed) {
    const auto later = std::ranges::upper_bound(events, *record.healed, {}, &NodeEvent::at);
    events.insert(later, {"", healed_event, Value::map({}), *record.healed});
  }
  // When a node began anew is not stored, so from such a fault on nothing binds it.
  std::vector<FaultRecord> renewals = record.faults;
  std::erase_if(renewals, [](const FaultRecord& fault) {
    return fault.family != to_string(FaultFamily::membership);
  });
  for (NodeEvent& event : events) {
    for (const FaultRecord& fault : renewals) {
      const bool is_its = std::ranges::count(fault.targets, event.node) > 0;
      if (is_its && event.at >= fault.started) watch.note_fault(fault);
    }
    watch.take(std::move(event));
  }
  const std::vector<BrokenInvariant> earlier = std::exchange(record.broken_invariants, {});
  record.rules.reset();
  record.status.reset();
  record.terms_checked = 0;
  record.traces.reset();
  record.simulation.reset();
  watch.note_in(record);
  note_unread_trace_lines(run, events_of(asked.rules), record);
  if (record.broken_invariants.empty() && !earlier.empty()) {
    fmt::print(stderr, "warning: only the given rules are checked; the run itself broke {}\n",
               visible_line(earlier.front().property));
  }
}

}  // namespace faultrig
