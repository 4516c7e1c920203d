#include "experiment/conduct.hpp"

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/convergence.hpp"
#include "checkers/invariants/durability.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/strings.hpp"
#include "experiment/catch_up_watch.hpp"
#include "experiment/election_watch.hpp"
#include "experiment/judge.hpp"
#include "experiment/log_clock.hpp"
#include "experiment/log_watch.hpp"
#include "experiment/misplaced_data.hpp"
#include "experiment/progress_watch.hpp"
#include "experiment/promises.hpp"
#include "experiment/rule_watch.hpp"
#include "experiment/shared_data.hpp"
#include "experiment/status_watch.hpp"
#include "experiment/targets.hpp"
#include "experiment/untested_links.hpp"
#include "experiment/varied_options.hpp"
#include "harness/backend_traits.hpp"
#include "harness/faults/roles.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/generators/without_reads.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/run_observer.hpp"
#include "harness/run/setup_check.hpp"
#include "harness/run/supervisor.hpp"
#include "harness/stored_files.hpp"
#include "nemesis/nemesis.hpp"
#include "nemesis/waits.hpp"
#include "reports/words.hpp"
#include "workloads/application_replies.hpp"
#include "workloads/applications.hpp"
#include "workloads/client_timeouts.hpp"
#include "workloads/existing_data.hpp"
#include "workloads/lua/named_script.hpp"
#include "workloads/stop_on_anomaly.hpp"

namespace faultrig {
namespace {

// Returns the nodes on which a Byzantine bug is planted, or none if that would be all of them.
std::set<NodeName> byzantine_nodes_among(const RunPlan& plan, const TargetManifest& manifest) {
  std::set<NodeName> byzantine;
  for (const std::string& text : plan.bugs) {
    const std::size_t at = text.find('@');
    const auto bug = std::ranges::find(manifest.bugs, text.substr(0, at), &PlantedBug::name);
    if (bug == manifest.bugs.end() || !bug->lies) continue;
    if (at == std::string::npos) return {};
    byzantine.insert(text.substr(at + 1));
  }
  return std::ssize(byzantine) < plan.nodes ? byzantine : std::set<NodeName>();
}

std::chrono::milliseconds script_length(const std::vector<ScriptedFault>& script) {
  std::chrono::milliseconds length{};
  for (const ScriptedFault& fault : script) length = std::max(length, fault.at + fault.length);
  return length;
}

// Returns when the run began by the file system's clock, for comparison with the times of files.
std::filesystem::file_time_type start_of(const RunFolder* folder) {
  std::error_code missing;
  return folder != nullptr ? std::filesystem::last_write_time(folder->path(), missing)
                           : std::filesystem::file_time_type();
}

// Describes the user's client, so that the workload can avoid existing data. Returns nothing for
// scripts, bundled systems, and database clients that create their own tables and keys.
std::optional<ClientFacts> facts_of_user_client(const RunPlan& plan, const TargetManifest& manifest,
                                                std::filesystem::file_time_type start) {
  if (!plan.workload_script.empty() || !has_user_setup(plan, manifest)) return std::nullopt;
  Options client = manifest.client;
  client.take(plan.client_options);
  const bool has_templates = client.has("read") || client.has("dequeue");
  const bool is_json = client.text("protocol", "json") == "json";
  const bool creates_accounts = !has_templates && !is_json && plan.workload == "bank";
  if (creates_accounts &&
      (has_user_script(plan) || !plan.workload_options.boolean("check_transfers", false))) {
    return std::nullopt;
  }
  return ClientFacts{has_templates,
                     max_setup_wait(plan),
                     has_other_path(client.text("read", ""), client.text("write", "")),
                     has_user_script(plan),
                     start.time_since_epoch() / std::chrono::seconds(1),
                     creates_accounts,
                     client.has("command")};
}

// Returns whether the load resumes between healing and the final reads. It does not in a replicated
// store, where an update may repair the very divergence that those reads look for, nor for a
// workload whose steps cannot be suspended at any point.
bool checks_updates_after_healing(const RunPlan& plan, const TargetManifest& manifest) {
  const bool has_effects = plan.workload == "exactly_once" || plan.workload == "delivery";
  const bool is_plain = has_effects || plan.workload == "register" || plan.workload == "set" ||
                        plan.workload == "cache" || plan.workload == "counter" ||
                        plan.workload == "bank" || plan.workload == "queue" ||
                        plan.workload == "unique_ids" || plan.workload == "lock" ||
                        plan.workload == "delete";
  return is_plain && plan.workload_script.empty() && has_user_setup(plan, manifest) &&
         (has_effects || is_application(manifest) || plan.nodes == 1);
}

bool has_sessions(const RunPlan& plan) {
  return plan.workload == "session" || plan.workload == "causal_register";
}

// Returns whether the load may resume after the final reads instead. That requires checkers that do
// not depend on the final state.
bool checks_updates_last(const RunPlan& plan, const TargetManifest& manifest,
                         const Workload& workload) {
  const auto needs_final_state = [](const auto& checker) {
    return checker->name() == checks::convergence || checker->name() == durability_check;
  };
  constexpr std::string_view workloads[] = {"register", "bank", "set", "counter", "delete"};
  return (strings::is_among(plan.workload, workloads) || has_sessions(plan)) &&
         plan.workload_script.empty() && has_user_setup(plan, manifest) &&
         plan.convergence.count() == 0 &&
         std::ranges::none_of(workload.checkers, needs_final_state);
}

// Returns when the load resumes after healing, or nothing if it does not. A script says for itself
// what is sent, and a challenge counts the messages for each operation of the history.
std::optional<LoadResumes> when_load_resumes(const RunPlan& plan, const TargetManifest& manifest,
                                             const Workload& workload) {
  if (checks_updates_after_healing(plan, manifest)) return LoadResumes::before_final_reads;
  if (checks_updates_last(plan, manifest, workload)) return LoadResumes::after_final_reads;
  const bool is_scripted = !plan.workload_script.empty() || is_script_name(plan.workload);
  const bool is_users = has_user_setup(plan, manifest) || plan.is_program();
  if (is_scripted || !is_users || !plan.challenge.empty()) return std::nullopt;
  return LoadResumes::after_history;
}

// Runs more load before the final reads, because a cache that the last fault has broken shows that
// only when a key is read, written and read again. Requires a resumable load, which writes each key
// once in twice the allowed staleness.
void exercise_cache_after_healing(const RunPlan& plan, Workload& workload) {
  using std::chrono::seconds;
  if (workload.final == nullptr || (plan.faults.empty() && plan.fault_script.empty())) return;
  const Duration length =
      std::clamp<Duration>(5 * max_staleness_of(plan), seconds(2), cache_load_after_healing);
  workload.final = phases({time_limit(length, workload.main), std::move(workload.final)});
  workload.final_wait += length;
}

// Returns the kinds of request that must succeed for a run to be valid, except a final read.
std::vector<std::string> required_kinds_of(const Workload& workload) {
  for (const auto& checker : workload.checkers) {
    const auto* const activity = dynamic_cast<const ActivityChecker*>(checker.get());
    if (activity == nullptr) continue;
    std::vector<std::string> kinds = activity->required();
    std::erase(kinds, final_read);
    return kinds;
  }
  return {};
}

// Records that a script waited in vain for an event. That is a violation if the script says so, and
// otherwise a warning.
void note_unmet_wait(const UnmetWait& unmet, const RunObservers& observers, RunRecord& record) {
  if (!unmet.violates.empty()) {
    record.broken_invariants.push_back({unmet.violates, unmet.what, {}, unmet.at, "", 0});
    return;
  }
  record.warnings.push_back("the scenario did not occur: " + unmet.what);
  observers.on_trace({"", unmet_wait_event, Value::map({{"what", unmet.what}}), record.main_ended});
}

// Passes the run's events to the parts of the nemesis that depend on them: the nodes' roles, the
// triggers, and the clock of a script that waits for events.
class NemesisFeed final : public RunObserver {
 public:
  // `clock` may be null.
  NemesisFeed(const TargetManifest& manifest, Roles& roles, const Nemesis& nemesis,
              ScriptClock* clock)
      : manifest_(manifest), roles_(roles), nemesis_(nemesis), clock_(clock) {}

  RunHooks attach(RunParts& parts) override {
    driver_ = &parts.driver;
    return {.on_event = clock_ != nullptr, .on_trace = true};
  }
  void on_event(const Event& event) override { clock_->observe(event); }
  void on_trace(const TraceEvent& event) override {
    roles_.observe(event);
    nemesis_.triggers->observe(event, manifest_.leader_event);
    if (clock_ != nullptr) clock_->observe(event, driver_->now());
  }

 private:
  const TargetManifest& manifest_;
  Roles& roles_;
  const Nemesis& nemesis_;
  ScriptClock* clock_;
  Driver* driver_ = nullptr;
};

// Ends the main phase at the first crash or failed assertion of a node.
class StopOnCrash final : public RunObserver {
 public:
  explicit StopOnCrash(const Supervisor& supervisor) : supervisor_(supervisor) {}

  RunHooks attach(RunParts&) override { return {.has_seen_enough = true}; }
  Stop has_seen_enough() override {
    return supervisor_.has_finding() ? Stop("a node crashed or failed an assertion") : Stop();
  }

 private:
  const Supervisor& supervisor_;
};

// When a branch replaces the random faults with a script, it clears them in the caller's plan. This
// clears them in the run's copy too, so that the run does not wait for them to take effect.
class ScriptTakeover final : public RunObserver {
 public:
  ScriptTakeover(const RunPlan& original, RunPlan& copy) : original_(original), copy_(copy) {}

  RunHooks attach(RunParts&) override { return {.on_event = true}; }
  void on_event(const Event&) override {
    if (original_.faults.empty()) copy_.faults.clear();
  }

 private:
  const RunPlan& original_;
  RunPlan& copy_;
};

}  // namespace

RunRecord conduct(const RunPlan& original, const TargetManifest& manifest,
                  const RunScenario& script, const RunContext& context,
                  const std::vector<RunObserver*>& extra_observers) {
  RunPlan plan =
      context.folder != nullptr ? keep_scripts(original, context.folder->path()) : original;
  Roles roles(manifest.leader_event);
  // Rules are read from their original files. The copies in the run folder are for replays.
  const bool is_simulated = traits_of(original.backend).is_simulated;
  RuleWatch rules(manifest, original, read_rules(manifest, original), !is_simulated);
  LogWatch logs(manifest);
  // Calls reach the backend through the supervisor, and then the status watch.
  StatusWatch statuses(context.cluster, context.driver, logs, manifest, plan);
  Supervisor cluster(statuses, manifest, is_simulated ? nullptr : context.folder,
                     [&] { return context.driver.now(); });

  // Build the nemesis.
  std::optional<LineFile> fault_lines;
  if (context.folder != nullptr) fault_lines.emplace(context.folder->file("faults.jsonl"));
  const auto record_fault = [&](const FaultRecord& fault) {
    if (fault_lines) fault_lines->append(to_stored_line(fault));
    rules.note_fault(fault);
  };
  const Nemesis nemesis = make_nemesis(script.faults, plan.seed.value(), cluster, roles,
                                       record_fault, context.draw_log);
  GeneratorPtr faults =
      context.wrap_faults ? context.wrap_faults(nemesis.schedule) : nemesis.schedule;

  // Adapt the workload to the target.
  Workload& workload = script.workload;
  const auto start = start_of(is_simulated ? nullptr : context.folder);
  const auto client = is_simulated ? std::nullopt : facts_of_user_client(plan, manifest, start);
  const auto existing_data =
      client ? avoid_existing_data(plan.workload, workload, *client) : nullptr;
  const bool has_client_program =
      manifest.client.has("command") || plan.client_options.has("command");
  const auto misreported_timeouts =
      client && has_client_program ? treat_timeouts_as_unknown(workload) : nullptr;
  const auto resumes = is_simulated ? std::nullopt : when_load_resumes(plan, manifest, workload);
  if (resumes) workload.main = resumable(std::move(workload.main));
  if (resumes == LoadResumes::before_final_reads && plan.workload == "cache") {
    exercise_cache_after_healing(plan, workload);
  }
  GeneratorPtr load = workload.main;
  std::optional<ScriptClock> clock;
  if (has_waits(plan)) {
    clock.emplace(read_waits(plan, scene_of(cluster)), script_length(script.faults.script), cluster,
                  manifest.leader_event);
    faults = clock->paced(faults);
    load = plan.workload_script.empty() ? clock->limited(load) : clock->paced(load);
  }

  RunObservers observers;
  RunParts parts{cluster,
                 context.driver,
                 *nemesis.injector,
                 *workload.codec,
                 clients_and_nemesis(load, faults),
                 workload.final,
                 context.folder,
                 observers};
  parts.probe = workload.probe;
  if (resumes) {
    parts.resumed_load = workload.main;
    parts.load_resumes = *resumes;
  }
  parts.has_sticky_clients = has_sessions(plan) && resumes != LoadResumes::after_history;
  // A read after the final ones would make an update that is still spreading look lost.
  if (resumes == LoadResumes::after_final_reads &&
      (plan.workload == "set" || plan.workload == "counter")) {
    parts.resumed_load = std::make_unique<WithoutReads>(workload.main);
  }
  parts.final_wait = workload.final_wait;
  // A script may well expect some of its requests to be rejected.
  std::optional<SetupCheck> setup;
  if (!is_simulated && has_user_setup(plan, manifest) && !is_script_name(plan.workload)) {
    parts.setup =
        &setup.emplace(plan, manifest, required_kinds_of(workload), cluster, context.folder);
  }
  parts.liars = byzantine_nodes_among(plan, manifest);
  parts.chance = context.draw_log;
  parts.supervisor = &cluster;
  parts.is_simulated = is_simulated;
  // A client program is started for one node, and finds other servers by itself.
  parts.has_client_program = has_client_program && !is_simulated;
  parts.follows_leader = context.driver.reports_leader_hints() && !has_client_program;

  // Attach the observers. If several end the run at once, the first one's reason is recorded.
  NemesisFeed nemesis_feed(manifest, roles, nemesis, clock ? &*clock : nullptr);
  observers.attach(nemesis_feed, parts);
  observers.attach(cluster, parts);
  for (RunObserver* observer : extra_observers) observers.attach(*observer, parts);
  observers.attach(rules, parts);
  ElectionWatch elections(manifest, plan);
  observers.attach(elections, parts);
  observers.attach(statuses, parts);
  ProgressWatch progress(manifest, plan);
  observers.attach(progress, parts);
  CatchUpWatch catch_up(manifest, plan, !is_simulated && context.folder != nullptr);
  observers.attach(catch_up, parts);
  UntestedLinks untested_links(manifest, plan);
  observers.attach(untested_links, parts);
  StopOnCrash stop_on_crash(cluster);
  // Crashes end only runs that restart their nodes, so that stored simulations still replay.
  if (plan.stop_on_anomaly && manifest.failures.restarts &&
      (plan.expected_checker.empty() || plan.expected_checker == checks::crashes)) {
    observers.attach(stop_on_crash, parts);
  }
  logs.watch_triggers(nemesis.triggers->names());
  logs.on_unread([&](const NodeName& node, const std::string& event, std::string_view why) {
    rules.note_unread(node, event, context.driver.now(), why);
  });
  std::optional<LogClock> log_clock;
  if (context.folder != nullptr) {
    observers.attach(logs, parts);
    observers.attach(log_clock.emplace(*context.folder, context.cluster.nodes()), parts);
    if (plan.capture) log_clock->note_wall_clock(context.driver.now());
  }
  std::optional<SharedDataWatch> shared_data;
  if (setup && context.folder != nullptr && plan.has_own_manifest() &&
      traits_of(plan.backend).runs_in_namespaces) {
    observers.attach(shared_data.emplace(manifest, start), parts);
  }
  std::optional<StopOnAnomaly> stop_on_anomaly;
  if (plan.stop_on_anomaly && workload.online)
    observers.attach(stop_on_anomaly.emplace(workload), parts);
  ScriptTakeover takeover(original, plan);
  if (context.wrap_faults) observers.attach(takeover, parts);

  RunRecord record = run_experiment(plan, parts);

  // Read the rest of the logs, and add what the observers have found to the record.
  if (log_clock) log_clock->record_sizes(context.driver.now());
  if (record.ended && !logs.has_fallen_behind()) rules.note_shutdown(*record.ended);
  logs.read_to_end();
  if (logs.has_fallen_behind()) rules.note_delay();
  if (logs.are_logs_empty()) rules.note_empty_logs();
  for (const NodeRecord& node : record.nodes) {
    const LogBuffering buffering = logs.buffering_of(node.name);
    if (buffering.has_merged_lines()) rules.note_gap(node.name);
    for (const auto& [event, since] : buffering.buffered_events())
      rules.note_buffered(node.name, event, since);
  }
  for (RunObserver* observer : extra_observers) observer->note_in(record);
  rules.note_in(record);
  if (const auto unmet = clock ? clock->unmet() : std::nullopt; unmet && record.main_ended) {
    note_unmet_wait(*unmet, observers, record);
  }
  statuses.note_in(record);
  elections.note_in(record);
  progress.note_in(record);
  catch_up.note_in(record);
  untested_links.note_in(record);

  // These steps build on the observers' results.
  if (record.catch_up) record.catch_up->missed_lines = logs.has_fallen_behind();
  if (setup && context.folder != nullptr) note_misplaced_data(*context.folder, manifest, record);
  if (shared_data) shared_data->note_shared_database(record);
  record.target_summary = manifest.summary;
  for (const std::string& text :
       {existing_data ? describe_avoidance(*existing_data) : "",
        misreported_timeouts ? describe_misreported_timeouts(*misreported_timeouts) : "",
        unchecked_consistency(plan, manifest), unchecked_convergence(plan, manifest),
        skipped_deadlines(plan, manifest), unused_fault_parameter(plan)}) {
    if (!text.empty()) record.warnings.push_back(text);
  }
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
