// Takes Jepsen's pairs of a key and a value apart in a CompactHistory, by the rules of
// foreign/keys.hpp.
#pragma once

#include "checkers/history/compact/compact_history.hpp"

namespace faultrig {

// Returns false if the history is a doubtful case, which only the general reader can settle. The
// history is then useless. Cost: linear.
bool settle_compact_keys(CompactHistory& history, Keyed keyed);

}  // namespace faultrig
