#include "targets/elections/election_node.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig::elections {
namespace {

constexpr TimerId tick = 1;

}  // namespace

std::string ElectionNode::describe() const {
  return leader_ == nobody ? "no leader" : fmt::format("follows n{}", leader_ + 1);
}

void ElectionNode::on_start(const Start& start) {
  Random chance = recover(start, [](const NoRecord&) {});
  last_number_ = chance.between(1, std::int64_t{1} << 52);
  since_ = now();
  trace("elections.start", {{"ring", config_.ring}});
  set_timer(tick, config_.beat_ms);
}

void ElectionNode::on_request(const Message& request) {
  if (request.body.string_or("type", "") != "leader") {
    return refuse(request, ErrorCode::not_supported, "only leader, which asks who it is");
  }
  Value::Map body = {{"type", "leader_ok"}};
  if (leader_ != nobody) body.emplace_back("leader", fmt::format("n{}", leader_ + 1));
  answer(request, std::move(body));
}

void ElectionNode::on_timer(TimerId) {
  set_timer(tick, config_.beat_ms);
  if (leader_ == place()) return send_to_all(Lead{++last_number_});
  go_on_past_the_dead();
  if (phase_ == Phase::follows) {
    if (has_waited(config_.dead_ms) && !bugs_.has(Bug::elect_never_again)) call_election();
    if (bugs_.has(Bug::elect_never_again) && leader_ == nobody) call_election();
  } else if (phase_ == Phase::asks && config_.ring == 0) {
    if (has_waited(config_.answer_ms)) follow(place());
  } else if (has_waited(3 * config_.dead_ms)) {
    // The node that was to lead may be dead by now, and a list may be lost with its holder.
    if (!bugs_.has(Bug::bully_no_victory_timeout)) call_election();
  }
}

void ElectionNode::follow(Place leader) {
  if (leader_ != leader) trace("elections.follow", {{"leader", leader + 1}});
  leader_ = leader;
  phase_ = Phase::follows;
  since_ = now();
  if (leader == place()) send_to_all(Lead{++last_number_});
}

void ElectionNode::call_election() {
  leader_ = nobody;
  phase_ = Phase::asks;
  since_ = now();
  if (config_.ring == 1) return pass_on({place(), ++last_number_, {place()}, nobody}, 1);
  for (Place node = 0; node < cluster_size(); ++node) {
    if (outranks(node, place())) send(node, Elect{++last_number_});
  }
}

void ElectionNode::handle(Place from, const Lead&) {
  if (leader_ == place() && bugs_.has(Bug::elect_two_leaders)) return;
  if (outranks(from, place())) {
    // Where a higher one was heard just now, this one will follow it as well.
    const bool is_led = leader_ != nobody && !has_waited(config_.dead_ms);
    if (!is_led || !outranks(leader_, from)) follow(from);
  } else if (leader_ != place() && bugs_.has(Bug::elect_follows_lower)) {
    follow(from);
  } else if (phase_ == Phase::follows && leader_ != place() && !outranks(leader_, place())) {
    call_election();
  }
}

// --- Bully ---

void ElectionNode::handle(Place from, const Elect&) {
  if (!outranks(place(), from)) return;
  send(from, Here{++last_number_});
  if (phase_ == Phase::follows) call_election();
}

void ElectionNode::handle(Place, const Here&) {
  if (phase_ != Phase::asks || config_.ring == 1) return;
  phase_ = Phase::is_promised;
  since_ = now();
}

// --- Ring ---

void ElectionNode::pass_on(Round round, Place hops) {
  const Place next = (place() + hops) % cluster_size();
  if (next == place()) return handle(place(), round);  // all others are dead
  send(next, round);
  sent_.push_back({std::move(round), hops, now()});
}

void ElectionNode::go_on_past_the_dead() {
  const NodeTime late = now() - std::chrono::milliseconds(config_.answer_ms);
  std::vector<Sent> dead;
  std::erase_if(sent_, [&](const Sent& one) {
    if (one.since > late) return false;
    dead.push_back(one);
    return true;
  });
  if (bugs_.has(Bug::ring_dead_neighbour)) return;
  for (const Sent& one : dead) pass_on(one.round, one.hops + 1);
}

void ElectionNode::handle(Place, const Passed& passed) {
  std::erase_if(sent_, [&](const Sent& one) { return one.round.number == passed.number; });
}

void ElectionNode::handle(Place from, const Round& received) {
  if (from != place()) send(from, Passed{received.number});
  Round round = received;
  const bool was_here = !round.names.insert(place()).second;
  if (round.leader == nobody && was_here) {
    // The list of somebody else who has died meanwhile would go round for ever.
    if (round.begun_by != place()) return;
    const Place highest = *std::ranges::max_element(
        round.names, [this](Place one, Place other) { return outranks(other, one); });
    round.leader = highest;
    round.number = ++last_number_;
    round.names = {place()};
  } else if (was_here) {
    return;
  }
  if (round.leader != nobody) follow(round.leader);
  pass_on(std::move(round), 1);
}

}  // namespace faultrig::elections
