// What clients do between healing and the reads that count: one client a node reads again and again
// until the nodes are at rest.
//
// They are when every node has answered and none has said anything new for as long as the run calls
// unrest, or as soon as nothing can be missing. A node that does not answer is waited for with the
// patience of the phase, and nodes that go on changing for three times that. A node that has not
// answered by then is not asked for the last word: it may have begun to serve a moment ago.
// Cost: an offer looks at each node.
#pragma once

#include <memory>

#include "workloads/final_operations.hpp"

namespace faultrig {

// Whether such a phase has to find out when the nodes are at rest.
bool has_to_settle(const FinalPhase& phase, const GeneratorContext& context);

// Then goes on as final_operations would, without its quiet time.
GeneratorPtr settle_before(std::shared_ptr<const FinalPhase> phase,
                           const GeneratorContext& context);

}  // namespace faultrig
