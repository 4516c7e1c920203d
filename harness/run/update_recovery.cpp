#include "harness/run/update_recovery.hpp"

#include <algorithm>
#include <iterator>
#include <string>

#include "harness/run/run_record.hpp"

namespace faultrig {

void UpdateRecovery::see(const Event& event, Period period, const ClientCodec& codec) {
  if (event.type == EventType::invoke) {
    const Invocation invocation{0, event.process, event.f, event.key, event.value, event.node};
    if (!codec.is_idempotent(invocation)) updating_.insert(event.process);
    return;
  }
  if (updating_.erase(event.process) == 0) return;
  if (period == Period::after_healing) {
    // A quota may be used up for longer than any run.
    const bool is_throttled = event.error.value_or("").find(": status 429") != std::string::npos;
    if (shows_service(event) || is_throttled) served_after_healing_.insert(event.node);
  } else if (event.type == EventType::ok) {
    ever_served_.insert(event.node);
    if (period == Period::before_faults) served_before_faults_.insert(event.node);
  }
}

std::vector<NodeName> UpdateRecovery::awaited() const {
  if (served_after_healing_.empty()) return {ever_served_.begin(), ever_served_.end()};
  std::vector<NodeName> nodes;
  if (served_before_faults_.size() > 1) {
    std::ranges::set_difference(served_before_faults_, served_after_healing_,
                                std::back_inserter(nodes));
  }
  return nodes;
}

}  // namespace faultrig
