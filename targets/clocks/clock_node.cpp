// Nodes that timestamp events with three clocks. A Lamport clock orders causes before effects, a
// vector clock also detects concurrent events, and a hybrid logical clock (HLC) is a Lamport clock
// that stays close to physical time.
//
// A client's request is an event that happens after the timestamp that it carries. The node sends
// its timestamp to a random peer. Receiving that message and receiving its reply are events too.
//
// Timestamps are durable before they are visible, so the clocks survive a restart. A timestamp more
// than `offset_ms` ahead is rejected, or one bad clock would drag all others along.
//
// A node also serves TrueTime intervals.
//
// Source: Lamport, "Time, Clocks, and the Ordering of Events in a Distributed System" (1978);
// Mattern, "Virtual Time and Global States" (1989); Kulkarni et al., "Logical Physical Clocks"
// (2014).
#include <fmt/format.h>

#include <algorithm>
#include <numeric>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/simulated_target.hpp"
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
using PeerMessage = std::variant<Carry, Back, TimeRequest, TimeAnswer>;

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

  // Intervals
  void tell_time(const Message& request);
  void handle(Place from, const TimeRequest& ask);
  void handle(Place from, const TimeAnswer& told);

  Config config_;
  BugSet bugs_;
  Random rng_{0};
  Stamp last_;
  WaitingClients clients_;
  std::map<std::int64_t, std::vector<Stamp>> chains_;  // of their requests so far
  TrueTime true_time_{bugs_.has(Bug::truetime_no_drift) ? 1 : config_.clock_ratio};
  std::optional<NodeTime> last_sync_;
};

namespace {

constexpr TimerId tick = 1;

}  // namespace

// Replies with a TrueTime interval. The true time is the first node's monotonic clock. Other nodes
// poll it when a client asks, but reply at once from their earlier samples.
//
// Source: Corbett et al., "Spanner: Google's Globally-Distributed Database" (2012), section 3.
void ClockNode::tell_time(const Message& request) {
  TimeInterval interval{now().count(), now().count()};
  if (place() != 0) {
    if (!last_sync_ || now() - *last_sync_ >= std::chrono::milliseconds(config_.sync_ms)) {
      last_sync_ = now();
      send(0, TimeRequest{now().count()});
    }
    if (!true_time_.is_known()) {
      return refuse(request, ErrorCode::temporarily_unavailable,
                    "this node does not know the time yet");
    }
    interval = true_time_.now(now().count());
  }
  if (bugs_.has(Bug::truetime_epsilon_zero)) {
    interval.earliest = interval.latest = std::midpoint(interval.earliest, interval.latest);
  }
  answer(request,
         {{"type", "now_ok"}, {"earliest", interval.earliest}, {"latest", interval.latest}});
}

void ClockNode::handle(Place from, const TimeRequest& ask) {
  if (place() == 0) send(from, TimeAnswer{ask.asked, now().count()});
}

void ClockNode::handle(Place, const TimeAnswer& told) {
  const std::int64_t own = now().count();
  if (told.asked > own) return;
  true_time_.synchronize(bugs_.has(Bug::truetime_no_round_trip) ? own : told.asked, own, told.time);
}

std::string ClockNode::describe() const {
  return fmt::format("lamport {}, time {}.{}", last_.lamport, last_.time, last_.count);
}

std::int64_t ClockNode::milliseconds() const {
  return std::chrono::duration_cast<std::chrono::milliseconds>(wall()).count();
}

void ClockNode::on_start(const Start& start) {
  rng_ = recover(start, [this](const Stamp& stamp) { last_ = stamp; });
  last_.node = place();
  last_.vector.resize(static_cast<std::size_t>(cluster_size()));
  if (bugs_.has(Bug::hlc_restart_regress)) last_.time = -largest_field;
  if (bugs_.has(Bug::vclock_restart_at_zero)) last_.vector.assign(last_.vector.size(), 0);
  clients_.begin(rng_);
  trace("clocks.recover", {{"lamport", last_.lamport}});
  set_timer(tick, config_.request_ms);
}

void ClockNode::on_timer(TimerId) {
  set_timer(tick, config_.request_ms);
  for (const Message& late :
       clients_.take_expired(now() - std::chrono::milliseconds(config_.request_ms))) {
    refuse(late, ErrorCode::timeout, "the other node did not answer");
  }
  std::erase_if(chains_, [&](const auto& chain) { return !clients_.has(chain.first); });
}

// --- events ---

bool ClockNode::is_believed(const Stamp& stamp) const {
  if (bugs_.has(Bug::hlc_poison_accepted)) return true;
  return stamp.time <= milliseconds() + config_.offset_ms;
}

void ClockNode::stamp_event(const Stamp* cause, Next next) {
  const Stamp before = last_;
  const auto own = static_cast<std::size_t>(place());
  if (cause != nullptr && !bugs_.has(Bug::lamport_no_max)) {
    last_.lamport = std::max(before.lamport, cause->lamport);
  }
  ++last_.lamport;

  for (std::size_t node = 0; cause != nullptr && node < last_.vector.size(); ++node) {
    last_.vector[node] = std::max(before.vector[node], cause->vector[node]);
  }
  if (cause == nullptr || !bugs_.has(Bug::vclock_merge_no_tick)) ++last_.vector[own];
  if (cause != nullptr && cause->node != place() && bugs_.has(Bug::vclock_ticks_sender)) {
    ++last_.vector[static_cast<std::size_t>(cause->node)];
  }

  // Where the time of day has not gone on, the count tells the events apart.
  const std::int64_t step = bugs_.has(Bug::hlc_equal_time_no_bump) ? 0 : 1;
  last_.time = std::max(before.time, milliseconds());
  if (cause != nullptr) last_.time = std::max(last_.time, cause->time);
  last_.count = last_.time == before.time ? before.count + step : 0;
  const bool is_its_time = cause != nullptr && last_.time == cause->time;
  if (is_its_time && !bugs_.has(Bug::hlc_forgets_other_count)) {
    last_.count = std::max(last_.count, cause->count + step);
  }
  add(last_, next);
}

void ClockNode::on_request(const Message& request) {
  if (request.body.string_or("type", "") == "now") return tell_time(request);
  std::optional<Stamp> cause;
  if (const Value* follows = request.body.find("follows"); follows != nullptr) {
    cause = field_from<Stamp>(*follows);
  }
  const bool is_whole =
      !cause || (cause->vector.size() == last_.vector.size() && cause->node < cluster_size());
  if (request.body.string_or("type", "") != "stamp" || !is_whole ||
      (request.body.find("follows") != nullptr && !cause)) {
    return refuse(request, ErrorCode::not_supported,
                  "only now, and stamp, which may follow another stamp");
  }
  if (cause && !is_believed(*cause)) {
    return refuse(request, ErrorCode::precondition_failed, "that stamp is from the future");
  }
  Next next{Next::Step::ask_peer, clients_.add(request, now()), place()};
  if (cluster_size() == 1) next.step = Next::Step::answer_client;
  while (cluster_size() > 1 && next.peer == place())
    next.peer = rng_.between(0, cluster_size() - 1);
  stamp_event(cause ? &*cause : nullptr, next);
}

void ClockNode::on_safe(const Stamp& stamp, const Next& next) {
  if (next.step == Next::Step::answer_peer) return send(next.peer, Back{next.number, stamp});
  chains_[next.number].push_back(stamp);
  if (next.step == Next::Step::ask_peer) return send(next.peer, Carry{next.number, stamp});
  answer_client(next.number);
}

void ClockNode::handle(Place from, const Carry& carry) {
  if (carry.stamp.vector.size() != last_.vector.size()) return;
  if (!is_believed(carry.stamp)) return send(from, Back{carry.number, std::nullopt});
  stamp_event(&carry.stamp, {Next::Step::answer_peer, carry.number, from});
}

void ClockNode::handle(Place from, const Back& back) {
  const auto chain = chains_.find(back.number);
  if (chain == chains_.end() || chain->second.size() != 1) return;  // the network repeats itself
  if (!back.stamp || back.stamp->vector.size() != last_.vector.size() ||
      !is_believed(*back.stamp)) {
    const std::optional<Message> client = clients_.take(back.number);
    if (client) refuse(*client, ErrorCode::precondition_failed, "the clocks are too far apart");
    chains_.erase(chain);
    return;
  }
  chain->second.push_back(*back.stamp);
  stamp_event(&*back.stamp, {Next::Step::answer_client, back.number, from});
}

void ClockNode::answer_client(std::int64_t number) {
  const std::vector<Stamp> chain = std::move(chains_[number]);
  chains_.erase(number);
  if (const std::optional<Message> client = clients_.take(number)) {
    answer(*client,
           {{"type", "stamp_ok"}, {"stamps", field_value(chain)}, {"wall", milliseconds()}});
  }
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<ClockNode>("clocks", config_options(), bugs_named);
}

}  // namespace faultrig::clocks
