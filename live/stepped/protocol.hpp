// The protocol between faultrig and a stepped node, which is a program in any language. It carries
// the inputs and effects of harness/node/node.hpp, as one JSON object per line.
//
// The program receives a Maelstrom message, a timer that has fired or a write that is now durable,
// each with the step's number and the node's clock readings in nanoseconds:
//   {"src":"c1","dest":"n1","body":{...},"step":7,"now":..., "wall":...}
//   {"timer":2,"step":8,...}   {"written":5,"step":9,...}
// The first line after every start of a node is `init`, with the node's settings in `stepped`.
//
// The program responds with one line for each effect, followed by {"done":7}:
//   {"src":"n1","dest":"n2","body":{...}}   {"timer":2,"after":50000000}   {"cancel":2}
//   {"append":"log","text":"...","id":5,"sync":true}   {"replace":"state","text":"...","id":6}
//   {"event":"raft.become_leader","fields":{"term":4}}
//
// This file does no I/O. The envelope is that of Maelstrom's doc/protocol.md.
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

// The message id of `init`, which faultrig itself sends.
inline constexpr std::int64_t init_message_id = 1;

// Encodes an input as a line, including the newline. Only `init` uses `settings`. The Go kit relies
// on the order of the fields: the event, then step, now and wall.
std::string encode_program_input(std::uint64_t step, const Clocks& clocks, const Input& input,
                                 const NodeSettings& settings);

// Marks the end of a step's effects.
struct StepDone {
  std::uint64_t step = 0;
};
// The answer to `init`.
struct InitResponse {
  bool is_stepped = false;
};
using ProgramLine = std::variant<Effect, StepDone, InitResponse>;

// The program's output violates the protocol. what() shows it and suggests a fix.
struct SteppedProtocolError : NodeFailure {
  using NodeFailure::NodeFailure;
};

// Parses a line, without its newline, that the node `self` has printed. Throws
// `SteppedProtocolError`.
ProgramLine parse_program_line(std::string_view line, const NodeName& self);

}  // namespace faultrig::live
