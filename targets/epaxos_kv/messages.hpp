// What epaxos_kv nodes say to each other and write to their disks.
//
//   pre_accept -> pre_accepted   a command; what each node knows that comes before it
//   accept -> accepted           the slow path: a round of Paxos on command and dependencies
//   commit                       they are decided
//   prepare -> prepared          another node takes over an instance whose leader is silent
//   missing                      asks for commits
#pragma once

#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"

namespace faultrig::epaxos_kv {

// 0 is that of the leader; a higher one, modulo the number of nodes, names who recovers.
using Ballot = std::int64_t;
// For each leader a number: its instances of the key up to this one.
using Frontier = std::vector<std::int64_t>;

// The place of one command: each node numbers those that it leads, for each key from 1.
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
  Value command;  // nil: it does nothing
  Frontier after;
  static constexpr auto fields =
      std::tuple(field("after", &Attributes::after), field("command", &Attributes::command));
};

// Most of what is said of an instance has these parts.
template <TypeName name>
struct Word {
  static constexpr std::string_view type = name.text;
  InstanceId id;
  Ballot ballot = 0;
  Attributes attributes = {};
  static constexpr auto fields = std::tuple(field("attributes", &Word::attributes),
                                            field("ballot", &Word::ballot), field("id", &Word::id));
};
using PreAccept = Word<"pre_accept">;
using PreAccepted = Word<"pre_accepted">;  // with the dependencies that its sender knows
using Accept = Word<"accept">;
using Accepted = Word<"accepted">;  // without attributes
using Commit = Word<"commit">;
using Prepare = Word<"prepare">;  // without attributes

// What a node has done for an instance that it does not know to be committed.
struct Votes {
  std::optional<Attributes> seen;  // as a pre-accept proposed them
  bool has_agreed = false;         // to those of the leader, unchanged: a vote for the fast path
  std::optional<Attributes> accepted;
  Ballot accepted_in = 0;
  static constexpr auto fields =
      std::tuple(field("accepted", &Votes::accepted), field("accepted_in", &Votes::accepted_in),
                 field("has_agreed", &Votes::has_agreed), field("seen", &Votes::seen));
};
struct Prepared {
  static constexpr std::string_view type = "prepared";
  InstanceId id;
  Ballot ballot = 0;
  Votes votes;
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

// On the disk `prepared` is the promise of an instance and all its votes.
using Record = std::variant<Prepared, Commit>;

}  // namespace faultrig::epaxos_kv
