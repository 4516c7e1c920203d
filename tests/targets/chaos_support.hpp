// Random faults for a scripted cluster. Each target's tests choose their frequency and the client
// requests.
#pragma once

#include <cstdint>
#include <string>

#include "harness/random.hpp"
#include "tests/targets/scripted_cluster_support.hpp"

namespace faultrig {

// Delivers a random queued message, usually an old one. `percent` of them are dropped, and as many
// are duplicated.
void meddle_with_a_message(ScriptedCluster& cluster, Random& random, std::uint64_t percent);
// Cuts the power on all nodes. Unfinished disk writes are lost or torn.
void fail_power(ScriptedCluster& cluster, Random& random);
// Heals all links, disks and nodes.
void make_whole(ScriptedCluster& cluster);

// Returns one line per violation: "property: what".
std::string violations_of(const ScriptedCluster& cluster);
// Returns the number of seeds to run: FAULTRIG_SEEDS if it is set, or else `usual`.
std::uint64_t seeds_or(std::uint64_t usual);

}  // namespace faultrig
