// Nodes that stamp events with three clocks, so that a stamp tells what came before it: Lamport's
// clock orders causes before effects, the vector clock also says when two events know nothing of
// each other, and the hybrid clock does the first with numbers close to the time of day.
//
// A client's request is an event here, which follows the one that its stamp names. The node sends
// its stamp to a random peer, whose arrival is an event there, and so is the answer here.
//
// Stamps are on the disk before anybody sees them, so clocks go on after a restart. A stamp from
// further ahead than `offset_ms` is refused: one wrong clock would carry all others away.
//
// A node also tells the time of the first node's clock, as an interval that surely has it
// (intervals.cpp).
//
// Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978);
// Mattern, "Virtual Time and Global States" (1989); Kulkarni et al., "Logical Physical Clocks"
// (2014).
#pragma once

#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/clocks/bugs.hpp"
#include "targets/clocks/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/handed_on.hpp"
#include "targets/kit/true_time.hpp"

namespace faultrig::clocks {

struct Stamp {
  Place node = 0;
  std::int64_t lamport = 0;
  std::vector<std::int64_t> vector = {};  // events of each node that it knows of
  std::int64_t time = -largest_field;     // milliseconds, and ...
  std::int64_t count = 0;                 // ... events within one
  static constexpr auto fields = std::tuple(
      field("count", &Stamp::count), field("lamport", &Stamp::lamport), field("node", &Stamp::node),
      field("time", &Stamp::time, -largest_field), field("vector", &Stamp::vector));
};

struct Carry {
  static constexpr std::string_view type = "carry";
  std::int64_t number = 0;
  Stamp stamp;
  static constexpr auto fields =
      std::tuple(field("number", &Carry::number), field("stamp", &Carry::stamp));
};
struct Back {
  static constexpr std::string_view type = "back";
  std::int64_t number = 0;
  std::optional<Stamp> stamp;  // of its arrival; nothing: the time of the other was refused
  static constexpr auto fields =
      std::tuple(field("number", &Back::number), field("stamp", &Back::stamp));
};
using PeerMessage = std::variant<Carry, Back, AskTime, TimeAnswer>;

// What happens once a stamp is on the disk.
struct Next {
  enum class Step { ask_peer, answer_peer, answer_client } step = Step::ask_peer;
  std::int64_t number = 0;  // of the client's request
  Place peer = 0;
};

class ClockNode final : public ClusterNode<ClockNode, PeerMessage, Stamp, Next> {
 public:
  explicit ClockNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Stamp& stamp, const Next& next);
  void handle(Place from, const Carry& carry);
  void handle(Place from, const Back& back);

  std::int64_t milliseconds() const;
  bool is_believed(const Stamp& stamp) const;
  void stamp_event(const Stamp* cause, Next next);
  void answer_client(std::int64_t number);

  // intervals.cpp
  void tell_time(const Message& request);
  void handle(Place from, const AskTime& ask);
  void handle(Place from, const TimeAnswer& told);

  Config config_;
  BugSet bugs_;
  Random chance_{0};
  Stamp last_;
  WaitingClients clients_;
  std::map<std::int64_t, std::vector<Stamp>> chains_;  // of their requests so far
  TrueTime true_time_{bugs_.has(Bug::truetime_no_drift) ? 1 : config_.clock_ratio};
  std::optional<NodeTime> last_sync_;
};

}  // namespace faultrig::clocks
