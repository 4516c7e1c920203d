// One node of a causally consistent key-value store. Every node serves reads and writes from its
// local state and broadcasts its writes. Peers deliver a write only after its causal predecessors.
// The methods are in client_requests.cpp, broadcast.cpp and anti_entropy.cpp.
//
// Source: causal broadcast by vector clocks, Birman, Schiper and Stephenson, "Lightweight Causal
// and Atomic Group Multicast" (1991), section 5.1; causal memory, Ahamad et al., "Causal Memory:
// Definitions, Implementation, and Programming" (1995); anti-entropy, Demers et al., "Epidemic
// Algorithms for Replicated Database Maintenance" (1987). Membership is fixed.
//
// A write is appended to the log (a local one with the next sequence number, a remote one when it
// is deliverable) and synced. Only then is it visible, acknowledged and sent to peers. So whatever
// a client has seen survives a crash, and a restart never reuses a published sequence number.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "targets/causal_kv/bugs.hpp"
#include "targets/causal_kv/options.hpp"
#include "targets/causal_kv/store.hpp"
#include "targets/causal_kv/write.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/read_subject.hpp"

namespace faultrig::causal_kv {

// Broadcasts one of the sender's own writes.
struct NewWrite {
  static constexpr std::string_view type = "new_write";
  SharedWrite write;
  static constexpr auto fields = std::tuple(field("write", &NewWrite::write));
};
// Starts a push-pull anti-entropy exchange with the sender's vector clock. The peer replies with
// Missing. If that reply's clock shows that the peer lacks writes too, it gets an unsolicited
// Missing.
struct Digest {
  static constexpr std::string_view type = "digest";
  VectorClock clock;
  std::int64_t round = 0;  // identifies the sender's exchange with this peer; at least 1
  static constexpr auto fields =
      std::tuple(field("clock", &Digest::clock), field("round", &Digest::round, 1, largest_number));
};
// The writes that the receiver lacks.
struct Missing {
  static constexpr std::string_view type = "missing";
  std::int64_t round = 0;  // the round of the Digest that it answers; 0 if unsolicited
  VectorClock clock;       // the sender's durable writes
  bool more = false;       // the receiver lacks others, which did not fit
  std::vector<SharedWrite> writes;
  static constexpr auto fields = std::tuple(
      field("clock", &Missing::clock), field("more", &Missing::more),
      field("round", &Missing::round, 0, largest_number), field("writes", &Missing::writes));
};

using PeerMessage = std::variant<NewWrite, Digest, Missing>;

inline constexpr TimerId sync_timer = 1;

// A completed anti-entropy exchange: this node has every write that was durable on the peer when it
// replied.
struct Exchange {
  NodeIndex peer = 0;
  VectorClock clock;  // the peer's
};

// The log records are the writes. A local write's context is the client request that waits for it.
class CausalNode final
    : public ClusterNode<CausalNode, PeerMessage, SharedWrite, std::optional<Message>> {
 public:
  explicit CausalNode(Config config = {}, BugSet bugs = {})
      : ClusterNode(!bugs.has(Bug::bcast_ack_before_store), "causal.log"),
        config_(std::move(config)),
        bugs_(bugs) {}
  // Returns a one-line summary of the node's current state.
  std::string describe() const override;

  // For invariants and tests.
  NodeIndex index() const { return static_cast<NodeIndex>(place()); }
  const std::vector<NodeName>& nodes() const { return nodes_; }
  const WriteLog& log() const { return log_; }
  // Returns the length of the log prefix that is visible to clients and believed to be durable.
  std::size_t shown() const { return shown_; }
  const Store& store() const { return store_; }
  // Returns how many received writes are waiting for their causal predecessors.
  std::size_t buffered() const { return buffered_.size(); }
  // Returns the number of anti-entropy exchanges completed since the node started.
  std::uint64_t exchanges() const { return exchanges_; }
  const Exchange& last_exchange() const { return last_exchange_; }
  // Returns the incarnation id, which differs after every restart.
  std::int64_t life() const { return life_; }

 private:
  friend ClusterNode;
  // Rebuilds the store from the log on disk, and starts the anti-entropy timer.
  void on_start(const Start& start);
  // Makes a durable write visible and, if it is local, acknowledges and broadcasts it.
  void on_safe(const SharedWrite& write, const std::optional<Message>& request);
  // Appends the write to the log in memory and queues it for the disk. The client's `request`, if
  // any, is acknowledged once the write is durable.
  void append(const SharedWrite& write, std::optional<Message> request = std::nullopt);
  // Makes the first `end` writes of the log visible to clients.
  void show(std::size_t end);

  // client_requests.cpp
  // Validates and serves a client's request. Replies with an error if the client's session has seen
  // writes that are not yet visible here.
  void on_request(const Message& request);
  // Answers a read of a key, the set or the counter at once, from the local store.
  void read(const Message& request, const Value& body);
  // Logs the client's change as a new local write, which is acknowledged and broadcast once
  // durable.
  void write(const Message& request, Change change);
  void acknowledge(const Message& request, const Write& write);
  // Returns the clock of the writes that a new local write depends on, durable or not.
  VectorClock dependencies() const;
  // Returns the Lamport timestamp for a new local write: one above the highest in the log.
  Stamp next_stamp() const;
  // Replies, and adds the clock of the visible writes if the request has a `seen` field.
  void answer_session(const Message& request, Value::Map body);

  // broadcast.cpp
  // Delivers a peer's broadcast write, or buffers it until its causal predecessors have arrived.
  void handle(NodeIndex from, const NewWrite& message);
  // Delivers a peer's write, buffers it until it is deliverable, or drops it if it is known or the
  // buffer is full.
  void receive(const SharedWrite& write);
  // Returns whether the write is the next one from its origin (FIFO order).
  bool is_next(const Write& write) const;
  // Returns whether the write is the next from its origin and all its dependencies are in the log.
  bool is_deliverable(const Write& write) const;
  // Appends a peer's write to the log; clients see it only once it is durable.
  void deliver(const SharedWrite& write);
  void deliver_buffered();

  // anti_entropy.cpp
  // Starts an anti-entropy exchange with the next peer in turn, and sets the timer again.
  void on_timer(TimerId timer);
  // Sends the peer this node's vector clock, which asks it for the writes that are missing here.
  void send_digest(NodeIndex peer);
  // Replies to a peer's vector clock with a batch of the durable writes that the peer lacks.
  void handle(NodeIndex from, const Digest& message);
  // Receives a batch of writes from anti-entropy, and asks for the next if there is one. After the
  // last requested batch, sends the peer the writes that it lacks in turn.
  void handle(NodeIndex from, const Missing& message);
  // Returns a batch of the writes that a peer with this clock lacks.
  MissingWrites missing_at(const VectorClock& clock) const;

  Config config_;
  BugSet bugs_;
  std::vector<NodeName> nodes_;

  WriteLog log_;
  Sequence own_ = 0;       // the sequence number of the last local write
  VectorClock forgotten_;  // dependencies that new writes omit; all zero without a planted bug
  std::map<std::pair<NodeIndex, Sequence>, SharedWrite> buffered_;

  // The durable and the visible prefix of the log, each with its length and its clock.
  std::size_t safe_ = 0;
  VectorClock safe_clock_;
  std::size_t shown_ = 0;
  VectorClock shown_clock_;
  Store store_;

  // Anti-entropy. Each incarnation starts its rounds far from the others, so that stale replies are
  // recognised.
  std::int64_t life_ = 0;
  std::int64_t round_ = 0;
  std::vector<std::int64_t> asked_;  // the last round with each peer
  std::size_t turn_ = 0;             // the last peer contacted, in round-robin order
  std::uint64_t exchanges_ = 0;
  Exchange last_exchange_;
};

}  // namespace faultrig::causal_kv
