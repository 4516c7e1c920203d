// Rules out two mistakes in the setup that make a list hold elements that no client sent: data from
// before the run, and numbers that come back as strings. Cost: a lookup for each element read.
#pragma once

#include "experiment/checked_run.hpp"

namespace faultrig {

// Makes an invalid run of `set`, `cart` or `kafka` unknown if it shows one of these mistakes.
void doubt_foreign_elements(JudgedRun& run);

}  // namespace faultrig
