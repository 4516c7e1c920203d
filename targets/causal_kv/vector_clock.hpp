// Vector clocks. Entry i says that node i's writes are included up to that sequence number, without
// gaps.
//
// Source: Fidge, "Timestamps in Message-Passing Systems That Preserve the Partial Ordering" (1988);
// Mattern, "Virtual Time and Global States of Distributed Systems" (1988); for broadcast Birman,
// Schiper and Stephenson, "Lightweight Causal and Atomic Group Multicast" (1991). Cost: a copy and
// a comparison are linear in the nodes.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "targets/kit/fields.hpp"

namespace faultrig::causal_kv {

using NodeIndex = std::size_t;  // an index into the cluster's list of nodes
using Sequence = std::int64_t;  // numbers one node's writes from 1; 0 is before the first
// The upper bound for counts and timestamps, low enough to add two. Decoding rejects larger values.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;

class VectorClock {
 public:
  VectorClock() = default;
  explicit VectorClock(std::size_t nodes) : counts_(nodes) {}

  std::size_t size() const { return counts_.size(); }
  Sequence operator[](NodeIndex node) const { return counts_[node]; }
  void set(NodeIndex node, Sequence count) { counts_[node] = count; }
  // Sets the node's entry to `count` if that is higher.
  void raise(NodeIndex node, Sequence count) { counts_[node] = std::max(counts_[node], count); }
  // Takes the element-wise maximum.
  void raise(const VectorClock& other) {
    for (NodeIndex node = 0; node < size(); ++node) raise(node, other[node]);
  }
  // Returns whether every entry is at least that of `other`, which must have the same size.
  bool covers(const VectorClock& other) const {
    return std::ranges::equal(counts_, other.counts_, std::ranges::greater_equal());
  }

  // Formats the clock as "[3,0,5]".
  std::string to_string() const { return to_value().to_string(); }
  std::uint64_t digest() const { return field_digest(counts_); }
  Value to_value() const { return field_value(counts_); }
  // Returns nullopt if the value is not a list of counts.
  static std::optional<VectorClock> from_value(const Value& value) {
    auto counts = field_from<std::vector<Sequence>>(value, 0, largest_number);
    if (!counts) return std::nullopt;
    VectorClock clock;
    clock.counts_ = *std::move(counts);
    return clock;
  }

  friend bool operator==(const VectorClock&, const VectorClock&) = default;

 private:
  std::vector<Sequence> counts_;
};

}  // namespace faultrig::causal_kv
