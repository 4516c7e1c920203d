// The invariants of a raft_kv cluster, checked after every step of every node. They look at node
// states, never at which bugs are switched on. The files in invariants/ explain each property:
//
// - leadership.cpp: election-safety, one-vote, durable-promise, one-change, members-of-log
// - log_safety.cpp: log-matching, leader-append-only, cut-on-conflict, leader-completeness,
//   state-machine-safety, own-term-commit, commit-quorum, leader-commits-first, monotone-commit,
//   monotone-applied, state-digest, apply-after-commit
// - clients.cpp: acknowledged-write, stale-read
//
// A simulation calls this millions of times a second, so only the changes on the node that stepped
// are examined. A step that changed nothing costs a few comparisons and no allocation. Memory is
// linear in the run's committed entries.
#pragma once

#include <fmt/format.h>

#include <map>
#include <set>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "targets/kit/observers.hpp"
#include "targets/raft_kv/raft_node.hpp"

namespace faultrig::raft_kv {

class Invariants final : public ClusterObserver {
 public:
  explicit Invariants(const RaftConfig& config = {});

  // Checks Raft's safety properties against what changed on the node that stepped. The nodes must
  // be RaftNodes.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  // Records the commit index at which a read begins, or that a transaction writes, for `on_reply`.
  void on_request(const Message& request) override;
  // Checks that an acknowledged write is committed, and that a read is not stale.
  void on_reply(const Message& reply) override;
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

  // Returns false once an entry was committed and compacted before this observer saw it. From then
  // on, state machines and client replies are not checked.
  bool sees_all() const { return sees_all_; }
  // Returns the highest index known to be committed.
  Index committed() const { return std::ssize(committed_); }

 private:
  using Facts = std::vector<std::string>;  // the circumstances of a violation
  // A node's state after its last step. It is kept across restarts.
  struct Seen {
    int lives = 0;       // how often the node has started
    int step_downs = 0;  // how often it stepped down without a change of term
    Role role = Role::follower;
    Term term = 0;
    Index commit = 0;
    Index applied = 0;
    Index durable = 0;
    Index snapshot = 0;
    HardState promised;
    std::uint64_t promises = 0;
    std::uint64_t log_version = 0;  // the version of the node's log that `log` is a copy of
    Log log;
  };
  // A node after a step, together with its state before it.
  struct Step {
    const RaftNode& node;
    std::size_t place = 0;
    Seen& before;
    bool is_start = false;  // whether the node has just started

    // Returns whether the node was leader of the same term before and after the step.
    bool is_still_leader() const {
      return !is_start && node.role() == Role::leader && before.role == Role::leader &&
             before.term == node.term();
    }
    bool is_new_leader() const { return node.role() == Role::leader && !is_still_leader(); }
  };
  struct Vote {
    NodeName candidate;
    int life = 0;
    int step_downs = 0;
  };
  struct LogChange {
    Index kept = 0;       // the log is unchanged up to this index
    Index cut = 0;        // how many old entries after `kept` were removed
    bool is_new = false;  // an installed snapshot replaced the log
  };
  struct EntrySummary {  // an entry when it was first seen
    Term term = 0;
    std::uint64_t digest = 0;
    Term before = 0;  // the term of the entry before it
  };
  struct Committed {
    Entry entry;           // term 0 if the entry was never observed; it is then not compared
    Term commit_term = 0;  // the term of the first node seen to commit it
  };
  // The digests of the state machine after one entry.
  struct State {
    std::uint64_t data = 0;
    std::uint64_t sessions = 0;
    bool was_repeat = false;  // the command was a duplicate
    // Returns whether both digests match; `was_repeat` is ignored.
    bool is_same(const State& other) const {
      return data == other.data && sessions == other.sessions;
    }
  };
  // What an operation reads or changes: a register by its key, or the set or the counter with nil.
  using ObjectId = std::pair<ReadSubject, Value>;
  struct Change {
    Index index = 0;
    Value content;
  };
  struct OpenRead {
    OperationKind kind{};
    Value operation;
    Index asked_at = 0;  // the highest committed index when the read was invoked
  };

  // Checks elections, the log, membership, commits and the state machine for one step, and then
  // saves the node's new state in `step.before`.
  void look(const Step& step);
  // Records a violation of `property` with a formatted message, unless it has been reported before.
  template <typename... Parts>
  void report(const char* property, Facts facts, fmt::format_string<Parts...> what,
              Parts&&... parts) {
    findings_.report(property, fmt::format(what, std::forward<Parts>(parts)...), std::move(facts));
  }

  // Elections (invariants/leadership.cpp).
  // Checks that a term has one leader, that the node votes once per term, and that a restart has
  // kept its persistent state.
  void check_elections(const Step& step);
  // Records the node as its term's leader, and reports a violation if the term already had another.
  void check_one_leader(const RaftNode& node);
  // Records the node's durable vote, and reports a violation if it voted for another in that term.
  void check_one_vote(const Step& step);
  // Checks that a restart has kept the durable term, vote and entries.
  void check_persistent_state(const Step& step);

  // Logs (invariants/log_safety.cpp).
  // Compares two states of one node's log: up to where it is unchanged, how many entries were
  // removed, and whether a snapshot replaced it.
  static LogChange change_between(const Log& before, const Log& now);
  // Updates the copy `before` to match `now`.
  static void follow(Log& before, const Log& now, const LogChange& change);
  // Checks Log Matching for the node's new entries, and that any truncation was allowed.
  void check_log(const Step& step, const LogChange& change);
  // Checks log-matching for a new entry.
  void check_appended(const RaftNode& node, Index index);
  // Reports a violation if a leader truncated its log, or a node removed entries without a
  // conflict.
  void check_truncation(const Step& step, const LogChange& change);

  // Membership changes (invariants/leadership.cpp).
  // Discards the recorded state and votes of the node at this index, because it rejoins empty.
  void forget(std::size_t place);
  // Checks that the node uses the latest configuration in its log or snapshot, and that a leader
  // does not start a membership change too early.
  void check_members(const Step& step, const LogChange& change);
  // Checks that a leader changed the members only after committing the previous change and an entry
  // of its own term.
  void check_change(const Step& step, Index index);
  // Returns the members that the node's log and snapshot prescribe.
  std::vector<NodeNumber> expected_members(const RaftNode& node) const;

  // Commitment (invariants/log_safety.cpp).
  // Records and checks the entries that the node committed in this step. Also checks that its
  // indexes have not decreased, and Leader Completeness if it is a new leader.
  void check_commits(const Step& step);
  const Committed& committed_at(Index index) const {
    return committed_[static_cast<std::size_t>(index - 1)];
  }
  // Checks Leader Completeness: a new leader must have all entries committed in earlier terms.
  void check_new_leader(const RaftNode& leader);
  // Checks that the leaders of later terms have the entry that `node` has just committed.
  void check_later_leaders(const RaftNode& node, Index index);
  // Returns notes for a violation report on why the leader may lack the committed entry at `index`.
  Facts why_incomplete(const RaftNode& leader, Index index) const;
  // Checks that a leader's new commit index is of its own term, and that a majority may have it.
  void check_leaders_commit(const RaftNode& node);
  // Checks that the commit index and the applied index never decrease.
  void check_monotonic_indexes(const Step& step);
  // Records the first commit of an index, which must be a leader's, and compares later ones with
  // it.
  void check_committed(const Step& step, Index index);
  // Describes the committing node's role, and for a follower whether its leader has the entry.
  std::string who_committed(const RaftNode& node, const Entry* entry, Index index) const;

  // State machines (invariants/log_safety.cpp).
  // Applies the newly committed entries to `machine_`, and records its digests after each.
  void replay_commits();
  // Checks that the node has applied only committed entries, and that its state machine matches the
  // reference one at the same index.
  void check_state(const Step& step);
  // Returns notes for a violation report on when and how the node's state machine, with digests
  // `found`, diverged from the reference one.
  Facts how_it_differs(const Step& step, const State& found) const;

  // Client replies (invariants/clients.cpp).
  // Calls `visit` for each register, set or counter that the operation reads if `reads` is true, or
  // else for each that it may write.
  template <typename Visit>
  static void for_each_object(OperationKind kind, const Value& operation, bool reads, Visit visit);
  // Returns the object's value in `machine_`, or a digest for the set; nil if it is unset, empty or
  // a zero counter.
  Value content_of(const ObjectId& place) const;
  // Returns the successive committed values of a register, set or counter, with their log indexes.
  const std::vector<Change>& changes_of(const ObjectId& place) const;
  // Records a committed request, and the new value of each object that it changed.
  void learn_change(Index index, const LogCommand& command);
  // Reports a stale read unless each returned value was current at some time since the read began.
  void check_read(const OpenRead& read, const Message& reply);
  // Returns whether the object had the value `answer` at index `asked_at` or later.
  bool is_possible(const ObjectId& place, Index asked_at, const Value& answer) const;
  // Returns the node that took the last step if it sent this reply, and otherwise null.
  const RaftNode* answerer_of(const Message& reply) const;
  // Returns notes for a violation report on a write that was acknowledged but not committed, such
  // as how many logs have it.
  Facts explain_uncommitted_ack(const Message& reply) const;
  // Returns notes for the report of a stale read, such as whether the value was ever committed and
  // whether a deposed leader served it.
  Facts why_stale(const ObjectId& place, const Value& answer, const Message& reply) const;

  Findings findings_;
  std::vector<Seen> seen_;  // by node index
  std::vector<const RaftNode*> nodes_;
  std::size_t stepped_ = 0;
  bool committed_something_ = false;  // whether the last step committed an entry

  std::map<Term, NodeName> leaders_;
  std::map<std::pair<std::size_t, Term>, Vote> votes_;  // by voter and term
  std::set<Term> voted_twice_;
  bool lost_entries_ = false;  // whether some restart has lost durable entries

  std::vector<EntrySummary> rows_;                            // by index; the first term seen there
  std::map<std::pair<Index, Term>, EntrySummary> more_rows_;  // entries with other terms

  bool has_seen_changes_ = false;  // whether any log has had a membership change
  std::map<Index, std::vector<std::string>> changes_of_members_;  // committed ones only

  std::vector<Committed> committed_;  // index 1 first
  Index counted_older_ = 0;           // the last entry of an older term committed by counting

  StateMachine machine_;       // has applied all entries known to be committed
  std::vector<State> states_;  // by the number of entries applied
  bool sees_all_ = true;

  ReadSubject keyless_reads_;
  std::unordered_set<std::uint64_t> committed_requests_;
  std::unordered_set<std::uint64_t> changing_transactions_;  // transactions that write
  std::map<ObjectId, std::vector<Change>> changes_;
  std::unordered_map<std::uint64_t, OpenRead> open_reads_;
};

}  // namespace faultrig::raft_kv
