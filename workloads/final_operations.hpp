// The last phase of a workload. Each client runs a list of operations in order, and retries each
// one until it is done, with a pause after a failure. The phase ends when all are done, or at its
// timeout.
//
// Reads that are marked as final must wait until replication has finished. If the run does not know
// how long that takes (harness/generators/run_facts.hpp), the same reads are repeated without the
// mark until their results stop changing. Cost: O(workers) for each offer.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "harness/generators/basics.hpp"
#include "harness/generators/generator.hpp"

namespace faultrig {

// For each node that was polled, the latest results of its reads.
using LastAnswers = std::vector<std::vector<Value>>;

// Describes the operations that clients run after healing, and how long to wait for them.
struct FinalPhase {
  // Returns the operations for the client with index `place` out of `workers`. Called when the
  // phase begins.
  std::function<std::vector<OperationSpec>(std::size_t place, std::size_t workers)> steps;
  // Returns whether an `ok` completion finishes its step. If not, the operation is repeated.
  std::function<bool(const Event&)> is_done = [](const Event&) { return true; };
  Duration quiet{};     // the wait before the first operation, for replicas to converge
  Duration patience{};  // the timeout of the phase, counted after `quiet`
  // Returns whether every node shows everything that clients know of, so that there is no need to
  // wait longer. Null if the workload cannot tell.
  std::function<bool(const LastAnswers&)> nothing_is_missing = {};
  // How long to wait for unchanging reads to catch up, while `is_behind` returns true.
  Duration max_lag{};
  std::function<bool(const LastAnswers&)> is_behind = [](const LastAnswers&) { return true; };
  // Returns whether a key's value is older than its last acknowledged update. That gets as much
  // time as a disagreement between nodes. Null if the workload cannot tell.
  std::function<bool(const Value& key, const Value& value)> is_stale = {};
  // Whether nodes that disagree get the run's `divergence_timeout` in spite of a `max_lag`.
  bool waits_for_agreement = false;
  bool ignores_order = false;  // a list that only comes in another order has not changed
};

// Returns the generator that runs the phase.
GeneratorPtr final_operations(FinalPhase phase);
// Runs the phase, which must consist of reads of one value. If they differ, it waits for `deadline`
// and repeats them.
GeneratorPtr final_reads_repeated_on_disagreement(FinalPhase phase, Duration deadline);
// Returns a generator in which every client retries the operation until it succeeds. It starts at
// once, and the caller must limit its time.
GeneratorPtr probe_with(OperationSpec operation);

// Returns whether the phase must poll the nodes to find out when replication has finished.
bool has_to_settle(const FinalPhase& phase, const GeneratorContext& context);

// Polls each node from one client until replication has finished, and then continues like
// `final_operations` without the `quiet` wait. Implemented in settling.cpp.
//
// Replication has finished when nothing can be missing, or when every node has answered and no
// result has changed for RunFacts::unrest. Nodes that disagree get the run's `divergence_timeout`,
// unless the phase has a `max_lag` without `waits_for_agreement`. The wait is limited to the
// phase's timeout for a silent node, and to three times that for results that keep changing. A node
// that has not answered by then gets no final read, because it may only just have recovered. After
// faults in a system with workers, it polls for at least `max_lag`, to see late duplicates. Cost:
// O(nodes) for each offer.
GeneratorPtr settle_before(std::shared_ptr<const FinalPhase> phase,
                           const GeneratorContext& context);

}  // namespace faultrig
