// `--search` on a live backend: runs of varied plans until the budget ends, grouped by what they
// find.
//
// It begins with a run without faults, and probes that choose the speed of the clocks. It goes on
// after a finding, and spends a share of its runs on reproducing it. The folder of a finding is on
// disk before the finding is announced.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "campaign/campaign.hpp"
#include "campaign/search_findings.hpp"
#include "campaign/search_speed.hpp"
#include "campaign/seed_range.hpp"
#include "campaign/tracebacks.hpp"
#include "campaign/variation.hpp"
#include "experiment/membership_outcome.hpp"
#include "reports/search_report.hpp"

namespace faultrig {

class Hunt final : public Strategy {
 public:
  // Is called whenever the report has changed, one call at a time, with the names of the findings
  // that are new.
  using Progress = std::function<void(const HuntReport&, const std::vector<std::string>&)>;

  // The runner and the variation are borrowed. The runner must allow several runs at once.
  Hunt(Runner& runner, PlanVariation& variation, SeedRange seeds, bool stops_at_failure,
       Progress progress);

  CampaignRules rules() const override { return {seeds_.count(), stops_at_failure_, false}; }
  std::vector<RunRequest> next_batch(Tally& tally) override;
  void prepare(RunRequest& request) override;
  RunRole inspect(std::size_t index, Trial& trial) override;
  bool learn(std::size_t index, const RunResult& result) override;
  std::string doubt() const override;

  Tally explore(CampaignOptions options);

  // The first run has no faults. If it gets no request to the system, it is the only one.
  const std::optional<Trial>& failed_smoke_test() const { return failed_smoke_test_; }
  // These two may be called from any thread.
  bool has_findings() const;
  bool needs_shrinking() const;

  // Only tries to reproduce the findings, until that is done or cancelled. These runs may add
  // findings of their own.
  void shrink_findings(const CampaignOptions& options);
  // Keeps the runs that the report names. It must be called even after an error.
  HuntReport finish();

 private:
  enum class Phase { opening, probing, exploring, shrinking };
  struct Group {
    std::uint64_t runs = 0;
    Trial example;
    std::string note;  // the warning, or why the example is unknown
  };

  std::vector<RunRequest> opening_tests() const;
  std::vector<RunRequest> next_probe();
  void learn_from_sync_test(const RunResult& result);
  void note_tracebacks(const Trial& trial);
  void count(const Trial& trial);
  void note_findings(const Trial& trial);
  HuntReport report() const;
  void add_not_exercised(HuntReport& report) const;

  Runner& runner_;
  PlanVariation& variation_;
  SeedRange seeds_;
  bool stops_at_failure_;
  Progress progress_;
  Phase phase_ = Phase::opening;  // changes only between batches

  mutable std::mutex mutex_;                    // guards the members below
  std::uint64_t explored_ = 0, attempted_ = 0;  // runs that were started
  std::optional<Trial> failed_smoke_test_;
  std::optional<SearchSpeed> speed_;
  std::map<Validity, std::uint64_t> runs_;
  std::uint64_t valid_varied_runs_ = 0;
  MembershipOutcome membership_ = MembershipOutcome::not_tried;
  SearchFindings findings_;
  std::vector<Trial> announced_;  // their folders stay until the stored report no longer names them
  std::map<WhyUnknown, Group> unknowns_;
  std::map<std::string, Group> warnings_;  // by kind
  TracebackTally tracebacks_;
  std::map<std::string, FaultCount> faults_;  // by kind
  std::set<std::string> checked_workloads_;
};

}  // namespace faultrig
