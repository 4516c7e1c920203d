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

// The configurations that a search has met, each with a number by which it is found again: the
// memoisation of Lowe 2017 ("Testing for linearizability", section 4) for a search that leaves
// configurations and comes back to them. Exact: whole configurations are compared, not hashes.
//
// They lie one after the other in the order they came, and a table of their numbers finds them.
// Cost: words * 8 bytes a configuration, and 12 to 24 for the table.

class ConfigurationStore {
 public:
  static constexpr std::uint32_t known = std::numeric_limits<std::uint32_t>::max();

  explicit ConfigurationStore(std::size_t words);
  // The number of a new configuration, counted from 0, or `known`. Requires size() < known.
  std::uint32_t insert(const std::uint64_t* words);
  // That of one that was inserted.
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
    std::uint32_t number = 0;  // and 1; 0 is free
  };
  std::size_t place_of(const std::uint64_t* words, std::uint32_t hash) const;
  std::uint32_t hash_of(const std::uint64_t* words) const;
  void grow();

  std::size_t width_;
  std::size_t size_ = 0;
  std::vector<std::uint64_t> words_;
  std::vector<Entry> table_;  // a power of two of them
};

// How promising a configuration of a search is, so that the search can go where an order is likely.
//
// Configurations of different length are compared as a sequential decoder compares paths (Fano
// 1963, "A heuristic discussion of probabilistic decoding"; Jelinek 1969, "Fast sequential decoding
// algorithm using a stack"). An answer that fits speaks for what came before, by as many bits as
// it is rare that such an answer fits. What is placed before it is due was chosen among several,
// and speaks against it by that many bits. So the way to the answers that are due, with few
// operations in between, comes first, and whoever fits nothing for long is left.
//
// How often an answer fits is counted during the search, for each operation's name. It only decides
// what is tried first. Cost: none to speak of.

class Surprise {
 public:
  static constexpr std::int32_t bit = 16;  // scores count in sixteenths

  Surprise(const AnyModel& model, std::span<const Interval> intervals);

  // An operation was tried in some state.
  void note(std::uint32_t interval, bool fits) {
    Sort& sort = sorts_[of_[interval]];
    ++sort.tried;
    sort.fitted += fits ? 1 : 0;
  }
  // What it says that this operation fits.
  std::int32_t of(std::uint32_t interval) const {
    const Sort& sort = sorts_[of_[interval]];
    return logarithm(sort.tried) - logarithm(sort.fitted);
  }
  // To base 2, in sixteenths; linear between powers. Requires a positive number.
  static std::int32_t logarithm(std::uint64_t number) {
    const auto power = static_cast<std::int32_t>(std::bit_width(number)) - 1;
    const std::uint64_t rest = number - (std::uint64_t{1} << power);
    return power * bit + static_cast<std::int32_t>(rest * bit >> power);
  }

 private:
  // Operations of one name that are pure, or are not, and answered something, or nothing.
  struct Sort {
    std::uint64_t tried = 4;
    std::uint64_t fitted = 2;
  };
  std::vector<std::uint8_t> of_;
  std::vector<Sort> sorts_;
};

}  // namespace faultrig
