// The interface between the injector and the handlers for each part of a cluster: links, processes,
// clocks, disks, members and so on.
//
// The active faults define the desired state. A handler computes that state for a link or a node
// from all its faults, and applies only the difference. Overlapping faults therefore need no
// special cases, and `clear` can retry a change that the backend failed to make.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <vector>

#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/faults/fault_injector.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/partition.hpp"

namespace faultrig {

// The nodes and links that faults make unavailable, for deciding whether a majority remains.
// Implemented in majority.cpp.
struct Damage {
  std::set<std::string> held;  // nodes that are down or paused
  Grudge cut;                  // blocked links between nodes

  void add(const Damage& other);
};

// Returns how many nodes must be excluded so that the rest are running and connected both ways. The
// minimum is a vertex cover, so this is a greedy estimate, which is never too low and is exact for
// a partition into two sides. Cost: O(lost nodes * cut links).
std::size_t nodes_lost(const Damage& damage);

// Backend errors that were collected so that the remaining steps could still run.
using Refusals = std::vector<EnvironmentError>;

// Runs `step`. If it throws an EnvironmentError, appends that to `refused` instead of propagating
// it.
template <typename Step>
void attempt(Refusals& refused, const Step& step) {
  try {
    step();
  } catch (const EnvironmentError& error) {
    refused.push_back(error);
  }
}

// Injects, verifies and undoes the faults on one part of the cluster. For each fault, the injector
// calls `aim`, `strike`, `prove` and `release`, in that order. A fault is identified by its
// record's id, which is its index in `records` plus 1.
class Subject {
 public:
  virtual ~Subject() = default;

  // Chooses the fault's targets and parameters without changing the cluster, and fills in the
  // record's `targets` and `detail`. Another call for the same record replaces that choice. Returns
  // the order with all roles and random choices resolved, for replays.
  virtual FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                         FaultRecord& record) = 0;
  // Returns the nodes and links that the fault makes unavailable. Call it after `aim`.
  virtual Damage damage_of(const FaultRecord& record) const = 0;
  // Injects the fault, and records any immediate evidence. If it throws EnvironmentError, `release`
  // undoes the partial work.
  virtual void strike(FaultRecord& record, Time now) = 0;

  // Returns whether a fault with several steps, such as a rolling restart, has a step left.
  virtual bool has_step(const FaultRecord&) const { return false; }
  // Takes the fault's next step, such as restarting the next node of a rolling restart.
  virtual void step(FaultRecord&) {}

  // Records the evidence that is available only at the fault's end. Called before `release`.
  virtual void prove(FaultRecord& record, Time now) = 0;
  // Ends the fault, and restores its nodes or links as far as the other active faults allow.
  virtual void release(const FaultRecord& record, Time now, Refusals& refused) = 0;

  // Removes the `core` nodes, and their links to each other and to clients, from every active
  // fault. The faults continue on the other nodes. Call `settle` for each of these nodes
  // afterwards.
  virtual void spare(const std::vector<std::string>& core, Time now,
                     std::vector<FaultRecord>& records, Refusals& refused) = 0;
  // Brings the node into the state that the remaining faults call for.
  virtual void settle(const std::string& node, Time now, Refusals& refused) = 0;
  // Undoes whatever failed steps have left behind. Called once no fault is active.
  virtual void clear(Time now, Refusals& refused) = 0;

  // Advances background work, which may outlast its fault. Returns the ids of the records that it
  // has updated.
  virtual std::vector<int> tend(std::vector<FaultRecord>& records) {
    (void)records;
    return {};
  }
};

// The state of the nodes that the handlers share with each other.
struct Presence {
  std::set<std::string> outside;  // non-members; the handler that adds one also starts it
  std::function<bool(const std::string&)> is_held_down;  // whether a fault keeps a node down
  std::set<std::string> with_failing_disk = {};          // a fault makes their writes fail
};

// Formats a count with its noun, as in "1 process" or "2 processes". `plural` is the suffix.
std::string count_words(std::uint64_t count, std::string_view noun, std::string_view plural = "s");

}  // namespace faultrig
