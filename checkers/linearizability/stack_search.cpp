#include "checkers/linearizability/stack_search.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "checkers/history/invariant.hpp"

namespace faultrig {
namespace {

// As in search.cpp.
constexpr std::uint64_t steps_an_entry = 4;

// An operation that may not have happened is as unlikely as such are rare.
std::int32_t cost_of_unknown(const StackHistory& history, const StackSearchRound& round) {
  const std::uint64_t certain = 4 + history.certain.size() / (1 + history.count_unknown());
  return SearchScore::logarithm(certain) * round.unknown_penalty_percent / 100;
}

// Each value makes configurations longer by a counter, so there must be few.
std::optional<StackBalance> balance_for(const AnyModel& model, const StackHistory& history,
                                        std::span<const Interval> intervals,
                                        const StackSearchRound& round) {
  constexpr std::uint32_t max_values = 32;
  if (!round.is_quick || history.count_unknown() == 0 || history.values > max_values) return {};
  return StackBalance(history, intervals, model.contents(model.initial()));
}

}  // namespace

Decision decide_stack(const AnyModel& model, std::span<const Interval> intervals,
                      const SearchLimits& limits) {
  // What is dear enough to keep the search narrow, and cheap enough to be tried, differs. Measured.
  constexpr std::int32_t bit = SearchScore::bit;
  constexpr std::pair<StackSearchRound, std::uint64_t> quick_rounds[] = {
      // and steps an operation
      {{true, 100, 10 * bit, 2}, 100},
      {{true, 150, 40 * bit, 2}, 100},
      {{true, 60, 10 * bit, -6}, 200},
      {{true, 250, 0, 2}, 250},
      {{true, 100, 10 * bit, -6}, 600}};
  constexpr std::uint64_t steps_without_unknown = 150;
  const bool has_unknown = certain_numbers(intervals).size() < intervals.size();
  SearchResult all;
  const auto try_round = [&](const StackSearchRound& round, std::uint64_t most) {
    SearchResult result = StackSearch(model, intervals, limits.after(all.steps, most), round).run();
    result.steps += all.steps;
    result.configurations += all.configurations;
    result.bytes = std::max(result.bytes, all.bytes);
    const bool is_longer = result.order.size() >= all.order.size();
    if (result.end != SearchEnd::linearizable && !is_longer) std::swap(result.order, all.order);
    all = std::move(result);
  };
  for (const auto& [round, steps] : quick_rounds) {
    const std::uint64_t enough =
        (has_unknown ? steps : steps_without_unknown) * intervals.size() + 10'000;
    try_round(round, std::min(limits.steps / 10, enough));
    if (all.end == SearchEnd::linearizable) return {std::move(all), "search of shared stacks", {}};
    if (!has_unknown || all.end == SearchEnd::stopped) break;
  }
  try_round({}, limits.steps);
  return {std::move(all), "exact search of shared stacks", {}};
}

StackSearch::StackSearch(const AnyModel& model, std::span<const Interval> intervals,
                         const SearchLimits& limits, const StackSearchRound& round)
    : intervals_(intervals),
      limits_(limits),
      round_(round),
      history_(model, intervals),
      balance_(balance_for(model, history_, intervals, round)),
      scoring_(model, intervals),
      unknown_cost_(cost_of_unknown(history_, round_)),
      layout_(certain_spans(intervals)),
      counters_(history_.largest_counters(balance_ ? history_.values : 0)),
      counter_words_(1 + (layout_.slots() + 63) / 64),
      words_(counter_words_ + counters_.words, 0),
      cursor_(layout_),
      seen_(words_.size()),
      pushes_(words_.size()),
      pairs_(1),
      first_to_end_(2 * std::size_t{history_.values} + 2, none) {
  fill(model.contents(model.initial()));
}

void StackSearch::fill(std::span<const std::uint32_t> initial) {
  constexpr std::int64_t before_all = std::numeric_limits<std::int64_t>::min();
  elements_.push_back({.value = none, .pushed_until = before_all, .score = 0});
  for (const std::uint32_t value : initial) {
    const auto link = static_cast<std::uint32_t>(links_.size());
    links_.push_back({first_pushed_ - 1, none, none, 0});
    elements_.push_back({value, before_all, 0, link, link});
    ++first_pushed_;
  }
}

std::uint32_t StackSearch::open_of(std::uint32_t group) const {
  const auto used = static_cast<std::size_t>(count(group));
  const std::vector<std::uint32_t>& members = history_.unknown[group];
  if (used >= members.size()) return none;
  return intervals_[members[used]].invoked_at > deadline() ? none : members[used];
}

// The cost of an unknown operation that may come next. About half of them never happen, so an order
// that leaves none of a kind is unlikely, and has none to explain what comes later.
std::int32_t StackSearch::cost_of_next(std::uint32_t group) const {
  const std::vector<std::uint32_t>& members = history_.unknown[group];
  const auto begin_of = [&](std::uint32_t number) { return intervals_[number].invoked_at; };
  const auto begun = std::ranges::upper_bound(members, deadline(), {}, begin_of) - members.begin();
  return unknown_cost_ + round_.scarcity_penalty / static_cast<std::int32_t>(begun - count(group));
}

// About how many elements of this value unknown pops still have to take before the stack is next
// seen empty; nothing if that is not known.
std::optional<std::int64_t> StackSearch::left_over(std::uint32_t value) const {
  const auto surplus = balance_ ? balance_->surplus(value, deadline()) : std::nullopt;
  if (!surplus) return std::nullopt;
  const std::uint32_t pushes = history_.unknown_pushes[value];
  return *surplus + (pushes == none ? 0 : count(pushes)) - count(counter_of_taken(value));
}

// The cost of an unknown pop; nothing if a certain pop would miss the element. What has to go
// anyway is cheap. The shares are measured.
std::optional<std::int32_t> StackSearch::cost_of_taking(std::uint32_t value) const {
  std::int32_t cost = cost_of_next(0);
  if (const auto left = left_over(value))
    cost = *left > 0 ? cost * 2 / 5 : cost + unknown_cost_ / 2;
  const auto spare = balance_ ? balance_->spare(value, deadline()) : std::nullopt;
  if (!spare) return cost;
  const std::int64_t room = *spare - count(counter_of_taken(value));
  if (room <= 0) return std::nullopt;
  return cost + static_cast<std::int32_t>(round_.scarcity_penalty / room);
}

// An unknown push is dearer where it calls for one more unknown pop.
std::int32_t StackSearch::cost_of_pushing(std::uint32_t value) const {
  const bool is_surplus = left_over(value).value_or(-1) >= 0;
  return cost_of_next(history_.unknown_pushes[value]) + (is_surplus ? unknown_cost_ / 2 : 0);
}

void StackSearch::go_to(std::uint32_t configuration) {
  std::copy_n(seen_.at(configuration), words_.size(), words_.begin());
  cursor_.move_to((words_[0] >> 32) - 1);
  score_ = ways_[configuration].score;
}

// The caller says what is on top then, and where the interval goes.
void StackSearch::place(std::uint32_t number) {
  ++steps_;
  score_ += scoring_.reward_for(history_.certain[number]);
  if (number != cursor_.due()) score_ -= choice_;
  score_ +=
      round_.progress_reward * static_cast<std::int32_t>(cursor_.place(number, words_.data() + 1));
}

void StackSearch::place_empty_pops() {
  for (bool again = true; again && !cursor_.is_done();) {
    again = false;
    for (std::uint32_t slot = 0; slot < layout_.slots() && !cursor_.is_done(); ++slot) {
      const std::uint32_t number = open_in(slot);
      if (number == none || history_.actions[number].kind != Kind::saw_empty) continue;
      place(number);
      placed_.push_back(history_.certain[number]);
      counters_.clear(counters(), counters_.fields.size() - 1);
      again = true;
    }
  }
  set_top(bottom);
}

// After an unknown pop: whether somebody wants what is on top now, or another may take it.
bool StackSearch::can_pop_top() {
  if (top() == bottom || cursor_.is_done()) return false;
  if (open_of(0) != none) return true;
  for (std::uint32_t slot = 0; slot < layout_.slots(); ++slot) {
    const std::uint32_t number = open_in(slot);
    if (number == none || history_.actions[number].kind != Kind::pop) continue;
    if (history_.actions[number].value == elements_[top()].value) return true;
  }
  return false;
}

// Makes the present configuration one to go on from, unless it is known.
void StackSearch::enter(Way way) {
  if (top() == bottom) place_empty_pops();
  const bool is_of_use = !is_popping() || can_pop_top();
  const std::uint32_t number = is_of_use ? seen_.insert(words_.data()) : ConfigurationStore::known;
  if (number == ConfigurationStore::known) {
    placed_.resize(ways_.empty() ? 0 : ways_.back().placed_end);
    return;
  }
  steps_ += steps_an_entry;
  way.placed_end = static_cast<std::uint32_t>(placed_.size());
  way.score = score_;
  ways_.push_back(way);
  if (cursor_.is_done()) last_ = number;
  if (cursor_.at() > furthest_frontier_) {
    furthest_frontier_ = cursor_.at();
    furthest_ = number;
  }
  const auto ranked = static_cast<std::uint64_t>(std::int64_t{score_} + (std::int64_t{1} << 31));
  waiting_.push_back((ranked << 32) | number);
  std::push_heap(waiting_.begin(), waiting_.end());
}

// Finds the first operation to end for each kind and value.
void StackSearch::find_open() {
  for (const std::uint32_t number : open_) first_like(number) = none;
  open_.clear();
  for (std::uint32_t slot = 0; slot < layout_.slots(); ++slot) {
    const std::uint32_t number = open_in(slot);
    if (number == none || history_.actions[number].kind == Kind::saw_empty) continue;
    std::uint32_t& first = first_like(number);
    if (first == none) {
      open_.push_back(number);
    } else if (certain(number).completed_at > certain(first).completed_at) {
      continue;
    }
    first = number;
  }
  for (std::uint32_t& number : open_) number = first_like(number);
}

// The first to end of the pops that may take the top, or none.
std::uint32_t StackSearch::pop_of_top() const {
  if (top() == bottom) return none;
  return first_to_end_[std::size_t{2} * elements_[top()].value + 1];
}

// Whether it must take the top, in some order if there is any.
bool StackSearch::is_due_at_once(std::uint32_t pop) const {
  const std::uint32_t value = history_.actions[pop].value;
  if (history_.earlier_pops[pop] > deadline()) return false;
  if (round_.is_quick) return true;
  return first_to_end_[std::size_t{2} * value] == none &&
         !history_.is_pushed(value, deadline(), certain(pop).completed_at);
}

// The element that a push makes here: the configuration after it, with the push in place of a top.
std::uint32_t StackSearch::element_of(std::uint32_t push, bool& is_new) {
  set_top(push);
  std::uint32_t number = pushes_.insert(words_.data());
  is_new = number != ConfigurationStore::known;
  if (is_new) {
    elements_.push_back({history_.actions[push].value, certain(push).completed_at, score_});
  } else {
    number = pushes_.number_of(words_.data());
  }
  return first_pushed_ + number;
}

void StackSearch::push(std::uint32_t from, std::uint32_t number) {
  go_to(from);
  const std::uint32_t below = top();
  place(number);
  bool is_new = false;
  const std::uint32_t element = element_of(number, is_new);
  const std::uint64_t pair = (std::uint64_t{element} << 32) | below;
  if (pairs_.insert(&pair) == ConfigurationStore::known) return;
  const auto fresh = static_cast<std::uint32_t>(links_.size());
  links_.push_back({below, from, history_.certain[number], score_});
  std::uint32_t& last = elements_[element].last_link;
  (last == none ? elements_[element].first_link : links_[last].next) = fresh;
  last = fresh;
  if (is_new) {
    set_top(element);
    return enter({});
  }
  for (std::uint32_t exit = elements_[element].last_exit; exit != none;) {
    const Exit known = exits_[exit];
    leave(known, fresh);
    exit = known.previous;
  }
}

void StackSearch::pop(std::uint32_t from, std::uint32_t number) {
  const std::uint32_t element = top_of(from);
  const Exit exit{from, number, elements_[element].last_exit};
  elements_[element].last_exit = static_cast<std::uint32_t>(exits_.size());
  exits_.push_back(exit);
  for (std::uint32_t link = elements_[element].first_link; link != none && last_ == none;
       link = links_[link].next) {
    leave(exit, link);
  }
}

// What is below comes to the top.
void StackSearch::leave(const Exit& exit, std::uint32_t number) {
  const Link link = links_[number];
  go_to(exit.from);
  const bool is_certain = exit.pop != none;
  // All of it began before the push below had ended.
  if (is_certain && deadline() <= elements_[link.below].pushed_until) return;
  score_ += link.score - elements_[top()].score;
  if (is_certain) {
    placed_.push_back(history_.certain[exit.pop]);
    place(exit.pop);
    counters_.clear(counters(), counters_.fields.size() - 1);
  } else {
    const std::uint32_t value = elements_[top()].value;
    const std::optional<std::int32_t> cost = cost_of_taking(value);
    if (!cost) return;
    placed_.push_back(open_of(0));
    score_ -= choice_ + *cost;
    if (balance_) counters_.increment(counters(), counter_of_taken(value));
    counters_.increment(counters(), 0);
    if (!is_popping()) counters_.increment(counters(), counters_.fields.size() - 1);
    ++steps_;
  }
  set_top(link.below);
  enter({link.from, link.push, exit.from});
}

void StackSearch::pop_unknown_push(std::uint32_t from, std::uint32_t number) {
  go_to(from);
  const std::uint32_t group = history_.unknown_pushes[history_.actions[number].value];
  const std::uint32_t pushed = group == none ? none : open_of(group);
  if (pushed == none || number != cursor_.due()) return;
  const std::uint32_t element = top();
  score_ -= choice_ + cost_of_pushing(history_.actions[number].value);
  counters_.increment(counters(), group);
  placed_.push_back(pushed);
  placed_.push_back(history_.certain[number]);
  place(number);
  set_top(element);
  enter({.parent = from});
}

void StackSearch::expand(std::uint32_t from) {
  go_to(from);
  find_open();
  const bool was_popping = is_popping();
  // In haste only where what is due cannot come otherwise.
  const bool is_stuck = history_.actions[cursor_.due()].kind != Kind::push;
  const bool may_pop_unknown =
      top() != bottom && open_of(0) != none && (!round_.is_quick || is_stuck);
  const std::uint32_t fitting = pop_of_top();
  for (const std::uint32_t number : open_) {
    const bool is_push = history_.actions[number].kind == Kind::push;
    scoring_.record_attempt(history_.certain[number], is_push || number == fitting);
  }
  if (fitting != none) {
    const bool is_only_one = is_due_at_once(fitting);
    choice_ = 0;  // it is nearly always right
    pop(from, fitting);
    if (is_only_one) return;
  }
  choice_ = SearchScore::logarithm(open_.size() + 1);
  for (const std::uint32_t number : open_) {
    if (last_ != none || was_popping) break;
    if (history_.actions[number].kind == Kind::push) {
      push(from, number);
    } else {
      pop_unknown_push(from, number);
    }
  }
  if (may_pop_unknown && last_ == none) pop(from, none);
}

// From the end: what led to a configuration since its top was pushed, then that push, then the
// same of the configuration it came from.
std::vector<std::uint32_t> StackSearch::order_of(std::uint32_t configuration) const {
  struct Part {
    std::uint32_t number;
    bool is_interval;
  };
  std::vector<std::uint32_t> order;
  while (configuration != none) {
    std::vector<Part> parts = {{configuration, false}};
    while (!parts.empty()) {
      const Part part = parts.back();
      parts.pop_back();
      if (part.is_interval) {
        order.push_back(part.number);
        continue;
      }
      const Way& way = ways_[part.number];
      const std::size_t begin = part.number == 0 ? 0 : ways_[part.number - 1].placed_end;
      for (std::size_t at = way.placed_end; at-- > begin;) order.push_back(placed_[at]);
      if (way.parent != none) parts.push_back({way.parent, false});
      if (way.push != none) parts.push_back({way.push, true});
      if (way.through != none) parts.push_back({way.through, false});
    }
    const std::uint32_t link = elements_[top_of(configuration)].first_link;
    if (link == none || links_[link].from == none) break;
    order.push_back(links_[link].push);
    configuration = links_[link].from;
  }
  std::reverse(order.begin(), order.end());
  return order;
}

std::size_t StackSearch::bytes() const {
  return seen_.bytes() + pushes_.bytes() + pairs_.bytes() + ways_.capacity() * sizeof(Way) +
         elements_.capacity() * sizeof(Element) + links_.capacity() * sizeof(Link) +
         exits_.capacity() * sizeof(Exit) + placed_.capacity() * sizeof(std::uint32_t) +
         waiting_.capacity() * sizeof(std::uint64_t) + intervals_.size() * sizeof(Interval);
}

SearchResult StackSearch::finish(SearchEnd end) {
  SearchResult result;
  result.end = end;
  result.steps = steps_;
  result.configurations = seen_.size();
  result.bytes = bytes();
  result.order = order_of(end == SearchEnd::linearizable ? last_ : furthest_);
  invariant(end != SearchEnd::linearizable || result.order.size() >= history_.certain.size(),
            "an order that proves anything holds every operation that happened");
  if (end != SearchEnd::linearizable) {
    result.stuck_at = certain(layout_.by_completion[furthest_frontier_]).completed_at;
  }
  return result;
}

SearchResult StackSearch::run() {
  set_top(first_pushed_ - 1);
  enter({});
  while (last_ == none) {
    if (waiting_.empty()) return finish(SearchEnd::impossible);
    std::pop_heap(waiting_.begin(), waiting_.end());
    const auto next = static_cast<std::uint32_t>(waiting_.back());
    waiting_.pop_back();
    expand(next);
    steps_ += layout_.slots() / 16;
    if (last_ != none) break;
    if (bytes() > limits_.bytes) return finish(SearchEnd::memory_spent);
    if (steps_ > limits_.steps) return finish(SearchEnd::steps_spent);
    if (limits_.stop.stop_requested()) return finish(SearchEnd::stopped);
  }
  return finish(SearchEnd::linearizable);
}

}  // namespace faultrig
