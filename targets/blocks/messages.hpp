// The messages and log records of the `blocks` system.
//
// - pay: a payment, for every miner's next block
// - block: a newly mined block, or the reply to `want`
// - want: requests an unknown ancestor of a block
// - vote: a vote for the link from a source checkpoint to a target checkpoint
#pragma once

#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"

namespace faultrig::blocks {

using BlockId = std::int64_t;  // a hash; 0 is the genesis block

struct Pay {
  static constexpr std::string_view type = "pay";
  std::int64_t payment = 0;
  static constexpr auto fields = std::tuple(field("payment", &Pay::payment));
};
struct Block {
  static constexpr std::string_view type = "block";
  BlockId parent = 0;
  std::int64_t height = 0;
  Place miner = 0;
  std::int64_t nonce = 0;  // distinguishes two blocks of the same miner
  std::vector<std::int64_t> payments;
  static constexpr auto fields = std::tuple(
      field("finder", &Block::miner), field("height", &Block::height), field("luck", &Block::nonce),
      field("parent", &Block::parent), field("payments", &Block::payments));
  BlockId id() const { return static_cast<BlockId>(field_digest(*this) >> 2); }
};
struct GetBlock {
  static constexpr std::string_view type = "want";
  BlockId block = 0;
  static constexpr auto fields = std::tuple(field("block", &GetBlock::block));
};
struct Checkpoint {
  std::int64_t height = 0;
  BlockId block = 0;
  static constexpr auto fields =
      std::tuple(field("block", &Checkpoint::block), field("height", &Checkpoint::height));
  friend auto operator<=>(const Checkpoint&, const Checkpoint&) = default;
};
struct Vote {
  static constexpr std::string_view type = "vote";
  Checkpoint source, target;
  static constexpr auto fields =
      std::tuple(field("source", &Vote::source), field("target", &Vote::target));
  friend auto operator<=>(const Vote&, const Vote&) = default;
};
using PeerMessage = std::variant<Pay, Block, GetBlock, Vote>;
using Record = std::variant<Block, Vote>;

}  // namespace faultrig::blocks
