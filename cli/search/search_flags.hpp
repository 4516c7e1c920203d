// The flags of `faultrig run` that ask for a search.
#pragma once

#include "cli/commands.hpp"

namespace CLI {
class App;
}

namespace faultrig {

// Behind --seeds and --until-anomaly, which --exhaustive excludes.
void add_search_flags(CLI::App& run, RunFlags& flags);

}  // namespace faultrig
