#include "checkers/linearizability/search.hpp"

#include <algorithm>
#include <utility>

#include "checkers/history/invariant.hpp"

namespace faultrig {
namespace {

std::vector<std::size_t> group_sizes(std::span<const UnknownGroup> groups) {
  std::vector<std::size_t> sizes;
  for (const UnknownGroup& group : groups) sizes.push_back(group.intervals.size());
  return sizes;
}

// What a configuration loses by an operation that may not have happened, and gains by each
// completion that it gets past: so of equals the one that got further is next.
constexpr std::int32_t unknown_cost = 2 * SearchScore::bit;
constexpr std::int32_t progress = SearchScore::bit / 8;
// What it costs to keep one and to choose the next, in steps of the model.
constexpr std::uint64_t steps_a_configuration = 4;

}  // namespace

Search::Search(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits,
               PendingWindow pending_window)
    : model_(model),
      intervals_(intervals),
      limits_(limits),
      pending_window_(pending_window),
      certain_(certain_numbers(intervals)),
      groups_(observable_unknown_groups(model, intervals)),
      kinds_(intervals),
      scoring_(model, intervals),
      transfer_hints_(model, intervals),
      needed_values_(model, intervals),
      reachable_sums_(model, intervals),
      layout_(certain_spans(intervals)),
      counters_(group_sizes(groups_)),
      group_words_(1 + (layout_.slots() + 63) / 64),
      words_(group_words_ + counters_.words, 0),
      cursor_(layout_),
      seen_(words_.size()),
      first_to_end_(kinds_.count, none),
      counted_bytes_(model.bytes()) {
  if (model.collection() == CollectionKind::list) find_longest_read();
}

void Search::find_longest_read() {
  for (const std::uint32_t number : certain_) {
    const CollectionOperation read = model_.as_collection(intervals_[number].command);
    if (read.contents.size() > longest_read_.size()) longest_read_ = read.contents;
  }
}

std::uint32_t Search::open_of(std::uint32_t group) const {
  const std::uint64_t used = counters_.get(words_.data() + group_words_, group);
  const std::vector<std::uint32_t>& members = groups_[group].intervals;
  if (used >= members.size()) return none;
  const std::uint32_t number = members[used];
  return intervals_[number].invoked_at > deadline() ? none : number;
}

std::optional<ModelState> Search::step(const Interval& interval) {
  const AnyModel::Command& command = interval.command;
  ++steps_;
  if (!longest_read_.empty() && !model_.is_pure(command)) {
    const std::size_t length = model_.contents(state()).size();
    const bool continues = length >= longest_read_.size() ||
                           longest_read_[length] == model_.as_collection(command).value;
    if (!continues) return std::nullopt;
  }
  const auto after = model_.step_within(state(), command, interval.invoked_at, deadline());
  if (after && transfer_hints_.is_applicable() && !model_.is_pure(command)) {
    transfer_hints_.record_step(state(), *after,
                                static_cast<std::uint32_t>(&interval - intervals_.data()));
  }
  return after;
}

void Search::place(std::uint32_t number, ModelState after) {
  placed_.push_back(certain_[number]);
  score_ += progress * static_cast<std::int32_t>(cursor_.place(number, words_.data() + 1));
  set_head(after);
}

void Search::go_to(std::uint32_t node) {
  std::copy_n(seen_.at(node), words_.size(), words_.begin());
  cursor_.move_to((words_[0] >> 32) - 1);
  score_ = nodes_[node].score;
}

void Search::place_pure_operations() {
  const auto slots = static_cast<std::uint32_t>(layout_.slots());
  for (bool again = true; again && !is_done();) {
    again = false;
    for (std::uint32_t slot = 0; slot < slots && !is_done(); ++slot) {
      const std::uint32_t number = open_in(slot);
      if (number == none || !model_.is_pure(certain(number).command)) continue;
      const bool fits = step(certain(number)).has_value();
      scoring_.record_attempt(certain_[number], fits);
      if (!fits) continue;
      score_ += scoring_.reward_for(certain_[number]);
      place(number, state());
      again = true;
    }
  }
}

void Search::want(ModelState state) {
  if (state >= wanted_.size()) wanted_.resize(state + 1, 0);
  wanted_[state] = wanted_stamp_;
}

// Which states some operation that may come next depends on.
void Search::note_wanted() {
  ++wanted_stamp_;
  any_wanted_ = false;
  const auto note = [&](const AnyModel::Command& command) {
    if (model_.is_blind(command)) return;
    if (auto state = model_.observed(command)) {
      want(*state);
    } else {
      any_wanted_ = true;
    }
  };
  for (std::uint32_t slot = 0; slot < layout_.slots(); ++slot) {
    if (const std::uint32_t number = open_in(slot); number != none) note(certain(number).command);
  }
  for (std::uint32_t group = 0; group < groups_.size(); ++group) {
    if (open_of(group) != none) note(groups_[group].command);
  }
}

void Search::find_first_to_end() {
  for (std::uint32_t slot = 0; slot < layout_.slots(); ++slot) {
    const std::uint32_t number = open_in(slot);
    if (number == none) continue;
    std::uint32_t& first = first_like(number);
    if (first == none || certain(number).completed_at < certain(first).completed_at) first = number;
  }
}

// Whether an equal operation is as good now, and ends first.
bool Search::has_better_twin(std::uint32_t number) {
  const std::uint32_t first = first_like(number);
  if (first == number) return false;
  return !model_.cares_when() || certain(first).invoked_at < certain(number).invoked_at;
}

void Search::collect_candidates() {
  candidates_.clear();
  find_first_to_end();
  for (std::uint32_t slot = 0; slot < layout_.slots(); ++slot) {
    const std::uint32_t number = open_in(slot);
    if (number == none || has_better_twin(number)) continue;
    if (model_.is_pure(certain(number).command)) continue;  // it would have been placed
    const auto after = step(certain(number));
    scoring_.record_attempt(certain_[number], after.has_value());
    if (after) candidates_.push_back({number, none, *after});
  }
  if (!groups_.empty()) note_wanted();
  for (std::uint32_t group = 0; group < groups_.size(); ++group) {
    const std::uint32_t number = open_of(group);
    if (number == none || first_to_end_[kinds_.of[number]] != none) continue;
    const auto after = step(intervals_[number]);
    if (!after || *after == state() || !is_wanted(*after)) continue;
    candidates_.push_back({none, group, *after});
  }
  for (std::uint32_t slot = 0; slot < layout_.slots(); ++slot) {
    if (const std::uint32_t number = open_in(slot); number != none) first_like(number) = none;
  }
}

// `choice`: what it costs to place something that is not due yet.
void Search::apply(const Candidate& candidate, std::int32_t choice) {
  if (candidate.certain != none) {
    score_ += scoring_.reward_for(certain_[candidate.certain]);
    if (candidate.certain != cursor_.due()) score_ -= choice;
    place(candidate.certain, candidate.state);
  } else {
    score_ -= choice + unknown_cost;
    placed_.push_back(open_of(candidate.group));
    counters_.increment(words_.data() + group_words_, candidate.group);
    set_head(candidate.state);
  }
  place_pure_operations();
}

bool Search::is_hopeless() {
  if ((!needed_values_.is_applicable() && !reachable_sums_.is_applicable()) || is_done())
    return false;
  open_.clear();
  for (std::uint32_t slot = 0; slot < layout_.slots(); ++slot) {
    if (const std::uint32_t number = open_in(slot); number != none) {
      open_.push_back(certain_[number]);
    }
  }
  if (reachable_sums_.is_applicable()) {
    return !reachable_sums_.can_be_reached(model_.part_in(state(), 0), open_, deadline());
  }
  return !needed_values_.can_be_written(state(), open_, deadline());
}

void Search::skip_expired_unknown() {
  if (pending_window_.is_unlimited() || is_done()) return;
  for (std::uint32_t group = 0; group < groups_.size(); ++group) {
    for (std::uint32_t next = open_of(group);
         next != none && pending_window_.is_over(intervals_[next].invoked_at, deadline());
         next = open_of(group)) {
      counters_.increment(words_.data() + group_words_, group);
    }
  }
}

// Makes the present configuration a node, unless it is one.
void Search::enter(std::uint32_t parent) {
  skip_expired_unknown();
  const std::uint32_t number =
      parent != none && is_hopeless() ? ConfigurationStore::known : seen_.insert(words_.data());
  if (number == ConfigurationStore::known) {
    placed_.resize(nodes_.back().placed_end);
    return;
  }
  steps_ += steps_a_configuration;
  nodes_.push_back({parent, static_cast<std::uint32_t>(placed_.size()), score_});
  if (is_done()) last_ = number;
  if (cursor_.at() > furthest_frontier_) {
    furthest_frontier_ = cursor_.at();
    furthest_ = number;
  }
  // The largest first: the better score, then the later node.
  const auto ranked = static_cast<std::uint64_t>(std::int64_t{score_} + (std::int64_t{1} << 31));
  waiting_.push_back((ranked << 32) | number);
  std::push_heap(waiting_.begin(), waiting_.end());
}

// Places what leads to a read. False where something does not fit after all.
bool Search::place_transfers(const TransferHints::TransferSet& way, std::int32_t choice) {
  for (const std::uint32_t interval : way) {
    if (interval == TransferHints::none || is_done()) continue;
    const auto after = step(intervals_[interval]);
    if (!after) return false;
    const auto at = std::ranges::find_if(candidates_, [&](const Candidate& candidate) {
      return interval ==
             (candidate.certain != none ? certain_[candidate.certain] : open_of(candidate.group));
    });
    apply({at->certain, at->group, *after}, choice);
  }
  return true;
}

// Beside single operations, the few that lead from here to one of the reads that may come next.
void Search::go_to_reads(std::uint32_t node, std::int32_t choice) {
  open_.clear();
  transfer_sets_.clear();
  std::size_t certain_ones = 0;
  for (const Candidate& candidate : candidates_) {
    const bool is_certain = candidate.certain != none;
    certain_ones += is_certain ? 1 : 0;
    open_.push_back(is_certain ? certain_[candidate.certain] : open_of(candidate.group));
  }
  transfer_hints_.set_open_transfers(open_, certain_ones);
  for (std::uint32_t slot = 0; slot < layout_.slots(); ++slot) {
    const std::uint32_t number = open_in(slot);
    if (number == none || !model_.is_pure(certain(number).command)) continue;
    transfer_hints_.add_transfer_sets(state(), certain_[number], transfer_sets_);
    steps_ += transfer_hints_.pairs() / 4;
  }
  for (std::size_t i = 0; i < transfer_sets_.size() && last_ == none; ++i) {
    go_to(node);
    if (place_transfers(transfer_sets_[i], choice)) {
      enter(node);
    } else {
      placed_.resize(nodes_.back().placed_end);
    }
  }
}

void Search::expand(std::uint32_t node) {
  go_to(node);
  collect_candidates();
  const std::int32_t choice = SearchScore::logarithm(candidates_.size() + 1);
  // A step without a goal is a last resort where ways to reads are known, and dear where a write
  // may spoil several registers at once. Both factors were measured, not derived.
  const std::int32_t aimless = transfer_hints_.is_applicable()  ? 3 * choice
                               : needed_values_.is_applicable() ? 2 * choice
                                                                : choice;
  for (std::size_t i = 0; i < candidates_.size() && last_ == none; ++i) {
    if (i > 0) go_to(node);
    apply(candidates_[i], aimless);
    enter(node);
  }
  if (transfer_hints_.is_applicable() && last_ == none) {
    go_to(node);
    go_to_reads(node, choice);
  }
}

std::vector<std::uint32_t> Search::order_of(std::uint32_t node) const {
  std::vector<std::uint32_t> order;
  for (; node != none; node = nodes_[node].parent) {
    const std::size_t begin = node == 0 ? 0 : nodes_[node - 1].placed_end;
    for (std::size_t at = nodes_[node].placed_end; at-- > begin;) order.push_back(placed_[at]);
  }
  std::reverse(order.begin(), order.end());
  return order;
}

void Search::count_work() {
  constexpr std::size_t places_a_step = 16;
  constexpr std::size_t bytes_a_step = 64;
  steps_ += (layout_.slots() + groups_.size()) / places_a_step;
  const std::size_t built = (model_.bytes() - counted_bytes_) / bytes_a_step;
  steps_ += built;
  counted_bytes_ += built * bytes_a_step;
}

std::size_t Search::bytes() const {
  return seen_.bytes() + model_.bytes() + nodes_.capacity() * sizeof(Node) +
         waiting_.capacity() * sizeof(std::uint64_t) + placed_.capacity() * sizeof(std::uint32_t) +
         certain_.size() * (5 * sizeof(std::uint32_t) + sizeof(Span));
}

SearchResult Search::finish(SearchEnd end) {
  SearchResult result;
  result.end = end;
  result.steps = steps_;
  result.configurations = seen_.size();
  result.bytes = bytes();
  result.order = order_of(end == SearchEnd::linearizable ? last_ : furthest_);
  invariant(end != SearchEnd::linearizable || result.order.size() >= certain_.size(),
            "an order that proves anything holds every operation that happened");
  if (end != SearchEnd::linearizable) {
    result.stuck_at = certain(layout_.by_completion[furthest_frontier_]).completed_at;
  }
  return result;
}

SearchResult Search::run() {
  set_head(model_.initial());
  place_pure_operations();
  enter(none);
  return resume(limits_);
}

SearchResult Search::resume(const SearchLimits& limits) {
  while (last_ == none) {
    if (waiting_.empty()) return finish(SearchEnd::impossible);
    std::pop_heap(waiting_.begin(), waiting_.end());
    const auto node = static_cast<std::uint32_t>(waiting_.back());
    waiting_.pop_back();
    expand(node);
    count_work();
    if (last_ != none) break;
    if (bytes() > limits.bytes) return finish(SearchEnd::memory_spent);
    if (steps_ > limits.steps) return finish(SearchEnd::steps_spent);
    if (limits.stop.stop_requested()) return finish(SearchEnd::stopped);
  }
  return finish(SearchEnd::linearizable);
}

}  // namespace faultrig
