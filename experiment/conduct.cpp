#include "experiment/conduct.hpp"

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>

#include "checkers/built_in_checks.hpp"
#include "experiment/catch_up_watch.hpp"
#include "experiment/election_watch.hpp"
#include "experiment/log_clock.hpp"
#include "experiment/log_watch.hpp"
#include "experiment/progress_watch.hpp"
#include "experiment/promises.hpp"
#include "experiment/rule_watch.hpp"
#include "experiment/status_watch.hpp"
#include "experiment/varied_options.hpp"
#include "harness/backend_traits.hpp"
#include "harness/faults/roles.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/run/supervisor.hpp"
#include "harness/stored_files.hpp"
#include "nemesis/nemesis.hpp"
#include "nemesis/waits.hpp"
#include "workloads/lua/named_script.hpp"
#include "workloads/stop_on_anomaly.hpp"

namespace faultrig {
namespace {

// Nodes that lie while others do not.
std::set<NodeName> liars_among(const RunPlan& plan, const TargetManifest& manifest) {
  std::set<NodeName> liars;
  for (const std::string& text : plan.bugs) {
    const std::size_t at = text.find('@');
    const auto bug = std::ranges::find(manifest.bugs, text.substr(0, at), &PlantedBug::name);
    if (bug == manifest.bugs.end() || !bug->lies) continue;
    if (at == std::string::npos) return {};
    liars.insert(text.substr(at + 1));
  }
  return std::ssize(liars) < plan.nodes ? liars : std::set<NodeName>();
}

std::chrono::milliseconds length_of(const std::vector<ScriptedFault>& script) {
  std::chrono::milliseconds length{};
  for (const ScriptedFault& fault : script) length = std::max(length, fault.at + fault.length);
  return length;
}

void note_unmet_wait(const UnmetWait& unmet, const RunParts& parts, RunRecord& record) {
  if (!unmet.violates.empty()) {
    record.broken_invariants.push_back({unmet.violates, unmet.what, {}, unmet.at, "", 0});
    return;
  }
  record.warnings.push_back("the scenario did not occur: " + unmet.what);
  parts.on_trace({"", unmet_wait_event, Value::map({{"what", unmet.what}}), record.main_ended});
}

}  // namespace

RunRecord conduct(const RunPlan& asked, const TargetManifest& manifest, const Script& script,
                  const Ground& ground, const std::vector<RunObserver*>& observers) {
  RunPlan plan = ground.folder != nullptr ? keep_scripts(asked, ground.folder->path()) : asked;
  Roles roles(manifest.leader_event);
  // Rules come from the plan as it was asked. The folder's copies of its scripts are for later.
  const bool is_simulated = traits_of(asked.backend).is_simulated;
  RuleWatch rules(manifest, asked, read_rules(manifest, asked), !is_simulated);
  LogWatch logs(manifest);
  StatusWatch statuses(ground.cluster, ground.driver, logs, manifest, plan);
  Supervisor cluster(statuses, manifest, is_simulated ? nullptr : ground.folder,
                     [&] { return ground.driver.now(); });
  std::optional<LineFile> fault_lines;
  if (ground.folder != nullptr) fault_lines.emplace(ground.folder->file("faults.jsonl"));
  const auto note = [&](const FaultRecord& fault) {
    if (fault_lines) fault_lines->append(to_stored_line(fault));
    rules.note_fault(fault);
  };
  const Nemesis nemesis =
      make_nemesis(script.faults, plan.seed.value(), cluster, roles, note, ground.chance);
  GeneratorPtr faults =
      ground.faults_ahead ? ground.faults_ahead(nemesis.schedule) : nemesis.schedule;
  Workload& workload = script.workload;
  GeneratorPtr load = workload.main;
  std::optional<ScriptClock> clock;
  if (has_waits(plan)) {
    clock.emplace(read_waits(plan, scene_of(cluster)), length_of(script.faults.script), cluster,
                  manifest.leader_event);
    faults = clock->paced(faults);
    load = plan.workload_script.empty() ? clock->limited(load) : clock->paced(load);
  }
  RunParts parts{cluster,
                 ground.driver,
                 *nemesis.injector,
                 *workload.codec,
                 clients_and_nemesis(load, faults),
                 workload.final,
                 ground.folder,
                 [&](const TraceEvent& event) { roles.observe(event); }};
  parts.on_trace.join(
      [&](const TraceEvent& event) { nemesis.triggers->observe(event, manifest.leader_event); });
  if (clock) {
    parts.on_trace.join(
        [&](const TraceEvent& event) { clock->observe(event, ground.driver.now()); });
    parts.on_event.join([&](const Event& event) { clock->observe(event); });
  }
  parts.probe = workload.probe;
  parts.liars = liars_among(plan, manifest);
  parts.chance = ground.chance;
  parts.supervisor = &cluster;
  parts.is_simulated = is_simulated;
  // A client program is started for one node, and finds other servers by itself.
  parts.follows_leader = ground.driver.reports_leader_hints() && !manifest.client.has("command") &&
                         !plan.client_options.has("command");
  RunCallbacks callbacks;
  for (RunObserver* observer : observers) observer->follow(parts, callbacks);
  rules.follow(parts, callbacks);
  ElectionWatch elections(manifest, plan);
  elections.follow(parts, callbacks);
  statuses.follow(parts, callbacks);
  ProgressWatch progress(manifest, plan);
  progress.follow(parts, callbacks);
  CatchUpWatch catch_up(manifest, plan, !is_simulated && ground.folder != nullptr);
  catch_up.follow(parts, callbacks);
  // A run that restarts no node has no new reason to end, so that stored simulations replay.
  if (plan.stop_on_anomaly && manifest.failures.restarts &&
      (plan.expected_checker.empty() || plan.expected_checker == checks::crashes)) {
    callbacks.has_seen_enough.join([&] {
      return std::string(cluster.has_finding() ? "a node crashed or failed an assertion" : "");
    });
  }
  logs.serve_triggers(nemesis.triggers->names());
  logs.on_unread([&](const NodeName& node, const std::string& event, std::string_view why) {
    rules.note_unread(node, event, ground.driver.now(), why);
  });
  std::optional<LogClock> log_clock;
  if (ground.folder != nullptr) {
    logs.follow(parts, callbacks);
    log_clock.emplace(*ground.folder, ground.cluster.nodes()).follow(parts, callbacks);
    if (plan.capture) log_clock->note_wall_clock(ground.driver.now());
  }
  std::optional<StopOnAnomaly> stopping;
  if (plan.stop_on_anomaly && workload.online) stopping.emplace(workload).follow(parts, callbacks);

  if (ground.faults_ahead) {
    // A script that takes over clears these, and the run then waits for no drawn fault.
    parts.on_event.join([&](const Event&) {
      if (asked.faults.empty()) plan.faults.clear();
    });
  }
  RunRecord record = run_experiment(plan, parts, callbacks);
  if (log_clock) log_clock->look(ground.driver.now());
  logs.read_to_end();
  if (logs.has_fallen_behind()) rules.note_delay();
  for (RunObserver* observer : observers) observer->note_in(record);
  rules.note_in(record);
  if (const auto unmet = clock ? clock->unmet() : std::nullopt; unmet && record.main_ended) {
    note_unmet_wait(*unmet, parts, record);
  }
  elections.note_in(record);
  statuses.note_in(record);
  progress.note_in(record);
  catch_up.note_in(record);
  if (record.catch_up) record.catch_up->missed_lines = logs.has_fallen_behind();
  record.target_summary = manifest.summary;
  note_varied_options(manifest, record);
  for (NodeRecord& node : record.nodes) {
    node.version = cluster.version(node.name);
    if (node.version.empty()) node.version = manifest.programs.tested_version;
  }
  if (record.main_ended) {
    std::ranges::move(warnings_of(nemesis), std::back_inserter(record.warnings));
  }
  std::ranges::move(promise_warnings(plan, workload, manifest),
                    std::back_inserter(record.warnings));
  return record;
}

}  // namespace faultrig
