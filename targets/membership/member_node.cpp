// The SWIM membership protocol. In each protocol period a node pings one peer. Without an ack it
// asks two others to probe indirectly, and if they fail too, it suspects the peer. A live suspect
// refutes the suspicion with a higher incarnation number; otherwise it is declared dead after
// `suspect_ms`. Membership updates are piggybacked on these messages.
//
// Dead nodes are pinged too, so that they learn their status when they return. Nothing is
// persisted; a restarted node refutes its own death.
//
// SWIM piggybacks each update a limited number of times. Here every message carries the whole
// table, which works as well for tens of nodes.
//
// Source: Das, Gupta, Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process Group
// Membership Protocol" (2002).
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/observers.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/membership/bugs.hpp"
#include "targets/membership/options.hpp"

namespace faultrig::membership {

// What is said of a node. The higher incarnation counts, and of one incarnation the worse news.
struct News {
  static constexpr bool is_row = true;
  std::int64_t incarnation = 0;
  std::int64_t state = 0;  // 0: alive, 1: suspect, 2: dead
  static constexpr auto fields =
      std::tuple(field("incarnation", &News::incarnation), field("state", &News::state, 0, 2));
  friend auto operator<=>(const News&, const News&) = default;
};
using Table = std::vector<News>;  // by place

struct Ping {
  static constexpr std::string_view type = "ping";
  std::int64_t probe = 0;
  Table table;
  static constexpr auto fields =
      std::tuple(field("probe", &Ping::probe), field("table", &Ping::table));
};
struct Pong {
  static constexpr std::string_view type = "pong";
  std::int64_t probe = 0;
  Table table;
  static constexpr auto fields =
      std::tuple(field("probe", &Pong::probe), field("table", &Pong::table));
};
struct TryFor {  // ping that node for me
  static constexpr std::string_view type = "try_for";
  std::int64_t probe = 0;
  Place target = 0;
  static constexpr auto fields =
      std::tuple(field("probe", &TryFor::probe), field("target", &TryFor::target));
};
using PeerMessage = std::variant<Ping, Pong, TryFor>;

class MemberNode final : public ClusterNode<MemberNode, PeerMessage, NoRecord, bool> {
 public:
  explicit MemberNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

  // For observers: whom it has suspected without asking others first, ever.
  std::optional<Place> rashly_suspected() const { return rashly_suspected_; }

 private:
  friend ClusterNode;
  struct Errand {  // a ping for somebody else
    Place asked_by = 0;
    std::int64_t probe = 0;  // there
    std::int64_t own_probe = 0;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const NoRecord&, bool) {}
  void handle(Place from, const Ping& ping);
  void handle(Place from, const Pong& pong);
  void handle(Place from, const TryFor& request);

  void ping_next();
  void ask_others();
  void end_probe();
  void hear(const Table& table);
  void hear_of_itself(const News& news);
  void set(Place member, News news);

  Config config_;
  BugSet bugs_;
  Random rng_{0};
  Table table_;
  std::vector<NodeTime> since_;                    // of what the table says of each
  std::vector<Place> round_;                       // who is still to be pinged in this round
  std::int64_t last_probe_ = 0, last_errand_ = 0;  // up from the one, down from the other
  std::optional<Place> target_;                    // of the probe under way
  bool has_asked_others_ = false;
  std::vector<Errand> errands_;
  std::optional<Place> rashly_suspected_;
};

namespace {

constexpr TimerId period = 1, timeout = 2;
constexpr std::size_t helpers = 2;
constexpr std::size_t max_errands = 100;
constexpr std::int64_t alive = 0, suspect = 1, dead = 2;

std::size_t index(Place place) { return static_cast<std::size_t>(place); }

}  // namespace

std::string MemberNode::describe() const {
  const auto count =
      std::ranges::count_if(table_, [](const News& news) { return news.state == alive; });
  return fmt::format("{} of {} alive", count, table_.size());
}

void MemberNode::on_start(const Start& start) {
  rng_ = recover(start, [](const NoRecord&) {});
  table_.resize(index(cluster_size()));
  since_.resize(table_.size(), now());
  last_probe_ = rng_.between(1, std::int64_t{1} << 52);
  last_errand_ = largest_field - last_probe_;
  trace("membership.start", {});
  set_timer(period, rng_.between(1, config_.period_ms));
}

void MemberNode::on_request(const Message& request) {
  if (request.body.string_or("type", "") != "members") {
    return refuse(request, ErrorCode::not_supported, "only members, which asks who is there");
  }
  constexpr std::string_view words[] = {"alive", "suspect", "dead"};
  Value::Map members, incarnations;
  for (std::size_t i = 0; i < table_.size(); ++i) {
    const std::string name = fmt::format("n{}", i + 1);
    members.emplace_back(name, words[index(table_[i].state)]);
    incarnations.emplace_back(name, table_[i].incarnation);
  }
  answer(request, {{"type", "members_ok"},
                   {"incarnations", Value(std::move(incarnations))},
                   {"members", Value(std::move(members))}});
}

// --- probes ---

void MemberNode::on_timer(TimerId timer) {
  if (timer == timeout) return ask_others();
  set_timer(period, config_.period_ms);
  // This node may have stood still itself, and not have looked for the answer in time.
  const bool is_early = target_ && !has_asked_others_ && !bugs_.has(Bug::swim_no_indirect_probe);
  if (is_early) return ask_others();
  end_probe();
  const NodeTime late = now() - std::chrono::milliseconds(config_.suspect_ms);
  for (Place member = 0; member < cluster_size(); ++member) {
    const News news = table_[index(member)];
    if (news.state == suspect && since_[index(member)] < late)
      set(member, {news.incarnation, dead});
  }
  ping_next();
}

// All in turn, in an order that differs from round to round.
void MemberNode::ping_next() {
  if (round_.empty()) {
    for (Place member = 0; member < cluster_size(); ++member) {
      if (member != place()) round_.push_back(member);
    }
    rng_.shuffle(round_);
  }
  if (round_.empty()) return;
  target_ = round_.back();
  round_.pop_back();
  has_asked_others_ = false;
  send(*target_, Ping{++last_probe_, table_});
  set_timer(timeout, config_.answer_ms);
}

void MemberNode::ask_others() {
  if (!target_ || bugs_.has(Bug::swim_no_indirect_probe)) return;
  std::vector<Place> others;
  for (Place member = 0; member < cluster_size(); ++member) {
    if (member != place() && member != *target_) others.push_back(member);
  }
  rng_.shuffle(others);
  others.resize(std::min(others.size(), helpers));
  has_asked_others_ = true;
  for (const Place helper : others) send(helper, TryFor{last_probe_, *target_});
}

void MemberNode::end_probe() {
  if (!target_) return;
  const Place member = *std::exchange(target_, std::nullopt);
  const News news = table_[index(member)];
  if (news.state != alive) return;
  if (!has_asked_others_) rashly_suspected_ = member;
  set(member, {news.incarnation, bugs_.has(Bug::swim_no_suspicion) ? dead : suspect});
}

void MemberNode::handle(Place from, const Ping& ping) {
  hear(ping.table);
  send(from, Pong{ping.probe, table_});
}

// An own ping, whose answer goes on to whoever has asked for it.
void MemberNode::handle(Place from, const TryFor& request) {
  errands_.push_back({from, request.probe, last_errand_ -= 1});
  if (errands_.size() > max_errands) errands_.erase(errands_.begin());
  send(request.target, Ping{errands_.back().own_probe, table_});
}

void MemberNode::handle(Place, const Pong& pong) {
  hear(pong.table);
  if (pong.probe == last_probe_) target_.reset();
  const auto errand = std::ranges::find(errands_, pong.probe, &Errand::own_probe);
  if (errand == errands_.end()) return;
  send(errand->asked_by, Pong{errand->probe, table_});
  errands_.erase(errand);
}

// --- what nodes say of each other ---

void MemberNode::set(Place member, News news) {
  table_[index(member)] = news;
  since_[index(member)] = now();
  if (news.state == dead) trace("membership.dead", {{"member", member + 1}});
}

void MemberNode::hear(const Table& table) {
  if (table.size() != table_.size()) return;
  for (Place member = 0; member < cluster_size(); ++member) {
    const News& said = table[index(member)];
    const News& known = table_[index(member)];
    if (member == place()) {
      hear_of_itself(said);
    } else if (said > known || (said != known && bugs_.has(Bug::swim_last_word_counts))) {
      set(member, said);
    }
  }
}

void MemberNode::hear_of_itself(const News& said) {
  News& own = table_[index(place())];
  const bool is_wrong = said.state != alive && said.incarnation >= own.incarnation;
  if (!is_wrong || bugs_.has(Bug::swim_no_refute)) return;
  if (bugs_.has(Bug::swim_ignores_old_life) && said.incarnation != own.incarnation) return;
  own.incarnation = said.incarnation + 1;
}

// --- simulation, with the invariant that indirect probes precede every suspicion ---

namespace {

class ProbeWatch final : public StepObserver {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const MemberNode*>(nodes[stepped]);
    if (node == nullptr || !node->rashly_suspected()) return;
    findings_.report("second-opinion",
                     fmt::format("n{} suspects n{} and has asked nobody else to reach it",
                                 stepped + 1, *node->rashly_suspected() + 1));
  }
};

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<MemberNode, ProbeWatch>("membership", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"answer_ms", &Config::answer_ms, "period_ms", &Config::period_ms,
                        "others are asked before the next ping"});
  return target;
}

}  // namespace faultrig::membership
