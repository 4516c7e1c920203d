// Splits Jepsen's [key value] pairs in a CompactHistory, by the rules of foreign/keys.hpp.
#pragma once

#include "checkers/history/compact/compact_history.hpp"

namespace faultrig {

// Moves the keys out of the operations' values, if these are [key value] pairs. Returns false in an
// ambiguous case, which needs the general reader; `history` must then be discarded. Cost: linear.
bool split_compact_keys(CompactHistory& history, Keyed keyed);

}  // namespace faultrig
