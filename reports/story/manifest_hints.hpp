// A system that is wrong in every response looks just like a request with a wrong field, so the
// report then names the manifest as a possible cause.
#pragma once

#include <string>

#include "reports/story/story.hpp"

namespace faultrig {

// Returns a hint that a request template in the manifest may be wrong, if the history looks like
// that; otherwise an empty string.
std::string possible_template_mistake(const Report& report, const Verdict& verdict);

}  // namespace faultrig
