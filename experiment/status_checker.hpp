// Checks what the nodes of a replicated system log about themselves, as [roles] describes it: a
// node's term never falls, it votes once in a term, and equal indexes have equal states.
//
// Each source of terms is compared only with itself while a process lives, because different
// threads may log them. A node may log a term or a vote before it has stored it. So after a restart
// it is held only to what it logged well before, and to the terms that it led. A sole voter needs
// no votes and may lead before it has stored its term, so that term binds it only once it has
// acknowledged a write. A fall to term 0 counts as a restart within the process. A node that logs
// its old terms again, all of them and at once, is replaying its log.
//
// Without `term_log`, terms are also taken from lines such as "became follower at term 3", if
// `leader_log` accounts for all similar lines about leaders. Such terms bind only their process.
//
// Source: Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm", Figure 2.
// Cost: a match of each pattern for each line. Only recent votes and states are kept.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

class StatusChecker {
 public:
  // A node that has run undisturbed for this long has stored what it logged before.
  static constexpr Duration time_to_persist = std::chrono::seconds(3);

  explicit StatusChecker(const TargetManifest& manifest);
  // Returns whether the manifest gives any way to read leaders, terms, votes or states.
  bool has_sources() const { return leader_ || term_ || vote_ || state_ || has_query_; }
  // Returns whether the manifest gives a log pattern or a query that can report state hashes.
  bool reads_states() const { return state_ || has_query_; }
  // Returns whether the manifest has a status query, `roles.status`.
  bool has_query() const { return has_query_; }

  // Checks one line of a node's log.
  void take(const NodeName& node, const std::string& line, Time now);
  // Records that the node has run for this much longer, with a working disk.
  void note_running(const NodeName& node, Duration length) { nodes_[node].running += length; }
  // Sets whether a node may now be the only voter.
  void note_sole_voter(bool may_be_one) { has_sole_voter_ = may_be_one; }
  // Records that the node has acknowledged a write that was sent at `sent`.
  void note_write(const NodeName& node, Time sent) { nodes_[node].last_write = sent; }
  // Records a restart. Lines that arrive before `settled` may come from the old or the new process.
  void note_restart(const NodeName& node, Time now, Time settled);
  // Discards what the node has logged, because it has left the system or lost its data.
  void forget(const NodeName& node);

  // Returns the first violation of each kind. One that depends on inferred or possibly replayed
  // terms is added only by `note_in`, since a later line may refute it.
  const std::vector<BrokenInvariant>& violations() const { return violations_; }
  // The index in the node's last report of its state.
  std::optional<std::int64_t> index_of(const NodeName& node) const;
  // Adds the violations about terms, votes and states to the record, and says what could not be
  // checked. It omits violations that a mistaken log pattern may explain.
  void note_in(RunRecord& record) const;

 private:
  enum class Source { leader, log, query, inferred };
  struct Report {
    NodeName node;
    Time at{};
    std::string line;
    Value value = {};       // the vote or the hash
    std::int64_t term = 0;  // set if a term is reported
    Duration running{};     // for how long the node had run by then
    int process = 0;
    bool is_of_sole_voter = false;
  };
  // A decrease of the term after a restart. It is a violation unless the awaited terms follow at
  // once.
  struct PossibleReplay {
    BrokenInvariant violation;
    std::set<std::int64_t> awaited;
  };
  struct Group {
    std::set<std::int64_t> logged_terms;  // the latest ones
    std::optional<PossibleReplay> replay;
    std::map<Source, std::deque<Report>> terms;  // of the current process, increasing
    std::optional<Report> stored_term;     // the highest that an earlier process must have kept
    std::map<std::int64_t, Report> votes;  // by term
  };
  struct Node {
    std::map<Value, Group> groups;
    Duration running{};
    int process = 0;
    Time restarted{}, settled = Time::min();
    Time last_write = Time::min();
    std::optional<std::int64_t> index;
  };

  // Keeps only the highest term and the votes that the node must have stored before its restart.
  static void restart_group(const Node& node, Group& group);
  // Treats a fall to term 0 as a restart within the process.
  void note_term_zero(const Node& node, Group& group, const Report& report);
  // Checks the term, vote and state in the JSON result of a status query, except those that have a
  // pattern of their own.
  void take_query(const Report& report);
  // Checks the term in a line about a change of role. A line about becoming leader that
  // `leader_log` misses turns this inference off.
  void take_inferred(const Report& report, bool is_leader_line);
  // Records a term that a node reported, and a violation if it is below an earlier term of that
  // node or one that had to survive a restart. Does nothing without a term.
  void take_term(Source source, const Value& fields, std::optional<std::int64_t> term,
                 Report report);
  // Dismisses a possible replay once all its awaited terms have come, or reports its violation if
  // they are late.
  void follow_replay(Group& group, const Report& report);
  // Records a node's vote, and a violation if the node has voted differently in the same term.
  void take_vote(const Value& fields, Report report);
  // Records a node's state hash at an index, and a violation if another hash was reported for it.
  void take_state(const Value& fields, Report report);
  // Builds a violation that quotes both lines, without recording it.
  BrokenInvariant conflict(std::string property, std::string headline, const Report& first,
                           const Report& second) const;
  // Records the first violation of each property, except one about terms or votes whose lines seem
  // to describe another node.
  void add(BrokenInvariant violation);
  // Remembers the first sign that a pattern captured the wrong number; see describe_partial_number.
  void note_number(std::int64_t number, const Report& report);

  std::optional<LogExpression> leader_, term_, vote_, state_, role_change_;
  bool demands_leaders_ = false;
  bool has_query_;
  bool have_states_never_agreed_ = false;  // in the first few comparisons
  bool ignores_entry_terms_;               // unless `term_log` names one
  std::map<NodeName, Node> nodes_;
  std::map<std::pair<std::int64_t, Value>, Report> states_;  // by index and group
  std::vector<BrokenInvariant> violations_;
  std::optional<BrokenInvariant> inferred_violation_;
  bool knows_role_changes_ = false;  // one was also a line of `leader_log`
  bool has_term_line_ = false, has_vote_line_ = false, has_state_line_ = false;
  bool has_leader_line_ = false, has_hash_without_index_ = false;
  bool has_query_result_ = false;
  bool has_sole_voter_ = false;
  std::set<NodeName> restarted_within_;  // their terms fell to 0
  std::uint64_t equal_states_ = 0;
  std::string word_as_vote_;      // the first sign that `vote_log` matches other lines
  std::string partial_number_;    // the first sign that a pattern captures only some digits
  std::string line_about_peer_;   // the first that a violation would rest on
  std::string line_about_entry_;  // likewise
  StatusRecord counts_;
};

// A message if the line has this number only as a part of a longer one, as when a pattern has \d in
// place of \d+, or only with a unit after it; otherwise empty.
std::string describe_partial_number(const std::string& line, std::int64_t number);

// Returns a regular expression for log lines in which a node takes a role, with the groups `role`
// and `term`.
std::string role_change_pattern();

}  // namespace faultrig
