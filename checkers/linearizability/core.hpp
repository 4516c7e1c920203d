// Shrinks a non-linearizable history to a minimal counterexample, its core. This is delta debugging
// (Zeller and Hildebrandt 2002, "Simplifying and isolating failure-inducing input", ddmin by
// complements). Every candidate is closed under observation (observation.hpp) and checked again, so
// a core always proves that the whole history is invalid.
//
// If mutations accumulate, it drops only pure operations and whole elements of a collection. Cost:
// O(n log n) searches of shrinking histories if few operations matter, O(n^2) at worst.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/observation.hpp"
#include "checkers/linearizability/search_result.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

// A shrunken counterexample.
struct Core {
  std::vector<std::uint32_t> intervals;  // indices, ascending
  // False if the budget ran out, or if the core has operations of a kind that cannot be dropped.
  bool is_minimal = true;
  std::uint64_t steps = 0;
};

class CoreShrinker {
 public:
  CoreShrinker(AnyModel& model, std::span<const Interval> intervals, SearchLimits limits)
      : model_(model),
        intervals_(intervals),
        limits_(std::move(limits)),
        register_(as_register(model, intervals)),
        sightings_(sightings_of(model, intervals)),
        graph_(sightings_, model.initial()) {}

  // Looks for a violation that needs no full search, such as a stale read, and returns when its
  // last operation completed. Returns nullopt if it cannot prove one within the limits.
  std::optional<std::int64_t> find_obvious_violation() {
    if (!model_.remembers_only_last_write()) return std::nullopt;
    obvious_ = graph_.obvious_contradiction();
    if (obvious_.empty() || !fails(obvious_)) {
      obvious_.clear();
      return std::nullopt;
    }
    std::int64_t last = 0;
    for (std::uint32_t number : obvious_) {
      if (intervals_[number].is_certain()) last = std::max(last, intervals_[number].completed_at);
    }
    return last;
  }

  std::uint64_t steps() const { return steps_; }

  // Returns the core. `stuck_at` comes from the search of the whole history: operations invoked
  // later, and those that observed them, are not part of the violation. `known`, if not empty, is a
  // counterexample that the deciding algorithm proposed. If these hints turn out not to fail,
  // shrinking starts from a larger set, and at worst from the whole history.
  Core shrink(std::int64_t stuck_at, std::span<const std::uint32_t> known) {
    std::vector<std::uint32_t> numbers, later;
    for (std::uint32_t i = 0; i < intervals_.size(); ++i) {
      numbers.push_back(i);
      if (intervals_[i].invoked_at >= stuck_at) later.push_back(i);
    }
    if (!known.empty() && fails(known)) {
      numbers.assign(known.begin(), known.end());
    } else if (find_obvious_violation()) {
      numbers = obvious_;
    } else if (std::vector<std::uint32_t> earlier = without(numbers, later);
               !earlier.empty() && fails(earlier)) {
      numbers = std::move(earlier);
    }
    while (shrink_once(numbers)) {
    }
    const bool was_all_tried = numbers.size() == 1 || std::ranges::all_of(numbers, [&](auto one) {
                                 return can_drop(one);
                               });
    return {std::move(numbers), is_minimal_ && was_all_tried, steps_};
  }

 private:
  // Returns for each operation its times, and the states that it read and wrote.
  static std::vector<Sighting> sightings_of(const AnyModel& model,
                                            std::span<const Interval> intervals) {
    std::vector<Sighting> sightings;
    for (const Interval& interval : intervals) {
      const bool changes = !model.is_pure(interval.command);
      sightings.push_back({interval.invoked_at, interval.completed_at,
                           model.observed(interval.command),
                           model.excluded(interval.command).has_value(),
                           changes ? model.written(interval.command) : std::nullopt});
    }
    return sightings;
  }

  // Runs one pass of ddmin, from large chunks to single operations. Returns whether another pass is
  // worthwhile.
  bool shrink_once(std::vector<std::uint32_t>& numbers) {
    const std::size_t before = numbers.size();
    for (std::size_t chunk = (numbers.size() + 1) / 2; chunk > 0; chunk /= 2) {
      for (std::size_t at = 0; at < numbers.size();) {
        if (is_over()) return false;
        const std::size_t length = std::min(chunk, numbers.size() - at);
        const auto dropped = std::span(numbers).subspan(at, length);
        std::vector<std::uint32_t> rest;
        if (std::ranges::any_of(dropped, [&](auto number) { return can_drop(number); })) {
          rest = without(numbers, dropped);
        }
        if (rest.size() < numbers.size() && !rest.empty() && fails_if_new(rest)) {
          numbers = std::move(rest);
        } else {
          at += length;
        }
      }
    }
    return numbers.size() < before && is_minimal_;
  }

  // Returns whether shrinking may remove this operation: the model is a register, or the operation
  // is read-only or concerns one element of a collection.
  bool can_drop(std::uint32_t number) const {
    const auto& command = intervals_[number].command;
    return model_.remembers_only_last_write() || model_.is_pure(command) || model_.element(command);
  }

  // Returns `numbers` without the droppable ones of `dropped` and whatever depends on them.
  std::vector<std::uint32_t> without(const std::vector<std::uint32_t>& numbers,
                                     std::span<const std::uint32_t> dropped) {
    std::vector<bool> kept(intervals_.size(), false);
    for (std::uint32_t number : numbers) kept[number] = true;
    if (model_.remembers_only_last_write()) {
      graph_.drop(dropped, kept);
    } else {
      drop_elements(dropped, kept);
    }
    std::vector<std::uint32_t> rest;
    rest.reserve(numbers.size());
    for (std::uint32_t number : numbers) {
      if (kept[number]) rest.push_back(number);
    }
    return rest;
  }

  // Drops pure operations singly, and a mutation together with all operations on its element.
  void drop_elements(std::span<const std::uint32_t> dropped, std::vector<bool>& kept) {
    std::vector<std::uint32_t> elements;
    for (std::uint32_t number : dropped) {
      const auto& command = intervals_[number].command;
      if (model_.is_pure(command)) {
        kept[number] = false;
      } else if (const auto element = model_.element(command)) {
        elements.push_back(*element);
      }
    }
    if (elements.empty()) return;
    std::sort(elements.begin(), elements.end());
    for (std::uint32_t i = 0; i < intervals_.size(); ++i) {
      const auto element = kept[i] ? model_.element(intervals_[i].command) : std::nullopt;
      if (element && std::binary_search(elements.begin(), elements.end(), *element)) {
        kept[i] = false;
      }
    }
  }

  // Returns whether the budget is spent. Callers still have candidates to try, so the core is then
  // marked as not minimal.
  bool is_over() {
    const bool is_over = steps_ >= limits_.steps || limits_.stop.stop_requested();
    is_minimal_ = is_minimal_ && !is_over;
    return is_over;
  }

  // Returns whether these intervals are proved not linearizable. Small subsets that did not fail
  // are cached, since shrinking often repeats them.
  bool fails_if_new(const std::vector<std::uint32_t>& numbers) {
    constexpr std::size_t longest_remembered = 256;
    if (numbers.size() > longest_remembered) return fails(numbers);
    if (passed_.contains(numbers)) return false;
    if (!fails(numbers)) {
      passed_.insert(numbers);
      return false;
    }
    passed_.clear();  // all further parts are smaller than most of these
    return true;
  }

  // Returns copies of the items at the indices `numbers`.
  template <typename Item>
  static std::vector<Item> selected(std::span<const Item> all,
                                    std::span<const std::uint32_t> numbers) {
    std::vector<Item> part;
    part.reserve(numbers.size());
    for (const std::uint32_t number : numbers) part.push_back(all[number]);
    return part;
  }

  // Checks whether the operations at the indices `numbers` are linearizable by themselves.
  Decision decide_part(std::span<const std::uint32_t> numbers, const SearchLimits& limits) {
    if (register_) {
      auto decision = decide_register(selected<RegisterOperation>(*register_, numbers),
                                      model_.initial(), limits, Wanted::verdict);
      if (decision) return *std::move(decision);
    }
    return decide(model_, selected(intervals_, numbers), limits);
  }

  // Returns whether these intervals are proved not linearizable; false if the budget runs out.
  bool fails(std::span<const std::uint32_t> numbers) {
    if (is_over()) return false;
    const Decision decision = decide_part(numbers, limits_.after(steps_, max_steps_));
    const SearchResult& result = decision.result;
    steps_ += decision.cost();
    if (!is_decision(result.end)) is_minimal_ = false;
    if (result.end != SearchEnd::impossible) return false;
    // A subset that takes far longer to decide than this one is unlikely to show the violation.
    max_steps_ = std::max(min_steps, 8 * result.steps);
    return true;
  }

  AnyModel& model_;
  std::span<const Interval> intervals_;
  SearchLimits limits_;
  // The intervals as register operations, if the model is a register.
  std::optional<std::vector<RegisterOperation>> register_;
  std::vector<Sighting> sightings_;
  ObservationGraph graph_;
  static constexpr std::uint64_t min_steps = 20'000;

  std::vector<std::uint32_t> obvious_;
  std::set<std::vector<std::uint32_t>> passed_;  // parts in which no contradiction was found
  std::uint64_t max_steps_ = ~std::uint64_t{0};  // the step limit for one candidate
  std::uint64_t steps_ = 0;
  bool is_minimal_ = true;
};

}  // namespace faultrig
