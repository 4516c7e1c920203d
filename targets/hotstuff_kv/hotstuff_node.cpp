// A key-value store on Chained HotStuff, which tolerates f Byzantine nodes out of 3f + 1. In each
// view, the leader proposes a block that extends the highest quorum certificate (QC), and the votes
// for it form the next block's QC. A voter locks on the block's grandparent. Three certified blocks
// from consecutive views (a three-chain) commit the first of them.
//
// A leader stays for four views, which is what a commit takes. With one view each, one silent node
// out of four would prevent all commits. Nodes change leaders together: a node joins the wish of f
// + 1 others, since one of them is correct, and moves on with a quorum.
//
// Messages:
// - request: a client's request, broadcast so that any leader can propose it
// - block -> vote: a proposal; votes go to the next view's leader
// - wish: asks for a new leader, with the sender's highest QC
// - fetch -> blocks: missing ancestors
//
// A signature (`seal`) is only a hash that includes the signer's index. Any program could compute
// it, but the Byzantine nodes of this system never forge one.
//
// Source: Yin, Malkhi, Reiter, Gueta, Abraham, "HotStuff: BFT Consensus with Linearity and
// Responsiveness" (2019).
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/hotstuff_kv/bugs.hpp"
#include "targets/hotstuff_kv/options.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/handed_on.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/kit/registers.hpp"
#include "targets/kit/write_ahead_node.hpp"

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
  std::vector<ForwardedRequest> requests;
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
using PeerMessage = std::variant<ForwardedRequest, Block, Vote, Wish, Fetch, Blocks>;

using Proposed = NumberMessage<"proposed">;  // in this view
using Record = std::variant<Block, Vote, Proposed>;

class HotstuffNode final : public WriteAheadNode<HotstuffNode, PeerMessage, Record> {
 public:
  explicit HotstuffNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  static constexpr TimerId tick = 1;
  static constexpr View views_of_a_leader = 4;
  struct Stored {
    Block block;
    std::int64_t height = 0;
  };

  void on_start(const Start& start);
  void on_request(const Message& request);
  void apply(const Block& block);
  void apply(const Vote& vote);
  void apply(const Proposed& proposed) { proposed_ = proposed.number; }
  void handle(Place from, const ForwardedRequest& request);
  void handle(Place from, const Block& block);
  void handle(Place from, const Fetch& fetch);
  void handle(Place from, const Blocks& fetched);
  void store(const Block& block);
  void vote_if_safe();
  void commit(Hash hash);
  const Block& block_at(Hash hash) const { return blocks_.at(hash).block; }
  Hash parent_of(Hash hash) const { return block_at(hash).parent.block; }

  // Leader
  void on_timer(TimerId timer);
  void handle(Place from, const Vote& vote);
  void handle(Place from, const Wish& wish);
  void learn(const Certificate& certificate);
  void enter(View view);
  View wished_by(std::size_t nodes) const;
  void propose(bool may_be_empty);
  void propose_two(Block block);
  Certificate old_certificate();
  Place leader_of(View view) const { return view / views_of_a_leader % cluster_size(); }
  std::size_t max_byzantine() const { return static_cast<std::size_t>(cluster_size() - 1) / 3; }
  std::size_t quorum() const;
  bool is(std::int64_t byzantine) const { return byzantine == place() + 1; }
  bool lies() const { return is(config_.silent) || is(config_.equivocates) || is(config_.forks); }

  Config config_;
  BugSet bugs_;
  Random rng_{0};
  std::map<Hash, Stored> blocks_ = {{0, {}}};  // each with all its ancestors
  Certificate highest_;
  View voted_ = 0, locked_ = 0, proposed_ = 0;
  Hash committed_ = 0;
  std::optional<Block> proposal_;  // that waits for its parent or its view

  View view_ = 1;
  NodeTime due_{};             // of the next wish
  std::int64_t failures_ = 0;  // wishes since the last commit
  std::map<Place, View> wishes_;
  std::map<std::pair<View, Hash>, Certificate> votes_;

  std::map<std::int64_t, std::pair<ForwardedRequest, NodeTime>>
      pending_;  // by number, and since when
  std::set<std::int64_t> executed_;
  RegisterMap values_;
  WaitingClients clients_;
};

namespace {

constexpr std::chrono::seconds max_wait(2);  // with a request
constexpr std::size_t max_requests = 200;    // in a block

constexpr std::size_t max_fetched = 200;

}  // namespace

std::string HotstuffNode::describe() const {
  return fmt::format("view {}, locked {}, committed {}", view_, locked_, block_at(committed_).view);
}

void HotstuffNode::on_start(const Start& start) {
  rng_ = replay(start);
  clients_.begin(rng_);
  due_ = now() + std::chrono::milliseconds(config_.view_ms);
  set_timer(tick, config_.tick_ms);
}

// Two quorums share more nodes than may lie: 2f + 1 of 3f + 1.
std::size_t HotstuffNode::quorum() const {
  if (bugs_.has(Bug::hotstuff_quorum_too_small)) return max_byzantine() + 1;
  return (static_cast<std::size_t>(cluster_size()) + max_byzantine()) / 2 + 1;
}

void HotstuffNode::on_request(const Message& request) {
  if (const RegisterProblem problem = validate_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  post_to_all(ForwardedRequest{clients_.add(request, now()), request.body});
}

void HotstuffNode::handle(Place, const ForwardedRequest& request) {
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
  if (fits && !blocks_.contains(block.hash()) && block.parent.has(quorum())) log_and_apply(block);
}

void HotstuffNode::handle(Place from, const Fetch& fetch) {
  if (!blocks_.contains(fetch.block)) return;
  std::vector<Hash> chain;
  for (Hash hash = fetch.block; block_at(hash).view > fetch.above; hash = parent_of(hash)) {
    chain.push_back(hash);
  }
  Blocks oldest;
  for (const Hash hash : chain | std::views::reverse | std::views::take(max_fetched)) {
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
  log_and_apply(vote, !bugs_.has(Bug::hotstuff_vote_state_volatile));
  if (!lies()) trace_when_durable("hotstuff.vote", {{"block", hash}, {"view", block.view}});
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
      trace_when_durable("hotstuff.commit", {{"block", next}, {"height", blocks_.at(next).height}});
    }
    for (const ForwardedRequest& request : block_at(next).requests) {
      pending_.erase(request.number);
      if (!executed_.insert(request.number).second) continue;
      Value::Map result = execute_register_request(values_, request.body);
      if (const auto client = clients_.take(request.number)) reply(*client, std::move(result));
    }
  }
}

// --- the pacemaker and the leader ---

void HotstuffNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  const NodeTime late = now() - max_wait;
  for (const Message& client : clients_.take_expired(late)) {
    reply_error(client, ErrorCode::timeout, "no block with the request was committed in time");
  }
  std::erase_if(pending_, [&](const auto& entry) { return entry.second.second < late; });
  if (!blocks_.contains(highest_.block)) {
    post(rng_.between(0, cluster_size() - 1), Fetch{highest_.block, block_at(committed_).view});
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
  const View joined = wished_by(max_byzantine() + 1);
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
  trace_when_durable("hotstuff.certify", {{"block", vote.block}, {"view", vote.view}});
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
    for (const ForwardedRequest& request : block_at(hash).requests)
      on_the_way.insert(request.number);
  }
  for (const auto& [number, waiting] : pending_) {
    if (block.requests.size() == max_requests) break;
    if (!on_the_way.contains(number)) block.requests.push_back(waiting.first);
  }
  log_and_apply(Proposed{view_}, !bugs_.has(Bug::hotstuff_vote_state_volatile));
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
  const int depth = depths[rng_.below(std::size(depths))];
  if (depth == 0) return {};
  Certificate old = highest_;
  for (int step = 0; step < depth; ++step) old = block_at(old.block).parent;
  return old;
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<HotstuffNode>("hotstuff_kv", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"tick_ms", &Config::tick_ms, "view_ms", &Config::view_ms,
                        "an honest leader must propose before the others give it up"});
  target.check = [check_order = target.check](const NodeSettings& settings,
                                              const Surroundings& around) {
    check_order(settings, around);
    const Config config = config_from(settings, config_options(), "hotstuff_kv");
    check_byzantine_nodes({config.silent, config.equivocates, config.forks}, around.nodes,
                          "`silent`, `equivocates` and `forks`");
  };
  return target;
}

}  // namespace faultrig::hotstuff_kv
