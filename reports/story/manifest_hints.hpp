// A system that is wrong in every response looks just like a request with a wrong field, so the
// report then names the manifest as a possible cause.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "reports/story/story.hpp"

namespace faultrig {

// Returns a hint that a request template in the manifest may be wrong, if the history looks like
// that; otherwise an empty string.
std::string possible_template_mistake(const Report& report, const Verdict& verdict);

// Returns whether several nodes returned data, but each only what was written through itself.
// For locks and IDs, it returns whether the nodes keep repeating each other's numbers.
bool shows_separate_nodes(std::span<const Operation> operations, std::string_view workload);

}  // namespace faultrig
