// What single reads show that no order of transactions explains, and what two transactions did to
// one key: anomalies that need no cycle. Names are the field's (Adya 1999; Kingsbury, Alvaro
// 2020).
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "checkers/transactions/isolation.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

enum class PlainAnomaly : std::uint8_t {
  unwritten_read,      // of a value that nobody wrote
  cyclic_versions,     // what is taken for granted of a key puts its versions into no order
  duplicate_elements,  // one append, twice in a list
  torn_writes,         // appends of one transaction in another order, or one without the one before
  incompatible_order,  // two reads of a list of which none continues the other
  aborted_read,        // G1a: of what a failed transaction wrote
  intermediate_read,   // G1b: of what its writer wrote over later
  dirty_update,        // a write after a failed one, which is in its list or was read before it
  future_read,         // a transaction sees what it writes later
  lost_update,         // two transactions read one version first and wrote the key
  vanished,            // first it saw a transaction, then a key without what that wrote
  fractured_read,      // the same in any order
  internal,            // a transaction does not see what it wrote, or reads a key in two ways
  forgotten_write,     // a client reads a key without what it had written to it before
  predicate_miss,      // a read by a predicate without a key all of whose versions match
  predicate_mismatch,  // a read by a predicate with a row that does not match
};

std::string_view to_string(PlainAnomaly anomaly);
// The weakest level that forbids it.
IsolationLevel forbidden_from(PlainAnomaly anomaly);

struct PlainFinding {
  PlainAnomaly anomaly;
  std::uint32_t key;
  std::uint32_t version;  // that it is about; `none` or `initial` where there is none
  std::uint32_t transaction;
  std::uint32_t other = TransactionHistory::none;    // the writer, or whoever saw something else
  std::uint32_t witness = TransactionHistory::none;  // who read what neither of them did
};

struct PlainFindings {
  std::vector<PlainFinding> first;    // of each kind, in order of kinds
  std::vector<std::uint64_t> counts;  // of these
  void add(const PlainFinding& finding);
};

// Whether the level forbids one of them.
bool is_plainly_broken(const PlainFindings& findings, IsolationLevel level);

// Those that single reads show. Cost: linear.
void find_in_reads(const TransactionHistory& history, PlainFindings& findings);
// Versions that contradict the assumptions (assumptions.hpp), and rows that a query got wrong.
void find_in_assumptions(const TransactionHistory& history,
                         const std::vector<std::uint32_t>& contradictions, PlainFindings& findings);
// Those between two transactions (plain_anomalies.cpp). All of them lie on cycles, so only
// `suspects` are looked at, in the order of their numbers.
void find_between(const TransactionHistory& history, const std::vector<std::uint32_t>& suspects,
                  PlainFindings& findings);

}  // namespace faultrig
