#include "targets/causal_kv/causal_node.hpp"

#include <fmt/format.h>

#include <stdexcept>

namespace faultrig::causal_kv {

std::string CausalNode::describe() const {
  return fmt::format("clock={} shown={} of {} buffered={}", log_.clock().to_string(), shown_,
                     log_.size(), buffered_.size());
}

void CausalNode::on_start(const Start& start) {
  nodes_ = start.nodes;
  const std::size_t nodes = nodes_.size();
  asked_.resize(nodes);
  log_ = WriteLog(nodes);
  shown_clock_ = forgotten_ = VectorClock(nodes);
  turn_ = index();  // not everybody asks the same node at a time
  Random chance = recover(start, [&](const SharedWrite& write) {
    if (write->after.size() == nodes) return log_.append(write);
    throw std::runtime_error(fmt::format("the log is of a cluster of {} nodes, and this one has {}",
                                         write->after.size(), nodes));
  });
  life_ = round_ = chance.between(1, std::int64_t{1} << 52);
  safe_clock_ = log_.clock();
  safe_ = log_.size();
  show(safe_);
  own_ = bugs_.has(Bug::causal_sequence_reused) ? 0 : log_.clock()[index()];
  if (bugs_.has(Bug::causal_clock_lost_at_restart)) forgotten_ = log_.clock();
  trace("causal.recover", {{"clock", log_.clock().to_string()}, {"writes", log_.size()}});
  set_timer(sync_timer, config_.sync_ms);
}

void CausalNode::append(const SharedWrite& write, std::optional<Message> request) {
  if (config_.trace_state != 0) {
    trace("causal.append", {{"origin", nodes_[write->origin]},
                            {"sequence", write->sequence},
                            {"after", write->after.to_value()},
                            {"clock", log_.clock().to_value()}});
  }
  log_.append(write);
  add(write, std::move(request));
  if (bugs_.has(Bug::causal_show_before_durable)) show(log_.size());
}

// What is safe is shown, acknowledged and sent out, in this order.
void CausalNode::on_safe(const SharedWrite& write, const std::optional<Message>& request) {
  show(++safe_);
  safe_clock_.raise(write->origin, write->sequence);
  if (request) acknowledge(*request, *write);
  if (write->origin == index()) send_to_all(NewWrite{write});
}

void CausalNode::show(std::size_t end) {
  for (; shown_ < end; ++shown_) {
    const SharedWrite& write = log_.at(shown_);
    shown_clock_.raise(write->origin, write->sequence);
    const Write* now = store_.find(write->key);
    const bool ignores_order = bugs_.has(Bug::lww_no_tie_break) && write->kind == WriteKind::put &&
                               (now == nullptr || write->stamp >= now->stamp);
    ignores_order ? store_.put(write) : store_.apply(write);
  }
}

}  // namespace faultrig::causal_kv
