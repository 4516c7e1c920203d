// Describes transactions and their anomalies.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "checkers/budget.hpp"
#include "checkers/evidence.hpp"
#include "checkers/history/history.hpp"
#include "checkers/history/operation.hpp"
#include "checkers/transactions/assumptions.hpp"
#include "reports/story/operation_text.hpp"

namespace faultrig {

// Anomalies of transactions in words: what they are called, who took part, and for a cycle why
// each comes after the one before it, so that none can come first.

// "Write skew (G2-item)".
std::string anomaly_title(const NotIsolated::Anomaly& anomaly);
// Why `step.to` comes after `step.from`: "it appended 7 to key 3 after T1's 5". Numbers count from
// 1, in order of invocation.
std::string step_words(const NotIsolated::Anomaly& anomaly, const NotIsolated::Step& step);
// What is wrong, of an anomaly without a cycle.
std::string anomaly_words(const NotIsolated::Anomaly& anomaly);
// Why there is no order for its transactions, or what else is wrong.
std::vector<Sentence> why_wrong(const NotIsolated::Anomaly& anomaly);

// The first anomaly in one sentence.
std::string isolation_headline(const NotIsolated& evidence);

// Every level of isolation and whether the history keeps it, below the strongest that it does.
std::string isolation_ladder(const History& history, const Value& initial,
                             const Assumptions& assumptions, const CheckBudget& budget);

// What transactions did, briefly: for drawings and lists, where a whole answer has no room.

// "read key 0, append 7 to key 1 (failed)", "read key 1 -> [1,(4 more),6,7]". Where `keys` are
// named, what was done to others is "...". An operation that is no transaction is told as
// operation_words does.
std::string transaction_words(const Operation& operation, std::span<const Value> keys = {});

// "T2: ..., append 7 to key 1": one of those who took part, with the keys that the anomaly is
// about.
std::string member_words(const NotIsolated::Anomaly& anomaly, std::size_t index);

// "In place 2 T1 read 3 and T2 read 2.", where two of them read one list in two orders; else empty.
std::string parting_words(const NotIsolated::Anomaly& anomaly);
// "T1's 7 in key 3": what the reader saw of a transaction that it saw only in part.
std::string seen_write_words(const NotIsolated::Anomaly& anomaly);

}  // namespace faultrig
