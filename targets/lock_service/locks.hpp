// The machine of lock_service: locks with leases and fencing tokens, and what they guard: a value
// for each lock, which refuses writers whose token is older than one that it has seen.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "targets/kit/paxos/node.hpp"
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

}  // namespace faultrig::lock_service
