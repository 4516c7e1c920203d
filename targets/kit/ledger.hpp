// Registers on top of a blockchain, for systems that agree on one block at a time in rounds of
// votes. It defines blocks, vote tallies and the execution of a decided block. Each system defines
// its own voters and quorums.
//
// A vote carries its whole block, so a node that has a quorum also has the block. A list of voters
// stands for their signatures, which the Byzantine nodes of these systems never forge.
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

// the upper bound for rounds and weights
inline constexpr std::int64_t max_per_count = 1'000'000'000;

struct Block {
  std::vector<ForwardedRequest> requests;
  std::int64_t maker = 0;  // tells blocks with the same requests apart
  static constexpr auto fields =
      std::tuple(field("maker", &Block::maker), field("requests", &Block::requests));
};
// Returns a positive hash, or 0 if there is no block.
std::int64_t hash_of(const std::optional<Block>& block);

// What a vote is cast for. Heights and rounds count from 1.
struct Ballot {
  std::int64_t height = 0, round = 0, step = 0;
  std::optional<Block> block;  // nullopt is a nil vote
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

  // Returns the sum of the voters' weights.
  std::int64_t weight() const;
};
using CatchUpRequest = NumberMessage<"behind">;  // requests the decisions from this height on
struct Decisions {
  static constexpr std::string_view type = "decisions";
  std::vector<Votes> quorums;  // for consecutive heights
  static constexpr auto fields = std::tuple(field("quorums", &Decisions::quorums));
};

// The votes of one height, by round, step and the hash of the block.
using Tally = std::map<std::tuple<std::int64_t, std::int64_t, std::int64_t>, Votes>;
// Returns the tally's entry for the ballot, creating it if necessary.
Votes& votes_for(const Ballot& ballot, Tally& tally);

class Ledger {
 public:
  // Picks a random starting number for requests. Call it whenever the node starts.
  void begin(Random& rng) { clients_.begin(rng); }
  // Returns the height of the next block to decide, counting from 1.
  std::int64_t height() const { return std::ssize(chain_) + 1; }
  std::int64_t last_hash() const { return last_hash_; }

  // Remembers the waiting client, and returns its request in the form to broadcast.
  ForwardedRequest register_request(const Message& request, NodeTime now);
  // Adds the request to the pool for future blocks, unless it has been executed.
  void add_pending(const ForwardedRequest& request, NodeTime now);
  // Returns whether any request is waiting to be put into a block.
  bool has_work() const { return !pending_.empty(); }
  // Returns a block of pending requests, which stay in the pool.
  Block next_block(std::int64_t maker) const;
  // Drops requests that have waited for two seconds, and returns those from this node's clients.
  std::vector<Message> expire_requests(NodeTime now);

  // Appends and executes the decided block, which must not be nil. Returns the requests of this
  // node's clients with their replies.
  std::vector<std::pair<Message, Value::Map>> append(const Votes& quorum);
  // Returns up to 200 decisions, starting at height `from`. Requires 0 < from.
  Decisions decisions_from(std::int64_t from) const;

 private:
  std::vector<Votes> chain_;
  std::int64_t last_hash_ = 0;
  std::map<std::int64_t, std::pair<ForwardedRequest, NodeTime>>
      pending_;  // by number, with arrival time
  std::set<std::int64_t> executed_;
  RegisterMap values_;
  WaitingClients clients_;
};

}  // namespace faultrig::ledger
