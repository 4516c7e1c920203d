#include "campaign/minimize.hpp"

#include <cstdint>
#include <utility>

#include "harness/faults/fault_catalog.hpp"

namespace faultrig {

std::optional<Options> cut_in_place_of(const FaultRecord& fault, const Options& step,
                                       std::size_t nodes) {
  const FaultDescription* const kind = find_fault(fault.kind);
  if (kind == nullptr || kind->subject != FaultSubject::processes || kind->in_turn) {
    return std::nullopt;
  }
  if (fault.targets.empty() || fault.targets.size() >= nodes) return std::nullopt;
  Options cut("", step.table());
  cut.set("fault", fault.targets.size() == 1 ? "partition-one" : "partition-halves");
  cut.set("targets", Value(Value::List(fault.targets.begin(), fault.targets.end())));
  for (const char* time : {"at_ms", "for_ms"}) cut.set(time, step.integer(time, 0, 0, INT64_MAX));
  return cut;
}

}  // namespace faultrig
