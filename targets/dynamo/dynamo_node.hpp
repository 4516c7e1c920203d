// One node of a Dynamo-style key-value store. Any node can coordinate a request: it contacts the
// key's N owners (the top of the preference list), and replies when R have answered a read or W
// have stored a write. Each phase of the protocol has one source file.
//
// Source: DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store" (SOSP 2007).
//
// A node sends Fetch and Store to itself as to any other replica, so there is one code path. Such
// messages are handled before the step ends. Replies contain only durable data.
#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/dynamo/bugs.hpp"
#include "targets/dynamo/messages.hpp"
#include "targets/dynamo/options.hpp"
#include "targets/dynamo/storage.hpp"
#include "targets/dynamo/versions.hpp"
#include "targets/kit/option_checks.hpp"

namespace faultrig::dynamo {

// Whether other nodes may stand in for an unreachable owner of a key.
enum class Quorum {
  sloppy,  // the next nodes on the ring do, and keep the write as a hint for the owner
  strict,  // none do: a request fails without R or W owners
};

// The manifest's numeric options, plus those whose values are names.
struct DynamoConfig : Config {
  Conflict conflict = Conflict::lww;
  Quorum quorum = Quorum::sloppy;
};

// Sets the option `conflict` or `quorum`, and returns false for any other `name`. Throws UsageError
// for an unknown value.
inline bool set_word(DynamoConfig& to, const std::string& name, const Value& word) {
  if (name == "conflict") choose(to.conflict, "conflict rule", word, {"siblings", "lww", "merge"});
  if (name == "quorum") choose(to.quorum, "kind of quorum", word, {"sloppy", "strict"});
  return name == "conflict" || name == "quorum";
}

// The type of a client request.
enum class Kind { read, put, add, erase };

// The coordinator's state for one client request. A read fetches from the owners and reconciles
// their versions. A write (put, add or delete) first fetches too, unless the client's context
// suffices, and then stores its new version.
struct Operation {
  enum class Phase {
    fetching,
    storing,  // a version is on its way to the owners
    closing,  // the client has its reply; the remaining replicas are being updated
  };

  std::int64_t id = 0;
  Kind kind = Kind::read;
  Message request;
  Value key;
  Phase phase = Phase::fetching;
  std::vector<NodeIndex> owners;  // according to the ring when the request arrived
  std::vector<NodeIndex> others;  // the rest of the preference list, in order
  NodeTime next_look{};           // when silent nodes are next retried or replaced
  NodeTime give_up{};             // the request's deadline
  int looks = 0;                  // the number of retries so far

  // The versions that each node returned, and their merge.
  std::map<NodeIndex, Versions> answers;
  Versions result;

  Stamp hint_stamp = 0;  // the timestamp of the key's newest local hint on arrival; only if traced

  Context seen;  // the write's context, from the client or from the fetched versions

  // The versions to store, for a write or a read repair.
  Versions outgoing;
  std::set<NodeIndex> stored;    // nodes on which they are durable
  std::set<NodeIndex> hinted;    // owners for whom this node keeps a hint
  std::set<NodeIndex> repaired;  // nodes that were sent a read repair
  std::size_t stand_ins = 0;     // the index in `others` of the next node to ask to keep a hint

  bool is_owner(NodeIndex node) const { return std::ranges::find(owners, node) != owners.end(); }
  // Returns the owners that are not in `known`, which is a set or a map.
  template <typename Known>
  std::vector<NodeIndex> owners_without(const Known& known) const {
    std::vector<NodeIndex> rest = owners;
    std::erase_if(rest, [&](NodeIndex node) { return known.contains(node); });
    return rest;
  }
};

using std::chrono::milliseconds;

inline constexpr TimerId sync_timer = 1;
inline constexpr TimerId handoff_timer = 2;
inline constexpr TimerId look_timer = 3;  // retries and expires pending requests

// What a node did in its last step, for the invariants.
struct Deeds {
  bool has_started = false;
  std::vector<Value> changed;       // keys whose durable versions changed
  std::vector<Message> begun;       // requests that it began to coordinate
  std::vector<Operation> made;      // writes that created a version
  std::vector<Operation> answered;  // requests that it answered successfully
};

class DynamoNode final : public Node {
 public:
  explicit DynamoNode(DynamoConfig config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}

  // Handles one input (the start, a message, a timer or a completed disk write), and appends the
  // resulting messages, timers and disk writes to `effects`.
  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  // Returns a one-line summary of the node's current state.
  std::string describe() const override;
  std::unique_ptr<Node> clone() const override { return std::make_unique<DynamoNode>(*this); }

  // For invariants and tests.
  const NodeName& name() const { return nodes_[self_]; }
  NodeIndex index() const { return self_; }
  const std::vector<NodeName>& nodes() const { return nodes_; }
  // Returns the state that the node persists: its replicas, hints, membership and clock.
  const Kept& kept() const { return kept_; }
  // Returns the first N nodes of the key's preference list, in this node's view of the ring.
  std::vector<NodeIndex> owners_of(const Value& key) const;
  // Returns whether `node` is one of the key's N replicas. While the ring is empty this is true for
  // every node, so that no data moves until a node joins.
  bool is_owner(NodeIndex node, const Value& key) const;
  // Returns what the node did in its last step, for the invariant checks.
  const Deeds& deeds() const { return deeds_; }

 private:
  struct Waiter {  // a message that waits for the disk write `batch`
    PersistId batch = 0;
    NodeIndex to = 0;
    PeerMessage message;
  };
  // The garbage collection of one tombstone. All nodes must confirm it twice, a grace period apart.
  struct Grave {
    std::uint64_t digest = 0;
    NodeTime due{};  // when to ask for confirmations next
    int rounds = 0;  // completed rounds
    std::set<NodeIndex> confirmed = {};
    std::int64_t asked = 0;  // the request id of the current round; 0 before it starts
  };

  // Recovers the state from disk, hands off keys whose owners have changed, and starts the timers.
  void on_start(const Start& start);
  // Starts a new incarnation from the recovered state.
  void begin_life();
  // Rebuilds the ring and the Merkle trees for the current membership.
  void use_ring();
  // Passes a peer's message to its handler, and treats any other message as a client's request.
  void on_message(const MessageReceived& received);
  // Sends the message. One to this node itself skips the network and is handled later in this step.
  void send(NodeIndex to, PeerMessage message);
  bool is_sloppy() const { return config_.quorum == Quorum::sloppy; }

  // client_requests.cpp
  void on_client_request(const Message& request);
  // Returns why the request is malformed, or an empty string.
  std::string problem_of(const Value& body, const std::string& type) const;
  // Returns the request's context: empty if it has none, and nullopt if it is invalid.
  static std::optional<Context> context_in(const Value& body);
  // Adds the node that the request names to the ring, or removes it if `joins` is false, and
  // replies. It refuses to leave fewer than N members.
  void change_members(const Message& request, bool joins);
  // Sends the client the result of a request that has its quorum, and enters the closing phase.
  void answer(Operation& operation);
  // Returns the reply body for a read: the value, the siblings or a missing-key error. Under the
  // `merge` rule it is the union of the sets.
  Value::Map read_answer(const Operation& operation) const;
  void refuse(const Message& request, ErrorCode code, std::string_view why);

  // coordination.cpp
  // Starts coordinating a validated client request.
  void begin(Kind kind, const Message& request);
  // Sends Fetch to those of `nodes` that have not replied yet.
  void ask(const Operation& operation, const std::vector<NodeIndex>& nodes);
  // Records a replica's versions for a pending request, which continues once it has a read quorum.
  // A late, stale reply to a read triggers read repair.
  void handle(NodeIndex from, const Fetched& message);
  // Continues after the read quorum: a write stores its version, and a read repairs stale owners.
  void on_fetched(Operation& operation);
  // Sends the read's result to `node` if it is an owner whose reply was stale.
  void repair(Operation& operation, NodeIndex node);
  // Creates the write's version, with `seen` as its causal past, and sends it to the owners.
  void store_new(Operation& operation, const Context& seen);
  // Sends Store with the operation's `outgoing` versions to these nodes.
  void store(const Operation& operation, const std::vector<NodeIndex>& nodes);
  // Counts a replica's acknowledgement, and replies to the client once there is a write quorum. If
  // it acknowledges a handoff, drops the hint instead.
  void handle(NodeIndex from, const Stored& message);
  bool has_read_quorum(const Operation& operation) const;
  bool has_write_quorum(const Operation& operation) const;

  // state_trace.cpp
  // Returns the newest timestamp among this node's durable hints for the key. Returns 0 if there
  // are none, state tracing is off or the conflict rule is not `lww`.
  Stamp traced_hint_stamp(const Value& key) const;
  // If state tracing is on, traces a new version's causal context beside what its writer had seen.
  void trace_version(const Operation& write, const Version& version);
  // If state tracing is on, traces any local hint and any stale replicas that the read found.
  void trace_read(const Operation& read);

  // patience.cpp: retries and timeouts
  // Retries or times out the pending requests that are due, and drops the finished ones.
  void on_look_timer();
  // Sets the timer for the earliest retry of a pending request, or cancels it if there is none.
  void set_look_timer();
  // Retries or replaces the nodes that have not replied, or fails the request after its deadline.
  void look_again(Operation& operation);
  // Keeps a hint for each owner that has not stored the write and, until the client has its reply,
  // asks a stand-in to keep one too.
  void replace_silent_owners(Operation& operation);
  // Returns whether the operation can be dropped, which may be later than the client's reply.
  bool is_over(const Operation& operation) const;

  // replica.cpp
  // Replies with this node's durable versions of the key, including those that it holds as hints.
  void handle(NodeIndex from, const Fetch& message);
  // Merges the versions into the local replica or a hint, and acknowledges once they are durable.
  void handle(NodeIndex from, const Store& message);
  // Merges versions into the local replica, or into hints if this node does not own the key.
  // Returns the disk write that will make them durable.
  PersistId take_in(const Value& key, const Versions& versions, NodeIndex from);
  // Merges the versions into one replica or hint, and returns the disk write that makes them
  // durable.
  PersistId merge_into(const Slot& slot, const Versions& versions);
  // Returns the union of both sets, without the versions that are superseded.
  Versions merged(const Versions& one, const Versions& other) const;
  // Returns `versions` without tombstones that were already collected, and tells `from` about
  // those.
  Versions without_remains(const Value& key, const Versions& versions, NodeIndex from);
  // Overwrites the slot in memory, and returns the disk write that will make it durable.
  PersistId set(const Slot& slot, Versions versions);
  // Returns the disk write that will make all changes so far durable.
  PersistId all_safe_with() const { return dirty_.empty() ? written_ : written_ + 1; }
  // Sends the message once the disk write `batch` has completed, which may be at once.
  void send_when_safe(PersistId batch, NodeIndex to, PeerMessage message);
  // Submits the changes to the disk, or rewrites the file, unless a write is in flight.
  void write_out();
  // Encodes the whole state, or only what has changed if `all` is false.
  std::string records(bool all) const;
  // Marks the versions of a completed disk write as durable, and sends the replies that waited for
  // it.
  void on_persisted(PersistId id);

  // handoff.cpp
  // Sends a batch of hints to each node that they are kept for, and sets the timer again.
  void on_handoff_timer();
  // Drops a hint that its owner has stored, unless it has changed since it was sent.
  void on_delivered(const std::pair<Slot, std::uint64_t>& delivery);
  // Merges a peer's view of the membership, and hands off the keys whose owners change. Replies
  // with this node's view if the peer lacks a change.
  void handle(NodeIndex from, const MembersAre& message);
  // Hands over the copies whose owners have changed.
  void move_misplaced();
  // Stores the versions as hints for the key's owners, or directly if this node is one.
  void hand_over(const Value& key, const Versions& versions);

  // anti_entropy.cpp
  // Advances tombstone collection, and starts anti-entropy with the next peer in turn by sending it
  // the membership and the Merkle root.
  void on_sync_timer();
  // Compares a peer's Merkle hashes with the local ones. For those that differ, replies with their
  // children's hashes, or with the entries if they are leaves.
  void handle(NodeIndex from, const TreeHashes& message);
  // Merges a peer's entries from anti-entropy. Unless they are a reply, sends back the local
  // entries of those Merkle leaves that differ.
  void handle(NodeIndex from, const LeafEntries& message);
  // Returns the local versions of the keys in these leaves that both this node and `peer` own.
  std::map<Value, Versions> entries_of(const std::set<std::size_t>& leaves, NodeIndex peer) const;
  // Updates the key's hash in the Merkle tree shared with each of its owners, if this node is one.
  void update_trees(const Value& key, const Versions& before, const Versions& after);

  // tombstones.cpp
  // Schedules the key for garbage collection after a grace period if `versions` are all tombstones,
  // and otherwise cancels its collection.
  void watch_grave(const Value& key, const Versions& versions);
  // Asks for confirmation of the tombstones that are due, and collects the confirmed ones.
  void visit_graves();
  // Asks the nodes that have not yet done so in this round to confirm that they hold nothing that
  // the key's tombstone deletes, so that it can be garbage-collected.
  void ask_about(const Value& key, Grave& grave);
  // Applies a tombstone to the local copies of the key, and confirms once that is durable. Does
  // neither while this node coordinates a request for the key.
  void handle(NodeIndex from, const Entomb& message);
  // Counts a node's confirmation of a tombstone. Once all have confirmed, one round of its garbage
  // collection is complete and another grace period starts.
  void handle(NodeIndex from, const Entombed& message);
  // Drops a tombstone that a peer has garbage-collected, unless the local replica has other
  // versions.
  void handle(NodeIndex from, const Collected& message);
  // Garbage-collects a deleted key: drops the local replica and the hints that the tombstone
  // covers. The tombstone is remembered for a while, so that peers cannot bring it back.
  void forget(const Value& key, const Versions& tombstone);
  // Returns whether this node is coordinating a request for the key.
  bool is_busy_with(const Value& key) const;

  DynamoConfig config_;
  BugSet bugs_;
  NodeIndex self_ = 0;
  std::vector<NodeName> nodes_;
  Kept kept_;
  Ring ring_;
  std::int64_t last_id_ = 0;           // each incarnation starts far above the previous one
  std::map<Value, Counter> counters_;  // versions created by this incarnation, by key

  std::map<std::int64_t, Operation> operations_;
  // Hints that were sent since the handoff timer last fired, with their digests.
  std::map<std::int64_t, std::pair<Slot, std::uint64_t>> deliveries_;
  std::vector<MerkleTree> trees_;  // by peer: the keys that both own
  std::map<Value, Grave> graves_;
  std::map<std::int64_t, Value> grave_questions_;
  std::map<Value, std::pair<Versions, NodeTime>> remains_;  // collected tombstones, with expiry
  NodeIndex turn_ = 0;  // the last anti-entropy peer, in round-robin order

  // The disk.
  PersistId written_ = 0;  // the last write submitted
  PersistId safe_ = 0;     // the last write completed
  std::set<Slot> dirty_;
  bool are_members_dirty_ = false;
  bool must_rewrite_ = false;
  std::map<Slot, Versions> in_flight_;
  std::deque<Waiter> waiters_;

  Deeds deeds_;

  // Valid during a step only.
  Clocks clocks_{NodeTime{}};
  Effects* effects_ = nullptr;
  std::deque<PeerMessage> to_itself_;
};

}  // namespace faultrig::dynamo
