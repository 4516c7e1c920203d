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

// Returns the title of an anomaly: "Write skew (G2-item)".
std::string anomaly_title(const NotIsolated::Anomaly& anomaly);
// Explains why `step.to` follows `step.from`: "it appended 7 to key 3 after T1's 5". Transactions
// are numbered from 1, in order of invocation.
std::string step_words(const NotIsolated::Anomaly& anomaly, const NotIsolated::Step& step);
// Describes an anomaly that has no cycle.
std::string anomaly_words(const NotIsolated::Anomaly& anomaly);
// Explains why the anomaly's transactions cannot be ordered, or what else is wrong with them.
std::vector<Sentence> explain_isolation_anomaly(const NotIsolated::Anomaly& anomaly);

// Summarizes the first anomaly in one sentence.
std::string isolation_headline(const NotIsolated& evidence);

// Checks the history against every isolation level, and returns a text with the strongest levels
// that hold, followed by the result for each.
std::string isolation_ladder(const History& history, const Value& initial,
                             const Assumptions& assumptions, const CheckBudget& budget);

// Describes a transaction briefly, for drawings and lists: "read key 0, append 7 to key 1
// (failed)", "read key 1 -> [1,(4 more),6,7]". If `keys` are given, steps on other keys become
// "...". Any other operation is described by `operation_words`.
std::string describe_transaction(const Operation& operation, std::span<const Value> keys = {});

// Describes one transaction of the anomaly, showing only the keys involved: "T2: ..., append 7 to
// key 1".
std::string member_words(const NotIsolated::Anomaly& anomaly, std::size_t index);

// Says where two reads of a list diverge: "At position 2, T1 read 3 and T2 read 2." Returns an
// empty string if they do not.
std::string describe_list_divergence(const NotIsolated::Anomaly& anomaly);
// Names the write that the reader did see of a partly visible transaction: "T1's 7 in key 3".
std::string describe_seen_write(const NotIsolated::Anomaly& anomaly);

}  // namespace faultrig
