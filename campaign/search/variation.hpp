// Plans for live runs that differ in whatever the user has left open: faults and their timing,
// workload, load, number of nodes, length, and the options for which the manifest gives ranges.
//
// Three of four runs are light: three nodes, few clients, a low rate and two groups of faults. They
// cost a fraction of the others, and most bugs need no more.
//
// Faults hide one another, so a run has only one to three groups of them (Groce et al., "Swarm
// Testing", ISSTA 2012). The groups take turns as the first, so each gets its share of a short
// budget, and partitions and kills often join them. What a backend or a target supports is not
// listed here: a change that resolve_variant refuses is left out. Cost: about ten calls of
// resolve_variant for each plan.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "campaign/seeds.hpp"
#include "harness/cluster.hpp"
#include "harness/random.hpp"
#include "runner/experiment.hpp"

namespace faultrig {

// Kinds of faults that are drawn together: a family, or a part of one that has its own turn.
struct FaultGroup {
  std::string name;
  std::vector<std::string> kinds;
};

// Generates the varied plans of a live search, and those of its preliminary tests.
class PlanVariation final : public FaultVariation {
 public:
  // `asked` is the plan as the user gave it, before any default, and `resolved` is what
  // resolve_plan has made of it. No run is longer than `max_duration`, unless `asked` says so.
  PlanVariation(RunPlan asked, PlanSource source, Experiment resolved,
                std::chrono::milliseconds max_duration);

  // False if the user has named the faults.
  bool varies_faults() const { return varies_faults_; }
  // False if no workload that the plans may have checks any response of this target.
  bool checks_responses() const;
  // The kinds that the plans may have, if faults are varied.
  const std::vector<FaultGroup>& groups() const { return groups_; }
  // Why no plan has these kinds, by kind.
  const std::map<std::string, std::string>& left_out() const { return left_out_; }

  // Whether the target or the backend cannot have a kind that is left out.
  bool is_unsupported(const std::string& kind) const { return unsupported_.contains(kind); }

  // Excludes from later plans every fault that needs this capability.
  void leave_out(Capability need, const std::string& reason);

  // Returns the clock speed if the user, the backend or the checks have fixed it. Otherwise later
  // plans use the speed given to `set_speed`, unless their workload checks timing.
  std::optional<int> fixed_speed() const;
  void set_speed(int speed) { speed_ = speed; }
  // How long the cluster takes to get ready, and one node to start again, in real time.
  void set_start_times(Duration start, Duration restart) {
    start_time_ = start;
    restart_time_ = restart;
  }
  bool is_slow_to_start() const;  // compared with the budget
  // Membership changes have worked, so other faults may interrupt them, and they must complete.
  void trust_membership() { trusts_membership_ = true; }
  bool has_group(std::string_view name) const;

  // The following functions return fully resolved plans.
  RunPlan smoke_test(std::uint64_t seed) const;  // short, without faults, with default options
  // The smoke test with slow syncs on all nodes, which shows whether the system syncs at all. It
  // ends with a restart of one node, unless kills are left out or the target is an application.
  // Nothing if no plan would have a power failure.
  std::optional<RunPlan> sync_test(std::uint64_t seed) const;
  // The smoke test with fast clocks, and with the briefest stalls if `has_stalls`.
  RunPlan speed_test(std::uint64_t seed, int speed, bool has_stalls) const;
  // A node leaves and joins again, with no other fault. Nothing if no plan would change members.
  std::optional<RunPlan> membership_test(std::uint64_t seed) const;
  RunPlan with_other_faults(std::uint64_t seed) override;
  RunPlan with_everything_varied(std::uint64_t seed);

 private:
  // Returns whether the user left this setting unspecified.
  bool is_unspecified(PlanMember setting) const { return !asked_.is_given(setting); }
  RunPlan resolved(RunPlan plan) const;
  // Returns the user's unresolved plan with this seed and without its expected verdict.
  RunPlan seeded(std::uint64_t seed) const;
  // Applies the change if the plan can still be run with it.
  void try_change(RunPlan& plan, const std::function<void(RunPlan&)>& change) const;

  // For an application, returns a long run with link faults, kills and pauses on one call in 16.
  std::optional<RunPlan> with_long_faults(std::uint64_t seed);
  // If the manifest has a progress deadline, returns a run that tests failover on one call in 16.
  std::optional<RunPlan> with_long_partition(std::uint64_t seed);
  void find_groups();
  void find_workloads();
  // Returns the usable workloads that test SQL isolation; none unless the client speaks SQL.
  std::vector<std::string> isolation_workloads() const;
  void set_workload(RunPlan& plan, const std::string& name) const;
  // Applies `speed_`, reduced under a high load, unless the plan sets a speed or may have
  // deadlines.
  void set_clock_speed(RunPlan& plan) const;
  // Sets the number of nodes, unless it is fixed or the plan cannot run with that many.
  void set_nodes(RunPlan& plan, int nodes) const;
  // Draws the number of nodes and the duration.
  void vary_size(RunPlan& plan, bool is_light, Random random) const;
  // Returns whether the user's script, challenge or limits forbid changing the load.
  bool has_own_load() const;
  // Draws the workload, its options, the rate and the number of clients.
  void vary_load(RunPlan& plan, bool is_light, Random random) const;
  void vary_faults(RunPlan& plan, Random random);
  // Adds the fault group whose turn it is, and a second one that has seldom been paired with it.
  void choose_pair(RunPlan& plan, Random random);
  // Adds either all kinds of the group to the plan, or a random one with random parameters.
  void add_group(RunPlan& plan, const FaultGroup& group, Random& random) const;
  void vary_timing(RunPlan& plan, Random random) const;

  RunPlan asked_;
  PlanSource source_;
  std::chrono::milliseconds max_duration_;
  Experiment default_;  // `asked_` with its defaults
  bool varies_faults_;
  std::vector<FaultGroup> groups_;
  std::vector<std::string> workloads_;  // empty if the user has named one
  std::map<std::string, std::string> left_out_;
  std::set<std::string> unsupported_;
  int speed_ = 1;
  Duration start_time_{}, restart_time_{};
  bool trusts_membership_ = false;
  std::map<std::set<std::string>, int> pairs_;  // how many light runs had these two groups
  std::size_t plans_ = 0;
  std::size_t application_plans_ = 0, progress_plans_ = 0;
  std::size_t turn_ = 0;  // the group that comes first in the next plan
};

}  // namespace faultrig
