#include "checkers/linearizability/queue_by_dequeues.hpp"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <utility>
#include <vector>

#include "checkers/linearizability/dequeue_model.hpp"
#include "checkers/linearizability/model_behind.hpp"
#include "checkers/linearizability/search.hpp"

namespace faultrig {
namespace {

using Kind = DequeueModel::Kind;
constexpr std::uint32_t nobody = fast_numbers::none;
constexpr std::size_t most_guesses = 100'000;

// The history as the search sees it.
struct DequeuesOnly {
  std::vector<KnownEnqueue> enqueues;
  std::vector<std::int64_t> unknown_dequeues;  // invocations
  std::vector<std::uint32_t> unknown_numbers;  // and intervals
  std::vector<Interval> dequeues;
  std::vector<DequeueModel::Command> commands;  // of each
  std::vector<std::uint32_t> numbers;           // of each in the history
  bool is_ever_empty = false;
};

void add_dequeue(DequeuesOnly& queue, const Interval& interval, std::uint32_t number,
                 DequeueModel::Command command) {
  queue.dequeues.push_back(interval);
  queue.dequeues.back().command = ModelBehind<DequeueModel>::packed(command);
  queue.commands.push_back(command);
  queue.numbers.push_back(number);
}

// An unknown dequeue once for each value; the model counts how many were used.
void add_guesses(DequeuesOnly& queue, std::span<const Interval> intervals) {
  std::vector<std::uint32_t> values;
  for (const KnownEnqueue& enqueue : queue.enqueues) values.push_back(enqueue.value);
  std::ranges::sort(values);
  const auto again = std::ranges::unique(values);
  values.erase(again.begin(), again.end());
  if (values.size() * queue.unknown_numbers.size() > most_guesses) return;
  for (const std::uint32_t number : queue.unknown_numbers) {
    for (const std::uint32_t value : values) {
      add_dequeue(queue, intervals[number], number, {Kind::take_unknown, value});
    }
  }
}

DequeuesOnly dequeues_of(const AnyModel& model, std::span<const Interval> intervals) {
  DequeuesOnly queue;
  const std::span<const std::uint32_t> initial = model.contents(model.initial());
  for (std::size_t i = 0; i < initial.size(); ++i) {
    const auto before = static_cast<std::int64_t>(initial.size() - i);
    queue.enqueues.push_back({initial[i], -2 * before, -2 * before + 1, nobody});
  }
  for (std::uint32_t number = 0; number < intervals.size(); ++number) {
    const Interval& interval = intervals[number];
    const CollectionOperation operation = model.as_collection(interval.command);
    if (operation.action == CollectionAction::insert) {
      queue.enqueues.push_back(
          {operation.value, interval.invoked_at, interval.completed_at, number});
    } else if (operation.action == CollectionAction::saw_empty) {
      queue.is_ever_empty = true;
      add_dequeue(queue, interval, number, {Kind::saw_empty, 0});
    } else if (interval.is_certain()) {
      add_dequeue(queue, interval, number, {Kind::take, operation.value});
    } else {
      queue.unknown_dequeues.push_back(interval.invoked_at);
      queue.unknown_numbers.push_back(number);
    }
  }
  add_guesses(queue, intervals);
  return queue;
}

// Enqueues and dequeues together, as the header's argument builds them.
class WholeOrder {
 public:
  WholeOrder(const DequeuesOnly& queue, DequeueModel& model)
      : queue_(queue),
        model_(model),
        is_taken_(model.enqueues().size(), false),
        is_placed_(queue.dequeues.size(), false) {
    for (std::uint32_t i = 0; i < queue.dequeues.size(); ++i) {
      if (queue.dequeues[i].is_certain()) by_end_.push_back(i);
    }
    std::ranges::sort(by_end_, {}, [&](std::uint32_t i) { return queue.dequeues[i].completed_at; });
  }

  // Where `order` does not hold every dequeue, this is the beginning of an order.
  std::vector<std::uint32_t> of(const std::vector<std::uint32_t>& order, bool is_whole) {
    ModelState state = model_.initial();
    for (const std::uint32_t dequeue : order) {
      const Interval& interval = queue_.dequeues[dequeue];
      const DequeueModel::Command command = queue_.commands[dequeue];
      std::uint32_t number = queue_.numbers[dequeue];
      std::int64_t invoked_at = interval.invoked_at;
      if (command.kind != Kind::saw_empty) {
        const auto taken = model_.take(state, command, invoked_at, deadline());
        state = taken->state;
        if (command.kind == Kind::take_unknown) {
          number = queue_.unknown_numbers[taken->unknown_used - 1];
          invoked_at = queue_.unknown_dequeues[taken->unknown_used - 1];
        }
        enqueue(taken->enqueue);
        now_ = std::max(now_, in_);
      }
      now_ = std::max(now_, invoked_at);
      if (command.kind == Kind::saw_empty) in_ = std::max(in_, now_);
      add(now_, number);
      is_placed_[dequeue] = true;
    }
    enqueue_what_is_left(is_whole ? Operation::never : now_);
    std::ranges::stable_sort(placed_, {}, [](const auto& each) { return each.first; });
    std::vector<std::uint32_t> whole;
    for (const auto& [moment, number] : placed_) whole.push_back(number);
    return whole;
  }

 private:
  void add(std::int64_t moment, std::uint32_t number) {
    if (number != nobody) placed_.emplace_back(moment, number);
  }
  void enqueue(std::uint32_t which) {
    is_taken_[which] = true;
    in_ = std::max(in_, model_.enqueues()[which].invoked_at);
    add(in_, model_.enqueues()[which].interval);
  }
  void enqueue_what_is_left(std::int64_t ended_before) {
    for (std::uint32_t i = 0; i < is_taken_.size(); ++i) {
      if (!is_taken_[i] && model_.enqueues()[i].completed_at < ended_before) enqueue(i);
    }
  }
  // When the first of the dequeues that are left ends, as in the search.
  std::int64_t deadline() {
    while (first_left_ < by_end_.size() && is_placed_[by_end_[first_left_]]) ++first_left_;
    if (first_left_ == by_end_.size()) return Operation::never;
    return queue_.dequeues[by_end_[first_left_]].completed_at;
  }

  const DequeuesOnly& queue_;
  DequeueModel& model_;
  std::vector<bool> is_taken_;
  std::vector<bool> is_placed_;                                 // dequeues
  std::vector<std::uint32_t> by_end_;                           // certain dequeues
  std::size_t first_left_ = 0;                                  // in by_end_
  std::vector<std::pair<std::int64_t, std::uint32_t>> placed_;  // moment, number
  std::int64_t now_ = 0;                                        // of dequeues
  std::int64_t in_ = std::numeric_limits<std::int64_t>::min();  // of enqueues
};

}  // namespace

std::optional<Decision> decide_queue_by_dequeues(const AnyModel& model,
                                                 std::span<const Interval> intervals,
                                                 const SearchLimits& limits) {
  if (model.collection() != CollectionKind::fifo_queue) return std::nullopt;
  const DequeuesOnly queue = dequeues_of(model, intervals);
  const bool has_guesses = queue.enqueues.empty() || queue.unknown_numbers.empty() ||
                           queue.commands.back().kind == Kind::take_unknown;
  if (!has_guesses) return std::nullopt;
  const auto search = [&](const SearchLimits& within, SearchPatience patience) {
    ModelBehind<DequeueModel> dequeues(queue.enqueues, queue.unknown_dequeues, queue.is_ever_empty,
                                       patience);
    SearchResult result = Search(dequeues, queue.dequeues, within, patience).run();
    DequeueModel again(queue.enqueues, queue.unknown_dequeues, queue.is_ever_empty, patience);
    result.order = WholeOrder(queue, again).of(result.order, result.end == SearchEnd::linearizable);
    return result;
  };
  return Decision{search_impatiently_first(intervals, limits, search), "search of dequeues", {}};
}

}  // namespace faultrig
