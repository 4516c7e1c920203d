// Workload `set`: a set that only grows; every element is added once and all of it is read.
//
// Bodies are those of Maelstrom's g-set (add, read -> value) or, with `bodies = "broadcast"`, of
// its broadcast (broadcast, read -> messages); no topology is sent. After healing replicas are left
// alone for `quiet_ms`, or until they are at rest, and every client reads once more: what its node
// says then is final.
// Checked by set-full: no acknowledged element is lost, none shown twice or out of thin air; with
// `promise = "linearizable"` none is missing from any read that began after it was acknowledged.
// A target must promise that what one node acknowledged reaches all of them without further adds.
// Reads are few (read_weight 1 of 20), since each carries all elements.
#pragma once

#include <algorithm>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/client.hpp"
#include "workloads/workload.hpp"

namespace faultrig {

// The elements of a set that clients know to be there: acknowledged, or shown by a read. While a
// node lacks one of them something may still be on its way to it.
//
// Cost: a bit for each element, and a step for each that a read shows.

class KnownElements {
 public:
  void know(const Value& element) {
    if (!set_bit(known_, element)) has_others_ = true;
  }
  void know_all(const Value& elements) {
    for (const Value& element : elements.as_list()) know(element);
  }
  // Whether the list has each of them. Elements that are no small numbers are not told apart, and
  // then it never has.
  bool are_in(const Value& list) const {
    if (has_others_ || !list.is_list()) return false;
    std::vector<bool> shown;
    for (const Value& element : list.as_list()) set_bit(shown, element);
    shown.resize(std::max(shown.size(), known_.size()));
    for (std::size_t i = 0; i < known_.size(); ++i) {
      if (known_[i] && !shown[i]) return false;
    }
    return true;
  }

 private:
  static bool set_bit(std::vector<bool>& bits, const Value& element) {
    constexpr std::int64_t limit = 100'000'000;
    if (!element.is_integer() || element.as_integer() < 0 || element.as_integer() >= limit) {
      return false;
    }
    const auto place = static_cast<std::size_t>(element.as_integer());
    if (place >= bits.size()) bits.resize(std::max(place + 1, bits.size() * 2));
    bits[place] = true;
    return true;
  }

  std::vector<bool> known_;
  bool has_others_ = false;
};

class SetCodec : public ClientCodec {
 public:
  // The field in which a read finds the elements: "value", or "messages" of the broadcast bodies.
  // `known` learns what clients are told; may be nullptr.
  explicit SetCodec(std::string elements_field = "value",
                    std::shared_ptr<KnownElements> known = nullptr)
      : elements_field_(std::move(elements_field)), known_(std::move(known)) {}
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override { return invocation.f == "read"; }

 private:
  std::string elements_field_;
  std::shared_ptr<KnownElements> known_;
};

inline constexpr const char* set_summary =
    "a grow-only set: add, read (Maelstrom g-set and broadcast)";

// Throws UsageError for an option that is unknown or out of range.
WorkloadMaker read_set_workload(const RunPlan& plan);

// An estimate of the memory that the end of a run with `keep_last` takes at this rate. Every read
// names all elements, so no sieve can bound it.
double bytes_of_long_set(const RunPlan& plan, std::int64_t rate);

}  // namespace faultrig
