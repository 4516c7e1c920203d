// A sharded key-value store. Each replica group runs its own Paxos. A shard master, which all nodes
// replicate, assigns shards to groups. So every node hosts two Paxos members, one for each of the
// state machines defined here.
//
// Source: MIT 6.824, lab 4 (2015 to 2024). A node serves its group's shards, and rejects requests
// for others with a definite error. Each group's leader migrates shards to match the master's
// assignment.
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/kit/paxos/node.hpp"
#include "targets/shard_kv/bugs.hpp"
#include "targets/shard_kv/options.hpp"
#include "targets/shard_kv/part.hpp"

namespace faultrig::shard_kv {

// The group that a shard is assigned to.
struct Assignment {
  std::int64_t group = 0;
  std::int64_t since = 0;  // the number of the configuration change that assigned it
  static constexpr auto fields =
      std::tuple(field("group", &Assignment::group), field("since", &Assignment::since));
};

// The shard master's state machine. A group that leaves gives its shards to the others, and one
// that joins gets its share.
struct Master {
  using Config = shard_kv::Config;
  using Bugs = BugSet;

  Master(const Config& config, Bugs)
      : groups(config.groups), shards(static_cast<std::size_t>(config.shards)) {
    for (std::size_t i = 0; i < shards.size(); ++i) {
      shards[i].group = static_cast<std::int64_t>(i) % config.groups;
    }
  }
  // Returns the switches for planted Paxos bugs, which are all off for this state machine.
  static paxos::Faults faults(Bugs) { return {}; }
  // Returns an empty string, which means that every request is accepted as valid.
  static std::string problem_of(const Value&) { return ""; }
  // Executes `move` {shard, to}, `join_group` {group} or `leave_group` {group}, and always returns
  // "move_ok". A move to a group that has left, or the last group's leaving, changes nothing.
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
  // Returns how many shards are assigned to the group.
  std::int64_t count_of(std::int64_t group) const {
    return std::ranges::count(shards, group, &Assignment::group);
  }
  // Returns the active group with the most shards, or the fewest if `reversed`. The first wins a
  // tie.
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
  // Adds or removes a replica group, and rebalances the shards. Returns "move_ok" even if it
  // changes nothing, as for an unknown group or the last one.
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

struct Shard {
  std::int64_t since = 0;   // the configuration change that brought it here
  bool is_leaving = false;  // it is migrating, and no longer served
  std::int64_t change = 0;  // if leaving: the configuration change that moves it
  std::int64_t to = 0;      // if leaving: the destination group
  std::map<Value, Value> values;
  static constexpr auto fields = std::tuple(
      field("change", &Shard::change), field("is_leaving", &Shard::is_leaving),
      field("since", &Shard::since), field("to", &Shard::to), field("values", &Shard::values));
};

// A replica group's state machine: the shards that it serves or is handing over.
//
// A migration takes three commands in the groups' logs. The old group stops serving the shard
// (leave), the new group takes over its values (install), and the old group deletes them (drop).
// Each takes effect once per configuration change. No group serves the shard between the first two.
struct Shards {
  using Config = shard_kv::Config;
  using Bugs = BugSet;

  Shards(const Config& config, Bugs bugs) : config_(config), bugs_(bugs) {}
  // Returns the switches for planted Paxos bugs, which are all off for this state machine.
  static paxos::Faults faults(Bugs) { return {}; }
  // Returns why the register request or migration command is invalid, or an empty string if it is
  // valid.
  static std::string problem_of(const Value& request);
  // Returns whether `type` is a step of a shard migration: leave, install or drop. Clients cannot
  // send these.
  static bool is_move(const std::string& type);
  // Executes a register request or a migration command, and returns the reply body. A key whose
  // shard this group does not serve gets a definite error.
  Value::Map execute(const Value& request, std::int64_t milliseconds);

  // Adds an empty shard to the group's initial state.
  void add_initial_shard(std::int64_t shard) { shards.emplace(shard, Shard{}); }

  std::map<std::int64_t, Shard> shards = {};
  std::map<std::int64_t, std::int64_t> latest = {};  // the last change installed, by shard
  static constexpr auto fields =
      std::tuple(field("latest", &Shards::latest), field("shards", &Shards::shards));

 private:
  // Executes a leave, install or drop command. An outdated one changes nothing, but also succeeds.
  Value::Map move(const std::string& type, const Value& request);

  Config config_;
  Bugs bugs_;
};

struct Transfer {  // sends a shard's values to a member of its new group
  static constexpr std::string_view type = "transfer";
  std::int64_t shard = 0;
  std::int64_t change = 0;
  std::map<Value, Value> values;
  static constexpr auto fields =
      std::tuple(field("change", &Transfer::change), field("shard", &Transfer::shard),
                 field("values", &Transfer::values));
};
struct Installed {
  static constexpr std::string_view type = "installed";
  std::int64_t shard = 0;
  std::int64_t change = 0;
  static constexpr auto fields =
      std::tuple(field("change", &Installed::change), field("shard", &Installed::shard));
};
using GroupMessage = std::variant<Transfer, Installed>;

class ShardNode final : public Node {
 public:
  explicit ShardNode(Config config = {}, BugSet bugs = {});

  // Handles one input (the start, a message, a timer or a completed disk write), and appends the
  // resulting messages, timers and disk writes to `effects`.
  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  // Returns a one-line summary of the node's current state.
  std::string describe() const override;
  std::unique_ptr<Node> clone() const override { return std::make_unique<ShardNode>(*this); }

  std::int64_t group() const { return group_; }
  // Returns this node's Paxos member of the shard master.
  const paxos::PaxosNode<Master>& master() const { return master_; }
  // Returns this node's Paxos member of its replica group, which stores the shards.
  const paxos::PaxosNode<Shards>& data() const { return data_; }

 private:
  // Determines this node's replica group, starts both its Paxos members from disk and sets the
  // timer.
  void on_start(const Start& start);
  // Routes a message to the shard master, the replica group, or a migration or membership handler.
  void on_message(const Message& message);
  // Validates a client's request to move a shard to a group, and submits it to the shard master.
  void on_client_move(const Message& message);
  // Makes the named node's whole group join or leave, and replies with an error until that is done.
  void on_member_request(const Message& message, bool joins);
  // Does the periodic work: the shard master's leader moves a random shard when that is due, and a
  // replica group's leader advances its migrations.
  void on_tick();
  // Starts the migration of each shard that the master has reassigned, and sends those that are
  // leaving.
  void move_shards();
  // Passes one input to this node's Paxos member of the shard master.
  void step_master(const Input& input);
  // Passes one input to this node's Paxos member of its replica group.
  void step_data(const Input& input);
  // Submits an internal command to the master or to this node's group, and ignores the reply.
  void submit_command(bool is_for_master, Value::Map body);
  // Proposes to install the received shard in this group, or confirms if it is installed already.
  void handle(const NodeName& from, const Transfer& message);
  // Proposes to drop this group's copy of a shard that its new group has installed.
  void handle(const NodeName& from, const Installed& message);
  void send_to(const NodeName& to, GroupMessage message);

  Config config_;
  BugSet bugs_;
  paxos::PaxosNode<Master> master_;
  paxos::PaxosNode<Shards> data_;
  std::int64_t group_ = 0;
  NodeName self_;
  std::vector<NodeName> nodes_;
  std::vector<NodeName> group_nodes_;  // the members of this node's group
  Random rng_{0};
  NodeTime last_move_{};
  std::int64_t ticks_ = 0;
  Writes writes_;
  PersistId last_write_ = 0;

  // Valid during a step only.
  Clocks clocks_{NodeTime{}};
  Effects* effects_ = nullptr;
};

}  // namespace faultrig::shard_kv
