#include "checkers/linearizability/search_in_turns.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/linearizability/order_repair.hpp"
#include "checkers/linearizability/read_to_read.hpp"
#include "checkers/linearizability/search.hpp"
#include "checkers/linearizability/search_pruning.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {
namespace {

// Steps of the general search in its first turn, and what the other is ahead from then on.
constexpr std::uint64_t min_first_turn = 5'000;
constexpr std::uint64_t first_turn_an_operation = 10;
constexpr std::uint64_t head_start_an_operation = 200;

class Turns {
 public:
  Turns(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits)
      : limits_(limits),
        operations_(intervals.size()),
        search_(model, intervals,
                limits.after(0, min_first_turn + first_turn_an_operation * operations_)),
        general_(search_.run()) {}

  bool lacks_only_a_turn() const {
    return general_.end == SearchEnd::steps_spent && general_.steps + other_steps_ <= limits_.steps;
  }

  // Until the other has decided, or is of no more use. It gets so many `quarters` of the steps that
  // the general search has taken.
  template <typename Other>
  std::optional<Decision> with(Other other, std::string_view name, std::uint64_t quarters) {
    while (lacks_only_a_turn()) {
      const std::uint64_t share =
          head_start_an_operation * operations_ + general_.steps / 4 * quarters;
      std::optional<SearchResult> found = other.run(beside(general_.steps, general_.bytes, share));
      other_steps_ = other.steps();
      if (!found || found->end == SearchEnd::memory_spent) break;
      if (is_decision(found->end)) {
        found->steps += general_.steps;
        found->configurations += general_.configurations;
        found->bytes += general_.bytes;
        return Decision{std::move(*found), std::string(name), {}};
      }
      general_ = search_.resume(beside(other_steps_, found->bytes, 2 * general_.steps));
    }
    return std::nullopt;
  }

  // The general search with all that is left.
  Decision alone() {
    const SearchLimits left = limits_.after(other_steps_);
    const bool has_room = general_.steps <= left.steps && general_.bytes <= left.bytes;
    if (!is_decision(general_.end) && general_.end != SearchEnd::stopped && has_room) {
      general_ = search_.resume(left);
    }
    general_.steps += other_steps_;
    return {std::move(general_), std::string(Decision::general_search), {}};
  }

 private:
  // For one of the two, where the other has taken these steps and bytes.
  SearchLimits beside(std::uint64_t steps, std::size_t bytes, std::uint64_t max_steps) const {
    SearchLimits limits = limits_.after(steps, max_steps);
    limits.bytes -= std::min(limits.bytes, bytes);
    return limits;
  }

  SearchLimits limits_;
  std::uint64_t operations_;
  Search search_;
  SearchResult general_;
  std::uint64_t other_steps_ = 0;
};

Decision search_one_sum(AnyModel& model, std::span<const Interval> intervals,
                        const SearchLimits& limits) {
  const auto search = [&](const SearchLimits& within, PendingWindow pending_window) {
    return Search(model, intervals, within, pending_window).run();
  };
  return {search_short_window_first(intervals, limits, search),
          std::string(Decision::general_search),
          {}};
}

}  // namespace

Decision search_in_turns(AnyModel& model, std::span<const Interval> intervals,
                         const SearchLimits& limits) {
  const ObjectParts parts = model.parts();
  if (parts.are_sums && parts.initial.size() == 1) return search_one_sum(model, intervals, limits);
  Turns turns(model, intervals, limits);
  if (!turns.lacks_only_a_turn()) return turns.alone();
  std::optional<Decision> decision;
  if (auto weights = sum_weights(model, intervals)) {
    decision = turns.with(ReadToReadSearch(model, intervals, std::move(*weights)),
                          "search from read to read", 32);
  } else if (!parts.are_sums && parts.initial.size() >= 2) {
    // A repair ends soon or never, and only the search can convict.
    decision = turns.with(OrderRepair(model, intervals), Decision::repair, 1);
  }
  return decision ? std::move(*decision) : turns.alone();
}

}  // namespace faultrig
