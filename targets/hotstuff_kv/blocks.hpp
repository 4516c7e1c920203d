// Blocks and certificates, and what hotstuff_kv nodes say to each other and write to their disks.
//
//   request            of a client, to all: any leader may put it into a block
//   block -> vote      a leader's proposal; votes go to the leader of the next view
//   wish               for another leader, with the highest certificate of its sender
//   fetch -> blocks    ancestors that a node has missed
//
// A seal stands for a signature. It is a hash with the number of its node, so any program could
// make it; the liars of this system forge none.
#pragma once

#include <algorithm>
#include <map>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/handed_on.hpp"
#include "targets/kit/small_structs.hpp"

namespace faultrig::hotstuff_kv {

using View = std::int64_t;
using Hash = std::int64_t;  // of a block; 0 is the first, which has view 0 and needs no votes

inline Hash shortened(std::uint64_t digest) { return static_cast<Hash>(digest >> 12) + 1; }
inline Hash seal_of(NodeNumber voter, View view, Hash block) {
  return shortened(field_digest(std::pair(voter, std::pair(view, block))));
}

struct Certificate {
  View view = 0;
  Hash block = 0;
  std::map<NodeNumber, Hash> seals;
  static constexpr auto fields =
      std::tuple(field("block", &Certificate::block), field("seals", &Certificate::seals),
                 field("view", &Certificate::view));

  // Whether so many have voted for it.
  bool has(std::size_t quorum) const {
    const auto is_true = [this](const auto& seal) {
      return seal.second == seal_of(seal.first, view, block);
    };
    return block == 0 ? view == 0 : seals.size() >= quorum && std::ranges::all_of(seals, is_true);
  }
};

struct Block {
  static constexpr std::string_view type = "block";
  View view = 0;
  Certificate parent;
  std::vector<HandedOn> requests;
  std::int64_t variant = 0;  // tells a liar's blocks of one view apart
  static constexpr auto fields =
      std::tuple(field("parent", &Block::parent), field("requests", &Block::requests),
                 field("variant", &Block::variant), field("view", &Block::view));

  Hash hash() const { return shortened(field_digest(*this)); }
};
struct Vote {  // also its record
  static constexpr std::string_view type = "vote";
  View view = 0;
  Hash block = 0;
  Hash seal = 0;
  static constexpr auto fields = std::tuple(field("block", &Vote::block),
                                            field("seal", &Vote::seal), field("view", &Vote::view));
};
struct Wish {
  static constexpr std::string_view type = "wish";
  View view = 0;
  Certificate highest;
  static constexpr auto fields =
      std::tuple(field("highest", &Wish::highest), field("view", &Wish::view));
};
struct Fetch {
  static constexpr std::string_view type = "fetch";
  Hash block = 0;
  View above = 0;  // its sender has committed so far
  static constexpr auto fields =
      std::tuple(field("above", &Fetch::above), field("block", &Fetch::block));
};
struct Blocks {
  static constexpr std::string_view type = "blocks";
  std::vector<Block> blocks;  // parents first
  static constexpr auto fields = std::tuple(field("blocks", &Blocks::blocks));
};
using PeerMessage = std::variant<HandedOn, Block, Vote, Wish, Fetch, Blocks>;

using Proposed = NumberMessage<"proposed">;  // in this view
using Record = std::variant<Block, Vote, Proposed>;

}  // namespace faultrig::hotstuff_kv
