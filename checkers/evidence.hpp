// The typed facts behind a verdict. Checkers fill them in, and reports/story turns them into text.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

#include "checkers/history/operation.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

// No order of the operations explains what the clients saw.
struct NotLinearizable {
  // An operation that could come next after the longest prefix, and why the model rejects it.
  struct Refused {
    Operation operation;
    std::string reason;  // "the register holds 3, the read returned 1"
  };

  std::string model;         // "register" ...
  Value initial;             // the model's initial value
  std::optional<Value> key;  // the key that failed; empty if the history has no keys
  // The counterexample, in order of invocation. It proves that the whole history is not
  // linearizable (see checkers/linearizability/core.hpp). It is minimal: removing any operation,
  // along with those that read what it wrote, leaves a linearizable history. A failed operation is
  // included if it is the only writer of a value that the others read.
  std::vector<Operation> core;
  bool core_is_minimal = true;  // false when the budget ended before minimality was shown
  // Whether `initial` and the reads in `core` show only the relevant elements of a list or set
  // (checkers/linearizability/element_core.hpp).
  bool core_is_projected = false;
  std::vector<Operation> prefix;   // the longest linearization found, in its order
  std::string state_after_prefix;  // the model's state after `prefix`, as text
  std::vector<Refused> refused;
  std::int64_t operations = 0;  // the number of operations checked for this key
};

// For each object, an order of its operations that the model allows and that respects real time. An
// operation with an unknown outcome appears where it is assumed to have taken effect.
struct Linearization {
  struct Object {
    std::optional<Value> key;
    std::vector<Operation> order;
  };
  std::vector<Object> objects;  // in order of key
};

// The reads that violate a bank's invariants. Sums are text, since they may exceed 64 bits.
struct BrokenBank {
  enum class Kind { not_balances, unknown_account, wrong_total, negative_balance };
  struct BadRead {
    Operation read;
    Kind kind = Kind::wrong_total;
    std::string account;     // set for unknown_account and negative_balance
    std::string amount;      // the sum that was read, or the balance of `account`
    std::string difference;  // from the total, such as "5 too much"; only for wrong_total
  };

  std::int64_t total = 0;  // the sum that every read should show
  std::int64_t reads = 0;  // the number of successful reads
  std::int64_t bad = 0;    // how many of them were wrong
  BadRead first;
  BadRead worst;  // the furthest from the expected value; the first in case of a tie
  BadRead last;
};

// Violations that concern single elements, ids or reads, and can be found without ordering the
// whole history (checkers/invariants).
struct BrokenProperties {
  struct Finding {
    std::string property;      // "lost", "duplicated" ...
    std::string words;         // one clause: "element 7 was acknowledged, the last 3 reads lack it"
    std::optional<Value> key;  // the affected key; empty if the history has no keys
    std::vector<Operation> operations;  // the proof, in order of invocation
    // What all findings of this property have in common: "all 7 were acknowledged by n1 between 1.1
    // s and 3.0 s". It is also the end of `words`. Only the first finding has it.
    std::string in_common = {};
    // If there are conflicting versions, the first two of them: "n1 shows 3, n2 shows 4".
    std::string versions = {};
  };
  // If each finding's operations are an invalid history by themselves, this is the checker that
  // rejects them, with its options, as written on the first line of a timeline drawing: "set-full
  // promise=linearizable". Otherwise it is empty.
  std::string stands_alone_for;
  std::vector<Finding> findings;  // the first few of each property
  // The total number of violations of each property, in the order of `findings`.
  std::vector<std::pair<std::string, std::uint64_t>> counts;
  // Whether the reads in `findings` show only the elements that the finding is about.
  bool reads_are_projected = false;
};

// The run tested nothing, or not what it was meant to.
struct Inactivity {
  std::vector<std::string> gaps;  // "no read succeeded", "partition-halves #3 had no effect"
};

// A violation of causal consistency or a related model: ordering constraints between operations
// that must all hold, although some of them form a cycle.
struct NotCausal {
  enum class Reason {
    session_order,   // the same process ran `from` and later `to`
    reads_from,      // `to` returned what `from` wrote
    conflict_order,  // writes of one key: `read` returned `to` although `from` was in its past
    initial_value,   // `from` read the initial value, so it is before the write `to`
  };
  // The operation `from` is before the operation `to`; indices into `operations`.
  struct Link {
    std::size_t from;
    std::size_t to;
    Reason reason;
    std::optional<std::size_t> read;        // for conflict_order: the read that implies it
    std::vector<std::size_t> premise = {};  // for conflict_order: the links from `from` to `read`
  };

  std::string promise;  // the violated model: "causal", "monotonic-reads" ...
  std::string pattern;  // "WriteCORead", "CyclicHB" ... as Bouajjani et al. 2017 name them
  Value initial;
  std::vector<Operation> operations;  // in order of invocation
  std::vector<Link> links;
  // The cycle, as indices into `links`. Each link starts where the previous one ends. It is empty
  // if a single read is wrong by itself. `operations` then holds that read, and the failed write
  // whose value it returned, if there is one.
  std::vector<std::size_t> cycle;
};

// The anomalies by which transactions violate an isolation level.
struct NotIsolated {
  // Why one transaction comes after another.
  enum class Reason {
    wrote_next,  // ww: `to` wrote the next version of what `from` had written
    read_it,     // wr: `to` read what `from` had written
    missed_it,   // rw: `from` read a key and did not see what `to` wrote to it
    session,     // the same process ran `from` and later `to`
    real_time,   // `from` was acknowledged before `to` began
  };
  // A dependency between two transactions, which is one edge of a cycle.
  struct Step {
    std::size_t from;  // an index into the anomaly's `operations`, like `to`
    std::size_t to;
    Reason reason;
    Value key = {};      // set for ww, wr and rw dependencies
    Value read = {};     // the value of the key that the reader saw
    Value earlier = {};  // the version that `from` wrote, if any
    Value later = {};    // the version that `to` wrote, if any
    // True if no read shows the order of the two versions, but only this order fits the history.
    bool is_inferred = false;
    // The transactions that prove that order if `from` and `to` do not, as indices into
    // `operations`. The last of them read the value `shown`. For an inferred order they form a
    // chain, whose first member either follows `from` or wrote what `from` read. `shown` is nil if
    // the chain ends at the writer of `later`.
    std::vector<std::size_t> shown_by = {};
    Value shown = {};
  };
  struct Anomaly {
    std::string name;       // "G2-item", "G1a", "lost-update" ... (Adya; Elle)
    std::string forbidden;  // the weakest level that forbids it
    std::uint64_t count = 1;
    std::vector<Operation> operations;  // in order of invocation
    // The dependency cycle, if any. Each step starts where the previous one ends.
    std::vector<Step> circle = {};
    // An anomaly without a cycle is described by the key and the value that was wrongly observed.
    Value key = {};
    Value value = {};
    std::size_t reader = 0;                  // an index into `operations`, like the next two
    std::optional<std::size_t> writer = {};  // the writer of `value`, or a conflicting reader
    // A transaction whose read of the key contained `value`, if neither of those two read it.
    std::optional<std::size_t> witness = {};
  };

  std::string level;                // the isolation level that was checked
  std::vector<Anomaly> anomalies;   // those that it forbids, the weakest level first
  std::vector<std::string> broken;  // the weakest levels that do not hold
  std::vector<std::string> kept;    // the strongest levels that do hold
};

using Evidence = std::variant<std::monostate, NotLinearizable, Linearization, NotCausal,
                              NotIsolated, BrokenBank, BrokenProperties, Inactivity>;

}  // namespace faultrig
