#include "checkers/linearizability/queue_by_dequeues.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/linearizability/model_behind.hpp"
#include "checkers/linearizability/pending_window.hpp"
#include "checkers/linearizability/search.hpp"
#include "checkers/models/model.hpp"
#include "checkers/models/sequence_table.hpp"

namespace faultrig {

struct KnownEnqueue {
  std::uint32_t value;
  std::int64_t invoked_at;
  std::int64_t completed_at;  // Operation::never when unknown
  std::uint32_t interval;     // its number in the history; none for what was there at first
};

// The model that the search runs on: a queue whose enqueues and their times are known in advance,
// so that its only commands are dequeues. A state says which enqueues have been taken.
class DequeueModel : public AccumulatingModel {
 public:
  enum class Kind : std::uint8_t { take, take_unknown, saw_empty };
  struct Command {
    Kind kind;
    std::uint32_t value;
    friend bool operator==(const Command&, const Command&) = default;
  };
  // An enqueue that a dequeue takes, and the state afterwards.
  struct Taken {
    std::uint32_t enqueue;
    std::uint32_t unknown_used;  // dequeues, with this one
    ModelState state;
  };

  // `unknown_dequeues`: their invocations, ascending.
  DequeueModel(std::vector<KnownEnqueue> enqueues, std::vector<std::int64_t> unknown_dequeues,
               bool is_ever_empty, PendingWindow pending_window);

  // Returns the certain enqueues by completion, and then the unknown ones by invocation.
  const std::vector<KnownEnqueue>& enqueues() const { return enqueues_; }
  std::optional<Taken> take(ModelState state, const Command& command, std::int64_t invoked_at,
                            std::int64_t deadline);
  std::optional<ModelState> step_within(ModelState state, const Command& command,
                                        std::int64_t invoked_at, std::int64_t deadline);

  // Whether it matters when a dequeue began, beside when it ended.
  bool cares_when() const { return is_ever_empty_; }
  ModelState initial() const { return initial_; }
  bool is_pure(const Command& command) const { return command.kind == Kind::saw_empty; }
  std::size_t bytes() const { return states_.bytes(); }

  // The Model concept requires these, but only models of histories need them.
  Command compile(const Operation& operation);
  std::optional<ModelState> step(ModelState state, const Command& command);
  std::string refusal(ModelState, const Command&) const { return ""; }
  std::string describe(ModelState) const { return ""; }

 private:
  // How a state is kept: the time before which nothing more can be (two halves; 0 where it does not
  // matter), how many unknown dequeues were used, how many enqueues were taken without a gap, and
  // the numbers of those taken beyond.
  struct Content {
    std::int64_t now = 0;
    std::uint32_t unknown_used = 0;
    std::uint32_t gone = 0;
    std::vector<std::uint32_t> beyond;
  };
  Content content(ModelState state) const;
  ModelState number_of(Content content);
  // The first end among the enqueues that are left.
  std::int64_t first_end(std::uint32_t gone) const {
    return gone < certain_ ? enqueues_[gone].completed_at : Operation::never;
  }
  std::optional<std::uint32_t> first_that_may_leave(const Content& content, std::uint32_t value,
                                                    std::int64_t before) const;

  std::vector<KnownEnqueue> enqueues_;
  std::uint32_t certain_ = 0;                // how many of them surely happened
  std::vector<std::int64_t> earliest_from_;  // invocation among certain ones from here on
  std::vector<std::int64_t> unknown_dequeues_;
  bool is_ever_empty_;
  PendingWindow pending_window_;
  SequenceTable states_;
  ModelState initial_;
};

static_assert(Model<DequeueModel>);

namespace {

using DequeueKind = DequeueModel::Kind;
constexpr std::uint32_t nobody = fast_numbers::none;
constexpr std::size_t max_dequeue_guesses = 100'000;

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
  queue.dequeues.back().command = ModelAdapter<DequeueModel>::packed(command);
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
  if (values.size() * queue.unknown_numbers.size() > max_dequeue_guesses) return;
  for (const std::uint32_t number : queue.unknown_numbers) {
    for (const std::uint32_t value : values) {
      add_dequeue(queue, intervals[number], number, {DequeueKind::take_unknown, value});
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
      add_dequeue(queue, interval, number, {DequeueKind::saw_empty, 0});
    } else if (interval.is_certain()) {
      add_dequeue(queue, interval, number, {DequeueKind::take, operation.value});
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
      if (command.kind != DequeueKind::saw_empty) {
        const auto taken = model_.take(state, command, invoked_at, deadline());
        state = taken->state;
        if (command.kind == DequeueKind::take_unknown) {
          number = queue_.unknown_numbers[taken->unknown_used - 1];
          invoked_at = queue_.unknown_dequeues[taken->unknown_used - 1];
        }
        enqueue(taken->enqueue);
        now_ = std::max(now_, in_);
      }
      now_ = std::max(now_, invoked_at);
      if (command.kind == DequeueKind::saw_empty) in_ = std::max(in_, now_);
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

DequeueModel::DequeueModel(std::vector<KnownEnqueue> enqueues,
                           std::vector<std::int64_t> unknown_dequeues, bool is_ever_empty,
                           PendingWindow pending_window)
    : enqueues_(std::move(enqueues)),
      unknown_dequeues_(std::move(unknown_dequeues)),
      is_ever_empty_(is_ever_empty),
      pending_window_(pending_window) {
  std::ranges::sort(enqueues_, {}, [](const KnownEnqueue& enqueue) {
    return std::pair(enqueue.completed_at, enqueue.invoked_at);
  });
  while (certain_ < enqueues_.size() && enqueues_[certain_].completed_at != Operation::never) {
    ++certain_;
  }
  earliest_from_.assign(certain_ + 1, Operation::never);
  for (std::uint32_t i = certain_; i-- > 0;) {
    earliest_from_[i] = std::min(earliest_from_[i + 1], enqueues_[i].invoked_at);
  }
  initial_ = number_of({});
}

DequeueModel::Content DequeueModel::content(ModelState state) const {
  const SequenceTable::Sequence& kept = states_.content(state);
  const std::uint64_t now = (std::uint64_t{kept[0]} << 32) | kept[1];
  return {static_cast<std::int64_t>(now), kept[2], kept[3], {kept.begin() + 4, kept.end()}};
}

ModelState DequeueModel::number_of(Content content) {
  while (!content.beyond.empty() && content.beyond.front() == content.gone &&
         content.gone < certain_) {
    content.beyond.erase(content.beyond.begin());
    ++content.gone;
  }
  // Nothing that is left ended before `now`, so an emptiness is not held up by it.
  if (!is_ever_empty_ || content.now < first_end(content.gone)) content.now = 0;
  SequenceTable::Sequence kept = {
      static_cast<std::uint32_t>(static_cast<std::uint64_t>(content.now) >> 32),
      static_cast<std::uint32_t>(content.now), content.unknown_used, content.gone};
  kept.insert(kept.end(), content.beyond.begin(), content.beyond.end());
  return states_.number_of(std::move(kept));
}

// The first to end of those of a value that began `before` and were not taken.
std::optional<std::uint32_t> DequeueModel::first_that_may_leave(const Content& content,
                                                                std::uint32_t value,
                                                                std::int64_t before) const {
  const auto fits = [&](std::uint32_t number) {
    return enqueues_[number].value == value && enqueues_[number].invoked_at < before &&
           !std::ranges::binary_search(content.beyond, number);
  };
  for (std::uint32_t i = content.gone; i < certain_ && earliest_from_[i] < before; ++i) {
    if (fits(i)) return i;
  }
  for (std::uint32_t i = certain_; i < enqueues_.size(); ++i) {
    if (enqueues_[i].invoked_at >= before) break;
    if (!pending_window_.is_over(enqueues_[i].invoked_at, before) && fits(i)) return i;
  }
  return std::nullopt;
}

std::optional<DequeueModel::Taken> DequeueModel::take(ModelState state, const Command& command,
                                                      std::int64_t invoked_at,
                                                      std::int64_t deadline) {
  Content next = content(state);
  while (next.unknown_used < unknown_dequeues_.size() &&
         pending_window_.is_over(unknown_dequeues_[next.unknown_used], deadline)) {
    ++next.unknown_used;
  }
  if (command.kind == DequeueKind::take_unknown) {
    if (next.unknown_used == unknown_dequeues_.size()) return std::nullopt;
    invoked_at = unknown_dequeues_[next.unknown_used++];
    if (invoked_at > deadline) return std::nullopt;
  }
  const std::int64_t before = std::min(first_end(next.gone), deadline);
  const auto taken = first_that_may_leave(next, command.value, before);
  if (!taken) return std::nullopt;
  std::erase_if(next.beyond, [&](std::uint32_t number) {
    return number >= certain_ && pending_window_.is_over(enqueues_[number].invoked_at, before);
  });
  next.beyond.insert(std::ranges::upper_bound(next.beyond, *taken), *taken);
  next.now = std::max(next.now, invoked_at);
  const std::uint32_t unknown_used = next.unknown_used;
  return Taken{*taken, unknown_used, number_of(std::move(next))};
}

std::optional<ModelState> DequeueModel::step_within(ModelState state, const Command& command,
                                                    std::int64_t invoked_at,
                                                    std::int64_t deadline) {
  if (command.kind == DequeueKind::saw_empty) {
    const Content now = content(state);
    const bool is_empty = std::max(now.now, invoked_at) < first_end(now.gone);
    return is_empty ? std::optional(state) : std::nullopt;
  }
  const auto taken = take(state, command, invoked_at, deadline);
  return taken ? std::optional(taken->state) : std::nullopt;
}

DequeueModel::Command DequeueModel::compile(const Operation& operation) {
  refuse_operation(operation, "queue by its dequeues", "no operations of its own");
}

std::optional<ModelState> DequeueModel::step(ModelState state, const Command& command) {
  return step_within(state, command, 0, Operation::never);
}

std::optional<Decision> decide_queue_by_dequeues(const AnyModel& model,
                                                 std::span<const Interval> intervals,
                                                 const SearchLimits& limits) {
  if (model.collection() != CollectionKind::fifo_queue) return std::nullopt;
  const DequeuesOnly queue = dequeues_of(model, intervals);
  const bool has_guesses = queue.enqueues.empty() || queue.unknown_numbers.empty() ||
                           queue.commands.back().kind == DequeueKind::take_unknown;
  if (!has_guesses) return std::nullopt;
  const auto search = [&](const SearchLimits& within, PendingWindow pending_window) {
    ModelAdapter<DequeueModel> dequeues(queue.enqueues, queue.unknown_dequeues, queue.is_ever_empty,
                                        pending_window);
    SearchResult result = Search(dequeues, queue.dequeues, within, pending_window).run();
    DequeueModel again(queue.enqueues, queue.unknown_dequeues, queue.is_ever_empty, pending_window);
    result.order = WholeOrder(queue, again).of(result.order, result.end == SearchEnd::linearizable);
    return result;
  };
  return Decision{search_short_window_first(intervals, limits, search), "search of dequeues", {}};
}

}  // namespace faultrig
