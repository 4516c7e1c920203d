// What must hold in every moment of a raft_kv cluster, checked from outside on the states of its
// nodes, after every step of every node.
//
// The properties are in invariants/, a file a group, which says what they promise and how that is
// seen: elections (election-safety, one-vote, durable-promise), logs (log-matching,
// leader-append-only, cut-on-conflict), members (one-change, members-of-log), commits
// (leader-completeness, state-machine-safety, own-term-commit, commit-quorum, leader-commits-first,
// monotone-commit, monotone-applied), states (state-digest, apply-after-commit) and clients
// (acknowledged-write, stale-read). They see states, never bug switches.
//
// A simulation calls this millions of times a second, so only the node that took the step is looked
// at, and only where it has changed: a step that changed nothing costs a few comparisons and no
// allocation, any other what is new. Memory is linear in the committed entries of the run.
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

  // The nodes must be RaftNodes.
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override;
  void on_request(const Message& request) override;
  void on_reply(const Message& reply) override;
  const std::vector<Violation>& violations() const override { return findings_.violations(); }

  // False once an entry was committed and put into a snapshot without ever being shown here; from
  // then on neither states nor answers to clients are checked.
  bool sees_all() const { return sees_all_; }
  // Entries known to be committed.
  Index committed() const { return std::ssize(committed_); }

 private:
  using Facts = std::vector<std::string>;
  // A node after its last step, life by life.
  struct Seen {
    int lives = 0;
    int step_downs = 0;  // within a term
    Role role = Role::follower;
    Term term = 0;
    Index commit = 0;
    Index applied = 0;
    Index durable = 0;
    Index snapshot = 0;
    HardState promised;
    std::uint64_t promises = 0;
    std::uint64_t log_version = 0;  // of the node's log, of which this is a copy
    Log log;
  };
  // One step of one node: what it is and what it was.
  struct Step {
    const RaftNode& node;
    std::size_t place = 0;
    Seen& before;
    bool is_start = false;  // the first step of a life

    bool leads_on() const {
      return !is_start && node.role() == Role::leader && before.role == Role::leader &&
             before.term == node.term();
    }
    bool is_new_leader() const { return node.role() == Role::leader && !leads_on(); }
  };
  struct Vote {
    NodeName candidate;
    int life = 0;
    int step_downs = 0;
  };
  struct LogChange {
    Index kept = 0;       // unchanged up to here; what is above it in the new log is new
    Index cut = 0;        // entries that were there before above `kept`
    bool is_new = false;  // another base, which was not a compaction of this log
  };
  struct Row {  // an entry when it was first seen
    Term term = 0;
    std::uint64_t digest = 0;
    Term before = 0;  // the term of the entry before it
  };
  struct Committed {
    Entry entry;           // term 0: nobody showed it, it is not compared
    Term commit_term = 0;  // of the node that was first seen to have committed it
  };
  struct State {
    std::uint64_t data = 0;
    std::uint64_t sessions = 0;
    bool was_repeat = false;  // the command had been done before
    bool is_same(const State& other) const {
      return data == other.data && sessions == other.sessions;
    }
  };
  // What an operation reads or changes: a register by its key, or the set or the counter with nil.
  using Place = std::pair<ReadSubject, Value>;
  struct Change {
    Index index = 0;
    Value content;
  };
  struct OpenRead {
    OperationKind kind{};
    Value operation;
    Index asked_at = 0;
  };

  void look(const Step& step);
  template <typename... Parts>
  void report(const char* property, Facts facts, fmt::format_string<Parts...> what,
              Parts&&... parts) {
    findings_.report(property, fmt::format(what, std::forward<Parts>(parts)...), std::move(facts));
  }

  // invariants/leadership.cpp
  void check_elections(const Step& step);
  void check_one_leader(const RaftNode& node);
  void check_one_vote(const Step& step);
  void check_promises(const Step& step);

  // invariants/log_safety.cpp
  static LogChange change_between(const Log& before, const Log& now);
  static void follow(Log& before, const Log& now, const LogChange& change);
  void check_log(const Step& step, const LogChange& change);
  void check_appended(const RaftNode& node, Index index);
  void check_cut(const Step& step, const LogChange& change);

  // invariants/leadership.cpp
  void forget(std::size_t place);
  void check_members(const Step& step, const LogChange& change);
  void check_change(const Step& step, Index index);
  std::vector<NodeNumber> members_after(const RaftNode& node) const;

  // invariants/log_safety.cpp
  void check_commits(const Step& step);
  const Committed& committed_at(Index index) const {
    return committed_[static_cast<std::size_t>(index - 1)];
  }
  void check_new_leader(const RaftNode& leader);
  void check_later_leaders(const RaftNode& node, Index index);
  Facts why_incomplete(const RaftNode& leader, Index index) const;
  void check_leaders_commit(const RaftNode& node);
  void check_direction(const Step& step);
  void check_committed(const Step& step, Index index);
  std::string who_committed(const RaftNode& node, const Entry* entry, Index index) const;

  // invariants/log_safety.cpp
  void replay_commits();
  void check_state(const Step& step);
  Facts how_it_differs(const Step& step, const State& found) const;

  // invariants/clients.cpp
  template <typename Visit>
  static void for_each_place(OperationKind kind, const Value& operation, bool reads, Visit visit);
  Value content_of(const Place& place) const;
  const std::vector<Change>& changes_of(const Place& place) const;
  void learn_change(Index index, const LogCommand& command);
  void check_read(const OpenRead& read, const Message& reply);
  bool is_possible(const Place& place, Index asked_at, const Value& answer) const;
  const RaftNode* answerer_of(const Message& reply) const;
  Facts why_unfounded(const Message& reply) const;
  Facts why_stale(const Place& place, const Value& answer, const Message& reply) const;

  Findings findings_;
  std::vector<Seen> seen_;  // by place
  std::vector<const RaftNode*> nodes_;
  std::size_t stepped_ = 0;
  bool committed_something_ = false;  // the last step

  std::map<Term, NodeName> leaders_;
  std::map<std::pair<std::size_t, Term>, Vote> votes_;  // by place of the voter
  std::set<Term> voted_twice_;
  bool lost_entries_ = false;  // in a restart

  std::vector<Row> rows_;                            // by index; the first term seen there
  std::map<std::pair<Index, Term>, Row> more_rows_;  // of other terms

  bool has_seen_changes_ = false;                                 // of members, in some log
  std::map<Index, std::vector<std::string>> changes_of_members_;  // that are committed

  std::vector<Committed> committed_;  // index 1 first
  Index counted_older_ = 0;           // the last entry of an older term committed by counting

  StateMachine machine_;       // after all that is known as committed
  std::vector<State> states_;  // after so many entries
  bool sees_all_ = true;

  ReadSubject keyless_reads_;
  std::unordered_set<std::uint64_t> committed_requests_;
  std::unordered_set<std::uint64_t> changing_transactions_;  // others only read
  std::map<Place, std::vector<Change>> changes_;
  std::unordered_map<std::uint64_t, OpenRead> open_reads_;
};

}  // namespace faultrig::raft_kv
