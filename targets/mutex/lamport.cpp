// Lamport's algorithm. Every node answers a request at once and keeps all requests in a queue. It
// has the lock when its own request is the earliest, and it has heard from everybody since.
//
// The paper needs links that keep the order. Here each message says all that its sender wants, so
// the one with the highest clock counts.
//
// Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978).
#include "targets/mutex/mutex_node.hpp"

namespace faultrig::mutex {

void MutexNode::tell_standing(const Value& key, std::optional<Place> to) {
  const auto lock = locks_.find(key);
  const Standing standing{key, ++clock_, lock == locks_.end() ? 0 : lock->second.stamp};
  add(Ticked{clock_}, {standing, to, {}});
}

void MutexNode::handle(Place from, const Standing& standing) {
  see(standing.clock);
  Standing& known = queues_[standing.key][from];
  if (standing.clock > known.clock) known = standing;
  if (bugs_.has(Bug::lamport_mutex_needs_fifo)) known.stamp = standing.stamp;
  const auto lock = locks_.find(standing.key);
  if (lock == locks_.end() || lock->second.owner || lock->second.stamp == 0) return;
  enter_if_granted(standing.key, lock->second);
}

// Those who are known not to come first count as having agreed.
void MutexNode::look_at_queue(const Value& key, Lock& lock) {
  lock.granted.clear();
  for (Place other = 0; other < cluster_size(); ++other) {
    const Standing& known = queues_[key][other];
    const bool has_answered = known.clock > lock.stamp || bugs_.has(Bug::lamport_mutex_no_ack_wait);
    const bool wins_tie = place() < other || bugs_.has(Bug::lamport_mutex_no_tiebreak);
    const bool is_later =
        known.stamp == 0 || known.stamp > lock.stamp || (known.stamp == lock.stamp && wins_tie);
    if (other != place() && has_answered && is_later) lock.granted.insert(other);
  }
}

}  // namespace faultrig::mutex
