// Service discovery. The first node keeps the registry. Every instance sends it heartbeats, and
// expires after `ttl_ms` without one. Each node is also a caller: it fetches the list, uses the
// instances round-robin, and fails over when one does not reply.
//
// The registry persists nothing. After a restart it stays silent until every instance has had time
// to register, and callers keep using their cached lists.
//
// Source: Birrell et al., "Grapevine: An Exercise in Distributed Computing" (1982); Gray and
// Cheriton, "Leases" (1989).
#include <fmt/format.h>

#include <map>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/registry/bugs.hpp"
#include "targets/registry/options.hpp"

namespace faultrig::registry {

using Renew = NumberMessage<"renew">;  // an instance is there
using Look = NumberMessage<"look">;    // who is there?
struct Listing {
  static constexpr std::string_view type = "listing";
  std::int64_t number = 0;  // of the question
  std::vector<Place> instances;
  static constexpr auto fields =
      std::tuple(field("instances", &Listing::instances), field("number", &Listing::number));
};
using Call = NumberMessage<"call">;
using Served = NumberMessage<"served">;
using PeerMessage = std::variant<Renew, Look, Listing, Call, Served>;

class ServiceNode final : public ClusterNode<ServiceNode, PeerMessage, NoRecord, bool> {
 public:
  explicit ServiceNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place registry = 0;
  struct Errand {  // the call of a client
    Message client;
    NodeTime since{};
    NodeTime tried{};
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const NoRecord&, bool) {}
  void handle(Place from, const Renew& renew);
  void handle(Place from, const Look& look);
  void handle(Place from, const Listing& listing);
  void handle(Place from, const Call& call);
  void handle(Place from, const Served& served);

  void call_next(std::int64_t number);

  Config config_;
  BugSet bugs_;
  std::int64_t last_number_ = 0;
  NodeTime begun_{};
  std::map<Place, NodeTime> heard_;  // by the registry

  std::vector<Place> list_;
  NodeTime listed_{};  // when it came
  std::size_t next_ = 0;
  std::map<std::int64_t, Errand> errands_;
};

namespace {

constexpr TimerId renewal = 1, retry = 2;

}  // namespace

std::string ServiceNode::describe() const {
  return fmt::format("knows {} instances, {} calls under way", list_.size(), errands_.size());
}

void ServiceNode::on_start(const Start& start) {
  Random rng = recover(start, [](const NoRecord&) {});
  last_number_ = rng.between(1, std::int64_t{1} << 52);  // no number of an earlier life
  begun_ = listed_ = now();
  trace("registry.start", {});
  set_timer(renewal, 1);
  set_timer(retry, config_.try_ms / 2 + 1);
}

void ServiceNode::on_timer(TimerId timer) {
  if (timer == renewal) {
    set_timer(renewal, config_.renew_ms);
    tell(registry, Renew{++last_number_});
    const bool is_content = !list_.empty() && bugs_.has(Bug::sd_cache_for_ever);
    if (!is_content) tell(registry, Look{++last_number_});
    const bool is_old = now() - listed_ > std::chrono::milliseconds(config_.ttl_ms);
    if (is_old && bugs_.has(Bug::sd_registry_gone_empties)) list_.clear();
    return;
  }
  set_timer(retry, config_.try_ms / 2 + 1);
  std::vector<std::int64_t> late;
  std::erase_if(errands_, [&](const auto& entry) {
    const auto& [number, errand] = entry;
    if (now() - errand.since > std::chrono::milliseconds(config_.request_ms)) {
      refuse(errand.client, ErrorCode::temporarily_unavailable, "no instance answers");
      return true;
    }
    if (now() - errand.tried > std::chrono::milliseconds(config_.try_ms)) late.push_back(number);
    return false;
  });
  if (bugs_.has(Bug::lb_no_second_try)) return;
  for (const std::int64_t number : late) call_next(number);
}

// --- the registry ---

void ServiceNode::handle(Place from, const Renew&) {
  if (place() == registry) heard_[from] = now();
}

void ServiceNode::handle(Place from, const Look& look) {
  const NodeTime ttl = std::chrono::milliseconds(config_.ttl_ms);
  // It has forgotten who was there, which does not mean that nobody is.
  const bool is_new = now() - begun_ < ttl && !bugs_.has(Bug::sd_restart_empties);
  if (place() != registry || is_new) return;
  Listing listing{look.number, {}};
  for (const auto& [instance, last] : heard_) {
    if (now() - last <= ttl || bugs_.has(Bug::sd_no_ttl)) listing.instances.push_back(instance);
  }
  tell(from, listing);
}

// --- callers and instances ---

void ServiceNode::handle(Place, const Listing& listing) {
  list_ = listing.instances;
  listed_ = now();
}

void ServiceNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  if (type == "services") {
    Value::List names;
    for (const Place instance : list_) names.emplace_back(fmt::format("n{}", instance + 1));
    return answer(request, {{"type", "services_ok"}, {"services", Value(std::move(names))}});
  }
  if (type != "call") return refuse(request, ErrorCode::not_supported, "only call and services");
  errands_.emplace(++last_number_, Errand{request, now(), now()});
  call_next(last_number_);
}

void ServiceNode::call_next(std::int64_t number) {
  errands_.at(number).tried = now();
  if (list_.empty()) return;
  const std::size_t turn = bugs_.has(Bug::lb_always_the_first) ? 0 : next_++;
  tell(list_[turn % list_.size()], Call{number});
}

void ServiceNode::handle(Place from, const Call& call) { tell(from, Served{call.number}); }

void ServiceNode::handle(Place from, const Served& served) {
  const auto errand = errands_.find(served.number);
  if (errand == errands_.end()) return;  // another instance was quicker
  answer(errand->second.client, {{"type", "call_ok"}, {"by", fmt::format("n{}", from + 1)}});
  errands_.erase(errand);
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<ServiceNode>("registry", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"renew_ms", &Config::renew_ms, "ttl_ms", &Config::ttl_ms,
                        "an instance that is there would be forgotten"});
  return target;
}

}  // namespace faultrig::registry
