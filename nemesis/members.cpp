#include "nemesis/members.hpp"
#include "nemesis/operator_actions.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "harness/backend_traits.hpp"

namespace faultrig {
namespace {

constexpr std::size_t max_answer_size = 160;
// Until a deposed leader hears from its successor, it may claim that a node has already left. That
// node would then lose its data while it is still a member.
constexpr Duration time_to_step_down = std::chrono::seconds(3);
constexpr const char* not_agreed = "the cluster had not agreed when the fault ended";

std::string answer_words(const std::string& answer) {
  if (answer.empty()) return "";
  return ", and the cluster responded: " + answer.substr(0, max_answer_size);
}

}  // namespace

FaultOrder StruckMembers::aim(const FaultDescription& fault, const FaultOrder& order,
                              FaultRecord& record) {
  Injection& injection = injections_[record.id] = {};
  if (fault.name == "join") {
    record.targets = {newcomer_};
    record.detail = newcomer_;
    injection.in.insert(newcomer_);
    return {"", order.kind, {}, {}, {}, {}};
  }
  if (fault.isolates_leader) {
    aim_at_leader(order, record, injection);
    return {"", order.kind, record.targets, {}, {}, {}};
  }
  const std::vector<std::string> words = aim_.targets_of(order);
  ResolvedTargets chosen = aim_.resolve(words);
  // A node that is outside cannot leave, so another one replaces a node that was chosen by its
  // role.
  const auto is_out = [&](const NodeName& node) { return !is_member(node); };
  if (words != chosen.nodes && std::ranges::all_of(chosen.nodes, is_out)) {
    chosen.nodes = cluster_.nodes();
    std::erase_if(chosen.nodes, is_out);
    if (!chosen.nodes.empty()) chosen.nodes = {aim_.random().pick(chosen.nodes)};
  }
  record.targets = chosen.nodes;
  record.detail = aim_.detail_of(words, chosen);
  (fault.name == "leave" ? injection.out : injection.renewed)
      .insert(chosen.nodes.begin(), chosen.nodes.end());
  return {"", order.kind, record.targets, {}, {}, {}};
}

// A leader that can reach another node is asked for one removal only, and only while all nodes are
// members: it would otherwise shrink the system to fewer nodes than it can grow back from.
void StruckMembers::aim_at_leader(const FaultOrder& order, FaultRecord& record,
                                  Injection& injection) {
  const NodeName leader = injection.leader = aim_.resolve({"leader"}).nodes.front();
  const bool is_cut_off = std::ranges::all_of(cluster_.nodes(), [&](const NodeName& node) {
    return node == leader || cluster_.links().link(leader, node).block != LinkRule::Block::none;
  });
  std::vector<NodeName> nodes =
      order.targets.empty() ? cluster_.nodes() : aim_.resolve(order.targets).nodes;
  std::erase_if(nodes, [&](const NodeName& node) {
    return node == leader || !is_member(node) || unconfirmed_.contains(node);
  });
  const bool is_settled = presence_.outside.empty() && unconfirmed_.empty();
  if (!is_cut_off && !is_settled) nodes.clear();
  const bool takes_all =
      is_cut_off && (!order.targets.empty() || (is_settled && aim_.random().below(2) == 0));
  if (!takes_all && !nodes.empty()) nodes = {aim_.random().pick(nodes)};
  record.targets = nodes;
  record.detail = fmt::format("{}{} is asked to remove {}", leader, is_cut_off ? ", cut off," : "",
                              nodes.empty() ? "no node" : fmt::format("{}", fmt::join(nodes, " ")));
}

void StruckMembers::collect_removals(Injection& injection, FaultRecord& record) {
  for (const auto& [node, id] : std::map(injection.removals)) {
    const std::optional<ActionResult> result = cluster_.actions().action_result(id);
    if (!result) cluster_.actions().cancel_action(id);
    record.evidence.push_back(
        {node, "removal " + (result ? describe(*result) : "had no result when the fault ended")});
    injection.removals.erase(node);
  }
}

Damage StruckMembers::damage_of(const FaultRecord& record) const {
  const Injection& injection = injections_.at(record.id);
  Damage damage{injection.out, {}};
  damage.held.insert(injection.renewed.begin(), injection.renewed.end());
  return damage;
}

void StruckMembers::strike(FaultRecord& record, Time) {
  for (const std::string& node : record.targets) last_[node] = record.id;
  Injection& injection = injections_.at(record.id);
  if (injection.leader.empty()) return;
  for (const NodeName& node : record.targets) {
    injection.asked.insert(node);
    injection.removals[node] = cluster_.members().begin_removal(injection.leader, node);
    record.took_effect = cluster_.status(injection.leader).state == NodeState::running;
  }
}

void StruckMembers::prove(FaultRecord& record, Time) {
  const auto injection = injections_.find(record.id);
  if (injection != injections_.end()) collect_removals(injection->second, record);
  if (!record.took_effect) {
    record.evidence.push_back({"", record.targets.empty() ? "affected no node" : not_agreed});
  }
}

void StruckMembers::release(const FaultRecord& record, Time now, Refusals&) {
  auto injection = injections_.extract(record.id);
  if (!injection.empty()) leave_unconfirmed(injection.mapped(), now);
}

void StruckMembers::spare(const std::vector<std::string>&, Time now,
                          std::vector<FaultRecord>& records, Refusals& refused) {
  for (auto& entry : injections_) {
    FaultRecord& record = records.at(static_cast<std::size_t>(entry.first) - 1);
    attempt(refused, [&] { collect_removals(entry.second, record); });
    leave_unconfirmed(entry.second, now);
  }
  // A majority is one of members, so all have to be back before anybody counts.
  injections_.clear();
  end();
}

void StruckMembers::leave_unconfirmed(Injection& injection, Time now) {
  for (const NodeName& node : injection.asked) unconfirmed_[node] = now + time_to_step_down;
}

bool StruckMembers::may_be_removed(const NodeName& node) const {
  const auto waiting = unconfirmed_.find(node);
  return (waiting == unconfirmed_.end() || now_ >= waiting->second) &&
         std::ranges::none_of(injections_,
                              [&](const auto& entry) { return entry.second.asked.contains(node); });
}

bool StruckMembers::is_to_be_member(const NodeName& node) const {
  const auto says = [&](auto names) {
    return std::ranges::any_of(
        injections_, [&](const auto& entry) { return (entry.second.*names).contains(node); });
  };
  if (says(&Injection::out)) return false;
  if (node != newcomer_ || !has_begun_ || says(&Injection::in)) return true;
  // Two members always remain, so the third must be back before another can leave. Stored
  // simulations replay without this.
  const bool is_needed =
      cluster_.nodes().size() == 3 && !traits_of(cluster_.backend()).is_deterministic;
  return is_needed && std::ranges::any_of(injections_, [](const auto& entry) {
           return !entry.second.out.empty() || !entry.second.renewed.empty();
         });
}

bool StruckMembers::is_to_be_renewed(const NodeName& node) const {
  return unconfirmed_.contains(node) || std::ranges::any_of(injections_, [&](const auto& entry) {
           return entry.second.renewed.contains(node);
         });
}

// One change after the other, but for who is to come: a system may be unable to let somebody go
// until another one is back.
std::optional<StruckMembers::Change> StruckMembers::next_change() const {
  const auto is_told = [&](MemberChange what) {
    return std::ranges::any_of(pending_changes_,
                               [&](const auto& entry) { return entry.second == what; });
  };
  if (is_told(MemberChange::add)) return std::nullopt;
  for (const NodeName& node : cluster_.nodes()) {
    if (pending_changes_.contains(node) || is_member(node) || !is_to_be_member(node)) continue;
    // Joining resets the node's data folder, so it waits for the disk. A simulated disk is
    // replaced.
    if (presence_.with_failing_disk.contains(node) && !traits_of(cluster_.backend()).is_simulated)
      continue;
    return Change{node, MemberChange::add};
  }
  // Neither of two members can go without the other's word, and that may be lost.
  const std::size_t members = cluster_.nodes().size() - presence_.outside.size();
  if (is_told(MemberChange::remove) || members <= 2) return std::nullopt;
  for (const NodeName& node : cluster_.nodes()) {
    if (is_member(node) && may_be_removed(node) &&
        (!is_to_be_member(node) || is_to_be_renewed(node))) {
      return Change{node, MemberChange::remove};
    }
  }
  return std::nullopt;
}

std::vector<int> StruckMembers::tend(std::vector<FaultRecord>& records) {
  std::vector<int> changed;
  while (const std::optional<Change> done = finish_change()) {
    execute(*done);
    const auto last = last_.find(done->node);
    if (last == last_.end()) continue;
    FaultRecord& cause = records[static_cast<std::size_t>(last->second - 1)];
    const bool joins = done->what == MemberChange::add;
    cause.evidence.push_back({done->node, (joins ? "joined" : "left") + answer_words(answer_)});
    std::erase_if(cause.evidence,
                  [](const FaultEvidence& seen) { return seen.what == not_agreed; });
    // A replacement is there once the new one is; a newcomer's leaving is no fault of its own.
    if (joins == (cause.kind != "leave")) cause.took_effect = true;
    changed.push_back(cause.id);
  }
  for (const auto& [node, what] : pending_changes_) {
    if (presence_.is_held_down(node) || presence_.with_failing_disk.contains(node)) continue;
    if (what == MemberChange::remove) {
      // A fault has killed it, and many systems need a node's own help to remove it.
      const bool is_live = !traits_of(cluster_.backend()).is_simulated;
      if (is_live && cluster_.status(node).state == NodeState::stopped) cluster_.start(node);
      continue;
    }
    if (!cluster_.members().may_start_joining(node)) continue;
    if (is_down(node)) cluster_.start(node);
    started_early_.insert(node);
  }
  return changed;
}

// A change that the system has agreed to by now, if any.
std::optional<StruckMembers::Change> StruckMembers::finish_change() {
  if (const std::optional<Change> next = next_change()) {
    // Clients are told first, and some systems end a node that has left.
    if (next->what == MemberChange::remove) presence_.outside.insert(next->node);
    cluster_.members().tell_members(next->node, next->what);
    pending_changes_.emplace(next->node, next->what);
  }
  for (const auto& [node, what] : pending_changes_) {
    const std::optional<std::string> answer = cluster_.members().members_answer(node);
    if (!answer) continue;
    answer_ = *answer;
    std::optional<Change> done = Change{node, what};
    pending_changes_.erase(node);
    return done;
  }
  return std::nullopt;
}

void StruckMembers::execute(const Change& change) {
  const NodeName& node = change.node;
  if (change.what == MemberChange::remove) {
    cluster_.kill(node);
    for (auto& entry : injections_) entry.second.renewed.erase(node);
    unconfirmed_.erase(node);
    return;
  }
  presence_.outside.erase(node);
  // A fault that holds the node down starts it when it ends.
  const bool is_up = started_early_.erase(node) > 0 && !is_down(node);
  if (!is_up && !presence_.is_held_down(node)) cluster_.start(node);
}

bool StruckMembers::is_down(const NodeName& node) const {
  const NodeState state = cluster_.status(node).state;
  return state == NodeState::stopped || state == NodeState::exited;
}

std::string StruckMembers::unsettled() const {
  std::vector<std::string> missing;
  for (const NodeName& node : cluster_.nodes()) {
    const bool is_asked = std::ranges::any_of(
        injections_, [&](const auto& entry) { return entry.second.asked.contains(node); });
    if (!is_member(node) || is_asked || unconfirmed_.contains(node)) missing.push_back(node);
  }
  if (!missing.empty()) {
    return fmt::format("{} {} not joined again", fmt::join(missing, ", "),
                       missing.size() == 1 ? "has" : "have");
  }
  return "";
}

}  // namespace faultrig
