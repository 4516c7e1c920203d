// The smallest part of a failing history that still fails: delta debugging (Zeller and Hildebrandt
// 2002, "Simplifying and isolating failure-inducing input", ddmin by complements) where every
// candidate is closed under observation (observation.hpp) and judged again by the search, so that
// a core is always a contradiction of the whole history.
//
// Where mutations accumulate, whole elements of a collection are left out, and else only operations
// that change nothing.
// Cost: O(n log n) searches of shrinking histories when few operations matter, O(n^2) at worst.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/interval.hpp"
#include "checkers/linearizability/observation.hpp"

namespace faultrig {

struct Core {
  std::vector<std::uint32_t> intervals;  // numbers, ascending
  // False if the budget ended first, or if some of them are of a kind that is never left out.
  bool is_minimal = true;
  std::uint64_t steps = 0;
};

class CoreShrinker {
 public:
  CoreShrinker(AnyModel& model, std::span<const Interval> intervals, SearchLimits limits)
      : model_(model),
        intervals_(intervals),
        limits_(std::move(limits)),
        sightings_(sightings_of(model, intervals)),
        graph_(sightings_, model.initial()) {}

  // Completion of the last operation of a contradiction that shows without a search of everything;
  // nothing when there is none, or none can be proved within the limits.
  std::optional<std::int64_t> obviously_stuck_at() {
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

  // `stuck_at` is what the search of all intervals found: everything invoked later is no part of
  // the contradiction, and neither is what only saw a later write. `known`, when not empty, are
  // intervals that the procedure holds to be a contradiction. Should a part turn out not to
  // contradict itself, a larger one is where shrinking begins, in the end the whole history.
  Core shrink(std::int64_t stuck_at, std::span<const std::uint32_t> known) {
    std::vector<std::uint32_t> numbers, later;
    for (std::uint32_t i = 0; i < intervals_.size(); ++i) {
      numbers.push_back(i);
      if (intervals_[i].invoked_at >= stuck_at) later.push_back(i);
    }
    if (!known.empty() && fails(known)) {
      numbers.assign(known.begin(), known.end());
    } else if (obviously_stuck_at()) {
      numbers = obvious_;
    } else if (std::vector<std::uint32_t> earlier = without(numbers, later);
               !earlier.empty() && fails(earlier)) {
      numbers = std::move(earlier);
    }
    while (shrink_once(numbers)) {
    }
    const bool was_all_tried =
        numbers.size() == 1 || std::ranges::all_of(numbers, [&](auto one) { return may_go(one); });
    return {std::move(numbers), is_minimal_ && was_all_tried, steps_};
  }

 private:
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

  // One pass of ddmin from coarse to single operations; true when it left out anything.
  bool shrink_once(std::vector<std::uint32_t>& numbers) {
    const std::size_t before = numbers.size();
    for (std::size_t chunk = (numbers.size() + 1) / 2; chunk > 0; chunk /= 2) {
      for (std::size_t at = 0; at < numbers.size();) {
        if (is_over()) return false;
        const std::size_t length = std::min(chunk, numbers.size() - at);
        const auto dropped = std::span(numbers).subspan(at, length);
        std::vector<std::uint32_t> rest;
        if (std::ranges::any_of(dropped, [&](auto number) { return may_go(number); })) {
          rest = without(numbers, dropped);
        }
        if (rest.size() < numbers.size() && !rest.empty() && fails(rest)) {
          numbers = std::move(rest);
        } else {
          at += length;
        }
      }
    }
    return numbers.size() < before && is_minimal_;
  }

  bool may_go(std::uint32_t number) const {
    const auto& command = intervals_[number].command;
    return model_.remembers_only_last_write() || model_.is_pure(command) || model_.element(command);
  }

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
    for (std::uint32_t number : numbers) {
      if (kept[number]) rest.push_back(number);
    }
    return rest;
  }

  // Where mutations accumulate: what changes nothing, and elements with all that is about them.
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

  // The caller asks only when it has more to try, so the core is then not known to be minimal.
  bool is_over() {
    const bool is_over = steps_ >= limits_.steps || limits_.stop.stop_requested();
    is_minimal_ = is_minimal_ && !is_over;
    return is_over;
  }

  bool fails(std::span<const std::uint32_t> numbers) {
    if (is_over()) return false;
    std::vector<Interval> part;
    part.reserve(numbers.size());
    for (std::uint32_t number : numbers) part.push_back(intervals_[number]);
    const Decision decision = decide(model_, part, limits_.after(steps_, most_));
    const SearchResult& result = decision.result;
    steps_ += decision.cost();
    if (!is_decision(result.end)) is_minimal_ = false;
    if (result.end != SearchEnd::impossible) return false;
    // A part that takes far longer than what it is a part of will hardly show the same.
    most_ = std::max(least_steps, 8 * result.steps);
    return true;
  }

  AnyModel& model_;
  std::span<const Interval> intervals_;
  SearchLimits limits_;
  std::vector<Sighting> sightings_;
  ObservationGraph graph_;
  static constexpr std::uint64_t least_steps = 20'000;

  std::vector<std::uint32_t> obvious_;
  std::uint64_t most_ = ~std::uint64_t{0};  // steps for one try
  std::uint64_t steps_ = 0;
  bool is_minimal_ = true;
};

}  // namespace faultrig
