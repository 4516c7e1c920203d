#include "checkers/linearizability/order_repair.hpp"

#include <algorithm>

#include "checkers/linearizability/verify_order.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t moments_an_event = 1 << 20;
constexpr std::size_t max_accesses_per_operation = 16;  // on average; large sets are too dear
constexpr std::uint64_t entries_a_step = 4;
// The rest was measured, not derived.
constexpr std::int32_t min_weight = 4;
constexpr std::int32_t max_weight = 60;  // then the neighbourhood begins anew
constexpr std::int64_t weight_of_unknown = 2;
constexpr std::size_t farthest_neighbour = 8;

}  // namespace

OrderRepair::OrderRepair(AnyModel& model, std::span<const Interval> intervals)
    : model_(model), intervals_(intervals) {
  for (const std::int64_t initial : model.parts().initial) {
    parts_.emplace_back().initial = static_cast<std::uint32_t>(initial);
  }
  std::vector<PartAccess> told;
  for (std::uint32_t i = 0; i < intervals.size(); ++i) {
    const bool is_certain = intervals[i].is_certain();
    moments_.push_back(is_certain ? (begin_of(i) + end_of(i)) / 2 : never);
    first_access_.push_back(static_cast<std::uint32_t>(accesses_.size()));
    told.clear();
    model.add_accesses(intervals[i].command, told);
    for (const PartAccess& access : told) {
      const auto number = static_cast<std::uint32_t>(accesses_.size());
      accesses_.push_back({i, access.part, static_cast<std::uint32_t>(access.seen.value_or(none)),
                           static_cast<std::uint32_t>(access.written.value_or(none)),
                           access.seen ? min_weight : 0});
      parts_[access.part].entries.push_back({moments_[i], number});
      if (!is_certain && access.written) parts_[access.part].unknown.push_back(number);
    }
    if (accesses_.size() > max_accesses_per_operation * intervals.size()) {
      first_access_.clear();
      return;
    }
  }
  first_access_.push_back(static_cast<std::uint32_t>(accesses_.size()));
  for (Part& part : parts_) {
    std::ranges::stable_sort(part.entries, {}, &Entry::at);
    std::uint32_t value = part.initial;
    for (const Entry& entry : part.entries) {
      check_read(entry.access, value);
      if (accesses_[entry.access].written != none) value = accesses_[entry.access].written;
    }
  }
}

std::uint64_t OrderRepair::random_below(std::uint64_t bound) {
  ++draws_;
  return hash_of_words(&draws_, 1) % std::max<std::uint64_t>(bound, 1);
}

OrderRepair::Moment OrderRepair::begin_of(std::uint32_t interval) const {
  return intervals_[interval].invoked_at * moments_an_event;
}

// The interval must be a certain one.
OrderRepair::Moment OrderRepair::end_of(std::uint32_t interval) const {
  return intervals_[interval].completed_at * moments_an_event;
}

std::size_t OrderRepair::first_at(const Part& part, Moment moment) {
  const auto first = std::ranges::lower_bound(part.entries, moment, {}, &Entry::at);
  return static_cast<std::size_t>(first - part.entries.begin());
}

std::size_t OrderRepair::index_of(std::uint32_t access) const {
  const Part& part = parts_[accesses_[access].part];
  std::size_t index = first_at(part, moments_[accesses_[access].interval]);
  while (part.entries[index].access != access) ++index;
  return index;
}

// `without`: an access that does not count, or none.
std::uint32_t OrderRepair::value_before(const Part& part, std::size_t index,
                                        std::uint32_t without) {
  while (index-- > 0) {
    ++looked_at_;
    const std::uint32_t access = part.entries[index].access;
    if (access != without && accesses_[access].written != none) return accesses_[access].written;
  }
  return part.initial;
}

// An access finds this value.
void OrderRepair::check_read(std::uint32_t access, std::uint32_t found) {
  Access& one = accesses_[access];
  const bool is_wrong = one.seen != none && one.seen != found && moments_[one.interval] != never;
  if (is_wrong == (one.place_in_wrong != none)) return;
  if (is_wrong) {
    one.place_in_wrong = static_cast<std::uint32_t>(wrong_.size());
    wrong_.push_back(access);
    return;
  }
  wrong_[one.place_in_wrong] = wrong_.back();
  accesses_[wrong_.back()].place_in_wrong = one.place_in_wrong;
  wrong_.pop_back();
  one.place_in_wrong = none;
}

// At all who may find something else since an entry came or went here.
void OrderRepair::recheck_reads(const Part& part, std::size_t index) {
  std::uint32_t value = value_before(part, index, none);
  for (std::size_t i = index; i < part.entries.size(); ++i) {
    ++looked_at_;
    const std::uint32_t access = part.entries[i].access;
    check_read(access, value);
    if (accesses_[access].written == none) continue;
    if (i > index) return;
    value = accesses_[access].written;
  }
}

void OrderRepair::move(std::uint32_t interval, Moment to) {
  const auto begin = first_access_[interval], end = first_access_[interval + 1];
  places_.clear();
  for (std::uint32_t access = begin; access < end; ++access) {
    Part& part = parts_[accesses_[access].part];
    const std::size_t from = index_of(access);
    std::size_t index = first_at(part, to);
    index -= index > from ? 1 : 0;
    for (std::size_t i = from; i < index; ++i) part.entries[i] = part.entries[i + 1];
    for (std::size_t i = from; i > index; --i) part.entries[i] = part.entries[i - 1];
    part.entries[index] = {to, access};
    looked_at_ += (std::max(from, index) - std::min(from, index)) / 16;
    places_.push_back(from);
    places_.push_back(index);
  }
  moments_[interval] = to;
  for (std::size_t i = 0; i < places_.size(); ++i) {
    recheck_reads(parts_[accesses_[begin + i / 2].part], places_[i]);
  }
}

// What it costs that an access stands at `from`, and in changes_ how that changes up to `until`:
// its own wrong read, and those that its write makes or mends.
std::int64_t OrderRepair::add_changes(std::uint32_t access, Moment from, Moment until) {
  const Access own = accesses_[access];
  const Part& part = parts_[own.part];
  const Entry* const entries = part.entries.data();
  const std::size_t first = first_at(part, from + 1);
  values_.assign(1, value_before(part, first, access));
  // Up to the first other writer behind `until`, who is the last to see what this one writes.
  std::size_t last = first;
  while (last < part.entries.size() && entries[last].at != never) {
    const bool writes =
        entries[last].access != access && accesses_[entries[last].access].written != none;
    if (entries[last].at >= until && own.written == none) break;
    values_.push_back(writes ? accesses_[entries[last].access].written : values_.back());
    if (entries[last++].at >= until && writes) break;
  }
  looked_at_ += last - first + 4;
  const auto of_own_read = [&](std::uint32_t value) { return value == own.seen ? 0 : own.weight; };
  more_changes_.clear();
  std::int64_t of_others = 0;
  std::int64_t cost = of_own_read(values_.back());
  for (std::size_t i = last; i-- > first;) {
    if (entries[i].access == access) continue;
    const Access& other = accesses_[entries[i].access];
    const std::uint32_t value = values_[i - first];
    if (other.written != none) of_others = 0;
    if (own.written != none && other.seen == value) of_others += other.weight;
    if (own.written != none && other.seen == own.written) of_others -= other.weight;
    const std::int64_t before = of_others + of_own_read(value);
    if (entries[i].at < until) more_changes_.push_back({entries[i].at, cost - before});
    cost = before;
  }
  merged_.resize(changes_.size() + more_changes_.size());
  std::merge(changes_.begin(), changes_.end(), more_changes_.rbegin(), more_changes_.rend(),
             merged_.begin(), [](const Change& a, const Change& b) { return a.at < b.at; });
  changes_.swap(merged_);
  return cost;
}

// One of the cheapest between the two, and at no moment of another access to its parts. The cost is
// that beyond not being there at all; `never` where there is no room.
OrderRepair::Choice OrderRepair::best_moment(std::uint32_t interval, Moment from, Moment until) {
  changes_.clear();
  std::int64_t cost = 0;
  for (std::uint32_t i = first_access_[interval]; i < first_access_[interval + 1]; ++i) {
    cost += add_changes(i, from, until);
  }
  changes_.push_back({until, 0});
  gaps_.clear();
  std::int64_t minimum = never;
  for (const Change& change : changes_) {
    if (change.at - from >= 2 && cost <= minimum) {
      if (cost < minimum) gaps_.clear();
      minimum = cost;
      gaps_.push_back({from, change.at - from});
    }
    from = change.at;
    cost += change.cost;
  }
  if (gaps_.empty()) return {moments_[interval], never};
  const auto [begin, length] = gaps_[random_below(gaps_.size())];
  const auto within = static_cast<Moment>(random_below(static_cast<std::uint64_t>(length - 1)));
  return {begin + 1 + within, minimum};
}

// One of unknown outcome stays, goes to where the reader may see it, or does not happen.
void OrderRepair::improve(std::uint32_t interval, std::uint32_t reader) {
  if (intervals_[interval].is_certain()) {
    const Choice best = best_moment(interval, begin_of(interval), end_of(interval));
    if (best.cost != never) move(interval, best.at);
    return;
  }
  const Moment now = moments_[interval];
  Choice best{never, -weight_of_unknown};
  if (now != never) {
    const Choice staying = best_moment(interval, now - 1, now + 1);
    if (staying.cost < best.cost) best = staying;
  }
  if (intervals_[reader].is_certain()) {
    const Moment earlier =
        random_below(4) == 0 ? moments_an_event << random_below(8) : moments_an_event;
    const Moment from = std::max(begin_of(interval), begin_of(reader) - earlier);
    const Choice fetched =
        from < end_of(reader) ? best_moment(interval, from, end_of(reader)) : best;
    if (fetched.cost <= best.cost) best = fetched;
  }
  if (best.at != now) move(interval, best.at);
}

// An access that writes the reader's part and began in time, mostly one of the last; or none.
std::uint32_t OrderRepair::some_unknown_write(const Access& reader) {
  const std::vector<std::uint32_t>& unknown = parts_[reader.part].unknown;
  const auto late = std::ranges::lower_bound(
      unknown, intervals_[reader.interval].completed_at, {},
      [&](std::uint32_t access) { return intervals_[accesses_[access].interval].invoked_at; });
  const auto begun = static_cast<std::size_t>(late - unknown.begin());
  if (begun == 0) return none;
  return unknown[begun - 1 - random_below(std::min(begun, std::size_t{2} << random_below(8)))];
}

// A writer of the value that was seen: an interval that stands nearby or is unknown. None where a
// few draws find none.
std::uint32_t OrderRepair::some_writer(std::uint32_t read) {
  const Access& reader = accesses_[read];
  const Part& part = parts_[reader.part];
  const std::uint32_t unknown = random_below(4) == 0 ? some_unknown_write(reader) : none;
  if (unknown != none && accesses_[unknown].written == reader.seen) {
    return accesses_[unknown].interval;
  }
  const std::size_t index = index_of(read);
  for (int draw = 0; draw < 16; ++draw) {
    const std::size_t distance = 1 + random_below(std::uint64_t{4} << random_below(4));
    const std::size_t at = random_below(2) == 0 ? index - distance : index + distance;
    if (at >= part.entries.size()) continue;
    const Access& other = accesses_[part.entries[at].access];
    if (other.written == reader.seen) return other.interval;
  }
  return none;
}

void OrderRepair::repair(std::uint32_t read) {
  const std::uint32_t reader = accesses_[read].interval;
  const Part& part = parts_[accesses_[read].part];
  const auto is_mended = [&] { return accesses_[read].place_in_wrong == none; };
  // The writer of what it finds.
  std::uint32_t culprit = none;
  for (std::size_t index = index_of(read); index > 0 && culprit == none; --index) {
    const auto& access = accesses_[part.entries[index - 1].access];
    if (access.written != none) {
      culprit = access.interval;
    } else {
      ++looked_at_;
    }
  }
  for (const std::uint32_t interval : {reader, culprit, some_writer(read)}) {
    if (interval != none) improve(interval, reader);
    if (is_mended()) return;
  }
  // Others make room, or just move on at no cost.
  improve(accesses_[neighbour_of(read)].interval, reader);
  improve(accesses_[neighbour_of(neighbour_of(read))].interval, reader);
  if (!is_mended() && ++accesses_[read].weight > max_weight) randomize_around(reader);
}

// Some access near it in its part, or another of that one's operation.
std::uint32_t OrderRepair::neighbour_of(std::uint32_t access) {
  const std::vector<Entry>& entries = parts_[accesses_[access].part].entries;
  const std::size_t at =
      index_of(access) + random_below(2 * farthest_neighbour + 1) - farthest_neighbour;
  const std::uint32_t interval =
      accesses_[at < entries.size() ? entries[at].access : access].interval;
  const std::uint32_t first = first_access_[interval];
  return first + static_cast<std::uint32_t>(random_below(first_access_[interval + 1] - first));
}

// Begins anew with the operations around one.
void OrderRepair::randomize_around(std::uint32_t interval) {
  const std::size_t around = farthest_neighbour << random_below(3);
  const std::size_t end = std::min(intervals_.size(), interval + around);
  for (auto i = static_cast<std::uint32_t>(interval - std::min<std::size_t>(interval, around));
       i < end; ++i) {
    for (std::uint32_t access = first_access_[i]; access < first_access_[i + 1]; ++access) {
      accesses_[access].weight = std::min(accesses_[access].weight, min_weight);
    }
    if (!intervals_[i].is_certain()) continue;
    const auto half = static_cast<std::uint64_t>(end_of(i) - begin_of(i)) / 2;
    const std::uint64_t first = random_below(half);
    move(i, begin_of(i) + static_cast<Moment>(first + random_below(half)));
  }
}

std::uint64_t OrderRepair::steps() const { return looked_at_ / entries_a_step; }

std::size_t OrderRepair::bytes() const {
  return accesses_.size() * (sizeof(Access) + sizeof(Entry)) + intervals_.size() * sizeof(Entry);
}

std::optional<SearchResult> OrderRepair::finish(SearchEnd end) {
  SearchResult result;
  result.end = end;
  result.steps = steps();
  result.bytes = bytes();
  if (end != SearchEnd::linearizable) return result;
  for (std::uint32_t i = 0; i < intervals_.size(); ++i) {
    if (moments_[i] != never) result.order.push_back(i);
  }
  std::ranges::stable_sort(result.order, {}, [&](std::uint32_t i) { return moments_[i]; });
  if (!linearization_error(result.order, intervals_, model_).empty()) return std::nullopt;
  return result;
}

std::optional<SearchResult> OrderRepair::run(const SearchLimits& limits) {
  if (first_access_.empty()) return std::nullopt;
  if (bytes() > limits.bytes) return finish(SearchEnd::memory_spent);
  while (!wrong_.empty()) {
    if (steps() > limits.steps) return finish(SearchEnd::steps_spent);
    if (limits.stop.stop_requested()) return finish(SearchEnd::stopped);
    ++looked_at_;
    repair(wrong_[random_below(wrong_.size())]);
  }
  return finish(SearchEnd::linearizable);
}

}  // namespace faultrig
