#include "runner/frozen_replicas.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

namespace faultrig {
namespace {

constexpr int min_stale_reads = 10;
constexpr Duration max_replica_lag = std::chrono::seconds(5);

// The faults are in the order of their starts, and may overlap.
Duration time_without_faults(Time from, Time to, std::span<const FaultRecord> faults) {
  Duration total{};
  for (const FaultRecord& fault : faults) {
    if (from >= to) break;
    total += std::max(std::min(fault.started, to) - from, Duration{});
    from = std::max(from, fault.ended.value_or(to));
  }
  return from < to ? total + (to - from) : total;
}

struct ReplicaProgress {
  std::set<const Operation*> shown_writes;
  int stale_reads = 0;  // since it last showed a new write
  Time first_stale{}, last_stale{};
};

}  // namespace

std::optional<std::string> find_frozen_replica(std::span<const Operation> operations,
                                               std::span<const FaultRecord> faults) {
  std::map<std::pair<Value, Value>, const Operation*> writes;  // by key and value
  std::map<Value, const Operation*> last_accepted;             // by key
  for (const Operation& one : operations) {
    if (one.f == "write" && one.key) writes.try_emplace({*one.key, one.input}, &one);
  }
  std::map<std::string, ReplicaProgress> replicas;
  for (const Operation& one : operations) {
    if (one.outcome != Outcome::ok || !one.key) continue;
    if (one.f == "write") last_accepted[*one.key] = &one;
    if (one.f != "read") continue;
    ReplicaProgress& replica = replicas[one.node];
    const auto source = writes.find({*one.key, one.output});
    if (source != writes.end() && replica.shown_writes.insert(source->second).second) {
      replica.stale_reads = 0;
      continue;
    }
    const auto newer = last_accepted.find(*one.key);
    if (newer == last_accepted.end() || newer->second->completed_at > one.invoked_at) continue;
    if (source != writes.end() && source->second->completed_at > newer->second->invoked_at)
      continue;
    if (replica.stale_reads++ == 0) replica.first_stale = one.invoke_time;
    replica.last_stale = one.invoke_time;
  }
  for (const auto& [node, replica] : replicas) {
    if (replica.stale_reads >= min_stale_reads &&
        time_without_faults(replica.first_stale, replica.last_stale, faults) >= max_replica_lag) {
      return node;
    }
  }
  return std::nullopt;
}

}  // namespace faultrig
