// Chooses which cells of a suite run on this host, and in which order.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "campaign/suite/cell.hpp"
#include "reports/suite/results.hpp"

namespace faultrig {

// Which cells of a suite run, and in which order.

// Those whose id matches one of the patterns; all where there are none.
std::vector<Cell> with_ids_like(std::vector<Cell> cells, const std::vector<std::string>& patterns);

// Adds to `later` the cells of which it has no result, so that it knows the last result of each.
// Repetitions count as their cell, by the worst of them; what was not run has none.
void add_older(SuiteResults& later, SuiteResults older);

// Those that did not pass in `earlier`; what it does not know has not passed. A fresh seed that
// failed is taken again.
std::vector<Cell> not_passed_in(std::vector<Cell> cells, const SuiteResults& earlier);

// Every cell `times` times. A simulation repeats itself bit for bit, so its repetitions have seeds
// of their own; live ones differ by the timing of the machine.
std::vector<Cell> repeated(const std::vector<Cell>& cells, int times);

// The most valuable first: seeds that failed once, what failed the last time, then one seed of
// every combination, then the next. A budget that ends early has then seen a little of everything.
std::vector<Cell> most_valuable_first(std::vector<Cell> cells, const std::set<std::string>& failed);

// Which cells of a suite are this machine's, so that many machines share them without talking.
//
//   hash:2/4      by the id: adding cells moves no other cell to another shard
//   slice:2/4     every fourth cell: even counts
//   balanced:2/4  by the times of an earlier suite.json: even durations
//   2/4           hash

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
