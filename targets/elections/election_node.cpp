// Leader election: the live node with the highest number wins. There are two algorithms.
//
// - Bully: a node without a leader contacts all higher nodes. If none answers, it leads. Otherwise
//   a higher node takes over the election, and must announce the result in time.
// - Ring: a node without a leader sends a list around the ring, skipping failed nodes, and each
//   node adds its name. A second round announces the highest name.
//
// The leader sends heartbeats. A node that hears from a lower leader calls an election, so two
// leaders become one when they meet. Without quorums, each side of a partition has its own leader.
//
// Source: Garcia-Molina, "Elections in a Distributed Computing System" (1982); Chang and Roberts,
// "An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations" (1979).
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/elections/bugs.hpp"
#include "targets/elections/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/option_checks.hpp"

namespace faultrig::elections {

inline constexpr Place nobody = -1;

using Lead = NumberMessage<"lead">;    // of the leader, again and again
using Elect = NumberMessage<"elect">;  // who is higher?
using Here = NumberMessage<"here">;    // answers that: the sender takes over
struct Round {                         // the list on its way
  static constexpr std::string_view type = "round";
  Place begun_by = 0;
  std::int64_t number = 0;
  std::set<Place> names;
  Place leader = nobody;  // in the second round
  static constexpr auto fields =
      std::tuple(field("begun_by", &Round::begun_by), field("leader", &Round::leader, nobody),
                 field("names", &Round::names), field("number", &Round::number));
};
using Passed = NumberMessage<"passed">;  // the list has come
using PeerMessage = std::variant<Lead, Elect, Here, Round, Passed>;

class ElectionNode final : public ClusterNode<ElectionNode, PeerMessage, NoRecord, bool> {
 public:
  explicit ElectionNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  enum class Phase { follows, asks, is_promised };
  struct Sent {  // a list that the next node has not got yet
    Round round;
    Place hops = 1;  // from here
    NodeTime since{};
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const NoRecord&, bool) {}
  void handle(Place from, const Lead& lead);
  void handle(Place from, const Elect& elect);
  void handle(Place from, const Here& here);
  void handle(Place from, const Round& round);
  void handle(Place from, const Passed& passed);

  void call_election();
  void follow(Place leader);
  void pass_on(Round round, Place hops);
  void go_on_past_the_dead();
  bool outranks(Place one, Place other) const {
    return bugs_.has(Bug::elect_lower_wins) ? one < other : one > other;
  }
  bool has_waited(std::int64_t milliseconds) const {
    return now() - since_ > std::chrono::milliseconds(milliseconds);
  }

  Config config_;
  BugSet bugs_;
  Phase phase_ = Phase::follows;
  Place leader_ = nobody;
  NodeTime since_{};  // of the phase; of `follows`: since the leader was heard last
  std::int64_t last_number_ = 0;
  std::vector<Sent> sent_;
};

namespace {

constexpr TimerId tick = 1;

}  // namespace

std::string ElectionNode::describe() const {
  return leader_ == nobody ? "no leader" : fmt::format("follows n{}", leader_ + 1);
}

void ElectionNode::on_start(const Start& start) {
  Random rng = recover(start, [](const NoRecord&) {});
  last_number_ = rng.between(1, std::int64_t{1} << 52);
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

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<ElectionNode>("elections", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"beat_ms", &Config::beat_ms, "dead_ms", &Config::dead_ms,
                        "a leader that is there would count as dead"});
  return target;
}

}  // namespace faultrig::elections
