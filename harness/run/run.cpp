#include "harness/run/run.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/run/clock_steps.hpp"
#include "harness/run/leader_routing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <exception>
#include <stdexcept>
#include <utility>

#include "harness/errors.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/generators/run_facts.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/run/contract_checks.hpp"
#include "harness/run/final_reads.hpp"
#include "harness/run/interpreter.hpp"
#include "harness/run/progress_probe.hpp"
#include "harness/run/readiness.hpp"
#include "harness/run/recovery_history.hpp"
#include "harness/run/responsiveness.hpp"
#include "harness/run/run_watch.hpp"
#include "harness/run/service.hpp"
#include "harness/run/setup_check.hpp"
#include "harness/run/supervisor.hpp"
#include "harness/run/update_recovery.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;

constexpr std::size_t log_lines = 20;
constexpr Duration between_looks = milliseconds(5);
constexpr Duration shortest_extra = milliseconds(5'000), longest_extra = milliseconds(30'000);
// Replicas often repair each other once a minute.
constexpr Duration max_gossip_interval = std::chrono::seconds(75);
constexpr Duration max_fast_silence = std::chrono::seconds(5);
// A system that has not recovered this long after healing has a symptom.
constexpr Duration brief_wait = std::chrono::seconds(10);
constexpr Duration symptom_interval = std::chrono::seconds(1);
constexpr int most_settles = 4;  // where clients are served and nodes go on changing

class RunInProgress {
 public:
  RunInProgress(const RunPlan& plan, RunParts parts)
      : plan_(plan),
        parts_(std::move(parts)),
        injector_(parts_.injector),
        facts_(facts_of(plan)),
        updates_(plan.workload),
        watch_(parts_, record_, [this](const ClockReading& reading) {
          history_->note(reading.at, "clock-offsets", offsets_value(reading));
        }) {
    record_.plan = plan;
    if (parts_.folder != nullptr) record_.folder = parts_.folder->path().string();
    record_.reads_at_end = parts_.final != nullptr;
    for (const NodeName& name : parts_.cluster.nodes()) {
      record_.nodes.push_back({name, "", fmt::format("nodes/{}/log.txt", name), {}, {}});
    }
  }

  RunRecord carry_out() {
    try {
      attempt([&] { run_to_the_end(); });
    } catch (...) {
      // A bug of ours or of a workload: nothing may stay broken behind it. What healing finds wrong
      // then comes after it, and most likely of it.
      heal();
      stop_nodes();
      throw;
    }
    finish();
    return std::move(record_);
  }

 private:
  void run_to_the_end() {
    HistoryRecorder::Store store = parts_.store_history;
    if (parts_.folder != nullptr) {
      const auto plan_file = parts_.folder->file("plan.toml");
      write_file(plan_file, to_toml(plan_));
      record_.started_at = written_at(plan_file);
      if (!store) store = HistoryRecorder::file_at(parts_.folder->file("history.jsonl"));
    }
    history_.emplace(std::move(store),
                     [this](const Event& event) { parts_.observers.on_event(event); });
    if (!get_ready()) return;
    main_phase();
  }

  // An EnvironmentError ends what was attempted, not the record.
  void attempt(const std::function<void()>& step) {
    try {
      step();
    } catch (const EnvironmentError& error) {
      watch_.note(error);
    }
  }

  Time now() { return parts_.driver.now(); }

  // --- starting ---

  bool get_ready() {
    watch_.begin_phase(RunPhase::starting, now() + ready_timeout(plan_));
    for (const NodeName& node : parts_.cluster.nodes()) parts_.cluster.start(node);
    const auto clock = [this] { return now(); };
    const auto pause = [this](Duration length) { return wait(length); };
    if (!await_ready(plan_, parts_, clock, pause)) return false;
    std::vector<NodeName> own_nodes;
    for (WorkerId worker = 0; worker < plan_.clients; ++worker) {
      own_nodes.push_back(own_node(worker, parts_.cluster.nodes(), parts_.liars));
    }
    parts_.driver.greet(plan_.clients, own_nodes);
    record_.ready = now();
    if (parts_.supervisor != nullptr) parts_.supervisor->begin(ready_timeout(plan_));
    return true;
  }

  // Lets time pass on the driver's clock; false when the run is to stop.
  bool wait(Duration length) {
    GeneratorPtr (*const pause)(Duration) = &sleep;
    Interpreter idle(pause(length), {1, parts_.cluster.nodes(), false}, Random(0),
                     [](const Event&) {});
    parts_.driver.drive(idle, parts_.codec, injector_, [&] {
      attempt([&] { publish_symptom(); });
      return watch_.look(nullptr);
    });
    return !watch_.is_stopped();
  }

  // --- the phases that clients take part in ---

  void main_phase() {
    assert_that(record_.ready && !interpreter_, "the main phase runs once, on a ready cluster");
    watch_.begin_phase(RunPhase::main, now() + plan_.duration);
    InterpreterOptions options{plan_.clients, parts_.cluster.nodes(),
                               true,          plan_.workload_script.empty(),
                               true,          parts_.follows_leader};
    if (parts_.has_client_program) options.min_stay = std::chrono::seconds(2);
    const Random random = Random(*plan_.seed, parts_.chance).fork("generator");
    interpreter_.emplace(nullptr, std::move(options), random,
                         [this](const Event& event) { note(event); });
    if (facts_.service) facts_.service->begin(now());
    if (parts_.setup != nullptr && facts_.unrest > Duration{}) {
      facts_.divergence_timeout = max_gossip_interval;
    }
    facts_.has_workers = parts_.setup != nullptr && parts_.setup->has_running_worker();
    if (parts_.setup != nullptr) facts_.excuses_lag = [this] { return excuses_lag(); };
    interpreter_->tell(facts_, parts_.codec);
    attempt([&] { drive(main_load(), &RunWatch::look_for_enough); });
    record_.harness_delay = interpreter_->delay();
    record_.without_clients = parts_.liars;
    watch_.look_at_everything();
    record_.main_ended = now();
    if (waited_for_.empty() || record_.environment_error) return;
    const bool waited_for_setup = parts_.setup != nullptr && !parts_.setup->has_passed() &&
                                  (injector_.records().empty() || parts_.setup->error());
    if (waited_for_setup) return;
    const bool was_in_vain =
        std::ranges::none_of(injector_.records(),
                             [&](const FaultRecord& one) {
                               return (one.took_effect || !one.ended) &&
                                      (one.kind == waited_for_ || one.family == waited_for_);
                             }) &&
        find_fault(waited_for_) != nullptr;
    const std::chrono::duration<double> more =
        *record_.main_ended - *record_.ready - plan_.duration;
    record_.warnings.push_back(fmt::format(
        "the main phase continued for {:.1f} s, waiting for {} {} fault to take effect{}",
        more.count(), waited_for_.find_first_of("aeiou") == 0 ? "an" : "a", waited_for_,
        was_in_vain ? ", but none did" : ""));
  }

  void note(const Event& event) {
    if (parts_.setup != nullptr) parts_.setup->see(event, !injector_.records().empty());
    if (recovery_history_) {
      recovery_history_->write(event);
    } else {
      history_->write(event);
    }
    if (progress_) progress_->see(event);
    if (!parts_.is_simulated) {
      const bool names_leader = interpreter_->has_leader_hint();
      responsiveness_.see(event, names_leader, injector_.records().empty());
      if (event.f == "read") reads_.see(event, names_leader, injector_.records().empty());
      if (record_.recovery && record_.connected) note_overdue_failure(event);
    }
    if (parts_.resumed_load != nullptr) {
      using enum UpdateRecovery::Period;
      const auto earlier = injector_.records().empty() ? before_faults : under_faults;
      // Old items are dequeued first even if the load has no dequeues, and then none will follow.
      const bool is_in_load =
          event.f != "dequeue" || plan_.workload != "queue" ||
          !plan_.workload_options.has("dequeue_weight") ||
          plan_.workload_options.entries().at("dequeue_weight").value != Value(0);
      const bool is_for_other_shard =
          interpreter_->has_leader_hint() && responsiveness_.is_shard(event.node);
      if (is_in_load && !is_for_other_shard)
        updates_.see(event, record_.healed ? after_healing : earlier, parts_.codec);
    }
    if (record_.healed) {
      if (parts_.folder != nullptr) last_word_.see(event);
      const bool is_redirect = http_status_in(event.error.value_or("")) / 100 == 3;
      served_after_healing_ = served_after_healing_ || (shows_service(event) && !is_redirect);
      if (event.type != EventType::invoke &&
          outages_[event.node].ends_with(event.type == EventType::ok, event.time))
        last_recovery_ = event.time;
    } else if (!record_.main_ended && injector_.records().empty()) {
      calm_.see(event, parts_.codec);
    }
  }

  // The final reads may wait for longer than a stated `recovery.within`, which still holds.
  void note_overdue_failure(const Event& event) {
    if (parts_.supervisor->policy().recovery_timeout.count() == 0) return;
    if (!may_show_outage(event) || event.time < recovery_deadline() + plan_.timeout ||
        parts_.setup == nullptr || !plan_.workload_script.empty() || injector_.records().empty() ||
        parts_.supervisor->has_corrupted_data()) {
      return;
    }
    overdue_nodes_.insert(event.node);
    std::set<NodeName>& late = record_.recovery->late;
    const std::vector<NodeName> nodes = nodes_with_clients();
    const auto is_overdue = [&](const NodeName& node) { return overdue_nodes_.contains(node); };
    if (std::ranges::all_of(nodes, is_overdue) &&
        responsiveness_.has_only_failed_since(*record_.connected)) {
      late.insert(nodes.begin(), nodes.end());
    } else if (std::ranges::count(nodes_refusing_requests(), event.node) > 0 ||
               std::ranges::count(responsiveness_.silent_since(*record_.connected), event.node) >
                   0) {
      late.insert(event.node);
    }
  }

  // A run whose faults took no effect has shown nothing, so the next ones are waited for: as long
  // again at most, and some seconds in any case. With `keep_service`, so are updates between the
  // faults. A script says itself what happens when.
  GeneratorPtr main_load() {
    const bool awaits_faults = requires_all_faults(plan_);
    const bool awaits_updates =
        !parts_.is_simulated && plan_.nemesis_options.boolean("keep_service", false);
    if (is_scripted(plan_) || !plan_.workload_script.empty() ||
        (!awaits_faults && !awaits_updates)) {
      return time_limit(plan_.duration, parts_.main);
    }
    const Duration more = std::clamp<Duration>(plan_.duration, shortest_extra, longest_extra);
    return time_limit(plan_.duration, parts_.main, more, [this, awaits_faults, awaits_updates] {
      const std::string missing =
          awaits_faults ? awaited_effect(plan_.faults, injector_.records(), now()) : "";
      if (!missing.empty()) waited_for_ = missing;
      return !missing.empty() || (awaits_updates && goes_on_for_updates());
    });
  }

  // No new fault is injected meanwhile. A restart is mostly computing, which fast clocks do not
  // speed up, so they go back to normal if it takes long.
  bool goes_on_for_updates() {
    ServiceSoFar* const service = interpreter_->service();
    if (service == nullptr || !service->needs_more_time(now())) return false;
    service->set_overtime();
    if (service->silence(now()) > max_fast_silence) watch_.slow_down();
    return true;
  }

  void check_setup() {
    if (parts_.setup == nullptr || watch_.is_stopped()) return;
    SetupCheck& setup = *parts_.setup;
    setup.poll(now(), !injector_.records().empty());
    interpreter_->hold_faults(setup.holds_faults(now()));
    if (setup.error()) watch_.note(*setup.error());
  }

  using Look = Stop (RunWatch::*)(const HistoryRecorder*);
  void drive(GeneratorPtr generator, Look look = &RunWatch::look) {
    const CheckedCodec codec(parts_.codec);
    interpreter_->continue_with(std::move(generator));
    const auto look_around = [&] {
      std::set<NodeName> unasked = injector_.outside();
      unasked.insert(parts_.liars.begin(), parts_.liars.end());
      interpreter_->leave_out(unasked);
      attempt([&] { check_setup(); });
      if (record_.healed) attempt([&] { publish_symptom(); });
      return (watch_.*look)(&*history_);
    };
    const auto cut_off = [&](std::string_view why) {
      if (interpreter_->in_flight() > 0) interpreter_->abandon(why, now());
    };
    try {
      cut_off(parts_.driver.drive(*interpreter_, codec, injector_, look_around).why);
    } catch (const EnvironmentError& error) {
      cut_off(error.what());
      throw;
    }
    if (recorder().failure()) throw EnvironmentError(*recorder().failure());
  }

  const HistoryRecorder& recorder() const {
    return recovery_history_ ? recovery_history_->recorder() : *history_;
  }

  // Liveness without a minority: a majority drawn by the seed is made whole, the others are cut off
  // as they are, and some client must be served in time.
  void prove_progress() {
    assert_that(record_.main_ended && !record_.healed,
                "progress is checked between the main phase and healing");
    if (probe() == nullptr) {
      record_.plan.progress = {};  // asked for, and nothing is there to ask with
      record_.warnings.emplace_back("progress was not measured: the workload only writes");
      return;
    }
    // A majority is one of members: those that left are back before it is counted.
    if (!injector_.unsettled().empty()) injector_.heal(now());
    if (!await_members(now() + plan_.progress)) return warn_of_missing_members();
    const std::vector<NodeName> core = draw_core(parts_.cluster, *plan_.seed);
    injector_.heal_within(core, now());
    cut_off_all_but(core, parts_.cluster);
    // Clients that are fewer than the nodes may all ask somebody who is cut off, or no leader.
    const bool are_few = static_cast<std::size_t>(plan_.clients) < parts_.cluster.nodes().size();
    if (are_few) interpreter_->ask_in_turn(core);
    interpreter_->route(Routing::own_node);
    progress_.emplace(plan_, core, now());
    watch_.begin_phase(RunPhase::progress, now() + plan_.progress);
    // A request from before the core had a leader may get no answer in time. A new one must.
    if (!serves_within(plan_.progress) && !watch_.is_stopped()) {
      if (!watch_.slow_down() || !serves_within(plan_.progress)) {
        serves_within(std::min(plan_.progress, plan_.timeout));
      }
    }
    progress_->conclude(calm_, record_);
    progress_.reset();
    if (are_few) interpreter_->ask_in_turn({});
  }

  // False when somebody is not back by then, and when the run is to stop.
  bool await_members(Time deadline) {
    while (!injector_.unsettled().empty()) {
      if (now() >= deadline || !wait(between_probes)) return false;
    }
    return true;
  }

  std::vector<PendingChange> pending_changes() const {
    std::vector<PendingChange> changes = parts_.supervisor->pending_changes();
    if (plan_.nemesis_options.boolean("membership_works", false)) {
      for (PendingChange& change : changes) change.has_precedent = true;
    }
    return changes;
  }

  // A change that is known to work gets the whole recovery timeout, and after a disk error the
  // nodes get a restart. False if some node is still missing, or if the run is to stop.
  bool await_members_after_healing() {
    const auto is_overdue = [this] {
      return record_.recovery && !watch_.is_stopped() &&
             std::ranges::any_of(pending_changes(), &PendingChange::has_precedent);
    };
    const Time began = now();
    if (await_members(began + plan_.settle)) return true;
    // Each of several changes gets that time.
    for (Time since = began; is_overdue(); since = now()) {
      const std::size_t completed = parts_.supervisor->completed_changes();
      if (await_members(since + record_.recovery->timeout)) return true;
      const bool has_advanced = parts_.supervisor->completed_changes() > completed;
      if (has_advanced || watch_.is_stopped()) continue;
      if (!parts_.supervisor->restart_after_disk_errors()) break;
    }
    if (record_.recovery) changes_at_timeout_ = parts_.supervisor->completed_changes();
    warn_of_missing_members();
    return false;
  }

  void warn_of_missing_members() {
    if (!watch_.is_stopped()) record_.warnings.push_back(injector_.unsettled());
  }

  // A workload without final reads still has questions.
  GeneratorPtr probe() const {
    if (parts_.probe != nullptr) return parts_.probe;
    return parts_.final != nullptr ? parts_.final : calm_.question();
  }

  bool serves_within(milliseconds limit) {
    progress_->begin_attempt(now(), limit);
    drive(time_limit(limit, until_ok(probe())));
    return progress_->has_succeeded();
  }

  // Never throws: a broken promise of the injector is kept for when everything has been undone.
  void heal() {
    bool done = true;
    const auto step = [&](const std::function<void()>& undo) {
      try {
        undo();
      } catch (const EnvironmentError& error) {
        done = false;
        watch_.note(error);
      } catch (const std::logic_error& error) {
        done = false;
        broken_promise_ = std::current_exception();
        record_.warnings.emplace_back(error.what());
      }
    };
    step([&] { injector_.heal(now()); });
    step([&] { parts_.cluster.links().heal_links(); });
    if (done) record_.healed = now();
  }

  // Also one that ended during the final reads.
  void note_missing_nodes() {
    for (NodeRecord& node : record_.nodes) {
      node.down_at_end = why_down(parts_.cluster, node.name);
      note_end(node, parts_.cluster.status(node.name).cause);
    }
  }

  // A node may take as long to start again as it took at first.
  void measure_connectivity() {
    const auto patience = std::max(plan_.settle, std::chrono::floor<milliseconds>(*record_.ready));
    const Time began = now();
    // A shorter `recovery.within` holds too.
    bool has_deadline = record_.recovery &&
                        parts_.supervisor->policy().recovery_timeout.count() > 0 &&
                        !parts_.supervisor->has_corrupted_data();
    while (true) {
      const bool is_overdue = has_deadline && now() >= began + record_.recovery->timeout;
      record_.connectivity = parts_.cluster.probe(probe_patience(began + patience, now()));
      if (is_overdue) {
        has_deadline = false;
        note_nodes_that_listen_late();
      }
      const bool is_starting = record_.recovery && is_any_restarting(began);
      if (record_.connectivity.whole() && !is_starting) {
        record_.connected = now();
        return;
      }
      const bool may_yet_listen = record_.recovery && !refusing_nodes().empty() &&
                                  now() < began + record_.recovery->timeout;
      if (now() >= began + patience && !is_starting && !may_yet_listen) break;
      if (!wait(between_probes)) return;
    }
    if (record_.recovery && !parts_.supervisor->has_corrupted_data()) {
      record_.recovery->not_listening = refusing_nodes();
      const auto is_refused = [](const Connectivity::Broken& pair) {
        return pair.why == std::strerror(ECONNREFUSED);
      };
      // The network works then, and `recovery` names the nodes.
      if (!refusing_nodes().empty() && std::ranges::all_of(record_.connectivity.broken, is_refused))
        return;
    }
    record_.warnings.push_back(
        fmt::format("the network was not fully connected {} ms after healing: {}", patience.count(),
                    describe(record_.connectivity)));
  }

  // A node that keeps exiting is among the failed starts instead.
  void note_nodes_that_listen_late() {
    if (!parts_.supervisor->failed_starts().empty()) return;
    record_.recovery->not_listening = refusing_nodes();
  }

  // The nodes that are reachable and do not listen, by the last probe.
  std::vector<NodeName> refusing_nodes() const {
    std::set<NodeName> nodes;
    for (const Connectivity::Broken& pair : record_.connectivity.broken) {
      if (pair.why == std::strerror(ECONNREFUSED)) nodes.insert(pair.to);
    }
    return {nodes.begin(), nodes.end()};
  }

  // A node that fails to start is tried again until the recovery timeout has passed, because it may
  // be waiting for a lock or a session of its previous process to expire.
  bool is_any_restarting(Time since) {
    watch_.look_at_processes();
    const Time deadline = since + record_.recovery->timeout;
    if (now() < deadline) return parts_.supervisor->is_restarting();
    parts_.supervisor->stop_restarting();
    record_.recovery->failed_starts = parts_.supervisor->failed_starts();
    return parts_.supervisor->is_restarting(deadline);  // workers go on being restarted
  }

  // False when the run is to stop.
  bool await_restarts() {
    if (!record_.recovery) return true;
    for (const Time began = now(); is_any_restarting(began);) {
      if (!wait(between_probes)) return false;
    }
    return true;
  }

  // Runs a step that waits for the system. If it takes long, notes whether the host was to blame.
  void wait_for_system(const std::function<void()>& step) {
    parts_.cluster.diagnostics().longest_cpu_wait();  // it counts from the last call
    wait_ = {now(), watch_.stalled()};
    if (!record_.recovery) return attempt(step);
    attempt(step);
    RecoveryRecord& recovery = *record_.recovery;
    if (now() - wait_.began < recovery.timeout / 2 || !recovery.starvation.empty()) return;
    recovery.starvation = starvation_in_wait();
  }

  std::string starvation_in_wait() {
    wait_.for_cpu += parts_.cluster.diagnostics().longest_cpu_wait();
    return starvation_during(now() - wait_.began, wait_.for_cpu,
                             watch_.stalled() - wait_.stalled_before);
  }

  // See RunFacts::excuses_lag.
  bool excuses_lag() {
    const std::string starvation = starvation_in_wait();
    if (starvation.empty()) return false;
    record_.warnings.push_back(
        fmt::format("{}updates were still missing after that time, but {}: {}", lag_unchecked,
                    host_overloaded, starvation));
    return true;
  }

  // Nobody writes any more; what the nodes know of each other must spread by itself.
  void await_convergence() {
    if (plan_.convergence.count() == 0 || !parts_.cluster.diagnostics().disagreement()) return;
    const Time deadline = now() + plan_.convergence;
    watch_.begin_phase(RunPhase::convergence, deadline);
    record_.convergence = ConvergenceRecord{now(), plan_.convergence, std::nullopt, ""};
    while (true) {
      record_.convergence->disagreement = *parts_.cluster.diagnostics().disagreement();
      if (record_.convergence->disagreement.empty()) {
        record_.convergence->reached = now();
        return;
      }
      if (now() < deadline && wait(between_looks)) continue;
      record_.convergence->behind = parts_.cluster.diagnostics().behind();
      return;
    }
  }

  void final_phase() {
    assert_that(record_.main_ended && interpreter_, "the final reads follow the main phase");
    if (parts_.final == nullptr) return;
    const bool updates_come_first = parts_.load_resumes == LoadResumes::before_final_reads;
    if (updates_come_first) await_updates();
    final_reads();
    if (!record_.recovered && should_serve()) await_service();
    if (has_read_too_early()) final_reads();
    if (record_.recovered && updates_come_first) await_steady_reads();
    if (record_.recovered || watch_.is_stopped()) return;
    if (record_.recovery && record_.recovery->unserved_since) return;  // that verdict says it
    record_.warnings.push_back(fmt::format("no final {} succeeded in the {} ms after healing",
                                           plan_.workload == "lock" ? "acquire" : "read",
                                           plan_.settle.count()));
  }

  // The time to converge begins only when the last node has recovered.
  bool has_read_too_early() {
    return !parts_.is_simulated && plan_.has_own_nodes() && plan_.workload_script.empty() &&
           !injector_.records().empty() && !watch_.is_stopped() && last_recovery_ &&
           now() < *last_recovery_ + plan_.convergence;
  }

  // Reads that are compared wait as long as the nodes may take to agree, and at least `quiet_ms`. A
  // first round of reads may use up `settle` before that, and its last request may time out.
  Duration time_for_convergence() const {
    if (parts_.is_simulated || plan_.convergence.count() == 0) return plan_.convergence;
    const milliseconds quiet(
        plan_.workload_options.integer("quiet_ms", default_quiet_ms, 0, day_in_ms));
    return std::max(plan_.convergence, quiet) + 2 * plan_.timeout;
  }

  void final_reads() {
    const Duration length = plan_.settle + time_for_convergence();
    watch_.begin_phase(RunPhase::final_reads, now() + length);
    interpreter_->route(Routing::final_reads);
    history_->expect_ok();
    const Duration longer = facts_.unrest + parts_.final_wait + 2 * facts_.divergence_timeout;
    const Duration more = plan_.settle * most_settles + longer;
    bool is_extended = false;
    const auto goes_on = [&] {
      if (longer == Duration{} || !history_->first_ok()) return false;
      if (parts_.final_wait > Duration{} && !std::exchange(is_extended, true)) {
        watch_.begin_phase(RunPhase::final_reads, Time{});  // its end is not known
      }
      return true;
    };
    // Replicas can be compared only if each is read.
    const bool compares_replicas = plan_.convergence.count() > 0 || plan_.workload == "delete" ||
                                   plan_.workload_options.has("durable_writes");
    const bool lacks_clients =
        !parts_.is_simulated && plan_.clients < plan_.nodes && plan_.workload_script.empty();
    // A set's client reads only once. Each node of a queue may hold other items.
    const bool needs_rounds =
        lacks_clients && plan_.has_own_nodes() &&
        (plan_.workload == "queue" || (plan_.workload == "set" && compares_replicas));
    const bool takes_turns = lacks_clients && compares_replicas && !needs_rounds;
    const auto read = [&] {
      attempt([&] { drive(time_limit(length, parts_.final, more, goes_on)); });
    };
    if (takes_turns) interpreter_->ask_in_turn(nodes_with_clients());
    read();
    if (takes_turns) interpreter_->ask_in_turn({});
    if (needs_rounds) repeat_on_nodes_without_client(read);
    record_.recovered = history_->first_ok();
    record_.final_reads = last_word_.record();
  }

  void repeat_on_nodes_without_client(const std::function<void()>& phase) {
    const std::vector<NodeName> nodes = interpreter_->nodes_without_client();
    for (auto next = nodes.begin(); next != nodes.end() && !watch_.is_stopped();) {
      const auto first = next;
      std::ranges::advance(next, plan_.clients, nodes.end());
      interpreter_->move_clients({first, next});
      interpreter_->route(Routing::final_reads);
      phase();
      interpreter_->move_clients({});
    }
  }

  // Continues the load until every node that should serve updates has done so, or the recovery
  // timeout has passed.
  void await_updates() {
    if (parts_.resumed_load == nullptr || injector_.records().empty() || !is_able_to_serve())
      return;
    const bool is_replicated = parts_.load_resumes != LoadResumes::before_final_reads;
    // Unless every node accepts updates, as when followers forward them, any one may be the leader.
    const bool needs_one_node = is_replicated && !updates_.have_all_served();
    const Time began = now();
    const auto unserved = [&] {
      std::vector<NodeName> nodes = updates_.awaited();
      std::erase_if(nodes, [&](const NodeName& node) {
        const bool leaves_it_to_others =
            responsiveness_.is_shard(node)
                ? responsiveness_.only_redirects_since(began, node)
                : responsiveness_.has_named_leader_since(*record_.connected, node);
        return updates_.has_recovered() && (needs_one_node || leaves_it_to_others);
      });
      return nodes;
    };
    const Time deadline = (is_replicated ? now() : *record_.connected) + record_.recovery->timeout;
    bool is_asking = true;
    for (bool is_last = false; !is_last && is_asking && !unserved().empty();) {
      const std::vector<NodeName> awaited = awaited_for_updates_ = unserved();
      watch_.begin_phase(RunPhase::recovery, deadline);
      is_last = now() >= deadline;
      const std::int64_t before = completed();
      if (is_replicated) interpreter_->route(Routing::own_node);
      const bool moves_clients = !parts_.has_sticky_clients;
      if (moves_clients)
        interpreter_->ask_in_turn(needs_one_node ? nodes_with_clients() : awaited, !needs_one_node);
      const Duration more = std::max<Duration>(deadline - now(), plan_.timeout);
      drive(time_limit(between_looks, parts_.resumed_load, more,
                       [&] { return unserved() == awaited; }));
      if (moves_clients) interpreter_->ask_in_turn({});
      is_asking = completed() > before && is_able_to_serve();
    }
    if (is_asking) record_.recovery->without_updates = unserved();
    awaited_for_updates_.clear();
    if (is_asking && !is_replicated && now() < deadline) await_steady_updates(deadline);
    if (!is_replicated) served_after_healing_ = false;  // reads have to show that they work too
  }

  // The check of activity reads from the history whether the errors have ended.
  void await_steady_updates(Time deadline) {
    if (updates_.unsteady().empty()) return;
    interpreter_->ask_in_turn(updates_.unsteady());
    drive(time_limit(between_looks, parts_.resumed_load, deadline - now(),
                     [this] { return !updates_.unsteady().empty(); }));
    interpreter_->ask_in_turn({});
  }

  // A workload may read too rarely to show whether the errors of its final reads have ended.
  void await_steady_reads() {
    if (injector_.records().empty() || !is_able_to_serve()) return;
    const Time deadline = now() + record_.recovery->timeout;
    while (!updates_.with_unsteady_reads().empty() && now() < deadline && wait(between_probes)) {
      watch_.begin_phase(RunPhase::recovery, deadline);
      interpreter_->route(Routing::own_node);
      interpreter_->ask_in_turn({updates_.with_unsteady_reads().front()});
      // They are spaced, since concurrent reads have no order in which to count successes.
      drive(time_limit(plan_.timeout, until_ok(delay(between_probes, probe()))));
      interpreter_->ask_in_turn({});
    }
  }

  // These come last, because an update may repair a replica that has stayed behind.
  void await_updates_of_replicas() {
    if (parts_.load_resumes != LoadResumes::after_final_reads || !record_.recovered ||
        !parts_.observers.stuck_nodes().empty()) {
      return;
    }
    wait_for_system([&] { await_updates(); });
  }

  // Ends the history, so no other request may follow.
  void await_updates_after_history() {
    if (parts_.load_resumes != LoadResumes::after_history || injector_.records().empty() ||
        !is_able_to_serve() || (parts_.final != nullptr && !record_.recovered) ||
        !parts_.observers.stuck_nodes().empty()) {
      return;
    }
    RecoveryRecord& recovery = *record_.recovery;
    if (!recovery_failure(recovery).empty()) return;
    recovery_history_.emplace(parts_.folder);
    wait_for_system([&] { await_updates(); });
    if (!recovery.without_updates.empty() && parts_.supervisor->restart_after_disk_errors()) {
      recovery.without_updates.clear();
      record_.connected.reset();
      wait_for_system([&] { measure_connectivity(); });
      wait_for_system([&] { await_updates(); });
    }
    recovery.later_operations = recovery_history_->finish();
  }

  std::vector<NodeName> nodes_with_clients() const {
    std::vector<NodeName> nodes = parts_.cluster.nodes();
    std::erase_if(nodes, [&](const NodeName& node) { return parts_.liars.contains(node); });
    return nodes;
  }

  Time recovery_deadline() const {
    assert_that(record_.recovery && record_.connected, "recovery is awaited on a healed network");
    return *record_.connected + record_.recovery->timeout;
  }

  std::int64_t completed() const { return recorder().ok() + recorder().fail() + recorder().info(); }

  // Whether the cluster has served before, and nothing but its own state keeps it from serving now.
  bool should_serve() { return history_->ok() > 0 && !served_after_healing_ && is_able_to_serve(); }

  bool is_able_to_serve() {
    if (!record_.recovery || !record_.connected || watch_.is_stopped()) return false;
    const bool has_failed_progress = record_.progress && !record_.progress->reached;
    const auto is_down = [&](const NodeName& node) {
      return !why_down(parts_.cluster, node).empty() && !parts_.supervisor->is_between_runs(node);
    };
    return !has_failed_progress && !parts_.supervisor->has_corrupted_data() &&
           std::ranges::none_of(parts_.cluster.nodes(), is_down);
  }

  // Asks every node in turn until one serves a request or the recovery timeout has passed.
  void await_service() {
    const Time deadline = recovery_deadline();
    watch_.begin_phase(RunPhase::recovery, deadline);
    interpreter_->ask_in_turn(nodes_with_clients());
    bool is_asking = true;  // a script may have nothing left to send
    // The last round starts after the deadline, so the verdict never rests on older requests alone.
    for (bool is_last = false; !is_last && is_asking && should_serve();) {
      is_last = now() >= deadline;
      const std::int64_t before = completed();
      drive(time_limit(is_last ? Duration(plan_.timeout) : deadline - now(), until_ok(probe())));
      is_asking = completed() > before;
    }
    interpreter_->ask_in_turn({});
    if (history_->first_ok() && !watch_.is_stopped()) final_reads();
    if (is_asking && should_serve()) record_.recovery->unserved_since = record_.connected;
  }

  // Asks each node at which the final reads only timed out, until it responds or the recovery
  // timeout has passed.
  void await_responses() {
    if (!record_.recovery || !record_.recovered || !record_.connected) return;
    if (parts_.supervisor->has_corrupted_data()) return;
    record_.recovery->unresponsive =
        ask_until_none([this] { return responsiveness_.silent_since(*record_.connected); });
  }

  // Bundled systems and scripts say for themselves which nodes must serve.
  std::vector<NodeName> nodes_refusing_requests() const {
    if (parts_.setup == nullptr || !plan_.workload_script.empty() || injector_.records().empty()) {
      return {};
    }
    std::vector<NodeName> nodes = reads_.refusing_since(*record_.connected, nodes_with_clients());
    // Its reads may also hang while its updates work.
    if (nodes.empty() && updates_.have_all_served() &&
        responsiveness_.silent_since(*record_.connected).empty())
      nodes = reads_.silent_since(*record_.connected);
    if (!nodes.empty()) return nodes;
    return responsiveness_.refusing_since(*record_.connected, nodes_with_clients());
  }

  // This comes last, because a node may learn of the leader only from an update.
  void await_service_of_each_node() {
    if (!record_.recovered) return;
    wait_for_system([&] {
      if (!is_able_to_serve()) return;
      const std::size_t suspects = nodes_refusing_requests().size();
      record_.recovery->refusing = ask_until_none([this] { return nodes_refusing_requests(); });
      // The first response of a node that has just come back may be stale.
      if (record_.recovery->refusing.size() < suspects && !watch_.is_stopped()) final_reads();
    });
  }

  // Sends requests to the suspects until there are none. Returns those that remain once the
  // recovery timeout has passed.
  std::vector<NodeName> ask_until_none(const std::function<std::vector<NodeName>()>& suspects) {
    const Time deadline = recovery_deadline();
    bool is_asking = true;
    for (bool is_last = false; !is_last && is_asking && !suspects().empty();) {
      watch_.begin_phase(RunPhase::recovery, deadline);
      is_last = now() >= deadline;
      const std::int64_t before = completed();
      interpreter_->route(Routing::own_node);
      const std::vector<NodeName> asked = suspects();
      interpreter_->ask_in_turn(asked);
      drive(time_limit(plan_.timeout, until_ok(probe())));
      interpreter_->ask_in_turn({});
      is_asking = completed() > before && !watch_.is_stopped();
      is_last = is_last && suspects().size() >= asked.size();  // one success ends a round for all
    }
    return is_asking ? suspects() : std::vector<NodeName>();
  }

  // See RunRecord::symptom.
  std::string symptom() const {
    if (record_.recovery->needs_operator || parts_.supervisor->has_corrupted_data()) return "";
    RecoveryRecord so_far = *record_.recovery;
    so_far.failed_starts = parts_.supervisor->failed_starts();
    so_far.pending_changes = pending_changes();
    so_far.late.clear();  // they may yet turn out never to serve
    if (const std::optional<Time> since = record_.connected) {
      so_far.unresponsive = responsiveness_.silent_since(*since);
      so_far.refusing = nodes_refusing_requests();
      if (!awaited_for_updates_.empty()) {
        so_far.without_updates = awaited_for_updates_;
      } else if (responsiveness_.has_only_failed_since(*since)) {
        so_far.unserved_since = since;
      }
    } else {
      so_far.not_listening = refusing_nodes();
    }
    const std::string failure = recovery_failure(so_far);
    if (!failure.empty()) return "recovery: " + failure;
    return parts_.observers.stuck_nodes().empty() ? "" : "catch-up";
  }

  // A search reads the file, and ends the wait if it has that finding already. A symptom must show
  // twice in a row, since every step of the recovery takes a moment.
  void publish_symptom() {
    if (parts_.is_simulated || parts_.folder == nullptr || !record_.healed || !record_.recovery ||
        watch_.is_stopped() || now() < std::max(next_symptom_, *record_.healed + brief_wait)) {
      return;
    }
    next_symptom_ = now() + symptom_interval;
    std::string current = symptom();
    if (std::exchange(last_symptom_, current) != current) current.clear();
    if (std::exchange(record_.symptom, current) == current) return;
    write_file(parts_.folder->file(symptom_file), current);
  }

  void come_to_rest() {
    if (parts_.observers.wants_rest() && leave_alone()) parts_.observers.after_rest();
  }

  // False when the run is to stop.
  bool leave_alone() {
    const RunObservers& observers = parts_.observers;
    if (!observers.may_end_rest_early()) return wait(observers.max_rest());
    watch_.look_at_everything();
    const Time began = now();
    while (!observers.have_settled(now() - began)) {
      if (!wait(between_looks)) return false;
    }
    return true;
  }

  // A node may stop serving on purpose after a disk error, so it gets one restart before the system
  // is blamed.
  void retry_after_disk_errors() {
    if (parts_.supervisor == nullptr || !record_.healed || watch_.is_stopped()) return;
    RecoveryRecord* const recovery = record_.recovery ? &*record_.recovery : nullptr;
    const bool has_failed =
        recovery != nullptr && (recovery->unserved_since || !recovery->not_listening.empty() ||
                                !recovery->unresponsive.empty() || !recovery->refusing.empty() ||
                                !recovery->without_updates.empty());
    if (!has_failed && parts_.observers.stuck_nodes().empty()) return;
    if (!parts_.supervisor->restart_after_disk_errors()) return;
    if (recovery != nullptr) *recovery = {recovery->timeout, recovery->needs_operator};
    record_.connected.reset();
    wait_for_system([&] { measure_connectivity(); });
    if (has_failed && !watch_.is_stopped()) wait_for_system([&] { final_phase(); });
    if (!watch_.is_stopped()) wait_for_system([&] { await_responses(); });
    if (record_.connected && !watch_.is_stopped()) wait_for_system([&] { come_to_rest(); });
    if (has_failed) await_updates_of_replicas();
    if (has_failed) await_service_of_each_node();
  }

  // --- ending ---

  void finish() {
    const bool has_questions = record_.main_ended && record_.saw_enough.empty();
    if (has_questions && !watch_.is_stopped() && plan_.progress.count() > 0) {
      attempt([&] { prove_progress(); });
    }
    watch_.begin_phase(RunPhase::healing, now() + plan_.settle);
    if (parts_.supervisor != nullptr) {
      parts_.supervisor->begin_recovery();
      const FailurePolicy& policy = parts_.supervisor->policy();
      if (policy.checks_recovery) {
        record_.recovery = RecoveryRecord{recovery_timeout(policy, plan_), policy.needs_operator};
        if (plan_.workload == "unique_ids" && plan_.has_own_system() && confirms_liveness(plan_) &&
            policy.recovery_timeout.count() == 0) {
          constexpr Duration max_wait_for_clocks = std::chrono::minutes(5);
          record_.recovery->timeout +=
              std::min(time_to_undo_clock_steps(injector_.records(), now()), max_wait_for_clocks);
        }
      }
    }
    heal();
    // Final reads that are compared do not wait for the recovery timeout.
    if (plan_.convergence.count() > 0) watch_.slow_down();
    if (has_questions && !watch_.is_stopped() && !broken_promise_) {
      // Where no node runs, waiting for connections and answers is for nothing.
      bool some_runs = false;
      wait_for_system([&] {
        const bool all_are_back = await_members_after_healing();
        if (!await_restarts()) return;
        some_runs = warn_of_missing_nodes(parts_.cluster, record_.warnings);
        if (some_runs && all_are_back) measure_connectivity();
      });
      if (some_runs && !watch_.is_stopped()) attempt([&] { await_convergence(); });
      if (some_runs && !watch_.is_stopped()) wait_for_system([&] { final_phase(); });
      if (some_runs && !watch_.is_stopped()) wait_for_system([&] { await_responses(); });
      // A node can also fail to start after it has opened its port.
      if (some_runs && !watch_.is_stopped()) wait_for_system([&] { await_restarts(); });
    }
    // A node that does not respond will not catch up either.
    const bool is_stuck = record_.recovery && !record_.recovery->unresponsive.empty();
    if (record_.connected && !is_stuck && !watch_.is_stopped()) {
      wait_for_system([&] { come_to_rest(); });
    }
    if (has_questions && !is_stuck) await_updates_of_replicas();
    if (has_questions && !is_stuck) await_service_of_each_node();
    if (has_questions && !broken_promise_) attempt([&] { retry_after_disk_errors(); });
    if (has_questions && !broken_promise_) attempt([&] { await_updates_after_history(); });
    if (has_questions && record_.recovery && !watch_.is_stopped()) {
      // Only a change that has had its whole wait counts.
      if (parts_.supervisor->completed_changes() == changes_at_timeout_) {
        record_.recovery->pending_changes = pending_changes();
      }
      if (!record_.symptom.empty()) record_.symptom = symptom();
    }
    watch_.begin_phase(RunPhase::stopping, Time{});
    if (record_.ready) {
      watch_.look_at_everything();
      attempt([&] { note_missing_nodes(); });
      attempt([&] { record_.links = read_node_links(parts_.cluster); });
      for (std::string& remark : parts_.cluster.diagnostics().remarks()) {
        record_.warnings.push_back(std::move(remark));
      }
      if (!watch_.is_stopped()) attempt([&] { take_stacks_if_stuck(parts_, record_); });
    }
    attempt([&] { parts_.cluster.diagnostics().check_disks(); });
    if (parts_.setup != nullptr) parts_.setup->note_worker_errors();
    stop_nodes();
    // What they wrote in their last moments.
    if (record_.ready) watch_.look_at_trace();
    record_.ended = now();
    if (parts_.supervisor != nullptr) parts_.supervisor->note_in(record_);
    if (parts_.setup != nullptr && record_.main_ended && !record_.interrupted) {
      parts_.setup->conclude(record_);
      if (parts_.setup->error()) watch_.note(*parts_.setup->error());
    }
    record_.faults = parts_.injector.records();
    record_.crash_sites = parts_.injector.crash_sites();
    if (parts_.folder != nullptr) attempt([&] { store_record(); });
    if (broken_promise_) std::rethrow_exception(broken_promise_);
  }

  void store_record() {
    for (NodeRecord& node : record_.nodes) {
      node.log_tail = last_lines(parts_.folder->file(node.log_file), log_lines);
    }
    std::error_code ignored;
    std::filesystem::remove(parts_.folder->file(symptom_file), ignored);
    write_file(parts_.folder->file("run.json"), to_value(record_).to_string() + "\n");
  }

  void stop_nodes() {
    if (parts_.supervisor != nullptr) attempt([&] { parts_.supervisor->begin_shutdown(); });
    const std::vector<NodeName> order =
        parts_.supervisor != nullptr ? parts_.supervisor->shutdown_order() : parts_.cluster.nodes();
    for (const NodeName& node : order) attempt([&] { parts_.cluster.release(node); });
  }

  const RunPlan& plan_;
  RunParts parts_;
  CheckedInjector injector_;  // all faults go through it, and all healing
  RunFacts facts_;
  CalmBefore calm_;
  LastWord last_word_;
  Responsiveness responsiveness_, reads_;  // to all requests, and to reads alone
  UpdateRecovery updates_;
  std::vector<NodeName> awaited_for_updates_;      // during await_updates
  std::optional<std::size_t> changes_at_timeout_;  // of members, completed when that wait ended
  struct Wait {
    Time began{};
    Duration stalled_before{}, for_cpu{};
  } wait_;  // the current one of wait_for_system
  std::string last_symptom_;
  Time next_symptom_{};
  bool served_after_healing_ = false;
  std::map<NodeName, Outage> outages_;  // after healing
  std::optional<Time> last_recovery_;   // the end of the last of those
  std::set<NodeName> overdue_nodes_;  // those at which a request failed after the recovery timeout
  std::optional<ProgressProbe> progress_;  // during the progress check
  std::string waited_for_;                 // beyond the time of the main phase
  std::exception_ptr broken_promise_;
  RunRecord record_;
  RunWatch watch_;
  std::optional<HistoryRecorder> history_;
  std::optional<RecoveryHistory> recovery_history_;  // replaces `history_` once that has ended
  std::optional<Interpreter> interpreter_;
};

}  // namespace

RunRecord run_experiment(const RunPlan& plan, RunParts parts) {
  if (!plan.seed) throw std::logic_error("run_experiment: the plan's seed is not fixed");
  assert_that(parts.supervisor == nullptr || parts.supervisor == &parts.cluster,
              "a supervised run reaches its nodes through the supervisor");
  return RunInProgress(plan, std::move(parts)).carry_out();
}

}  // namespace faultrig
