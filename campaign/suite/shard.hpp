// Which cells of a suite are this machine's, so that many machines share them without talking.
//
//   hash:2/4      by the id: adding cells moves no other cell to another shard
//   slice:2/4     every fourth cell: even counts
//   balanced:2/4  by the times of an earlier suite.json: even durations
//   2/4           hash
#pragma once

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "campaign/suite/cell.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

struct Shard {
  enum class Way { hash, slice, balanced };
  Way way = Way::hash;
  std::uint64_t number = 1;  // from 1
  std::uint64_t of = 1;
  friend auto operator<=>(const Shard&, const Shard&) = default;
};

// Throws UsageError.
Shard parse_shard(std::string_view text);
std::string to_string(const Shard& shard);  // "hash:2/4"

// The cells of a shard, in their order. `earlier` tells how long cells took; only balanced needs
// it.
std::vector<Cell> cells_of(const Shard& shard, std::vector<Cell> cells,
                           const SuiteResults& earlier = {});

}  // namespace faultrig
