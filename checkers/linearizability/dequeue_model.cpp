#include "checkers/linearizability/dequeue_model.hpp"

#include <algorithm>
#include <utility>

namespace faultrig {

DequeueModel::DequeueModel(std::vector<KnownEnqueue> enqueues,
                           std::vector<std::int64_t> unknown_dequeues, bool is_ever_empty,
                           SearchPatience patience)
    : enqueues_(std::move(enqueues)),
      unknown_dequeues_(std::move(unknown_dequeues)),
      is_ever_empty_(is_ever_empty),
      patience_(patience) {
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
    if (!patience_.is_over(enqueues_[i].invoked_at, before) && fits(i)) return i;
  }
  return std::nullopt;
}

std::optional<DequeueModel::Taken> DequeueModel::take(ModelState state, const Command& command,
                                                      std::int64_t invoked_at,
                                                      std::int64_t deadline) {
  Content next = content(state);
  while (next.unknown_used < unknown_dequeues_.size() &&
         patience_.is_over(unknown_dequeues_[next.unknown_used], deadline)) {
    ++next.unknown_used;
  }
  if (command.kind == Kind::take_unknown) {
    if (next.unknown_used == unknown_dequeues_.size()) return std::nullopt;
    invoked_at = unknown_dequeues_[next.unknown_used++];
    if (invoked_at > deadline) return std::nullopt;
  }
  const std::int64_t before = std::min(first_end(next.gone), deadline);
  const auto taken = first_that_may_leave(next, command.value, before);
  if (!taken) return std::nullopt;
  std::erase_if(next.beyond, [&](std::uint32_t number) {
    return number >= certain_ && patience_.is_over(enqueues_[number].invoked_at, before);
  });
  next.beyond.insert(std::ranges::upper_bound(next.beyond, *taken), *taken);
  next.now = std::max(next.now, invoked_at);
  const std::uint32_t unknown_used = next.unknown_used;
  return Taken{*taken, unknown_used, number_of(std::move(next))};
}

std::optional<ModelState> DequeueModel::step_within(ModelState state, const Command& command,
                                                    std::int64_t invoked_at,
                                                    std::int64_t deadline) {
  if (command.kind == Kind::saw_empty) {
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

}  // namespace faultrig
