// Checks whether each session, by itself, can order all writes and its own reads so that every read
// returns the last write of its key. For PRAM (Lipton and Sandberg 1988) the order must respect
// session order, and for causal memory (Ahamad et al. 1995) the causal order.
//
// The happened-before relation HB of a session is what must hold in every such order: if its read r
// returned t, then all other writes of the key that precede r also precede t. (See Bouajjani, Enea,
// Guerraoui, Hamza, POPL 2017. We use the HB of the session's last operation, which includes the
// others.) An order exists exactly if HB is acyclic (CyclicHB) and has no write of the key before a
// read of the initial value (WriteHBInitRead): place what precedes the first read, then that read,
// then what precedes the second, and so on.
//
// The paper computes HB as a fixpoint, but one pass is enough. Let D(r) be everything that precedes
// read r, as a bound for each session. An edge s -> t that r adds has both ends in D(r), so it
// changes D only for earlier reads, those that have t and not s. So if we go from the last read to
// the first, each D(r) is final when we reach it (BeforeReads). A cycle lies within one layer,
// which is D(r) minus D(the previous read), and only layers with inner edges to at least two writes
// need checking (ReadLayers).
//
// Cost: O(k) for each read, as long as few edges change any D (which takes a read that still
// returns t after a concurrent write s became known), and at worst O(n) for each session's layers.
// That is O(k * n) for k sessions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/causal/causal_order.hpp"
#include "checkers/causal/causal_proof.hpp"
#include "checkers/causal/conflict_order.hpp"
#include "checkers/causal/session_run.hpp"

namespace faultrig {

// The result of checking PRAM or causal memory.
struct SessionViews {
  CausalProof proof;        // the violation in the first session that has one, if `found()`
  bool is_complete = true;  // false if the budget ran out
  std::uint64_t steps = 0;
};

// Checks PRAM if `order` is null, and causal memory otherwise. The causal order must be complete,
// acyclic and free of WriteCORead.
SessionViews judge_session_views(const CausalHistory& history, CausalOrder* order,
                                 const CausalLimits& limits);

// Computes, for one session, the operations that must precede each of its reads, and the edges
// between writes that follow. An `index` counts the session's reads. The predecessors are stored as
// persistent clocks, so a read costs only as much as it newly learns. Implemented in
// before_reads.cpp.
class BeforeReads {
 public:
  // A contradiction that needs no search for cycles. If `write` is `none`, the read is preceded by
  // itself or by a later operation of its session. Otherwise `write` precedes the read, which
  // returned the initial value or an older write of the same session as `write`.
  struct Refutation {
    std::uint32_t read;
    std::uint32_t write = CausalHistory::none;
  };
  // An edge that the read at this index adds. `from` and `to` are both before the read.
  struct Edge {
    ConflictEdge edge;
    std::uint32_t index;
  };

  // If `order` is null, only session order and the session's own reads-from edges count. Otherwise
  // this adds temporary clocks to those of `order`.
  BeforeReads(const CausalHistory& history, CausalOrder* order);
  // Computes the results for a session. Returns false, and leaves them invalid, if it exceeds the
  // limits.
  bool compute(std::uint32_t session, const CausalLimits& limits);

  std::uint32_t session() const { return session_; }
  // Returns the added edges, without repetitions and without those that the base order implies.
  std::span<const Edge> edges() const { return edges_; }
  // Returns the violation that `compute` found without a search for cycles, if any.
  const std::optional<Refutation>& refutation() const { return refutation_; }
  std::uint64_t steps() const { return steps_; }

  // Returns whether the operation is the read at `index` or precedes it.
  bool is_before(std::uint32_t operation, std::uint32_t index) const {
    return is_below(before_, operation, index);
  }
  // Returns the index of the first read that the operation precedes. It must precede read `index`.
  std::uint32_t first_after(std::uint32_t operation, std::uint32_t index) const {
    return first_in(before_, operation, index);
  }
  // Calls f(session, begin, end) for each range of operations that precede the read at `index` but
  // no earlier read.
  template <typename F>
  void visit_layer(std::uint32_t index, F f) const;

 private:
  using Clocks = std::vector<ClockTree::Clock>;

  // Returns whether the operation is the read at `index` or precedes it according to `clocks`.
  bool is_below(const Clocks& clocks, std::uint32_t operation, std::uint32_t index) const {
    const std::uint32_t session = history_.session_of[operation];
    return (session == session_ && operation <= reads_[index]) ||
           operation < tree_->bound(clocks[index], session);
  }
  // Returns the index of the first read that the operation precedes according to `clocks`.
  std::uint32_t first_in(const Clocks& clocks, std::uint32_t operation, std::uint32_t index) const;
  // Initializes the reads' clocks, and sets the refutation if a read returned a later own write.
  void start();
  // Records for each operation the first of the session's reads that it precedes, in `first_read_`.
  void fill_first_reads();
  // Returns the index of the first read that the operation precedes without any added edge.
  std::uint32_t first_surely_after(std::uint32_t operation, std::uint32_t index) const {
    return fills_ ? first_read_[operation] : first_in(base_, operation, index);
  }
  // Returns the clock extended by the operation and its past in the base order.
  ClockTree::Clock include(ClockTree::Clock clock, std::uint32_t operation);
  // Returns whether `from` precedes `to` without any added edge.
  bool is_implied(std::uint32_t from, std::uint32_t to) const;
  // Extends the read's predecessors until they are closed under the edges of later reads.
  void close(std::uint32_t index);
  // Orders the earlier writes of the read's key before the write that it returned. Records a
  // violation in `refutation_` if that is impossible.
  void look(std::uint32_t index);
  // Orders the last write below `bound` in the slot (one session's writes of one key) before the
  // write that the read returned, unless they are the same. It may record a violation.
  void look_at(std::uint32_t index, std::uint32_t slot, std::uint32_t bound);
  // Orders `write` before the read's source, or sets the refutation if that is impossible.
  void compare(std::uint32_t index, std::uint32_t slot, std::uint32_t write);
  // Returns the slot's last write below `bound`, or `none`. Within one session's computation, a
  // slot's bound must not increase.
  std::uint32_t last_before(std::uint32_t slot, std::uint32_t bound);

  // The state of a slot while this session is computed.
  struct SlotState {
    std::uint32_t session = CausalHistory::none;  // the session this was set for
    std::uint32_t place = 0;                      // in writes: one past the last within the bound
    std::uint32_t from = CausalHistory::none;     // the edge added last
    std::uint32_t to = CausalHistory::none;
  };

  const CausalHistory& history_;
  CausalOrder* order_;
  ClockTree own_tree_;  // used if `order_` is null
  ClockTree* tree_;
  std::uint64_t tree_nodes_;  // the size of the tree before this class added clocks
  std::uint32_t session_ = 0;
  std::vector<std::uint32_t> reads_;
  // The predecessors of each read. For the read's own session, a clock matters only if it reaches
  // beyond the read.
  Clocks base_;    // without any edge
  Clocks before_;  // with the edges of all later reads
  // With few sessions a table is faster than a search. It gives each operation the index of the
  // first read that surely follows it.
  bool fills_;
  std::vector<std::uint32_t> first_read_;
  std::vector<SlotState> slot_state_;
  std::vector<Edge> edges_;
  // An edge begins to matter at the read before the first one that its source is surely before.
  std::vector<std::uint32_t> starts_at_;  // for each read, a list of edges linked by next_start_
  std::vector<std::uint32_t> next_start_;
  std::vector<std::uint32_t> active_;
  std::optional<Refutation> refutation_;
  std::uint64_t steps_ = 0;
};

template <typename F>
void BeforeReads::visit_layer(std::uint32_t index, F f) const {
  const ClockTree::Clock older = index > 0 ? before_[index - 1] : ClockTree::nothing;
  tree_->visit_newer(before_[index], older,
                     [&](std::uint32_t session, std::uint32_t end, std::uint32_t begin) {
                       begin = std::max(begin, history_.session_begin[session]);
                       if (session != session_) f(session, begin, end);
                     });
  f(session_, index > 0 ? reads_[index - 1] + 1 : history_.session_begin[session_],
    reads_[index] + 1);
}

// Searches the layers of a session for cycles. A read's layer consists of the operations that
// precede it but not the previous read. Up to 12 edges are compared pairwise, in O(e^3). With more,
// SessionRun sorts the layer, in O(layer + edges). Implemented in read_layers.cpp.
class ReadLayers {
 public:
  ReadLayers(const CausalHistory& history, const CausalOrder* order);

  // Returns whether all layers of the session are free of cycles. Adds its work to `steps`.
  bool are_acyclic(const BeforeReads& before, std::uint64_t& steps);
  // Returns the edges that may be on the cycle that was found, as indices into `before.edges()`.
  const std::vector<std::uint32_t>& suspects() const { return suspects_; }

 private:
  // An edge with both ends in one layer.
  struct Inner {
    std::uint32_t layer;
    std::uint32_t to;
    std::uint32_t edge;
  };
  // Fills `inner_` with the edges whose two ends first precede the same read. Only those can lie on
  // a cycle.
  void find_inner_edges(const BeforeReads& before, std::uint64_t& steps);
  bool is_acyclic(const BeforeReads& before, std::span<const Inner> edges, std::uint64_t& steps);
  // Returns whether the layer is acyclic, by testing its edges pairwise, and sets `suspects_`.
  bool compare(const BeforeReads& before, std::span<const Inner> edges);
  // Returns whether the layer with these edges is acyclic, by sorting it topologically.
  bool run(const BeforeReads& before, std::span<const Inner> edges, std::uint64_t& steps);
  // Returns a predecessor of the operation that is not done yet, or `none`.
  std::uint32_t blocker(const BeforeReads& before, std::uint32_t operation);
  bool is_before_or_same(std::uint32_t a, std::uint32_t b) const {
    if (history_.session_of[a] == history_.session_of[b]) return a <= b;
    return order_ != nullptr && order_->precedes(a, b);
  }
  // Returns whether the current topological sort has passed the operation, or does not include its
  // session.
  bool is_done(std::uint32_t operation) const {
    return run_of_[history_.session_of[operation]] != runs_ || run_.is_done(operation);
  }

  const CausalHistory& history_;
  const CausalOrder* order_;
  SessionRun run_;
  std::uint64_t runs_ = 0;
  std::vector<std::uint64_t> run_of_;      // the last run that each session took part in
  std::vector<std::uint32_t> sessions_;    // the sessions of the current run
  std::vector<std::uint32_t> first_edge_;  // lists of incoming edges, linked by next_edge_
  std::vector<std::uint32_t> next_edge_;
  std::vector<Inner> inner_;
  std::vector<std::uint32_t> suspects_;
};

}  // namespace faultrig
