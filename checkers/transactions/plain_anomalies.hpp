// Finds the anomalies that need no cycle search, because one read or a pair of transactions shows
// them. The names follow Adya 1999, and Kingsbury and Alvaro 2020.
#pragma once

#include <cstdint>
#include <string_view>
#include <vector>

#include "checkers/transactions/isolation.hpp"
#include "checkers/transactions/transaction_history.hpp"

namespace faultrig {

enum class PlainAnomaly : std::uint8_t {
  unwritten_read,      // a read of a value that was never written
  cyclic_versions,     // the assumptions give a key a cyclic version order
  duplicate_elements,  // one append, twice in a list
  torn_writes,         // a transaction's appends are reordered, or an earlier one is missing
  incompatible_order,  // two reads of a list, neither of which is a prefix of the other
  aborted_read,        // G1a: a read of a failed transaction's write
  intermediate_read,   // G1b: a read of a value that its writer later overwrote
  dirty_update,        // a write builds on a failed one, in its list or by reading it
  future_read,         // a transaction sees what it writes later
  lost_update,         // two transactions read the same version and then wrote the key
  vanished,            // a reader saw one write of a transaction, and then missed another
  fractured_read,      // the same in any order
  internal,            // a transaction misses its own write, or its reads of a key differ
  forgotten_write,     // a client misses a write of its own earlier transaction
  predicate_miss,      // a predicate read omits a key all of whose versions match
  predicate_mismatch,  // a predicate read returns a row that does not match
};

std::string_view to_string(PlainAnomaly anomaly);
// Returns the weakest level that forbids the anomaly.
IsolationLevel weakest_forbidding_level(PlainAnomaly anomaly);

struct PlainFinding {
  PlainAnomaly anomaly;
  std::uint32_t key;
  std::uint32_t version;  // the version involved; `none` or `initial` if there is none
  std::uint32_t transaction;
  std::uint32_t other = TransactionHistory::none;    // the writer, or the conflicting reader
  std::uint32_t witness = TransactionHistory::none;  // a third transaction, whose read shows it
};

struct PlainFindings {
  std::vector<PlainFinding> first;    // the first finding of each kind, in order of kinds
  std::vector<std::uint64_t> counts;  // the total for each entry of `first`
  // Counts the finding, and stores it only if it is the first of its kind of anomaly.
  void add(const PlainFinding& finding);
};

// Returns whether the level forbids any of the findings.
bool forbids_any_finding(const PlainFindings& findings, IsolationLevel level);

// Adds the anomalies that single reads show. Cost: linear.
void find_read_anomalies(const TransactionHistory& history, PlainFindings& findings);
// Adds the versions that contradict the assumptions (assumptions.hpp), and the rows that a query
// got wrong.
void find_in_assumptions(const TransactionHistory& history,
                         const std::vector<std::uint32_t>& contradictions, PlainFindings& findings);
// Adds the anomalies between two transactions, such as lost updates. All of these lie on cycles, so
// only `suspects` are examined, in order of their numbers.
void find_pairwise_anomalies(const TransactionHistory& history,
                             const std::vector<std::uint32_t>& suspects, PlainFindings& findings);

}  // namespace faultrig
