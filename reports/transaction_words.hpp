// What transactions did, briefly: for drawings and lists, where a whole answer has no room.
#pragma once

#include <cstddef>
#include <span>
#include <string>

#include "checkers/evidence.hpp"
#include "checkers/history/operation.hpp"

namespace faultrig {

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
