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

  // Returns whether the search chooses the faults, which it does unless the user has named them.
  bool varies_faults() const { return varies_faults_; }
  // Returns whether any workload that the plans may use checks the content of the target's
  // responses.
  bool checks_responses() const;
  // Returns the groups of fault kinds from which varied plans draw their faults.
  const std::vector<FaultGroup>& groups() const { return groups_; }
  // Maps each kind of fault that is excluded from all plans to the reason for that.
  const std::map<std::string, std::string>& left_out() const { return left_out_; }

  // Whether the target or the backend cannot have a kind that is left out.
  bool is_unsupported(const std::string& kind) const { return unsupported_.contains(kind); }

  // Excludes from later plans every fault that needs this capability.
  void leave_out(Capability need, const std::string& reason);
  // Turns `trap_waits` on in later plans, unless the user has set it. The backend must support it.
  void trap_waits();

  // Returns the clock speed if the user, the backend or the checks have fixed it. Otherwise later
  // plans use the speed given to `set_speed`, unless their workload checks timing.
  std::optional<int> fixed_speed() const;
  void set_speed(int speed) { speed_ = speed; }
  // Records how long the cluster takes to get ready and one node to restart, in real time.
  void set_start_times(Duration start, Duration restart) {
    start_time_ = start;
    restart_time_ = restart;
  }
  bool is_slow_to_start() const;  // compared with the budget
  // Records that a membership change has worked. Later plans let other faults interrupt such
  // changes, and require them to complete.
  void trust_membership() { trusts_membership_ = true; }
  bool has_group(std::string_view name) const;

  // Returns a resolved plan for the first run, which tests that the system serves requests at all.
  RunPlan smoke_test(std::uint64_t seed) const;  // short, without faults, with default options
  // Returns a short plan with slow disk syncs on all nodes, which shows whether the system syncs at
  // all. It ends with a restart of one node, unless kills are excluded or the target is an
  // application. Returns nothing if no plan would have a power failure.
  std::optional<RunPlan> sync_test(std::uint64_t seed) const;
  // Returns the plan of `smoke_test` with clocks `speed` times as fast, and with the briefest
  // thread stalls if `has_stalls`.
  RunPlan speed_test(std::uint64_t seed, int speed, bool has_stalls) const;
  // Returns a plan in which a node leaves and rejoins, with no other fault. Returns nothing if no
  // plan would change the membership.
  std::optional<RunPlan> membership_test(std::uint64_t seed) const;
  // Returns the user's plan, resolved, with this seed and randomly chosen faults and fault timing.
  RunPlan with_other_faults(std::uint64_t seed) override;
  // Returns the next resolved plan of the search, with random size, load, faults and timing where
  // the user left them open. It depends on earlier calls as well as on the seed.
  RunPlan with_everything_varied(std::uint64_t seed);

 private:
  // Returns whether the user left this setting unspecified.
  bool is_unspecified(PlanMember setting) const { return !asked_.is_given(setting); }
  // Returns the plan with its defaults filled in. Throws UsageError if it cannot be run.
  RunPlan resolved(RunPlan plan) const;
  // Returns the user's unresolved plan with this seed and without its expected verdict.
  RunPlan seeded(std::uint64_t seed) const;
  // Applies the change if the plan can still be run with it.
  void try_change(RunPlan& plan, const std::function<void(RunPlan&)>& change) const;

  // On every 16th call for an application, returns a long plan with link faults, kills and pauses.
  // Otherwise, or if the user's settings or the budget rule that out, returns nothing.
  std::optional<RunPlan> with_long_faults(std::uint64_t seed);
  // On every 16th call, returns a plan whose partition outlasts the manifest's progress deadline,
  // to test failover. Otherwise, or if the target or the settings rule that out, returns nothing.
  std::optional<RunPlan> with_long_partition(std::uint64_t seed);
  // Sorts the kinds of fault that this target can have into `groups_`, and records in `left_out_`
  // why the others are excluded.
  void find_groups();
  // Fills `workloads_` with the manifest's workloads that fit the plan. Apart from the default one,
  // they must check only what the manifest guarantees.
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
  // Adds to the plan the fault group that is next in rotation, and a few random others.
  void vary_faults(RunPlan& plan, Random random);
  // Adds the fault group whose turn it is, and a second one that has seldom been paired with it.
  void choose_pair(RunPlan& plan, Random random);
  // Adds either all kinds of the group to the plan, or a random one with random parameters.
  void add_group(RunPlan& plan, const FaultGroup& group, Random& random) const;
  // Usually draws an interval and a duration for each fault family, and sometimes makes elections
  // trigger the faults. It keeps the user's settings, and does not change a scripted plan.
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
