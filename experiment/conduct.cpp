#include "experiment/conduct.hpp"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/history/json.hpp"
#include "checkers/invariants/activity.hpp"
#include "checkers/invariants/durability.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/strings.hpp"
#include "experiment/log_watch.hpp"
#include "experiment/misplaced_data.hpp"
#include "experiment/position_batches.hpp"
#include "experiment/position_trail.hpp"
#include "experiment/progress_watch.hpp"
#include "experiment/promises.hpp"
#include "experiment/rule_watch.hpp"
#include "experiment/shared_data.hpp"
#include "experiment/status_watch.hpp"
#include "experiment/targets.hpp"
#include "experiment/varied_options.hpp"
#include "harness/backend_traits.hpp"
#include "harness/crash/error_lines.hpp"
#include "harness/faults/roles.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/generators/without_reads.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/message_log.hpp"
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

// Waits after the final reads until every replica has reached the position of the furthest one,
// where the manifest's [catch_up] says how to read a position. Clients that only reach the leader
// cannot see a follower that stays behind for ever.

class CatchUpWatch final : public RunObserver {
 public:
  // Does nothing if the manifest has no [catch_up], or reads it from logs that the run lacks.
  CatchUpWatch(const TargetManifest& manifest, const RunPlan& plan, bool has_logs);
  // Call this after every other observer that keeps the nodes running at the end.
  void follow(RunParts& parts, RunCallbacks& callbacks) override;
  void note_in(RunRecord& record) override;

 private:
  std::string setup_doubt(const RunRecord& record) const;
  std::string doubt_about_numbers(const RunRecord& record) const;
  std::string doubt_about_other_lines(const RunRecord& record) const;
  void take(const TraceEvent& event, Time now);
  bool has_caught_up(Cluster& cluster, Time now);
  bool may_have_restarted(const NodeName& node, Time since) const;

  std::string event_, field_;
  std::vector<NodeName> replicas_;
  std::map<NodeName, CatchUpRecord::Replica> positions_;
  std::map<NodeName, PositionBatches> batches_;  // only where positions come from the logs
  std::map<NodeName, PositionTrail> trails_;     // likewise
  std::map<NodeName, std::int64_t> range_ends_;  // of the last line with a position
  bool reads_logs_, has_user_setup_;
  bool has_moved_ = false;     // some node has reported two positions
  std::size_t falls_ = 0;      // of a node's position, without a restart
  std::set<NodeName> fallen_;  // their position has fallen, with or without one
  const FaultInjector* injector_ = nullptr;
  std::map<NodeName, Time> first_advances_;
  std::map<NodeName, std::int64_t> snapshots_;  // the latest index, since the node's last position
  std::optional<CatchUpRecord> record_;
};

// Notes while a run goes on how long the logs and traces of its nodes are, so that every line can
// be told the time by the run's own clock, whatever the nodes write and whatever their clocks show
// (harness/run/node_logs). Looks ten times a second; costs a system call for each file.

class LogClock final : public RunObserver {
 public:
  LogClock(const RunFolder& folder, const std::vector<NodeName>& nodes);
  // Packets that are captured have times of the wall clock. To be called at once and with the time
  // of the run: the file was made just now, and that is what the wall clock shows.
  void note_wall_clock(Time now);
  void follow(RunParts& parts, RunCallbacks& callbacks) override;
  // A full disk ends it and not the run.
  void look(Time now);

 private:
  void write(const Value& line);
  struct Log {
    NodeName node;
    const char* name;
    std::filesystem::path file;
    std::uintmax_t bytes = 0;
  };
  std::filesystem::path file_;
  std::vector<Log> logs_;
  LineFile lines_;
  bool is_broken_ = false;
  Time next_look_{};  // on the clock of the run
};

namespace {

constexpr auto between_measures = std::chrono::milliseconds(100);

// Nodes that lie while others do not.
std::set<NodeName> byzantine_nodes_among(const RunPlan& plan, const TargetManifest& manifest) {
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

// By the file system's clock, since that is when the run's folder got its files.
std::filesystem::file_time_type start_of(const RunFolder* folder) {
  std::error_code missing;
  return folder != nullptr ? std::filesystem::last_write_time(folder->path(), missing)
                           : std::filesystem::file_time_type();
}

// Nothing for the clients of databases, which make their own tables and keys.
std::optional<ClientFacts> facts_of_user_client(const RunPlan& plan, const TargetManifest& manifest,
                                                std::filesystem::file_time_type start) {
  if (!plan.workload_script.empty() || !has_user_setup(plan, manifest)) return std::nullopt;
  Options client = manifest.client;
  client.take(plan.client_options);
  const bool has_templates = client.has("read") || client.has("dequeue");
  // The clients of databases create the accounts themselves.
  const bool is_json = client.text("protocol", "json") == "json";
  if (!has_templates && !is_json && plan.workload == "bank") return std::nullopt;
  return ClientFacts{has_templates, max_setup_wait(plan),
                     has_other_path(client.text("read", ""), client.text("write", "")),
                     !plan.fault_script.empty(),
                     start.time_since_epoch() / std::chrono::seconds(1)};
}

// In a replicated store, an update after healing may repair the very divergence that the final
// reads look for. Locks and scripts have steps that cannot stop at any point.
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

// So a replicated store gets its update after the final reads, if its checks hold at any time.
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

// A cache that the last fault has broken shows that only when a key is read, written and read
// again. Requires a resumable load, which writes each key once in twice the allowed staleness.
void exercise_cache_after_healing(const RunPlan& plan, Workload& workload) {
  using std::chrono::seconds;
  if (workload.final == nullptr || (plan.faults.empty() && plan.fault_script.empty())) return;
  const Duration length =
      std::clamp<Duration>(5 * max_staleness_of(plan), seconds(2), cache_load_after_healing);
  workload.final = phases({time_limit(length, workload.main), std::move(workload.final)});
  workload.final_wait += length;
}

// The kinds of request that must succeed for a run to be valid.
std::vector<std::string> required_kinds_of(const Workload& workload) {
  for (const auto& checker : workload.checkers) {
    const auto* const activity = dynamic_cast<const ActivityChecker*>(checker.get());
    if (activity != nullptr) return activity->required();
  }
  return {};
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

CatchUpWatch::CatchUpWatch(const TargetManifest& manifest, const RunPlan& plan, bool has_logs)
    : event_(manifest.catch_up.event),
      field_(manifest.catch_up.field),
      reads_logs_(!manifest.catch_up.log.empty()),
      has_user_setup_(has_user_setup(plan, manifest)) {
  if (event_.empty()) {
    if (!manifest.catch_up.is_given() || !has_logs) return;
    event_ = position_event;
    field_ = "index";
  }
  record_ = CatchUpRecord{recovery_timeout(manifest.failures, plan)};
}

void CatchUpWatch::follow(RunParts& parts, RunCallbacks&) {
  if (!record_) return;
  for (const NodeName& node : parts.cluster.nodes()) {
    if (!parts.liars.contains(node)) replicas_.push_back(node);
  }
  Driver& driver = parts.driver;
  injector_ = &parts.injector;
  parts.on_trace.join([this, &driver](const TraceEvent& event) { take(event, driver.now()); });
  const Duration other_rest = parts.at_rest ? parts.rest : Duration{};
  parts.rest = std::max(other_rest, record_->timeout);
  parts.has_settled = [this, &driver, &cluster = parts.cluster, other_rest,
                       others = parts.has_settled] {
    const Time now = driver.now();
    const bool is_done = has_caught_up(cluster, now);
    return ((others && others()) || now >= record_->began.value_or(now) + other_rest) && is_done;
  };
  parts.at_rest.join([this, &driver] { record_->ended = driver.now(); });
  parts.stuck_nodes.join([this] {
    std::vector<NodeName> behind;
    for (const CatchUpRecord::Replica& replica : record_->behind) behind.push_back(replica.node);
    return behind;
  });
}

bool CatchUpWatch::may_have_restarted(const NodeName& node, Time since) const {
  return std::ranges::any_of(injector_->records(), [&](const FaultRecord& fault) {
    return fault.ended.value_or(since) + std::chrono::seconds(1) >= since &&
           std::ranges::count(fault.targets, node) > 0;
  });
}

void CatchUpWatch::take(const TraceEvent& event, Time now) {
  if (event.event == snapshot_event) snapshots_[event.node] = event.fields.integer_or("index", 0);
  if (event.event != event_) return;
  snapshots_.erase(event.node);
  const Value* const position = event.fields.find(field_);
  if (position == nullptr || !position->is_integer()) return;
  if (reads_logs_) {
    batches_[event.node].take(position->as_integer(), now);
    trails_[event.node].take(position->as_integer());
    range_ends_[event.node] = event.fields.integer_or(range_end_field, 0);
  }
  CatchUpRecord::Replica& known = positions_[event.node];
  if (position->as_integer() > known.position.value_or(0))
    first_advances_.try_emplace(event.node, now);
  if (known.position > position->as_integer() && !may_have_restarted(event.node, known.reported))
    ++falls_;
  if (known.position > position->as_integer()) fallen_.insert(event.node);
  has_moved_ = has_moved_ || (known.position && known.position != position->as_integer());
  if (known.position != position->as_integer()) known = {event.node, position->as_integer(), now};
}

// The goal is fixed when the wait begins, since a system may go on writing entries of its own.
bool CatchUpWatch::has_caught_up(Cluster& cluster, Time now) {
  if (!record_) return true;
  CatchUpRecord& record = *record_;
  if (!record.began) {
    record.began = now;
    std::erase_if(replicas_, [&](const NodeName& node) {
      return cluster.status(node).state != NodeState::running;
    });
    for (const NodeName& node : replicas_) {
      CatchUpRecord::Replica& replica = positions_[node];
      replica.node = node;
      if (replica.position > (record.furthest ? record.furthest->position : std::nullopt)) {
        record.furthest = replica;
      }
    }
  }
  record.behind.clear();
  for (const NodeName& node : replicas_) {
    if (record.furthest && positions_[node].position < record.furthest->position) {
      record.behind.push_back(positions_[node]);
      const auto snapshot = snapshots_.find(node);
      record.behind.back().has_logged_snapshot =
          snapshot != snapshots_.end() && snapshot->second >= record.furthest->position;
      const std::int64_t goal = record.furthest->position.value_or(0);
      const double lag =
          static_cast<double>(goal) - static_cast<double>(positions_[node].position.value_or(0));
      const bool logs_occasionally = lag <= 2 * batches_[record.furthest->node].occasional_step() &&
                                     !batches_[node].has_line_since(*record.began);
      record.behind.back().may_be_buffered = logs_occasionally || batches_[node].may_hide(goal);
    }
  }
  return record.behind.empty();
}

void CatchUpWatch::note_in(RunRecord& record) {
  record.catch_up = record_;
  if (record_ && has_user_setup_) record.catch_up->setup_doubt = setup_doubt(record);
}

// Replication that did not work before the first fault either may never have been set up.
std::string CatchUpWatch::setup_doubt(const RunRecord& record) const {
  constexpr Duration min_time_to_follow = std::chrono::milliseconds(300);
  // Such a number is an ID or the position at the start, since the clients went on writing.
  const auto& furthest = record_->furthest;
  if (!has_moved_ && furthest && record_->behind.empty() && record.main_ended &&
      furthest->reported + std::chrono::seconds(1) < *record.main_ended) {
    return fmt::format(
        "no position changed in this run, so {} may be another number; check [catch_up] in the "
        "manifest",
        furthest->position.value_or(0));
  }
  if (falls_ > 2 * replicas_.size()) {
    return "the positions keep falling while the nodes run, so [catch_up] in the manifest seems to "
           "capture another number, or only its last digits";
  }
  if (std::string doubt = doubt_about_numbers(record); !doubt.empty()) return doubt;
  if (std::string doubt = doubt_about_other_lines(record); !doubt.empty()) return doubt;
  const Time first_fault = record.faults.empty() ? Time::max() : record.faults.front().started;
  const bool had_time = std::ranges::any_of(first_advances_, [&](const auto& advance) {
    return advance.second + min_time_to_follow <= first_fault;
  });
  std::vector<NodeName> nodes;
  for (const CatchUpRecord::Replica& replica : record_->behind) {
    if (first_advances_.contains(replica.node)) return "";
    nodes.push_back(replica.node);
  }
  if (!had_time || nodes.empty()) return "";
  return fmt::format(
      "{} never left position 0, even without faults, so the setup may be wrong; check the "
      "addresses and ports by which the nodes find each other",
      listed(nodes));
}

// A replica that is stuck has stopped before the others, or at one of their positions.
std::string CatchUpWatch::doubt_about_numbers(const RunRecord& record) const {
  if (!reads_logs_ || record_->behind.empty() || !record_->furthest) return "";
  const CatchUpRecord::Replica& furthest = *record_->furthest;
  const auto is_at_end_of_range = [&](const CatchUpRecord::Replica& replica) {
    return replica.position && range_ends_.at(replica.node) >= furthest.position;
  };
  if (std::ranges::all_of(record_->behind, is_at_end_of_range)) {
    return fmt::format(
        "`catch_up.log` seems to capture the start of a range, which on {} ends at {}; make it "
        "capture the end",
        record_->behind.front().node, range_ends_.at(record_->behind.front().node));
  }
  const auto logs_trouble = [&](const CatchUpRecord::Replica& replica) {
    const auto node = std::ranges::find(record.nodes, replica.node, &NodeRecord::name);
    return std::ranges::any_of(node->log_tail, reports_trouble);
  };
  if (std::ranges::any_of(record_->behind, logs_trouble)) return "";
  const auto counts_otherwise = [&](const CatchUpRecord::Replica& replica) {
    return replica.position && replica.reported + std::chrono::seconds(1) >= furthest.reported &&
           trails_.at(replica.node).is_apart_from(trails_.at(furthest.node));
  };
  const auto counts_since_start = [&](const CatchUpRecord::Replica& replica) {
    constexpr std::int64_t min_lag = 10;  // less may be entries that await their commit
    return replica.position && fallen_.contains(replica.node) &&
           replica.reported + std::chrono::milliseconds(300) >= furthest.reported &&
           *replica.position < furthest.position.value_or(0) - min_lag;
  };
  if (std::ranges::all_of(record_->behind, counts_since_start)) {
    return fmt::format(
        "the position of {} fell in a restart, and then advanced for as long as that of {} did, so "
        "`catch_up.log` seems to capture a count since the start of the process",
        record_->behind.front().node, furthest.node);
  }
  if (!std::ranges::all_of(record_->behind, counts_otherwise)) return "";
  return fmt::format(
      "{} advanced for as long as {} did, but through other numbers, so `catch_up.log` seems to "
      "capture a number that each node counts for itself",
      record_->behind.front().node, furthest.node);
}

// A node may catch up in one step, and say so in a line of another kind.
std::string CatchUpWatch::doubt_about_other_lines(const RunRecord& record) const {
  constexpr std::int64_t min_goal = 20;  // smaller numbers stand in many lines
  if (!reads_logs_ || !record_->furthest || record_->furthest->position < min_goal) return "";
  const auto has_number = [](const std::string& line, std::optional<std::int64_t> number) {
    return std::ranges::any_of(strings::words(line, " \t=,;()[]{}\"'"), [&](std::string_view word) {
      return strings::trim_end(word, ".:") == std::to_string(number.value_or(-1));
    });
  };
  std::string doubt;
  for (const CatchUpRecord::Replica& replica : record_->behind) {
    const auto& tail = std::ranges::find(record.nodes, replica.node, &NodeRecord::name)->log_tail;
    const auto line = std::ranges::find_if(tail, [&](const std::string& one) {
      // A node that is stuck keeps hearing how far the others are.
      const bool is_hearsay =
          std::ranges::count(tail, line_signature(one), line_signature) > 1 ||
          strings::contains_any(strings::lower_case(one), {"heartbeat", "commit", " lag"});
      return has_number(one, record_->furthest->position) && !has_number(one, replica.position) &&
             !reports_trouble(one) && !is_hearsay;
    });
    if (line == tail.end()) return "";
    doubt = fmt::format(
        "{} has logged the furthest position in a line that `catch_up.log` does not match; if it "
        "means that the node has caught up, make the pattern match it: `{}`",
        replica.node, printable(*line, 200));
  }
  return doubt;
}

LogClock::LogClock(const RunFolder& folder, const std::vector<NodeName>& nodes)
    : file_(folder.file(log_times_file)), lines_(file_) {
  for (const NodeName& node : nodes) {
    for (const char* name : node_log_names) {
      logs_.push_back({node, name, folder.file("nodes") / node / name});
    }
  }
}

void LogClock::write(const Value& line) {
  if (is_broken_) return;
  try {
    lines_.append(to_json(line));
  } catch (const EnvironmentError&) {
    is_broken_ = true;
  }
}

void LogClock::note_wall_clock(Time now) {
  std::error_code missing;
  const auto made = std::filesystem::last_write_time(file_, missing);
  if (missing) return;
  const std::chrono::nanoseconds wall = std::chrono::file_clock::to_sys(made).time_since_epoch();
  write(Value::map({{"time", now.count()}, {"wall", wall.count()}}));
}

void LogClock::follow(RunParts& parts, RunCallbacks& callbacks) {
  callbacks.should_stop.join([this, &driver = parts.driver] {
    const Time now = driver.now();
    if (now >= next_look_) look(now);
    return std::string();
  });
}

void LogClock::look(Time now) {
  next_look_ = now + between_measures;
  for (Log& log : logs_) {
    std::error_code missing;
    const std::uintmax_t bytes = std::filesystem::file_size(log.file, missing);
    if (missing || bytes == log.bytes) continue;
    log.bytes = bytes;
    write(Value::map({{"time", now.count()},
                      {"node", log.node},
                      {"file", log.name},
                      {"bytes", static_cast<std::int64_t>(bytes)}}));
  }
}

RunRecord conduct(const RunPlan& asked, const TargetManifest& manifest, const Script& script,
                  const RunContext& context, const std::vector<RunObserver*>& observers) {
  RunPlan plan = context.folder != nullptr ? keep_scripts(asked, context.folder->path()) : asked;
  Roles roles(manifest.leader_event);
  // Rules come from the plan as it was asked. The folder's copies of its scripts are for later.
  const bool is_simulated = traits_of(asked.backend).is_simulated;
  RuleWatch rules(manifest, asked, read_rules(manifest, asked), !is_simulated);
  LogWatch logs(manifest);
  StatusWatch statuses(context.cluster, context.driver, logs, manifest, plan);
  Supervisor cluster(statuses, manifest, is_simulated ? nullptr : context.folder,
                     [&] { return context.driver.now(); });
  std::optional<LineFile> fault_lines;
  if (context.folder != nullptr) fault_lines.emplace(context.folder->file("faults.jsonl"));
  const auto note = [&](const FaultRecord& fault) {
    if (fault_lines) fault_lines->append(to_stored_line(fault));
    rules.note_fault(fault);
  };
  const Nemesis nemesis =
      make_nemesis(script.faults, plan.seed.value(), cluster, roles, note, context.chance);
  GeneratorPtr faults =
      context.faults_ahead ? context.faults_ahead(nemesis.schedule) : nemesis.schedule;
  Workload& workload = script.workload;
  const auto start = start_of(is_simulated ? nullptr : context.folder);
  const auto client = is_simulated ? std::nullopt : facts_of_user_client(plan, manifest, start);
  const auto existing_data =
      client ? avoid_existing_data(plan.workload, workload, *client) : nullptr;
  const bool has_client_program =
      manifest.client.has("command") || plan.client_options.has("command");
  const auto misreported_timeouts =
      client && has_client_program ? treat_timeouts_as_unknown(workload) : nullptr;
  const bool updates_first = checks_updates_after_healing(plan, manifest);
  const bool resumes_load =
      !is_simulated && (updates_first || checks_updates_last(plan, manifest, workload));
  if (resumes_load) workload.main = resumable(std::move(workload.main));
  if (resumes_load && plan.workload == "cache") exercise_cache_after_healing(plan, workload);
  GeneratorPtr load = workload.main;
  std::optional<ScriptClock> clock;
  if (has_waits(plan)) {
    clock.emplace(read_waits(plan, scene_of(cluster)), length_of(script.faults.script), cluster,
                  manifest.leader_event);
    faults = clock->paced(faults);
    load = plan.workload_script.empty() ? clock->limited(load) : clock->paced(load);
  }
  RunParts parts{cluster,
                 context.driver,
                 *nemesis.injector,
                 *workload.codec,
                 clients_and_nemesis(load, faults),
                 workload.final,
                 context.folder,
                 [&](const TraceEvent& event) { roles.observe(event); }};
  parts.on_trace.join(
      [&](const TraceEvent& event) { nemesis.triggers->observe(event, manifest.leader_event); });
  if (clock) {
    parts.on_trace.join(
        [&](const TraceEvent& event) { clock->observe(event, context.driver.now()); });
    parts.on_event.join([&](const Event& event) { clock->observe(event); });
  }
  parts.probe = workload.probe;
  if (resumes_load) parts.resumed_load = workload.main;
  parts.resumes_after_final_reads = resumes_load && !updates_first;
  parts.has_sticky_clients = has_sessions(plan);
  // A read after the final ones would make an update that is still spreading look lost.
  if (parts.resumes_after_final_reads && (plan.workload == "set" || plan.workload == "counter")) {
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
  parts.chance = context.chance;
  parts.supervisor = &cluster;
  cluster.follow(parts);
  parts.is_simulated = is_simulated;
  // A client program is started for one node, and finds other servers by itself.
  parts.follows_leader = context.driver.reports_leader_hints() && !has_client_program;
  RunCallbacks callbacks;
  for (RunObserver* observer : observers) observer->follow(parts, callbacks);
  rules.follow(parts, callbacks);
  ElectionWatch elections(manifest, plan);
  elections.follow(parts, callbacks);
  statuses.follow(parts, callbacks);
  ProgressWatch progress(manifest, plan);
  progress.follow(parts, callbacks);
  CatchUpWatch catch_up(manifest, plan, !is_simulated && context.folder != nullptr);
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
    rules.note_unread(node, event, context.driver.now(), why);
  });
  std::optional<LogClock> log_clock;
  if (context.folder != nullptr) {
    logs.follow(parts, callbacks);
    log_clock.emplace(*context.folder, context.cluster.nodes()).follow(parts, callbacks);
    if (plan.capture) log_clock->note_wall_clock(context.driver.now());
  }
  std::optional<SharedDataWatch> shared_data;
  if (setup && context.folder != nullptr && plan.has_own_manifest() &&
      traits_of(plan.backend).runs_in_namespaces) {
    shared_data.emplace(manifest, start).follow(parts, callbacks);
  }
  std::optional<StopOnAnomaly> stopping;
  if (plan.stop_on_anomaly && workload.online) stopping.emplace(workload).follow(parts, callbacks);

  if (context.faults_ahead) {
    // A script that takes over clears these, and the run then waits for no drawn fault.
    parts.on_event.join([&](const Event&) {
      if (asked.faults.empty()) plan.faults.clear();
    });
  }
  RunRecord record = run_experiment(plan, parts, callbacks);
  if (log_clock) log_clock->look(context.driver.now());
  logs.read_to_end();
  if (logs.has_fallen_behind()) rules.note_delay();
  for (RunObserver* observer : observers) observer->note_in(record);
  rules.note_in(record);
  if (const auto unmet = clock ? clock->unmet() : std::nullopt; unmet && record.main_ended) {
    note_unmet_wait(*unmet, parts, record);
  }
  statuses.note_in(record);
  elections.note_in(record);
  progress.note_in(record);
  catch_up.note_in(record);
  if (record.catch_up) record.catch_up->missed_lines = logs.has_fallen_behind();
  if (setup && context.folder != nullptr && traits_of(plan.backend).runs_in_namespaces) {
    note_misplaced_data(*context.folder, record);
  }
  if (shared_data) shared_data->note_in(record);
  record.target_summary = manifest.summary;
  for (const std::string& text :
       {existing_data ? describe_avoidance(*existing_data) : "",
        misreported_timeouts ? describe_misreported_timeouts(*misreported_timeouts) : "",
        unchecked_consistency(manifest), skipped_deadlines(plan, manifest)}) {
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
