// `--search` on a live backend: runs of varied plans until the budget ends, grouped by what they
// find.
//
// Live runs are few and do not repeat, so nothing is learnt from one run for the next. The hunt
// goes on after a find, keeps the smallest run of each distinct finding, and shrinks these at the
// end. The folder of a finding is on disk before the finding is announced.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>

#include "campaign/campaign.hpp"
#include "campaign/seed_range.hpp"
#include "campaign/tracebacks.hpp"
#include "campaign/variation.hpp"
#include "reports/hunt_report.hpp"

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
  bool has_findings() const;  // may be called from any thread

  // Looks for smaller runs of all findings side by side, until it is done or cancelled. These runs
  // may add findings of their own.
  void shrink_findings(const CampaignOptions& options);
  // Keeps the runs that the report names. It must be called even after an error.
  HuntReport finish();

 private:
  struct Group {
    Finding finding;
    std::uint64_t runs = 0;
    Trial example;
    std::string note = {};  // the warning, or why the example is unknown
  };

  void learn_from_sync_test(const RunResult& result);
  void note_tracebacks(const Trial& trial);
  void note_shrinking_run(const Trial& trial);
  void replace_example(Group& group, Trial smaller);
  HuntReport report() const;
  void add_not_exercised(HuntReport& report) const;

  Runner& runner_;
  PlanVariation& variation_;
  SeedRange seeds_;
  bool stops_at_failure_;
  Progress progress_;
  std::uint64_t requested_ = 0;
  bool is_opening_ = true;  // the current batch has the smoke test and the sync test
  std::optional<Trial> failed_smoke_test_;

  mutable std::mutex mutex_;               // guards the members below and the variation
  std::map<std::string, Group> findings_;  // by name; the example is the smallest run
  std::map<WhyUnknown, Group> unknowns_;   // the example is the first run
  std::map<std::string, Group> warnings_;  // by their first words; the same
  TracebackTally tracebacks_;
  std::map<Validity, std::uint64_t> runs_;
  std::uint64_t valid_varied_runs_ = 0;
  std::map<std::string, FaultCount> faults_;  // by kind
  std::set<std::string> checked_workloads_;
};

}  // namespace faultrig
