// Prepares a history for the isolation checker: translates predicate reads into reads of single
// registers, and determines the initial values of keys.
//
//   [:rp [:= 5] {:x 5}]        the rows that match a predicate (predicate.hpp)
//   [:insert :x 1] [:delete :x]
//   {:f :init, :value {:x 0}}  what keys hold before the other transactions
//
// Idea (Adya 1999; Elle's closed predicates): a query has read the rows that it returns. For every
// other key it has read a version that does not match (absent_rows.hpp). So phantoms lie on cycles
// like everything else. A key that never matches adds no constraint, and an index by value skips
// it. Cost: for each query, linear in the keys that match it at some time.
#pragma once

#include <span>
#include <vector>

#include "checkers/transactions/predicate.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// Returns whether the value is a predicate read, an insert or a delete.
bool is_predicate_step(const Value& text);
// Returns whether the operation sets initial values, like {:f :init, :value {:x 0}}.
bool is_init_operation(const Operation& operation);

// The steps of a plain transaction that stand for one query: a read of each row that it returned,
// and an `unmatched` step for each row that it did not.
struct PlainQuery {
  std::uint32_t transaction;
  std::uint32_t begin, end;
  RowPredicate predicate;
  bool is_by_key = false;  // a read of one key that found nothing, where a delete may be the cause
};

struct PlainTransactions {
  std::vector<Operation> operations;  // one for each original operation
  std::vector<TransactionHistory::QueryError> misses;
  std::vector<PlainQuery> queries;
  std::vector<TransactionHistory::Complaint> complaints;
};
// Rewrites predicate reads, inserts and deletes as reads and writes of registers. `initial` is as
// for `transaction_history`.
PlainTransactions without_predicates(std::span<const Operation> operations,
                                     const Value& initial = {});

// Returns whether the list `told`, which was read, starts with the key's initial list `held`.
// Returns true if `held` is not a list.
bool starts_with_initial_list(const Value& told, const Value& held);

// Infers the initial value of registers, since many databases start with 0 or "" in place of nil,
// and sets `history.start`. It does so only if no read returned nil, the value was never written,
// and no other unwritten value was read.
void infer_initial_value(TransactionHistory& history);

// Makes the value that an `init` operation wrote the first version of its key, which all others
// follow. If several wrote a key, the first in the history counts.
void put_init_first(TransactionHistory& history);

}  // namespace faultrig
