// The messages and log records of epaxos_kv.
//
// - pre_accept, pre_accepted: propose a command and collect its dependencies
// - accept, accepted: the slow path, a Paxos round on the command and its dependencies
// - commit: announces the decision
// - prepare, prepared: Explicit Prepare, which recovers an instance whose leader is silent
// - missing: requests commits
#pragma once

#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"

namespace faultrig::epaxos_kv {

// The command leader uses ballot 0. A higher one, modulo the cluster size, names the recovering
// node.
using Ballot = std::int64_t;
// A set of one key's instances: for each leader, all those up to the given number.
using Frontier = std::vector<std::int64_t>;

// Identifies an instance. Each node numbers the instances that it leads from 1, for each key.
struct InstanceId {
  Value key;
  Place leader = 0;
  std::int64_t number = 0;
  static constexpr auto fields =
      std::tuple(field("key", &InstanceId::key), field("leader", &InstanceId::leader),
                 field("number", &InstanceId::number, 1));
  friend auto operator<=>(const InstanceId&, const InstanceId&) = default;
};

struct Attributes {
  Value command;  // nil for a no-op
  Frontier deps;  // the dependencies
  static constexpr auto fields =
      std::tuple(field("after", &Attributes::deps), field("command", &Attributes::command));
};

// The common layout of most messages about an instance.
template <TypeName name>
struct InstanceMessage {
  static constexpr std::string_view type = name.text;
  InstanceId id;
  Ballot ballot = 0;
  Attributes attributes = {};
  static constexpr auto fields =
      std::tuple(field("attributes", &InstanceMessage::attributes),
                 field("ballot", &InstanceMessage::ballot), field("id", &InstanceMessage::id));
};
using PreAccept = InstanceMessage<"pre_accept">;
using PreAccepted = InstanceMessage<"pre_accepted">;  // with the dependencies that its sender knows
using Accept = InstanceMessage<"accept">;
using Accepted = InstanceMessage<"accepted">;  // without attributes
using Commit = InstanceMessage<"commit">;
using Prepare = InstanceMessage<"prepare">;  // without attributes

// A replica's acceptor state for an instance that it does not know to be committed.
struct AcceptorState {
  std::optional<Attributes> pre_accepted;  // the attributes that a PreAccept proposed
  bool has_agreed = false;  // it pre-accepted the leader's attributes unchanged (fast path)
  std::optional<Attributes> accepted;
  Ballot accepted_ballot = 0;
  static constexpr auto fields = std::tuple(field("accepted", &AcceptorState::accepted),
                                            field("accepted_in", &AcceptorState::accepted_ballot),
                                            field("has_agreed", &AcceptorState::has_agreed),
                                            field("seen", &AcceptorState::pre_accepted));
};
struct Prepared {
  static constexpr std::string_view type = "prepared";
  InstanceId id;
  Ballot ballot = 0;
  AcceptorState votes;
  static constexpr auto fields =
      std::tuple(field("ballot", &Prepared::ballot), field("id", &Prepared::id),
                 field("votes", &Prepared::votes));
};
struct Missing {
  static constexpr std::string_view type = "missing";
  Value key;
  Frontier executed;
  static constexpr auto fields =
      std::tuple(field("executed", &Missing::executed), field("key", &Missing::key));
};
using PeerMessage =
    std::variant<PreAccept, PreAccepted, Accept, Accepted, Commit, Prepare, Prepared, Missing>;

// As a log record, Prepared holds an instance's promised ballot and all its votes.
using Record = std::variant<Prepared, Commit>;

}  // namespace faultrig::epaxos_kv
