// Decides the linearizability of a stack with repeated values.
//
// Each order of concurrent pushes is a different state until the elements leave, although what lies
// below the top hardly matters until then. So a configuration records only the top: which push put
// it there, and when. Below it are links to the configurations from which that push was made. A pop
// continues from each of them, and a link that is found later replays all pops found before.
// Parsers call this a graph-structured stack. (Lee and Mathur, "Fixed parameter tractable
// linearizability monitoring", arXiv 2509.05586, treat stacks as a question about a language.)
//
// Only canonical orders need to be tried. They use the fewest unknown operations. Among those, they
// minimize the sum of the positions of empty pops and of pops that take an initial value or a
// certain push. Among those, whatever can wait does, and equal operations are sorted by completion.
// These rules hold for such an order, since one that breaks a rule can be improved:
// - An empty pop comes as soon as the stack is empty.
// - Among equal operations that may come next, the first to end does.
// - A pop p that may take the top x does so at once, if every pop of that value that ends earlier
//   has begun, and no remaining push of it begins before p ends. For then p takes x or something
//   below. In the latter case another pop takes x first, and the two can swap, since p ends first.
//   What was done on top of x until then can also be done without it. If p takes an unknown push
//   instead, that push can feed the pop that takes x. (If such a push does remain, p may have to
//   wait for it, since it may cover elements that other pops need.)
// - What is pushed on x and popped again comes before the push of x, unless one of those operations
//   began after that push had ended.
// - An unknown push comes just before the pop that takes its value, and both wait until that pop is
//   the first to end. It is left out if no pop takes it.
// - An unknown pop comes just before a pop, empty or not, that needs the element gone.
//
// In the quick rounds, a pop takes the top at once regardless of the remaining pushes. That gets
// through most linearizable histories, but proves nothing if it fails. These rounds also count what
// unknown pops took of each value, and apply the bounds of stack_history.hpp.
//
// Cost: linear in the length, and at worst exponential in the number of overlapping operations.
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
#include "checkers/linearizability/search_score.hpp"
#include "checkers/linearizability/stack_history.hpp"

namespace faultrig {

// Decides a stack by running quick rounds, each with a share of the steps, and then the exact
// search with the rest. Only the exact search can prove a violation. The model must be a stack.
Decision decide_stack(const AnyModel& model, std::span<const Interval> intervals,
                      const SearchLimits& limits);

// The settings of one round of the search. Scores are in the units of search_score.hpp.
struct StackSearchRound {
  bool is_quick = false;  // whether it takes shortcuts that may miss a linearization
  std::int32_t unknown_penalty_percent = 100;  // scales the penalty for using an unknown operation
  // The extra penalty for using the last available unknown operation of a group. If n are
  // available, it is divided by n.
  std::int32_t scarcity_penalty = 0;
  std::int32_t progress_reward = SearchScore::bit / 8;  // the reward for each completion passed
};

// One round of the search.
class StackSearch {
 public:
  // The model must be a stack. Keeps a reference to the intervals; results refer to them by index.
  StackSearch(const AnyModel& model, std::span<const Interval> intervals,
              const SearchLimits& limits, const StackSearchRound& round);

  SearchResult run();

 private:
  using Kind = StackHistory::Kind;
  static constexpr std::uint32_t none = SlotLayout::none;
  static constexpr std::uint32_t bottom = 0;  // the sentinel that is on top of an empty stack

  // A stack element, identified by the configuration that its push led to.
  struct Element {
    std::uint32_t value;
    std::int64_t pushed_until;  // when its push ended
    std::int32_t score;         // the score when it was first pushed
    std::uint32_t first_link = none;
    std::uint32_t last_link = none;
    std::uint32_t last_exit = none;
  };
  // An edge from an element to one that may lie directly below it.
  struct Link {
    std::uint32_t below;  // element
    std::uint32_t from;   // the configuration before the push; `none` for an initial element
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
  // How a configuration was reached since its top was pushed: from `parent`, by `push`, then the
  // path to `through`, and then its intervals in placed_. Without a parent, it was reached directly
  // by the push of its top.
  struct Way {
    std::uint32_t parent = none;
    std::uint32_t push = none;
    std::uint32_t through = none;
    std::uint32_t placed_end = 0;
    std::int32_t score = 0;
  };

  // Returns the operation with this index among those that completed with ok.
  const Interval& certain(std::uint32_t number) const {
    return intervals_[history_.certain[number]];
  }
  // Returns the earliest completion of an unplaced operation.
  std::int64_t deadline() const { return certain(cursor_.due()).completed_at; }
  // Returns the index in `elements_` of the current top of the stack; `bottom` if it is empty.
  std::uint32_t top() const { return static_cast<std::uint32_t>(words_[0]); }
  // Stores the top element, together with the cursor's position, in the current configuration.
  void set_top(std::uint32_t element) { words_[0] = ((cursor_.at() + 1) << 32) | element; }
  std::uint32_t top_of(std::uint32_t configuration) const {
    return static_cast<std::uint32_t>(*seen_.at(configuration));
  }
  // Returns the certain operation in this slot if it may come next, or `none`.
  std::uint32_t open_in(std::uint32_t slot) const {
    const std::uint32_t number = cursor_.unplaced_in(slot, words_.data() + 1);
    return number == none || certain(number).invoked_at > deadline() ? none : number;
  }
  // Returns the next unknown operation of a group if it may come next, or `none`.
  std::uint32_t open_of(std::uint32_t group) const;
  // Returns the penalty for using the group's next unknown operation, which must be available.
  std::int32_t cost_of_next(std::uint32_t group) const;
  // Returns the penalty for an unknown pop of the value; nullopt if certain pops need every copy.
  std::optional<std::int32_t> cost_of_taking(std::uint32_t value) const;
  // Returns the penalty for an unknown push of the value.
  std::int32_t cost_of_pushing(std::uint32_t value) const;
  // Returns StackBalance::surplus, adjusted for the unknown pushes and pops used so far.
  std::optional<std::int64_t> left_over(std::uint32_t value) const;
  // Returns the index of the counter of unknown pops that took this value.
  std::size_t counter_of_taken(std::uint32_t value) const {
    return history_.unknown.size() + value;
  }
  // Returns the value of one of the current configuration's counters of indeterminate operations.
  std::int64_t count(std::size_t counter) const {
    return static_cast<std::int64_t>(counters_.get(words_.data() + counter_words_, counter));
  }
  std::uint64_t* counters() { return words_.data() + counter_words_; }
  // Returns whether the last operation placed was an unknown pop.
  bool is_popping() const { return count(counters_.fields.size() - 1) != 0; }
  // Returns the entry that names the first to complete among the candidates with this operation's
  // kind (push or pop) and value.
  std::uint32_t& first_like(std::uint32_t number) {
    const StackHistory::Action& action = history_.actions[number];
    return first_to_end_[2 * action.value + (action.kind == Kind::pop ? 1 : 0)];
  }

  // Creates the elements for the bottom sentinel and the initial contents.
  void fill(std::span<const std::uint32_t> initial);
  // Restores a saved configuration and its score as the current ones.
  void go_to(std::uint32_t configuration);
  // Updates the cursor and score for a certain operation, but neither the stack nor `placed_`.
  void place(std::uint32_t number);
  // Appends to the linearization every pop that found the stack empty and may come next. The stack
  // must be empty.
  void place_empty_pops();
  // Returns whether a pop that may come next can take the top element: an indeterminate pop, or one
  // that returned its value.
  bool can_pop_top();
  // Places any possible empty pops, and queues the configuration unless it is visited or a dead
  // end.
  void enter(Way way);
  // Fills `open_` with each value's first push and first pop to end, among those that may come
  // next.
  void find_open();
  // Returns the pop in `open_` that returned the top value, or `none`.
  std::uint32_t pop_of_top() const;
  // Returns whether the pop may take the top without any alternative being tried.
  bool is_due_at_once(std::uint32_t pop) const;

  // Continues configuration `from` with a certain push, replaying the known pops of its element.
  void push(std::uint32_t from, std::uint32_t number);
  // Finds or creates the element for the push just placed. It overwrites the configuration's top.
  std::uint32_t element_of(std::uint32_t push, bool& is_new);
  // Pops the top of configuration `from` along each of its links; `none` means an unknown pop.
  void pop(std::uint32_t from, std::uint32_t number);
  // Applies the pop `exit`, and queues the configuration whose top is the link's lower element.
  void leave(const Exit& exit, std::uint32_t link);
  // Queues the successor of `from` in which the pop `number` takes its value from an indeterminate
  // push just before it. Does nothing unless there is such a push and the pop is next to complete.
  void pop_unknown_push(std::uint32_t from, std::uint32_t number);
  // Queues the configuration's successors, by trying the pushes and pops that may come next.
  void expand(std::uint32_t configuration);

  // Returns a linearization prefix that leads to the configuration, as indices of intervals.
  std::vector<std::uint32_t> order_of(std::uint32_t configuration) const;
  std::size_t bytes() const;
  // Builds the result, with the linearization or else the prefix that got furthest.
  SearchResult finish(SearchEnd end);

  std::span<const Interval> intervals_;
  SearchLimits limits_;
  StackSearchRound round_;
  StackHistory history_;
  std::optional<StackBalance> balance_;
  SearchScore scoring_;
  std::int32_t unknown_cost_;
  SlotLayout layout_;
  PackedCounters counters_;  // see StackHistory::largest_counters; the last is is_popping()
  std::size_t counter_words_;

  std::vector<std::uint64_t> words_;  // the configuration: frontier and top, slots, counters
  SlotCursor cursor_;
  std::int32_t score_ = 0;
  std::int32_t choice_ = 0;  // what it costs to place something that is not due yet

  ConfigurationStore seen_;
  std::vector<Way> ways_;      // by configuration
  ConfigurationStore pushes_;  // identifies elements: configurations with the push as their top
  ConfigurationStore pairs_;   // the pairs of elements that already have a Link
  std::uint32_t first_pushed_ = 1;
  std::vector<Element> elements_;
  std::vector<Link> links_;
  std::vector<Exit> exits_;
  std::vector<std::uint32_t> placed_;   // the intervals of all of `ways_`, back to back
  std::vector<std::uint64_t> waiting_;  // a heap of configurations to expand: score, number
  std::uint32_t last_ = none;           // the configuration with everything placed
  std::uint32_t furthest_ = 0;
  std::size_t furthest_frontier_ = 0;

  std::vector<std::uint32_t> first_to_end_;  // by kind and value, of those that may come next
  std::vector<std::uint32_t> open_;          // the entries of first_to_end_ that are set
  std::uint64_t steps_ = 0;
};

}  // namespace faultrig
