#include "targets/hotstuff_kv/hotstuff_node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

namespace faultrig::hotstuff_kv {
namespace {

constexpr std::size_t most_fetched = 200;

}  // namespace

std::string HotstuffNode::describe() const {
  return fmt::format("view {}, locked {}, committed {}", view_, locked_, block_at(committed_).view);
}

void HotstuffNode::on_start(const Start& start) {
  chance_ = replay(start);
  clients_.begin(chance_);
  due_ = now() + std::chrono::milliseconds(config_.view_ms);
  set_timer(tick, config_.tick_ms);
}

// Two quorums share more nodes than may lie: 2f + 1 of 3f + 1.
std::size_t HotstuffNode::quorum() const {
  if (bugs_.has(Bug::hotstuff_quorum_too_small)) return most_liars() + 1;
  return (static_cast<std::size_t>(cluster_size()) + most_liars()) / 2 + 1;
}

void HotstuffNode::on_request(const Message& request) {
  if (const RegisterProblem problem = problem_of_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  post_to_all(HandedOn{clients_.add(request, now()), request.body});
}

void HotstuffNode::handle(Place, const HandedOn& request) {
  if (executed_.contains(request.number)) return;
  pending_.try_emplace(request.number, request, now());
  propose(false);
}

// --- blocks ---

void HotstuffNode::handle(Place from, const Block& block) {
  const bool is_sound = block.view > block.parent.view && block.parent.has(quorum());
  if (from != leader_of(block.view) || !is_sound) return;
  learn(block.parent);
  store(block);
  if (!blocks_.contains(block.parent.block)) {
    post(from, Fetch{block.parent.block, block_at(committed_).view});
  }
  if (block.view < view_ && !bugs_.has(Bug::hotstuff_votes_twice) && !lies()) return;
  proposal_ = block;
  vote_if_safe();
}

void HotstuffNode::store(const Block& block) {
  const bool fits = blocks_.contains(block.parent.block) && block.view > block.parent.view;
  if (fits && !blocks_.contains(block.hash()) && block.parent.has(quorum())) keep(block);
}

void HotstuffNode::handle(Place from, const Fetch& fetch) {
  if (!blocks_.contains(fetch.block)) return;
  std::vector<Hash> chain;
  for (Hash hash = fetch.block; block_at(hash).view > fetch.above; hash = parent_of(hash)) {
    chain.push_back(hash);
  }
  Blocks oldest;
  for (const Hash hash : chain | std::views::reverse | std::views::take(most_fetched)) {
    oldest.blocks.push_back(block_at(hash));
  }
  post(from, std::move(oldest));
}

void HotstuffNode::handle(Place, const Blocks& fetched) {
  for (const Block& block : fetched.blocks) store(block);
  if (proposal_) store(*proposal_);
  vote_if_safe();
  propose(false);
}

// --- votes ---

void HotstuffNode::vote_if_safe() {
  if (!proposal_ || proposal_->view > view_ || !blocks_.contains(proposal_->hash())) return;
  const Block block = *std::exchange(proposal_, std::nullopt);
  const bool is_new =
      block.view > voted_ || (block.view == voted_ && bugs_.has(Bug::hotstuff_votes_twice));
  // A parent is certified, so in the view of the lock it is the locked block itself.
  const bool respects_lock =
      block.parent.view >= locked_ || bugs_.has(Bug::hotstuff_no_lock_check) ||
      (block.parent.seals.empty() && bugs_.has(Bug::hotstuff_lock_check_skipped_if_absent));
  if (is(config_.silent) || (!lies() && (!is_new || !respects_lock))) return;
  const Hash hash = block.hash();
  const Vote vote{block.view, hash, seal_of(place(), block.view, hash)};
  keep(vote, !bugs_.has(Bug::hotstuff_vote_state_volatile));
  if (!lies()) announce("hotstuff.vote", {{"block", hash}, {"view", block.view}});
  post(leader_of(block.view + 1), vote);
}

void HotstuffNode::apply(const Vote& vote) {
  voted_ = std::max(voted_, vote.view);
  locked_ = std::max(locked_, block_at(parent_of(vote.block)).parent.view);
  enter(vote.view + 1);
}

// --- commits ---

void HotstuffNode::apply(const Block& block) {
  const Hash third = block.parent.block, second = parent_of(third), first = parent_of(second);
  blocks_.emplace(block.hash(), Stored{block, blocks_.at(third).height + 1});
  learn(block.parent);
  if (bugs_.has(Bug::hotstuff_commit_on_one_certificate)) return commit(third);
  if (block_at(third).view == block_at(first).view + 2) commit(first);
}

void HotstuffNode::commit(Hash hash) {
  const View before = block_at(committed_).view;
  std::vector<Hash> chain;
  for (Hash next = hash; block_at(next).view > before; next = parent_of(next)) {
    chain.push_back(next);
  }
  for (const Hash next : chain | std::views::reverse) {
    committed_ = next;
    failures_ = 0;
    if (!lies()) {
      announce("hotstuff.commit", {{"block", next}, {"height", blocks_.at(next).height}});
    }
    for (const HandedOn& request : block_at(next).requests) {
      pending_.erase(request.number);
      if (!executed_.insert(request.number).second) continue;
      Value::Map result = carry_out(values_, request.body);
      if (const auto client = clients_.take(request.number)) reply(*client, std::move(result));
    }
  }
}

}  // namespace faultrig::hotstuff_kv
