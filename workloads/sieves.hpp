// Which operations a long run can do without, once they have been checked and nothing certain was
// found in them.
//
// What is left is a history of its own. It is never wrong where the whole one is right, whatever
// follows, and it keeps what a later answer may yet contradict: a value that has not come out of
// the queue, an add, a key in use. Sieves are pure. Cost: linear in the operations and in what
// reads show.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// `old` says of each operation whether it has ended long enough ago to go. The result says which do
// go; all of them are old.
using Sieve = std::function<std::vector<bool>(std::span<const Operation> operations,
                                              const std::vector<bool>& old)>;

// The retired keys of workload `register` that a long run keeps and reads at its end: the newest
// ones, and a sample by which the loss of old data shows: the powers of two and one in a thousand.
class KeptKeys {
 public:
  // The newest ones are those of the plan's `keep_last`, and of 50,000 operations at most.
  KeptKeys(const RunPlan& plan, int operations_per_key);

  int operations_per_key() const { return operations_per_key_; }
  // Keys 0 ... begun - 1 have been used. A key that is kept with a higher `begun` is kept with a
  // lower.
  bool has(std::int64_t key, std::int64_t begun) const;

 private:
  int operations_per_key_;
  std::int64_t newest_;
};

// Retired keys, each as a whole, once they have been read again (register.hpp).
Sieve register_sieve(const KeptKeys& kept);
// Everything: each read is checked alone.
Sieve bank_sieve();
// Values that came out or whose enqueue failed, and dequeues that took nothing. The last value that
// was put in stays, and so does the last dequeue that found the queue empty. If values may be
// delivered again, failed enqueues stay too: without them such a value would pass for a redelivery.
Sieve queue_sieve(bool at_least_once);
// Reads, but for the last one and those that show an element which it lacks. Every add stays.
Sieve set_sieve();

}  // namespace faultrig
