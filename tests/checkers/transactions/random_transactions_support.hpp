// Small histories of transactions, drawn at random.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/history/operation.hpp"

namespace faultrig::testing {

// Transactions on a few keys whose reads show parts of one order of versions, drawn at random, so
// that every level is kept by some and broken by others. Values are distinct.
struct TransactionShape {
  int transactions = 4;
  int clients = 3;
  int keys = 2;
  int accesses = 3;  // the maximum per transaction
  bool are_lists = true;
  int unknown_percent = 10;
  int failed_percent = 0;
  // Transactions that read the newest versions of a random set of earlier ones. These histories
  // break few levels, and so tell the stronger ones apart.
  int snapshot_percent = 0;
  // Reads that ignore their transaction's own writes, or show a list in another order.
  int odd_read_percent = 0;
};
std::vector<Operation> random_transactions(const TransactionShape& shape, std::uint64_t seed);

}  // namespace faultrig::testing
