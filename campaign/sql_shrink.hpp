// Turns an anomaly of a live SQL run into a few statements that show it in a fixed order.
//
// The transactions of a cycle are often not enough: a bug may need a bystander that changes a row
// at the right moment. So the search starts with them and with the concurrent writers of their
// keys, in the order in which the run saw their statements complete. It then tries subsets of the
// writers, and other orders, both near the recorded one and entirely random. Once an order shows
// the anomaly, it removes transactions and steps and simplifies the SQL while the anomaly remains.
// Each execution of an order is called a play, and is checked by the checker that found the
// anomaly.
//
// Cost: a few hundred plays, each of a few dozen statements.
#pragma once

#include <optional>
#include <span>

#include "checkers/evidence.hpp"
#include "checkers/transactions/isolation.hpp"
#include "harness/sql_schedule.hpp"
#include "harness/transcript.hpp"
#include "reports/sql_script.hpp"
#include "runner/interruption.hpp"

namespace faultrig {

struct SqlShrinkInput {
  std::span<const Operation> operations;  // the run's history
  const Transcript& transcript;
  const NotIsolated::Anomaly& anomaly;
  IsolationLevel level;  // the level that the run was checked against
};

struct SqlShrinkResult {
  std::optional<SqlReproduction> found;  // nothing if no order showed the anomaly
  int plays = 0;                         // how many orders of statements were executed
  int blocked = 0;                       // how many of them were ended or changed by a lock
};

// Searches for a minimal sequence of statements that shows the anomaly; `play` executes each
// candidate. After a cancellation it returns the smallest reproduction so far.
SqlShrinkResult shrink_sql(const SqlShrinkInput& input, const SqlReplayFunction& play,
                           const Cancellation& cancellation);

}  // namespace faultrig
