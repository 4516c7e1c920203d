// Whether each session, by itself, can put all writes and its own reads in an order in which every
// read returns the last write of its key: PRAM (Lipton and Sandberg 1988) where the order must keep
// session order, causal memory (Ahamad et al. 1995) where it must keep the causal order.
//
// The happened-before HB of a session (Bouajjani, Enea, Guerraoui, Hamza, POPL 2017; for its last
// operation, which includes that of all before) is what must hold in every such order: for each of
// its reads r of t, all writes of the key before r are before t. There is an order exactly when HB
// is acyclic (CyclicHB) and has no write of the key before a read of the initial value
// (WriteHBInitRead): place what is before the first read, then that read, then what is before the
// second, and so on.
//
// Idea: the paper computes HB as a fixpoint; we need none. Let D(r) be all that is before read r,
// one bound a session. An edge that read r adds, s -> t, has both ends in D(r), so it changes D of
// earlier reads only, those that have t and not s. Hence, from the last read to the first, every
// D(r) is final when we come to it. A cycle lies within D(r) minus D(the read before), its layer;
// only layers with edges inside to two writes or more need a look. Cost: O(k) a read, as long as
// few edges change any D (a read that went on returning t after s, written at the same time, had
// become known), and O(n) a session at worst for the layers: O(k * n) for k sessions.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/causal/causal_order.hpp"
#include "checkers/causal/causal_proof.hpp"
#include "checkers/causal/conflict_order.hpp"

namespace faultrig {

struct SessionViews {
  CausalProof proof;  // that some session has no such order; of the first session that has none
  bool is_complete = true;
  std::uint64_t steps = 0;
};

// PRAM: `order` is nullptr. Causal memory: the causal order, which must be complete and acyclic,
// and free of WriteCORead.
SessionViews judge_session_views(const CausalHistory& history, CausalOrder* order,
                                 const CausalLimits& limits);

// For one session: what must be before each of its reads in every order that explains them, and
// the edges between writes that this adds (see session_view.hpp for the idea and why one pass from
// the last read to the first is enough).
//
// What is before a read is a clock (causal_order.hpp), so a read costs what it learnt, not what it
// knows.
// Implemented in before_reads.cpp.

class BeforeReads {
 public:
  // What shows at once that there is no order. Without a write: the read itself, or something that
  // follows it in its session, is before the read. With one: the write is before the read, and the
  // read returned the initial value, or an older write of the same session.
  struct Refutation {
    std::uint32_t read;
    std::uint32_t write = CausalHistory::none;
  };
  // An edge that the read at this index adds. `from` and `to` are both before the read.
  struct Edge {
    ConflictEdge edge;
    std::uint32_t index;
  };

  // Without `order` only the session order and the session's own reads-from count. Clocks are added
  // to those of the order, and dropped again.
  BeforeReads(const CausalHistory& history, CausalOrder* order);
  // False when the limits do not allow it; then nothing counts.
  bool compute(std::uint32_t session, const CausalLimits& limits);

  std::uint32_t session() const { return session_; }
  // Those not implied by the order they start from, and not repeated.
  std::span<const Edge> edges() const { return edges_; }
  const std::optional<Refutation>& refutation() const { return refutation_; }
  std::uint64_t steps() const { return steps_; }

  // Whether the operation is before the read of this index (the read included).
  bool is_before(std::uint32_t operation, std::uint32_t index) const {
    return is_below(before_, operation, index);
  }
  // The first read that the operation is before; it is before the one of this index.
  std::uint32_t first_after(std::uint32_t operation, std::uint32_t index) const {
    return first_in(before_, operation, index);
  }
  // Calls f(session, begin, end) for what is before the read of this index and before none of the
  // earlier ones.
  template <typename F>
  void visit_layer(std::uint32_t index, F f) const;

 private:
  using Clocks = std::vector<ClockTree::Clock>;

  bool is_below(const Clocks& clocks, std::uint32_t operation, std::uint32_t index) const {
    const std::uint32_t session = history_.session_of[operation];
    return (session == session_ && operation <= reads_[index]) ||
           operation < tree_->bound(clocks[index], session);
  }
  std::uint32_t first_in(const Clocks& clocks, std::uint32_t operation, std::uint32_t index) const;
  void start();
  void fill_first_reads();
  std::uint32_t first_surely_after(std::uint32_t operation, std::uint32_t index) const {
    return fills_ ? first_read_[operation] : first_in(base_, operation, index);
  }
  ClockTree::Clock include(ClockTree::Clock clock, std::uint32_t operation);
  bool is_implied(std::uint32_t from, std::uint32_t to) const;
  void close(std::uint32_t index);
  void look(std::uint32_t index);
  void look_at(std::uint32_t index, std::uint32_t slot, std::uint32_t bound);
  void compare(std::uint32_t index, std::uint32_t slot, std::uint32_t write);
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
  ClockTree own_tree_;  // without an order
  ClockTree* tree_;
  std::uint64_t tree_nodes_;  // that are not ours
  std::uint32_t session_ = 0;
  std::vector<std::uint32_t> reads_;
  // By index of the read; of the session itself a clock knows only what follows the read.
  Clocks base_;    // without any edge
  Clocks before_;  // with the edges of all later reads
  // With few sessions a table is faster than a search. It gives each operation the index of the
  // first read that surely follows it.
  bool fills_;
  std::vector<std::uint32_t> first_read_;
  std::vector<SlotState> slot_state_;
  std::vector<Edge> edges_;
  // An edge begins to matter at the read before the first one that its source is surely before.
  std::vector<std::uint32_t> starts_at_;  // of a read index: list of edges, through next_start_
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

// The second half of session_view: cycles among what one read adds to what was before the read
// before it, its layer.
//
// A few edges are compared with each other through the order; for more, the sessions run over the
// layer (causal_order.hpp). Cost: O(e^3) for e edges, at most 12, or O(layer + edges).
// Implemented in read_layers.cpp.

class ReadLayers {
 public:
  ReadLayers(const CausalHistory& history, const CausalOrder* order);

  // Whether all layers of the session are free of cycles.
  bool are_acyclic(const BeforeReads& before, std::uint64_t& steps);
  // After a cycle was found: edges that may be on it, in the order of `before`.
  const std::vector<std::uint32_t>& suspects() const { return suspects_; }

 private:
  struct Inner {
    std::uint32_t layer;
    std::uint32_t to;
    std::uint32_t edge;
  };
  void find_inner_edges(const BeforeReads& before, std::uint64_t& steps);
  bool is_acyclic(const BeforeReads& before, std::span<const Inner> edges, std::uint64_t& steps);
  bool compare(const BeforeReads& before, std::span<const Inner> edges);
  bool run(const BeforeReads& before, std::span<const Inner> edges, std::uint64_t& steps);
  std::uint32_t blocker(const BeforeReads& before, std::uint32_t operation);
  bool is_before_or_same(std::uint32_t a, std::uint32_t b) const {
    if (history_.session_of[a] == history_.session_of[b]) return a <= b;
    return order_ != nullptr && order_->precedes(a, b);
  }
  // Other layers are done, or do not matter.
  bool is_done(std::uint32_t operation) const {
    return run_of_[history_.session_of[operation]] != runs_ || run_.is_done(operation);
  }

  const CausalHistory& history_;
  const CausalOrder* order_;
  SessionRun run_;
  std::uint64_t runs_ = 0;
  std::vector<std::uint64_t> run_of_;      // of a session: the last run it took part in
  std::vector<std::uint32_t> sessions_;    // that take part in the run at hand
  std::vector<std::uint32_t> first_edge_;  // into an operation; lists through next_edge_
  std::vector<std::uint32_t> next_edge_;
  std::vector<Inner> inner_;
  std::vector<std::uint32_t> suspects_;
};

}  // namespace faultrig
