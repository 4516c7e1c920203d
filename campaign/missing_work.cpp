#include "campaign/missing_work.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <filesystem>
#include <ranges>
#include <set>
#include <utility>
#include <vector>

#include "campaign/trial_history.hpp"
#include "checkers/built_in_checks.hpp"
#include "checkers/history/jsonl.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/invariants/applications.hpp"
#include "checkers/invariants/capped_list.hpp"
#include "checkers/transactions/access_text.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/recovery_history.hpp"
#include "harness/run/remaining_rows.hpp"
#include "harness/run/service.hpp"
#include "harness/run/update_recovery.hpp"
#include "reports/words.hpp"
#include "runner/service_startup.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

// A list has stopped growing if this many of the last requests are missing. Fewer could be
// individual losses.
constexpr std::ptrdiff_t min_trailing_requests = 3;
constexpr milliseconds load_after_restart = std::chrono::seconds(8),
                       control_deadline = std::chrono::seconds(10);

constexpr int max_lease_runs = 2;
constexpr milliseconds min_fault_period = std::chrono::seconds(30),
                       recovery_period = std::chrono::seconds(8);
constexpr milliseconds worker_downtime(300), ordinary_lease = std::chrono::ceil<milliseconds>(
                                                 max_redelivery_time);
// This is past the longest lease of common queues, and short of their retention periods.
constexpr milliseconds clock_advance = std::chrono::hours(13);
// A queue may look for expired leases only every 100 s.
constexpr milliseconds advanced_period = std::chrono::seconds(110);

// What the reads of a run showed of its acknowledged updates.
struct Arrivals {
  struct Request {
    Time accepted{};
    std::optional<Time> arrived;  // when a read first showed it
  };
  std::vector<Request> requests;   // in the order in which they were sent
  std::size_t max_length = 0;      // the length of the longest list that was read
  Time full_since{};               // when a list first had that length
  bool has_lost_elements = false;  // the last read lacks one that an earlier read showed

  bool has_only_one() const {
    return std::ranges::count_if(
               requests, [](const Request& request) { return request.arrived.has_value(); }) == 1;
  }
  bool has_stopped() const {
    return std::ssize(requests) > min_trailing_requests && max_length > 0 &&
           std::none_of(requests.end() - min_trailing_requests, requests.end(),
                        [](const Request& request) { return request.arrived.has_value(); });
  }
};

Arrivals arrivals_of(const History& history) {
  Arrivals arrivals;
  std::map<Value, Time> first_read;
  const Operation* last_read = nullptr;
  for (const Operation& read : history.operations()) {
    if (read.f != "read" || !read.output.is_list()) continue;
    last_read = &read;
    const Time at = read.complete_time.value_or(read.invoke_time);
    for (const Value& element : read.output.as_list()) first_read.try_emplace(element, at);
    if (read.output.as_list().size() <= arrivals.max_length) continue;
    arrivals.max_length = read.output.as_list().size();
    arrivals.full_since = at;
  }
  arrivals.has_lost_elements =
      last_read != nullptr && last_read->output.as_list().size() < first_read.size();
  std::set<Value> accepted;
  for (const Operation& add : history.operations()) {
    if (add.f != "add" || add.outcome != Outcome::ok || !accepted.insert(add.input).second)
      continue;
    const auto read = first_read.find(add.input);
    arrivals.requests.push_back(
        {add.invoke_time, read == first_read.end() ? std::nullopt : std::optional(read->second)});
  }
  return arrivals;
}

Arrivals arrivals_in(const Trial& trial) { return analyze_history(trial, arrivals_of); }

// If the system itself refused all the last updates of some kind, returns the last error. Otherwise
// returns an empty string.
std::string last_refusal(const History& history, std::string_view workload) {
  constexpr int min_refusals = 10;
  std::map<std::string, std::pair<int, std::string>> by_kind;
  ConfirmedRepeats repeats(workload);
  for (const Operation& update : history.operations()) {
    if (repeats.contains_next(update)) continue;
    const bool is_read = update.f == "read" || (update.f == "txn" && is_read_only(update.input));
    if (is_read || !update.complete_time) continue;
    const bool is_refused = update.error && !transport_failure_of(*update.error);
    auto& [refusals, error] = by_kind[update.f];
    refusals = is_refused ? refusals + 1 : 0;
    error = update.error.value_or("");
  }
  for (const auto& [kind, last] : by_kind) {
    if (last.first >= min_refusals && (kind == "write" || inserts_new_item(kind) ||
                                       error_prefix(last.second) != "precondition-failed")) {
      return last.second;
    }
  }
  return "";
}

std::string last_refusal_in_history_of(const Trial& trial) {
  return analyze_history(trial, [&](const History& history) {
    return last_refusal(history, trial.run.record.plan.workload);
  });
}

// The last updates of a run may have come after its history.
std::string last_refusal_in(const Trial& trial) {
  const std::filesystem::path later = trial.folder / recovery_history_file;
  if (trial.folder.empty() || !std::filesystem::exists(later))
    return last_refusal_in_history_of(trial);
  return last_refusal(read_history_jsonl(read_file(later), later.string()).history,
                      trial.run.record.plan.workload);
}

std::string without_digits(std::string text) {
  std::erase_if(text, [](char c) { return c >= '0' && c <= '9'; });
  return text;
}

milliseconds since_start(const Trial& trial, Time at) {
  return std::chrono::ceil<milliseconds>(at - trial.run.record.ready.value_or(Time{}));
}

bool is_complete(const Trial& control) {
  return !control.was_cancelled && control.run.record.main_ended &&
         control.result.environment_error.empty();
}

Options script_step_of(const char* fault, milliseconds at, milliseconds length) {
  Options step("", "nemesis.script");
  step.set("fault", fault);
  step.set("at_ms", at.count());
  step.set("for_ms", length.count());
  return step;
}

bool is_job_workload(const RunPlan& plan) {
  return plan.workload == "delivery" || plan.workload == "exactly_once";
}

// Returns a plan whose frequent reads show when each update arrives, with a short final deadline.
RunPlan measuring_plan(RunPlan plan, milliseconds duration) {
  plan.duration = duration;
  plan.stop_on_anomaly = false;
  if (!is_job_workload(plan) && plan.workload != "set") {  // only its invariants are measured
    plan.settle = control_deadline;
    return plan;
  }
  plan.workload_options.set("add_weight", 19);
  plan.workload_options.set("read_weight", 1);
  plan.workload_options.set("within_ms", control_deadline.count());
  return plan;
}

struct ListLength {
  bool is_same = false;
  std::size_t longest = 0;  // 0 if the control run did not finish
};

// Makes a run whose only fault is a restart, and compares its list with the original one.
ListLength length_after_restart(const Trial& trial, const Arrivals& original, const RunPlan& plain,
                                const MissingWorkControls::MakeRun& make) {
  const milliseconds restart =
      std::min(since_start(trial, original.full_since), plain.duration) + std::chrono::seconds(2);
  RunPlan plan = measuring_plan(plain, restart + load_after_restart);
  plan.fault_script = {script_step_of("kill-all", restart, milliseconds(100))};
  const Trial control = make(std::move(plan), "that shows whether the list has a page size");
  if (!is_complete(control)) return {};
  const Arrivals again = arrivals_in(control);
  // A page that is limited in bytes holds about as many. It must have been full before the restart.
  const auto [shorter, longer] = std::minmax(again.max_length, original.max_length);
  const bool is_same = shorter == longer ||
                       (20 * (longer - shorter) <= longer && again.has_stopped() &&
                        since_start(control, again.full_since) + std::chrono::seconds(1) < restart);
  return {is_same, again.max_length};
}

// Makes a run without faults, in which a list that shows only its last page still loses its rows.
bool shows_last_page(const RunPlan& plain, const MissingWorkControls::MakeRun& make) {
  RunPlan plan = measuring_plan(plain, plain.duration);
  plan.fault_script.clear();
  const Trial control = make(std::move(plan), "that shows whether a read returns the last page");
  return is_complete(control) && analyze_history(control, may_be_last_page);
}

// The faults that leave jobs behind, before the clocks are set ahead.
struct Interruptions {
  std::vector<Options> script;
  milliseconds healed{};
  milliseconds wait{};  // for the other jobs to finish
  std::string_view purpose;
};

void restart_at(milliseconds at, const std::vector<NodeName>& workers,
                std::vector<Options>& script) {
  if (workers.empty()) return;
  script.push_back(script_step_of("kill-all", at, worker_downtime));
  script.back().set("targets", Value::List(workers.begin(), workers.end()));
}

Interruptions same_faults(const Trial& trial, Time first_loss, const RunPlan& plain) {
  constexpr milliseconds margin = std::chrono::seconds(5);
  const milliseconds last_start =
      std::max(min_fault_period, since_start(trial, first_loss) + margin);
  Interruptions faults{
      {}, {}, recovery_period, "that sets the clocks ahead, so that leases expire"};
  for (const Options& step : plain.fault_script) {
    const milliseconds at(step.integer("at_ms", 0, 0, INT64_MAX));
    if (at > last_start) continue;
    faults.script.push_back(step);
    faults.healed =
        std::max(faults.healed, at + milliseconds(step.integer("for_ms", 0, 0, INT64_MAX)));
  }
  return faults;
}

// The replicas of the services that only work in the background, and the links to their
// dependencies.
struct BackgroundWorkers {
  std::vector<NodeName> nodes;
  Value::List links;
};

void add_service(const Service& service, BackgroundWorkers& workers) {
  for (NodeName& replica : replica_names(service)) workers.nodes.push_back(std::move(replica));
  for (const std::string& needed : service.depends_on) {
    workers.links.emplace_back(fmt::format("{} -> {}", service.name, needed));
  }
}

BackgroundWorkers workers_to_restart(const TargetManifest& manifest) {
  BackgroundWorkers workers;
  for (const Service& service : manifest.services) {
    if (!service.is_spared && is_background_worker(manifest, service))
      add_service(service, workers);
  }
  return workers;
}

// A kill rarely hits a job of a millisecond, so a slow link first makes every job take longer.
Interruptions kills_while_busy(const BackgroundWorkers& workers) {
  constexpr int kills = 8, delay_ms = 100;
  Interruptions faults{{}, {}, ordinary_lease, "that kills the workers while they are busy"};
  for (int i = 0; i < kills; ++i) {
    faults.healed += milliseconds(2'500 + 500 * i);  // some workers are slow to start
    // With one period for all kills, each would meet a steady worker at the same point of its loop.
    const milliseconds slow_period(1'000 + 130 * i);
    if (!workers.links.empty()) {
      Options& slow = faults.script.emplace_back(
          script_step_of("link-slow", faults.healed - slow_period, slow_period + worker_downtime));
      slow.set("links", workers.links);
      slow.set("delay_ms", delay_ms);
    }
    restart_at(faults.healed, workers.nodes, faults.script);
  }
  faults.healed += worker_downtime;
  return faults;
}

struct ArrivalsAroundJump {
  Arrivals arrivals;
  std::vector<RowSpan> rows;  // of the eventual invariants
  Time jumped{};
};

// Injects the faults and then sets the clocks ahead. Returns nothing if the run was incomplete.
//
// Some queues look for expired leases only when a worker starts, so the workers are restarted after
// the jump. They are also restarted before it, so that a restart alone explains nothing.
std::optional<ArrivalsAroundJump> run_with_clocks_ahead(const Interruptions& before,
                                                        const std::vector<NodeName>& workers,
                                                        const RunPlan& plain,
                                                        const MissingWorkControls::MakeRun& make) {
  constexpr milliseconds restart_delay = std::chrono::seconds(2);
  const milliseconds restart = before.healed + restart_delay, jump_at = restart + before.wait;
  std::vector<Options> script = before.script;
  restart_at(restart, workers, script);
  Options& jump = script.emplace_back(script_step_of("clock-jump", jump_at, advanced_period));
  jump.set("offset_ms", clock_advance.count());
  jump.set("targets", Value::list({"all"}));
  restart_at(jump_at + restart_delay, workers, script);
  RunPlan plan = measuring_plan(plain, jump_at + advanced_period);
  plan.fault_script = std::move(script);
  plan.workload_options.set("final_reads", false);

  const Trial control = make(std::move(plan), before.purpose);
  const auto faults = control.run.record.faults | std::views::reverse;
  const auto last_jump = std::ranges::find(faults, "clock-jump", &FaultRecord::kind);
  if (!is_complete(control) || last_jump == faults.end()) return {};
  return ArrivalsAroundJump{arrivals_in(control),
                            control.run.record.rules.value_or(RulesRecord()).row_spans,
                            last_jump->started};
}

// Returns whether the jobs that the faults left behind came back once the clocks were ahead, given
// when each did, or nothing if there were none. A queue may free only a few leases at a time, so
// some may be missing as long as its next search for them could still be due.
std::optional<bool> have_come_back(const std::vector<std::optional<Time>>& returns, Time jumped) {
  if (returns.empty()) return {};
  return std::ranges::all_of(returns, &std::optional<Time>::has_value) ||
         std::ranges::max(returns) > jumped + recovery_period;
}

// Makes a control run and applies `have_come_back` to its jobs. Returns nothing if the run was
// incomplete.
std::optional<bool> arrives_with_clocks_ahead(const Interruptions& before,
                                              const std::vector<NodeName>& workers,
                                              const RunPlan& plain,
                                              const MissingWorkControls::MakeRun& make) {
  const auto control = run_with_clocks_ahead(before, workers, plain, make);
  if (!control) return {};
  const auto& [arrivals, rows, jumped] = *control;
  // A job was left behind if one that came well after it was done before the jump.
  Time newest_done{};
  for (const Arrivals::Request& request : arrivals.requests) {
    if (request.arrived && *request.arrived < jumped) newest_done = request.accepted;
  }
  newest_done = std::min(newest_done, jumped - before.wait);  // the restart may interrupt one too
  std::vector<std::optional<Time>> returns;
  for (const Arrivals::Request& request : arrivals.requests) {
    if (request.accepted + std::chrono::seconds(1) >= newest_done) break;
    if (request.arrived && *request.arrived < jumped) continue;
    returns.push_back(request.arrived);
  }
  return have_come_back(returns, jumped);
}

// The same for the rows of eventual invariants. A backlog that still drains decides nothing.
std::optional<bool> drains_with_clocks_ahead(const Interruptions& before,
                                             const std::vector<NodeName>& workers,
                                             const RunPlan& plain,
                                             const MissingWorkControls::MakeRun& make) {
  const auto control = run_with_clocks_ahead(before, workers, plain, make);
  if (!control) return {};
  std::vector<std::optional<Time>> returns;
  for (const RowSpan& row : control->rows) {
    if (row.appeared > control->jumped - before.wait) continue;
    if (!row.left || *row.left >= control->jumped) {
      returns.push_back(row.left);
    } else if (*row.left > control->jumped - recovery_period) {
      return {};
    }
  }
  return have_come_back(returns, control->jumped);
}

// Without background workers, the services that call others may do that work themselves.
BackgroundWorkers possible_lease_holders(const TargetManifest& manifest) {
  BackgroundWorkers workers = workers_to_restart(manifest);
  if (!workers.nodes.empty()) return workers;
  for (const Service& service : manifest.services) {
    if (!service.is_spared && !service.depends_on.empty() && service.node.failures.restarts)
      add_service(service, workers);
  }
  return workers;
}

// A short run that shows whether the work goes on after these faults. If so, no lease holds it up.
bool survives(const Interruptions& faults, const RunPlan& plain,
              const MissingWorkControls::MakeRun& make) {
  RunPlan plan = measuring_plan(plain, faults.healed + load_after_restart);
  plan.fault_script = faults.script;
  const Trial control = make(std::move(plan), faults.purpose);
  if (!is_complete(control)) return false;
  const Arrivals arrivals = arrivals_in(control);
  return arrivals.max_length > 0 && !arrivals.has_stopped();
}

// Returns whether the faults stop all work for longer than an ordinary lease, even across a
// restart, and it then resumes, at the latest once the clocks are ahead.
bool resumes_after_long_lease(Interruptions faults, const std::vector<NodeName>& nodes,
                              const RunPlan& plain, const MissingWorkControls::MakeRun& make) {
  faults.purpose = "that kills the workers, and then lets their leases expire";
  const auto control = run_with_clocks_ahead(faults, nodes, plain, make);
  if (!control) return false;
  const Time restarted = control->jumped - faults.wait + recovery_period;
  Time stopped{}, resumed = Time::max();
  for (const Arrivals::Request& request : control->arrivals.requests) {
    if (!request.arrived) continue;
    if (*request.arrived <= restarted) {
      stopped = std::max(stopped, *request.arrived);
    } else {
      resumed = std::min(resumed, *request.arrived);
    }
  }
  return resumed != Time::max() &&
         (resumed >= control->jumped || resumed - stopped > ordinary_lease);
}

// Returns the warning about a one-shot job if the work stopped with it, before any fault.
std::string finished_worker(const RunRecord& record, const Arrivals& arrivals) {
  const auto is_done_after_fault = [&](const Arrivals::Request& request) {
    return request.arrived && !record.faults.empty() &&
           request.accepted > record.faults.front().started;
  };
  if (!arrivals.has_stopped() || arrivals.has_lost_elements ||
      std::ranges::any_of(arrivals.requests, is_done_after_fault)) {
    return "";
  }
  const auto warning = std::ranges::find_if(record.warnings, is_about_job_under_load);
  return warning == record.warnings.end() ? "" : *warning;
}

bool may_be_leased(const Trial& trial, const Arrivals& arrivals) {
  const RunPlan& plan = trial.run.record.plan;
  return is_job_workload(plan) && !plan.workload_options.has("within_ms") &&
         !trial.run.record.faults.empty() && !arrivals.has_stopped() &&
         std::ranges::any_of(arrivals.requests,
                             [](const auto& request) { return !request.arrived; });
}

// Whether the only broken invariants are eventual ones without a deadline, in a run with faults.
bool may_have_leased_rows(const RunRecord& record) {
  return !record.faults.empty() && !record.broken_invariants.empty() &&
         std::ranges::all_of(record.broken_invariants, remaining_rows) &&
         !states_within(record.plan) && record.plan.settle == RunPlan().settle;
}

}  // namespace

bool is_about_missing_work(const Finding& finding, const RunRecord& record) {
  if (finding.check == checks::recovery) return finding.detail == no_updates_name;
  const RunPlan& plan = record.plan;
  if (finding.check == checks::invariants) return may_have_leased_rows(record);
  const bool is_of_list = finding.check == delivery_check || finding.check == exactly_once_check ||
                          (plan.workload == "set" && finding.check.starts_with("set"));
  return is_of_list && plan.workload_script.empty() &&
         (finding.detail == "lost" || finding.detail == "stalled");
}

std::string MissingWorkControls::cause_of_refusals(const Trial& trial, const RunPlan& plain,
                                                   const MakeRun& make) {
  const std::string error = last_refusal_in(trial);
  if (error.empty()) return "";
  const RunRecord& record = trial.run.record;
  const std::lock_guard lock(mutex_);
  const auto [cached, is_new] = limits_.try_emplace(without_digits(error));
  if (is_new) {
    RunPlan plan = plain;
    plan.fault_script.clear();
    plan.duration = since_start(trial, record.connected.value_or(Time{})) + load_after_restart;
    const Trial control = make(std::move(plan), "without faults");
    if (is_complete(control)) cached->second = last_refusal_in_history_of(control);
  }
  if (cached->second.empty()) return "";
  return fmt::format(
      "the system also stopped accepting updates in a control run without faults, with `{}`; if it "
      "has reached a limit, raise that, or lower --rate or --duration",
      shown(error_for_users(cached->second)));
}

MissingWorkControls::MakeRun MissingWorkControls::noting_clock_jumps(const MakeRun& make) {
  return [this, &make](RunPlan plan, std::string_view purpose) {
    Trial control = make(std::move(plan), purpose);
    has_set_clocks_ = has_set_clocks_ || std::ranges::count(control.run.record.faults, "clock-jump",
                                                            &FaultRecord::kind) > 0;
    return control;
  };
}

std::string MissingWorkControls::untested_lease(const TargetManifest& manifest,
                                                std::string_view deadline) const {
  if (has_set_clocks_ || workers_to_restart(manifest).nodes.empty()) return "";
  return fmt::format(
      "the work may be waiting for a long lease, and no control run could set the clocks ahead to "
      "rule that out; set a deadline with {}",
      deadline);
}

std::string MissingWorkControls::cause_of_stall(const Trial& trial, const RunPlan& plain,
                                                const TargetManifest& manifest,
                                                const MakeRun& make) {
  const RunRecord& record = trial.run.record;
  if (!is_job_workload(record.plan) || record.plan.workload_options.has("within_ms")) return "";
  const BackgroundWorkers workers = possible_lease_holders(manifest);
  if (record.faults.empty() || workers.nodes.empty()) return "";
  const Interruptions kills = kills_while_busy(workers);
  if (!survives_kills_) survives_kills_ = survives(kills, plain, make);
  if (*survives_kills_) return "";
  if (!has_exclusive_lease_) {
    has_exclusive_lease_ =
        resumes_after_long_lease(kills, workers.nodes, plain, noting_clock_jumps(make));
  }
  if (!*has_exclusive_lease_) return untested_lease(manifest, "`workload.within_ms`");
  return "the work seems to wait for a lease that was not released, since it also stopped in a "
         "control run, and resumed when enough time had passed; shorten the lease, or set "
         "`workload.within_ms`";
}

std::string MissingWorkControls::cause_of_remaining_rows(const Trial& trial, const RunPlan& plain,
                                                         const TargetManifest& manifest,
                                                         const MakeRun& make) {
  const std::lock_guard lock(mutex_);
  if (!has_leased_rows_) {
    const BackgroundWorkers workers = workers_to_restart(manifest);
    Interruptions faults = same_faults(trial, trial.run.record.faults.back().started, plain);
    faults.wait = ordinary_lease;
    has_leased_rows_ =
        drains_with_clocks_ahead(faults, workers.nodes, plain, noting_clock_jumps(make));
    if (!has_leased_rows_ && !workers.nodes.empty()) {
      has_leased_rows_ = drains_with_clocks_ahead(kills_while_busy(workers), workers.nodes, plain,
                                                  noting_clock_jumps(make));
    }
    has_leased_rows_ = has_leased_rows_.value_or(false);
  }
  if (!*has_leased_rows_) return untested_lease(manifest, "--settle");
  return "the rows seem to wait for a long lease, since those that a control run left behind "
         "drained once its clocks were 13 hours ahead; shorten the lease, or set a deadline with "
         "--settle";
}

std::optional<Trial> MissingWorkControls::repeat_if_unpaged(const Trial& trial,
                                                            const RunPlan& plain,
                                                            const MakeRun& make) {
  const Arrivals arrivals = arrivals_in(trial);
  const std::lock_guard lock(mutex_);
  if (is_cap_.contains(arrivals.max_length)) return std::nullopt;
  const ListLength length = length_after_restart(trial, arrivals, plain, make);
  is_cap_[arrivals.max_length] = length.is_same;
  if (length.is_same || length.longest <= arrivals.max_length) return std::nullopt;
  RunPlan plan = plain;
  plan.workload_options.set("whole_reads", true);
  Trial again = make(std::move(plan), "that repeats the faults, since the list can be longer");
  // The list may still have larger pages, which an unhindered run would fill.
  const std::size_t max_length =
      std::max(arrivals.max_length + min_trailing_requests, length.longest * 9 / 10);
  if (!is_complete(again) || arrivals_in(again).max_length > max_length) return std::nullopt;
  return again;
}

std::string MissingWorkControls::harmless_cause(const Finding& finding, const Trial& trial,
                                                const RunPlan& plain,
                                                const TargetManifest& manifest,
                                                const MakeRun& make) {
  if (finding.check == checks::recovery) return cause_of_refusals(trial, plain, make);
  if (finding.check == checks::invariants)
    return cause_of_remaining_rows(trial, plain, manifest, make);
  const RunPlan& plan = trial.run.record.plan;
  const bool may_have_pages = !plan.workload_options.boolean("whole_reads", true);
  if (!may_have_pages && !is_job_workload(plan)) return "";
  const Arrivals arrivals = arrivals_in(trial);
  if (std::string cause = finished_worker(trial.run.record, arrivals); !cause.empty()) return cause;
  const std::lock_guard lock(mutex_);
  const bool has_stalled = arrivals.has_stopped() && !arrivals.has_lost_elements;
  if ((may_have_pages || arrivals.has_only_one()) && has_stalled) {
    if (!is_cap_.contains(arrivals.max_length)) {
      is_cap_[arrivals.max_length] = length_after_restart(trial, arrivals, plain, make).is_same;
    }
    if (!is_cap_.at(arrivals.max_length)) return cause_of_stall(trial, plain, manifest, make);
    if (arrivals.has_only_one()) {
      return "only one request took effect, as in a control run with a restart; check that each "
             "has its own idempotency key, and that `client.read` returns all rows";
    }
    if (arrivals.max_length == 1) {
      return "the list has one element and none of the acknowledged ones, as in a control run with "
             "a restart; check the field in which `client.add` sends {element}, and that "
             "`client.read` returns all rows";
    }
    return fmt::format(
        "the list also stopped at {} in a control run, even after a restart, so it seems to have "
        "pages; make `client.read` return the whole list, or set `workload.whole_reads = true` if "
        "it does",
        counted(arrivals.max_length, "element"));
  }
  if (has_stalled) return cause_of_stall(trial, plain, manifest, make);
  if (may_have_pages && arrivals.has_lost_elements && analyze_history(trial, may_be_last_page)) {
    if (!shows_last_page_) shows_last_page_ = shows_last_page(plain, make);
    if (*shows_last_page_) {
      return "whole pages of the oldest rows also left the list in a control run without faults, "
             "so it seems to show only its last page; make `client.read` return the whole list, or "
             "set `workload.whole_reads = true` if it does";
    }
  }
  if (arrivals.has_lost_elements || !may_be_leased(trial, arrivals)) return "";
  if (!has_long_lease_ && lease_runs_++ < max_lease_runs) {
    const BackgroundWorkers workers = workers_to_restart(manifest);
    const auto lost = std::ranges::find_if(arrivals.requests,
                                           [](const auto& request) { return !request.arrived; });
    has_long_lease_ = arrives_with_clocks_ahead(same_faults(trial, lost->accepted, plain),
                                                workers.nodes, plain, noting_clock_jumps(make));
    if (!has_long_lease_ && !workers.nodes.empty() && lease_runs_++ < max_lease_runs) {
      has_long_lease_ = arrives_with_clocks_ahead(kills_while_busy(workers), workers.nodes, plain,
                                                  noting_clock_jumps(make));
    }
  }
  if (!has_long_lease_.value_or(false)) return untested_lease(manifest, "`workload.within_ms`");
  return "the queue seems to have a long lease, since jobs that a control run left behind arrived "
         "once its clocks were 13 hours ahead; shorten the lease, or set `workload.within_ms`";
}

bool MissingWorkControls::has_long_lease() {
  const std::lock_guard lock(mutex_);
  return has_long_lease_.value_or(false) || has_exclusive_lease_.value_or(false);
}

}  // namespace faultrig
