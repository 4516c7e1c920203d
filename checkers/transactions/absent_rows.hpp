// Decides which version a read saw of a row that it did not return.
//
// Idea: the read saw a version that does not match (Adya 1999): the row was not yet inserted, held
// another value, or was deleted. If there is one such version, the read is known. If there are
// several, it is an open read, and a level holds if it holds for some choice of versions
// (isolation_checker.cpp). A database leaves thousands of these choices in a history, so they are
// guessed all at once, and the search only has to repair the guess.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/transactions/isolation.hpp"
#include "checkers/transactions/predicate_reads.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// Determines which version each query saw of the rows that it did not return. If several fit, the
// read goes to `history.open_reads`, and if none does, to `history.misses`. `history` was read from
// `history.plain_operations`. Cost: linear in the absent rows, and in the versions of a key for
// each predicate that misses it.
void resolve_absent_rows(TransactionHistory& history, std::span<const PlainQuery> queries,
                         bool starts_as_nil);

// Returns the likeliest version for each of `history.open_reads`, assuming that `level` holds;
// `none` for a read that is not of an absent row. No verdict depends on the guess being right. The
// work is deducted from the budget `steps`. Cost: nearly linear for real databases.
std::vector<std::uint32_t> guess_absent_versions(const TransactionHistory& history,
                                                 IsolationLevel level, std::uint64_t& steps);

// Makes a read observe `version`, and marks its writer as committed unless it failed.
void choose_version(TransactionHistory& history, std::uint32_t access, std::uint32_t version);

}  // namespace faultrig
