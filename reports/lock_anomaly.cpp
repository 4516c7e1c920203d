// What is wrong with a lock: two held it, and nobody can have released it in between.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include "reports/anomaly.hpp"
#include "reports/operation_words.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

bool is_release(const Operation& operation) {
  return operation.f == "release" || operation.f == "unlock";
}

// An attempt that may say no, and said it, took nothing.
bool took(const Operation& operation) {
  return !is_release(operation) && operation.outcome == Outcome::ok &&
         operation.output != Value(false);
}

// As the models see it: the input where there is one, else the process.
Value owner_of(const Operation& operation) {
  return operation.input.is_nil() ? Value(operation.process) : operation.input;
}

// Asks for the earliest invocation among the releases that ended after a given moment. Cost:
// O(n log n) once, then O(log n).
class Releases {
 public:
  Releases(const std::optional<Value>& key, std::span<const Operation> operations) {
    for (const Operation& operation : operations) {
      const bool counts =
          operation.key == key && is_release(operation) && operation.outcome != Outcome::fail;
      if (counts) by_end_.push_back({operation.completed_at, operation.invoked_at});
    }
    std::sort(by_end_.begin(), by_end_.end());
    for (std::size_t i = by_end_.size(); i-- > 1;) {
      by_end_[i - 1].earliest = std::min(by_end_[i - 1].earliest, by_end_[i].earliest);
    }
  }

  std::int64_t earliest_ending_after(std::int64_t moment) const {
    const auto at =
        std::upper_bound(by_end_.begin(), by_end_.end(), Release{moment, Operation::never});
    return at == by_end_.end() ? Operation::never : at->earliest;
  }

 private:
  struct Release {
    std::int64_t completed_at;
    std::int64_t earliest;  // invocation, of this one and all that ended later
    auto operator<=>(const Release&) const = default;
  };
  std::vector<Release> by_end_;
};

class LockAnomaly {
 public:
  LockAnomaly(const NotLinearizable& evidence, std::span<const Operation> operations)
      : evidence_(evidence), releases_(evidence.key, operations) {}

  // Two who took it before anybody can have given it back. The second ends before the first release
  // that counts begins, so only few of those after the first are looked at.
  Anomaly recognise() const {
    std::vector<const Operation*> takers;
    for (const Operation& operation : evidence_.core) {
      if (took(operation)) takers.push_back(&operation);
    }
    std::ranges::sort(takers, {}, &Operation::invoked_at);
    for (std::size_t i = 0; i < takers.size(); ++i) {
      const Operation& first = *takers[i];
      const std::int64_t released = releases_.earliest_ending_after(first.invoked_at);
      if (first.completed_at > released) continue;
      for (std::size_t j = i + 1; j < takers.size(); ++j) {
        const Operation& second = *takers[j];
        if (second.invoked_at > released) break;
        if (cares_for_owners() && owner_of(first) == owner_of(second)) continue;
        if (second.completed_at <= released) return told(first, second);
      }
    }
    return {};
  }

 private:
  bool cares_for_owners() const { return evidence_.model != "mutex"; }

  Anomaly told(const Operation& first, const Operation& second) const {
    std::vector<Sentence> sentences = {
        fate_of(first), fate_of(second),
        fmt::format("No operation can have released {} in between.", object_words(evidence_))};
    if (evidence_.model == "fenced-lock" && second.output.is_integer()) {
      sentences.push_back(fmt::format(
          "So client {} still held the lock when client {} acquired it, with token {}.",
          value_words(owner_of(first)), value_words(owner_of(second)), value_words(second.output)));
    }
    const bool are_named = !first.input.is_nil() && !second.input.is_nil();
    if (!cares_for_owners() && are_named && first.input != second.input) {
      sentences.push_back(fmt::format(
          "The mutex model describes one lock and ignores values. If {} and {} are different "
          "locks, this is not an anomaly: set each operation's `key` to its lock.",
          value_words(first.input), value_words(second.input)));
    }
    return anomaly_of(Shape::held_by_two, "Two clients held the same lock", std::move(sentences),
                      second);
  }

  const NotLinearizable& evidence_;
  Releases releases_;
};

}  // namespace

Anomaly recognise_in_lock(const NotLinearizable& evidence, std::span<const Operation> operations) {
  const std::string& model = evidence.model;
  const bool is_lock = model == "mutex" || model == "reentrant-lock" || model == "fenced-lock";
  if (!is_lock) return {};
  return LockAnomaly(evidence, operations.empty() ? evidence.core : operations).recognise();
}

}  // namespace faultrig
