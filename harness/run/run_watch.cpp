#include "harness/run/run_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/errors.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/run/readiness.hpp"
#include "harness/run/setup_check.hpp"
#include "harness/run/supervisor.hpp"

namespace faultrig {
namespace {

constexpr Duration trace_interval = std::chrono::milliseconds(20);
constexpr Duration deaths_interval = std::chrono::milliseconds(200);
constexpr Duration clocks_interval = std::chrono::milliseconds(10);
constexpr Duration reading_interval = std::chrono::milliseconds(250);
constexpr Duration progress_interval = std::chrono::milliseconds(250);
constexpr Duration min_stall = std::chrono::seconds(2);  // a connectivity probe may take one
constexpr std::size_t max_deaths = 100;                  // that are recorded for each node

// True at most once an interval.
bool is_due(Time& next, Time now, Duration interval) {
  if (now < next) return false;
  next = now + interval;
  return true;
}

}  // namespace

std::string_view to_string(RunPhase phase) {
  constexpr std::string_view names[] = {"starting",    "main",        "progress", "healing",
                                        "convergence", "final reads", "recovery", "stopping"};
  static_assert(std::size(names) == static_cast<std::size_t>(RunPhase::stopping) + 1);
  return names[static_cast<std::size_t>(phase)];
}

void RunWatch::begin_phase(RunPhase phase, Time ends) {
  phase_ = phase;
  phase_ends_ = ends;
  next_progress_ = parts_.driver.now() + progress_interval;
  show_progress(nullptr);
}

[[gnu::noinline]] void RunWatch::note(const EnvironmentError& error) {
  if (!record_.environment_error) {
    record_.environment_error = RunError{error.what()};
    const auto* unready = dynamic_cast<const UnreadyTarget*>(&error);
    if (unready != nullptr) {
      record_.environment_error->unready = unready->node;
      record_.environment_error->last_lines = unready->last_lines;
      for (NodeRecord& node : record_.nodes) {
        if (node.name == unready->node) note_end(node, unready->cause);
      }
    }
    if (!stop_) stop_ = Stop(error.what());
  } else if (record_.environment_error->message != error.what()) {
    record_.warnings.emplace_back(error.what());
  }
}

[[gnu::flatten, gnu::noinline]] Stop RunWatch::look(const HistoryRecorder* history) {
  const Time now = parts_.driver.now();
  const Duration gap = now - std::exchange(last_look_, now);
  if (gap > min_stall && !parts_.is_simulated) stalled_ += gap;
  if (record_.healed && now >= *record_.healed + fast_recovery_time) slow_down();
  try {
    if (is_due(next_trace_, now, trace_interval)) {
      poll_trace();
      // Removing the node that is to join later may break the system, so it waits like a fault.
      const bool awaits_setup = parts_.setup != nullptr && parts_.injector.records().empty() &&
                                !is_scripted(record_.plan) && parts_.setup->holds_faults(now);
      if (!awaits_setup) parts_.injector.tend(now);
    }
    if (is_due(next_deaths_, now, deaths_interval)) poll_deaths();
    if (is_due(next_clocks_, now, clocks_interval)) poll_clocks();
  } catch (const EnvironmentError& error) {
    note(error);
  }
  if (is_due(next_progress_, now, progress_interval)) show_progress(history);
  if (history != nullptr && history->failure()) note(*history->failure());
  if (stop_) return stop_;
  if (Stop stop = parts_.observers.on_tick()) {
    record_.interrupted = stop;
    stop_ = stop;
    return stop;
  }
  return {};
}

bool RunWatch::slow_down() {
  ClockControl* const clocks = parts_.cluster.controls().clocks;
  if (clocks == nullptr || !clocks->slow_down()) return false;
  record_.slowed_down = parts_.driver.now();
  return true;
}

[[gnu::flatten, gnu::noinline]] Stop RunWatch::look_for_enough(const HistoryRecorder* history) {
  if (Stop stop = look(history)) return stop;
  if (Stop enough = parts_.observers.has_seen_enough()) {
    record_.saw_enough = enough.why;
    return enough;
  }
  return {};
}

void RunWatch::look_at_everything() {
  try {
    poll_trace();
    poll_deaths();
    poll_clocks();
  } catch (const EnvironmentError& error) {
    note(error);
  }
}

void RunWatch::look_at_trace() {
  try {
    poll_trace();
  } catch (const EnvironmentError& error) {
    note(error);
  }
}

[[gnu::noinline]] void RunWatch::poll_trace() {
  for (const TraceEvent& event : parts_.cluster.new_trace()) {
    parts_.observers.on_trace(event);
  }
}

[[gnu::noinline]] void RunWatch::poll_deaths() {
  for (NodeRecord& node : record_.nodes) {
    const NodeStatus status = parts_.cluster.status(node.name);
    const NodeState before = std::exchange(last_state_[node.name], status.state);
    const bool just_ended = status.state == NodeState::exited && before != NodeState::exited;
    if (!just_ended || is_held_down(node.name)) continue;
    note_end(node, status.cause);
    if (node.deaths.size() == max_deaths) continue;
    const double seconds = static_cast<double>(parts_.driver.now().count()) / 1e9;
    node.deaths.push_back(fmt::format("{} at {:.1f} s", status.how, seconds));
  }
  if (parts_.supervisor != nullptr) parts_.supervisor->poll();
}

[[gnu::noinline]] void RunWatch::poll_clocks() {
  const std::vector<FaultRecord>& records = parts_.injector.records();
  assert_that(seen_records_ <= records.size(), "fault records are never removed");
  for (; seen_records_ < records.size(); ++seen_records_) {
    if (strikes_clocks(records[seen_records_])) of_clocks_.push_back(seen_records_);
  }
  std::pair<std::size_t, std::size_t> faults{of_clocks_.size(), 0};
  for (const std::size_t place : of_clocks_) {
    if (records[place].ended) ++faults.second;
  }
  const bool has_changed = std::exchange(clock_faults_, faults) != faults;
  const bool is_in_force = faults.first > faults.second;
  const Time now = parts_.driver.now();
  if (!has_changed && !(is_in_force && now >= next_reading_)) return;
  ClockReading reading{now, {}};
  for (const NodeName& node : parts_.cluster.nodes()) {
    const NodeState state = parts_.cluster.status(node).state;
    // Nobody reads the clock of a node that is down.
    if (state == NodeState::running || state == NodeState::paused)
      reading.offsets.emplace(node, parts_.cluster.clocks().clock_offset(node));
  }
  next_reading_ = parts_.driver.now() + reading_interval;  // reading remote ones takes a while
  note_(reading);
  record_.clocks.push_back(std::move(reading));
}

bool RunWatch::is_held_down(const NodeName& node) const {
  const auto& faults = parts_.injector.records();
  if (parts_.injector.outside().contains(node)) return true;
  return std::any_of(faults.begin(), faults.end(), [&](const FaultRecord& fault) {
    return !fault.ended && holds_down(fault) &&
           std::find(fault.targets.begin(), fault.targets.end(), node) != fault.targets.end();
  });
}

[[gnu::noinline]] void RunWatch::show_progress(const HistoryRecorder* history) {
  if (!parts_.observers.wants_progress()) return;
  if (history != nullptr) {
    ok_ = history->ok();
    fail_ = history->fail();
    info_ = history->info();
  }
  RunProgress progress{phase_, parts_.driver.now(), phase_ends_, ok_, fail_, info_, {}};
  for (const FaultRecord& fault : parts_.injector.records()) {
    if (!fault.ended) progress.faults.push_back(fault.kind);
  }
  parts_.observers.on_progress(progress);
}

}  // namespace faultrig
