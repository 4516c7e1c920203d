// Why a node exited by itself, if its backend can tell. Rules and grading use this value, and
// NodeStatus::how has the description for users.
#pragma once

#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

namespace faultrig {

enum class EndCause {
  unknown,
  too_slow,          // it did not respond within its time limit
  endless_forks,     // it kept starting processes
  killed,            // by signal 9, as when it runs out of memory
  differing_answers  // it is not deterministic: the same inputs gave different outputs
};

std::string_view to_string(EndCause cause);  // "too-slow"
// Parses a name from `to_string`. Returns `unknown` for any other text.
EndCause end_cause_called(std::string_view name);

// Thrown by Node::step when the node cannot continue.
struct NodeFailure : std::runtime_error {
  explicit NodeFailure(const std::string& what, EndCause why = EndCause::unknown,
                       std::string printed = {})
      : std::runtime_error(what), cause(why), output(std::move(printed)) {}
  EndCause cause;
  std::string output;  // the end of the program's standard error
};

}  // namespace faultrig
