#include "targets/rpc_gateway/gateway_node.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig::rpc_gateway {
namespace {

constexpr TimerId tick = 1;
constexpr std::int64_t tick_ms = 5;
constexpr Place ledger = 0;
constexpr std::int64_t max_at_once = 1'000'000'000'000;

NodeTime milliseconds(std::int64_t count) { return std::chrono::milliseconds(count); }

}  // namespace

GatewayNode::GatewayNode(Config config, BugSet bugs)
    : ClusterNode(!bugs.has(Bug::rpc_ack_before_store)),
      config_(config),
      bugs_(bugs),
      breaker_(config.breaker_failures, milliseconds(config.breaker_ms), bugs) {}

std::string GatewayNode::describe() const {
  return fmt::format("balance={} after {} changes, {} calls open, breaker {}", balance_, changes_,
                     pending_.size(), breaker_.is_closed() ? "closed" : "open");
}

void GatewayNode::on_start(const Start& start) {
  rng_ = recover(start, [&](const Call& call) { apply(call); });
  if (bugs_.has(Bug::rpc_dedup_volatile)) results_.clear();
  life_ = rng_.between(1, std::int64_t{1} << 52);
  trace("gateway.recover", {{"balance", balance_}});
  trace_step("gateway.begin", {{"attempt_ms", config_.attempt_ms},
                               {"breaker_failures", config_.breaker_failures},
                               {"breaker_ms", config_.breaker_ms}});
  set_timer(tick, tick_ms);
}

void GatewayNode::trace_step(const char* event,
                             std::initializer_list<std::pair<const char*, std::int64_t>> numbers) {
  if (config_.tells == 0) return;
  Value::Map fields(numbers.begin(), numbers.end());
  fields.emplace_back("ms", std::chrono::floor<std::chrono::milliseconds>(now()).count());
  fields.emplace_back("step", ++steps_);
  trace(event, std::move(fields));
}

// --- as a gateway ---

void GatewayNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  const std::int64_t amount = type == "add" ? request.body.integer_or("delta", 0) : 0;
  if (type != "read" && (amount == 0 || amount < -max_at_once || amount > max_at_once)) {
    return refuse(request, ErrorCode::not_supported, "only read, and add with a `delta` but 0");
  }
  const std::int64_t number = ++last_number_;
  Pending& pending = pending_[number];
  pending = {
      request, {{place(), life_, number}, 0, amount}, now() + milliseconds(config_.deadline_ms)};
  pending.number = number;
  trace_step("gateway.request", {{"call", number}});
  attempt(pending);
}

void GatewayNode::attempt(Pending& pending) {
  if (bugs_.has(Bug::rpc_head_of_line) && pending.number != pending_.begin()->first) return;
  const int doublings = bugs_.has(Bug::rpc_no_backoff) ? 0 : std::min(pending.attempts, 6);
  const std::int64_t longest = config_.attempt_ms << doublings;
  const std::int64_t wait =
      bugs_.has(Bug::rpc_no_jitter) ? longest : rng_.between((longest + 1) / 2, longest);
  pending.next_attempt = now() + milliseconds(wait);
  if (!breaker_.allow_attempt(now())) return;
  const bool is_nameless = pending.attempts > 0 && bugs_.has(Bug::obs_correlation_id_lost);
  trace_step("gateway.attempt", {{"call", is_nameless ? 0 : pending.number}, {"wait", wait}});
  if (++pending.attempts > 1 && bugs_.has(Bug::rpc_retry_new_key))
    pending.call.id.number = ++last_number_;
  pending.call.settled = pending_.begin()->first;
  if (place() == ledger) return handle(ledger, pending.call);
  send(ledger, pending.call);
}

void GatewayNode::on_timer(TimerId) {
  set_timer(tick, tick_ms);
  // Without calls of clients, one of its own finds out whether the ledger is back.
  if (pending_.empty() && !breaker_.is_closed() && breaker_.allow_attempt(now())) {
    trace_step("gateway.probe");
    send(ledger, Call{{place(), life_, 0}, 0, 0});
  }
  for (auto at = pending_.begin(); at != pending_.end();) {
    const auto next = std::next(at);  // the ledger's own calls may be over at once
    Pending& pending = at->second;
    if (now() < pending.deadline) {
      if (now() >= pending.next_attempt) {
        if (pending.attempts > 0) {
          trace_step("gateway.silence");
          if (!bugs_.has(Bug::breaker_never_opens)) breaker_.failed(now());
        }
        attempt(pending);
      }
      at = next;
      continue;
    }
    // What was sent may have happened, or may still.
    const bool is_certain = pending.attempts == 0 || bugs_.has(Bug::rpc_timeout_is_failure);
    refuse(pending.request, is_certain ? ErrorCode::temporarily_unavailable : ErrorCode::timeout,
           "the ledger does not answer");
    trace_step("gateway.over", {{"call", pending.number}});
    at = pending_.erase(at);
  }
}

void GatewayNode::handle(Place, const Result& result) {
  trace_step("gateway.answer");
  breaker_.succeeded();
  const auto at = std::find_if(pending_.begin(), pending_.end(), [&](const auto& each) {
    return result.life == life_ && each.second.call.id.number == result.number;
  });
  if (at == pending_.end()) return;
  const Pending pending = std::move(at->second);
  pending_.erase(at);
  trace_step("gateway.over", {{"call", pending.number}});
  if (result.is_refused) {
    refuse(pending.request, ErrorCode::precondition_failed, "this call was made before");
  } else if (pending.call.amount == 0) {
    answer(pending.request, {{"type", "read_ok"}, {"value", result.balance}});
  } else {
    accept(pending.request);
  }
}

// --- as the ledger ---

CallId GatewayNode::key_of(const Call& call) const {
  if (bugs_.has(Bug::rpc_key_without_client)) return {0, 0, call.id.number};
  return call.id;
}

void GatewayNode::handle(Place from, const Call& call) {
  if (place() != ledger) return;
  if (call.amount == 0) return reply(from, call.id, balance_);
  std::int64_t& settled = settled_[{call.id.gateway, call.id.life}];
  if (call.id.number < settled && !bugs_.has(Bug::rpc_retry_new_key)) return;
  settled = std::max(settled, call.settled);
  const CallId first{call.id.gateway, call.id.life, 0};
  const std::int64_t kept = bugs_.has(Bug::rpc_dedup_forgets) ? call.id.number : settled;
  if (!bugs_.has(Bug::rpc_key_without_client)) {
    results_.erase(results_.lower_bound(first),
                   results_.lower_bound({call.id.gateway, call.id.life, kept}));
  }
  if (const auto known = results_.find(key_of(call)); known != results_.end()) {
    return reply(from, call.id, known->second, bugs_.has(Bug::rpc_replay_is_error));
  }
  if (!bugs_.has(Bug::rpc_dedup_inflight_race) && !writing_.insert(key_of(call)).second) return;
  add(call, from);
}

void GatewayNode::on_safe(const Call& call, Place from) {
  apply(call);
  writing_.erase(key_of(call));
  reply(from, call.id, balance_);
}

void GatewayNode::apply(const Call& call) {
  balance_ += call.amount;
  ++changes_;
  results_[key_of(call)] = balance_;
}

void GatewayNode::reply(Place to, const CallId& id, std::int64_t balance, bool is_refused) {
  const Result result{id.life, id.number, balance, is_refused};
  if (to == place()) return handle(to, result);
  send(to, result);
}

}  // namespace faultrig::rpc_gateway
