// Proves that the registers of a compact history are linearizable, without building an Operation.
//
// It gives the register algorithms the same input as the linearizability checker does, so a valid
// verdict names the same algorithms. It leaves every other verdict to that checker, which needs the
// operations to explain it. Cost: linear, because it gives up on a key that needs a long search.
#pragma once

#include <optional>
#include <stop_token>
#include <string_view>

#include "checkers/budget.hpp"
#include "checkers/history/compact/compact_history.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {

// Returns whether every operation is a read, write or cas of a scalar other than "", and every key
// is a scalar.
bool has_only_plain_registers(const CompactHistory& history);

// Returns a valid verdict, or nullopt if the full checker has to decide. Requires
// `has_only_plain_registers`.
std::optional<Verdict> prove_compact_registers(const CompactHistory& history,
                                               std::string_view model, const Value& initial,
                                               const CheckBudget& budget,
                                               const std::stop_token& stop);

}  // namespace faultrig
