#include "harness/run/leader_routing.hpp"

#include "harness/run/service.hpp"

namespace faultrig {

// A change of leader looks like one request that a follower served, so a few are allowed.
bool LeaderRouting::FollowerAnswers::only_leader_serves() const {
  return refused >= 10 * (served + 1);
}

// Changes of leader explain a few hints. With keys on two nodes, half of the requests get one.
bool LeaderRouting::are_hints_usual() const { return hints_ >= 10 && 2 * hints_ >= successes_; }

void LeaderRouting::set_mode(Routing mode) {
  mode_ = mode;
  detours_.clear();
}

std::string LeaderRouting::take_detour(WorkerId worker) {
  const auto detour = detours_.find(worker);
  if (detour == detours_.end()) return "";
  if (detour->second.operations++ < operations_between_visits) return detour->second.node;
  detours_.erase(detour);
  return "";
}

void LeaderRouting::note(const Invocation& invocation, const Completion& completion, bool is_read,
                         const std::string& hint) {
  FollowerAnswers& followers = followers_.at(is_read ? 1 : 0);
  const bool is_follower = !last_server_.empty() && invocation.node != last_server_;
  if (completion.outcome == Outcome::ok) {
    if (is_follower) ++followers.served;
    last_server_ = invocation.node;
    ++successes_;
    return;
  }
  const std::string_view error = completion.error ? *completion.error : std::string_view();
  if (transport_failure_of(error)) {
    detours_.erase(invocation.worker);
    return;
  }
  if (!is_refusal(error) && hint.empty()) return;  // an answer such as "another value is there"
  if (is_follower) ++followers.refused;
  std::string next;
  if (mode_ == Routing::follow_hints && !hint.empty()) ++hints_;
  if (mode_ == Routing::follow_hints ||
      (mode_ == Routing::final_reads && invocation.key && are_hints_usual()))
    next = hint;
  if (mode_ == Routing::final_reads && followers.only_leader_serves()) {
    next = hint.empty() ? last_server_ : hint;
  }
  if (next.empty() || next == invocation.node) {
    detours_.erase(invocation.worker);
  } else {
    detours_[invocation.worker].node = next;
  }
}

}  // namespace faultrig
