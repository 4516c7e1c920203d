// Nodes that choose a leader: the highest one that is there. Two ways to do it:
//
//   Bully   A node without a leader asks all higher nodes. If none is there, it leads; if one is,
//           that one takes over, and has to say so in time.
//   Ring    A node without a leader sends a list around, past the dead, on which everybody writes
//           its name. When it is back, it goes round once more with the highest name on it.
//
// The leader says again and again that it is there. A higher node that hears a lower one lead calls
// an election: so two leaders become one when they meet. While the network is cut, each side has a
// leader; that is the price of a choice without a majority.
//
// Source: Garcia-Molina, "Elections in a Distributed Computing System" (1982); Chang and Roberts,
// "An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations" (1979).
#pragma once

#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/elections/bugs.hpp"
#include "targets/elections/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/small_structs.hpp"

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

}  // namespace faultrig::elections
