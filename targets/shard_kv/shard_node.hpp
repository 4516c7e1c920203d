// A key-value store whose keys are shared out among groups of nodes, each a Paxos group of its own;
// a shard master, which all nodes replicate, says which group has which shard, and moves them.
//
// Source: MIT 6.824, lab 4 (2015 to 2024). A node answers for the shards of its group and refuses
// the others, which changes nothing. The leader of a group brings about what the master says.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "targets/shard_kv/master.hpp"
#include "targets/shard_kv/part.hpp"
#include "targets/shard_kv/shards.hpp"

namespace faultrig::shard_kv {

struct Transfer {  // the values of a shard, to a member of its new group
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

  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  std::string describe() const override;
  std::unique_ptr<Node> clone() const override { return std::make_unique<ShardNode>(*this); }

  std::int64_t group() const { return group_; }
  const paxos::PaxosNode<Master>& master() const { return master_; }
  const paxos::PaxosNode<Shards>& data() const { return data_; }

 private:
  void on_start(const Start& start);
  void on_message(const Message& message);
  void on_client_move(const Message& message);
  void on_member_request(const Message& message, bool joins);
  void on_tick();
  void move_shards();
  void step_master(const Input& input);
  void step_data(const Input& input);
  // A command of this node's own; nobody waits for the answer.
  void ask(bool is_for_master, Value::Map body);
  void handle(const NodeName& from, const Transfer& message);
  void handle(const NodeName& from, const Installed& message);
  void tell(const NodeName& to, GroupMessage message);

  Config config_;
  BugSet bugs_;
  paxos::PaxosNode<Master> master_;
  paxos::PaxosNode<Shards> data_;
  std::int64_t group_ = 0;
  NodeName self_;
  std::vector<NodeName> nodes_;
  std::vector<NodeName> group_nodes_;  // of them, those in the group of this one
  Random chance_{0};
  NodeTime last_move_{};
  std::int64_t ticks_ = 0;
  Writes writes_;
  PersistId last_write_ = 0;

  // Valid during a step only.
  Clocks clocks_{NodeTime{}};
  Effects* effects_ = nullptr;
};

}  // namespace faultrig::shard_kv
