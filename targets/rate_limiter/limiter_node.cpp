// A rate limiter that many gateways share. Each key has a token bucket of size `burst`, which
// refills at `rate` tokens per second. A request takes a token or is rejected.
//
// The first node keeps the buckets, and refills them by its monotonic clock, so setting the wall
// clock has no effect. Nothing is persisted: after a restart all buckets are empty, which may
// reject too much but never admits too much. A gateway that cannot reach the first node fails
// closed.
//
// Source: RFC 2697, "A Single Rate Three Color Marker" (1999), which meters by such buckets.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <variant>

#include "harness/node/simulated_target.hpp"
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
    : public ClusterNode<LimiterNode, std::variant<ForwardedRequest, ForwardedReply>, Begun, bool> {
 public:
  explicit LimiterNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Begun& begun, bool waiting);
  void handle(Place from, const ForwardedRequest& request);
  void handle(Place from, const ForwardedReply& back);

  Value::Map execute(const Value& request);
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

namespace {

constexpr TimerId tick = 1;
constexpr Place store = 0;

Value::Map answer_with(bool is_admitted) {
  return {{"type", "take_ok"}, {"admitted", is_admitted}};
}

}  // namespace

std::string LimiterNode::describe() const { return fmt::format("{} buckets", buckets_.size()); }

void LimiterNode::on_start(const Start& start) {
  Random rng = recover(start, [this](const Begun&) { is_first_life_ = false; });
  if (is_first_life_) add(Begun{});
  clients_.begin(rng);
  begun_ = now();
  trace("limiter.recover", {{"is_first", is_first_life_}});
  set_timer(tick, config_.request_ms / 4 + 1);
}

void LimiterNode::on_safe(const Begun&, bool) {}

void LimiterNode::on_timer(TimerId) {
  set_timer(tick, config_.request_ms / 4 + 1);
  const NodeTime late = now() - std::chrono::milliseconds(config_.request_ms);
  for (const Message& client : clients_.take_expired(late)) {
    if (bugs_.has(Bug::rl_fail_open)) {
      answer(client, answer_with(true));
    } else {
      refuse(client, ErrorCode::timeout, "the node with the buckets does not answer");
    }
  }
}

// --- gateways ---

void LimiterNode::on_request(const Message& request) {
  if (request.body.string_or("type", "") != "take" || request.body.find("key") == nullptr) {
    return refuse(request, ErrorCode::not_supported, "only take, with a key");
  }
  if (bugs_.has(Bug::rl_per_node_limit)) return answer(request, execute(request.body));
  Value::Map body = {{"type", "take"}, {"key", *request.body.find("key")}};
  if (bugs_.has(Bug::rl_check_then_take)) body.front().second = "look";
  ask_store(clients_.add(request, now()), Value(std::move(body)));
}

void LimiterNode::ask_store(std::int64_t number, const Value& body) {
  const ForwardedRequest request{number, body};
  if (place() == store) return handle(place(), request);
  send(store, request);
}

void LimiterNode::handle(Place, const ForwardedReply& back) {
  const std::optional<Message> client = clients_.take(back.number);
  if (!client || !back.body.is_map()) return;
  if (back.body.string_or("type", "") != "look_ok") return answer(*client, back.body.as_map());
  // A planted bug: others have looked at the same tokens.
  const std::int64_t tokens = back.body.integer_or("tokens", 0);
  answer(*client, answer_with(tokens > 0));
  if (tokens == 0) return;
  ask_store(
      back.number + 1,
      Value::map({{"type", "leave"}, {"key", *client->body.find("key")}, {"tokens", tokens - 1}}));
}

// --- the node with the buckets ---

void LimiterNode::handle(Place from, const ForwardedRequest& request) {
  if (place() != store || !answered_.insert(request.number).second) return;
  if (request.body.find("key") == nullptr) return;
  const ForwardedReply back{request.number, Value(execute(request.body))};
  if (from == place()) return handle(place(), back);
  send(from, back);
}

Value::Map LimiterNode::execute(const Value& request) {
  Bucket& bucket = filled_bucket(*request.find("key"));
  const std::string type = request.string_or("type", "");
  if (type == "look") return {{"type", "look_ok"}, {"tokens", bucket.tokens}};
  if (type == "leave") {
    bucket.tokens = request.integer_or("tokens", 0);
    return {{"type", "leave_ok"}};
  }
  return answer_with(take(bucket));
}

bool LimiterNode::take(Bucket& bucket) const {
  if (bucket.tokens <= 0) return false;
  --bucket.tokens;
  return true;
}

Bucket& LimiterNode::filled_bucket(const Value& key) {
  const NodeTime time = bugs_.has(Bug::rl_wall_clock) ? wall() : now();
  const auto [at, is_new] =
      buckets_.try_emplace(bugs_.has(Bug::rl_key_forgotten) ? Value() : key, Bucket{0, begun_});
  Bucket& bucket = at->second;
  const bool is_full = is_first_life_ || bugs_.has(Bug::rl_restart_fills);
  if (is_new && is_full) bucket = {config_.burst, time};

  const NodeTime a_token = std::chrono::nanoseconds(1'000'000'000 / config_.rate);
  if (bugs_.has(Bug::rl_fixed_window)) {
    const NodeTime window = config_.burst * a_token;
    if (time / window != bucket.filled / window) bucket.tokens = config_.burst;
    bucket.filled = time;
    return bucket;
  }
  const std::int64_t more = std::max<std::int64_t>(0, (time - bucket.filled) / a_token);
  bucket.tokens += more;
  if (!bugs_.has(Bug::rl_burst_unbounded)) bucket.tokens = std::min(bucket.tokens, config_.burst);
  // The rest of the time counts for the next token.
  bucket.filled += more * a_token;
  if (bugs_.has(Bug::rl_refill_truncation)) bucket.filled = time;
  return bucket;
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<LimiterNode>("rate_limiter", config_options(), bugs_named);
}

}  // namespace faultrig::rate_limiter
