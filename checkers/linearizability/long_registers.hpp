// Checks register histories that are too long to fit in memory as a History. It reads our own
// format (checkers/history/jsonl.hpp) in chunks, and keeps only what the register algorithms need:
// 32 bytes for each operation instead of 248 plus the text.
//
// That is enough for a verdict but not for an explanation, so it handles only the simple case: a
// well-formed history of reads, writes and cas of scalars, in which each kind of operation succeeds
// at least once, some response shows a write, and the keys are quick to decide. Everything else,
// including all error messages, is left to the usual reader and checker. The two never disagree
// (tests/checkers/linearizability/long_registers_test.cpp).
//
// Cost: one pass over the text, plus that of the register algorithms (decision.hpp).
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/budget.hpp"
#include "checkers/linearizability/register/operation.hpp"
#include "checkers/verdict.hpp"

namespace faultrig {

// A register history in compact form, split by key.
struct LongRegisters {
  struct Register {
    Value key;  // nil if the history has no keys
    ModelState initial = 0;
    std::vector<RegisterOperation> operations;
  };
  std::string model;
  std::size_t operations = 0;  // the total, including failed ones
  std::vector<Register> registers;
};

// Reads the next bytes of the input into a buffer. Returns their number, 0 at the end of the input,
// or nullopt on a read error.
using ReadPiece = std::function<std::optional<std::size_t>(std::span<char> room)>;

// Reads a history. Returns nullopt if the usual reader has to handle it, as for any model other
// than register and cas-register. Throws ReadingTooLong.
std::optional<LongRegisters> read_long_registers(const ReadPiece& read, std::string_view model,
                                                 const Value& initial);

// Returns a valid verdict, or an invalid one without evidence. Returns nullopt if some key is too
// hard to decide and none is invalid.
std::optional<Verdict> check_long_registers(const LongRegisters& history, const CheckBudget& budget,
                                            const std::stop_token& stop);

}  // namespace faultrig
