// Who leads, and what a leader proposes. Nodes leave a leader together: one joins the wish of f + 1
// others, of whom one is honest, and follows that of a quorum.
#include <algorithm>
#include <functional>

#include "targets/hotstuff_kv/hotstuff_node.hpp"

namespace faultrig::hotstuff_kv {
namespace {

constexpr std::chrono::seconds patience(2);  // with a request
constexpr std::size_t most_requests = 200;   // in a block

}  // namespace

void HotstuffNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  const NodeTime late = now() - patience;
  for (const Message& client : clients_.take_late(late)) {
    decline(client, ErrorCode::timeout, "no block with the request was committed in time");
  }
  std::erase_if(pending_, [&](const auto& entry) { return entry.second.second < late; });
  if (!blocks_.contains(highest_.block)) {
    post(chance_.between(0, cluster_size() - 1), Fetch{highest_.block, block_at(committed_).view});
  }
  propose(true);
  if (now() < due_ || is(config_.silent)) return;
  ++failures_;
  due_ = now() + std::chrono::milliseconds(config_.view_ms);
  const View next = (view_ / views_of_a_leader + 1) * views_of_a_leader;
  post_to_all(Wish{std::max(next, wishes_[place()]), highest_});
}

// Each failure gives the next leader longer, so that a slow network is not taken for a bad leader.
void HotstuffNode::enter(View view) {
  if (view <= view_) return;
  view_ = view;
  due_ =
      now() + std::chrono::milliseconds(config_.view_ms) * std::min<std::int64_t>(failures_ + 1, 5);
}

void HotstuffNode::learn(const Certificate& certificate) {
  if (certificate.view > highest_.view) highest_ = certificate;
  enter(certificate.view + 1);
}

// The highest view that so many have wished for, or for a later one.
View HotstuffNode::wished_by(std::size_t nodes) const {
  std::vector<View> views;
  for (const auto& [node, view] : wishes_) views.push_back(view);
  std::ranges::sort(views, std::greater());
  return views.size() < nodes ? 0 : views[nodes - 1];
}

void HotstuffNode::handle(Place from, const Wish& wish) {
  if (!wish.highest.has(quorum())) return;
  learn(wish.highest);
  wishes_[from] = std::max(wishes_[from], wish.view);
  const View joined = wished_by(most_liars() + 1);
  if (joined > wishes_[place()] && !is(config_.silent)) {
    wishes_[place()] = joined;
    post_to_all(Wish{joined, highest_});
  }
  enter(wished_by(quorum()));
  vote_if_safe();
  propose(false);
}

void HotstuffNode::handle(Place from, const Vote& vote) {
  if (vote.view < highest_.view || vote.seal != seal_of(from, vote.view, vote.block)) return;
  votes_.erase(votes_.begin(), votes_.lower_bound({highest_.view, 0}));
  Certificate& certificate = votes_[{vote.view, vote.block}];
  certificate.view = vote.view;
  certificate.block = vote.block;
  const bool is_new = certificate.seals.emplace(from, vote.seal).second;
  if (!is_new || certificate.seals.size() != quorum()) return;
  announce("hotstuff.certify", {{"block", vote.block}, {"view", vote.view}});
  learn(certificate);
  propose(false);
}

// While requests are not committed, blocks follow each other at once; else one comes each tick.
void HotstuffNode::propose(bool may_be_empty) {
  if (leader_of(view_) != place() || proposed_ >= view_ || is(config_.silent)) return;
  const bool may_begin = highest_.view + 1 == view_ || wished_by(quorum()) >= view_;
  if (!may_begin || !blocks_.contains(highest_.block) || (pending_.empty() && !may_be_empty))
    return;
  const bool forks = is(config_.forks) && view_ % views_of_a_leader == 0;
  Block block{view_, forks ? old_certificate() : highest_, {}, 0};
  std::set<std::int64_t> on_the_way;
  for (Hash hash = block.parent.block; block_at(hash).view > block_at(committed_).view;
       hash = parent_of(hash)) {
    for (const HandedOn& request : block_at(hash).requests) on_the_way.insert(request.number);
  }
  for (const auto& [number, waiting] : pending_) {
    if (block.requests.size() == most_requests) break;
    if (!on_the_way.contains(number)) block.requests.push_back(waiting.first);
  }
  keep(Proposed{view_}, !bugs_.has(Bug::hotstuff_vote_state_volatile));
  if (is(config_.equivocates)) return propose_two(std::move(block));
  post_to_all(std::move(block));
}

// --- lies ---

// Everybody gets both, and every other node the second one first.
void HotstuffNode::propose_two(Block block) {
  for (const std::int64_t turn : {0, 1}) {
    for (Place node = 0; node < cluster_size(); ++node) {
      block.variant = (node + turn) % 2;
      post(node, block);
    }
  }
}

// Two blocks back, which locks allow; below what is committed; or no certificate at all.
Certificate HotstuffNode::old_certificate() {
  constexpr int depths[] = {2, 2, 5, 0};
  const int depth = depths[chance_.below(std::size(depths))];
  if (depth == 0) return {};
  Certificate old = highest_;
  for (int step = 0; step < depth; ++step) old = block_at(old.block).parent;
  return old;
}

}  // namespace faultrig::hotstuff_kv
