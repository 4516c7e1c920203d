#include "experiment/late_updates.hpp"

#include <cstdint>
#include <map>
#include <string>

#include "checkers/history/quoted_integer.hpp"

namespace faultrig {

bool shows_adds_late(std::span<const Operation> operations) {
  struct Unseen {
    std::int64_t acknowledged_at = 0;
    bool was_missed = false;
  };
  std::map<std::string, std::map<Value, Unseen>> nodes;
  for (const Operation& one : operations) {
    if (one.outcome != Outcome::ok) continue;
    std::map<Value, Unseen>& unseen = nodes[one.node];
    if (one.f != "read") unseen[one.input] = {one.completed_at};
    if (one.f != "read" || !one.output.is_list()) continue;
    for (const Value& element : one.output.as_list()) {
      const auto seen = unseen.extract(unquoted_integer(element));
      if (seen && seen.mapped().was_missed) return true;
    }
    for (auto& [element, add] : unseen) {
      if (add.acknowledged_at < one.invoked_at) add.was_missed = true;
    }
  }
  return false;
}

bool delivers_items_late(std::span<const Operation> operations) {
  std::map<Value, std::int64_t> acknowledged_at;
  std::map<std::int64_t, std::int64_t> empty;  // when such dequeues began and ended
  for (const Operation& one : operations) {
    if (one.outcome != Outcome::ok) continue;
    if (one.f == "enqueue") {
      acknowledged_at[one.input] = one.completed_at;
    } else if (one.output.is_nil()) {
      empty[one.invoked_at] = one.completed_at;
    } else if (const auto item = acknowledged_at.extract(unquoted_integer(one.output))) {
      const auto missed = empty.upper_bound(item.mapped());
      if (missed != empty.end() && missed->second < one.invoked_at) return true;
    }
  }
  return false;
}

}  // namespace faultrig
