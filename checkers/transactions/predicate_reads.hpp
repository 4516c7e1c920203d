// Prepares a history for the isolation checker: recognizes transactions, finds the initial value of
// keys, and translates predicate reads.
#pragma once

#include <span>
#include <vector>

#include "checkers/transactions/predicate.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// Translates predicate reads into reads of single registers.
//
//   [:rp [:= 5] {:x 5}]        the rows that match a predicate (predicate.hpp)
//   [:insert :x 1] [:delete :x]
//   {:f :init, :value {:x 0}}  what keys hold before the other transactions
//
// Idea (Adya 1999; Elle's closed predicates): a query has read the rows that it returns. For every
// other key it has read a version that does not match (absent_rows.hpp). So phantoms lie on cycles
// like everything else. A key that never matches says nothing, and an index by value skips it.
// Cost: for each query, linear in the keys that match it at some time.

// Whether it is a step of a transaction that only this file knows.
bool is_about_predicates(const Value& text);
// {:f :init, :value {:x 0}}.
bool sets_up_keys(const Operation& operation);

// The steps of a plain transaction that stand for one query: a read of each row that it returned,
// and an `unmatched` step for each row that it did not.
struct PlainQuery {
  std::uint32_t transaction;
  std::uint32_t begin, end;
  RowPredicate predicate;
  bool is_by_key = false;  // a read of one key that found nothing, where a delete may be the cause
};

struct PlainTransactions {
  std::vector<Operation> operations;  // as many as there were
  std::vector<TransactionHistory::Miss> misses;
  std::vector<PlainQuery> queries;
  std::vector<TransactionHistory::Complaint> complaints;
};
// `initial`: as for transaction_history().
PlainTransactions without_predicates(std::span<const Operation> operations,
                                     const Value& initial = {});

// What keys hold before their first write.

// Whether a list that was read has first what its key held from the start. True where that is no
// list.
bool begins_with(const Value& told, const Value& held);

// What registers read as, where nobody told it: many databases start with 0 or an empty text in
// place of nil. Takes that for the start of all keys of a history in which no register was read as
// nil, if nobody wrote it to any key, and nothing else was read that nobody wrote.
void find_start(TransactionHistory& history);

// What an operation `init` wrote (predicate_reads.hpp) is the first version of its keys: the order
// of such a register has this one version, and all others come after it. If several wrote a key,
// the first in the history counts.
void put_init_first(TransactionHistory& history);

}  // namespace faultrig
