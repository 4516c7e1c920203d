#include "harness/sim/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "checkers/history/whole.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/sim/order.hpp"
#include "harness/sim/sim_keys.hpp"

namespace faultrig::sim {
namespace {

// In whole microseconds, as a plan can say it.
std::optional<Duration> microseconds(const DeclaredOptions& options, const char* name) {
  if (!options.has(name)) return std::nullopt;
  return std::chrono::microseconds(options.integer(name));
}

// "NAME" on every node, "NAME@node" on one.
std::vector<std::string> bugs_on(const NodeName& node, const std::vector<std::string>& bugs) {
  std::vector<std::string> own;
  for (const std::string& bug : bugs) {
    const auto at = bug.find('@');
    if (at == std::string::npos || bug.substr(at + 1) == node) own.push_back(bug.substr(0, at));
  }
  return own;
}

// A fast network or a slow one, with or without order, fast disks or slow ones.
void draw_world(SimulationSettings& settings, Random random) {
  const auto spread = [&](Duration shortest, Duration longest) {
    const Duration low = random.between(shortest, longest);
    return std::pair(low, low + random.between(Duration::zero(), low * 4));
  };
  using std::chrono::microseconds;
  std::tie(settings.network.shortest, settings.network.longest) =
      spread(microseconds(50), microseconds(3'000));
  settings.network.reorders = random.chance({1, 2});
  std::tie(settings.disk.shortest_sync, settings.disk.longest_sync) =
      spread(microseconds(20), microseconds(2'000));
}

// Where only one end is given, the other makes room for it.
void set_ends(const std::optional<Duration>& given_shortest,
              const std::optional<Duration>& given_longest, Duration& shortest, Duration& longest) {
  const auto whole = [](Duration time) {
    return std::chrono::duration_cast<std::chrono::microseconds>(time);
  };
  shortest = given_shortest.value_or(whole(shortest));
  longest = given_longest.value_or(whole(std::max(longest, shortest)));
  shortest = std::min(shortest, longest);
}

void refuse_crossed(const Options& sim, const std::optional<Duration>& shortest,
                    const std::optional<Duration>& longest, const char* key, const char* what) {
  if (!shortest || !longest || *shortest <= *longest) return;
  throw sim.error(key, fmt::format("the maximum {} is less than the minimum", what));
}

std::optional<SimulationSettings::Turn> read_turn(const DeclaredOptions& sim) {
  const auto at = sim.milliseconds("branch_ms");
  const std::int64_t seed = sim.integer("branch_seed");
  if (at.count() == 0 || seed == 0) return std::nullopt;
  return SimulationSettings::Turn{at, static_cast<std::uint64_t>(seed)};
}

constexpr std::string_view before_number = " us: ";
constexpr std::int64_t last_branch_us = 86'400'000'000;

std::vector<Branch> read_branches(const Options& sim) {
  std::vector<Branch> branches;
  for (const std::string& text : sim.texts("branches", {})) {
    const std::string_view all = text;
    const std::size_t end = std::min(all.find(before_number), all.size());
    const auto at = whole<std::int64_t>(all.substr(0, end));
    const auto number =
        whole<std::uint64_t>(all.substr(std::min(end + before_number.size(), all.size())));
    if (!at || !number || *at < 0 || *at > last_branch_us) {
      throw sim.error("branches", fmt::format("`{}` is not a valid branch", text),
                      "write for example \"3250000 us: 7\", which takes branch 7 at 3.25 s");
    }
    branches.push_back({std::chrono::microseconds(*at), *number});
    if (branches.size() > 1 && branches[branches.size() - 2].at > branches.back().at) {
      throw sim.error("branches", "the branches are not in chronological order");
    }
  }
  return branches;
}

}  // namespace

SimEnvironmentOptions read_world(const RunPlan& plan) {
  const DeclaredOptions sim(backend_options(plan, "sim"), declared::sim_backend());
  read_order(plan);
  SimEnvironmentOptions world;
  world.shortest_latency = microseconds(sim, "latency_min_us");
  world.longest_latency = microseconds(sim, "latency_max_us");
  world.near_clients = sim.boolean("near_clients");
  if (sim.has("reorder")) world.reorders = sim.boolean("reorder");
  world.shortest_sync = microseconds(sim, "sync_min_us");
  world.longest_sync = microseconds(sim, "sync_max_us");
  world.branches = read_branches(sim);
  world.is_drawn = std::find(plan.faults.begin(), plan.faults.end(), "swarm") != plan.faults.end();
  refuse_crossed(sim, world.shortest_latency, world.longest_latency, "latency_max_us", "latency");
  refuse_crossed(sim, world.shortest_sync, world.longest_sync, "sync_max_us", "sync");
  return world;
}

SimulationSettings SeededSettings::with(std::uint64_t seed) const {
  SimulationSettings settings = common;
  settings.seed = seed;
  settings.branches = world.branches;
  if (world.is_drawn) draw_world(settings, Random(seed).fork("world"));
  NetworkTiming& network = settings.network;
  set_ends(world.shortest_latency, world.longest_latency, network.shortest, network.longest);
  network.near_clients = world.near_clients;
  network.reorders = world.reorders.value_or(network.reorders);
  set_ends(world.shortest_sync, world.longest_sync, settings.disk.shortest_sync,
           settings.disk.longest_sync);
  return settings;
}

SeededSettings read_settings(const RunPlan& plan, const std::map<std::string, Value>& options) {
  SeededSettings seeded{{}, read_world(plan)};
  seeded.common.clients = static_cast<std::size_t>(plan.clients);
  seeded.common.timeout = plan.timeout;
  seeded.common.turn = read_turn({backend_options(plan, "sim"), declared::sim_backend()});
  for (int i = 1; i <= plan.nodes; ++i) {
    seeded.common.nodes.push_back(
        {bugs_on(fmt::format("n{}", i), plan.bugs), options, plan.workload});
  }
  return seeded;
}

SimulationSettings settings_of(const RunPlan& plan, const std::map<std::string, Value>& options) {
  return read_settings(plan, options).with(plan.seed.value());
}

}  // namespace faultrig::sim
