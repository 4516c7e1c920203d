// One server of a Raft cluster that replicates a key-value map. It has the state of Figure 2 and
// one handler for each message. Each part of the protocol has one source file.
//
// Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended
// version), and Ongaro's dissertation (2014): pre-vote 9.6, check-quorum 6.2, ReadIndex 6.4, client
// sessions 6.3, disk write in parallel with replication 10.2.1, changes of members by one server at
// a time 4.1 and 4.2, with its author's correction of 2015.
//
// A message that depends on persistent state (a term, a vote or entries) is not sent until that
// state is durable; see persistence.cpp.
#pragma once

#include <algorithm>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/raft_kv/bugs.hpp"
#include "targets/raft_kv/config.hpp"
#include "targets/raft_kv/messages.hpp"
#include "targets/raft_kv/state_machine.hpp"
#include "targets/raft_kv/storage.hpp"

namespace faultrig::raft_kv {

enum class Role { follower, pre_candidate, candidate, leader };

inline constexpr TimerId election_timer = 1;
inline constexpr TimerId heartbeat_timer = 2;

class RaftNode final : public Node {
 public:
  explicit RaftNode(RaftConfig config = {}, BugSet bugs = {});

  // Handles one input (the start, a message, a timer or a completed disk write), and appends the
  // resulting messages, timers and disk writes to `effects`.
  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  // Returns a one-line summary of the node's current state.
  std::string describe() const override;
  std::unique_ptr<Node> clone() const override { return std::make_unique<RaftNode>(*this); }

  // For invariants and tests.
  const NodeName& name() const { return name_of(self_); }
  // Returns the number of members in the configuration in use.
  std::size_t cluster_size() const { return members().size(); }
  bool has_member(NodeNumber place) const { return std::ranges::binary_search(members(), place); }
  const std::vector<NodeNumber>& members() const { return configurations_[in_use_].members; }
  // Returns whether the node last started as an empty server that joins an existing cluster.
  bool has_joined() const { return has_joined_; }
  Role role() const { return role_; }
  Term term() const { return hard_.term; }
  const NodeName& leader() const { return name_of(leader_); }  // empty: none is known
  const Log& log() const { return log_; }
  Index commit_index() const { return commit_; }
  Index applied_index() const { return applied_; }
  const Snapshot& snapshot() const { return snapshot_; }
  const StateMachine& machine() const { return machine_; }
  // Returns the term and vote that this node believes to be durable.
  const HardState& promised() const { return promised_; }
  // Returns how many writes of the term and vote have completed since the node started.
  std::uint64_t promises() const { return promises_; }
  // Returns the last index that this node believes to be durable.
  Index durable_index() const { return durable_; }
  // Returns the number of steps since the node started, including the start itself.
  std::uint64_t steps() const { return steps_; }
  // Whether a read would be answered on a lease now.
  bool holds_lease() const;

 private:
  // What a leader knows of a follower (Figure 2, volatile state on leaders). At most one message
  // with entries is outstanding, so what arrives meanwhile travels as one batch.
  struct Peer {
    NodeNumber place = 0;  // the follower's node index
    Index next = 1;
    Index match = 0;
    Index outstanding = 0;  // the last entry of that message; 0: there is none
    NodeTime sent_at{0};
    NodeTime heard_at{0};
    std::int64_t acked_round = 0;
    bool is_member = true;
    // Replies to earlier rounds come from a removed server that had the same name.
    std::int64_t first_round = 0;
  };
  // Who belongs to the cluster from the entry at `index` on.
  struct Configuration {
    Index index = 0;
    std::vector<NodeNumber> members;  // ascending
  };
  // A request from one of this node's clients, or one that a follower forwarded.
  struct Request {
    std::string client;
    Value body;                     // an operation with its `msg_id`
    NodeNumber follower = no_node;  // the forwarder, or no_node for a local client
    std::int64_t forward_id = 0;
    Term term = 0;  // the term of its log entry, once it has one
  };
  // What is needed to answer a request that was forwarded to the leader. The request itself may be
  // large, and is not kept.
  struct HandedOn {
    std::string client;
    Value msg_id;
    bool is_read = false;
  };
  // The reads that wait for one ReadIndex round. If `reads` is empty, no round is in progress.
  struct ReadRound {
    std::int64_t round = 0;
    Index read_index = 0;
    std::vector<Request> reads;
  };
  struct PendingWrite {
    PersistId id = 0;
    Index through = 0;  // the log is durable up to here once the write completes
    std::optional<HardState> state;
  };
  struct HeldMessage {
    NodeNumber dest = 0;
    SharedPeerBody body;
    PersistId state_write = 0;  // it waits for this write of the term and vote
    Index match = 0;            // it waits for the log to be durable up to here
  };

  void on_start(const Start& start);
  // Restores the term, vote, snapshot and log from disk, and rewrites the file if its tail is torn.
  void recover_from(const DiskImage& disk);
  // Passes a peer's message to its handler, and treats any other message as a client's request.
  void on_message(const MessageReceived& received);
  const NodeName& name_of(NodeNumber place) const;  // empty for no_node
  bool is_majority(std::size_t nodes) const { return 2 * nodes > cluster_size(); }
  // Returns whether a majority has at least `value` in the field `of_peer`. This node has `own`.
  template <typename T>
  bool is_reached(T value, T own, T Peer::*of_peer) const {
    const auto has_it = [&](const Peer& peer) { return peer.is_member && peer.*of_peer >= value; };
    return is_majority(std::size_t{is_member_ && own >= value} +
                       std::ranges::count_if(peers_, has_it));
  }
  // Returns the highest value that a majority has reached.
  template <typename T>
  T reached_by_majority(T own, T Peer::*of_peer) const {
    T most = is_reached(own, own, of_peer) ? own : T();
    for (const Peer& peer : peers_) {
      if (peer.*of_peer > most && is_reached(peer.*of_peer, own, of_peer)) most = peer.*of_peer;
    }
    return most;
  }
  void send(NodeNumber dest, SharedPeerBody body);

  // election.cpp
  void reset_election_timer();
  // Returns whether this node leads, or has heard a leader within the minimum election timeout.
  bool heard_leader_recently() const;
  // Returns whether a candidate's log is at least as up-to-date as this one (section 5.4.1).
  bool may_lead(Index last_index, Term last_term) const;
  // Becomes a follower and returns true if `term` is higher than the current term.
  bool steps_down_for(Term term);
  void become_follower(Term term, NodeNumber leader);
  // Sets the known leader. If it changes, requests forwarded to the old one fail.
  void follow(NodeNumber leader);
  // Accepts `from` as the leader and resets the election timer. Returns false if this node leads
  // the same term, which takes a bug.
  bool hears_leader(NodeNumber from, Term term);
  void start_pre_vote();
  void start_election();
  // With a majority of votes, moves from pre-candidate to candidate, or from candidate to leader.
  void advance_candidacy();
  void become_leader();
  // Replies whether this node would vote for the sender, without changing its own term or vote.
  void handle(NodeNumber from, const PreVote& message);
  // Counts a granted pre-vote and starts the election with a majority, or steps down for a higher
  // term.
  void handle(NodeNumber from, const PreVoteReply& message);
  // Grants or denies the vote, and replies once that is durable. With lease reads, it ignores the
  // request if it has recently heard from a leader.
  void handle(NodeNumber from, const RequestVote& message);
  // Counts a granted vote and becomes the leader with a majority, or steps down for a higher term.
  void handle(NodeNumber from, const VoteReply& message);

  // replication.cpp
  // Sends heartbeats. The leader steps down if a majority has been silent for too long, or if its
  // own removal is committed.
  void on_heartbeat_timer();
  // Appends a command to the leader's log in the current term, and starts to persist and replicate
  // it.
  void append_own(SharedCommand command);
  // Sends the follower its next entries or the snapshot, unless such a message is outstanding.
  void replicate_to(Peer& peer);
  // Returns the AppendEntries message that follows index `prev`.
  const SharedPeerBody& append_body(Index prev, bool with_entries);
  // Sends a heartbeat, an AppendEntries without entries, to every other member.
  void send_empty_appends();
  // Stores all but the first `skip` entries after `prev_index`, and truncates the log at a
  // conflict.
  void take_entries(const AppendEntries& message, Index prev_index, std::size_t skip);
  // Refuses an AppendEntries, and tells the leader the conflicting term and where to retry.
  void reject(NodeNumber from, const AppendEntries& message);
  // Lowers the follower's nextIndex after a rejection.
  void back_up(Peer& peer, const AppendReply& message);
  // On the leader, commits up to the highest entry that is durable on a majority, if it is of the
  // current term, and then starts any waiting reads.
  void advance_commit();
  // Raises the commit index, applies the entries, and takes a snapshot if one is due.
  void commit_to(Index index);
  // Applies the newly committed entries to the state machine, and answers the clients that wait.
  void apply_committed();
  // Appends the leader's entries, advances the commit index and acknowledges once they are durable.
  // Rejects the message if its term is old or the preceding entry does not match.
  void handle(NodeNumber from, const AppendEntries& message);
  // Updates the follower's progress. It then commits entries, renews the lease and answers reads as
  // far as possible, and sends the follower its next entries.
  void handle(NodeNumber from, const AppendReply& message);

  // snapshot.cpp
  // Takes a snapshot, compacts the log and rewrites its file if enough entries were applied since
  // the last one. Only a planted bug uses `applied_before`.
  void take_snapshot_if_due(Index applied_before);
  // Replaces the state machine with `machine` from the leader's snapshot, and rewrites the log
  // file. Later entries are kept only if the log matches the snapshot's last entry.
  void install(const InstallSnapshot& message, StateMachine machine);
  // Installs the leader's snapshot if it is ahead of the commit index, and replies once it is
  // durable.
  void handle(NodeNumber from, const InstallSnapshot& message);

  // reads.cpp
  bool has_committed_in_own_term() const { return log_.term_at(commit_) == hard_.term; }
  // Answers the read at once under a lease, and otherwise queues it for a ReadIndex round.
  void request_read(Request request);
  // Starts a ReadIndex round for the queued reads, by sending heartbeats to confirm leadership.
  // Does nothing until the leader has committed an entry of its own term.
  void start_read_round();
  // Answers the reads of the current ReadIndex round if a majority has acknowledged it and its
  // index is applied, and then starts the next round.
  void finish_confirmed_reads();
  // Fails all pending reads with a definite error, because this node is no longer the leader.
  void refuse_reads();
  bool uses_lease() const;
  // Returns the current time for leases: monotonic time, or wall-clock time with a planted bug.
  NodeTime lease_clock() const;
  // Starts a new heartbeat round, whose acknowledgements confirm leadership, and records its start
  // time if leases are used. It sends nothing.
  void begin_round();
  // Starts the lease at the time of the newest round that a majority has acknowledged.
  void renew_lease();

  // client_requests.cpp
  void on_client_request(const Message& message);
  // A leader reads or proposes the request. Another node forwards its own client's request to the
  // known leader, and refuses anything else.
  void serve(Request request);
  // Appends the request to the log, unless its session has a reply or too much is uncommitted.
  void propose(Request request);
  // Sends the reply to the client, through the follower that forwarded the request if there is one.
  void answer(const Request& request, Value reply);
  // Replies with an error, which is indefinite for a forwarded write, since it may have arrived
  // twice.
  void refuse(const Request& request, const std::string& why);
  // Sends `reply` to the client that waits for this entry, or an indefinite error if its term
  // differs.
  void answer_applied(Index index, Term term, const Value& reply);
  // Sends an indefinite error to the clients that wait for entries `first` to `last`.
  void answer_lost(Index first, Index last);
  // Fails all requests that were forwarded to the leader: reads definitely, writes indefinitely.
  void give_up_forwarded();
  // Serves a client request that a follower has forwarded, or refuses it if this node does not
  // lead.
  void handle(NodeNumber from, const Forward& message);
  // Relays the leader's reply to the client, if that still waits.
  void handle(NodeNumber from, const ForwardReply& message);

  // membership.cpp
  // Proposes to add the named node, or to remove it if `joins` is false, and replies on commit.
  // Refuses unless this node leads and a membership change may start now.
  void on_member_request(const Message& message, bool joins);
  // Returns why a membership change cannot start now, or an empty string if it can.
  std::string why_no_change() const;
  // Builds the configuration that starts at log index `index` from its members' names.
  Configuration configuration_of(Index index, const std::vector<std::string>& names) const;
  // Adopts the configuration in a newly appended entry, if it has one.
  void note_appended(Index index);
  // Rolls back the configurations whose entries were truncated, from index `first` on.
  void note_cut(Index first);
  // Rebuilds `configurations_` from the snapshot and the log.
  void read_configurations();
  // Switches to the latest configuration, and as a leader resets the progress of new members.
  void use_configuration();
  // Returns a snapshot's state with the configuration as of `index` added.
  Value with_members(Value state, Index index) const;
  // Steps down if this node leads and its own removal is committed.
  void leave_if_removed();

  // state_trace.cpp
  // Emits the trace event only if the option `trace_state` is on.
  void trace_state(const char* event, Value::Map fields);
  // Traces the applied state, the end of the log and the members, if they changed since the last
  // call.
  void trace_changed_state();

  // persistence.cpp
  // Submits `bytes` to the log file, and returns the write's id. When it completes, the entries up
  // to `through` and the term and vote in `state` count as durable.
  PersistId write(DiskWrite::Kind kind, std::string bytes, Index through,
                  std::optional<HardState> state);
  // Returns the term and vote to write to disk; a planted bug omits the vote.
  HardState stored_state() const;
  // Submits the current term and vote to the disk, without waiting for the write.
  void persist_state();
  // Submits the unwritten entries to the disk. A leader skips this while such a write is in flight.
  void write_entries();
  // Rewrites the log file from the term, vote, snapshot and log in memory.
  void replace_file();
  // Marks the entries from `first` on as neither written nor durable, because they were replaced.
  void forget_durability_from(Index first);
  // Holds the message until the term, the vote and the log up to `match` are durable.
  void send_when_durable(NodeNumber dest, SharedPeerBody body, Index match = 0);
  // Marks the disk writes up to `id` as durable and sends the messages that waited for them. This
  // may also win an election or advance the commit index.
  void on_persisted(PersistId id);

  RaftConfig config_;
  BugSet bugs_;
  std::uint64_t steps_ = 0;
  std::vector<NodeName> nodes_;  // all nodes, including those that are not members
  NodeNumber self_ = no_node;
  Random random_{0};

  // Persistent state (Figure 2). These in-memory copies may be ahead of the disk.
  HardState hard_;
  Log log_;
  Snapshot snapshot_;

  // Volatile.
  Role role_ = Role::follower;
  NodeNumber leader_ = no_node;  // the current term's leader, if known
  NodeTime leader_heard_at_{0};  // a restart sets it to the start time
  Index commit_ = 0;
  Index applied_ = 0;
  StateMachine machine_;
  std::set<NodeNumber> votes_;  // votes from other nodes in this election
  std::vector<Peer> peers_;     // in the order of their names

  // The configurations in the snapshot and the log, by index. The last is in use, committed or not.
  std::vector<Configuration> configurations_;
  std::size_t in_use_ = 0;
  bool is_member_ = true;  // in the configuration in use, like Peer::is_member
  bool has_joined_ = false;

  // Caches the last AppendEntries for other followers that need the same one. The key is the log
  // version, term, previous index, commit index, round, and whether it has entries.
  std::tuple<std::uint64_t, Term, Index, Index, std::int64_t, bool> last_append_;
  SharedPeerBody last_append_body_;

  // Reads of a leader.
  std::int64_t round_ = 0;
  std::vector<Request> waiting_reads_;  // for the next round
  ReadRound read_round_;                // in progress
  // For leases only: when each unconfirmed round and the newest confirmed one were sent, according
  // to lease_clock().
  std::map<std::int64_t, NodeTime> round_starts_;
  std::optional<NodeTime> lease_from_;

  // Clients.
  std::multimap<Index, Request> waiters_;    // by the entry that they wait for
  std::map<std::int64_t, HandedOn> handed_;  // requests forwarded to the leader, by id
  std::int64_t next_forward_id_ = 0;

  // Persistence.
  PersistId next_write_ = 1;
  PersistId done_write_ = 0;
  PersistId state_write_ = 0;        // the last write of the term and vote
  Index written_ = 0;                // the last index submitted to the disk
  Index durable_ = 0;                // the last durable index
  PersistId entries_in_flight_ = 0;  // the last write of entries; a leader has one at a time
  HardState promised_;
  std::uint64_t promises_ = 0;
  std::deque<PendingWrite> pending_writes_;
  std::vector<HeldMessage> held_;

  // Valid during a step only.
  NodeTime now_{0};
  NodeTime wall_{0};
  // What trace_changed_state has last reported.
  struct {
    Index applied = -1;
    std::pair<Index, Term> log_end = {-1, 0};
    std::vector<NodeNumber> members;
    Term read_term = 0;  // the last in which this node began a read as the leader
  } traced_;
  Effects* effects_ = nullptr;
};

// Returns the reply to a membership change whose entry is committed.
Value members_reply(const LogCommand& command);

inline NodeTime milliseconds(std::int64_t count) { return std::chrono::milliseconds(count); }
// Wraps a message in a body that can be sent to several peers.
template <typename T>
SharedPeerBody shared(T message) {
  return std::make_shared<const PeerBody>(std::in_place_type<T>, std::move(message));
}

}  // namespace faultrig::raft_kv
