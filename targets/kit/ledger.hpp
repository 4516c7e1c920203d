// Registers behind a chain of blocks, for systems that agree on one block after the other by rounds
// of votes: what they vote on, how votes are kept, and what a decision does. Who may vote, and what
// a quorum is, is the system's own affair.
//
// A vote carries its whole block, so whoever has a quorum has the block too. A list of voters
// stands for their signatures; the liars of these systems forge none.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "targets/kit/fields.hpp"
#include "targets/kit/handed_on.hpp"
#include "targets/kit/registers.hpp"

namespace faultrig::ledger {

inline constexpr std::int64_t max_per_count = 1'000'000'000;  // rounds, seats

struct Block {
  std::vector<HandedOn> requests;
  std::int64_t maker = 0;  // tells blocks with the same requests apart
  static constexpr auto fields =
      std::tuple(field("maker", &Block::maker), field("requests", &Block::requests));
};
// Above 0; 0 for none.
std::int64_t hash_of(const std::optional<Block>& block);

// Heights and rounds count from 1.
struct Ballot {
  std::int64_t height = 0, round = 0, step = 0;
  std::optional<Block> block;  // none: a vote against all
  static constexpr auto fields = std::tuple(
      field("block", &Ballot::block), field("height", &Ballot::height),
      field("round", &Ballot::round, 1, max_per_count), field("step", &Ballot::step, 0, 9));
};
struct Votes {
  static constexpr std::string_view type = "votes";
  Ballot ballot;
  std::map<NodeNumber, std::int64_t> voters;  // with their weights
  static constexpr auto fields = std::tuple(field("ballot", &Votes::ballot),
                                            field("voters", &Votes::voters, 0, max_per_count));

  std::int64_t weight() const;
};
using Behind = NumberMessage<"behind">;  // the height that its sender has yet to decide
struct Decisions {
  static constexpr std::string_view type = "decisions";
  std::vector<Votes> quorums;  // of heights in a row
  static constexpr auto fields = std::tuple(field("quorums", &Decisions::quorums));
};

// The votes of one height, by round, step and the hash of the block.
using Tally = std::map<std::tuple<std::int64_t, std::int64_t, std::int64_t>, Votes>;
Votes& votes_for(const Ballot& ballot, Tally& tally);

class Ledger {
 public:
  void begin(Random& rng) { clients_.begin(rng); }
  std::int64_t height() const { return std::ssize(chain_) + 1; }  // to be decided next
  std::int64_t last_hash() const { return last_hash_; }

  // What all nodes are to get of the request of a client.
  HandedOn hand_on(const Message& request, NodeTime now);
  void offer(const HandedOn& request, NodeTime now);
  bool has_work() const { return !pending_.empty(); }
  Block next_block(std::int64_t maker) const;
  // Forgets requests that have waited for two seconds; gives the clients of this node among them.
  std::vector<Message> give_up(NodeTime now);

  // Carries the block out; gives the answers for clients of this node. Requires a block.
  std::vector<std::pair<Message, Value::Map>> append(const Votes& quorum);
  // Some hundred at most. Requires 0 < from.
  Decisions decisions_from(std::int64_t from) const;

 private:
  std::vector<Votes> chain_;
  std::int64_t last_hash_ = 0;
  std::map<std::int64_t, std::pair<HandedOn, NodeTime>> pending_;  // by number, and since when
  std::set<std::int64_t> executed_;
  RegisterMap values_;
  WaitingClients clients_;
};

}  // namespace faultrig::ledger
