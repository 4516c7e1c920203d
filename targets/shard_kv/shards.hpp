// The machine of one group: the shards that it has, and those that it is giving away.
//
// A shard moves in four steps, each a command in the log of a group, and each done once for a
// change of the master however often it is asked for: the old group stops serving it (leave), the
// new one takes over its values (install), and then the old one forgets them (drop). In between
// nobody serves it.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>

#include "targets/kit/paxos/node.hpp"
#include "targets/shard_kv/bugs.hpp"
#include "targets/shard_kv/options.hpp"

namespace faultrig::shard_kv {

struct Shard {
  std::int64_t since = 0;   // the change by which it came here
  bool is_leaving = false;  // and by which it leaves, and where to
  std::int64_t change = 0;
  std::int64_t to = 0;
  std::map<Value, Value> values;
  static constexpr auto fields = std::tuple(
      field("change", &Shard::change), field("is_leaving", &Shard::is_leaving),
      field("since", &Shard::since), field("to", &Shard::to), field("values", &Shard::values));
};

struct Shards {
  using Config = shard_kv::Config;
  using Bugs = BugSet;

  Shards(const Config& config, Bugs bugs) : config_(config), bugs_(bugs) {}
  static paxos::Faults faults(Bugs) { return {}; }
  static std::string problem_of(const Value& request);
  static bool is_move(const std::string& type);  // a command of a node's own
  Value::Map execute(const Value& request, std::int64_t milliseconds);

  // What the group begins with.
  void own(std::int64_t shard) { shards.emplace(shard, Shard{}); }

  std::map<std::int64_t, Shard> shards = {};
  std::map<std::int64_t, std::int64_t> latest = {};  // change of each shard that was here
  static constexpr auto fields =
      std::tuple(field("latest", &Shards::latest), field("shards", &Shards::shards));

 private:
  Value::Map move(const std::string& type, const Value& request);

  Config config_;
  Bugs bugs_;
};

}  // namespace faultrig::shard_kv
