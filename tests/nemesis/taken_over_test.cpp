#include "nemesis/taken_over.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "nemesis/schedule.hpp"

namespace faultrig {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;

constexpr Time faults_begin = seconds(2), run_ends = seconds(20);

struct Order {
  Time at;
  std::string f;
  std::string slot;
};

// In virtual time, each operation in no time.
std::vector<Order> orders_of(GeneratorPtr schedule) {
  std::vector<Order> orders;
  Random random(1);
  GeneratorContext context;
  context.now = faults_begin;
  context.free = context.all = {nemesis_worker};
  context.random = &random;
  while (true) {
    const Offer offer = schedule.offer(context);
    if (const auto* pending = std::get_if<Pending>(&offer)) {
      context.now = pending->wake.value_or(run_ends);
      if (context.now >= run_ends) return orders;
      continue;
    }
    const auto& operation = std::get<OfferedOperation>(offer);
    if (operation.time >= run_ends) return orders;
    context.now = operation.time;
    orders.push_back({operation.time, operation.f, fault_order_from(operation.value).slot});
    schedule.take();
  }
}

GeneratorPtr drawn(std::uint64_t seed) {
  std::vector<FaultStreamOptions> streams;
  for (const auto& [name, kind] :
       {std::pair("partition", "partition-one"), std::pair("pause", "pause-one")}) {
    FaultStreamOptions& options = streams.emplace_back();
    options.family = name;
    options.choices = {{"", kind, {}, {}, {}, {}}};
  }
  return random_schedule(streams, Random(seed));
}

// What was done, each fault as a step of its own, but for the fault at `left_out`.
GeneratorPtr script_of(const std::vector<Order>& orders, std::size_t left_out = SIZE_MAX) {
  std::vector<TimedOrders> script;
  std::size_t number = 0;
  for (std::size_t i = 0; i < orders.size(); ++i) {
    if (!orders[i].f.starts_with("start-")) continue;
    if (number++ == left_out) continue;
    const std::string family = orders[i].f.substr(6);
    const auto stop = std::find_if(orders.begin() + static_cast<std::ptrdiff_t>(i), orders.end(),
                                   [&](const Order& order) { return order.f == "stop-" + family; });
    const Time end = stop == orders.end() ? run_ends + seconds(1) : stop->at;
    FaultOrder order{"step-" + std::to_string(number), family + "-one", {}, {}, {}, {}};
    script.push_back(occurrence(
        order, family, std::chrono::duration_cast<milliseconds>(orders[i].at - faults_begin),
        std::chrono::duration_cast<milliseconds>(end - orders[i].at), 3));
  }
  return scripted_schedule(script);
}

NextSchedule at(Time moment, const GeneratorPtr& schedule) {
  return [moment, schedule, is_done = false](Time now) mutable -> std::optional<GeneratorPtr> {
    if (is_done || now < moment) return std::nullopt;
    is_done = true;
    return schedule;
  };
}

TEST(TakenOver, by_its_own_script_it_goes_on_as_if_nothing_had_happened) {
  for (std::uint64_t seed = 1; seed <= 50; ++seed) {
    const std::vector<Order> whole = orders_of(drawn(seed));
    const Time moment = faults_begin + milliseconds(Random(seed).between(0, 15'000));
    const std::vector<Order> taken =
        orders_of(replaceable_schedule(drawn(seed), at(moment, script_of(whole))));
    ASSERT_EQ(taken.size(), whole.size()) << "seed " << seed;
    std::map<std::string, std::string> open;  // by family
    for (std::size_t i = 0; i < whole.size(); ++i) {
      EXPECT_EQ(taken[i].at, whole[i].at) << "seed " << seed;
      EXPECT_EQ(taken[i].f, whole[i].f) << "seed " << seed;
      if (whole[i].f == begin_faults) continue;
      // A fault ends in the slot in which it started.
      const std::string family = whole[i].f.substr(whole[i].f.find('-') + 1);
      if (whole[i].f.starts_with("start-")) open[family] = taken[i].slot;
      EXPECT_EQ(taken[i].slot, open[family]) << "seed " << seed;
    }
  }
}

TEST(TakenOver, a_fault_that_the_new_schedule_lacks_does_not_come) {
  const std::vector<Order> whole = orders_of(drawn(3));
  std::vector<Order> starts;
  std::ranges::copy_if(whole, std::back_inserter(starts),
                       [](const Order& order) { return order.f.starts_with("start-"); });
  ASSERT_GT(starts.size(), 4u);
  const std::vector<Order> taken = orders_of(replaceable_schedule(
      drawn(3), at(starts[3].at - next_schedule_poll_interval, script_of(whole, 3))));
  EXPECT_LT(taken.size(), whole.size());
  EXPECT_TRUE(std::ranges::none_of(taken, [&](const Order& order) {
    return order.at == starts[3].at && order.f == starts[3].f;
  }));
}

TEST(TakenOver, without_a_schedule_nothing_strikes_and_one_may_still_come) {
  const std::vector<Order> whole = orders_of(drawn(5));
  EXPECT_TRUE(orders_of(replaceable_schedule(nullptr, [](Time) { return std::nullopt; })).empty());
  const std::vector<Order> late =
      orders_of(replaceable_schedule(nullptr, at(seconds(10), script_of(whole))));
  ASSERT_FALSE(late.empty());
  EXPECT_GE(late.front().at, seconds(10));
}

}  // namespace
}  // namespace faultrig
