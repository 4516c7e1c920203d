// Prunes the history of a long run. A sieve selects the operations that can be discarded once they
// have been checked without a violation.
//
// What remains is itself a history, which is valid whenever the full one is, however the run
// continues. It keeps whatever a later response could contradict, such as a value still in the
// queue, an add, or a key in use. Sieves are pure functions. Cost: linear in the operations and in
// the size of the reads.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// Returns, for each operation, whether to discard it. Only those marked in `old`, which ended long
// enough ago, may be discarded.
using Sieve = std::function<std::vector<bool>(std::span<const Operation> operations,
                                              const std::vector<bool>& old)>;

// The retired keys of the `register` workload that a long run keeps and reads at its end. These are
// the newest keys, and a sample that reveals the loss of old data: the powers of two and every
// thousandth key.
class KeptKeys {
 public:
  // The newest keys cover the plan's `keep_last`, up to 50,000 operations.
  KeptKeys(const RunPlan& plan, int operations_per_key);

  int operations_per_key() const { return operations_per_key_; }
  // Returns whether the key is kept once keys 0 ... begun - 1 have been used. A dropped key stays
  // dropped as `begun` grows.
  bool has(std::int64_t key, std::int64_t begun) const;

 private:
  int operations_per_key_;
  std::int64_t newest_;
};

// Returns a history filter for long `register` runs. It discards all operations of a retired key
// together, once it has been reread (register.hpp).
Sieve register_sieve(const KeptKeys& kept);
// Returns a history filter for long `bank` runs. It discards every old operation, because each read
// is checked on its own.
Sieve bank_sieve();
// Returns a history filter for long `queue` runs. It discards values that were dequeued or whose
// enqueue failed, and empty dequeues, but keeps the last enqueued value and the last empty dequeue.
// With `at_least_once` it also keeps failed enqueues, whose values would otherwise pass for
// redeliveries.
Sieve queue_sieve(bool at_least_once);
// Returns a history filter for long `set` runs. It keeps every add, and discards reads except for
// the last one and those with an element that it lacks.
Sieve set_sieve();

}  // namespace faultrig
