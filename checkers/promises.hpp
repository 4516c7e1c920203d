// The consistency models that a history can be checked against, which this interface calls
// promises: linearizability and its weaker relatives (linearizability/consistency.hpp), and the
// causal models (causal/causal_level.hpp). The "ladder" checks them all to find the strongest that
// hold.
//
//   linearizable => sequential => causal memory, causal convergence => ... => session guarantees
//   linearizable => regular => safe     (of registers)
//
// This is a partial order, so there may be several strongest models for one history.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/checker.hpp"

namespace faultrig {

// Returns "linearizable", "sequential", "causal-memory" ... "safe". Each name comes before those
// that it implies.
const std::vector<std::string>& promise_names();
// Returns whether `word` is one of `promise_names()`.
bool is_promise(std::string_view word);
// Returns `promise_names()` followed by the isolation levels (transactions/isolation.hpp).
std::vector<std::string> consistency_names();
// Returns whether the consistency model `stronger` implies `weaker`; false for an unknown name.
bool promise_implies(std::string_view stronger, std::string_view weaker);

// Returns whether the consistency model applies to this data model. The causal models, regular and
// safe apply only to registers; for them, an unknown `model` throws std::invalid_argument.
bool promise_fits(std::string_view promise, std::string_view model);

// Returns a checker for the consistency model `promise` on the data model `model`. Throws
// std::invalid_argument for an unknown name. If the two do not fit together, the checker's verdict
// is unknown and says why.
std::unique_ptr<Checker> make_promise_checker(std::string_view promise, std::string_view model,
                                              const Value& initial = {});

// The verdict for one consistency model.
struct Rung {
  std::string promise;
  Verdict verdict;
};
// Checks the history against every consistency model that applies to `model`, the strongest first.
// If all causal models are unknown for the same reason, they share one entry, "causal".
std::vector<Rung> climb_ladder(const History& history, std::string_view model, const Value& initial,
                               const CheckBudget& budget);
// Returns the consistency models that hold and are not implied by another that holds. `rungs` must
// list the strongest first, as `climb_ladder` does.
std::vector<std::string> strongest_of(const std::vector<Rung>& rungs);

}  // namespace faultrig
