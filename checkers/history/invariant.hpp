// Assertions on faultrig's own logic. Neither bad input nor a tested system may be able to trigger
// one.
//
// They are enabled in every build, so the released program is guarded like the tested one. A failed
// assertion ends a run with an internal error and a check as unknown, never as valid. Cost: that of
// the condition, which should be a comparison or two.
#pragma once

#include <stdexcept>
#include <string>

namespace faultrig {

// Throws std::logic_error unless `holds`. `why` states the invariant and why it matters. The
// message names the function and line, but not the file: its path would make the binary depend on
// the checkout, and runs of `--backend machine` are reproducible only with identical binaries.
inline void invariant(bool holds, const char* why, const char* function = __builtin_FUNCTION(),
                      int line = __builtin_LINE()) {
  if (holds) [[likely]]
    return;
  throw std::logic_error(std::string("broken invariant: ") + why + " (" + function + ", line " +
                         std::to_string(line) + ")");
}

}  // namespace faultrig
