#include "experiment/election_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "reports/words.hpp"

namespace faultrig {

ElectionWatch::ElectionWatch(const TargetManifest& manifest, const RunPlan& plan)
    : leader_event_(manifest.has_one_leader_per_term ? manifest.leader_event : ""),
      ends_run_(plan.stop_on_anomaly && plan.expected_checker.empty()) {}

void ElectionWatch::follow(RunParts& parts, RunCallbacks& callbacks) {
  if (leader_event_.empty()) return;
  parts.on_trace.join([this, &driver = parts.driver](const TraceEvent& event) {
    if (event.event == leader_event_) take(event, event.at.value_or(driver.now()));
  });
  // A simulation ends where it always did, so that stored runs still replay.
  if (!ends_run_ || parts.is_simulated) return;
  callbacks.has_seen_enough.join(
      [this] { return std::string(violation_ ? "two nodes led in one term" : ""); });
}

void ElectionWatch::take(const TraceEvent& event, Time now) {
  const Value* const term = event.fields.find("term");
  if (term == nullptr || !term->is_integer() || event.fields.find(guessed_term) != nullptr) return;
  const Value* const group = event.fields.find("group");
  const auto& [node, at] =
      leaders_
          .try_emplace({group == nullptr ? Value() : *group, term->as_integer()}, event.node, now)
          .first->second;
  if (node == event.node || violation_) return;
  violation_ = BrokenInvariant{
      "election-safety",
      fmt::format("two leaders in term {}{}: {} since {} and {} since {}", term->as_integer(),
                  group == nullptr ? "" : " of group " + value_words(*group), node, seconds(at),
                  event.node, seconds(now)),
      {},
      now,
      event.node};
  const std::string scope = fmt::format("term {}{}", term->as_integer(),
                                        group == nullptr ? "" : " of group " + value_words(*group));
  violation_->headline = fmt::format("Two leaders in {}: {} and {}", scope, node, event.node);
  const std::string words = "that it became leader in " + scope;
  violation_->events = {{node, at, words}, {event.node, now, words}};
}

void ElectionWatch::note_in(RunRecord& record) {
  record.terms_checked = leaders_.size();
  if (!violation_) return;
  std::vector<BrokenInvariant>& broken = record.broken_invariants;
  if (std::ranges::count(broken, violation_->property, &BrokenInvariant::property) == 0) {
    const auto is_later = [&](const BrokenInvariant& other) { return other.at > violation_->at; };
    broken.insert(record.simulation ? broken.end() : std::ranges::find_if(broken, is_later),
                  *violation_);
  }
}

}  // namespace faultrig
