// What may be assumed about registers, whose reads do not reveal the order of their versions:
// Elle's options of the same names (Kingsbury, Alvaro, VLDB 2020). Each adds versions that come
// before others, at every level of isolation, and is named in the verdict.
//
//   initial-state        a key reads as nil before its first write; always, unless any-start
//   writes-follow-reads  who reads a version and then writes the key writes a later one
//   sequential-keys      each process sees the versions of a key in their order
//   linearizable-keys    so does everybody, in real time
//   transaction-order    the database said in which order transactions took effect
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
  bool has_real_time = true;  // false: the history tells the order of each session alone
  // The place of a transaction in the order, by that of its completion (or invocation) in the file.
  std::unordered_map<std::int64_t, std::int64_t> order;
  bool is_excerpt = false;  // the file shows only some transactions (transaction_history.cpp)
};

// "sequential-keys,any-start". Throws std::invalid_argument for a word that is none of them.
Assumptions assumptions_from(std::string_view words);
// Those that say something about this history, as they are called above.
std::vector<std::string> names_of(const Assumptions& assumptions,
                                  const TransactionHistory& history);

struct AssumedOrder {
  std::vector<VersionPair> pairs;  // sorted, none twice
  // Versions of keys for which the assumptions contradict what was read, one a key.
  std::vector<std::uint32_t> contradictions;
};
// Cost: linear, times the transactions at a time for linearizable keys.
AssumedOrder assumed_order(const TransactionHistory& history, const Assumptions& assumptions);

}  // namespace faultrig
