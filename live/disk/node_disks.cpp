#include "live/disk/node_disks.hpp"

#include <fmt/format.h>

#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/random.hpp"

namespace faultrig::live {

bool has_disk_faults(const RunPlan& plan) {
  const std::vector<std::string> faults = fault_words(plan);
  return may_need(Capability::disk, faults) || may_need(Capability::power, faults);
}

void NodeDisks::add(const RunPlan& plan, const NodeName& node, const std::filesystem::path& folder,
                    const std::filesystem::path& programs, const std::string& space) {
  const std::uint64_t seed = Random(plan.seed.value_or(0)).fork("disk").fork(node).next();
  disks_.emplace(node, NodeDisk(node, folder, seed, programs, space));
}

NodeDisk& NodeDisks::of(const NodeName& node) {
  const auto found = disks_.find(node);
  if (found != disks_.end()) return found->second;
  throw EnvironmentError(
      "cannot inject a fault into", fmt::format("the disk of node {}", node), 0,
      "add a disk or power fault to the plan; nodes get a fault-injecting disk only if it has one");
}

}  // namespace faultrig::live
