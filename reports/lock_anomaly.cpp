// What is wrong with a lock: two clients had acquired it, and neither had begun to release it.
#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/models/locks.hpp"
#include "reports/anomaly.hpp"
#include "reports/operation_words.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// Asks for the earliest invocation among the releases that ended after a given moment. Cost:
// O(n log n) once, then O(log n).
class Releases {
 public:
  void add(const Operation& release) {
    by_end_.push_back({release.completed_at, release.invoked_at});
  }

  // Call it after the last `add`.
  void sort() {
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
      : evidence_(evidence),
        has_owners_(evidence.model == "reentrant-lock" || evidence.model == "fenced-lock") {
    for (const Operation& operation : operations) {
      if (operation.key == evidence.key && operation.outcome != Outcome::fail) add(operation);
    }
    for (auto& [name, owner] : owners_) owner.releases.sort();
    releases_for_others_.sort();
    std::ranges::sort(acquires_, {}, &Operation::completed_at);
  }

  // A client holds the lock at least from the end of its acquire to the start of its release.
  Anomaly recognise() const {
    const Operation* holder = nullptr;
    std::int64_t held_until = 0;
    for (const Operation* acquire : acquires_) {
      const std::int64_t until = std::min(
          owners_.at(owner_of(*acquire)).releases.earliest_ending_after(acquire->invoked_at),
          releases_for_others_.earliest_ending_after(acquire->invoked_at));
      if (until < acquire->completed_at) continue;
      const bool is_held = holder != nullptr && acquire->completed_at < held_until;
      if (is_held && (!has_owners_ || owner_of(*holder) != owner_of(*acquire))) {
        return told(*holder, *acquire);
      }
      if (until <= held_until) continue;
      holder = acquire;
      held_until = until;
    }
    return {};
  }

 private:
  struct Owner {
    std::int64_t depth = 0;  // its acknowledged acquires that it has not tried to release
    Releases releases;       // that may have freed the lock
  };

  Value owner_of(const Operation& operation) const {
    return has_owners_ ? lock_owner_of(operation) : Value(operation.process);
  }

  // Anybody may release a lock without owners, but a client that has acquired it means its own
  // hold.
  void add(const Operation& operation) {
    const LockCall call = lock_call_or_refused(operation);
    Owner& owner = owners_[owner_of(operation)];
    if (call == LockCall::acquire && operation.outcome == Outcome::ok) {
      acquires_.push_back(&operation);
      owner.depth = evidence_.model == "reentrant-lock" ? owner.depth + 1 : 1;
    } else if (call == LockCall::release) {
      if (owner.depth == 0 && !has_owners_) releases_for_others_.add(operation);
      if (owner.depth <= 1) owner.releases.add(operation);
      if (owner.depth > 0) --owner.depth;
    }
  }

  Anomaly told(const Operation& first, const Operation& second) const {
    std::vector<Sentence> sentences = {
        fate_of(first), fate_of(second),
        fmt::format("Neither had begun to release {} by then.", object_words(evidence_))};
    if (evidence_.model == "fenced-lock" && second.output.is_integer()) {
      sentences.emplace_back(fmt::format(
          "So client {} still held the lock when client {} acquired it, with token {}.",
          value_words(owner_of(first)), value_words(owner_of(second)), value_words(second.output)));
    }
    const bool are_named = !first.input.is_nil() && !second.input.is_nil();
    if (evidence_.model == "mutex" && are_named && first.input != second.input) {
      sentences.emplace_back(fmt::format(
          "The mutex model describes one lock and ignores values. If {} and {} are different "
          "locks, this is not an anomaly: set each operation's `key` to its lock.",
          value_words(first.input), value_words(second.input)));
    }
    Anomaly anomaly = anomaly_of(Shape::held_by_two, "Two clients held the same lock",
                                 std::move(sentences), second);
    anomaly.proof = {first, second};
    std::ranges::sort(anomaly.proof, {}, &Operation::invoked_at);
    return anomaly;
  }

  const NotLinearizable& evidence_;
  bool has_owners_;
  std::vector<const Operation*> acquires_;  // acknowledged, by completion
  std::map<Value, Owner> owners_;
  Releases releases_for_others_;
};

}  // namespace

Anomaly recognise_in_lock(const NotLinearizable& evidence, std::span<const Operation> operations) {
  const std::string& model = evidence.model;
  const bool has_one_permit = evidence.initial.is_nil() || evidence.initial == Value(1);
  const bool is_lock = model == "mutex" || model == "reentrant-lock" || model == "fenced-lock" ||
                       (model == "semaphore" && has_one_permit);
  if (!is_lock) return {};
  return LockAnomaly(evidence, operations.empty() ? evidence.core : operations).recognise();
}

}  // namespace faultrig
