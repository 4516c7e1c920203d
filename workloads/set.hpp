// Workload `set`: a set that only grows; every element is added once and all of it is read.
//
// Bodies are those of Maelstrom's g-set (add, read -> value) or, with `bodies = "broadcast"`, of
// its broadcast (broadcast, read -> messages). No topology is sent. Only 1 in 20 operations is a
// read, because each returns all elements. After healing, the run waits for `quiet_ms` or until the
// replicas stop changing, and every client makes a final read.
//
// The `set-full` checker verifies that no acknowledged element is lost, and that none is duplicated
// or appears without an add. With `consistency = "linearizable"`, an element must be in every read
// that began after it was acknowledged. The target must replicate acknowledged elements to all
// nodes without needing further adds.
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

// The elements that clients know to be in the set, because they were acknowledged or read. While a
// node lacks one of them, replication may still be in progress. Cost: one bit for each element, and
// time linear in the size of a read.
class KnownElements {
 public:
  // Records that the element is in the set, because it was acknowledged or read.
  void know(const Value& element) {
    if (!set_bit(known_, element)) has_others_ = true;
  }
  // Records that every element of this list is in the set.
  void know_all(const Value& elements) {
    for (const Value& element : elements.as_list()) know(element);
  }
  // Returns whether the list contains every known element. Only small non-negative integers are
  // tracked, so it always returns false once any other element is known.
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
  // Sets the bit with the element's number, growing `bits` as needed. Returns false, and does
  // nothing, unless the element is a non-negative integer below 100 million.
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
  // `elements_field` is the field of a read's reply that has the elements: "value", or "messages"
  // for broadcast. `known`, unless it is null, is updated from the replies. With
  // `accepts_null`, null is an empty set, which is how Go prints one.
  explicit SetCodec(std::string elements_field = "value",
                    std::shared_ptr<KnownElements> known = nullptr, bool accepts_null = false)
      : elements_field_(std::move(elements_field)),
        known_(std::move(known)),
        accepts_null_(accepts_null) {}
  Value request(const Invocation& invocation) const override;
  Completion reply(const Invocation& invocation, const Value& body) const override;
  bool is_idempotent(const Invocation& invocation) const override { return invocation.f == "read"; }

 private:
  std::string elements_field_;
  std::shared_ptr<KnownElements> known_;
  bool accepts_null_;
};

inline constexpr const char* set_summary =
    "a grow-only set: add, read (Maelstrom g-set and broadcast)";

// Parses the plan's options for the workload `set`, and returns its factory. Throws UsageError for
// an option that is unknown or out of range.
WorkloadMaker read_set_workload(const RunPlan& plan);

// Estimates the memory needed at the end of a run with `keep_last` at this rate. Every read returns
// all elements, so pruning the history cannot bound it.
double bytes_of_long_set(const RunPlan& plan, std::int64_t rate);

}  // namespace faultrig
