// The adversary of one run: a schedule of fault operations (a generator) and the injector that
// performs them on a cluster, records what they did, and heals.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>

#include "harness/cluster.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/faults/roles.hpp"
#include "harness/generators/generator.hpp"
#include "nemesis/choice.hpp"

namespace faultrig {

struct Nemesis {
  GeneratorPtr schedule;  // nemesis operations only; nullptr when the plan has no faults
  std::unique_ptr<FaultInjector> injector;
  std::shared_ptr<TriggerLog> triggers;  // the run passes it the nodes' events; never null
};

// Builds the nemesis for one run. `seed` decides whatever `faults` leaves open. Throws UsageError
// for a fault that the backend supports but this cluster does not.
//
// `on_record` is called when a fault starts and again when it ends, and may throw EnvironmentError.
// `chance`, unless it is null, observes all random draws. It must outlive the nemesis, as must
// `cluster` and `roles`.
Nemesis make_nemesis(const FaultChoice& faults, std::uint64_t seed, Cluster& cluster,
                     const Roles& roles, std::function<void(const FaultRecord&)> on_record,
                     DrawLog* chance = nullptr);

// Returns warnings, after the run, for triggers that started no fault, ignored SIGTERMs, and
// operator actions that always failed.
std::vector<std::string> warnings_of(const Nemesis& nemesis);

}  // namespace faultrig
