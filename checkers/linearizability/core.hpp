// The smallest part of a failing history that still fails: delta debugging (Zeller and Hildebrandt
// 2002, "Simplifying and isolating failure-inducing input", ddmin by complements) where every
// candidate is closed under observation and checked again by the search, so that
// a core is always a contradiction of the whole history.
//
// Where mutations accumulate, whole elements of a collection are left out, and else only operations
// that change nothing.
// Cost: O(n log n) searches of shrinking histories when few operations matter, O(n^2) at worst.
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

// The possible writers of what somebody saw: what a part of a history must keep so that a
// contradiction in the part is one in the whole.
//
// Leaving out a write makes every read of its value look like a value from nowhere. So a part must
// be closed: with each operation that saw value v it keeps every mutation that may be the one it
// saw, that is, wrote v, was invoked before the observer completed, and was not surely overwritten
// before the observer began. Then, if the whole has a linearization, its restriction to the part is
// one of the part (the last mutation before an observer is kept, and none slips in between).
// Where surely nobody is left to have written v, the last who did is kept all the same (it is the
// start of the story of a stale read), or else the first who did so too late.
// An operation that saw "anything but" a value may have seen any mutation that was not surely
// overwritten, so it keeps them all.
// Cost: O(n log n) where most of what is seen was written shortly before; dropping needs the pairs
// of observer and possible writer.
// Implemented in observation.cpp.

// One interval, reduced to what it saw and left behind.
struct Sighting {
  std::int64_t invoked_at;
  std::int64_t completed_at;           // Operation::never when unknown
  std::optional<ModelState> observed;  // the one state in which it is possible
  bool saw_anything_but = false;       // one state; `observed` is nothing then
  std::optional<ModelState> written;   // nothing for what never changes the state
};

class ObservationGraph {
 public:
  // Sightings in order of invocation; they must outlive the graph.
  ObservationGraph(std::span<const Sighting> sightings, ModelState initial);

  // Clears `kept` of `dropped` and of everything that saw what they wrote, to the last.
  void drop(std::span<const std::uint32_t> dropped, std::vector<bool>& kept);

  // Few operations that may contradict each other by themselves: an observer whose value was
  // surely overwritten (or never written), the last writer of the value, who overwrote it, and
  // whatever those must keep. The smallest of the first few such, then the earliest; empty when
  // there is none. Ascending.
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
  // The possible writers of what the observer saw, at most `limit` of them: certain ones first,
  // then unknown ones, each the latest invoked first.
  std::vector<std::uint32_t> possible_authors(std::uint32_t observer, std::size_t limit) const;
  // Where there is no possible one: who wrote it too early or too late, or nobody.
  std::uint32_t surely_not_author(std::uint32_t observer) const;
  // Every mutation that may be the last before the observer.
  std::vector<std::uint32_t> possible_predecessors(std::uint32_t observer) const;
  std::vector<std::uint32_t> needed_by(std::uint32_t observer) const;
  std::vector<std::uint32_t> contradiction_of(std::uint32_t observer) const;
  std::vector<std::uint32_t> closure_of(std::vector<std::uint32_t> numbers) const;

  std::span<const Sighting> sightings_;
  ModelState initial_;
  // The writers of one state, in order of invocation. Unknown writers apart: nothing surely
  // overwrites them.
  struct Writers {
    std::vector<std::uint32_t> certain;
    std::vector<std::int64_t> latest_completion;  // of the certain ones up to this
    std::vector<std::uint32_t> unknown;
  };
  std::vector<std::uint32_t> all_writers_of(ModelState state) const;

  std::vector<Writers> writers_of_;  // by state
  // The operations that need each writer kept. It can be large, so it is made on first use.
  std::vector<std::vector<std::uint32_t>> dependents_;
  std::vector<Latest> latest_;
  std::vector<Latest> latest_blind_;  // the same of mutations that saw nothing: a shorter story
};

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
        register_(as_register(model, intervals)),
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
    // A part that takes far longer than what it is a part of will hardly show the same.
    most_ = std::max(min_steps, 8 * result.steps);
    return true;
  }

  AnyModel& model_;
  std::span<const Interval> intervals_;
  SearchLimits limits_;
  std::optional<std::vector<RegisterOperation>>
      register_;  // the intervals, if they are a register's
  std::vector<Sighting> sightings_;
  ObservationGraph graph_;
  static constexpr std::uint64_t min_steps = 20'000;

  std::vector<std::uint32_t> obvious_;
  std::set<std::vector<std::uint32_t>> passed_;  // parts in which no contradiction was found
  std::uint64_t most_ = ~std::uint64_t{0};       // steps for one try
  std::uint64_t steps_ = 0;
  bool is_minimal_ = true;
};

}  // namespace faultrig
