#include "campaign/suite/seed_worth.hpp"

#include <bit>
#include <map>
#include <string>

#include "harness/random.hpp"

namespace faultrig {

SeedWorth::SeedWorth(const std::vector<PlannedCell>& cells) : cells_(cells) {
  std::map<std::string, std::size_t> known;
  for (const PlannedCell& cell : cells) {
    const std::size_t next = known.size() % most_cells;
    combinations_.push_back(known.try_emplace(id_of(cell.cell, ""), next).first->second);
  }
}

void SeedWorth::note(std::size_t cell, const std::vector<std::uint32_t>& behaviour) const {
  const std::size_t combination = combinations_[cell];
  bool is_new = false;
  for (const std::uint32_t feature : behaviour) {
    const std::uint64_t hash = mix64(std::uint64_t{combination} << 32 | feature);
    const std::uint64_t bit = std::uint64_t{1} << (hash % 64);
    if ((shared_->seen[hash / 64 % shared_->seen.size()].fetch_or(bit) & bit) == 0) is_new = true;
  }
  // When two copies come at once, one may not count.
  std::atomic<std::uint8_t>& dull = shared_->dull[combination];
  dull = static_cast<std::uint8_t>(dull << 1 | (is_new ? 0 : 1));
}

std::size_t SeedWorth::rank_of(std::size_t cell) const {
  const int dull = std::popcount(shared_->dull[combinations_[cell]].load());
  if (cells_[cell].cell.comes_first || dull <= 4) return 0;
  return dull < 8 ? 1 : 2;
}

}  // namespace faultrig
