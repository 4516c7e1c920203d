// What a coordinator does about owners that are silent: it asks again, and with sloppy quorums has
// the next nodes of the ring stand in for them (Dynamo, section 4.6). A node that coordinates a
// write keeps a hint of its own for every owner that has not stored it, whoever else does.
#include <algorithm>

#include "targets/dynamo/dynamo_node.hpp"

namespace faultrig::dynamo {

void DynamoNode::set_look_timer() {
  if (operations_.empty()) return effects_->cancel_timer(look_timer);
  NodeTime first = NodeTime::max();
  for (const auto& [id, operation] : operations_) first = std::min(first, operation.next_look);
  effects_->set_timer(look_timer, std::max(first - clocks_.monotonic, NodeTime(0)));
}

void DynamoNode::on_look_timer() {
  for (auto at = operations_.begin(); at != operations_.end();) {
    Operation& operation = at->second;
    const bool is_due = operation.next_look <= clocks_.monotonic;
    if (is_due) look_again(operation);
    at = is_due && is_over(operation) ? operations_.erase(at) : std::next(at);
  }
  set_look_timer();
}

void DynamoNode::look_again(Operation& operation) {
  operation.next_look += milliseconds(config_.hint_ms);
  ++operation.looks;
  const bool is_answered = operation.phase == Operation::Phase::closing;
  if (!is_answered && clocks_.monotonic >= operation.give_up) {
    // A write of which there is a version may still take effect.
    const bool has_begun = operation.kind != Kind::read && !operation.outgoing.empty();
    refuse(operation.request, has_begun ? ErrorCode::timeout : ErrorCode::temporarily_unavailable,
           has_begun ? "too few nodes have stored it" : "too few nodes answer");
  } else if (operation.phase == Operation::Phase::fetching) {
    ask(operation, operation.owners);
    if (is_sloppy()) ask(operation, operation.others);
    // A node that was not an owner counts from now on.
    if (has_read_quorum(operation)) on_fetched(operation);
  } else if (operation.kind != Kind::read && is_sloppy()) {
    replace_silent_owners(operation);
  } else if (!is_answered) {
    store(operation, operation.owners_without(operation.stored));
  }
}

void DynamoNode::replace_silent_owners(Operation& operation) {
  const auto keep_hint = [&](NodeIndex node, NodeIndex owner) {
    send(node, Store{operation.id, operation.key, operation.outgoing, owner});
  };
  for (const NodeIndex owner : operation.owners_without(operation.stored)) {
    if (owner == self_) continue;
    if (operation.hinted.insert(owner).second) keep_hint(self_, owner);
    if (operation.phase == Operation::Phase::closing) continue;
    std::size_t place = operation.stand_ins;
    if (place < operation.others.size() && operation.others[place] == self_) ++place;
    const bool is_round = place >= operation.others.size();
    if (!is_round) keep_hint(operation.others[place], owner);
    operation.stand_ins = is_round ? 0 : place + 1;
  }
}

// Answered, and every owner has it or will get it some other way: by a hint, or in time by
// anti-entropy.
bool DynamoNode::is_over(const Operation& operation) const {
  if (operation.phase != Operation::Phase::closing) {
    return clocks_.monotonic >= operation.give_up;
  }
  if (operation.looks > 0) return true;
  const bool is_read = operation.kind == Kind::read;
  return is_read ? operation.owners_without(operation.answers).empty()
                 : operation.owners_without(operation.stored).empty();
}

}  // namespace faultrig::dynamo
