// The configurations that a search has visited, and how promising each of them is.
#pragma once

#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <span>
#include <vector>

#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// The configurations that a search has visited, numbered so that it can return to them. This is the
// memoization of Lowe 2017 ("Testing for linearizability", section 4) for a best-first search. It
// is exact, since it compares whole configurations and not only hashes.
//
// Configurations are stored back to back in order of insertion, and indexed by a hash table. Cost:
// words * 8 bytes for each configuration, plus 12 to 24 for the table.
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
    return table_[place_of(words, hash_of(words))].number - 1;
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
  std::size_t place_of(const std::uint64_t* words, std::uint32_t hash) const;
  std::uint32_t hash_of(const std::uint64_t* words) const;
  void grow();

  std::size_t width_;
  std::size_t size_ = 0;
  std::vector<std::uint64_t> words_;
  std::vector<Entry> table_;  // the size is a power of two
};

// The heuristic that scores a search's configurations, so that it tries the promising ones first.
//
// Prefixes of different lengths are compared as a sequential decoder compares paths (Fano 1963, "A
// heuristic discussion of probabilistic decoding"; Jelinek 1969, "Fast sequential decoding
// algorithm using a stack"). A response that the model accepts is evidence for the prefix, worth
// -log2 of the rate at which such responses are accepted. Placing an operation before it is due
// costs log2 of the number of choices. So the search prefers short paths to the responses that are
// due, and leaves a prefix that has explained nothing for a long time.
//
// The rates are counted during the search, by operation name. They affect only the order in which
// configurations are tried. Cost: negligible.
class Surprise {
 public:
  static constexpr std::int32_t bit = 16;  // scores are in sixteenths of a bit

  Surprise(const AnyModel& model, std::span<const Interval> intervals);

  // Records that an operation was tried in some state, and whether the model accepted it.
  void note(std::uint32_t interval, bool fits) {
    Sort& sort = sorts_[of_[interval]];
    ++sort.tried;
    sort.fitted += fits ? 1 : 0;
  }
  // Returns the score for placing this operation: the more rarely its kind fits, the higher.
  std::int32_t of(std::uint32_t interval) const {
    const Sort& sort = sorts_[of_[interval]];
    return logarithm(sort.tried) - logarithm(sort.fitted);
  }
  // Returns log2 of a positive number in sixteenths, interpolated linearly between powers of two.
  static std::int32_t logarithm(std::uint64_t number) {
    const auto power = static_cast<std::int32_t>(std::bit_width(number)) - 1;
    const std::uint64_t rest = number - (std::uint64_t{1} << power);
    return power * bit + static_cast<std::int32_t>(rest * bit >> power);
  }

 private:
  // The counts for operations that agree in their name, in being pure, and in returning nil.
  struct Sort {
    std::uint64_t tried = 4;
    std::uint64_t fitted = 2;
  };
  std::vector<std::uint8_t> of_;  // each interval's index in `sorts_`
  std::vector<Sort> sorts_;
};

}  // namespace faultrig
