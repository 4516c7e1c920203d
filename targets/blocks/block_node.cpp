// A miner that puts payments into blocks. A payment is acknowledged once its block is finalized,
// and is then permanent. Other blocks may be orphaned by a longer chain, and their payments go into
// later blocks.
//
// Proof of work is simulated by a random draw at every tick. Fork choice and finality are in
// chain_view.hpp.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>

#include "harness/node/simulated_target.hpp"
#include "targets/blocks/bugs.hpp"
#include "targets/blocks/chain_view.hpp"
#include "targets/blocks/options.hpp"

namespace faultrig::blocks {

class BlockNode final : public ClusterNode<BlockNode, PeerMessage, Record, bool> {
 public:
  explicit BlockNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, bool waiting);
  void handle(Place from, const Pay& pay);
  void handle(Place from, const Block& block);
  void handle(Place from, const GetBlock& want);
  void handle(Place from, const Vote& vote);

  bool finds(std::int64_t percent, std::int64_t nodes);
  void find_block();
  void attack();
  void vote_once();
  void answer_payers();
  Checkpoint final_block() const;
  bool may_vote(const Vote& vote) const;

  Config config_;
  BugSet bugs_;
  Random rng_{0};
  ChainView chain_{1};
  std::set<std::int64_t> payments_;         // all that were heard of
  std::map<std::int64_t, Message> payers_;  // clients of this node, by their payments
  Vote last_vote_;
  BlockId answered_ = 0;  // up to this block
  std::int64_t ticks_ = 0;
  std::vector<Block> secret_;  // of an attacker
};

namespace {

constexpr TimerId tick = 1;
constexpr std::int64_t ticks_between_repeats = 5;
constexpr std::int64_t hopeless = 3;  // blocks behind, at which an attacker begins anew

}  // namespace

std::string BlockNode::describe() const {
  return fmt::format("height {}, final up to {}", chain_.height(chain_.head()),
                     chain_.final_checkpoint().height);
}

void BlockNode::on_start(const Start& start) {
  const auto nodes = static_cast<std::size_t>(cluster_size());
  chain_ = ChainView(bugs_.has(Bug::blocks_third_is_enough) ? (nodes + 2) / 3 : nodes / 2 + 1,
                     !bugs_.has(Bug::blocks_longest_wins));
  rng_ = recover(start, [this](const Record& record) {
    if (const auto* block = std::get_if<Block>(&record)) {
      chain_.add(*block);
      payments_.insert(block->payments.begin(), block->payments.end());
    } else {
      last_vote_ = std::get<Vote>(record);
      chain_.add_vote(place(), last_vote_);
    }
  });
  trace("blocks.recover", {{"height", chain_.height(chain_.head())}});
  set_timer(tick, config_.tick_ms);
}

void BlockNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  if (finds(100 - config_.attacker_percent, cluster_size())) find_block();
  if (config_.attacker_percent > 0 && place() == cluster_size() - 1) attack();
  vote_once();
  answer_payers();
  if (++ticks_ % ticks_between_repeats != 0) return;
  // The network may lose anything.
  if (const Block* head = chain_.find(chain_.head())) send_to_all(*head);
  if (last_vote_.target.height > 0) send_to_all(last_vote_);
  for (const auto& [payment, payer] : payers_) send_to_all(Pay{payment});
  for (const BlockId id :
       {chain_.head(), last_vote_.source.block, chain_.final_checkpoint().block}) {
    if (const auto missing = chain_.first_missing_ancestor(id)) send_to_all(GetBlock{*missing});
  }
}

// --- clients ---

void BlockNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  const std::int64_t payment = request.body.integer_or("payment", 0);
  if (type == "final" || type == "payments") {
    const Checkpoint last = final_block();
    if (chain_.first_missing_ancestor(last.block)) {
      return refuse(request, ErrorCode::temporarily_unavailable, "some blocks are not here yet");
    }
    if (type == "payments") {
      const auto made = field_value(chain_.payments_up_to(last.block));
      return answer(request, {{"type", "payments_ok"}, {"payments", made}});
    }
    const std::int64_t height =
        std::min(last.height, request.body.integer_or("height", last.height));
    const BlockId block = chain_.ancestor(last.block, height).value_or(0);
    return answer(request, {{"type", "final_ok"}, {"block", block}, {"height", height}});
  }
  if (type != "pay" || payment <= 0 || payment > largest_field) {
    return refuse(request, ErrorCode::not_supported, "only pay, final and payments");
  }
  payers_.emplace(payment, request);
  payments_.insert(payment);
  send_to_all(Pay{payment});
}

Checkpoint BlockNode::final_block() const {
  const std::int64_t top = chain_.height(chain_.head());
  std::int64_t height = -1;
  if (bugs_.has(Bug::blocks_one_confirmation)) height = top;
  if (bugs_.has(Bug::blocks_deep_is_final)) height = std::max<std::int64_t>(0, top - config_.depth);
  if (height < 0) return chain_.final_checkpoint();
  return {height, chain_.ancestor(chain_.head(), height).value_or(0)};
}

void BlockNode::answer_payers() {
  const BlockId last = final_block().block;
  if (last == answered_ || payers_.empty() || chain_.first_missing_ancestor(last)) return;
  answered_ = last;
  for (const std::int64_t payment : chain_.payments_up_to(last)) {
    const auto payer = payers_.find(payment);
    if (payer == payers_.end()) continue;
    accept(payer->second);
    payers_.erase(payer);
  }
}

// --- blocks ---

// A throw of the dice by one of so many nodes, which together have that share of the work.
bool BlockNode::finds(std::int64_t percent, std::int64_t nodes) {
  const std::int64_t chances = config_.block_ms * nodes * 100 / (config_.tick_ms * percent);
  return rng_.below(static_cast<std::uint64_t>(std::max<std::int64_t>(1, chances))) == 0;
}

// Builds empty blocks beside the chain, and shows them when they undo a block that is deep
// (Nakamoto, section 11).
void BlockNode::attack() {
  const std::int64_t top = chain_.height(chain_.head());
  if (!secret_.empty() && secret_.back().height + hopeless <= top) secret_.clear();
  if (finds(config_.attacker_percent, 1)) {
    const BlockId parent = secret_.empty() ? chain_.head() : secret_.back().id();
    const std::int64_t below = secret_.empty() ? top : secret_.back().height;
    secret_.push_back({parent, below + 1, place(), rng_.between(1, 1 << 30), {}});
  }
  if (secret_.empty() || secret_.back().height <= top) return;
  if (top <= secret_.front().height + config_.depth) return;
  for (const Block& block : std::exchange(secret_, {})) add(block, true);
}

void BlockNode::find_block() {
  if (chain_.first_missing_ancestor(chain_.head())) return;
  Block block{
      chain_.head(), chain_.height(chain_.head()) + 1, place(), rng_.between(1, 1 << 30), {}};
  std::set<std::int64_t> open = payments_;
  if (!bugs_.has(Bug::blocks_pays_twice)) {
    for (const std::int64_t payment : chain_.payments_up_to(chain_.head())) open.erase(payment);
  }
  block.payments.assign(open.begin(), open.end());
  add(block, true);
}

void BlockNode::on_safe(const Record& record, bool is_own) {
  if (!is_own) return;
  std::visit(
      [this](const auto& content) {
        send_to_all(content);
        handle(place(), content);
      },
      record);
}

void BlockNode::handle(Place, const Pay& pay) { payments_.insert(pay.payment); }

void BlockNode::handle(Place from, const Block& block) {
  const BlockId id = block.id();
  if (chain_.find(id) != nullptr) return;
  chain_.add(block);
  payments_.insert(block.payments.begin(), block.payments.end());
  if (from != place()) add(block, false);
  const std::optional<BlockId> missing = chain_.first_missing_ancestor(id);
  if (missing && from != place()) send(from, GetBlock{*missing});
}

void BlockNode::handle(Place from, const GetBlock& want) {
  if (const Block* block = chain_.find(want.block)) send(from, *block);
}

// --- votes ---

bool BlockNode::may_vote(const Vote& vote) const {
  return vote.target.height > last_vote_.target.height &&
         vote.source.height >= last_vote_.source.height;
}

void BlockNode::vote_once() {
  const std::optional<Vote> vote = chain_.next_vote();
  if (!vote || !may_vote(*vote)) return;
  last_vote_ = *vote;
  add(*vote, true);
}

void BlockNode::handle(Place from, const Vote& vote) {
  chain_.add_vote(from, vote);
  if (const auto missing = chain_.first_missing_ancestor(vote.target.block);
      missing && from != place()) {
    send(from, GetBlock{*missing});
  }
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<BlockNode>("blocks", config_options(), bugs_named);
}

}  // namespace faultrig::blocks
