// The reference implementation of the isolation levels: it tries every outcome of the unknown
// transactions, every commit order and every visibility relation. It shares no table, graph or
// cycle rule with the checker.
//
// The weak levels constrain each read by itself (Adya 1999; Bailis et al., VLDB 2013). From read
// atomic on, a transaction sees one set of earlier transactions, and the levels are axioms about
// these sets (Cerone, Bernardi, Gotsman, CONCUR 2015). A read of a register shows one writer; a
// read of a list shows the writers of all its elements. Cost: exponential; for about five
// transactions.
#pragma once

#include <span>

#include "checkers/history/operation.hpp"
#include "checkers/transactions/isolation.hpp"

namespace faultrig::testing {

// Whether some execution at this level could have shown the history. Requires distinct values.
bool could_be(IsolationLevel level, std::span<const Operation> operations);

}  // namespace faultrig::testing
