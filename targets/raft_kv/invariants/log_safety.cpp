// The safety of the replicated log: log matching, leader completeness and state machine safety.
#include "targets/raft_kv/invariants.hpp"

namespace faultrig::raft_kv {

Invariants::LogChange Invariants::change_between(const Log& before, const Log& now) {
  const Index bottom = now.base_index();
  // A compaction ends within the log as it was, at an entry of the term that the base has now. (An
  // entry that was both new and compacted within the step is not known; nor is it missed.)
  const bool is_new = before.term_at(bottom) != now.base_term();
  Index kept = is_new ? bottom : std::min(before.last_index(), now.last_index());
  while (kept > bottom && before.at(kept) != now.at(kept)) --kept;
  const Index cut = before.last_index() - std::max(kept, before.base_index());
  return {kept, std::max<Index>(0, cut), is_new};
}

void Invariants::follow(Log& before, const Log& now, const LogChange& change) {
  if (change.is_new) {
    before.reset(now.base_index(), now.base_term());
  } else {
    before.truncate_from(change.kept + 1);
    before.compact_to(now.base_index());
  }
  while (before.last_index() < now.last_index()) before.append(now.at(before.last_index() + 1));
}

// Checks Log Matching and Leader Append-Only (Raft paper, Figure 3), and that a follower deletes
// only entries that conflict with its leader's (Figure 2, AppendEntries rule 3).
//
// Log Matching is checked by induction, not by comparing all pairs of logs. A table records, for
// each index and term, the entry's command and its predecessor's term. If every appended entry
// agrees with the table, two logs that share an entry share all earlier ones. This also covers logs
// that no longer exist. Cost: O(1) per appended entry, since a log is compared with its copy only
// from the end back to the first unchanged entry. Memory is linear in the run's entries.
void Invariants::check_log(const Step& step, const LogChange& change) {
  for (Index index = change.kept + 1; index <= step.node.log().last_index(); ++index) {
    check_appended(step.node, index);
  }
  if (!step.is_start && change.cut > 0) check_truncation(step, change);
}

void Invariants::check_appended(const RaftNode& node, Index index) {
  const Entry& entry = node.log().at(index);
  const EntrySummary row{entry.term, entry.digest, node.log().term_at(index - 1).value_or(0)};
  const auto place = static_cast<std::size_t>(index);
  if (rows_.size() <= place) rows_.resize(place + 1);
  if (rows_[place].term == 0) rows_[place] = row;
  const bool is_first = rows_[place].term == row.term;
  const EntrySummary& known =
      is_first ? rows_[place] : more_rows_.emplace(std::pair(index, row.term), row).first->second;
  if (known.digest == row.digest && known.before == row.before) return;
  const bool is_behind_another = known.before != row.before;
  report("log-matching",
         {is_behind_another ? "the entries before it differ" : "the commands differ"},
         "{} takes entry {} of term {} behind an entry of term {}; the same entry {}", node.name(),
         index, row.term, row.before,
         is_behind_another ? fmt::format("stands behind one of term {} elsewhere", known.before)
                           : "has another command elsewhere");
}

void Invariants::check_truncation(const Step& step, const LogChange& change) {
  const RaftNode& node = step.node;
  if (step.is_still_leader()) {
    report("leader-append-only", {}, "{} leads term {} and cuts its log behind entry {}",
           node.name(), node.term(), change.kept);
  }
  // A snapshot of somebody else's log replaces this one for another reason.
  if (change.is_new || node.log().last_index() > change.kept) return;
  report("cut-on-conflict", {}, "{} cuts off entries {} to {}, and nothing takes their place",
         node.name(), change.kept + 1, step.before.log.last_index());
}

// Checks Leader Completeness and State Machine Safety (Raft paper, Figure 3). A leader may count
// replicas only for an entry of its own term, and needs a majority (section 5.4.2). It commits
// before its followers do, and a commit index decreases only at a restart.
//
// By Log Matching, a leader that has the last committed entry has all earlier ones, so only that
// entry is looked up. Cost: O(1) for a step without commits, otherwise O(nodes) and O(new commits).
void Invariants::check_commits(const Step& step) {
  const Index before = step.before.commit;
  const Index now = step.node.commit_index();
  if (step.is_new_leader()) check_new_leader(step.node);
  if (!step.is_start) check_monotonic_indexes(step);
  if (step.is_still_leader() && now > before) check_leaders_commit(step.node);
  if (!step.is_start && now == before) return;
  // After a restart a node may find its commits again from the start.
  for (Index index = step.is_start ? 1 : std::min(before, now) + 1; index <= now; ++index) {
    check_committed(step, index);
  }
}

void Invariants::check_new_leader(const RaftNode& leader) {
  const Log& log = leader.log();
  const auto is_missing = [&](Index index) {
    return index > log.base_index() && log.term_at(index) != committed_at(index).entry.term;
  };
  Index last = committed();
  while (last > log.base_index() && committed_at(last).commit_term >= leader.term()) --last;
  if (!is_missing(last) || committed_at(last).entry.term == 0) return;
  Index first = last;
  while (is_missing(first - 1)) --first;
  const Committed& known = committed_at(first);
  report("leader-completeness", why_incomplete(leader, last),
         "{} leads term {} without entry {} of term {}, committed in term {}", leader.name(),
         leader.term(), first, known.entry.term, known.commit_term);
}

// A leader that does not know yet of its successor may still commit what it had replicated; then
// the successor has it.
void Invariants::check_later_leaders(const RaftNode& node, Index index) {
  const Committed& known = committed_at(index);
  for (const RaftNode* other : nodes_) {
    if (other == nullptr || other->role() != Role::leader || other->term() <= known.commit_term ||
        index <= other->log().base_index() || known.entry.term == 0 ||
        other->log().term_at(index) == known.entry.term) {
      continue;
    }
    report("leader-completeness", why_incomplete(*other, index),
           "{} leads term {} without entry {} of term {}, which {} commits in term {}",
           other->name(), other->term(), index, known.entry.term, node.name(), known.commit_term);
  }
}

Invariants::Facts Invariants::why_incomplete(const RaftNode& leader, Index index) const {
  const Log& log = leader.log();
  Facts facts;
  // Its opening entry is in the log already.
  const Index last = std::max(log.base_index(), log.last_index() - 1);
  const bool is_older = log.term_at(last).value_or(0) < committed_at(index).entry.term;
  if (counted_older_ >= index) {
    facts.push_back("an entry of an older term had been committed by counting");
  } else if (last < index) {
    facts.push_back("its log was shorter");
  } else {
    facts.push_back(is_older ? "its log was longer but older" : "its log was as up to date");
  }
  if (lost_entries_) facts.push_back("a restart had lost entries");
  if (findings_.has("cut-on-conflict")) facts.push_back("a log had been cut without a conflict");
  return facts;
}

void Invariants::check_leaders_commit(const RaftNode& node) {
  const Index index = node.commit_index();
  const std::optional<Term> term = node.log().term_at(index);
  if (term != node.term()) {
    counted_older_ = std::max(counted_older_, index);
    report("own-term-commit", {},
           "{} leads term {} and commits entry {} of term {} by counting replicas", node.name(),
           node.term(), index, term.value_or(0));
  }
  const std::size_t without = std::ranges::count_if(node.members(), [&](NodeNumber place) {
    const RaftNode* const other = nodes_[static_cast<std::size_t>(place)];
    if (other == nullptr) return false;  // its disk may have it
    return other->log().base_index() < index && other->log().term_at(index) != term;
  });
  if (2 * (node.cluster_size() - without) > node.cluster_size()) return;
  report("commit-quorum",
         {lost_entries_ ? "a restart had lost entries" : "no restart had lost entries"},
         "{} commits entry {} that {} of {} nodes do not have", node.name(), index, without,
         node.cluster_size());
}

void Invariants::check_monotonic_indexes(const Step& step) {
  const RaftNode& node = step.node;
  const bool is_snapshots = node.applied_index() == node.snapshot().last_index;
  const auto check = [&](const char* property, const char* what, Index before, Index now) {
    if (now >= before) return;
    report(property, {is_snapshots ? "a snapshot was installed" : "its log was cut"},
           "the {} index of {} goes back from {} to {}", what, node.name(), before, now);
  };
  check("monotone-commit", "commit", step.before.commit, node.commit_index());
  check("monotone-applied", "applied", step.before.applied, node.applied_index());
}

void Invariants::check_committed(const Step& step, Index index) {
  const RaftNode& node = step.node;
  const Entry* entry = node.log().find(index);
  if (entry == nullptr) {
    // This step put it into a snapshot: then it was in the log as last seen, if that log agrees
    // with the snapshot's last entry (one from elsewhere replaces a log that does not).
    const Entry* base = step.before.log.find(node.log().base_index());
    if (base != nullptr && base->term == node.log().base_term()) {
      entry = step.before.log.find(index);
    }
  }
  if (index > committed()) {
    committed_.push_back({entry == nullptr ? Entry() : *entry, node.term()});
    const auto& members = committed_.back().entry.command->members;
    if (members) changes_of_members_.emplace(index, *members);
    check_later_leaders(node, index);
    if (node.role() == Role::leader) return;
    report("leader-commits-first", {who_committed(node, entry, index)},
           "{} follows and commits entry {} before any leader has", node.name(), index);
    return;
  }
  const Entry& known = committed_at(index).entry;
  if (known.term == 0 || entry == nullptr || *entry == known) return;
  report("state-machine-safety", {who_committed(node, entry, index)},
         "{} commits at {} an entry of term {}; the one of term {} was committed there before",
         node.name(), index, entry->term, known.term);
}

std::string Invariants::who_committed(const RaftNode& node, const Entry* entry, Index index) const {
  if (node.role() == Role::leader) return "a leader committed it";
  for (const RaftNode* other : nodes_) {
    if (other == nullptr || other->role() != Role::leader || other->term() != node.term()) continue;
    const Log& log = other->log();
    const bool has_it =
        index <= log.base_index() || (entry != nullptr && log.term_at(index) == entry->term);
    return has_it ? "a follower committed what its leader has"
                  : "a follower committed what its leader does not have";
  }
  return "a follower committed it, its leader is gone";
}

// Applies newly committed entries to a reference state machine, and keeps its digests after each.
// check_state compares every node with the digests at its applied index, and checks that only
// committed entries are applied. A wrongly restored state thus shows at once, even if all nodes
// agree on it. Cost: one apply and 24 bytes per committed entry, and O(1) per comparison.
void Invariants::replay_commits() {
  while (std::ssize(states_) <= committed()) {
    const Index index = std::ssize(states_);
    const Entry& entry = committed_at(index).entry;
    if (entry.term == 0) sees_all_ = false;
    const bool is_command = !machine_.apply(*entry.command).is_nil();
    const std::uint64_t sessions = machine_.sessions().digest();
    const bool was_repeat = is_command && sessions == states_.back().sessions;
    states_.push_back({machine_.data_digest(), sessions, was_repeat});
    learn_change(index, *entry.command);
    committed_something_ = true;
  }
}

void Invariants::check_state(const Step& step) {
  const RaftNode& node = step.node;
  const Index applied = node.applied_index();
  if (!step.is_start && applied == step.before.applied &&
      node.snapshot().last_index == step.before.snapshot) {
    return;
  }
  if (applied > node.commit_index()) {
    report("apply-after-commit", {}, "{} has applied entry {}, and committed only up to {}",
           node.name(), applied, node.commit_index());
  }
  if (!sees_all_ || applied > committed()) return;
  const State found{node.machine().data_digest(), node.machine().sessions().digest()};
  if (found.is_same(states_[static_cast<std::size_t>(applied)])) return;
  report("state-digest", how_it_differs(step, found),
         "{} has applied entry {} and is not in the state that the committed entries give",
         node.name(), applied);
}

Invariants::Facts Invariants::how_it_differs(const Step& step, const State& found) const {
  const Index index = step.node.applied_index();
  const auto right = states_.begin() + index;
  const bool is_installed = index > step.before.applied && step.node.log().base_index() == index &&
                            step.node.snapshot().last_index == index &&
                            step.before.log.last_index() < index;
  Facts facts = {step.is_start  ? "after a restart"
                 : is_installed ? "after a snapshot was installed"
                                : "while applying",
                 found.data == right->data ? "only the sessions differ" : "entries differ"};
  const auto is_found = [&](const State& state) { return state.is_same(found); };
  if (std::any_of(right, states_.end(), is_found)) {
    facts.push_back("it is the state of a later entry");
  }
  const Index first = step.is_start ? index : std::max<Index>(step.before.applied + 1, 1);
  if (first <= index && std::any_of(states_.begin() + first, right + 1,
                                    [](const State& state) { return state.was_repeat; })) {
    facts.push_back("a repeated request was applied");
  }
  return facts;
}

}  // namespace faultrig::raft_kv
