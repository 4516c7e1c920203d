#include "checkers/transactions/isolation.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace faultrig {
namespace {

using enum IsolationLevel;

struct Level {
  IsolationLevel level;
  std::string_view name;
  std::vector<IsolationLevel> contains;  // directly
  ForbiddenCycles limits;
};

const std::vector<Level>& level_table() {
  static const std::vector<Level> table = {
      {read_uncommitted, "read-uncommitted", {}, {CycleRule::writes, false, false}},
      {read_committed,
       "read-committed",
       {read_uncommitted},
       {CycleRule::dependencies, false, false}},
      {cursor_stability, "cursor-stability", {read_committed}, {CycleRule::changes, false, false}},
      {monotonic_atomic_view,
       "monotonic-atomic-view",
       {read_committed},
       {CycleRule::dependencies, false, false}},
      {read_atomic,
       "read-atomic",
       {monotonic_atomic_view},
       {CycleRule::dependencies, false, false}},
      {update_atomic,
       "update-atomic",
       {read_atomic, cursor_stability},
       {CycleRule::changes, false, false}},
      {causal_cerone, "causal-cerone", {read_atomic}, {CycleRule::causal, false, false}},
      {parallel_snapshot_isolation,
       "parallel-snapshot-isolation",
       {update_atomic, causal_cerone},
       {CycleRule::single_rw, false, false}},
      {prefix, "prefix", {causal_cerone}, {CycleRule::after_read, false, false}},
      {snapshot_isolation,
       "snapshot-isolation",
       {parallel_snapshot_isolation, prefix},
       {CycleRule::nonadjacent_rw, false, false}},
      {update_serializable,
       "update-serializable",
       {parallel_snapshot_isolation},
       {CycleRule::updates, false, false}},
      {repeatable_read, "repeatable-read", {update_atomic}, {CycleRule::items, false, false}},
      {serializable,
       "serializable",
       {snapshot_isolation, update_serializable, repeatable_read},
       {CycleRule::any, false, false}},
      {strong_session_read_uncommitted,
       "strong-session-read-uncommitted",
       {read_uncommitted},
       {CycleRule::writes, true, false}},
      {strong_session_read_committed,
       "strong-session-read-committed",
       {read_committed, strong_session_read_uncommitted},
       {CycleRule::dependencies, true, false}},
      {strong_session_monotonic_atomic_view,
       "strong-session-monotonic-atomic-view",
       {monotonic_atomic_view, strong_session_read_committed},
       {CycleRule::dependencies, true, false}},
      {strong_session_read_atomic,
       "strong-session-read-atomic",
       {read_atomic, strong_session_monotonic_atomic_view},
       {CycleRule::own, true, false}},
      {causal,
       "causal",
       {strong_session_read_atomic, causal_cerone},
       {CycleRule::causal, true, false}},
      {strong_session_snapshot_isolation,
       "strong-session-snapshot-isolation",
       {snapshot_isolation, causal},
       {CycleRule::nonadjacent_rw, true, false}},
      {strong_session_serializable,
       "strong-session-serializable",
       {serializable, strong_session_snapshot_isolation},
       {CycleRule::any, true, false}},
      {strong_read_uncommitted,
       "strong-read-uncommitted",
       {strong_session_read_uncommitted},
       {CycleRule::writes, true, true}},
      {strong_read_committed,
       "strong-read-committed",
       {strong_session_read_committed, strong_read_uncommitted},
       {CycleRule::dependencies, true, true}},
      {strong_snapshot_isolation,
       "strong-snapshot-isolation",
       {strong_session_snapshot_isolation, strong_read_committed},
       {CycleRule::nonadjacent_rw, true, true}},
      {strict_serializable,
       "strict-serializable",
       {strong_session_serializable, strong_snapshot_isolation},
       {CycleRule::any, true, true}},
  };
  return table;
}

constexpr std::array<std::pair<std::string_view, IsolationLevel>, 8> other_names = {{
    {"strong-serializable", strict_serializable},
    {"linearizable", strict_serializable},
    {"sequential", strong_session_serializable},
    {"conflict-serializable", serializable},
    {"consistent-view", parallel_snapshot_isolation},
    {"forward-consistent-view", parallel_snapshot_isolation},
    {"monotonic-view", monotonic_atomic_view},
    {"monotonic-snapshot-read", monotonic_atomic_view},
}};

const Level& row_of(IsolationLevel level) {
  static const std::vector<Level> by_number = [] {
    std::vector<Level> rows = level_table();
    std::ranges::sort(rows, {}, &Level::level);
    return rows;
  }();
  return by_number[static_cast<std::size_t>(level)];
}

}  // namespace

const std::vector<IsolationLevel>& isolation_levels() {
  static const std::vector<IsolationLevel> levels = [] {
    std::vector<IsolationLevel> all;
    for (const Level& row : level_table()) all.push_back(row.level);
    return all;
  }();
  return levels;
}

std::string_view to_string(IsolationLevel level) { return row_of(level).name; }

std::optional<IsolationLevel> isolation_from(std::string_view name) {
  for (const Level& row : level_table()) {
    if (row.name == name) return row.level;
  }
  for (const auto& [other, level] : other_names) {
    if (other == name) return level;
  }
  return std::nullopt;
}

std::vector<std::string> isolation_names() {
  std::vector<std::string> names;
  for (const Level& row : level_table()) names.emplace_back(row.name);
  for (const auto& [other, level] : other_names) names.emplace_back(other);
  return names;
}

bool implies(IsolationLevel stronger, IsolationLevel weaker) {
  if (stronger == weaker) return true;
  const std::vector<IsolationLevel>& contained = row_of(stronger).contains;
  return std::any_of(contained.begin(), contained.end(),
                     [&](IsolationLevel level) { return implies(level, weaker); });
}

ForbiddenCycles forbidden_cycles_of(IsolationLevel level) { return row_of(level).limits; }

}  // namespace faultrig
