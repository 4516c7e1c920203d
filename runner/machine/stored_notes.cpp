#include "runner/machine/stored_notes.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include "experiment/log_watch.hpp"
#include "harness/run/service.hpp"
#include "runner/log_lines.hpp"

namespace faultrig {
namespace {

// Without what every line has, which would hide the numbers of the event.
Value own_fields(const Value& line) {
  Value::Map fields = line.is_map() ? line.as_map() : Value::Map();
  std::erase_if(fields,
                [](const auto& field) { return field.first == "t" || field.first == "seq"; });
  return Value(std::move(fields));
}

std::vector<TraceEvent> logged_events(const std::filesystem::path& folder,
                                      const TargetManifest& manifest) {
  std::vector<TraceEvent> events;
  Time now{};
  const auto keep = [&](const TraceEvent& event) {
    events.push_back({event.node, event.event, own_fields(event.fields), now});
  };
  LogWatch patterns(manifest);
  patterns.tell(keep);
  for (const StoredLog& log : logs_of_run(folder)) {
    each_line(log, 0, [&](std::string_view line, Time at) {
      now = at;
      if (!log.is_trace) return patterns.take(log.node, std::string(line));
      if (const std::optional<TraceEvent> event = read_trace_line(log.node, line)) keep(*event);
    });
  }
  return events;
}

}  // namespace

void replay_logs(const std::filesystem::path& folder, const JudgedRun& run,
                 const TargetManifest& manifest, sim::RunListener& listener) {
  const RunPlan& plan = run.record.plan;
  std::vector<TraceEvent> events = logged_events(folder, manifest);
  for (const Operation& operation : run.history.operations()) {
    if (!operation.error || !operation.complete_time) continue;
    const std::string word(error_word(*operation.error));
    events.push_back({operation.node, "error " + word, Value(), operation.complete_time});
  }
  std::ranges::stable_sort(events, {}, &TraceEvent::at);
  std::map<NodeName, std::size_t> places;
  for (int i = 0; i < plan.nodes; ++i) places.emplace(node_name(plan, i), i);
  for (TraceEvent& event : events) {
    const auto place = places.find(event.node);
    if (place == places.end()) continue;
    if (event.event == life_begins) {
      listener.on_life(*event.at, place->second, true);
    } else {
      listener.on_trace(*event.at, place->second,
                        TraceEffect{std::move(event.event), std::move(event.fields)});
    }
  }
}

}  // namespace faultrig
