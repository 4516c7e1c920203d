#include "experiment/skipped_elements.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

#include "experiment/suspicion.hpp"

namespace faultrig {
namespace {

constexpr std::size_t min_skipped_elements = 3;

Time end_of(const Operation& operation) {
  return operation.complete_time.value_or(operation.invoke_time);
}

// Until when a dequeue with an unknown outcome may have acted. One that timed out may wait in a
// paused process, or in a connection that backs off for as long as its link was broken.
Time last_chance_of(const Operation& dequeue, const RunRecord& record) {
  const Time end = dequeue.complete_time.value_or(dequeue.invoke_time + record.plan.timeout);
  Time last = end;
  if (end - dequeue.invoke_time >= record.plan.timeout / 4) {
    for (const FaultRecord& fault : record.faults) {
      const Time healed = fault.ended.value_or(end);
      if (fault.started > end || healed < dequeue.invoke_time) continue;
      last = std::max(last, healed + (healed - fault.started));
    }
  }
  return last + record.plan.timeout;
}

// For each start, the earliest end of an entry that starts then or later.
class EarliestEnds {
 public:
  explicit EarliestEnds(std::multimap<Time, Time> ends_by_start) : ends_(std::move(ends_by_start)) {
    Time earliest = Time::max();
    for (auto entry = ends_.rbegin(); entry != ends_.rend(); ++entry) {
      entry->second = earliest = std::min(earliest, entry->second);
    }
  }
  Time from(Time start) const {
    const auto entry = ends_.lower_bound(start);
    return entry == ends_.end() ? Time::max() : entry->second;
  }

 private:
  std::multimap<Time, Time> ends_;
};

}  // namespace

void doubt_skipped_elements(std::span<const Operation> operations, const RunRecord& record,
                            Verdict& verdict) {
  if (record.simulation || record.plan.workload != "queue" || !record.plan.has_own_nodes() ||
      !record.recovered || record.interrupted || record.dropped) {
    return;
  }
  std::map<Value, const Operation*> enqueues;
  std::map<Value, Time> delivered;
  std::multimap<Time, Time> passes;    // when it ended, by the start of what the queue showed
  std::multimap<Time, Time> doubtful;  // when it began, by its last chance
  for (const Operation& one : operations) {
    if (one.f == "enqueue" && one.outcome == Outcome::ok) enqueues[one.input] = &one;
  }
  for (const Operation& one : operations) {
    if (one.f != "dequeue" || one.outcome == Outcome::fail) continue;
    if (one.outcome != Outcome::ok) {
      doubtful.emplace(last_chance_of(one, record), one.invoke_time);
    } else if (one.output.is_nil()) {
      passes.emplace(one.invoke_time, end_of(one));
    } else if (delivered.try_emplace(one.output, one.invoke_time).second &&
               enqueues.contains(one.output)) {
      passes.emplace(enqueues.at(one.output)->invoke_time, end_of(one));
    }
  }
  if (doubtful.empty()) return;  // then the checker's verdict is exact
  const EarliestEnds passed(std::move(passes)), next_doubt(std::move(doubtful));
  std::vector<const Operation*> skipped;
  for (const auto& [element, enqueue] : enqueues) {
    const Time passed_at = passed.from(end_of(*enqueue) + Duration(1));
    if (passed_at == Time::max() || next_doubt.from(enqueue->invoke_time) <= passed_at) continue;
    const auto delivery = delivered.find(element);
    if (delivery == delivered.end()) {
      skipped.push_back(enqueue);
    } else if (delivery->second > passed_at) {
      return;
    }
  }
  if (skipped.size() < min_skipped_elements) return;
  const Operation& first = **std::ranges::min_element(skipped, {}, &Operation::invoke_time);
  add_doubt(verdict, {UnknownCause::undecided, possible_anomaly},
            fmt::format("the queue seems to have lost {} elements, such as {}: it moved past them "
                        "while no dequeue had an unknown outcome, and they had not come out by the "
                        "end. They may be delayed, or later "
                        "dequeues may have taken them; --faults none rules that out",
                        skipped.size(), first.input.to_string()));
}

}  // namespace faultrig
