#include "tests/checkers/transactions/definitions_support.hpp"

#include <algorithm>
#include <functional>
#include <stdexcept>
#include <utility>

#include "tests/checkers/transactions/executions_support.hpp"

namespace faultrig::testing {
namespace {

using namespace executions;

bool must_see(const Transaction& before, const Transaction& after, const CycleLimits& limits) {
  if (limits.has_sessions && before.process == after.process && before.from < after.from)
    return true;
  return limits.has_real_time && before.to < after.from;
}

bool share_a_key(const Transaction& a, const Transaction& b) {
  return std::any_of(a.steps.begin(), a.steps.end(),
                     [&](const Step& step) { return step.is_write && b.writes(step.key); });
}

// The relations that each level allows, beside that only earlier transactions are seen.
bool allows(IsolationLevel level, const std::vector<Transaction>& all, const Order& order,
            const Sees& sees) {
  const CycleLimits limits = limits_of(level);
  const bool is_prefix = level == IsolationLevel::prefix || limits.rule == CycleRule::apart;
  const bool is_parallel = level == IsolationLevel::parallel_snapshot_isolation;
  const bool is_transitive = is_parallel || limits.rule == CycleRule::causal;
  for (std::size_t b = 0; b < order.size(); ++b) {
    for (std::size_t a = 0; a < order.size(); ++a) {
      const std::size_t one = order[a], other = order[b];
      if (a != b && must_see(all[one], all[other], limits) && !sees[other][one]) return false;
      if (a >= b) continue;
      const bool has_no_conflicts = limits.rule == CycleRule::apart || is_parallel;
      if (has_no_conflicts && share_a_key(all[one], all[other]) && !sees[other][one]) return false;
      for (std::size_t c = b + 1; c < order.size(); ++c) {
        const std::size_t last = order[c];
        if (!sees[last][other]) continue;
        if (is_prefix && !sees[last][one]) return false;
        if (is_transitive && sees[other][one] && !sees[last][one]) return false;
      }
    }
  }
  return true;
}

bool any_relation(const Order& order, const std::function<bool(const Sees&)>& accepts) {
  std::vector<std::pair<std::size_t, std::size_t>> pairs;
  for (std::size_t b = 0; b < order.size(); ++b) {
    for (std::size_t a = 0; a < b; ++a) pairs.emplace_back(order[a], order[b]);
  }
  for (std::size_t chosen = 0; chosen < std::size_t{1} << pairs.size(); ++chosen) {
    Sees sees;
    for (std::size_t i = 0; i < pairs.size(); ++i) {
      if ((chosen >> i & 1) != 0) sees[pairs[i].second].add(pairs[i].first);
    }
    if (accepts(sees)) return true;
  }
  return false;
}

Sees sees_all_before(const Order& order) {
  Sees sees;
  for (std::size_t b = 0; b < order.size(); ++b) {
    for (std::size_t a = 0; a < b; ++a) sees[order[b]].add(order[a]);
  }
  return sees;
}

bool keeps_order(const std::vector<Transaction>& all, const Order& order,
                 const CycleLimits& limits) {
  for (std::size_t b = 0; b < order.size(); ++b) {
    for (std::size_t a = 0; a < b; ++a) {
      if (must_see(all[order[b]], all[order[a]], limits)) return false;
    }
  }
  return true;
}

bool begins_with_init(const std::vector<Transaction>& all, const Order& order) {
  for (std::size_t b = 0; b < order.size(); ++b) {
    for (std::size_t a = 0; a < b && all[order[b]].is_init; ++a) {
      if (share_a_key(all[order[b]], all[order[a]])) return false;
    }
  }
  return true;
}

// Cursor stability: nobody wrote a key between a read of it and the write that follows.
bool changes_what_it_read(const std::vector<Transaction>& all, const Order& order,
                          const Execution& execution) {
  for (const std::size_t reader : order) {
    if (!all[reader].is_told) continue;
    std::map<std::int64_t, std::vector<std::size_t>> read;  // how many versions
    for (const Step& step : all[reader].steps) {
      if (!step.is_write) {
        read[step.key].push_back(static_cast<std::size_t>(execution.count_shown(step)));
        continue;
      }
      const auto& versions = execution.versions(step.key);
      for (std::size_t i : read[step.key]) {
        for (; i < versions.size() && versions[i].value != step.value; ++i) {
          if (versions[i].by != reader) return false;
        }
      }
    }
  }
  return true;
}

// Levels at which each read may see something else: `first` and `second` are how many versions two
// reads show.
bool explains_single_reads(IsolationLevel level, const std::vector<Transaction>& all,
                           const Order& order, const Execution& execution, bool are_lists) {
  const bool is_committed = level != IsolationLevel::read_uncommitted;
  const bool is_atomic = is_view(level) && !is_monotonic_view(level);
  for (const std::size_t reader : order) {
    if (!all[reader].is_told) continue;
    struct Seen {
      std::int64_t key;
      std::size_t count;
      bool is_own;
    };
    std::vector<Seen> reads;
    std::map<std::int64_t, std::size_t> own;
    std::map<std::int64_t, std::size_t> expected;  // how long a list is that was read before
    for (const Step& step : all[reader].steps) {
      const auto& versions = execution.versions(step.key);
      if (step.is_write) {
        if (expected.contains(step.key)) ++expected[step.key];
        for (std::size_t i = 0; i < versions.size(); ++i) {
          if (versions[i].value == step.value) own[step.key] = i + 1;
        }
        continue;
      }
      const int shown = execution.count_shown(step);
      if (shown < 0) return false;
      const auto count = static_cast<std::size_t>(shown);
      const bool is_own = own.contains(step.key);
      const bool is_as_long = expected.try_emplace(step.key, count).first->second == count;
      if (are_lists && is_atomic && !is_as_long) return false;
      reads.push_back({step.key, count, is_own});
      if (!is_committed) continue;
      if (is_own && count == own[step.key]) continue;
      if (is_own && is_atomic) return false;
      if (count == 0) continue;
      const std::size_t writer = versions[count - 1].by;
      if (writer == reader && is_own && count < own[step.key]) continue;
      const bool is_last = count == versions.size() || versions[count].by != writer;
      if (writer == reader || !is_last || execution.place(writer) > execution.place(reader))
        return false;
    }
    if (!is_view(level)) continue;
    for (const Seen& read : reads) {
      const auto& versions = execution.versions(read.key);
      for (std::size_t v = read.count; v < versions.size() && !read.is_own; ++v) {
        const Transaction& writer = all[versions[v].by];
        const bool was_before =
            writer.process == all[reader].process && writer.from < all[reader].from;
        if (was_before && level == IsolationLevel::strong_session_read_atomic) return false;
      }
    }
    for (std::size_t i = 0; i < reads.size(); ++i) {
      if (reads[i].is_own || reads[i].count == 0) continue;
      const std::size_t seen = execution.versions(reads[i].key)[reads[i].count - 1].by;
      for (std::size_t j = 0; j < reads.size(); ++j) {
        if (reads[j].is_own || (!is_atomic && j < i)) continue;
        const auto& versions = execution.versions(reads[j].key);
        for (std::size_t v = reads[j].count; v < versions.size(); ++v) {
          if (versions[v].by == seen) return false;
        }
      }
    }
  }
  return true;
}

bool any_order(std::vector<std::size_t> members, const std::function<bool(const Order&)>& accepts) {
  std::sort(members.begin(), members.end());
  do {
    if (accepts(members)) return true;
  } while (std::next_permutation(members.begin(), members.end()));
  return false;
}

// Adya's PL-3U: one order of all versions, and every transaction that only reads fits into an order
// of those that write.
bool is_update_serializable(const std::vector<Transaction>& all, const Order& members,
                            bool are_lists) {
  std::vector<std::size_t> updates, readers;
  for (const std::size_t i : members) (all[i].writes() ? updates : readers).push_back(i);
  const auto explains_all = [&](const Order& order) {
    return Execution(all, order, are_lists).explains(sees_all_before(order));
  };
  const auto same_versions = [&](const Order& a, const Order& b) {
    const Execution one(all, a, are_lists), other(all, b, are_lists);
    for (std::int64_t key = 0; key < 8; ++key) {
      const auto& x = one.versions(key);
      const auto& y = other.versions(key);
      const bool is_same =
          std::equal(x.begin(), x.end(), y.begin(), y.end(),
                     [](const Written& p, const Written& q) { return p.value == q.value; });
      if (!is_same) return false;
    }
    return true;
  };
  return any_order(updates, [&](const Order& versions) {
    if (!begins_with_init(all, versions) || !explains_all(versions)) return false;
    return std::all_of(readers.begin(), readers.end(), [&](std::size_t reader) {
      std::vector<std::size_t> with_reader = updates;
      with_reader.push_back(reader);
      return any_order(with_reader, [&](const Order& order) {
        return same_versions(versions, order) && explains_all(order);
      });
    });
  });
}

bool could_be_of(IsolationLevel level, const std::vector<Transaction>& all, const Order& members,
                 bool are_lists) {
  const CycleLimits limits = limits_of(level);
  if (limits.rule == CycleRule::updates) return is_update_serializable(all, members, are_lists);
  return any_order(members, [&](const Order& order) {
    if (!begins_with_init(all, order)) return false;
    const Execution execution(all, order, are_lists);
    switch (limits.rule) {
      case CycleRule::any:
      case CycleRule::items:
        return keeps_order(all, order, limits) && execution.explains(sees_all_before(order));
      case CycleRule::writes:
      case CycleRule::dependencies:
      case CycleRule::own:
        return keeps_order(all, order, limits) &&
               explains_single_reads(level, all, order, execution, are_lists);
      case CycleRule::changes:
        return keeps_order(all, order, limits) &&
               explains_single_reads(level, all, order, execution, are_lists) &&
               changes_what_it_read(all, order, execution);
      default:
        return any_relation(order, [&](const Sees& sees) {
          return allows(level, all, order, sees) && execution.explains(sees);
        });
    }
  });
}

// Adya's PL-1: dirty reads show what unknown transactions wrote, whether these took effect or not.
// So only the others have an order, into which reads fit that are left without the rest. A list
// never shows an append of an unknown transaction without that transaction's earlier ones.
bool is_read_uncommitted(std::vector<Transaction> all, const Order& told, bool are_lists,
                         const CycleLimits& limits) {
  std::map<std::pair<std::int64_t, Value>, const Step*> before;  // of what is unknown, by version
  std::map<std::pair<std::int64_t, Value>, bool> is_unknown;
  const std::vector<Transaction> whole = all;
  for (const Transaction& writer : whole) {
    if (writer.is_told) continue;
    std::map<std::int64_t, const Step*> last;
    for (const Step& step : writer.steps) {
      if (!step.is_write) continue;
      is_unknown[{step.key, step.value}] = true;
      before[{step.key, step.value}] = std::exchange(last[step.key], &step);
    }
  }
  for (const std::size_t reader : told) {
    std::vector<Step>& steps = all[reader].steps;
    for (Step& step : steps) {
      if (step.is_write || !step.value.is_list()) continue;
      Value::List kept;
      const Value::List& list = step.value.as_list();
      for (auto value = list.begin(); value != list.end(); ++value) {
        if (!is_unknown[{step.key, *value}]) {
          kept.push_back(*value);
          continue;
        }
        const Step* first = before[{step.key, *value}];
        if (first != nullptr && std::find(list.begin(), value, first->value) == value) return false;
      }
      step.value = Value(std::move(kept));
    }
    std::erase_if(steps, [&](const Step& step) {
      return !step.is_write && !step.value.is_list() && is_unknown[{step.key, step.value}];
    });
  }
  return any_order(told, [&](const Order& order) {
    const Execution execution(all, order, are_lists);
    return begins_with_init(all, order) && keeps_order(all, order, limits) &&
           explains_single_reads(IsolationLevel::read_uncommitted, all, order, execution,
                                 are_lists);
  });
}

}  // namespace

bool could_be(IsolationLevel level, std::span<const Operation> operations) {
  std::vector<Transaction> all;
  std::vector<std::size_t> told, unknown;
  bool are_lists = false;
  for (const Operation& operation : operations) {
    if (operation.outcome == Outcome::fail) continue;
    (operation.outcome == Outcome::ok ? told : unknown).push_back(all.size());
    all.push_back(transaction_of(operation));
    if (all.size() > most_transactions) throw std::length_error("too many for brute force");
    for (const Value& step : operation.input.as_list()) {
      are_lists = are_lists || step.as_list()[0] == Value("append");
    }
    for (const Step& step : all.back().steps) are_lists = are_lists || step.value.is_list();
  }
  if (limits_of(level).rule == CycleRule::writes) {
    return is_read_uncommitted(std::move(all), told, are_lists, limits_of(level));
  }
  if (level == IsolationLevel::update_atomic) {
    return could_be(IsolationLevel::read_atomic, operations) &&
           could_be(IsolationLevel::cursor_stability, operations);
  }
  // An unknown transaction took effect or did not.
  for (std::size_t chosen = 0; chosen < std::size_t{1} << unknown.size(); ++chosen) {
    Order members = told;
    for (std::size_t i = 0; i < unknown.size(); ++i) {
      if ((chosen >> i & 1) != 0) members.push_back(unknown[i]);
    }
    if (could_be_of(level, all, members, are_lists)) return true;
  }
  return false;
}

}  // namespace faultrig::testing
