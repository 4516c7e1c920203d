// Optional assumptions about registers, whose reads do not reveal the version order. They are
// Elle's options of the same names (Kingsbury, Alvaro, VLDB 2020). Each constrains the version
// order at every isolation level, and is named in the verdict.
//
//   initial-state        a key reads as nil before its first write; on unless any-start is given
//   writes-follow-reads  a transaction that reads a key and then writes it writes a later version
//   sequential-keys      each process sees the versions of a key in order
//   linearizable-keys    all processes see them in an order that agrees with real time
//   transaction-order    the database reported the order in which transactions took effect
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/transactions/transaction_history.hpp"
#include "checkers/transactions/version_order.hpp"

namespace faultrig {

struct Assumptions {
  bool has_initial_state = true;
  bool writes_follow_reads = false;
  bool has_sequential_keys = false;
  bool has_linearizable_keys = false;
  bool has_real_time = true;  // false if only the order within each session is known
  // For transaction-order: maps the file position of a transaction's completion (or invocation) to
  // its rank.
  std::unordered_map<std::int64_t, std::int64_t> order;
  bool is_excerpt = false;  // the file shows only some transactions (transaction_history.cpp)
};

// Parses a list like "sequential-keys,any-start". Throws std::invalid_argument for an unknown name.
Assumptions assumptions_from(std::string_view words);
// Returns the names of the assumptions that are relevant to this history.
std::vector<std::string> names_of(const Assumptions& assumptions,
                                  const TransactionHistory& history);

struct AssumedOrder {
  std::vector<VersionPair> pairs;  // sorted and unique
  // One version of each key for which the assumptions contradict the reads.
  std::vector<std::uint32_t> contradictions;
};
// Derives the version order that the assumptions imply. Cost: linear, times the concurrency for
// linearizable keys.
AssumedOrder assumed_order(const TransactionHistory& history, const Assumptions& assumptions);

}  // namespace faultrig
