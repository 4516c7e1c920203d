// Compares the rows that `faultrig try` reads with the requests that it has sent, to find a query
// that repeats or skips some, or returns their IDs.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/event.hpp"
#include "checkers/history/history.hpp"

namespace faultrig {

class RowComparison {
 public:
  // Takes each invocation and completion of `add` and `read`.
  void on_event(const Event& event);
  // Returns advice if the last read shows a request more often than it was sent, and otherwise "".
  std::string repeated_row() const;
  // Returns advice if the last read lacks the first accepted request, and otherwise "".
  std::string skipped_row() const;
  // Returns advice if the reads seem to list row IDs, and otherwise "".
  std::string row_ids() const;
  // Returns whether more reads are worth a short wait, because the first request is missing or too
  // few rows have appeared to tell them from IDs.
  bool should_wait(Time now) const;

 private:
  std::map<Value, int> times_sent_;
  std::optional<Value> first_accepted_;
  std::vector<Value> last_read_;
  std::vector<Operation> operations_;   // the adds that were sent, and the reads that succeeded
  std::optional<Time> few_rows_since_;  // while only the first few requests have been read
  std::optional<Time> skipped_since_;   // when reads began to show only later requests
};

}  // namespace faultrig
