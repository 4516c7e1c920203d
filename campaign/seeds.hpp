// The two strategies that run one plan with seed after seed.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "campaign/campaign.hpp"
#include "campaign/variation.hpp"
#include "harness/plan/options.hpp"

namespace faultrig {

// Ranges of seeds: 7, or "1..1000" with both ends; in files also a list of these.
// Implemented in seed_range.cpp.

struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t last = 1;  // included; last >= first
  std::uint64_t count() const { return last - first + 1; }
  std::vector<std::uint64_t> all() const;
};

// `name` is the flag or the key that says it, for messages. Throws UsageError for what is neither a
// seed nor a range of seeds, and for more than `most` seeds.
SeedRange read_seed_range(std::string_view text, std::string_view name, std::uint64_t most);

// What `key` of these options says: a number, a text, or a list of them. The same refusals, with
// their place. Nothing where the key is not there.
std::vector<SeedRange> read_seed_ranges(const Options& options, const std::string& key,
                                        std::uint64_t most);

// Every seed of a range, or those up to the lowest that fails.
class SeedStrategy : public Strategy {
 public:
  SeedStrategy(SeedRange seeds, bool stops_at_failure)
      : seeds_(seeds), stops_at_failure_(stops_at_failure) {}

  CampaignRules rules() const override { return {seeds_.count(), stops_at_failure_}; }
  std::vector<RunRequest> next_batch(Tally& tally) override;

 private:
  SeedRange seeds_;
  bool stops_at_failure_;
  std::uint64_t requested_ = 0;
};

struct AttemptOptions {
  PlanVariation* variation = nullptr;  // gives every attempt after the first other faults
  // With more than one, the runner must allow several runs at once, and only the attempt that
  // decides the result is kept and printed.
  unsigned threads = 1;
  bool makes_controls = true;  // see CampaignOptions
};

// What `faultrig run` does unless it is asked for more: as many runs as the plan has attempts,
// until one finds an anomaly or cannot be completed. Attempts that run side by side continue until
// the anomaly is the one that the plan expects. Returns the worst exit code of all of them.
ExitCode run_attempts(Runner& runner, std::uint64_t first_seed, const AttemptOptions& options = {});

}  // namespace faultrig
