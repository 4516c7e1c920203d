// The two strategies that run one plan with seed after seed.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "campaign/campaign.hpp"
#include "harness/plan/options.hpp"

namespace faultrig {

// An inclusive range of seeds, written as 7 or "1..1000". Implemented in seed_range.cpp.
struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t last = 1;  // included; last >= first
  std::uint64_t count() const { return last - first + 1; }
  std::vector<std::uint64_t> all() const;
};

// Parses a seed or a range. `name` is the flag or key, for error messages. Throws UsageError if the
// text is malformed or has more than `most` seeds.
SeedRange read_seed_range(std::string_view text, std::string_view name, std::uint64_t most);

// Reads the option `key`, which is a number, a range or a list of them. Returns no ranges if it is
// absent. Throws like `read_seed_range`, with the location in the file.
std::vector<SeedRange> read_seed_ranges(const Options& options, const std::string& key,
                                        std::uint64_t most);

// Runs every seed of a range, or with `stops_at_failure` those up to the lowest that fails.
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

// A source of plans that differ from the user's only in their faults; see search/variation.hpp.
class FaultVariation {
 public:
  virtual ~FaultVariation() = default;
  // Returns the user's plan with this seed and a new random choice of faults.
  virtual RunPlan with_other_faults(std::uint64_t seed) = 0;
};

struct AttemptOptions {
  FaultVariation* variation =
      nullptr;  // if set, varies the faults of every attempt after the first
  // With more than one, the runner must allow several runs at once, and only the attempt that
  // decides the result is kept and printed.
  unsigned threads = 1;
  bool makes_controls = true;  // see CampaignOptions
};

// The default mode of `faultrig run`: runs the plan up to its number of attempts, until one finds
// an anomaly or cannot be completed. Parallel attempts continue until the anomaly is the one that
// the plan expects. Returns the worst of their exit codes.
ExitCode run_attempts(Runner& runner, std::uint64_t first_seed, const AttemptOptions& options = {});

}  // namespace faultrig
