// One replica of a store of CRDTs: a counter, a grow-only set, deletable registers and OR-sets.
// Every replica serves requests from its local state, even during a partition, and all converge.
//
// Every update, from a client or a peer, is made durable before it is visible, acknowledged or
// propagated. So no peer can know a higher count for this replica than it recovers after a restart.
//
// State-based replication sends State, which the peer answers with Ack once it is durable. Op-based
// replication broadcasts each operation as `OperationBroadcast`. To repair losses, a replica sends
// its vector clock as Digest and gets Missing back.
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "targets/crdt_store/bugs.hpp"
#include "targets/crdt_store/objects.hpp"
#include "targets/crdt_store/options.hpp"

namespace faultrig::crdt_store {

// In order: add to the counter, add to the G-set, add to an OR-set, write a register, delete a key.
enum class Action : std::int64_t { count, insert, put, write, erase };

// A client's update. `removed` has the tags of the elements or versions that it observed and
// removes.
struct Update {
  std::int64_t action = 0;  // an Action
  Value key;
  Value value;
  std::set<Tag> removed;
  static constexpr auto fields =
      std::tuple(field("action", &Update::action, 0, 4), field("key", &Update::key),
                 field("removed", &Update::removed), field("value", &Update::value));
  bool is(Action one) const { return action == static_cast<std::int64_t>(one); }
};

// An update in op-based replication. Every replica applies it once, in causal order.
struct Operation {
  static constexpr std::string_view type = "operation";
  Tag tag;
  std::int64_t stamp = 0;
  ReplicaCounts after;  // causal dependencies: the origin's vector clock
  Update update;
  static constexpr auto fields =
      std::tuple(field("after", &Operation::after), field("stamp", &Operation::stamp),
                 field("tag", &Operation::tag), field("update", &Operation::update));
};

// The sender's full state, or the merged deltas that the receiver has not acknowledged.
struct State {
  static constexpr std::string_view type = "state";
  std::int64_t number = 0;  // the sequence number of the latest delta included
  Objects objects;
  static constexpr auto fields =
      std::tuple(field("number", &State::number), field("objects", &State::objects));
};
struct Ack {
  static constexpr std::string_view type = "ack";
  std::int64_t number = 0;
  static constexpr auto fields = std::tuple(field("number", &Ack::number));
};
struct OperationBroadcast {
  static constexpr std::string_view type = "news";
  Operation operation;
  static constexpr auto fields = std::tuple(field("operation", &OperationBroadcast::operation));
};
struct Digest {
  static constexpr std::string_view type = "digest";
  ReplicaCounts clock;
  static constexpr auto fields = std::tuple(field("clock", &Digest::clock));
};
struct Missing {
  static constexpr std::string_view type = "missing";
  std::vector<Operation> operations;
  static constexpr auto fields = std::tuple(field("operations", &Missing::operations));
};

using PeerMessage = std::variant<State, Ack, OperationBroadcast, Digest, Missing>;
using LogRecord = std::variant<Objects, Operation>;

// Whom to acknowledge once a log record is durable: a client, or a peer that sent a State.
struct PendingAck {
  std::optional<Message> request = std::nullopt;
  Place peer = 0;
  std::int64_t number = 0;  // the number of that State; 0 if there was none
};

class CrdtNode final : public ClusterNode<CrdtNode, PeerMessage, LogRecord, PendingAck> {
 public:
  explicit CrdtNode(Config config = {}, BugSet bugs = {});
  // Returns a one-line summary of the node's current state.
  std::string describe() const override;

  // Returns the state that clients see.
  const Objects& objects() const { return objects_; }

 private:
  friend ClusterNode;
  // Rebuilds the CRDTs from the log on disk, and starts the anti-entropy timer.
  void on_start(const Start& start);
  // Runs anti-entropy with the next peer in turn: sends it unacknowledged state, or in op-based
  // replication this replica's vector clock.
  void on_timer(TimerId timer);
  // Applies a record that has become durable, and acknowledges it to the waiting client or peer. A
  // local operation is also broadcast.
  void on_safe(const LogRecord& record, const PendingAck& waiting);
  // Applies a durable delta or operation to the visible state, and keeps it for peers that lack it.
  void apply_record(const LogRecord& record);
  // Returns the merge rules that the options and planted bugs select.
  MergeRules rules() const;

  // Client requests
  // Answers a client's read at once, or logs its update, which is acknowledged once durable.
  void on_request(const Message& message);
  void read(const Message& request, const Value& body);
  // Parses a client's write, add or delete, and fills in the visible tags that it removes. Returns
  // nullopt for any other or malformed request.
  std::optional<Update> parse_update(const Value& body) const;

  // State-based replication
  // Returns the delta for a local update, and advances this replica's own counts and tags.
  Objects delta_of(const Update& update);
  // Merges a durable delta into the visible state, and keeps it until all peers acknowledge it.
  void merge_delta(const Objects& delta);
  // Sends the deltas that the peer has not acknowledged, or the full state before its first Ack.
  void send_state(Place peer);
  // Logs the part of a peer's state that is new here, to be merged and acknowledged once durable.
  // If nothing is new, it acknowledges at once.
  void handle(Place from, const State& message);
  // Records up to which delta the peer has acknowledged, so that those are not sent again.
  void handle(Place from, const Ack& message);

  // Op-based replication
  // Logs a client's update as a new operation, to be applied, acknowledged and broadcast once
  // durable.
  void begin_operation(Update update, const Message& request);
  // Logs a peer's operation, or buffers it until its causal predecessors have arrived.
  void handle(Place from, const OperationBroadcast& message);
  // Replies to a peer's vector clock with a batch of the operations that it lacks, if any.
  void handle(Place from, const Digest& message);
  // Receives the operations that anti-entropy has fetched, and logs them in causal order.
  void handle(Place from, const Missing& message);
  // Buffers a peer's operation unless it is known, and logs all that have become deliverable.
  void receive(const Operation& operation);
  // Returns whether the operation is the next from its origin and all its dependencies are
  // delivered.
  bool is_deliverable(const Operation& operation) const;
  void apply(const Operation& operation);

  Config config_;
  BugSet bugs_;

  Objects objects_;         // durable and visible
  std::int64_t stamp_ = 0;  // the highest timestamp seen
  Place sync_peer_ = 0;     // the last peer contacted, in round-robin order

  // State-based replication.
  std::int64_t updates_ = 0;  // counts local additions, to make unique tags
  std::int64_t up_ = 0;       // local increments, including those not yet durable
  std::int64_t down_ = 0;     // the same for decrements
  std::int64_t first_ = 0;    // this incarnation's deltas are numbered from here
  std::int64_t last_ = 0;
  std::map<std::int64_t, Objects> deltas_;  // deltas that some peer may lack, by number
  std::vector<std::int64_t> acked_;         // by peer; 0 before its first Ack

  // Op-based replication.
  ReplicaCounts delivered_;                             // includes operations not yet durable
  std::map<Place, std::vector<Operation>> operations_;  // durable operations, by origin
  std::map<Tag, Operation> buffered_;                   // buffered until deliverable
};

}  // namespace faultrig::crdt_store
