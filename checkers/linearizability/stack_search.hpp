// Decides the linearizability of a stack with repeated values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "checkers/linearizability/configuration_store.hpp"
#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/layout.hpp"
#include "checkers/linearizability/search_result.hpp"
#include "checkers/linearizability/stack_history.hpp"

namespace faultrig {

// Decides a stack with repeated values: hasty rounds of stack_search.hpp, each with a share of the
// steps, then the exact search with the rest. Only that one can find that there is no order.

// The model must be a stack.
Decision decide_stack(const AnyModel& model, std::span<const Interval> intervals,
                      const SearchLimits& limits);

// A stack with repeated values, searched so that contents share their lower parts.
//
// Two orders of concurrent pushes are two contents until the elements leave, however little lies
// below matters until then. So a configuration knows the top alone: which push put it there, and
// when. What lies below are links to the configurations from which that push came; whoever pops the
// top goes on from each of them, and a link that is found later gets all pops that were found
// before. Parsers know this as a graph-structured stack. (Lee and Mathur, "Fixed parameter
// tractable linearizability monitoring", arXiv 2509.05586, for stacks as a question about a
// language.)
//
// Only some orders need be tried. They use the fewest operations of unknown outcome. Among those,
// they have the least sum of the positions of sightings of emptiness and of pops that take what a
// certain push or nobody pushed. Among those, what may wait does, and equal operations stand by
// their ends. Each rule holds for such an order, since one that breaks it can be changed into a
// better one.
// - Who saw emptiness comes as soon as the stack is empty.
// - Of equal operations that may come next the first to end does.
// - A pop p that may take the top x does so at once, if every pop of that value that ends earlier
//   has begun, and no push of it is left that begins before p ends. For then p takes x or what lies
//   below. In the latter case another pop takes x before, and the two change places, since p ends
//   first. What was done on top of x until then can as well be done without it. If p takes an
//   unknown push instead, that one can feed the pop which takes x.
//   (Where such a push is left p may have to wait for it: that one may lie on what others need.)
// - What is pushed on x and popped again stands before the push of x, unless something of it began
//   when that push had ended.
// - A push of unknown outcome comes right before the pop that takes its value, and both wait until
//   that pop is the first to end. It is left out where none takes it.
// - A pop of unknown outcome comes right before a pop, or a sighting, that needs the element gone.
//
// In the first rounds every such pop takes the top at once, whatever is left. That leads through
// most histories that have an order, and proves nothing where it finds none. These rounds also
// count what unknown pops took of each value, and go by stack_history.hpp.
//
// Cost: exponential in the number of operations that overlap, at worst; linear in the length.

struct StackSearchRound {
  bool is_quick = false;
  std::int32_t percent_for_unknown = 100;  // how dear operations of unknown outcome are
  // Scores, as in configuration_store.hpp:
  std::int32_t for_the_last = 0;  // cost of the last one of a kind that is left; of n, an nth of it
  std::int32_t for_progress = Surprise::bit / 8;  // gain by each completion that is got past
};

class StackSearch {
 public:
  // The model must be a stack. Keeps references to both; results speak of the intervals' numbers.
  StackSearch(const AnyModel& model, std::span<const Interval> intervals,
              const SearchLimits& limits, const StackSearchRound& round);

  SearchResult run();

 private:
  using Kind = StackHistory::Kind;
  static constexpr std::uint32_t none = SlotLayout::none;
  static constexpr std::uint32_t ground = 0;  // the element below all: the stack is empty

  // An element on top, by the configuration that its push led to.
  struct Element {
    std::uint32_t value;
    std::int64_t pushed_until;  // when its push ended
    std::int32_t score;         // with which it was pushed first
    std::uint32_t first_link = none;
    std::uint32_t last_link = none;
    std::uint32_t last_exit = none;
  };
  struct Link {
    std::uint32_t below;  // element
    std::uint32_t from;   // configuration; none for what was there at first
    std::uint32_t push;   // interval
    std::int32_t score;   // after the push
    std::uint32_t next = none;
  };
  // A pop of an element.
  struct Exit {
    std::uint32_t from;  // configuration
    std::uint32_t pop;   // a certain operation; none for an unknown one
    std::uint32_t previous;
  };
  // How a configuration was reached since its top was pushed: from `parent`, by a push and all that
  // led from there to `through`, and by intervals in placed_. Without a parent: by its own push.
  struct Way {
    std::uint32_t parent = none;
    std::uint32_t push = none;
    std::uint32_t through = none;
    std::uint32_t placed_end = 0;
    std::int32_t score = 0;
  };

  const Interval& certain(std::uint32_t number) const {
    return intervals_[history_.certain[number]];
  }
  std::int64_t deadline() const { return certain(cursor_.due()).completed_at; }
  std::uint32_t top() const { return static_cast<std::uint32_t>(words_[0]); }
  void set_top(std::uint32_t element) { words_[0] = ((cursor_.at() + 1) << 32) | element; }
  std::uint32_t top_of(std::uint32_t configuration) const {
    return static_cast<std::uint32_t>(*seen_.at(configuration));
  }
  // The certain operation in this slot if it may come next, or none.
  std::uint32_t open_in(std::uint32_t slot) const {
    const std::uint32_t number = cursor_.left_in(slot, words_.data() + 1);
    return number == none || certain(number).invoked_at > deadline() ? none : number;
  }
  // The next unknown operation of a group if it may come next, or none.
  std::uint32_t open_of(std::uint32_t group) const;
  std::int32_t cost_of_next(std::uint32_t group) const;
  std::optional<std::int32_t> cost_of_taking(std::uint32_t value) const;
  std::int32_t cost_of_pushing(std::uint32_t value) const;
  std::optional<std::int64_t> left_over(std::uint32_t value) const;
  std::size_t counter_of_taken(std::uint32_t value) const {
    return history_.unknown.size() + value;
  }
  std::int64_t count(std::size_t counter) const {
    return static_cast<std::int64_t>(counters_.get(words_.data() + counter_words_, counter));
  }
  std::uint64_t* counters() { return words_.data() + counter_words_; }
  // Whether an unknown pop came last.
  bool is_popping() const { return count(counters_.fields.size() - 1) != 0; }
  std::uint32_t& first_like(std::uint32_t number) {
    const StackHistory::Action& action = history_.actions[number];
    return first_to_end_[2 * action.value + (action.kind == Kind::pop ? 1 : 0)];
  }

  void fill(std::span<const std::uint32_t> initial);
  void go_to(std::uint32_t configuration);
  void place(std::uint32_t number);
  void place_emptiness();
  bool is_leading_on();
  void enter(Way way);
  void find_open();
  std::uint32_t pop_of_top() const;
  bool is_due_at_once(std::uint32_t pop) const;

  void push(std::uint32_t from, std::uint32_t number);
  std::uint32_t element_of(std::uint32_t push, bool& is_new);
  void pop(std::uint32_t from, std::uint32_t number);
  void leave(const Exit& exit, std::uint32_t link);
  void pop_unknown_push(std::uint32_t from, std::uint32_t number);
  void expand(std::uint32_t configuration);

  std::vector<std::uint32_t> order_of(std::uint32_t configuration) const;
  std::size_t bytes() const;
  SearchResult finish(SearchEnd end);

  std::span<const Interval> intervals_;
  SearchLimits limits_;
  StackSearchRound round_;
  StackHistory history_;
  std::optional<StackBalance> balance_;
  Surprise surprise_;
  std::int32_t unknown_cost_;
  SlotLayout layout_;
  PackedCounters counters_;  // see StackHistory::largest_counters; the last is is_popping()
  std::size_t counter_words_;

  std::vector<std::uint64_t> words_;  // the configuration: frontier and top, slots, counters
  SlotCursor cursor_;
  std::int32_t score_ = 0;
  std::int32_t choice_ = 0;  // what it costs to place something that is not due yet

  ConfigurationStore seen_;
  std::vector<Way> ways_;      // to each
  ConfigurationStore pushes_;  // that made an element: like configurations, with the push as top
  ConfigurationStore pairs_;   // of an element and one below
  std::uint32_t first_pushed_ = 1;
  std::vector<Element> elements_;
  std::vector<Link> links_;
  std::vector<Exit> exits_;
  std::vector<std::uint32_t> placed_;   // numbers of intervals, way after way
  std::vector<std::uint64_t> waiting_;  // a heap of configurations to expand: score, number
  std::uint32_t last_ = none;           // the configuration with everything placed
  std::uint32_t furthest_ = 0;
  std::size_t furthest_frontier_ = 0;

  std::vector<std::uint32_t> first_to_end_;  // by kind and value, of those that may come next
  std::vector<std::uint32_t> open_;          // the first to end of each
  std::uint64_t steps_ = 0;
};

}  // namespace faultrig
