// Nodes that know who is there, by SWIM. Each period a node pings one other; if no answer comes, it
// asks two more to try; and only if they fail as well, it suspects it. A suspect that is alive
// hears of it and objects, with a higher incarnation; one that does not is dead after `suspect_ms`.
// What nodes know of each other travels with these messages.
//
// Dead nodes are pinged, too: so they learn what is said of them when they are back. NoRecord is
// written down; a node that has started again objects to its own death.
//
// SWIM sends each piece of news some times only. Here every message has the whole table, which is
// as good for tens of nodes.
//
// Source: Das, Gupta, Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group
// Membership Protocol" (2002).
#pragma once

#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/field_forms.hpp"
#include "targets/kit/small_structs.hpp"
#include "targets/membership/bugs.hpp"
#include "targets/membership/options.hpp"

namespace faultrig::membership {

// What is said of a node. The higher incarnation counts, and of one incarnation the worse news.
struct News {
  static constexpr bool is_row = true;
  std::int64_t incarnation = 0;
  std::int64_t state = 0;  // 0: alive, 1: suspect, 2: dead
  static constexpr auto fields =
      std::tuple(field("incarnation", &News::incarnation), field("state", &News::state, 0, 2));
  friend auto operator<=>(const News&, const News&) = default;
};
using Table = std::vector<News>;  // by place

struct Ping {
  static constexpr std::string_view type = "ping";
  std::int64_t probe = 0;
  Table table;
  static constexpr auto fields =
      std::tuple(field("probe", &Ping::probe), field("table", &Ping::table));
};
struct Pong {
  static constexpr std::string_view type = "pong";
  std::int64_t probe = 0;
  Table table;
  static constexpr auto fields =
      std::tuple(field("probe", &Pong::probe), field("table", &Pong::table));
};
struct TryFor {  // ping that node for me
  static constexpr std::string_view type = "try_for";
  std::int64_t probe = 0;
  Place target = 0;
  static constexpr auto fields =
      std::tuple(field("probe", &TryFor::probe), field("target", &TryFor::target));
};
using PeerMessage = std::variant<Ping, Pong, TryFor>;

class MemberNode final : public ClusterNode<MemberNode, PeerMessage, NoRecord, bool> {
 public:
  explicit MemberNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

  // For observers: whom it has suspected without asking others first, ever.
  std::optional<Place> rashly_suspected() const { return rashly_suspected_; }

 private:
  friend ClusterNode;
  struct Errand {  // a ping for somebody else
    Place asked_by = 0;
    std::int64_t probe = 0;  // there
    std::int64_t own_probe = 0;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const NoRecord&, bool) {}
  void handle(Place from, const Ping& ping);
  void handle(Place from, const Pong& pong);
  void handle(Place from, const TryFor& request);

  void ping_next();
  void ask_others();
  void end_probe();
  void hear(const Table& table);
  void hear_of_itself(const News& news);
  void set(Place member, News news);

  Config config_;
  BugSet bugs_;
  Random chance_{0};
  Table table_;
  std::vector<NodeTime> since_;                    // of what the table says of each
  std::vector<Place> round_;                       // who is still to be pinged in this round
  std::int64_t last_probe_ = 0, last_errand_ = 0;  // up from the one, down from the other
  std::optional<Place> target_;                    // of the probe under way
  bool has_asked_others_ = false;
  std::vector<Errand> errands_;
  std::optional<Place> rashly_suspected_;
};

}  // namespace faultrig::membership
