// The proof of a causal violation, and the search for a short one. A proof is a set of ordering
// constraints (links) between operation numbers, some of which form a cycle. causal_evidence.cpp
// turns it into operations and text.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string_view>
#include <tuple>
#include <vector>

#include "checkers/causal/causal_history.hpp"

namespace faultrig {

// An order between two writes of a key: `from` precedes `to`, because `read` returned `to` although
// `from` was in its past.
struct ConflictEdge {
  std::uint32_t from;
  std::uint32_t to;
  std::uint32_t read;
};

enum class LinkReason {
  session_order,   // the same process ran `from` and later `to`
  reads_from,      // `to` returned what `from` wrote
  conflict_order,  // see ConflictEdge
  initial_value,   // `from` read the initial value of the key that `to` wrote
};

// The constraint that operation `from` precedes operation `to`.
struct CausalLink {
  std::uint32_t from;
  std::uint32_t to;
  LinkReason reason;
  std::uint32_t read = CausalHistory::none;  // for conflict_order: the read that implies it
  // For a conflict order, the links that lead from `from` to `read`. An initial value has none.
  std::vector<std::uint32_t> premise = {};
};

struct CausalProof {
  // The name of the anomaly in Bouajjani et al., or of the violated session guarantee. It points to
  // a string literal, and is empty if no violation was found.
  std::string_view pattern = {};
  std::vector<CausalLink> links;
  // Each link's index in `links`, by its ends, its reason and its read.
  std::map<std::tuple<std::uint32_t, std::uint32_t, LinkReason, std::uint32_t>, std::uint32_t>
      place_of;
  std::vector<std::uint32_t> cycle;  // indices into `links`, in the order of the cycle
  // If not null, this read alone is the proof. It points into the CausalHistory.
  const BaselessRead* baseless = nullptr;
  bool found() const { return !pattern.empty(); }
};

// Breadth-first search over session order (one step, however far), reads-from, and conflict edges.
class PathSearch {
 public:
  explicit PathSearch(const CausalHistory& history);
  // Sets the conflict edges, which must outlive the searches.
  void set_edges(std::span<const ConflictEdge> edges);

  struct Limits {
    // For each session, the range of operations that a path may use. Empty spans mean no limit.
    std::span<const std::uint32_t> begin = {};
    std::span<const std::uint32_t> end = {};
    // If set, only the reads-from edges that lead into this session are followed.
    std::uint32_t only_reader = CausalHistory::none;
    // A conflict edge is followed only if its read has at least this number; with `none`, never.
    std::uint32_t edges_since = CausalHistory::none;
  };
  // Returns a shortest path from `from` to `to`, which is empty if there is none. If the two are
  // equal, returns a shortest cycle.
  std::vector<CausalLink> find(std::uint32_t from, std::uint32_t to, const Limits& limits);
  std::uint64_t steps() const { return steps_; }

 private:
  // The link by which the search reached an operation.
  struct Came {
    std::uint32_t search = 0;  // the number of the search that set this
    std::uint32_t from = 0;
    LinkReason reason = LinkReason::session_order;
    std::uint32_t read = 0;
  };
  // Queues the unvisited successors of the operation that `limits` allows.
  void expand(std::uint32_t operation, const Limits& limits);
  // Queues the operation and records the link to it, unless it is visited or outside the limits.
  void reach(std::uint32_t operation, std::uint32_t from, LinkReason reason, std::uint32_t read,
             const Limits& limits);
  // Returns whether the operation lies in the range that `limits` allows for its session.
  bool is_inside(std::uint32_t operation, const Limits& limits) const;

  const CausalHistory& history_;
  std::vector<std::uint32_t> readers_begin_;  // each operation's start in readers_
  std::vector<std::uint32_t> readers_;
  std::span<const ConflictEdge> edges_;
  std::vector<std::uint32_t> edges_begin_;  // each operation's start in edges_from_
  std::vector<std::uint32_t> edges_from_;
  std::vector<Came> came_;
  std::vector<std::uint32_t> reached_from_;  // each session's first operation reached so far
  std::vector<std::uint32_t> queue_;
  std::uint32_t search_ = 0;
  std::uint64_t steps_ = 0;
};

// Adds the links that the proof lacks, and returns the index of each given link in `proof.links`.
std::vector<std::uint32_t> add_links(CausalProof& proof, std::vector<CausalLink> links);
// Finds the premise of every conflict order in the proof that has none yet, and of those in the
// premises, and so on. `limits_for(read)` says which paths count.
template <typename LimitsFor>
void add_premises(CausalProof& proof, PathSearch& search, LimitsFor limits_for) {
  for (std::size_t i = 0; i < proof.links.size(); ++i) {
    if (proof.links[i].reason != LinkReason::conflict_order) continue;
    if (!proof.links[i].premise.empty()) continue;
    const std::uint32_t from = proof.links[i].from, read = proof.links[i].read;
    auto premise = add_links(proof, search.find(from, read, limits_for(read)));
    proof.links[i].premise = std::move(premise);
  }
}

// Returns the number of distinct operations in a proof. Fewer make a clearer explanation.
std::size_t operations_named(const CausalProof& proof);

}  // namespace faultrig
