// Ranges of seeds: 7, or "1..1000" with both ends; in files also a list of these.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/options.hpp"

namespace faultrig {

struct SeedRange {
  std::uint64_t first = 1;
  std::uint64_t last = 1;  // included; last >= first
  std::uint64_t count() const { return last - first + 1; }
  std::vector<std::uint64_t> all() const;
};

// `name` is the flag or the key that says it, for messages. Throws UsageError for what is neither a
// seed nor a range of seeds, and for more than `most` seeds.
SeedRange read_seed_range(std::string_view text, std::string_view name, std::uint64_t most);

// What `key` of these options says: a number, a text, or a list of them. The same refusals, with
// their place. Nothing where the key is not there.
std::vector<SeedRange> read_seed_ranges(const Options& options, const std::string& key,
                                        std::uint64_t most);

}  // namespace faultrig
