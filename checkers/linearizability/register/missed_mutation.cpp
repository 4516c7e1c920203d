#include "checkers/linearizability/register/missed_mutation.hpp"

#include <algorithm>
#include <iterator>

namespace faultrig {
namespace {

bool can_grow_into(const Value& start, const Value& seen) {
  if (start.is_nil()) return true;
  if (start.is_string()) return seen.is_string() && seen.as_string().starts_with(start.as_string());
  if (!seen.is_list()) return false;
  return std::ranges::mismatch(start.as_list(), seen.as_list()).in1 == start.as_list().end();
}

// Recent appends stand near the end, so the search begins there.
bool shows_appended(const Value& seen, const Value& appended) {
  if (seen.is_list()) {
    const Value::List& items = seen.as_list();
    return std::find(items.rbegin(), items.rend(), appended) != items.rend();
  }
  return seen.is_string() && appended.is_string() &&
         seen.as_string().rfind(appended.as_string()) != std::string::npos;
}

class MutationTimes {
 public:
  MutationTimes(const AnyModel& model, std::span<const Interval> intervals) : model_(model) {
    for (const Interval& interval : intervals) {
      if (model.is_pure(interval.command)) continue;
      if (model.written(interval.command)) writes_.push_back({interval.invoked_at, &interval});
      if (interval.is_certain()) completed_.push_back({interval.completed_at, &interval});
    }
    std::ranges::sort(writes_, {}, &Entry::at);
    std::ranges::sort(completed_, {}, &Entry::at);
    for (const Entry& write : writes_) {
      const std::int64_t end = write.interval->completed_at;
      last_end_.push_back(last_end_.empty() ? end : std::max(last_end_.back(), end));
    }
    for (std::size_t i = 1; i < completed_.size(); ++i) {
      const Interval* const before = completed_[i - 1].interval;
      if (before->invoked_at > completed_[i].interval->invoked_at) completed_[i].interval = before;
    }
  }

  bool is_stale(const Interval& read, const Value& seen) const {
    const auto after = std::ranges::lower_bound(completed_, read.invoked_at, {}, &Entry::at);
    if (after == completed_.begin()) return false;
    const Interval& mutation = *std::prev(after)->interval;
    const auto appended = model_.appended(mutation.command);
    if (appended && shows_appended(seen, model_.value_of(*appended))) return false;
    return !may_be_overwritten(mutation, read, seen);
  }

 private:
  struct Entry {
    std::int64_t at;
    const Interval* interval;
  };

  // Whether the write out of which `seen` grew may be this mutation, or may follow it.
  bool may_be_overwritten(const Interval& mutation, const Interval& read, const Value& seen) const {
    constexpr std::size_t max_writes = 256;  // one unknown write keeps all later ones in question
    const auto late = std::ranges::upper_bound(writes_, read.completed_at, {}, &Entry::at);
    const auto begun = static_cast<std::size_t>(late - writes_.begin());
    for (std::size_t end = begun; end > 0 && last_end_[end - 1] >= mutation.invoked_at; --end) {
      if (begun - end >= max_writes) return true;
      const Interval& write = *writes_[end - 1].interval;
      if (write.completed_at < mutation.invoked_at) continue;
      if (can_grow_into(model_.value_of(*model_.written(write.command)), seen)) return true;
    }
    return false;
  }

  const AnyModel& model_;
  std::vector<Entry> writes_;           // by invocation
  std::vector<std::int64_t> last_end_;  // of the writes up to this one
  std::vector<Entry> completed_;        // by completion: the mutation so far that began last
};

// A compare-and-set may have seen what began after the read ended, so that is kept as well.
std::vector<std::uint32_t> read_with_mutations(const AnyModel& model,
                                               std::span<const Interval> intervals,
                                               std::uint32_t read) {
  const auto is_mutation = [&](const Interval& one) { return !model.is_pure(one.command); };
  std::int64_t until = intervals[read].completed_at;
  const bool has_open_cas = std::ranges::any_of(intervals, [&](const Interval& one) {
    return is_mutation(one) && model.observed(one.command) && one.invoked_at <= until &&
           one.completed_at > until;
  });
  if (has_open_cas) until = Operation::never;
  std::vector<std::uint32_t> numbers;
  for (std::uint32_t i = 0; i < intervals.size(); ++i) {
    if (i == read || (is_mutation(intervals[i]) && intervals[i].invoked_at <= until)) {
      numbers.push_back(i);
    }
  }
  return numbers;
}

}  // namespace

std::optional<MissedMutation> find_missed_mutation(const AnyModel& model,
                                                   std::span<const Interval> intervals) {
  const MutationTimes mutations(model, intervals);
  std::optional<std::uint32_t> first;
  for (std::uint32_t i = 0; i < intervals.size(); ++i) {
    const Interval& read = intervals[i];
    if (!read.is_certain() || !model.is_pure(read.command)) continue;
    if (first && intervals[*first].completed_at <= read.completed_at) continue;
    const auto seen = model.observed(read.command);
    if (seen && mutations.is_stale(read, model.value_of(*seen))) first = i;
  }
  if (!first) return std::nullopt;
  return MissedMutation{*first, read_with_mutations(model, intervals, *first)};
}

}  // namespace faultrig
