// Chooses the node to which each client sends its requests, also in a system whose followers refuse
// them.
//
// In the main phase a client follows the leader that a refusal names. It returns to its own node
// after a few operations, or as soon as a request to the leader fails, so that followers and
// deposed leaders still get reads that could be stale. No request is sent twice: only later
// operations move.
//
// In the final phase every client starts at its own node, because some checks need a read from
// each. A refused client moves only if the run has shown that followers never serve that class of
// request (reads or writes). It then goes to the named leader, or else to the node that served
// last. If hints are usual, each key may have its own node, so a request with a key follows them.
//
// Cost: a few comparisons for each operation.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/client.hpp"

namespace faultrig {

// Whether clients stay on their own nodes, or move as in the main or in the final phase.
enum class Routing { own_node, follow_hints, final_reads };

class LeaderRouting {
 public:
  // A client sends this many operations to the leader between two visits to its own node.
  static constexpr int operations_between_visits = 9;

  // Changes the mode, and returns all clients to their own nodes.
  void set_mode(Routing mode);
  // Returns the leader that gets the worker's next operation, or "" for its own node. Each call
  // counts toward `operations_between_visits`, after which the worker returns to its own node.
  std::string take_detour(WorkerId worker);
  // Records a completed operation. `hint` is the node that the response named as the leader, or
  // empty.
  void note(const Invocation& invocation, const Completion& completion, bool is_read,
            const std::string& hint);

 private:
  struct Detour {
    std::string node;
    int operations = 0;
  };
  // Counts the responses of presumed followers: nodes other than the last one to serve a request.
  struct FollowerAnswers {
    std::int64_t served = 0, refused = 0;
    bool only_leader_serves() const;  // true once refusals outnumber successes about ten to one
  };

  bool are_hints_usual() const;

  Routing mode_ = Routing::follow_hints;
  std::int64_t successes_ = 0, hints_ = 0;  // the hints are those of the main phase
  std::map<WorkerId, Detour> detours_;
  std::string last_server_;
  std::array<FollowerAnswers, 2> followers_;  // to writes, to reads
};

// Returns the node to which a worker normally sends its requests. Workers are assigned round-robin.
// If a worker's node is in `left_out`, it gets the next one that is not.
inline const std::string& own_node(int worker, const std::vector<std::string>& nodes,
                                   const std::set<std::string>& left_out) {
  std::size_t index = static_cast<std::size_t>(worker) % nodes.size();
  for (std::size_t tries = 1; tries < nodes.size() && left_out.contains(nodes[index]); ++tries) {
    index = (index + 1) % nodes.size();
  }
  return nodes[index];
}

}  // namespace faultrig
