// The family `link`: faults on the links over which one service calls another, such as
// "api -> db", or "clients -> api".
//
// A fault that names no link takes the next one in turn, so that even a short run covers them all.
#pragma once

#include <cstddef>
#include <map>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/plan/options.hpp"
#include "harness/random.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/targets.hpp"

namespace faultrig {

inline constexpr const char* lost_reply_kind = "link-lost-reply";

// Fills in the `links` that the options name, or else the `candidates`: all links of the scene, or
// those of the services in `targets`. Throws UsageError.
void read_service_links(const Options& options, const FaultScene& scene, FaultOrder& order);

// Picks the links for faults of the `link` family, round-robin.
class ServiceLinks {
 public:
  // Chooses the links, adds their rules to `rules` and describes them in the record. Returns an
  // order that replays the fault exactly.
  FaultOrder aim(const FaultOrder& order, const Cluster& cluster, Random& random,
                 FaultRecord& record, std::map<Link, LinkRule>& rules);

 private:
  std::map<std::vector<std::string>, std::size_t> turns_;  // for each list of candidates
};

}  // namespace faultrig
