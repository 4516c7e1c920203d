// The checks behind invariants.hpp.
//
// Order: each node numbers its writes without gaps or reuse, even across restarts. A log takes each
// write once, after its causal predecessors (Birman, Schiper and Stephenson, 1991, section 5.1).
// Cost: O(nodes) per logged write.
//
// Durability: after a restart, a node's log has every acknowledged or visible write, in the same
// order. Cost: a restart is linear in the log. A reply searches the local writes backwards, and
// usually stops at the first.
#include <algorithm>

#include "targets/causal_kv/invariants.hpp"

namespace faultrig::causal_kv {
namespace {

std::string name_of(const CausalNode& node, NodeIndex origin, Sequence sequence) {
  return tell("write {} of {}", sequence, node.nodes()[origin]);
}
std::string name_of(const CausalNode& node, const Write& write) {
  return name_of(node, write.origin, write.sequence);
}

}  // namespace

// --- order ---

void Invariants::check_own(const Step& step, const SharedWrite& write) {
  std::vector<KnownWrite>& own = writes_[write->origin];
  const auto place = static_cast<std::size_t>(write->sequence) - 1;
  if (place < own.size() && own[place].write != nullptr) {
    const bool is_same = own[place].write->digest == write->digest;
    report(findings_, is_same ? "delivered-once" : "origin-sequence", {"a number was used again"},
           "{} makes {} a second time{}", step.node, name_of(step.node, *write),
           is_same ? "" : ", with other contents");
    if (is_same) return;
  } else {
    if (place != own.size()) {
      report(findings_, "origin-sequence", {"numbers were left out"},
             "{} makes {} after its write {}", step.node, name_of(step.node, *write), own.size());
    }
    check_dependencies(step, *write);
  }
  if (own.size() <= place) own.resize(place + 1);
  own[place] = {write, step.seen.clock};
}

// It says that it comes after all that its node had, and its stamp is above all of that, so that it
// wins over it.
void Invariants::check_dependencies(const Step& step, const Write& write) {
  const VectorClock& had = step.seen.clock;
  for (NodeIndex node = 0; node < had.size(); ++node) {
    if (node == write.origin || write.after[node] >= had[node]) continue;
    report(findings_, "dependencies",
           {write.after[node] == 0 ? "a node was left out" : "the count was too low"},
           "{} of {} says that it comes after {}, and its node had {}", name_of(step.node, write),
           step.node, write.after, had);
    break;
  }
  if (write.stamp > step.seen.latest_stamp) return;
  report(findings_, "conflict-order", {}, "{} has stamp {}, and its node had one with stamp {}",
         name_of(step.node, write), write.stamp, step.seen.latest_stamp);
}

void Invariants::check_delivered(const Step& step, const SharedWrite& write) {
  const auto& [node, seen] = step;
  std::vector<KnownWrite>& made = writes_[write->origin];
  const auto place = static_cast<std::size_t>(write->sequence) - 1;
  const bool is_known = place < made.size() && made[place].write != nullptr;
  if (!is_known || made[place].write->digest != write->digest) {
    report(findings_, "origin-sequence",
           {is_known ? "a number was used again" : "its node had lost it"}, "{} takes {}, {}", node,
           name_of(node, *write),
           is_known ? "which has other contents at its node" : "which its node has not made");
    return;
  }
  made[place].is_elsewhere = true;
  if (write->sequence <= seen.clock[write->origin]) {
    return report(findings_, "delivered-once", {}, "{} takes {} again, or after a later one", node,
                  name_of(node, *write));
  }
  check_order(step, *write, made[place].after);
}

// `after` is what it really comes after.
void Invariants::check_order(const Step& step, const Write& write, const VectorClock& after) {
  const VectorClock& has = step.seen.clock;
  std::vector<std::string> missing;
  NodeIndex from = write.origin;  // of the first write that is missing
  if (has[from] < write.sequence - 1) {
    missing.emplace_back("an earlier write of its node was missing");
  }
  for (NodeIndex other = 0; other < after.size(); ++other) {
    if (other == write.origin || has[other] >= after[other]) continue;
    if (missing.empty()) from = other;
    missing.emplace_back("a write of another node was missing");
    if (write.after[other] <= has[other]) missing.emplace_back("it did not say so");
    break;
  }
  if (missing.empty()) return;
  report(findings_, "causal-delivery", missing,
         "{} takes {} without {}, which comes before it (it comes after {}, and {} has {})",
         step.node, name_of(step.node, write), name_of(step.node, from, has[from] + 1), after,
         step.node, has);
}

// --- durability ---

namespace {

bool is_it(const Write& write, const Change& change, const Message& reply) {
  return write.kind == change.kind && write.key == change.key && write.value == change.value &&
         (change.kind != WriteKind::id ||
          reply.body.string_or("id", "") == unique_id(reply.src, write.sequence));
}

std::string name_of(const Change& change) {
  switch (change.kind) {
    case WriteKind::put:
      return tell("its write of key {}", change.key);
    case WriteKind::element:
      return tell("its add of element {}", change.value);
    case WriteKind::delta:
      return tell("its add of {}", change.value);
    case WriteKind::id:
      return "its id";
  }
  return "?";
}

}  // namespace

// `step.seen` is from the life before.
void Invariants::check_survived(const Step& step) {
  const auto& [node, before] = step;
  const WriteLog& log = node.log();
  const std::size_t common = std::min(before.log.size(), log.size());
  std::size_t same = 0;
  while (same < common && before.log[same]->digest == log.at(same)->digest) ++same;
  const Sequence own = log.clock()[node.index()];
  if (same < before.shown || own < before.acknowledged) {
    report(findings_, "durable-promise",
           {own < before.acknowledged ? "an acknowledged write was missing"
                                      : "only writes that it had shown were missing"},
           "{} restarts with {} of the {} writes that it had shown", node,
           std::min(same, before.shown), before.shown);
  }
  // What it has lost and nobody else has never was.
  std::vector<KnownWrite>& made = writes_[node.index()];
  while (std::ssize(made) > own && !made.back().is_elsewhere) made.pop_back();
}

void Invariants::on_request(const Message& request) {
  std::optional<Change> change = change_in(request.body);
  if (!change) return;
  open_changes_[{request.src, request.body.integer_or("msg_id", -1)}] = *std::move(change);
}

// A client that is told that a write is done can read it at that node.
void Invariants::on_reply(const Message& reply) {
  if (stepped_ == nullptr || stepped_->name() != reply.src) return;
  const auto asked = open_changes_.extract({reply.dest, reply.body.integer_or("in_reply_to", -1)});
  // Errors are refusals: nothing was done.
  if (!asked || reply.type() == "error") return;
  const Change& change = asked.mapped();
  Seen& seen = seen_[stepped_->index()];
  for (std::size_t place = seen.shown; place > 0; --place) {
    const Write& shown = *seen.log[place - 1];
    if (shown.origin != stepped_->index() || !is_it(shown, change, reply)) continue;
    seen.acknowledged = std::max(seen.acknowledged, shown.sequence);
    return;
  }
  report(findings_, "acknowledged-write", {}, "{} tells {} that {} is done, and does not show it",
         reply.src, reply.dest, name_of(change));
}

}  // namespace faultrig::causal_kv
