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
#include "checkers/linearizability/search_result.hpp"
#include "checkers/models/model.hpp"

namespace faultrig {

// Which writes each read may have observed. A subset of a history must keep those writes, or a
// violation in the subset would say nothing about the whole.
//
// Dropping a write makes every read of its value look like a value from nowhere. So a subset must
// be closed: along with an operation that saw v, it keeps every mutation that wrote v, was invoked
// before the observer completed, and was not certainly overwritten before the observer began. A
// linearization of the whole history, restricted to the subset, is then a linearization of the
// subset: the last mutation before each observer is kept, and none comes in between.
//
// If v has no such writer, the last earlier one is kept anyway, to explain the stale read, or else
// the first one that came too late. A cas mismatch may have seen any mutation that was not
// certainly overwritten, so it keeps them all.
//
// Cost: O(n log n) if most observed values were written shortly before. Dropping operations needs
// all pairs of an observer and a possible writer.
// An operation, reduced to its interval and the states that it read and wrote.
struct Sighting {
  std::int64_t invoked_at;
  std::int64_t completed_at;           // Operation::never when unknown
  std::optional<ModelState> observed;  // the one state in which it is possible
  bool saw_anything_but = false;       // true for a cas mismatch; `observed` is then empty
  std::optional<ModelState> written;   // empty if it never changes the state
};

class ObservationGraph {
 public:
  // `sightings` must be in order of invocation, and must outlive the graph.
  ObservationGraph(std::span<const Sighting> sightings, ModelState initial);

  // Clears the flags in `kept` for the operations in `dropped` and, transitively, for every
  // operation that may have observed them.
  void drop(std::span<const std::uint32_t> dropped, std::vector<bool>& kept);

  // Returns the indices of a few operations that probably contradict each other, in ascending
  // order: an observer whose value was certainly overwritten or never written, the value's last
  // writer, the overwriter, and their closure. Among the first few such sets it picks the smallest,
  // then the earliest. The result is empty if there is none.
  std::vector<std::uint32_t> obvious_contradiction() const;

 private:
  // A mutation that surely happened between the writers of a value and an observer of it.
  struct Overwriter {
    std::uint32_t number;
    std::int64_t invoked_at;
  };
  // Among the certain mutations in order of completion: the latest invoked so far, and the latest
  // invoked that wrote another value than that one.
  struct Latest {
    std::int64_t completed_at;
    std::uint32_t first;
    std::uint32_t other;
  };
  std::vector<Latest> latest_of(std::vector<std::uint32_t> mutations) const;
  std::optional<Overwriter> overwriter_of(std::uint32_t observer,
                                          const std::vector<Latest>& latest) const;
  // Returns at most `limit` possible writers of what the observer saw: the certain ones and then
  // the unknown ones, each with the latest invocation first.
  std::vector<std::uint32_t> possible_authors(std::uint32_t observer, std::size_t limit) const;
  // For an observer without a possible writer, returns one that was too early or too late, if any.
  std::uint32_t surely_not_author(std::uint32_t observer) const;
  // Returns every mutation that may be the last before the observer.
  std::vector<std::uint32_t> possible_predecessors(std::uint32_t observer) const;
  std::vector<std::uint32_t> needed_by(std::uint32_t observer) const;
  std::vector<std::uint32_t> contradiction_of(std::uint32_t observer) const;
  std::vector<std::uint32_t> closure_of(std::vector<std::uint32_t> numbers) const;

  std::span<const Sighting> sightings_;
  ModelState initial_;
  // The writers of one state, in order of invocation. Unknown writers are kept apart, since they
  // are never certainly overwritten.
  struct Writers {
    std::vector<std::uint32_t> certain;
    std::vector<std::int64_t> latest_completion;  // the running maximum over `certain`
    std::vector<std::uint32_t> unknown;
  };
  std::vector<std::uint32_t> all_writers_of(ModelState state) const;

  std::vector<Writers> writers_of_;  // by state
  // The operations that need each writer kept. It can be large, so it is made on first use.
  std::vector<std::vector<std::uint32_t>> dependents_;
  std::vector<Latest> latest_;
  std::vector<Latest> latest_blind_;  // the same for blind writes, which are easier to explain
};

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
        if (std::ranges::any_of(dropped, [&](auto number) { return may_go(number); })) {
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

  // Different chunks often leave the same part, and each pass repeats parts of the one before.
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

  template <typename Item>
  static std::vector<Item> selected(std::span<const Item> all,
                                    std::span<const std::uint32_t> numbers) {
    std::vector<Item> part;
    part.reserve(numbers.size());
    for (const std::uint32_t number : numbers) part.push_back(all[number]);
    return part;
  }

  Decision decide_part(std::span<const std::uint32_t> numbers, const SearchLimits& limits) {
    if (register_) {
      auto decision = decide_register(selected<RegisterOperation>(*register_, numbers),
                                      model_.initial(), limits, Wanted::verdict);
      if (decision) return *std::move(decision);
    }
    return decide(model_, selected(intervals_, numbers), limits);
  }

  bool fails(std::span<const std::uint32_t> numbers) {
    if (is_over()) return false;
    const Decision decision = decide_part(numbers, limits_.after(steps_, most_));
    const SearchResult& result = decision.result;
    steps_ += decision.cost();
    if (!is_decision(result.end)) is_minimal_ = false;
    if (result.end != SearchEnd::impossible) return false;
    // A subset that takes far longer to decide than this one is unlikely to show the violation.
    most_ = std::max(min_steps, 8 * result.steps);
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
  std::uint64_t most_ = ~std::uint64_t{0};       // the step limit for one candidate
  std::uint64_t steps_ = 0;
  bool is_minimal_ = true;
};

}  // namespace faultrig
