// The operations in flight at one moment of a history, as sets of slots that are indexed by the
// values that they read and write.
//
// Unknown mutations have no slot. They stay usable forever once invoked, and those with the same
// effect form a group in which only the count matters (UnknownUses). Cost: O(1) for each invocation
// or completion, and tables with an entry for each state.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <map>
#include <tuple>
#include <vector>

#include "checkers/linearizability/register/configuration.hpp"
#include "checkers/linearizability/register/operation.hpp"

namespace faultrig {

template <std::size_t Words>
class InFlight {
 public:
  using Slots = SlotSet<Words>;
  struct UnknownGroup {
    ModelState expected;  // only for a cas
    ModelState desired;
    RegisterOperation::Kind kind;        // write, cas or append
    std::vector<std::uint32_t> numbers;  // the operations invoked so far, in order
  };

  InFlight() {
    free_.reserve(Slots::capacity);
    operations_.reserve(Slots::capacity);
    numbers_.reserve(Slots::capacity);
  }

  // Returns whether a slot is free for another operation with a known outcome.
  bool has_room() const { return !free_.empty() || operations_.size() < Slots::capacity; }
  // Adds a certain operation and returns its slot. Requires `has_room()`.
  std::uint32_t add(std::uint32_t number, const RegisterOperation& operation) {
    if (free_.empty()) {
      free_.push_back(static_cast<std::uint32_t>(operations_.size()));
      operations_.emplace_back();
      numbers_.emplace_back();
    }
    const std::uint32_t slot = free_.back();
    free_.pop_back();
    operations_[slot] = operation;
    numbers_[slot] = number;
    change(slot, [slot](Slots& set) { set.add(slot); });
    if (operation.kind == RegisterOperation::Kind::write) note_write(operation.desired, 1);
    return slot;
  }
  void remove(std::uint32_t slot) {
    change(slot, [slot](Slots& set) { set.remove(slot); });
    const RegisterOperation& operation = operations_[slot];
    if (operation.kind == RegisterOperation::Kind::write) note_write(operation.desired, -1);
    free_.push_back(slot);
  }
  // Adds an unknown mutation to its group.
  [[gnu::noinline]] void add_unknown(std::uint32_t number, const RegisterOperation& operation) {
    const bool is_cas = operation.is_cas();
    const std::tuple key{operation.kind, is_cas ? operation.expected : 0, operation.desired};
    const auto [at, is_new] =
        group_of_.try_emplace(key, static_cast<std::uint32_t>(groups_.size()));
    if (is_new) {
      groups_.push_back({operation.expected, operation.desired, operation.kind, {}});
    }
    if (is_new && operation.is_append()) {
      unknown_appends_.push_back(at->second);
    } else if (is_new) {
      states_for(std::max(operation.expected, operation.desired));
      states_[operation.desired].unknown_makers.push_back(at->second);
      if (is_cas) {
        states_[operation.expected].unknown_cas_from.push_back(at->second);
      } else {
        unknown_writes_.push_back(at->second);
      }
    }
    groups_[at->second].numbers.push_back(number);
  }

  const RegisterOperation& operation(std::uint32_t slot) const { return operations_[slot]; }
  // Returns the operation number that was passed to `add` for this slot.
  std::uint32_t number(std::uint32_t slot) const { return numbers_[slot]; }
  const UnknownGroup& group(std::uint32_t group) const { return groups_[group]; }

  // Returns the reads and cas mismatches that this state satisfies.
  Slots lookers(ModelState state) const {
    return knows(state) ? states_[state].looks | (mismatches_ - states_[state].mismatches)
                        : mismatches_;
  }
  // Returns the operations that can take effect in this state without changing it: the reads that
  // it satisfies, writes of the same value and, if the state is `lost`, all appends.
  Slots content_in(ModelState state) const {
    const Slots appends = state == RegisterOperation::lost ? appends_ : Slots{};
    return (knows(state) ? lookers(state) | states_[state].writes : mismatches_) | appends;
  }
  // Returns the writes and appends, which can go unobserved just before another write.
  Slots blind() const { return writes_ | appends_; }
  Slots looks() const { return looks_; }  // the reads, without cas mismatches
  Slots cas() const { return cas_; }
  Slots appends() const { return appends_; }
  Slots appends_of(std::uint32_t suffix) const {
    return suffix < by_suffix_.size() ? by_suffix_[suffix] : Slots{};
  }
  Slots writes_of(ModelState state) const { return knows(state) ? states_[state].writes : Slots{}; }
  // Returns the acknowledged cas operations in flight that expect this state and change it.
  Slots cas_from(ModelState state) const {
    return knows(state) ? states_[state].cas_from : Slots{};
  }
  // Returns the certain writes and cas that produce this state.
  Slots makers_of(ModelState state) const {
    return knows(state) ? states_[state].writes | states_[state].cas_to : Slots{};
  }
  // Returns the values of the certain writes in flight.
  const std::vector<ModelState>& written_values() const { return written_values_; }
  // Returns whether any indeterminate mutation has been invoked so far.
  bool has_unknown() const { return !groups_.empty(); }
  // Returns the indices of the groups of indeterminate appends.
  const std::vector<std::uint32_t>& unknown_appends() const { return unknown_appends_; }
  const std::vector<UnknownGroup>& groups() const { return groups_; }
  // Returns the indices of the groups of indeterminate writes.
  const std::vector<std::uint32_t>& unknown_writes() const { return unknown_writes_; }
  // Returns the indices of the groups of indeterminate cas operations that expect this state.
  const std::vector<std::uint32_t>& unknown_cas_from(ModelState state) const {
    return knows(state) ? states_[state].unknown_cas_from : no_groups_;
  }
  // Returns the indices of the groups of indeterminate writes and cas that produce this state.
  const std::vector<std::uint32_t>& unknown_makers_of(ModelState state) const {
    return knows(state) ? states_[state].unknown_makers : no_groups_;
  }
  // Returns the slot whose operation completes first. Among mutations with the same effect it is
  // the only one worth trying, since an order that uses a later one first can swap the two.
  std::uint32_t first_to_complete(const Slots& slots) const {
    std::uint32_t first = Slots::capacity;
    slots.for_each([&](std::uint32_t slot) {
      if (first == Slots::capacity ||
          operations_[slot].completed_at < operations_[first].completed_at) {
        first = slot;
      }
    });
    return first;
  }
  std::size_t bytes() const {
    return states_.capacity() * sizeof(OfState) + by_suffix_.capacity() * sizeof(Slots);
  }

 private:
  struct OfState {
    Slots looks;       // reads of it, and cas from it to itself
    Slots mismatches;  // cas operations that found another value
    Slots writes;
    Slots cas_from;
    Slots cas_to;
    int writes_in_flight = 0;
    std::vector<std::uint32_t> unknown_cas_from;
    std::vector<std::uint32_t> unknown_makers;
  };

  // Returns whether `states_` is large enough to have an entry for this state.
  bool knows(ModelState state) const { return state < states_.size(); }
  // Grows `states_`, if necessary, to have an entry for this state.
  void states_for(ModelState state) {
    if (!knows(state)) add_states(state);
  }
  // Enlarges `states_`, to at least twice its size, so that it has an entry for this state.
  [[gnu::noinline]] void add_states(ModelState state) {
    states_.resize(std::max<std::size_t>({state + 1, states_.size() * 2, 8}));
  }
  // Calls `apply` on every set that indexes the slot's operation.
  template <typename Change>
  void change(std::uint32_t slot, Change apply) {
    const RegisterOperation& operation = operations_[slot];
    if (operation.is_append()) {
      if (operation.desired >= by_suffix_.size()) by_suffix_.resize(operation.desired + 1);
      apply(by_suffix_[operation.desired]);
      return apply(appends_);
    }
    states_for(std::max(operation.expected, operation.desired));
    if (operation.is_look()) {
      apply(looks_);
      apply(states_[operation.expected].looks);
    } else if (operation.kind == RegisterOperation::Kind::mismatch) {
      apply(states_[operation.expected].mismatches);
      apply(mismatches_);
    } else if (operation.kind == RegisterOperation::Kind::write) {
      apply(states_[operation.desired].writes);
      apply(writes_);
    } else {
      apply(cas_);
      apply(states_[operation.expected].cas_from);
      apply(states_[operation.desired].cas_to);
    }
  }
  // Adds `change` (1 or -1) to the number of writes of this value in flight, and updates
  // `written_values_`.
  void note_write(ModelState value, int change) {
    int& count = states_[value].writes_in_flight;
    count += change;
    if (change > 0 && count == 1) written_values_.push_back(value);
    if (change < 0 && count == 0) std::erase(written_values_, value);
  }

  std::vector<std::uint32_t> free_;            // slots that were used before
  std::vector<RegisterOperation> operations_;  // by slot
  std::vector<std::uint32_t> numbers_;
  std::vector<OfState> states_;
  Slots writes_;
  Slots mismatches_;
  Slots looks_;
  Slots cas_;
  Slots appends_;
  std::vector<Slots> by_suffix_;
  std::vector<ModelState> written_values_;
  std::vector<UnknownGroup> groups_;
  std::map<std::tuple<RegisterOperation::Kind, ModelState, ModelState>, std::uint32_t> group_of_;
  std::vector<std::uint32_t> unknown_writes_;
  std::vector<std::uint32_t> unknown_appends_;
  std::vector<std::uint32_t> no_groups_;
};

}  // namespace faultrig
