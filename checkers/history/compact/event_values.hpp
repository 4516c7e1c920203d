// Moves the values of scanned events into a CompactHistory. A transaction becomes steps, which its
// completion fills in, and the reads of a list share their common prefix.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/history/compact/compact_history.hpp"

namespace faultrig {

// Takes cells of the current piece, and returns cells of the history.
class EventValues {
 public:
  explicit EventValues(CompactHistory& history) : history_(history) {}

  // The table must live until the next call.
  void start_piece(const CompactValues& values);

  ValueCell add(ValueCell cell) { return cell.is_list() ? add_list(cell) : add_constant(cell); }
  // The value of an invocation.
  ValueCell add_input(ValueCell cell);
  // The value of a completion, which shares what it can with `input`, a cell of the history.
  ValueCell add_output(ValueCell cell, ValueCell input);
  // Whether a cell of the piece certainly equals one of the history.
  bool repeats(ValueCell cell, ValueCell known) const {
    return cell.is_list() ? repeats_list(cell, known) : add_constant(cell) == known;
  }

 private:
  ValueCell add_constant(ValueCell cell) const {
    return cell.is_small_integer() ? cell : constants_[cell.place()];
  }
  ValueCell add_list(ValueCell list);
  bool repeats_list(ValueCell cell, ValueCell known) const;
  bool is_request(std::span<const ValueCell> steps) const;
  bool answers(std::span<const ValueCell> steps, std::span<const CompactStep> request) const;
  void add_read(CompactStep& step, ValueCell read);

  CompactHistory& history_;
  const CompactValues* piece_ = nullptr;
  std::vector<ValueCell> constants_;  // for each constant of the piece, its cell in the history
  std::vector<ValueCell> items_;      // of the lists that are being added, one after the other
  CellNumbers list_keys_;
  std::vector<std::uint32_t> list_of_key_;  // the index of its latest shared list
};

}  // namespace faultrig
