// What a program in any language and the runner say to each other when the program is a node: the
// inputs and effects of harness/node/node.hpp, one JSON object a line.
//
// To the program, a message of the Maelstrom protocol, a timer that fired or a write that is
// durable, each with the number of the step and what the node's clocks show (nanoseconds):
//   {"src":"c1","dest":"n1","body":{...},"step":7,"now":..., "wall":...}
//   {"timer":2,"step":8,...}   {"written":5,"step":9,...}
// The first line of every life is `init`, which has what the node is to know (`stepped`).
//
// From the program its effects, each a line, and then {"done":7}:
//   {"src":"n1","dest":"n2","body":{...}}   {"timer":2,"after":50000000}   {"cancel":2}
//   {"append":"log","text":"...","id":5,"sync":true}   {"replace":"state","text":"...","id":6}
//   {"event":"raft.become_leader","fields":{"term":4}}
//
// Pure. The envelope is that of Maelstrom's doc/protocol.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <variant>

#include "harness/node/end_cause.hpp"
#include "harness/node/host_wire.hpp"
#include "harness/node/node.hpp"
#include "harness/node/simulated_target.hpp"

namespace faultrig::live {

// The number of `init`, which is sent in the name of the runner.
inline constexpr std::int64_t init_number = 1;

// With its newline. `settings` is what only `init` says. The kit for Go finds the fields by their
// order, so it stays: what happened, then step, now and wall.
std::string to_program(std::uint64_t step, const Clocks& clocks, const Input& input,
                       const NodeSettings& settings);

// The step whose effects are complete.
struct StepDone {
  std::uint64_t step = 0;
};
// The answer to `init`.
struct Introduction {
  bool is_stepped = false;
};
using ProgramLine = std::variant<Effect, StepDone, Introduction>;

// The program said what is no part of the protocol; what() names it and says what to do.
struct ProtocolBreach : NodeFailure {
  using NodeFailure::NodeFailure;
};

// `line` without its newline, from the node `self`. Throws ProtocolBreach.
ProgramLine from_program(std::string_view line, const NodeName& self);

}  // namespace faultrig::live
