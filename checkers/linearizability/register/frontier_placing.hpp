// How the frontier search places the next mutation: part of frontier.hpp, which includes this.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

#include "checkers/linearizability/register/frontier.hpp"

namespace faultrig {

template <std::size_t Words>
void Frontier<Words>::note_next_looks() {
  next_looks_.clear();
  const GrowingValues& growing = *foresight_->growing;
  (in_flight_.looks() | in_flight_.cas()).for_each([&](std::uint32_t slot) {
    next_looks_.push_back(growing.place_of(in_flight_.operation(slot).expected));
  });
  for (const auto& group : in_flight_.groups()) {
    if (group.kind == RegisterOperation::Kind::cas) {
      next_looks_.push_back(growing.place_of(group.expected));
    }
  }
  const auto& looks = foresight_->looks;
  auto next = std::ranges::upper_bound(looks, now_, {}, &Foresight::Look::invoked_at);
  const std::int64_t until = next == looks.end() ? now_ : next->first_end;
  for (; next != looks.end() && next->invoked_at < until; ++next) {
    next_looks_.push_back(next->place);
  }
  std::ranges::sort(next_looks_);
}

template <std::size_t Words>
void Frontier<Words>::place_writes(const Place& from) {
  for (const ModelState value : in_flight_.written_values()) {
    const Slots slots = from.usable & in_flight_.writes_of(value);
    if (!slots.is_empty()) {
      place_certain(from, in_flight_.first_to_complete(slots), can_be_seen(from, value));
    }
  }
  for (const std::uint32_t group : in_flight_.unknown_writes()) {
    const ModelState value = in_flight_.group(group).desired;
    // One that has to be placed anyway comes before one that need not.
    if (from.usable.meets(in_flight_.writes_of(value))) continue;
    place_unknown(from, group, can_be_seen(from, value));
  }
}

template <std::size_t Words>
void Frontier<Words>::place_cas(const Place& from) {
  Slots left = from.usable & in_flight_.cas_from(from.state);
  while (!left.is_empty()) {
    const ModelState desired = in_flight_.operation(in_flight_.first_to_complete(left)).desired;
    const Slots equal = left & in_flight_.makers_of(desired);
    place_one_of(from, equal);
    left = left - equal;
  }
  for (const std::uint32_t group : in_flight_.unknown_cas_from(from.state)) {
    const ModelState desired = in_flight_.group(group).desired;
    const Slots certain = in_flight_.cas_from(from.state) & in_flight_.makers_of(desired);
    if (from.usable.meets(certain)) continue;
    place_unknown(from, group, can_be_seen(from, desired));
  }
}

template <std::size_t Words>
void Frontier<Words>::place_appends(const Place& from) {
  Slots left = from.usable & in_flight_.appends();
  while (!left.is_empty()) {
    const std::uint32_t slot = in_flight_.first_to_complete(left);
    const Slots equal = left & in_flight_.appends_of(in_flight_.operation(slot).desired);
    place_one_of(from, equal);
    left = left - equal;
  }
  for (const std::uint32_t group : in_flight_.unknown_appends()) {
    const std::uint32_t suffix = in_flight_.group(group).desired;
    if (from.usable.meets(in_flight_.appends_of(suffix))) continue;
    const ModelState next = foresight_->growing->after(from.state, suffix);
    place_unknown(from, group, can_be_seen(from, next));
  }
}

// Places one of several mutations that have the same effect and are seen.
template <std::size_t Words>
void Frontier<Words>::place_one_of(const Place& from, const Slots& equal) {
  const std::uint32_t first = in_flight_.first_to_complete(equal);
  const RegisterOperation& operation = in_flight_.operation(first);
  const bool is_seen =
      !operation.is_append() ||
      can_be_seen(from, state_after(from.state, operation.kind, operation.desired));
  place_certain(from, first, is_seen);
  // Only in the relaxed search may the first be one that is placed already.
  const Slots needed = equal & from.needed;
  if (!needed.is_empty() && !needed.has(first)) {
    place_certain(from, in_flight_.first_to_complete(needed), is_seen);
  }
}

template <std::size_t Words>
void Frontier<Words>::place_certain(const Place& from, std::uint32_t slot, bool is_seen) {
  const RegisterOperation& operation = in_flight_.operation(slot);
  Place place = from;
  place.state = state_after(from.state, operation.kind, operation.desired);
  place.needed.remove(slot);
  if (fidelity_ != Fidelity::relaxed) place.usable.remove(slot);
  // It was absorbed, and may stay so.
  const bool is_in_vain = operation.is_append() && !from.needed.has(slot) &&
                          !foresight_->has_mismatches && !is_of_use(place.state);
  if (is_in_vain) return;
  settle(place, operation.kind == RegisterOperation::Kind::write);
  const bool reaches =
      goal_ == Goal::is_placed ? slot == goal_slot_ : !place.needed.has(goal_slot_);
  offer(from, place, in_flight_.number(slot), reaches, is_seen);
}

template <std::size_t Words>
void Frontier<Words>::place_unknown(const Place& from, std::uint32_t group, bool is_seen) {
  const auto& unknown = in_flight_.group(group);
  const std::uint32_t used = uses_.count(from.uses, group);
  if (!may_use_unknown_ || used >= unknown.numbers.size()) return;
  Place place = from;
  place.state = state_after(from.state, unknown.kind, unknown.desired);
  if (fidelity_ != Fidelity::relaxed) place.uses = uses_.after_use_of(group, from.uses);
  settle(place, unknown.kind == RegisterOperation::Kind::write);
  const bool reaches = goal_ == Goal::has_a_place && !place.needed.has(goal_slot_);
  if (!reaches && !is_seen) return;
  offer(from, place, unknown.numbers[used], reaches, is_seen);
}

template <std::size_t Words>
void Frontier<Words>::offer(const Place& from, Place place, std::uint32_t number, bool reaches,
                            bool is_seen) {
  ++steps_;
  if (!reaches && !is_seen) return;
  place.trail = trail_.size();
  trail_.add(from.trail, number, now_);
  if (reaches) {
    if (!arrive(place)) trail_.remove_last();
  } else if (visited_.insert(place)) {
    worklist_.push_back(place);
  } else {
    trail_.remove_last();
  }
}

}  // namespace faultrig
