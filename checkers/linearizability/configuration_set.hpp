// The set of configurations that a depth-first search has visited (the memoization of Lowe 2017,
// "Testing for linearizability", section 4). It stores whole configurations, so a hash collision
// cannot cause a wrong verdict.
//
// It uses open addressing over a fixed number of machine words, the first of which is never 0.
// Cost: words * 8 bytes / load for each configuration, with a load between 0.35 and 0.7.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace faultrig {

class ConfigurationSet {
 public:
  enum class Insertion { added, known, full };

  // `words` is the length of every configuration. `byte_limit` bounds the table's peak memory, even
  // while it grows.
  ConfigurationSet(std::size_t words, std::size_t byte_limit);
  // Adds a configuration, whose first word must not be 0. Returns `known` if it was already
  // present, and `full` if it would exceed the memory limit.
  Insertion insert(std::span<const std::uint64_t> words);
  std::size_t size() const { return size_; }
  std::size_t peak_bytes() const { return peak_bytes_; }

 private:
  // Returns the slot that holds the configuration, or the free one where it would be inserted.
  std::size_t place_of(const std::uint64_t* words) const;
  // Doubles the table, or returns false if that would exceed the memory limit.
  bool grow();

  std::size_t words_;
  std::size_t byte_limit_;
  std::size_t capacity_;  // a power of two
  std::size_t size_ = 0;
  std::size_t peak_bytes_ = 0;
  std::vector<std::uint64_t> table_;
};

}  // namespace faultrig
