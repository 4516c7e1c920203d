// Tells the tested system that a node joins or leaves it. This runs on that node's host, as a
// command or as a request to the other nodes (one JSON object per line). It retries until the
// system accepts, as an administrator would, so the command must also succeed if the change has
// already been made.
//
// On every backend, `faultrig_agent members ORDER` does this beside the node's programs. It exits
// with 0 once the system has accepted, and its last line of output is the system's response.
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

// The ORDER of `faultrig_agent members`: how to announce one change.
struct MemberOrderThere {
  std::string folder;  // the node's data folder
  // The node joins as a new, empty member, so its data and the marker files in `marks` are deleted.
  bool is_new = false;
  std::vector<std::string> marks;
  std::vector<std::string> command;  // if empty, `request` is sent instead
  Value request;
  struct Peer {
    std::string name, ip;
    int port = 0;
  };
  std::vector<Peer> peers;  // the nodes to send `request` to
  bool is_single_attempt = false;
};

// These convert an order to a command-line argument and back. Malformed text causes a JsonError.
std::string to_text(const MemberOrderThere& order);
MemberOrderThere member_order_from(std::string_view text);

// Executes the order. Returns true once the system has accepted it, and false if a single attempt
// has failed. Throws EnvironmentError for a command that cannot be run.
bool tell_system(const MemberOrderThere& order);

}  // namespace faultrig::live
