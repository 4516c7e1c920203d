#include "checkers/linearizability/read_to_read.hpp"

#include <algorithm>
#include <bit>
#include <functional>
#include <utility>

#include "checkers/linearizability/verify_order.hpp"

namespace faultrig {
namespace {

// How many transfers the first look at a configuration takes in, and each further one.
constexpr std::size_t transfers_at_first = 12;
constexpr std::size_t transfers_each_look = 4;
constexpr std::size_t max_transfers_per_link = 28;
constexpr std::size_t max_unknown_per_link = 4;
// What these add to the doubt, in pairs of operations that are out of order. Measured, not derived.
constexpr std::int64_t doubt_an_operation = 3;
constexpr std::int64_t doubt_an_unknown_one = 50;
constexpr std::int64_t doubt_a_look = 40;
constexpr std::uint64_t sums_a_step = 12;

// The sums of all sets of these, each at the number whose bits are its members.
void sum_all_sets(std::span<const std::uint32_t> members, const SumWeights& weights,
                  std::vector<std::uint64_t>& sums) {
  sums.resize(std::size_t{1} << members.size());
  sums[0] = 0;
  for (std::size_t i = 0; i < members.size(); ++i) {
    const std::size_t bit = std::size_t{1} << i;
    const std::uint64_t weight = weights.of[members[i]];
    for (std::size_t set = 0; set < bit; ++set) sums[bit | set] = sums[set] + weight;
  }
}

}  // namespace

ReadToReadSearch::ReadToReadSearch(AnyModel& model, std::span<const Interval> intervals,
                                   SumWeights weights)
    : model_(model),
      intervals_(intervals),
      weights_(std::move(weights)),
      certain_(certain_numbers(intervals)),
      layout_(certain_spans(intervals)),
      cursor_(layout_),
      unknown_words_(1 + (layout_.slots() + 63) / 64),
      words_(unknown_words_ + (intervals.size() - certain_.size() + 63) / 64, 0),
      seen_(words_.size()) {
  for (std::uint32_t i = 0; i < intervals.size(); ++i) {
    const auto unknown = static_cast<std::uint32_t>(unknown_.size());
    position_.push_back(intervals[i].is_certain() ? i - unknown : unknown);
    if (!intervals[i].is_certain()) unknown_.push_back(i);
    is_read_.push_back(model.is_pure(intervals[i].command));
  }
  layers_.resize(1 + static_cast<std::size_t>(std::count(is_read_.begin(), is_read_.end(), true)));
  seen_.insert(words_.data());
  nodes_.push_back({none, none, 0});
  layers_[0].push_back({});
  std::vector<std::uint32_t> by_middle = certain_;
  std::ranges::stable_sort(by_middle, {}, [&](std::uint32_t number) {
    return intervals[number].invoked_at + intervals[number].completed_at;
  });
  rank_.resize(certain_.size());
  for (std::uint32_t i = 0; i < by_middle.size(); ++i) rank_[position_[by_middle[i]]] = i;
  if (layers_.size() == 1) last_ = 0;
}

void ReadToReadSearch::go_to(std::uint32_t node) {
  std::copy_n(seen_.at(node), words_.size(), words_.begin());
  cursor_.move_to(words_[0]);
}

// What is not placed and began before the deadline. Requires that some read is not placed.
void ReadToReadSearch::find_open() {
  reads_.clear();
  transfers_.clear();
  deadline_ = Operation::never;
  const auto take = [&](std::uint32_t interval) {
    (is_read_[interval] ? reads_ : transfers_).push_back(interval);
    if (is_read_[interval]) deadline_ = std::min(deadline_, intervals_[interval].completed_at);
  };
  // Nothing is placed that began after the first unplaced operation ended.
  const std::int64_t frontier = intervals_[certain_[cursor_.due()]].completed_at;
  const auto begin_of = [&](std::uint32_t interval) { return intervals_[interval].invoked_at; };
  for (std::uint32_t slot = 0; slot < layout_.slots(); ++slot) {
    const std::uint32_t number = cursor_.unplaced_in(slot, words_.data() + 1);
    if (number != none && begin_of(certain_[number]) < frontier) take(certain_[number]);
  }
  auto later = std::ranges::upper_bound(certain_, frontier, {}, begin_of);
  for (; later != certain_.end() && begin_of(*later) < deadline_; ++later) take(*later);
  steps_ += (layout_.slots() + reads_.size() + transfers_.size()) / 8;
  add_unknown_transfers();
}

// The last of those that have begun and are not placed.
void ReadToReadSearch::add_unknown_transfers() {
  const std::size_t certain = transfers_.size();
  const auto begun = std::ranges::upper_bound(
      unknown_, deadline_, {}, [&](std::uint32_t number) { return intervals_[number].invoked_at; });
  for (auto i = static_cast<std::size_t>(begun - unknown_.begin()); i-- > 0;) {
    if ((words_[unknown_words_ + i / 64] >> (i % 64) & 1) != 0) continue;
    if (transfers_.size() - certain == max_unknown_per_link) {
      has_left_out_ = true;
      break;
    }
    transfers_.push_back(unknown_[i]);
  }
  std::ranges::sort(transfers_);
  horizon_ = deadline_;
}

// False where that leaves some out.
bool ReadToReadSearch::keep_first_transfers(std::size_t most) {
  const bool are_all = transfers_.size() <= most;
  for (; transfers_.size() > most; transfers_.pop_back()) {
    horizon_ = std::min(horizon_, intervals_[transfers_.back()].completed_at);
  }
  return are_all;
}

// The open transfers that have to come before whatever begins then.
std::uint32_t ReadToReadSearch::ended_before(std::int64_t moment) const {
  std::uint32_t ended = 0;
  for (std::size_t i = 0; i < transfers_.size(); ++i) {
    if (intervals_[transfers_[i]].completed_at < moment) ended |= 1U << i;
  }
  return ended;
}

std::int64_t ReadToReadSearch::last_begin(std::uint32_t transfers, std::uint32_t read) const {
  const std::uint32_t last = transfers == 0 ? read : transfers_[std::bit_width(transfers) - 1];
  return std::max(intervals_[read].invoked_at, intervals_[last].invoked_at);
}

// Whether these may come next without anything else.
bool ReadToReadSearch::is_link(std::uint32_t transfers, std::uint32_t read) const {
  const std::int64_t moment = last_begin(transfers, read);
  return moment < horizon_ && (ended_before(moment) & ~transfers) == 0;
}

// Whether one of them is equal to another that has begun by then, and ends first.
bool ReadToReadSearch::has_better_twin(std::uint32_t transfers, std::uint32_t read) const {
  const std::int64_t moment = last_begin(transfers, read);
  for (std::uint32_t rest = transfers; rest != 0; rest &= rest - 1) {
    const std::uint32_t better = twins_[std::countr_zero(rest)] & ~transfers;
    if (better != 0 && intervals_[transfers_[std::countr_zero(better)]].invoked_at < moment) {
      return true;
    }
  }
  return false;
}

void ReadToReadSearch::wait(std::size_t layer, const Waiting& waiting) {
  layers_[layer].push_back(waiting);
  std::ranges::push_heap(layers_[layer], std::greater<>());
}

void ReadToReadSearch::link(const Waiting& from, std::uint32_t transfers, std::uint32_t read) {
  go_to(from.node);
  Waiting next{.penalty = from.penalty - from.expansions * doubt_a_look, .placed = from.placed};
  const auto place = [&](std::uint32_t interval) {
    const std::uint32_t at = position_[interval];
    if (intervals_[interval].is_certain()) {
      cursor_.place(at, words_.data() + 1);
      next.penalty += doubt_an_operation + rank_[at] - next.placed++;
    } else {
      words_[unknown_words_ + at / 64] |= std::uint64_t{1} << (at % 64);
      next.penalty += doubt_an_unknown_one;
    }
  };
  for (std::uint32_t rest = transfers; rest != 0; rest &= rest - 1) {
    place(transfers_[std::countr_zero(rest)]);
  }
  place(read);
  words_[0] = cursor_.at();
  steps_ += 3 + words_.size() / 8;
  next.node = seen_.insert(words_.data());
  if (next.node == ConfigurationStore::known) return;
  nodes_.push_back({from.node, read, transfers});
  wait(layer_ + 1, next);
  if (layer_ + 2 == layers_.size()) last_ = next.node;
  if (layer_ == deepest_) {
    ++deepest_;
    setbacks_ = 0;
  }
}

// `sum`: the weight of the balances.
void ReadToReadSearch::link_all(const Waiting& from, std::uint64_t sum) {
  const std::size_t half = std::min(transfers_.size(), transfers_.size() / 2 + 2);
  sum_all_sets(std::span(transfers_).first(half), weights_, first_sums_);
  sum_all_sets(std::span(transfers_).subspan(half), weights_, second_sums_);
  const std::size_t shift = 62 - half;
  table_.assign(4 * first_sums_.size(), none);
  next_in_table_.resize(first_sums_.size());
  for (auto set = static_cast<std::uint32_t>(first_sums_.size()); set-- > 0;) {
    next_in_table_[set] = std::exchange(table_[first_sums_[set] >> shift], set);
  }
  steps_ += (first_sums_.size() + reads_.size() * second_sums_.size()) / sums_a_step;
  // Where nearly all sets add up, as when amounts are 0, one configuration may not take for ever.
  const std::uint64_t most = steps_ + 200'000;
  for (const std::uint32_t read : reads_) {
    links_.clear();
    const std::uint32_t needed = ended_before(intervals_[read].invoked_at);
    for (std::uint32_t second = 0; second < second_sums_.size(); ++second) {
      if (((needed >> half) & ~second) != 0) continue;
      const std::uint64_t missing = weights_.of[read] - sum - second_sums_[second];
      for (std::uint32_t set = table_[missing >> shift]; set != none; set = next_in_table_[set]) {
        if (first_sums_[set] != missing) continue;
        ++steps_;
        const std::uint32_t transfers = second << half | set;
        // Sets come in ascending order, so each after its parts.
        const auto is_within = [&](std::uint32_t fewer) { return (fewer & ~transfers) == 0; };
        if (std::ranges::any_of(links_, is_within) || !is_link(transfers, read)) continue;
        links_.push_back(transfers);
        if (!has_better_twin(transfers, read)) link(from, transfers, read);
      }
      if (steps_ > most) {
        has_left_out_ = true;
        return;
      }
    }
  }
}

void ReadToReadSearch::expand(const Waiting& from) {
  go_to(from.node);
  find_open();
  if (deadline_ > furthest_deadline_) {
    furthest_deadline_ = deadline_;
    furthest_ = from.node;
  }
  const std::uint64_t sum = from.node == 0 ? weights_.initial : weights_.of[nodes_[from.node].read];
  const std::size_t room = transfers_at_first + transfers_each_look * from.expansions;
  const bool are_all = keep_first_transfers(room);
  for (const std::uint32_t read : reads_) {
    if (weights_.of[read] == sum && is_link(0, read)) return link(from, 0, read);
  }
  if (!are_all && room >= max_transfers_per_link) has_left_out_ = true;
  if (!are_all && room < max_transfers_per_link) {
    wait(layer_, {from.penalty + doubt_a_look, from.placed, from.node, from.expansions + 1});
  }
  twins_.assign(transfers_.size(), 0);
  for (std::size_t i = 0; i < transfers_.size(); ++i) {
    for (std::size_t j = 0; j < i; ++j) {
      if (weights_.of[transfers_[i]] != weights_.of[transfers_[j]]) continue;
      if (intervals_[transfers_[j]].completed_at <= intervals_[transfers_[i]].completed_at) {
        twins_[i] |= 1U << j;
      } else {
        twins_[j] |= 1U << i;
      }
    }
  }
  steps_ += transfers_.size() * transfers_.size() / (4 * sums_a_step);
  link_all(from, sum);
}

// To a layer in which some wait, the further the more often it was in vain. False when none waits.
bool ReadToReadSearch::backtrack() {
  ++setbacks_;
  const std::size_t back = std::size_t{4} << std::min<std::size_t>(setbacks_, 40);
  layer_ = deepest_ - std::min(deepest_, back);
  const auto is_empty = [](const std::vector<Waiting>& layer) { return layer.empty(); };
  const auto begin = layers_.begin();
  return layer_ > 0 ||
         !std::all_of(begin, begin + static_cast<std::ptrdiff_t>(deepest_) + 1, is_empty);
}

std::vector<std::uint32_t> ReadToReadSearch::order_of(std::uint32_t node) {
  std::vector<std::uint32_t> order;
  for (; node != 0; node = nodes_[node].parent) {
    go_to(nodes_[node].parent);
    find_open();
    order.push_back(nodes_[node].read);
    for (std::size_t i = std::bit_width(nodes_[node].transfers); i-- > 0;) {
      if ((nodes_[node].transfers >> i & 1) != 0) order.push_back(transfers_[i]);
    }
  }
  std::ranges::reverse(order);
  return order;
}

std::size_t ReadToReadSearch::bytes() const {
  return seen_.bytes() + nodes_.capacity() * (sizeof(Node) + sizeof(Waiting)) +
         intervals_.size() * sizeof(Interval);
}

std::optional<SearchResult> ReadToReadSearch::finish(SearchEnd end) {
  if (end == SearchEnd::impossible && has_left_out_) return std::nullopt;
  SearchResult result;
  result.end = end;
  result.order = order_of(end == SearchEnd::linearizable ? last_ : furthest_);
  result.steps = steps_;
  result.configurations = seen_.size();
  result.bytes = bytes();
  if (end != SearchEnd::linearizable) {
    result.stuck_at = furthest_deadline_;
    return result;
  }
  std::vector<bool> is_placed(intervals_.size(), false);
  for (const std::uint32_t number : result.order) is_placed[number] = true;
  for (const std::uint32_t number : certain_) {
    if (!is_placed[number]) result.order.push_back(number);
  }
  if (!linearization_error(result.order, intervals_, model_).empty()) return std::nullopt;
  return result;
}

std::optional<SearchResult> ReadToReadSearch::run(const SearchLimits& limits) {
  while (last_ == none) {
    if (bytes() > limits.bytes) return finish(SearchEnd::memory_spent);
    if (steps_ > limits.steps) return finish(SearchEnd::steps_spent);
    if (limits.stop.stop_requested()) return finish(SearchEnd::stopped);
    std::vector<Waiting>& layer = layers_[layer_];
    if (!layer.empty() && taken_ < std::size_t{2} << std::min<std::size_t>(setbacks_, 40)) {
      std::ranges::pop_heap(layer, std::greater<>());
      const Waiting next = layer.back();
      layer.pop_back();
      ++taken_;
      expand(next);
      continue;
    }
    taken_ = 0;
    if (layer_ < deepest_) {
      ++layer_;
    } else if (!backtrack()) {
      return finish(SearchEnd::impossible);
    }
  }
  return finish(SearchEnd::linearizable);
}

}  // namespace faultrig
