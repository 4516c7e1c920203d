// The execution algorithm of EPaxos: it orders the committed commands of one key. No I/O.
//
// An instance depends on all instances up to its frontier, and on its leader's earlier ones. For
// any two commands, at least one depends on the other. Each strongly connected component of the
// dependency graph is executed after everything that it depends on, sorted by number and leader.
// Cost: a call visits the reachable unexecuted instances once for each leader.
#pragma once

#include <cstdint>
#include <functional>
#include <utility>
#include <vector>

#include "targets/epaxos_kv/messages.hpp"

namespace faultrig::epaxos_kv {

using InstanceRef =
    std::pair<std::int64_t, Place>;  // an instance of one key: its number and leader
// Returns an instance's dependencies, with one entry per leader, or null if it is not committed.
using Dependencies = std::function<const Frontier*(InstanceRef)>;

// Sets `frontier` to the element-wise maximum of both.
void merge_frontier(Frontier& frontier, const Frontier& other);

// Returns the next component in execution order, or nothing if all wait for a commit.
std::vector<InstanceRef> next_component(const Frontier& executed, const Dependencies& dependencies);

}  // namespace faultrig::epaxos_kv
