// Tells a system that a node joins or leaves it, from the machine of that node: by a command, or by
// a request to the other nodes, one JSON object a line. It is said again until the system has
// agreed, as administrators do; so the command has to succeed, too, where the change was made
// already.
//
// `faultrig_agent members ORDER` does it on every backend, beside the programs of the node. It ends
// with 0 once the system has agreed; the last line that it prints is the answer.
//
// An operator's action, and a change that is meant for one particular node, are sent the same way,
// but only once.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig::live {

// After this time SIGALRM ends a single attempt.
inline constexpr std::chrono::seconds single_attempt_timeout{10};

struct MemberOrderThere {
  std::string folder;  // the node's data
  // The node joins as another, empty one: its data are deleted, and these files beside them.
  bool is_new = false;
  std::vector<std::string> marks;
  std::vector<std::string> command;  // empty: by request
  Value request;
  struct Peer {
    std::string name, ip;
    int port = 0;
  };
  std::vector<Peer> peers;  // who is asked
  bool is_single_attempt = false;
};

// As an argument of a program, and back; throws JsonError for what is none.
std::string to_text(const MemberOrderThere& order);
MemberOrderThere member_order_from(std::string_view text);

// Returns true when the system has agreed, and false if a single attempt has failed. Throws
// EnvironmentError for a command that cannot be run.
bool tell_system(const MemberOrderThere& order);

}  // namespace faultrig::live
