#include "checkers/linearizability/configuration_store.hpp"

#include <algorithm>
#include <utility>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {
namespace {

constexpr std::size_t first_places = 1024;

}  // namespace

ConfigurationStore::ConfigurationStore(std::size_t words) : width_(words), table_(first_places) {}

// Where this configuration is, or where it would go. One with another hash is not looked at, since
// it hardly ever lies in a cache.
std::size_t ConfigurationStore::find_slot(const std::uint64_t* words, std::uint32_t hash) const {
  std::size_t place = hash & (table_.size() - 1);
  while (table_[place].number != 0 &&
         (table_[place].hash != hash ||
          !std::equal(words, words + width_, at(table_[place].number - 1)))) {
    place = (place + 1) & (table_.size() - 1);
  }
  return place;
}

std::uint32_t ConfigurationStore::hash_of(const std::uint64_t* words) const {
  return static_cast<std::uint32_t>(hash_of_words(words, width_));
}

std::uint32_t ConfigurationStore::insert(const std::uint64_t* words) {
  const std::uint32_t hash = hash_of(words);
  std::size_t place = find_slot(words, hash);
  if (table_[place].number != 0) return known;
  if ((size_ + 1) * 3 > table_.size() * 2) {
    grow();
    place = find_slot(words, hash);
  }
  words_.insert(words_.end(), words, words + width_);
  table_[place] = {hash, static_cast<std::uint32_t>(++size_)};
  return table_[place].number - 1;
}

void ConfigurationStore::grow() {
  const std::vector<Entry> before = std::exchange(table_, std::vector<Entry>(2 * table_.size()));
  for (const Entry& entry : before) {
    if (entry.number == 0) continue;
    std::size_t place = entry.hash & (table_.size() - 1);
    while (table_[place].number != 0) place = (place + 1) & (table_.size() - 1);
    table_[place] = entry;
  }
}

}  // namespace faultrig
