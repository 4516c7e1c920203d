// Packet faults: from parameters to the rule of a link, and how the rules of several faults on one
// link combine.
//
// Each active fault contributes one LinkRule to each of its links. A link's rule is their
// composition, recomputed whenever a fault starts or ends, so removing one never disturbs another.
// Composition is commutative and associative, up to the rounding of ratios to 32 bits, and the
// default rule is its identity.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "harness/link_rules.hpp"
#include "nemesis/fault.hpp"

namespace faultrig {

// Combines two rules for one link. The stronger block wins (drop, then reject, then jam), as do the
// lower rate and the shorter queue. Delays and jitters add up, and probabilities give 1-(1-a)(1-b).
LinkRule compose(const LinkRule& a, const LinkRule& b);

// Returns the link rule for a kind in the packet family. Missing parameters take their defaults.
LinkRule packet_rule(std::string_view kind, const Amounts& parameters);

// Describes a packet fault, as in "packets late by 100 ms" or "20 % of the packets lost".
std::string packet_words(std::string_view kind, const Amounts& given);

// Returns the number of packets that a fault of this kind has affected: those dropped for a cut,
// those delayed for a delay, and so on.
std::uint64_t bitten(std::string_view kind, const LinkCounters& counters);
// Returns the verb for what this kind does to packets, such as "dropped" or "delayed".
std::string_view bite_word(std::string_view kind);

}  // namespace faultrig
