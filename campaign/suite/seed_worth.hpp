// What another seed of each simulated combination is worth, by what its last runs have shown: one
// whose runs show no new behaviour any more (campaign/search/behaviour.hpp) can wait.
//
// Shared with the copies that simulate. Cost: a megabyte, and a bit a feature; features that share
// a bit count as one.
#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "campaign/shared_memory.hpp"
#include "campaign/suite/matrix.hpp"
#include "campaign/suite/planned_cell.hpp"

namespace faultrig {

class SeedWorth {
 public:
  static constexpr std::size_t ranks = 3;

  // Cells are known by their places in this list, which is borrowed. Throws EnvironmentError.
  explicit SeedWorth(const std::vector<PlannedCell>& cells);

  void note(std::size_t cell, const std::vector<std::uint32_t>& behaviour) const;
  // The rank by the last eight runs of its combination. 0: half or more showed something new, or
  // the cell is to come first anyway; 1: some did; 2: none did.
  std::size_t rank_of(std::size_t cell) const;

 private:
  struct Shared {
    std::array<std::atomic<std::uint64_t>, std::size_t{1} << 17> seen;
    std::array<std::atomic<std::uint8_t>, most_cells> dull;  // by combination: a bit a run
  };
  const std::vector<PlannedCell>& cells_;
  std::vector<std::size_t> combinations_;  // by cell
  SharedWithCopies<Shared> shared_;
};

}  // namespace faultrig
