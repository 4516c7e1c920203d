// Registers with more operations than fit into memory as a History: the lines of a history of ours
// (checkers/history/jsonl.hpp) are read in pieces, and of each operation only what the procedures
// for registers need is kept, 32 bytes in place of 248 and the text.
//
// That is enough for a verdict and too little for a story. So this answers only where all is plain:
// a history that keeps its contract, reads, writes and cas of single values, each kind with a
// success, some answer that shows a write, and keys that are decided quickly. All else is left to
// the usual reader and checker, who alone know what is an error and how to say so; this one is
// never of another opinion (tests/checkers/linearizability/long_registers_test.cpp).
//
// Cost: one pass over the text, and that of the registers (decision.hpp).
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

struct LongRegisters {
  struct Register {
    Value key;  // nil where the history has none
    ModelState initial = 0;
    std::vector<RegisterOperation> operations;
  };
  std::string model;
  std::size_t operations = 0;  // all, also those that failed
  std::vector<Register> registers;
};

// Fills the room with the next bytes of a text and says how many there were: 0 at its end, nothing
// when it cannot be read.
using ReadPiece = std::function<std::optional<std::size_t>(std::span<char> room)>;

// Nothing where it is left to others; so it is for other models than register and cas-register.
// Throws ReadingTooLong.
std::optional<LongRegisters> read_long_registers(const ReadPiece& read, std::string_view model,
                                                 const Value& initial);

// Valid, or invalid without evidence. Nothing where some key is hard and none is refuted.
std::optional<Verdict> check_long_registers(const LongRegisters& history, const CheckBudget& budget,
                                            const std::stop_token& stop);

}  // namespace faultrig
