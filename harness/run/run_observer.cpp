#include "harness/run/run_observer.hpp"

#include <algorithm>

#include "harness/errors.hpp"

namespace faultrig {

void RunObservers::attach(RunObserver& observer, RunParts& parts) {
  assert_that(&parts.observers == this, "an observer is attached to the parts of its own run");
  assert_that(std::ranges::count(all_, &observer) == 0, "an observer is attached once");
  const RunHooks hooks = observer.attach(parts);
  all_.push_back(&observer);
  if (hooks.on_event) on_event_.push_back(&observer);
  if (hooks.on_trace) on_trace_.push_back(&observer);
  if (hooks.on_progress) on_progress_.push_back(&observer);
  if (hooks.on_tick) on_tick_.push_back(&observer);
  if (hooks.has_seen_enough) has_seen_enough_.push_back(&observer);
  if (hooks.min_rest > Duration{} || hooks.settle_timeout) after_rest_.push_back(&observer);
  min_rest_ = std::max(min_rest_, hooks.min_rest);
  max_rest_ = std::max({max_rest_, min_rest_, hooks.settle_timeout.value_or(Duration{})});
  if (hooks.settle_timeout) settling_.push_back({&observer, *hooks.settle_timeout});
}

void RunObservers::on_event(const Event& event) const {
  for (RunObserver* observer : on_event_) observer->on_event(event);
}

void RunObservers::on_trace(const TraceEvent& event) const {
  for (RunObserver* observer : on_trace_) observer->on_trace(event);
}

void RunObservers::on_progress(const RunProgress& progress) const {
  for (RunObserver* observer : on_progress_) observer->on_progress(progress);
}

std::optional<AwaitedNode> RunObservers::unready_node() const {
  std::optional<AwaitedNode> first;
  for (RunObserver* observer : all_) {
    std::optional<AwaitedNode> node = observer->unready_node();
    if (!first) first = std::move(node);
  }
  return first;
}

std::vector<NodeName> RunObservers::stuck_nodes() const {
  std::vector<NodeName> first;
  for (const RunObserver* observer : all_) {
    std::vector<NodeName> nodes = observer->stuck_nodes();
    if (first.empty()) first = std::move(nodes);
  }
  return first;
}

bool RunObservers::have_settled(Duration waited) const {
  bool have_all = waited >= min_rest_;
  // Every observer is asked each time, because some take their measurements in this call.
  for (const Settling& one : settling_) {
    if (!one.observer->has_settled(waited) && waited < one.timeout) have_all = false;
  }
  return have_all;
}

void RunObservers::after_rest() const {
  for (RunObserver* observer : after_rest_) observer->after_rest();
}

}  // namespace faultrig
