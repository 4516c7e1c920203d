// The last phase of a workload: every client worker does a list of operations, one after the other,
// each again and again until it is done, with a pause after one that was not ok; ends when all are
// done, or when its patience is over.
//
// Reads that are marked as final come when the nodes are at rest. Where a run does not know when
// that is (harness/generators/run_facts.hpp), the same reads go round without the mark until they
// show nothing new any more. Cost: an offer looks at each worker.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "harness/generators/basics.hpp"
#include "harness/generators/generator.hpp"

namespace faultrig {

// The answers to the reads of each node that was asked.
using LastAnswers = std::vector<std::vector<Value>>;

struct FinalPhase {
  // The steps of the client worker at `place` of `workers`. Asked when the phase begins.
  std::function<std::vector<OperationSpec>(std::size_t place, std::size_t workers)> steps;
  // Whether this completion, which is ok, ends its step; by default it does.
  std::function<bool(const Event&)> is_done = [](const Event&) { return true; };
  Duration quiet{};     // before the first operation, for replicas to agree
  Duration patience{};  // from then on
  // Whether all nodes show all that clients know of, so that nothing can be on its way. Empty:
  // nobody can tell.
  std::function<bool(const LastAnswers&)> nothing_is_missing = {};
  // How long the nodes may say nothing new, while `is_behind` says that they lack something.
  Duration max_lag{};
  std::function<bool(const LastAnswers&)> is_behind = [](const LastAnswers&) { return true; };
};

GeneratorPtr final_operations(FinalPhase phase);
// Every client does this operation until it is ok, at once and for as long as it is let.
GeneratorPtr probe_with(OperationSpec operation);

// What clients do between healing and the reads that count: one client a node reads again and again
// until the nodes are at rest.
//
// They are when every node has answered and none has said anything new for as long as the run calls
// unrest, or as soon as nothing can be missing. A node that does not answer is waited for with the
// patience of the phase, and nodes that go on changing for three times that. A node that has not
// answered by then is not asked for the last word: it may have begun to serve a moment ago.
// Nodes that disagree get the run's `divergence_timeout`, unless the phase has a `max_lag`.
// Cost: an offer looks at each node.
// Implemented in settling.cpp.

// Whether such a phase has to find out when the nodes are at rest.
bool has_to_settle(const FinalPhase& phase, const GeneratorContext& context);

// Then goes on as final_operations would, without its quiet time.
GeneratorPtr settle_before(std::shared_ptr<const FinalPhase> phase,
                           const GeneratorContext& context);

}  // namespace faultrig
