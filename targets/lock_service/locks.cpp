// The replicated state machine of lock_service: locks with leases and fencing tokens. Each lock
// guards a value, which rejects a writer whose token is older than one that it has seen.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/kit/paxos/node.hpp"
#include "targets/kit/paxos/observer.hpp"
#include "targets/lock_service/bugs.hpp"
#include "targets/lock_service/options.hpp"

namespace faultrig::lock_service {

struct Lock {
  std::int64_t holder = 0;  // its token; 0: free
  std::int64_t until = 0;   // milliseconds
  std::int64_t last = 0;    // token given out
  static constexpr auto fields =
      std::tuple(field("holder", &Lock::holder), field("last", &Lock::last),
                 field("until", &Lock::until, -largest_field));
};
struct Guarded {
  Value value;
  std::int64_t seen = 0;  // the newest token
  static constexpr auto fields =
      std::tuple(field("seen", &Guarded::seen), field("value", &Guarded::value));
};

struct Locks {
  using Config = lock_service::Config;
  using Bugs = BugSet;

  Locks(const Config& config, Bugs bugs) : config_(config), bugs_(bugs) {}
  static paxos::Faults faults(Bugs bugs);
  static std::string problem_of(const Value& request);
  Value::Map execute(const Value& request, std::int64_t milliseconds);

  std::map<Value, Lock> locks = {};
  std::map<Value, Guarded> guarded = {};
  // Who has arrived, by name and round.
  std::map<std::pair<std::string, std::int64_t>, std::set<std::string>> barriers = {};
  static constexpr auto fields =
      std::tuple(field("barriers", &Locks::barriers), field("guarded", &Locks::guarded),
                 field("locks", &Locks::locks));

 private:
  Value::Map arrive(const Value& request);
  Value::Map acquire(const Value& key, std::int64_t milliseconds);
  Value::Map write(const Value& key, std::int64_t token, const Value& value);
  Value::Map release(const Value& key, std::int64_t token);

  Config config_;
  Bugs bugs_;
};

namespace {

Value::Map refused(std::string why) {
  return error_body(ErrorCode::precondition_failed, std::move(why));
}

}  // namespace

paxos::Faults Locks::faults(Bugs bugs) {
  paxos::Faults faults;
  faults.learns_from_one = bugs.has(Bug::lock_async_failover);
  faults.forgets_promises = bugs.has(Bug::lock_ack_before_store);
  return faults;
}

std::string Locks::problem_of(const Value& request) {
  const std::string type = request.string_or("type", "");
  const Value* token = request.find("token");
  const bool has_token = token != nullptr && token->is_integer();
  if (type == "barrier" && !request.string_or("name", "").empty()) return "";
  if (request.find("key") != nullptr) {
    if (type == "acquire" || type == "read" || (type == "release" && has_token)) return "";
    if (type == "write" && has_token && request.find("value") != nullptr) return "";
  }
  return "only acquire (key), read (key), release (key, token), write (key, token, value) and "
         "barrier (name, who, round)";
}

Value::Map Locks::execute(const Value& request, std::int64_t milliseconds) {
  const std::string type = request.string_or("type", "");
  if (type == "barrier") return arrive(request);
  const Value& key = *request.find("key");
  if (type == "acquire") return acquire(key, milliseconds);
  if (type == "read") return {{"type", "read_ok"}, {"value", guarded[key].value}};
  const std::int64_t token = request.integer_or("token", 0);
  return type == "release" ? release(key, token) : write(key, token, *request.find("value"));
}

Value::Map Locks::arrive(const Value& request) {
  const std::int64_t round =
      bugs_.has(Bug::barrier_reuse_race) ? 0 : request.integer_or("round", 0);
  std::set<std::string>& there = barriers[{request.string_or("name", ""), round}];
  std::string who = request.string_or("who", "");
  if (bugs_.has(Bug::barrier_early_release)) who += fmt::format("#{}", there.size());
  there.insert(std::move(who));
  return {{"type", "barrier_ok"}, {"arrived", there.size()}};
}

Value::Map Locks::acquire(const Value& key, std::int64_t milliseconds) {
  Lock& lock = locks[key];
  if (lock.holder != 0 && milliseconds < lock.until) {
    return refused(fmt::format("the holder of token {} has it", lock.holder));
  }
  if (bugs_.has(Bug::lock_token_resets) && lock.holder == 0) lock.last = 0;
  const bool is_clock = bugs_.has(Bug::lock_token_from_clock);
  lock.last = is_clock ? std::max<std::int64_t>(1, milliseconds / 100) : lock.last + 1;
  if (bugs_.has(Bug::lock_token_kept_by_retake) && lock.holder != 0) --lock.last;
  lock.holder = lock.last;
  lock.until = milliseconds + config_.lease_ms;
  return {{"type", "acquire_ok"}, {"token", lock.holder}};
}

Value::Map Locks::write(const Value& key, std::int64_t token, const Value& value) {
  Guarded& it = guarded[key];
  const bool asks = config_.checks_tokens != 0 && !bugs_.has(Bug::lock_token_not_checked);
  if (asks && (token == 0 || token < it.seen)) {
    return refused(fmt::format("a holder of token {} has been here", it.seen));
  }
  it.seen = bugs_.has(Bug::lock_fence_counts_writes) ? it.seen : std::max(it.seen, token);
  it.value = value;
  return {{"type", "write_ok"}};
}

Value::Map Locks::release(const Value& key, std::int64_t token) {
  Lock& lock = locks[key];
  if (lock.holder != token || token == 0) return refused("the lock is not held with this token");
  lock.holder = 0;
  if (bugs_.has(Bug::lock_release_lowers_fence)) guarded[key].seen = 0;
  return {{"type", "release_ok"}};
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<paxos::PaxosNode<Locks>, paxos::PaxosObserver<Locks>>(
      "lock_service", config_options(), bugs_named);
}

}  // namespace faultrig::lock_service
