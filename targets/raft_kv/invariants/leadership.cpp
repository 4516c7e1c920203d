// The safety of elections and of membership changes.
#include "targets/raft_kv/invariants.hpp"

namespace faultrig::raft_kv {

// Checks Election Safety (Raft paper, Figure 3), that a node votes at most once per term, even
// across restarts (section 5.2), and that a restart keeps the persistent state (section 5.1, Figure
// 2).
//
// A disk that loses or corrupts synced data also violates the last, through no fault of the node.
// Cost: O(log n) for a change of role, term or vote.
void Invariants::check_elections(const Step& step) {
  const Seen& before = step.before;
  if (step.is_start && before.lives > 0) check_persistent_state(step);
  if (!step.is_start && before.role != Role::follower && step.node.role() == Role::follower &&
      before.term == step.node.term()) {
    ++step.before.step_downs;
  }
  if (step.is_start || before.promised != step.node.promised()) check_one_vote(step);
  if (step.is_new_leader()) check_one_leader(step.node);
}

void Invariants::check_one_leader(const RaftNode& node) {
  const NodeName& first = leaders_.emplace(node.term(), node.name()).first->second;
  if (first == node.name()) return;
  report(
      "election-safety",
      {voted_twice_.contains(node.term()) ? "a voter voted twice" : "nobody was seen voting twice"},
      "{} and {} are both leader of term {}", first, node.name(), node.term());
}

void Invariants::check_one_vote(const Step& step) {
  const HardState& promised = step.node.promised();
  if (promised.vote.empty()) return;
  const int life = step.before.lives + (step.is_start ? 1 : 0);
  const Vote vote{promised.vote, life, step.before.step_downs};
  const Vote& first = votes_.emplace(std::pair(step.place, promised.term), vote).first->second;
  if (first.candidate == vote.candidate) return;
  voted_twice_.insert(promised.term);
  const char* between = first.life != vote.life               ? "restarted between the votes"
                        : first.step_downs != vote.step_downs ? "stepped down between the votes"
                                                              : "no restart between the votes";
  report("one-vote", {between}, "{} voted for {} and for {} in term {}", step.node.name(),
         first.candidate, vote.candidate, promised.term);
}

// What was on the disk before and is not there now.
void Invariants::check_persistent_state(const Step& step) {
  const HardState& before = step.before.promised;
  const HardState& now = step.node.promised();
  const char* missing = nullptr;
  if (now.term < before.term) {
    missing = "the term was missing";
  } else if (now.term == before.term && !before.vote.empty() && now.vote != before.vote) {
    missing = "the vote was missing";
  }
  const Log& old = step.before.log;
  const Log& log = step.node.log();
  Index index = std::max(old.base_index(), log.base_index()) + 1;
  for (; index <= step.before.durable && old.find(index) != nullptr && !lost_entries_; ++index) {
    const Entry* entry = log.find(index);
    lost_entries_ = entry == nullptr || *entry != *old.find(index);
    if (lost_entries_) missing = "entries were missing";
  }
  if (missing == nullptr) return;
  Facts facts = {missing};
  const auto vote = votes_.find({step.place, before.term});
  if (vote != votes_.end() && vote->second.step_downs != step.before.step_downs) {
    facts.push_back("stepped down since the vote");
  }
  report("durable-promise", std::move(facts),
         "{} restarts with term {}, vote `{}` and entries up to {}, and had promised term {}, vote "
         "`{}` and entries up to {}",
         step.node.name(), now.term, now.vote, log.last_index(), before.term, before.vote,
         step.before.durable);
}

// A node that joins reuses the name of one that left, but is not bound by that node's votes or log.
void Invariants::forget(std::size_t place) {
  const int lives = seen_[place].lives;
  seen_[place] = Seen();
  seen_[place].lives = lives;
  std::erase_if(votes_, [&](const auto& vote) { return vote.first.first == place; });
}

// Checks that a leader changes the membership only after the previous change and an entry of its
// own term are committed (dissertation, section 4.1, and the correction of 2015), and that every
// node uses the latest configuration in its log or snapshot. Cost: nothing without membership
// changes; otherwise a truncation is linear in the log.
void Invariants::check_members(const Step& step, const LogChange& change) {
  const Log& log = step.node.log();
  bool names_members = false;
  for (Index index = change.kept + 1; index <= log.last_index(); ++index) {
    if (!log.at(index).command->members) continue;
    names_members = true;
    if (step.is_still_leader()) check_change(step, index);
  }
  const bool is_other = step.is_start || change.cut > 0 || change.is_new;
  has_seen_changes_ = has_seen_changes_ || names_members;
  if (!names_members && (!is_other || !has_seen_changes_)) return;
  // Where a snapshot ends beyond what anybody showed, it may say more than is known here.
  if (log.base_index() > committed()) return;
  if (step.node.members() == expected_members(step.node)) return;
  report("members-of-log",
         {step.is_start    ? "after a restart"
          : change.is_new  ? "after a snapshot was installed"
          : change.cut > 0 ? "after its log was cut"
                           : "after an entry was appended"},
         "{} goes by other members than its log names", step.node.name());
}

void Invariants::check_change(const Step& step, Index index) {
  const RaftNode& node = step.node;
  const Index committed_before = step.before.commit;
  Facts why;
  if (step.before.log.term_at(committed_before) != node.term()) {
    why.push_back("nothing of its term was committed");
  }
  for (Index before = index - 1; before > std::max(committed_before, node.log().base_index());
       --before) {
    if (node.log().at(before).command->members) {
      why.push_back("the change before was not committed");
      break;
    }
  }
  if (why.empty()) return;
  const std::string text = why.front();
  report("one-change", std::move(why), "{} leads term {} and changes the members in entry {}: {}",
         node.name(), node.term(), index, text);
}

std::vector<NodeNumber> Invariants::expected_members(const RaftNode& node) const {
  const Log& log = node.log();
  const std::vector<std::string>* names = nullptr;
  for (Index index = log.last_index(); index > log.base_index() && names == nullptr; --index) {
    const auto& members = log.at(index).command->members;
    if (members) names = &*members;
  }
  const auto later = changes_of_members_.upper_bound(log.base_index());
  if (names == nullptr && later != changes_of_members_.begin()) names = &std::prev(later)->second;
  std::vector<NodeNumber> members;
  for (NodeNumber place = 0; place < std::ssize(nodes_); ++place) {
    const NodeName name = fmt::format("n{}", place + 1);
    if (names == nullptr || std::ranges::count(*names, name) > 0) members.push_back(place);
  }
  return members;
}

}  // namespace faultrig::raft_kv
