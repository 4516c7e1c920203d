// Chooses the node to which each client sends its requests.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/client.hpp"

namespace faultrig {

// Chooses the node that each client asks in a system whose followers refuse requests.
//
// In the main phase a client follows the leader that a refusal names. It returns to its own node
// after a few operations, or as soon as the leader fails it, so that followers and deposed leaders
// still get reads that could be stale. No request is sent twice: only later operations move.
//
// In the final phase every client starts at its own node, because some checks need a read from
// each. A refused client moves only if the run has shown that followers never serve that class of
// request (reads or writes). It then goes to the named leader, or else to the node that served
// last.
//
// Cost: a few comparisons for each operation.

enum class Routing { own_node, follow_hints, final_reads };

class LeaderRouting {
 public:
  // A client sends this many operations to the leader between two visits to its own node.
  static constexpr int operations_between_visits = 9;

  // All clients start at their own nodes again.
  void set_mode(Routing mode);
  // The node for the worker's next operation; empty for its own node.
  std::string take_detour(WorkerId worker);
  // `hint` is the node that the reply named as the leader, or empty.
  void note(const Invocation& invocation, const Completion& completion, bool is_read,
            const std::string& hint);

 private:
  struct Detour {
    std::string node;
    int operations = 0;
  };
  // How the nodes answered while another node had been the last to serve a request.
  struct FollowerAnswers {
    std::int64_t served = 0, refused = 0;
    bool only_leader_serves() const;
  };

  Routing mode_ = Routing::follow_hints;
  std::map<WorkerId, Detour> detours_;
  std::string last_server_;
  std::array<FollowerAnswers, 2> followers_;  // to writes, to reads
};

// The node to which a client sends its requests, unless a leader hint leads it elsewhere.

// Clients take the nodes in turn. One whose node is left out takes the next that is not.
inline const std::string& own_node(int worker, const std::vector<std::string>& nodes,
                                   const std::set<std::string>& left_out) {
  std::size_t index = static_cast<std::size_t>(worker) % nodes.size();
  for (std::size_t tries = 1; tries < nodes.size() && left_out.contains(nodes[index]); ++tries) {
    index = (index + 1) % nodes.size();
  }
  return nodes[index];
}

}  // namespace faultrig
