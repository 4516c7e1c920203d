// Seeds that failed once: kept beside the suite in seeds.toml, and run first from then on.
//
//   [[seed]]
//   cell = "raft_kv/partition/sim"   # the id without its seed
//   seed = 4711
//   found = "linearizable: stale read"
//   image = "9f86d0..."              # of a run in a VM: the seed repeats only in that image
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "campaign/suite/suite.hpp"

namespace faultrig {

// Adds a cell for each seed in `toml` whose combination is in the suite, and ignores the others.
// Throws UsageError.
void add_regression_seeds(std::string_view toml, const std::string& file, Suite& suite);

// Returns the text to append to seeds.toml, whose content is `toml`: an entry for each
// deterministic cell with an anomaly whose seed is not listed yet.
std::string new_regression_seeds(std::string_view toml, const std::string& file,
                                 const SuiteResults& results);

// Returns a warning for each listed seed that ran in another VM image than the one it failed in.
std::vector<std::string> changed_image_warnings(std::string_view toml, const std::string& file,
                                                const SuiteResults& results);

}  // namespace faultrig
