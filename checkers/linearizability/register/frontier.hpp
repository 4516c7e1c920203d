// The frontier search for a register. It goes through the events in order, and keeps a minimal set
// of the configurations that the history so far allows.
//
// This is just-in-time linearization (Lowe 2017, "Testing for linearizability", section 3): when an
// operation completes, every configuration that has not placed it is extended with operations in
// flight until it has. A configuration is the state plus the operations in flight that are still
// needed or usable (configuration.hpp), so memory depends on the concurrency and not on the length.
// In the code, a "look" is an operation that only reads, and a "maker" of a value is a mutation
// that produces it. These reductions make 100 clients tractable:
//
// - A read is placed as soon as the state satisfies it, since waiting only adds constraints.
// - A write is *absorbed* if it can go where nothing observes it: just before another write that
//   was placed since its invocation, or while the register already held its value. It is then no
//   longer needed, but stays usable until it completes. Nothing records which absorbed writes
//   "really" happened there.
// - So an intermediate write is placed only if a read, a cas or an append observes it next. Any
//   other would come just before the next write, and be absorbed.
// - An append is absorbed like a write, and also once the value is `lost` (growing_values.hpp).
// - Among mutations with the same effect, the first to complete is used first (in_flight.hpp).
// - When a usable write completes, both cases are kept: it was absorbed, or it is placed now. The
//   second is kept only if some operation can still read its value.
// - A configuration is dropped if it needs a read that nothing can satisfy any more (Foresight), or
//   if another dominates it (configuration.hpp).
//
// Cost: exponential in the number of operations in flight, at worst. The functions that every event
// passes are flattened, because g++ otherwise leaves even their smallest helpers as calls.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <stop_token>
#include <utility>
#include <vector>

#include "checkers/linearizability/register/configuration.hpp"
#include "checkers/linearizability/register/growing_values.hpp"
#include "checkers/linearizability/register/in_flight.hpp"
#include "checkers/linearizability/register/operation.hpp"
#include "checkers/linearizability/register/witness.hpp"

namespace faultrig {

// Facts about the rest of a complete history, which let the frontier drop configurations early. An
// online check has none, and must assume that anything may follow.
struct Foresight {
  // For each state, the last invocation of an operation that reads it.
  std::vector<std::int64_t> last_look;
  // For each read, by operation number, the last invocation of a mutation that could satisfy it.
  std::vector<std::int64_t> last_maker;
  // Whether the history has a cas mismatch, which may have observed any value.
  bool has_mismatches = false;
  // The states of a register with appends; null for any other.
  GrowingValues* growing = nullptr;
  // An operation that observed a value, or would have to in order to take effect.
  struct Look {
    std::int64_t invoked_at;
    std::int64_t first_end;  // the earliest completion among this and all later entries
    std::uint32_t place;     // GrowingValues::place_of
  };
  std::vector<Look> looks = {};  // in order of invocation; only for a register with appends
};

// How closely the frontier follows the true set of configurations.
// - `exact` decides either way.
// - `beam` keeps the most promising few after each event. Reaching the end proves linearizability,
//   but dying out proves nothing if any were cut.
// - `relaxed` lets mutations in flight be used any number of times. Every true order is also a
//   relaxed one, so dying out proves a violation, but reaching the end proves nothing.
enum class Fidelity { exact, beam, relaxed };

template <std::size_t Words>
class Frontier {
 public:
  using Slots = SlotSet<Words>;
  using Place = Configuration<Words>;

  // `beam` is the number of configurations that Fidelity::beam keeps. `foresight` may be null, and
  // must otherwise outlive the frontier.
  Frontier(ModelState initial, Fidelity fidelity, std::size_t beam, const Foresight* foresight)
      : fidelity_(fidelity),
        beam_(beam),
        foresight_(foresight),
        next_(uses_, fidelity != Fidelity::beam),
        visited_(uses_, fidelity != Fidelity::beam) {
    current_.push_back({.state = initial});
  }

  // Returns whether a slot is free for another certain operation.
  bool has_room() const { return in_flight_.has_room(); }
  // Processes an invocation. Events must arrive in history order, and `number` identifies the
  // operation in the trail. For a certain operation, it requires `has_room()` and returns the slot
  // to pass to `complete`.
  std::uint32_t invoke(std::uint32_t number, const RegisterOperation& operation);
  // Processes a completion. Returns false if no configuration survives. The old configurations are
  // then kept, so that `best_trail()` shows how far the search got.
  bool complete(std::uint32_t slot);

  const std::vector<Place>& configurations() const { return current_; }
  // Returns whether a heuristic has dropped configurations, so that dying out proves nothing.
  bool was_cut() const { return was_cut_ || next_.has_guessed() || visited_.has_guessed(); }
  // Returns the last step in `trail()` of the configuration with the fewest operations to place.
  std::uint32_t best_trail() const;
  const Trail& trail() const { return trail_; }
  // Returns the work so far, based on the configurations created and compared.
  std::uint64_t steps() const {
    return steps_ + (next_.comparisons() + visited_.comparisons()) / 8;
  }
  // Sets the budget. Once it is exceeded, `complete()` returns false and `is_spent()` true.
  void set_limits(std::uint64_t steps, std::size_t bytes, std::stop_token stop = {}) {
    step_limit_ = steps;
    byte_limit_ = bytes;
    stop_ = std::move(stop);
  }
  // Returns whether the search gave up, because it exceeded its budget or was asked to stop.
  bool is_spent() const { return is_spent_; }
  std::size_t bytes() const {
    return (current_.capacity() + worklist_.capacity() + 2 * most_ + visited_.size()) *
               sizeof(Place) +
           uses_.bytes() + in_flight_.bytes() + trail_.bytes();
  }

 private:
  // What an expansion must achieve for the completing operation. `has_a_place` is also met by
  // absorbing it, while `is_placed` requires that it takes effect now.
  enum class Goal { has_a_place, is_placed };

  // Returns whether the budget is exceeded or a stop was requested.
  bool is_over() const {
    return steps() > step_limit_ || bytes() > byte_limit_ || stop_.stop_requested();
  }
  // Marks the reads in flight for which this mutation is the last possible writer.
  void note_starving(const RegisterOperation& maker);
  // Returns whether an operation in flight would observe this value right after it is written.
  bool can_be_seen(const Place& from, ModelState value) const;
  // Returns whether an append in flight can extend this value towards one that is observed.
  bool can_grow(const Place& from, ModelState value) const;
  // Collects the values that the operations in flight and the next reads observe.
  void note_next_looks();
  // Returns whether this value is a prefix of one that is read soon enough: before a future read of
  // something else completes, which forces a write.
  bool is_of_use(ModelState value) const {
    return foresight_->growing->is_prefix_of_any(value, next_looks_);
  }
  // Returns whether the register has appends.
  bool is_growing() const { return foresight_ != nullptr && foresight_->growing != nullptr; }
  ModelState state_after(ModelState state, RegisterOperation::Kind kind, ModelState desired) const {
    const bool is_append = kind == RegisterOperation::Kind::append;
    return is_append ? foresight_->growing->after(state, desired) : desired;
  }
  // Returns false if no current or future operation reads the write's value. The write may then
  // stay absorbed. If it is still needed, another write absorbs it or Goal::has_a_place places it.
  bool is_worth_placing(const Place& from, const RegisterOperation& write) const;
  // Removes from `needed` the reads that the new state satisfies and the mutations that it absorbs.
  void settle(Place& place, bool after_write) const;
  // Extends the worklist until the slot's operation meets `goal`, collecting the results in
  // `next_`. A beam uses unknown mutations only as a last resort.
  void reach(Goal goal, std::uint32_t slot);
  // Tries the possible next mutations on every configuration in the worklist, including those that
  // this adds, until none is left or the budget is spent.
  void extend_worklist();
  // Generates the successors of `from` that linearize a pending write next, one for each value.
  void place_writes(const Place& from);
  // Generates the successors of `from` that linearize a pending cas of its current value next.
  void place_cas(const Place& from);
  // Generates the successors of `from` that linearize a pending append next.
  void place_appends(const Place& from);
  // Places the first to complete of several mutations that have the same effect.
  void place_one_of(const Place& from, const Slots& equal);
  // Generates the successor of `from` that linearizes the acknowledged mutation in `slot` next. It
  // is kept only if it meets the current goal, or some operation can observe it (`is_seen`).
  void place_certain(const Place& from, std::uint32_t slot, bool is_seen);
  // Generates the successor of `from` that linearizes the group's next indeterminate mutation, if
  // one may be used. It is kept only if it meets the current goal or can be observed (`is_seen`).
  void place_unknown(const Place& from, std::uint32_t group, bool is_seen);
  // Records that operation `number` leads from `from` to the configuration `place`. That goes to
  // the next frontier if it `reaches` the goal, or else to the worklist if its value `is_seen`.
  void offer(const Place& from, Place place, std::uint32_t number, bool reaches, bool is_seen);
  // Adds the configuration to `next_`. Returns false if it is dead or dominated.
  bool arrive(Place place);
  // Returns whether a mutation that the configuration can still use may produce this state.
  bool can_come_to(const Place& place, ModelState state) const;
  // Returns whether the configuration needs a read that nothing can satisfy any more.
  bool is_dead(const Place& place) const;
  // Keeps the most promising configurations: those with few needed and many usable operations.
  void cut_to_beam();

  Fidelity fidelity_;
  std::size_t beam_;
  const Foresight* foresight_;
  InFlight<Words> in_flight_;
  UnknownUses uses_;
  Trail trail_;
  std::vector<Place> current_;
  Antichain<Words> next_;
  // The configurations that the current expansion has visited, and those that it has yet to extend.
  Antichain<Words> visited_;
  std::vector<Place> worklist_;
  Goal goal_ = Goal::has_a_place;
  std::uint32_t goal_slot_ = 0;
  std::int64_t now_ = 0;
  std::vector<std::uint32_t> next_looks_;  // the ranks of the values that are read next, ascending
  Slots starving_;                         // reads in flight whose last possible writer was invoked
  std::size_t most_ = 0;                   // the peak size of current_
  std::uint64_t steps_ = 0;
  std::uint64_t step_limit_ = ~std::uint64_t{0};
  std::size_t byte_limit_ = ~std::size_t{0};
  std::stop_token stop_;
  bool is_spent_ = false;
  bool was_cut_ = false;
  bool may_use_unknown_ = true;
};

template <std::size_t Words>
[[gnu::flatten, gnu::noinline]] std::uint32_t Frontier<Words>::invoke(
    std::uint32_t number, const RegisterOperation& operation) {
  now_ = operation.invoked_at;
  steps_ += current_.size();
  if (!operation.is_certain()) {
    in_flight_.add_unknown(number, operation);
    if (foresight_ != nullptr) note_starving(operation);
    return Slots::capacity;
  }
  const std::uint32_t slot = in_flight_.add(number, operation);
  for (Place& place : current_) {
    const bool is_content = in_flight_.content_in(place.state).has(slot);
    if (operation.is_mutation()) place.usable.add(slot);
    if (!is_content) place.needed.add(slot);
  }
  if (foresight_ != nullptr) {
    if (operation.is_mutation()) {
      note_starving(operation);
    } else if (foresight_->last_maker[number] < operation.invoked_at) {
      starving_.add(slot);
    }
  }
  return slot;
}

template <std::size_t Words>
void Frontier<Words>::note_starving(const RegisterOperation& maker) {
  if (maker.is_append()) {
    in_flight_.looks().for_each([&](std::uint32_t slot) {
      const bool is_last = foresight_->last_maker[in_flight_.number(slot)] <= maker.invoked_at;
      const ModelState seen = in_flight_.operation(slot).expected;
      if (is_last && foresight_->growing->ends_with(seen, maker.desired)) starving_.add(slot);
    });
    return;
  }
  in_flight_.lookers(maker.desired).for_each([&](std::uint32_t slot) {
    if (foresight_->last_maker[in_flight_.number(slot)] <= maker.invoked_at) starving_.add(slot);
  });
}

template <std::size_t Words>
[[gnu::flatten, gnu::noinline]] bool Frontier<Words>::complete(std::uint32_t slot) {
  const RegisterOperation operation = in_flight_.operation(slot);
  now_ = operation.completed_at;
  steps_ += current_.size();
  next_.clear();
  goal_slot_ = slot;
  if (is_growing()) note_next_looks();
  for (std::size_t i = 0; i < current_.size() && !is_spent_; ++i) {
    if (!current_[i].needed.has(slot)) arrive(current_[i]);
    is_spent_ = i % 1024 == 1023 && is_over();
  }
  worklist_.clear();
  for (const Place& place : current_) {
    if (place.needed.has(slot)) worklist_.push_back(place);
  }
  reach(Goal::has_a_place, slot);
  // A cas can be usable and not needed in the relaxed search only.
  const bool may_be_both =
      operation.is_blind() || (fidelity_ == Fidelity::relaxed && operation.is_cas());
  if (may_be_both) {
    worklist_.clear();
    for (const Place& place : current_) {
      if (place.usable.has(slot) && is_worth_placing(place, operation)) worklist_.push_back(place);
    }
    reach(Goal::is_placed, slot);
  }
  if (is_spent_ || next_.size() == 0) return false;
  in_flight_.remove(slot);
  starving_.remove(slot);
  current_.clear();
  next_.drain_to(current_);
  most_ = std::max(most_, current_.size());
  if (fidelity_ == Fidelity::beam && current_.size() > beam_) cut_to_beam();
  return true;
}

template <std::size_t Words>
bool Frontier<Words>::can_be_seen(const Place& from, ModelState value) const {
  return from.needed.meets(in_flight_.lookers(value)) ||
         from.usable.meets(in_flight_.cas_from(value)) ||
         !in_flight_.unknown_cas_from(value).empty() || (is_growing() && can_grow(from, value));
}

template <std::size_t Words>
[[gnu::noinline]] bool Frontier<Words>::can_grow(const Place& from, ModelState value) const {
  if (value == RegisterOperation::lost) return false;
  if (foresight_->has_mismatches) return true;
  const auto leads_on = [&](std::uint32_t suffix) {
    return is_of_use(foresight_->growing->after(value, suffix));
  };
  bool can = false;
  (from.usable & in_flight_.appends()).for_each([&](std::uint32_t slot) {
    can = can || leads_on(in_flight_.operation(slot).desired);
  });
  for (const std::uint32_t group : in_flight_.unknown_appends()) {
    can = can || leads_on(in_flight_.group(group).desired);
  }
  return can;
}

template <std::size_t Words>
bool Frontier<Words>::is_worth_placing(const Place& from, const RegisterOperation& write) const {
  if (foresight_ == nullptr || foresight_->has_mismatches) return true;
  if (is_growing()) return write.is_append() || is_of_use(write.desired);
  return can_be_seen(from, write.desired) || foresight_->last_look[write.desired] > now_;
}

template <std::size_t Words>
void Frontier<Words>::settle(Place& place, bool after_write) const {
  place.needed = place.needed - in_flight_.content_in(place.state);
  if (after_write) place.needed = place.needed - in_flight_.blind();
}

template <std::size_t Words>
void Frontier<Words>::reach(Goal goal, std::uint32_t slot) {
  goal_ = goal;
  goal_slot_ = slot;
  visited_.clear();
  const std::size_t starts = worklist_.size();  // an expansion only appends to them
  may_use_unknown_ = fidelity_ != Fidelity::beam;
  extend_worklist();
  if (may_use_unknown_ || !in_flight_.has_unknown() || goal == Goal::is_placed) return;
  was_cut_ = true;
  if (next_.size() > 0 || is_spent_) return;
  may_use_unknown_ = true;
  visited_.clear();
  worklist_.resize(starts);
  extend_worklist();
}

template <std::size_t Words>
[[gnu::flatten, gnu::noinline]] void Frontier<Words>::extend_worklist() {
  for (std::size_t i = 0; i < worklist_.size() && !is_spent_; ++i) {
    const Place from = worklist_[i];  // the worklist grows
    place_writes(from);
    place_cas(from);
    if (is_growing()) place_appends(from);
    is_spent_ = is_spent_ || is_over();
  }
}

template <std::size_t Words>
[[gnu::flatten, gnu::noinline]] bool Frontier<Words>::arrive(Place place) {
  place.usable.remove(goal_slot_);
  return !is_dead(place) && next_.insert(place);
}

template <std::size_t Words>
[[gnu::noinline]] bool Frontier<Words>::can_come_to(const Place& place, ModelState state) const {
  if (place.usable.meets(in_flight_.makers_of(state))) return true;
  const auto is_left = [&](std::uint32_t group) {
    return uses_.count(place.uses, group) < in_flight_.group(group).numbers.size();
  };
  if (std::ranges::any_of(in_flight_.unknown_makers_of(state), is_left)) return true;
  if (!is_growing()) return false;
  const auto may_end = [&](ModelState suffix) {
    return foresight_->growing->ends_with(state, suffix);
  };
  bool can = false;
  (place.usable & in_flight_.appends()).for_each([&](std::uint32_t slot) {
    can = can || may_end(in_flight_.operation(slot).desired);
  });
  return can || std::ranges::any_of(in_flight_.unknown_appends(), [&](std::uint32_t group) {
           return is_left(group) && may_end(in_flight_.group(group).desired);
         });
}

template <std::size_t Words>
bool Frontier<Words>::is_dead(const Place& place) const {
  const Slots starving = place.needed & starving_;
  if (starving.is_empty()) return false;
  bool dead = false;
  starving.for_each([&](std::uint32_t slot) {
    const RegisterOperation& look = in_flight_.operation(slot);
    if (slot == goal_slot_ || look.kind == RegisterOperation::Kind::mismatch) return;
    dead = dead || !can_come_to(place, look.expected);
  });
  return dead;
}

template <std::size_t Words>
[[gnu::noinline]] void Frontier<Words>::cut_to_beam() {
  was_cut_ = true;
  const auto promise = [&](const Place& place) {
    return place.usable.size() - place.needed.size() - static_cast<int>(uses_.total(place.uses));
  };
  std::stable_sort(current_.begin(), current_.end(),
                   [&](const Place& a, const Place& b) { return promise(a) > promise(b); });
  current_.resize(beam_);
}

template <std::size_t Words>
std::uint32_t Frontier<Words>::best_trail() const {
  const auto best = std::min_element(
      current_.begin(), current_.end(),
      [](const Place& a, const Place& b) { return a.needed.size() < b.needed.size(); });
  return best == current_.end() ? 0 : best->trail;
}

template <std::size_t Words>
[[gnu::noinline]] void Frontier<Words>::note_next_looks() {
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
    // A certain write must be placed anyway, so it is used before an equal unknown one.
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
[[gnu::noinline]] void Frontier<Words>::place_appends(const Place& from) {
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
[[gnu::flatten, gnu::noinline]] void Frontier<Words>::place_certain(const Place& from,
                                                                    std::uint32_t slot,
                                                                    bool is_seen) {
  const RegisterOperation& operation = in_flight_.operation(slot);
  Place place = from;
  place.state = state_after(from.state, operation.kind, operation.desired);
  place.needed.remove(slot);
  if (fidelity_ != Fidelity::relaxed) place.usable.remove(slot);
  // It was absorbed, and may stay so.
  const bool is_futile = operation.is_append() && !from.needed.has(slot) &&
                         !foresight_->has_mismatches && !is_of_use(place.state);
  if (is_futile) return;
  settle(place, operation.kind == RegisterOperation::Kind::write);
  const bool reaches =
      goal_ == Goal::is_placed ? slot == goal_slot_ : !place.needed.has(goal_slot_);
  offer(from, place, in_flight_.number(slot), reaches, is_seen);
}

template <std::size_t Words>
[[gnu::flatten, gnu::noinline]] void Frontier<Words>::place_unknown(const Place& from,
                                                                    std::uint32_t group,
                                                                    bool is_seen) {
  const auto& unknown = in_flight_.group(group);
  const std::uint32_t used = uses_.count(from.uses, group);
  if (!may_use_unknown_ || used >= unknown.numbers.size()) return;
  Place place = from;
  place.state = state_after(from.state, unknown.kind, unknown.desired);
  settle(place, unknown.kind == RegisterOperation::Kind::write);
  const bool reaches = goal_ == Goal::has_a_place && !place.needed.has(goal_slot_);
  if (!reaches && !is_seen) return;
  if (fidelity_ != Fidelity::relaxed) place.uses = uses_.after_use_of(group, from.uses);
  offer(from, place, unknown.numbers[used], reaches, is_seen);
}

template <std::size_t Words>
[[gnu::flatten, gnu::noinline]] void Frontier<Words>::offer(const Place& from, Place place,
                                                            std::uint32_t number, bool reaches,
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
