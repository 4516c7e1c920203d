// Prepares a history for the isolation checker: recognizes transactions, finds the initial value of
// keys, and translates predicate reads.
#pragma once

#include <span>
#include <vector>

#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

// Reads by a predicate as reads of single registers, as far as they tell which versions they saw.
//
//   [:rp :true {:x 1}]         all keys that there are; [:= 5] those that hold 5, [:mod 3 2] those
//                              whose value leaves 2 when it is divided by 3
//   [:insert :x 1] [:delete :x]
//   {:f :init, :value {:x 0}}  what keys hold before the other transactions
//
// Idea (Elle's closed predicates): what a read by a predicate returns it has seen. A key that it
// does not return had a version that does not match; where there is only one such version, that is
// the one it saw. So phantoms lie on cycles like everything else. Cost: every read by a predicate
// looks at all keys.

// Whether it is a step of a transaction that only this file knows.
bool is_about_predicates(const Value& text);
// {:f :init, :value {:x 0}}.
bool sets_up_keys(const Operation& operation);

struct PlainTransactions {
  std::vector<Operation> operations;  // as many as there were
  std::vector<TransactionHistory::Miss> misses;
};
PlainTransactions without_predicates(std::span<const Operation> operations);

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
