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

// Returns the cells whose id matches one of the patterns, or all cells if there are no patterns.
std::vector<Cell> with_ids_like(std::vector<Cell> cells, const std::vector<std::string>& patterns);

// Adds the results from `older` for the cells that `later` lacks. The repetitions of a cell are
// merged into their worst result, and cells that did not run are skipped.
void add_older_results(SuiteResults& later, SuiteResults older);

// Returns the cells that did not pass in `earlier` or are absent from it. A cell whose fresh seed
// failed gets that seed again.
std::vector<Cell> not_passed_in(std::vector<Cell> cells, const SuiteResults& earlier);

// Returns every cell `times` times. Simulations are deterministic, so their repetitions get
// different seeds; live ones differ through the host's timing.
std::vector<Cell> repeated(const std::vector<Cell>& cells, int times);

// Sorts cells by priority: regression seeds, the cells that `failed` last time, then one seed of
// every combination, then the next. A budget that ends early has then covered a little of
// everything.
std::vector<Cell> most_valuable_first(std::vector<Cell> cells, const std::set<std::string>& failed);

// The part of a suite that one host runs, so that hosts can share a suite without coordination.
//
//   hash:2/4      by the id: adding cells moves no other cell to another shard
//   slice:2/4     every fourth cell: even counts
//   balanced:2/4  by the times of an earlier suite.json: even durations
//   2/4           hash
struct Shard {
  enum class Way { hash, slice, balanced };
  Way way = Way::hash;
  std::uint64_t number = 1;       // from 1
  std::uint64_t shard_count = 1;  // the number of shards
  friend auto operator<=>(const Shard&, const Shard&) = default;
};

// Parses one of the forms above. Throws UsageError.
Shard parse_shard(std::string_view text);
std::string to_string(const Shard& shard);  // "hash:2/4"

// Returns the shard's cells in their original order. Only `balanced` needs the durations in
// `earlier`.
std::vector<Cell> cells_of(const Shard& shard, std::vector<Cell> cells,
                           const SuiteResults& earlier = {});

}  // namespace faultrig
