// The reduced search against its twin, which tries every step everywhere, on nodes that do whatever
// a hash of all their inputs says.
#include "campaign/search/exhaustive.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <map>
#include <set>

#include "harness/generators/basics.hpp"
#include "harness/sim/steering.hpp"

namespace faultrig {
namespace {

using sim::OfferedStep;
using sim::OrderStep;

class EveryOrder final : public sim::Chooser {
 public:
  explicit EveryOrder(OrderBounds bounds) : bounds_(bounds), left_(bounds) {}

  std::optional<OrderStep> choose(std::span<const OfferedStep> offered) override {
    if (depth_ == to_try_.size()) {
      std::vector<OrderStep>& steps = to_try_.emplace_back();
      for (const auto& [step, cause] : offered) {
        if (step.kind == OrderStep::Kind::crash && left_.crashes == 0) continue;
        if (step.kind == OrderStep::Kind::timer && left_.timers == 0) continue;
        steps.push_back(step);
      }
    }
    const OrderStep step = to_try_[depth_].back();
    left_.crashes -= (step.kind == OrderStep::Kind::crash) + (step.crash_point > 0);
    left_.timers -= step.kind == OrderStep::Kind::timer;
    return step;
  }
  void note(const sim::StepOutcome& outcome) override {
    std::vector<OrderStep>& steps = to_try_[depth_++];
    OrderStep step = steps.back();
    if (depth_ < replayed_ || step.crash_point > 0 || left_.crashes == 0) return;
    while (++step.crash_point <= outcome.crash_points) steps.insert(steps.begin(), step);
  }
  bool next() {
    for (; !to_try_.empty(); to_try_.pop_back()) {
      to_try_.back().pop_back();
      if (!to_try_.back().empty()) break;
    }
    depth_ = 0;
    left_ = bounds_;
    replayed_ = to_try_.size();
    return !to_try_.empty();
  }

 private:
  OrderBounds bounds_, left_;
  std::vector<std::vector<OrderStep>> to_try_;  // by depth; the last one is being tried
  std::size_t depth_ = 0, replayed_ = 0;
};

// What each node was handed and when, and what each client had seen of all others when it asked.
using Sights = std::map<std::string, std::string>;

class HashingNode final : public Node {
 public:
  HashingNode(std::uint64_t system, Sights& sights) : state_(system), sights_(sights) {}

  void step(const Clocks& clocks, const Input& input, Effects& effects) override {
    std::string heard = fmt::format("{} at {}", input.index(), clocks.monotonic.count());
    std::int64_t hops = 0;
    if (const auto* start = std::get_if<Start>(&input)) {
      self_ = start->self;
      for (const auto& [name, bytes] : start->disk) heard += bytes;
    } else if (const auto* received = std::get_if<MessageReceived>(&input)) {
      const Message& message = received->message;
      heard += message.src + message.body.to_string();
      hops = message.body.integer_or("hops", 0);
      if (message.type() == "ask") asked_.push_back(message);
    } else if (std::holds_alternative<TimerFired>(input)) {
      hops = 1;
    }
    sights_[self_] += heard + ";";
    Random random = Random(state_).fork(self_ + heard);
    state_ = random.next();
    for (std::uint64_t i = hops > 0 ? random.below(3) : 0; i > 0; --i) {
      const Value body = Value::map(
          {{"type", "tell"}, {"hops", hops - 1}, {"state", random.between(0, 1'000'000)}});
      const std::uint64_t peer = random.below(7);
      effects.send({self_, peer == 6 ? "lin-kv" : fmt::format("n{}", peer % 3 + 1), body});
    }
    if (random.below(4) == 0) effects.persist({++writes_, DiskWrite::Kind::append, "log", "x"});
    if (hops == 2 && random.below(3) == 0) effects.set_timer(0, std::chrono::milliseconds(5));
    if (asked_.empty() || random.below(3) == 0) return;
    effects.send(reply_to(asked_.back(), {{"type", "ok"}}));
    asked_.pop_back();
  }
  std::string describe() const override { return self_; }
  std::unique_ptr<Node> clone() const override { return std::make_unique<HashingNode>(*this); }

 private:
  std::uint64_t state_;
  Sights& sights_;
  NodeName self_;
  std::vector<Message> asked_;
  PersistId writes_ = 0;
};

struct SmallWorld {
  std::uint64_t system = 0;
  std::vector<int> operations;  // by client
  bool reorders = false;

  // Nothing when the chooser dropped the run.
  std::optional<Sights> run(sim::Chooser& chooser) const {
    Sights sights;
    SimulatedTarget target;
    target.make_node = [&](const NodeSettings&) {
      return std::unique_ptr<Node>(std::make_unique<HashingNode>(system, sights));
    };
    sim::SimulationSettings settings;
    settings.nodes.resize(3);
    settings.clients = operations.size();
    settings.network.reorders = reorders;
    // So that timers are set at the same moments whatever came before them.
    settings.network.longest = settings.network.shortest;
    settings.disk.longest_sync = settings.disk.shortest_sync;
    sim::Simulation simulation(target, settings);
    for (std::size_t node = 0; node < simulation.size(); ++node) simulation.start(node);
    sim::Steering steering(simulation, {operations, {}, {}}, chooser);
    GeneratorPtr gate = steering.gate(repeat(operation("ask")));
    std::multiset<WorkerId> answered;
    GeneratorContext context;
    context.free = context.all = {0, 1};
    while (true) {
      context.now = simulation.now();
      const Offer offer = gate.offer(context);
      if (std::holds_alternative<Exhausted>(offer)) break;
      if (const auto* asked = std::get_if<OfferedOperation>(&offer)) {
        gate.take();
        const std::string client = fmt::format("c{}", asked->worker);
        sights[client] += fmt::format("[{}]", fmt::join(answered, " "));
        simulation.request(asked->worker, client, static_cast<std::size_t>(asked->worker),
                           Value::map({{"type", "ask"}, {"hops", 2}}));
      }
      steering.advance(simulation.now() + std::chrono::seconds(1));
      for (const sim::ClientResult& result : simulation.take_results()) {
        answered.insert(result.worker);
      }
    }
    return steering.is_dropped() ? std::nullopt : std::optional(sights);
  }
};

struct Walked {
  std::set<Sights> sights;
  std::size_t runs = 0;
  bool is_finished = false;
};

template <typename Tree>
Walked walk(const SmallWorld& world, OrderBounds bounds, std::size_t max_runs) {
  Walked walked;
  Tree tree(bounds);
  while (!walked.is_finished && walked.runs < max_runs) {
    ++walked.runs;
    if (const std::optional<Sights> sights = world.run(tree)) walked.sights.insert(*sights);
    walked.is_finished = !tree.next();
  }
  return walked;
}

void hold_against_twin(OrderBounds bounds, const std::vector<int>& operations, int systems) {
  constexpr std::size_t max_runs = 1'500;
  std::size_t plain_runs = 0, reduced_runs = 0;
  for (std::uint64_t system = 1; systems > 0; ++system) {
    const SmallWorld world{system, operations, system % 2 == 0};
    const Walked reduced = walk<OrderTree>(world, bounds, max_runs / 4);
    if (!reduced.is_finished) continue;
    const Walked plain = walk<EveryOrder>(world, bounds, max_runs);
    if (!plain.is_finished) continue;
    ASSERT_EQ(reduced.sights.size(), plain.sights.size()) << "system " << system;
    ASSERT_TRUE(reduced.sights == plain.sights) << "system " << system;
    plain_runs += plain.runs;
    reduced_runs += reduced.runs;
    --systems;
  }
  EXPECT_LT(reduced_runs * 2, plain_runs);
}

TEST(OrderTree, sees_all_that_its_twin_sees) { hold_against_twin({0, 0}, {2, 1}, 40); }
TEST(OrderTree, sees_it_with_a_crash) { hold_against_twin({1, 0}, {1, 1}, 20); }
TEST(OrderTree, sees_it_with_two_crashes) { hold_against_twin({2, 0}, {1, 0}, 15); }
TEST(OrderTree, sees_it_with_a_timer) { hold_against_twin({0, 1}, {1, 1}, 20); }

TEST(OrderTree, a_system_that_does_something_else_the_second_time_is_named) {
  OrderTree tree({1, 0});
  SmallWorld{1, {1, 1}}.run(tree);
  ASSERT_TRUE(tree.next());
  EXPECT_FALSE((SmallWorld{2, {1, 1}}.run(tree)));
  EXPECT_EQ(tree.drop(), OrderTree::Drop::differs);
  EXPECT_NE(tree.difference(), "");
}

TEST(OrderTree, an_order_without_end_is_given_up) {
  OrderTree tree({});
  const OfferedStep again[] = {{{OrderStep::Kind::deliver, 0, 1}}};
  while (tree.choose(again)) tree.note({});
  EXPECT_EQ(tree.drop(), OrderTree::Drop::too_long);
  EXPECT_FALSE(tree.next());
}

}  // namespace
}  // namespace faultrig
