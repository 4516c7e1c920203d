// The shard master, which all nodes replicate: which group has which shard. Groups leave and join,
// as in the labs of MIT: who leaves gives its shards to the others, who joins gets its share.
#pragma once

#include <algorithm>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "targets/kit/paxos/node.hpp"
#include "targets/shard_kv/bugs.hpp"
#include "targets/shard_kv/options.hpp"

namespace faultrig::shard_kv {

struct Assignment {
  std::int64_t group = 0;
  std::int64_t since = 0;  // number of the change that made it so
  static constexpr auto fields =
      std::tuple(field("group", &Assignment::group), field("since", &Assignment::since));
};

struct Master {
  using Config = shard_kv::Config;
  using Bugs = BugSet;

  Master(const Config& config, Bugs)
      : groups(config.groups), shards(static_cast<std::size_t>(config.shards)) {
    for (std::size_t i = 0; i < shards.size(); ++i) {
      shards[i].group = static_cast<std::int64_t>(i) % config.groups;
    }
  }
  static paxos::Faults faults(Bugs) { return {}; }
  static std::string problem_of(const Value&) { return ""; }
  // {"type":"move","shard":s,"to":g}; a move to where the shard is, or to a group that has left,
  // changes nothing. {"type":"leave_group" or "join_group","group":g}; the last group cannot leave.
  Value::Map execute(const Value& request, std::int64_t) {
    const std::string type = request.string_or("type", "");
    if (type != "move") return change_groups(type == "join_group", request.integer_or("group", -1));
    const auto shard = static_cast<std::size_t>(request.integer_or("shard", 0));
    const std::int64_t group = request.integer_or("to", 0);
    const bool is_there = group >= 0 && group < groups && !left.contains(group);
    if (is_there && shard < shards.size() && shards[shard].group != group) {
      shards[shard] = {group, ++changes};
    }
    return {{"type", "move_ok"}};
  }

  std::int64_t groups = 1;
  std::vector<Assignment> shards;
  std::int64_t changes = 0;
  std::set<std::int64_t> left;  // groups that have no shards and get none
  static constexpr auto fields =
      std::tuple(field("changes", &Master::changes), field("shards", &Master::shards));

 private:
  std::int64_t count_of(std::int64_t group) const {
    return std::ranges::count(shards, group, &Assignment::group);
  }
  // The group that is there with the most shards, or the fewest; of equals the first.
  std::int64_t fullest(bool reversed) const {
    std::int64_t best = -1;
    for (std::int64_t group = 0; group < groups; ++group) {
      if (left.contains(group)) continue;
      const bool is_better = best < 0 || (reversed ? count_of(group) < count_of(best)
                                                   : count_of(group) > count_of(best));
      if (is_better) best = group;
    }
    return best;
  }
  Value::Map change_groups(bool joins, std::int64_t group) {
    const bool is_known = group >= 0 && group < groups && left.contains(group) == joins;
    if (!is_known || (!joins && std::ssize(left) + 1 >= groups)) return {{"type", "move_ok"}};
    if (!joins) left.insert(group);
    for (Assignment& shard : shards) {
      if (joins || shard.group != group) continue;
      shard = {fullest(true), ++changes};
    }
    if (joins) left.erase(group);
    while (joins && count_of(fullest(false)) > count_of(group) + 1) {
      const auto taken = std::ranges::find(shards, fullest(false), &Assignment::group);
      *taken = {group, ++changes};
    }
    return {{"type", "move_ok"}};
  }
};

}  // namespace faultrig::shard_kv
