// Moves the values of scanned events into a CompactHistory. A transaction becomes steps, which its
// completion fills in, and the reads of a list share their common prefix.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/history/compact/compact_history.hpp"

namespace faultrig {

// Copies values from the table of the current piece into the history's. The `add` methods take a
// cell of the piece and return a cell of the history.
class EventValues {
 public:
  explicit EventValues(CompactHistory& history) : history_(history) {}

  // Switches to the table of the next piece, which must stay alive until the next call.
  void start_piece(const CompactValues& values);

  // Copies a value from the current piece of the file into the history, and returns its cell there.
  ValueCell add(ValueCell cell) { return cell.is_list() ? add_list(cell) : add_constant(cell); }
  // Copies the value of an invocation into the history, and returns its cell there. A transaction
  // is stored as micro-operations in the history's `steps`.
  ValueCell add_input(ValueCell cell);
  // Copies the value of a completion, sharing storage with `input`, a cell of the history.
  ValueCell add_output(ValueCell cell, ValueCell input);
  // Returns true if `cell`, of the piece, certainly equals `known`, a cell of the history.
  bool repeats(ValueCell cell, ValueCell known) const {
    return cell.is_list() ? repeats_list(cell, known) : add_constant(cell) == known;
  }

 private:
  // Returns the history's cell for a non-list value of the current piece. It adds nothing, since
  // `start_piece` has already copied all constants.
  ValueCell add_constant(ValueCell cell) const {
    return cell.is_small_integer() ? cell : constants_[cell.index()];
  }
  ValueCell add_list(ValueCell list);
  // Returns true if the list `cell`, of the current piece, certainly equals `known`, a cell of the
  // history.
  bool repeats_list(ValueCell cell, ValueCell known) const;
  // Returns whether there are steps, and each is a read of nil or a write or append of a scalar.
  bool is_request(std::span<const ValueCell> steps) const;
  // Returns whether a completion's micro-operations repeat those of `request`, with a scalar or a
  // list of scalars as the result of each read.
  bool matches_request(std::span<const ValueCell> steps,
                       std::span<const CompactStep> request) const;
  // Stores a read's result in `step`; a list is stored as a prefix of a shared list.
  void add_read(CompactStep& step, ValueCell read);

  CompactHistory& history_;
  const CompactValues* piece_ = nullptr;
  std::vector<ValueCell> constants_;  // for each constant of the piece, its cell in the history
  std::vector<ValueCell> items_;      // a stack of the items of the unfinished lists
  CellNumbers list_keys_;
  std::vector<std::uint32_t> list_of_key_;  // for each key, the index of its latest shared list
};

}  // namespace faultrig
