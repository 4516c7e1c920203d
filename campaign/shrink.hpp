// Shrinks a failing run to the smallest that still fails in the same way, on any backend. The
// faults become a script, and delta debugging removes as many as it can. Finally, a partition is
// tried in place of each kill or pause.
//
// A run reacts to every change, so leaving something out may hide a failure that is still there. A
// candidate is therefore tried with a few neighboring seeds. If the backend can, it also replays
// the best run up to the first change.
//
// Simulated runs are cheap, so their operations and the lengths of their faults and of the run are
// shrunk as well. Cost: hundreds to thousands of short simulations, or ten to thirty other runs.
#pragma once

#include <cstdint>
#include <exception>
#include <optional>
#include <vector>

#include "campaign/campaign.hpp"

namespace faultrig {

struct Shrunk {
  // The smallest run that fails; not stored yet. Nothing if no run failed again in time.
  std::optional<Trial> best;
  std::vector<FaultRecord> replaced;  // the kills and pauses that partitions replace in that run
  std::uint64_t runs = 0;
  bool was_cancelled = false;  // if so, a smaller run may exist
  std::exception_ptr error;    // set if an exception ended the shrinking after `best` was found
};

// Shrinks `original`, a run that shows `failure`. `options.progress` is not used. `on_smaller`,
// which may be empty, is called whenever a smaller run has been found.
Shrunk shrink(Runner& runner, const Trial& original, const Finding& failure,
              const CampaignOptions& options,
              const std::function<void(const Shrunk&)>& on_smaller = {});

}  // namespace faultrig
