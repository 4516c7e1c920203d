// The configurations of the frontier search (frontier.hpp), and sets of them in which none
// dominates another.
//
// `a` dominates `b` if both have the same state, `a` needs no operation that `b` does not need, may
// still use every mutation that `b` may use, and has used no more unknown mutations. Any
// continuation of `b` is then one of `a`: skip the reads that `a` no longer needs, and place an
// absorbed write as in `b`, since it stays usable. An unplaced cas is both needed and usable, so
// two configurations are comparable only if they agree on it.
//
// Cost: an insertion compares with all configurations that hold the same state.
#pragma once

#include <array>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <vector>

#include "checkers/models/model.hpp"

namespace faultrig {

// A bit set with a slot for each operation that can be in flight at once. So the size of a
// configuration depends on the concurrency, and not on the length of the history.
template <std::size_t Words>
class SlotSet {
 public:
  static constexpr std::uint32_t capacity = Words * 64;

  bool has(std::uint32_t slot) const { return ((words_[slot / 64] >> (slot % 64)) & 1) != 0; }
  void add(std::uint32_t slot) { words_[slot / 64] |= std::uint64_t{1} << (slot % 64); }
  void remove(std::uint32_t slot) { words_[slot / 64] &= ~(std::uint64_t{1} << (slot % 64)); }
  bool is_empty() const {
    std::uint64_t any = 0;
    for (std::uint64_t word : words_) any |= word;
    return any == 0;
  }
  // Returns whether the sets intersect.
  bool meets(const SlotSet& other) const {
    std::uint64_t any = 0;
    for (std::size_t i = 0; i < Words; ++i) any |= words_[i] & other.words_[i];
    return any != 0;
  }
  // Returns whether this is a subset of `other`.
  bool is_within(const SlotSet& other) const {
    std::uint64_t outside = 0;
    for (std::size_t i = 0; i < Words; ++i) outside |= words_[i] & ~other.words_[i];
    return outside == 0;
  }
  int size() const {
    int count = 0;
    for (std::uint64_t word : words_) count += std::popcount(word);
    return count;
  }
  // Intersection, difference and union.
  friend SlotSet operator&(SlotSet a, const SlotSet& b) {
    for (std::size_t i = 0; i < Words; ++i) a.words_[i] &= b.words_[i];
    return a;
  }
  friend SlotSet operator-(SlotSet a, const SlotSet& b) {
    for (std::size_t i = 0; i < Words; ++i) a.words_[i] &= ~b.words_[i];
    return a;
  }
  friend SlotSet operator|(SlotSet a, const SlotSet& b) {
    for (std::size_t i = 0; i < Words; ++i) a.words_[i] |= b.words_[i];
    return a;
  }
  friend bool operator==(const SlotSet&, const SlotSet&) = default;

  // Calls `visit` with each slot of the set, in ascending order.
  template <typename Visit>
  void for_each(Visit visit) const {
    for (std::size_t i = 0; i < Words; ++i) {
      for (std::uint64_t left = words_[i]; left != 0; left &= left - 1) {
        visit(static_cast<std::uint32_t>(i * 64) +
              static_cast<std::uint32_t>(std::countr_zero(left)));
      }
    }
  }

 private:
  std::array<std::uint64_t, Words> words_{};
};

// Counts how many unknown mutations of each group a configuration has used. They may take effect at
// any time after their invocation, so those with the same effect are interchangeable. Each vector
// of counts is interned as one number, `uses`, since most configurations share a few and numbers
// are quick to compare.
//
// Cost: one vector for each distinct combination. Implemented in unknown_uses.cpp.
class UnknownUses {
 public:
  // Number 0 stands for "none used".
  UnknownUses() : counts_(1), totals_(1, 0), successors_(1) {}

  // Returns how many indeterminate mutations of `group` are used in the interned counts `uses`.
  std::uint32_t count(std::uint32_t uses, std::uint32_t group) const {
    const std::vector<std::uint32_t>& counts = counts_[uses];
    return group < counts.size() ? counts[group] : 0;
  }
  // Returns how many indeterminate mutations of all groups are used in the interned counts `uses`.
  std::uint32_t total(std::uint32_t uses) const { return totals_[uses]; }
  // Returns the number that stands for `uses` plus one more use of `group`.
  std::uint32_t after_use_of(std::uint32_t group, std::uint32_t uses);
  // Returns whether `a` has used no more of any group than `b`.
  bool is_at_most(std::uint32_t a, std::uint32_t b) const;
  std::size_t bytes() const { return bytes_; }

 private:
  std::vector<std::vector<std::uint32_t>> counts_;  // trailing zeros left out
  std::vector<std::uint32_t> totals_;
  std::vector<std::map<std::uint32_t, std::uint32_t>> successors_;
  std::map<std::vector<std::uint32_t>, std::uint32_t> numbers_;
  std::size_t bytes_ = 0;
};

template <std::size_t Words>
struct Configuration {
  ModelState state = 0;
  std::uint32_t uses = 0;   // the unknown mutations used, as interned by UnknownUses
  std::uint32_t trail = 0;  // its last step in the Trail, from which the order is rebuilt
  SlotSet<Words> needed{};  // operations in flight that must still be placed
  SlotSet<Words> usable{};  // mutations in flight that may still be placed
};

// A set of configurations in which none dominates another.
template <std::size_t Words>
class Antichain {
 public:
  // If `counts_matter`, uses of unknown mutations are compared group by group, which is exact.
  // Otherwise only their totals are compared.
  Antichain(const UnknownUses& uses, bool counts_matter)
      : uses_(&uses), counts_matter_(counts_matter) {}

  // Adds a configuration and removes those that it dominates. Returns false, and changes nothing,
  // if it is itself dominated.
  bool insert(const Configuration<Words>& configuration) {
    std::vector<Configuration<Words>>& bucket = bucket_for(configuration.state);
    for (const Configuration<Words>& other : bucket) {
      ++comparisons_;
      if (dominates(other, configuration)) return false;
    }
    const std::size_t before = bucket.size();
    std::erase_if(bucket, [&](const auto& other) { return dominates(configuration, other); });
    size_ += 1 + bucket.size();
    size_ -= before;
    bucket.push_back(configuration);
    return true;
  }
  // Moves everything to the end of `to`.
  void drain_to(std::vector<Configuration<Words>>& to) {
    for (std::size_t i = 0; i < states_.size(); ++i) {
      to.insert(to.end(), buckets_[i].begin(), buckets_[i].end());
    }
    clear();
  }
  void clear() {
    for (std::size_t i = 0; i < states_.size(); ++i) {
      bucket_of_[states_[i]] = none;
      buckets_[i].clear();
    }
    states_.clear();
    size_ = 0;
  }
  std::size_t size() const { return size_; }
  std::uint64_t comparisons() const { return comparisons_; }
  // Returns whether comparing totals has dropped a configuration that an exact comparison keeps.
  bool has_guessed() const { return has_guessed_; }

 private:
  static constexpr std::uint32_t none = std::numeric_limits<std::uint32_t>::max();

  // Returns whether `a` can continue in every way that `b` can, so that `b` may be dropped. If only
  // the totals of indeterminate mutations are compared, it may guess, and sets `has_guessed_`.
  bool dominates(const Configuration<Words>& a, const Configuration<Words>& b) {
    if (!a.needed.is_within(b.needed) || !b.usable.is_within(a.usable)) return false;
    if (a.uses == b.uses) return true;
    if (counts_matter_) return uses_->is_at_most(a.uses, b.uses);
    if (uses_->total(a.uses) > uses_->total(b.uses)) return false;
    has_guessed_ = has_guessed_ || !uses_->is_at_most(a.uses, b.uses);
    return true;
  }
  // Returns the configurations with this state, creating an empty list if there is none.
  std::vector<Configuration<Words>>& bucket_for(ModelState state) {
    if (state >= bucket_of_.size()) bucket_of_.resize(state + 1, none);
    if (bucket_of_[state] == none) {
      bucket_of_[state] = static_cast<std::uint32_t>(states_.size());
      states_.push_back(state);
      if (buckets_.size() < states_.size()) buckets_.emplace_back();
    }
    return buckets_[bucket_of_[state]];
  }

  const UnknownUses* uses_;
  bool counts_matter_;
  bool has_guessed_ = false;
  std::size_t size_ = 0;
  std::uint64_t comparisons_ = 0;
  std::vector<ModelState> states_;                          // in order of first insertion
  std::vector<std::uint32_t> bucket_of_;                    // by state
  std::vector<std::vector<Configuration<Words>>> buckets_;  // kept when empty, for their memory
};

}  // namespace faultrig
