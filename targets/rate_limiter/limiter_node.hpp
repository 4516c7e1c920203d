// A limit that many gateways keep together: each key has a bucket of `burst` tokens, which fills up
// again at `rate` tokens a second, and a request takes one or is turned away.
//
// The first node has the buckets; the others ask it. Its monotonic clock fills them, so nobody who
// sets the time of day can. What was taken is not written down: after a restart all buckets are
// empty, which turns some away and lets nobody through who should not be. A gateway that cannot
// reach it turns everybody away.
//
// Source: RFC 2697, "A Single Rate Three Color Marker" (1999), which meters by such buckets.
#pragma once

#include <map>
#include <set>
#include <string>
#include <variant>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/handed_on.hpp"
#include "targets/rate_limiter/bugs.hpp"
#include "targets/rate_limiter/options.hpp"

namespace faultrig::rate_limiter {

struct Bucket {
  std::int64_t tokens = 0;
  NodeTime filled{};  // up to then
};

// On the disk from the first start on.
struct Begun {
  std::int64_t lives = 1;
  static constexpr auto fields = std::tuple(field("lives", &Begun::lives));
};

class LimiterNode final
    : public ClusterNode<LimiterNode, std::variant<HandedOn, HandedBack>, Begun, bool> {
 public:
  explicit LimiterNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Begun& begun, bool waiting);
  void handle(Place from, const HandedOn& request);
  void handle(Place from, const HandedBack& back);

  Value::Map carry_out(const Value& request);
  Bucket& filled_bucket(const Value& key);
  bool take(Bucket& bucket) const;
  void ask_store(std::int64_t number, const Value& body);

  Config config_;
  BugSet bugs_;
  bool is_first_life_ = true;
  NodeTime begun_{};
  std::map<Value, Bucket> buckets_;
  std::set<std::int64_t> answered_;  // the network may repeat a request
  WaitingClients clients_;
};

}  // namespace faultrig::rate_limiter
