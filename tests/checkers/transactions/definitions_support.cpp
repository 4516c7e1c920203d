#include "tests/checkers/transactions/definitions_support.hpp"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

namespace faultrig::testing {
namespace {

enum Axiom : std::uint16_t {
  committed_reads = 1U << 0U,  // a read returns an earlier transaction's final write, or its own
  stable_cursor = 1U << 1U,    // nobody writes a key between a transaction's read and write of it
  monotonic_view = 1U << 2U,   // after a transaction was seen, no read misses one of its writes
  one_snapshot = 1U << 3U,     // all reads see one set of earlier transactions
  transitive = 1U << 4U,       // the set includes whatever its members saw
  no_conflict = 1U << 5U,      // it includes every earlier writer of a key that is written
  is_prefix = 1U << 6U,        // it is a prefix of the commit order
  is_total = 1U << 7U,         // it includes every earlier transaction
  session_order = 1U << 8U,    // a process's earlier transactions come first, and are in the set
  real_time_order = 1U << 9U,  // and so are those that ended before the transaction began
  single_reader = 1U << 10U,   // the other axioms hold for one read-only transaction at a time
};

unsigned axioms_of(IsolationLevel level) {
  constexpr unsigned view = committed_reads | monotonic_view;
  constexpr unsigned atomic = committed_reads | one_snapshot;
  constexpr unsigned snapshot = atomic | is_prefix | no_conflict;
  constexpr unsigned serial = atomic | is_total;
  constexpr unsigned strong = session_order | real_time_order;
  static const std::map<std::string_view, unsigned> axioms = {
      {"read-uncommitted", 0},
      {"read-committed", committed_reads},
      {"cursor-stability", committed_reads | stable_cursor},
      {"monotonic-atomic-view", view},
      {"read-atomic", atomic},
      {"update-atomic", atomic | stable_cursor},
      {"causal-cerone", atomic | transitive},
      {"parallel-snapshot-isolation", atomic | transitive | no_conflict},
      {"prefix", atomic | is_prefix},
      {"snapshot-isolation", snapshot},
      {"update-serializable", serial | single_reader},
      {"repeatable-read", serial},  // without predicates
      {"serializable", serial},
      {"strong-session-read-uncommitted", session_order},
      {"strong-session-read-committed", committed_reads | session_order},
      {"strong-session-monotonic-atomic-view", view | session_order},
      {"strong-session-read-atomic", atomic | session_order},
      {"causal", atomic | transitive | session_order},
      {"strong-session-snapshot-isolation", snapshot | session_order},
      {"strong-session-serializable", serial | session_order},
      {"strong-read-uncommitted", strong},
      {"strong-read-committed", committed_reads | strong},
      {"strong-snapshot-isolation", snapshot | strong},
      {"strict-serializable", serial | strong}};
  return axioms.at(to_string(level));
}

using Integers = std::vector<std::int64_t>;

struct ReferenceStep {
  bool is_write;
  std::int64_t key;
  Integers values;  // written or read; a register has at most one
};

struct ReferenceTransaction {
  const Operation* operation;
  std::vector<ReferenceStep> steps;  // without reads, unless it was acknowledged

  bool writes(std::optional<std::int64_t> key = std::nullopt) const {
    return std::ranges::any_of(steps, [&](const ReferenceStep& step) {
      return step.is_write && step.key == key.value_or(step.key);
    });
  }
};

using CommitOrder = std::vector<const ReferenceTransaction*>;

ReferenceTransaction reference_transaction(const Operation& operation) {
  ReferenceTransaction transaction{&operation, {}};
  const bool is_ok = operation.outcome == Outcome::ok;
  for (const Value& text : (is_ok ? operation.output : operation.input).as_list()) {
    const Value::List& parts = text.as_list();
    ReferenceStep step{parts[0].as_string() != "r", parts[1].as_integer(), {}};
    if (parts[2].is_integer()) step.values.push_back(parts[2].as_integer());
    if (parts[2].is_list()) {
      for (const Value& value : parts[2].as_list()) step.values.push_back(value.as_integer());
    }
    if (is_ok || step.is_write) transaction.steps.push_back(std::move(step));
  }
  return transaction;
}

bool any_order(CommitOrder members, const std::function<bool(const CommitOrder&)>& accepts) {
  std::ranges::sort(members);
  do {
    if (accepts(members)) return true;
  } while (std::ranges::next_permutation(members).found);
  return false;
}

// Transactions that committed in one order. They are known by their positions in it.
class ReferenceExecution {
 public:
  ReferenceExecution(const CommitOrder& order, bool are_lists, unsigned axioms)
      : order_(order), are_lists_(are_lists), axioms_(axioms), visible_(order.size()) {
    for (std::size_t i = 0; i < order.size(); ++i) {
      for (const ReferenceStep& step : order[i]->steps) {
        std::vector<Version>& versions = versions_[step.key];
        if (step.is_write) versions.push_back({i, &step});
      }
    }
  }

  bool is_allowed() {
    for (std::size_t i = 0; i < order_.size(); ++i) {
      if (!is_in_place(i) || !has_allowed_reads(i)) return false;
    }
    return !has(one_snapshot) || has_snapshots_from(0);
  }

  std::map<std::int64_t, Integers> version_orders() const {
    std::map<std::int64_t, Integers> orders;
    for (const auto& [key, versions] : versions_) {
      for (const Version& version : versions) orders[key].push_back(version.write->values[0]);
    }
    return orders;
  }

 private:
  struct Version {
    std::size_t writer;
    const ReferenceStep* write;
  };

  bool has(Axiom axiom) const { return (axioms_ & axiom) != 0; }
  static bool contains(unsigned set, std::size_t member) { return (set >> member & 1U) != 0; }

  bool must_precede(std::size_t first, std::size_t second) const {
    const Operation &a = *order_[first]->operation, &b = *order_[second]->operation;
    return (has(session_order) && a.process == b.process && a.invoked_at < b.invoked_at) ||
           (has(real_time_order) && a.completed_at < b.invoked_at);
  }

  bool write_one_key(std::size_t a, std::size_t b) const {
    return std::ranges::any_of(order_[a]->steps, [&](const ReferenceStep& step) {
      return step.is_write && order_[b]->writes(step.key);
    });
  }

  // An `init` writes the first versions of its keys.
  bool is_in_place(std::size_t transaction) const {
    const bool is_init = order_[transaction]->operation->f == "init";
    for (std::size_t earlier = 0; earlier < transaction; ++earlier) {
      if (must_precede(transaction, earlier)) return false;
      if (is_init && write_one_key(transaction, earlier)) return false;
    }
    return true;
  }

  // How many versions the key had when it was read; nothing if it never had that value.
  std::optional<std::size_t> versions_read(const ReferenceStep& read) const {
    if (read.values.empty()) return 0;
    Integers value;
    const std::vector<Version>& versions = versions_.at(read.key);
    for (std::size_t i = 0; i < versions.size(); ++i) {
      if (!are_lists_) value.clear();
      value.push_back(versions[i].write->values[0]);
      if (value == read.values) return i + 1;
    }
    return std::nullopt;
  }

  bool has_allowed_reads(std::size_t reader) const {
    unsigned seen = 0;
    for (const ReferenceStep& read : order_[reader]->steps) {
      if (read.is_write) continue;
      const std::optional<std::size_t> count = versions_read(read);
      if (!count) return false;
      const std::span<const Version> all = versions_.at(read.key);
      const std::span<const Version> shown = all.first(*count), missed = all.subspan(*count);
      for (const Version& version : are_lists_ || shown.empty() ? shown : shown.last(1)) {
        if (version.writer != reader) seen |= 1U << version.writer;
      }
      if (has(committed_reads) && !is_committed(reader, read, shown, missed)) return false;
      if (has(stable_cursor) && !is_stable(reader, read, missed)) return false;
      const auto was_seen = [&](const Version& one) { return contains(seen, one.writer); };
      if (has(monotonic_view) && std::ranges::any_of(missed, was_seen)) return false;
    }
    return true;
  }

  static bool is_committed(std::size_t reader, const ReferenceStep& read,
                           std::span<const Version> shown, std::span<const Version> missed) {
    if (shown.empty()) return true;
    const Version& last = shown.back();
    if (last.writer == reader) return last.write < &read;
    return last.writer < reader && (missed.empty() || missed.front().writer != last.writer);
  }

  static bool is_stable(std::size_t reader, const ReferenceStep& read,
                        std::span<const Version> missed) {
    const bool is_updated = std::ranges::any_of(
        missed, [&](const Version& one) { return one.writer == reader && one.write > &read; });
    return !is_updated || missed.front().writer == reader;
  }

  bool has_snapshots_from(std::size_t transaction) {
    if (transaction == order_.size()) return true;
    const unsigned everything = (1U << transaction) - 1;
    for (unsigned set = has(is_total) ? everything : 0; set <= everything; ++set) {
      if (!may_see(transaction, set) || !explains_reads(transaction, set)) continue;
      visible_[transaction] = set;
      if (has_snapshots_from(transaction + 1)) return true;
      if (!has(transitive)) return false;  // no other choice would matter to the later ones
    }
    return false;
  }

  bool may_see(std::size_t transaction, unsigned set) const {
    if (has(is_prefix) && (set & (set + 1)) != 0) return false;
    for (std::size_t earlier = 0; earlier < transaction; ++earlier) {
      if (contains(set, earlier)) {
        if (has(transitive) && (visible_[earlier] & ~set) != 0) return false;
      } else if (must_precede(earlier, transaction) ||
                 (has(no_conflict) && write_one_key(earlier, transaction))) {
        return false;
      }
    }
    return true;
  }

  // Each read returns what the visible transactions and then its own have written.
  bool explains_reads(std::size_t reader, unsigned set) const {
    return std::ranges::all_of(order_[reader]->steps, [&](const ReferenceStep& read) {
      if (read.is_write) return true;
      Integers value;
      for (const auto& [writer, write] : versions_.at(read.key)) {
        if (writer == reader ? write > &read : !contains(set, writer)) continue;
        if (!are_lists_) value.clear();
        value.push_back(write->values[0]);
      }
      return value == read.values;
    });
  }

  const CommitOrder& order_;
  bool are_lists_;
  unsigned axioms_;
  std::map<std::int64_t, std::vector<Version>> versions_;
  std::vector<unsigned> visible_;
};

bool has_execution(const CommitOrder& members, bool are_lists, unsigned axioms) {
  return any_order(members, [&](const CommitOrder& order) {
    return ReferenceExecution(order, are_lists, axioms).is_allowed();
  });
}

// Adya's PL-3U: there is one order of the versions, with which the transactions that write are
// serializable together with any one that only reads.
bool is_update_serializable(const CommitOrder& members, bool are_lists, unsigned axioms) {
  CommitOrder updates, readers;
  for (const ReferenceTransaction* one : members)
    (one->writes() ? updates : readers).push_back(one);
  return any_order(updates, [&](const CommitOrder& order) {
    ReferenceExecution alone(order, are_lists, axioms);
    return alone.is_allowed() && std::ranges::all_of(readers, [&](const auto* reader) {
             CommitOrder with_reader = updates;
             with_reader.push_back(reader);
             return any_order(with_reader, [&](const CommitOrder& other) {
               ReferenceExecution execution(other, are_lists, axioms);
               return execution.is_allowed() &&
                      execution.version_orders() == alone.version_orders();
             });
           });
  });
}

bool was_written(const ReferenceStep& read, const std::vector<ReferenceTransaction>& all) {
  return std::ranges::all_of(read.values, [&](std::int64_t value) {
    return std::ranges::any_of(all, [&](const ReferenceTransaction& writer) {
      return std::ranges::any_of(writer.steps, [&](const ReferenceStep& step) {
        return step.is_write && step.key == read.key && step.values[0] == value;
      });
    });
  });
}

// Whether a list shows an append of the writer without one that the writer made before it.
bool is_torn(const ReferenceStep& read, const ReferenceTransaction& writer) {
  auto previous = read.values.begin();
  for (const ReferenceStep& write : writer.steps) {
    if (!write.is_write || write.key != read.key) continue;
    const auto found = std::ranges::find(read.values, write.values[0]);
    if (found < previous) return true;
    previous = found;
  }
  return false;
}

// Whether the writers have an order for every choice of one read from each of the groups.
bool fits_every_choice(const CommitOrder& writers,
                       std::span<const std::vector<ReferenceStep>> reads,
                       ReferenceTransaction chosen, unsigned axioms) {
  if (reads.empty()) {
    return any_order(writers, [&](CommitOrder order) {
      order.push_back(&chosen);
      return ReferenceExecution(order, true, axioms).is_allowed();
    });
  }
  return std::ranges::all_of(reads.front(), [&](const ReferenceStep& read) {
    ReferenceTransaction more = chosen;
    more.steps.push_back(read);
    return fits_every_choice(writers, reads.subspan(1), std::move(more), axioms);
  });
}

// Adya's PL-1: only the writes of acknowledged transactions need an order. Reads may show writes
// that never took effect, and so may contradict each other, but each read of a list shows the order
// of the acknowledged appends in it.
bool is_read_uncommitted(std::vector<ReferenceTransaction> all, bool are_lists, unsigned axioms) {
  std::map<std::int64_t, std::vector<ReferenceStep>> reads_by_key;
  for (ReferenceTransaction& reader : all) {
    for (const ReferenceStep& read : reader.steps) {
      if (!was_written(read, all)) return false;
      if (!read.is_write && are_lists) reads_by_key[read.key].push_back(read);
    }
    std::erase_if(reader.steps, [](const ReferenceStep& step) { return !step.is_write; });
  }
  CommitOrder writers;
  for (const ReferenceTransaction& writer : all) {
    const Outcome outcome = writer.operation->outcome;
    if (outcome == Outcome::ok) writers.push_back(&writer);
    for (auto& [key, reads] : reads_by_key) {
      for (ReferenceStep& read : reads) {
        if (outcome != Outcome::fail && is_torn(read, writer)) return false;
        for (const ReferenceStep& write : writer.steps) {
          if (outcome != Outcome::ok && write.key == key) std::erase(read.values, write.values[0]);
        }
      }
    }
  }
  std::vector<std::vector<ReferenceStep>> reads;
  for (auto& [key, of_key] : reads_by_key) reads.push_back(std::move(of_key));
  Operation last;  // of no session, and concurrent with everything
  last.process = last.invoked_at = -1;
  return fits_every_choice(writers, reads, {&last, {}}, axioms);
}

}  // namespace

bool could_be(IsolationLevel level, std::span<const Operation> operations) {
  std::vector<ReferenceTransaction> all;
  bool are_lists = false;
  for (const Operation& operation : operations) {
    all.push_back(reference_transaction(operation));
    const bool is_ok = operation.outcome == Outcome::ok;
    for (const Value& step : (is_ok ? operation.output : operation.input).as_list()) {
      are_lists = are_lists || step.as_list()[0] == Value("append") || step.as_list()[2].is_list();
    }
  }
  const unsigned axioms = axioms_of(level);
  if ((axioms & committed_reads) == 0) return is_read_uncommitted(all, are_lists, axioms);
  CommitOrder acknowledged, unknown;
  for (const ReferenceTransaction& one : all) {
    if (one.operation->outcome == Outcome::ok) acknowledged.push_back(&one);
    if (one.operation->outcome == Outcome::info) unknown.push_back(&one);
  }
  for (std::size_t chosen = 0; chosen < std::size_t{1} << unknown.size(); ++chosen) {
    CommitOrder members = acknowledged;
    for (std::size_t i = 0; i < unknown.size(); ++i) {
      if ((chosen >> i & 1U) != 0) members.push_back(unknown[i]);
    }
    const bool exists = (axioms & single_reader) != 0
                            ? is_update_serializable(members, are_lists, axioms)
                            : has_execution(members, are_lists, axioms);
    if (exists) return true;
  }
  return false;
}

}  // namespace faultrig::testing
