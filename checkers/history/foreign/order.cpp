#include "checkers/history/foreign/order.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "checkers/history/foreign/incomplete.hpp"
#include "checkers/history/history.hpp"

namespace faultrig {
namespace {

constexpr std::size_t none = ~std::size_t{0};

// What the indices of a file are like, in the order of its lines.
struct Indices {
  bool are_complete = true;
  bool repeat = false;
  bool grow_by_process = true;
  bool fall_by_process = false;  // or are smaller than before, and not only the same
  std::size_t goes_back = none;  // the first event whose index is not above the one before

  explicit Indices(const std::vector<ForeignEvent>& events) {
    std::int64_t last = -1;
    for (std::size_t i = 0; i < events.size() && are_complete; ++i) {
      are_complete = events[i].index >= 0;
      if (events[i].index <= last && goes_back == none) goes_back = i;
      last = events[i].index;
    }
    if (are_complete && goes_back != none) look_at_processes(events);
  }

 private:
  void look_at_processes(const std::vector<ForeignEvent>& events) {
    std::unordered_map<ProcessId, std::int64_t> last_of;
    std::unordered_set<std::int64_t> seen;
    for (const ForeignEvent& told : events) {
      repeat = repeat || !seen.insert(told.index).second;
      const auto [known, is_first] = last_of.try_emplace(told.event.process, told.index);
      if (is_first) continue;
      grow_by_process = grow_by_process && told.index > known->second;
      fall_by_process = fall_by_process || told.index < known->second;
      known->second = told.index;
    }
  }
};

// Times in the order of the lines.
struct Clocks {
  std::size_t goes_back = none;  // the first event whose time is before the latest so far
  Time latest{};                 // before that event
  Time furthest_back{};
  bool grow_by_process = true;
  bool are_complete = true;  // all events have one
  std::size_t processes = 0;

  explicit Clocks(const std::vector<ForeignEvent>& events) {
    std::optional<Time> so_far;
    for (std::size_t i = 0; i < events.size(); ++i) {
      if (!events[i].has_time) {
        are_complete = false;
        continue;
      }
      const Time time = events[i].event.time;
      if (so_far && time < *so_far) {
        if (goes_back == none) {
          goes_back = i;
          latest = *so_far;
        }
        furthest_back = std::max(furthest_back, *so_far - time);
      }
      so_far = so_far ? std::max(*so_far, time) : time;
    }
    if (goes_back != none) look_at_processes(events);
  }

 private:
  void look_at_processes(const std::vector<ForeignEvent>& events) {
    std::unordered_map<ProcessId, Time> last_of;
    for (const ForeignEvent& told : events) {
      if (!told.has_time) continue;
      const auto [known, is_first] = last_of.try_emplace(told.event.process, told.event.time);
      if (!is_first && told.event.time < known->second) grow_by_process = false;
      known->second = told.event.time;
    }
    processes = last_of.size();
  }
};

// Events as operations: the number of the first, and of the second or `none`.
std::vector<std::pair<std::size_t, std::size_t>> pairs_of(const std::vector<ForeignEvent>& events) {
  std::vector<std::pair<std::size_t, std::size_t>> pairs;
  std::unordered_map<ProcessId, std::size_t> in_flight;  // number of the pair
  for (std::size_t i = 0; i < events.size(); ++i) {
    const auto open = in_flight.find(events[i].event.process);
    const bool begins = events[i].event.type == EventType::invoke;
    if (!begins && open != in_flight.end()) {
      pairs[open->second].second = i;
      in_flight.erase(open);
      continue;
    }
    if (begins) in_flight[events[i].event.process] = pairs.size();
    pairs.emplace_back(i, none);
  }
  return pairs;
}

bool lines_show_overlaps(const std::vector<ForeignEvent>& events) {
  for (const auto& [first, second] : pairs_of(events)) {
    if (second != none && second != first + 1) return true;
  }
  return false;
}

void sort_by_times(std::vector<ForeignEvent>& events,
                   const std::function<ProcessId(ProcessId)>& another_process) {
  const auto pairs = pairs_of(events);
  std::vector<TimedOperation> operations;
  std::unordered_map<ProcessId, std::size_t> clients;
  for (const auto& [first, second] : pairs) {
    const bool is_alone = events[first].event.type != EventType::invoke;
    // What is alone shares no lane with operations.
    const std::size_t client =
        is_alone ? pairs.size() + first
                 : clients.try_emplace(events[first].event.process, clients.size()).first->second;
    operations.push_back({events[first].event.time, {}, client});
    if (second != none) operations.back().end = events[second].event.time;
  }
  const OrderInTime order = order_by_time(operations);
  std::map<std::pair<ProcessId, int>, ProcessId> lanes;
  std::vector<ForeignEvent> sorted;
  sorted.reserve(events.size());
  for (const auto& [at, is_return] : order.ends) {
    ForeignEvent& event = events[is_return ? pairs[at].second : pairs[at].first];
    if (order.lanes[at] > 0) {
      const auto [lane, is_new] =
          lanes.try_emplace({event.event.process, order.lanes[at]}, event.event.process);
      if (is_new) lane->second = another_process(event.event.process);
      event.event.process = lane->second;
    }
    sorted.push_back(std::move(event));
  }
  events = std::move(sorted);
}

std::string words_for(const Clocks& clocks, const std::vector<ForeignEvent>& events) {
  return fmt::format("time goes back from {} to {} ns", clocks.latest.count(),
                     events[clocks.goes_back].event.time.count());
}

// Whether the lines stand in the order that their indices tell, or were put in it.
bool follow_indices(std::vector<ForeignEvent>& events, const std::string& source,
                    std::vector<std::string>& warnings) {
  const Indices indices(events);
  if (!indices.are_complete || events.empty()) return false;
  if (indices.goes_back == none) return true;
  const auto is_zero = [](const ForeignEvent& one) { return one.index == 0; };
  if (std::ranges::all_of(events, is_zero)) return false;  // it was never filled in
  const ForeignEvent& back = events[indices.goes_back];
  const std::int64_t before = events[indices.goes_back - 1].index;
  const bool are_of_processes = indices.grow_by_process && indices.repeat;
  if (are_of_processes) return false;
  if (!indices.fall_by_process && indices.repeat && has_only_transactions(events)) return false;
  std::vector<ForeignEvent> sorted;
  if (!indices.repeat) {
    sorted = events;
    std::sort(sorted.begin(), sorted.end(),
              [](const ForeignEvent& a, const ForeignEvent& b) { return a.index < b.index; });
  }
  const bool times_deny_it = Clocks(events).goes_back == none && Clocks(sorted).goes_back != none;
  if (indices.repeat || times_deny_it) {
    throw HistoryError(source, back.line,
                       fmt::format("index {} after index {}: indices must be unique and "
                                   "increasing, either in the whole file or within each process",
                                   back.index, before));
  }
  warnings.push_back(
      fmt::format("{}:{}: index {} after index {}; events are ordered by index, not by line",
                  source, back.line, back.index, before));
  events = std::move(sorted);
  return true;
}

void settle_times(std::vector<ForeignEvent>& events) {
  Time latest{};
  bool is_first = true;
  for (ForeignEvent& told : events) {
    if (told.has_time && (is_first || told.event.time > latest)) latest = told.event.time;
    is_first = is_first && !told.has_time;
    told.event.time = latest;
  }
}

}  // namespace

FoundOrder settle_order(std::vector<ForeignEvent>& events, bool is_log, const std::string& source,
                        const std::function<ProcessId(ProcessId)>& another_process,
                        std::vector<std::string>& warnings) {
  FoundOrder found;
  found.is_indexed = follow_indices(events, source, warnings);
  const Clocks clocks(events);
  found.time_goes_back = clocks.goes_back != none;
  if (found.time_goes_back) {
    constexpr Time limit = std::chrono::seconds(1);
    const std::int64_t line = events[clocks.goes_back].line;
    const std::string words = words_for(clocks, events);
    const bool is_far = clocks.furthest_back > limit;
    if (found.is_indexed) {
      warnings.push_back(
          fmt::format("{}:{}: {}; events are ordered by index", source, line, words));
    } else if (!is_log && clocks.grow_by_process && clocks.are_complete) {
      found.is_by_time = true;
      found.may_be_by_lines = !is_far && lines_show_overlaps(events);
      warnings.push_back(
          fmt::format("{}:{}: {}; events are ordered by time, not by line", source, line, words));
      sort_by_times(events, another_process);
    } else if (is_far) {
      throw HistoryUnclear(source, line,
                           fmt::format("{}, by more than a second: the order of events cannot be "
                                       "determined from lines or times",
                                       words));
    } else {
      found.are_lines_doubtful = !is_log && clocks.processes > 1 && !lines_show_overlaps(events);
      warnings.push_back(fmt::format("{}:{}: {}; events are ordered by line", source, line, words));
    }
  }
  settle_times(events);
  return found;
}

OrderInTime order_by_time(std::span<const TimedOperation> operations) {
  OrderInTime order;
  for (std::size_t i = 0; i < operations.size(); ++i) {
    order.ends.push_back({i, false});
    if (operations[i].end) order.ends.push_back({i, true});
  }
  const auto time_of = [&](const OrderInTime::End& end) {
    return end.is_return ? *operations[end.operation].end : operations[end.operation].call;
  };
  std::stable_sort(order.ends.begin(), order.ends.end(),
                   [&](const OrderInTime::End& a, const OrderInTime::End& b) {
                     const Time first = time_of(a), second = time_of(b);
                     return first != second ? first < second : a.is_return < b.is_return;
                   });
  struct Lanes {
    std::vector<int> free;
    int count = 0;
  };
  std::unordered_map<std::size_t, Lanes> clients;
  order.lanes.resize(operations.size());
  for (const OrderInTime::End& end : order.ends) {
    Lanes& lanes = clients[operations[end.operation].client];
    int& lane = order.lanes[end.operation];
    if (end.is_return) {
      lanes.free.push_back(lane);
    } else if (lanes.free.empty()) {
      lane = lanes.count++;
    } else {
      lane = lanes.free.back();
      lanes.free.pop_back();
    }
  }
  return order;
}

}  // namespace faultrig
