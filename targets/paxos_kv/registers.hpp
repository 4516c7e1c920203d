// The state machine of paxos_kv: registers with read, write and compare-and-set.
// targets/kit/paxos/node.hpp describes the interface.
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <vector>

#include "targets/kit/paxos/node.hpp"
#include "targets/paxos_kv/bugs.hpp"
#include "targets/paxos_kv/options.hpp"

namespace faultrig::paxos_kv {

struct Registers {
  using Config = paxos_kv::Config;
  using Bugs = BugSet;

  Registers(const Config&, Bugs) {}
  // Translates the enabled planted bugs into the bug switches of the Paxos implementation.
  static paxos::Faults faults(Bugs bugs);
  // Returns why the request is not a valid read, write or cas, or an empty string if it is.
  static std::string problem_of(const Value& request);
  // Executes a read, write or cas, and returns the body of the reply. The time is ignored.
  Value::Map execute(const Value& request, std::int64_t milliseconds);

  std::map<Value, Value> values = {};
  static constexpr auto fields = std::tuple(field("values", &Registers::values));
};

}  // namespace faultrig::paxos_kv
