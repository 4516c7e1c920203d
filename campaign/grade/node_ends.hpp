// How the programs of students ended though no fault ended them.
#pragma once

#include <set>
#include <string>

#include "harness/run/run_record.hpp"

namespace faultrig {

struct NodeEnds {
  bool any = false;  // also where a node could not be started
  std::set<EndCause> causes;
  // What the machine said that did not confine the programs; empty when it did.
  std::string refusal;
  std::string first;  // in words: "n1 exited unexpectedly: ..."; may be empty
  std::string kind;   // of that one: "panic", "deadlock", "busy loop", "out of memory" ... or empty
};

NodeEnds ends_of_nodes(const RunRecord& record);

// What the confining program says in the name of the machine, in what programs printed; empty when
// it says nothing.
std::string refusal_of_machine(const std::string& output);

}  // namespace faultrig
