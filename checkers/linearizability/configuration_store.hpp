// The configurations that a search has visited, numbered so that it can return to them. This is the
// memoization of Lowe 2017 ("Testing for linearizability", section 4) for a best-first search. It
// is exact, since it compares whole configurations and not only hashes.
//
// Configurations are stored back to back in order of insertion, and indexed by a hash table. Cost:
// words * 8 bytes for each configuration, plus 12 to 24 for the table.
#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <vector>

namespace faultrig {

class ConfigurationStore {
 public:
  static constexpr std::uint32_t known = std::numeric_limits<std::uint32_t>::max();

  // `words` is the length of every configuration, in 64-bit words.
  explicit ConfigurationStore(std::size_t words);
  // Adds a configuration and returns its number, counted from 0. Returns `known` if it was already
  // present. Requires size() < known.
  std::uint32_t insert(const std::uint64_t* words);
  // Returns the number of a configuration, which must have been inserted.
  std::uint32_t number_of(const std::uint64_t* words) const {
    return table_[find_slot(words, hash_of(words))].number - 1;
  }
  const std::uint64_t* at(std::uint32_t number) const { return words_.data() + number * width_; }
  std::size_t size() const { return size_; }
  std::size_t bytes() const {
    return words_.capacity() * sizeof(std::uint64_t) + table_.size() * sizeof(Entry);
  }

 private:
  struct Entry {
    std::uint32_t hash = 0;
    std::uint32_t number = 0;  // the configuration's number plus 1; 0 marks a free slot
  };
  // Returns the slot that holds the configuration, or the free one where it would be inserted.
  std::size_t find_slot(const std::uint64_t* words, std::uint32_t hash) const;
  std::uint32_t hash_of(const std::uint64_t* words) const;
  void grow();

  std::size_t width_;
  std::size_t size_ = 0;
  std::vector<std::uint64_t> words_;
  std::vector<Entry> table_;  // the size is a power of two
};

}  // namespace faultrig
