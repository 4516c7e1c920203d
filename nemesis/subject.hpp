// What faults affect: links, processes, clocks, disks, members. Each is a class that knows how its
// things are struck, proves it, and undoes it; the injector knows none of that.
//
// Idea: the faults in force are the truth, the cluster follows. A subject computes what a link or a
// node should look like from all its faults, and orders only the difference. So overlapping faults
// need no special cases, and an order that the machine refused is tried again by clear().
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

// What faults leave of a cluster: whether enough nodes are up and reach each other, both ways.
//
// Cost: O(lost nodes * cut links). The smallest set of nodes that covers all cut links is hard to
// find in general; the greedy choice is exact for a network in two parts and never too low.
// Implemented in majority.cpp.

// What one or several faults do to nodes.
struct Damage {
  std::set<std::string> held;  // nodes that are down or stand still
  Grudge cut;                  // links between nodes that carry nothing

  void add(const Damage& other);
};

// How many nodes have to be given up so that all others run and reach each other.
std::size_t nodes_lost(const Damage& damage);

// What the machine refused while other steps went on.
using Refusals = std::vector<EnvironmentError>;

template <typename Step>
void attempt(Refusals& refused, const Step& step) {
  try {
    step();
  } catch (const EnvironmentError& error) {
    refused.push_back(error);
  }
}

// Records are told apart by their id, which is 1 for the first one in `records`.
class Subject {
 public:
  virtual ~Subject() = default;

  // Decides whom and what the order means, fills in the record's `targets` and `detail`, and
  // remembers it, in place of what an earlier call for the record decided; the cluster stays as it
  // is. Returns the order with everything filled in that
  // chance or roles decided: one that does exactly the same again.
  virtual FaultOrder aim(const FaultDescription& fault, const FaultOrder& order,
                         FaultRecord& record) = 0;
  // What the fault does to a majority, once it is aimed.
  virtual Damage damage_of(const FaultRecord& record) const = 0;
  // Does it, and adds the evidence that shows at once. Throws EnvironmentError; what was done by
  // then is undone by release().
  virtual void strike(FaultRecord& record, Time now) = 0;

  // Faults that go on in steps.
  virtual bool has_step(const FaultRecord&) const { return false; }
  virtual void step(FaultRecord&) {}

  // Adds the evidence that shows only at the end, before the fault is released.
  virtual void prove(FaultRecord& record, Time now) = 0;
  // Forgets the fault, and brings what it held to what the others want.
  virtual void release(const FaultRecord& record, Time now, Refusals& refused) = 0;

  // Takes these nodes, and the links between them and with clients, out of every fault, which stays
  // in force for the others. settle() then brings each node to what is left.
  virtual void spare(const std::vector<std::string>& core, Time now,
                     std::vector<FaultRecord>& records, Refusals& refused) = 0;
  virtual void settle(const std::string& node, Time now, Refusals& refused) = 0;
  // Once no fault is active: undoes what a refused step left behind.
  virtual void clear(Time now, Refusals& refused) = 0;

  // What takes its time goes on by itself, also after the fault has ended. Returns the ids of the
  // records that tell more than before.
  virtual std::vector<int> tend(std::vector<FaultRecord>& records) {
    (void)records;
    return {};
  }
};

// Who is there to be struck, as the subjects tell each other.
struct Presence {
  std::set<std::string> outside;  // no members of the system: whoever adds one starts it
  std::function<bool(const std::string&)> is_held_down;
  std::set<std::string> with_failing_disk = {};  // a fault makes their writes fail
};

// "1 process", "2 processes".
std::string count_words(std::uint64_t count, std::string_view noun, std::string_view plural = "s");

}  // namespace faultrig
