#include "checkers/linearizability/object_parts.hpp"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <utility>
#include <vector>

#include "checkers/linearizability/register/operation.hpp"

namespace faultrig {
namespace {

// What one part is asked for.
struct Part {
  std::vector<std::uint32_t> intervals;
  std::vector<PartAccess> accesses;  // of each
  std::int64_t initial = 0;
  std::optional<SearchResult> decided;  // orders count in `intervals`
  std::vector<std::uint32_t> contradiction;
};

RegisterOperation on_register(const PartAccess& access, const Interval& interval) {
  using Kind = RegisterOperation::Kind;
  RegisterOperation operation;
  operation.kind = !access.written ? Kind::read : access.seen ? Kind::cas : Kind::write;
  operation.expected = static_cast<ModelState>(access.seen.value_or(0));
  operation.desired = static_cast<ModelState>(access.written.value_or(0));
  operation.invoked_at = interval.invoked_at;
  operation.completed_at = interval.completed_at;
  return operation;
}

class PartsChecker {
 public:
  PartsChecker(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits)
      : intervals_(intervals), limits_(limits) {
    const ObjectParts object = model.parts();
    are_sums_ = object.are_sums;
    parts_.resize(object.initial.size());
    if (parts_.empty()) return;
    for (std::size_t i = 0; i < parts_.size(); ++i) parts_[i].initial = object.initial[i];
    std::vector<PartAccess> accesses;
    std::size_t all = 0;
    for (std::uint32_t i = 0; i < intervals.size() && all <= max_accesses; ++i) {
      accesses.clear();
      model.add_accesses(intervals[i].command, accesses);
      all += accesses.size();
      is_product_ = is_product_ && accesses.size() == 1;
      for (const PartAccess& access : accesses) {
        parts_[access.part].intervals.push_back(i);
        parts_[access.part].accesses.push_back(access);
      }
    }
    if (all > max_accesses) parts_.clear();
  }

  std::optional<Decision> run() {
    std::vector<Part*> pending;
    for (Part& part : parts_) {
      if (!part.intervals.empty()) pending.push_back(&part);
    }
    if (pending.empty()) return std::nullopt;
    for (std::uint64_t share = first_share; !pending.empty(); share *= 8) {
      for (Part* part : pending) {
        check(*part, limits_.after(steps_, share * part->intervals.size()));
        if (part->decided && part->decided->end == SearchEnd::impossible) return violation(*part);
        if (steps_ >= limits_.steps || limits_.stop.stop_requested()) return std::nullopt;
      }
      std::erase_if(pending, [](const Part* part) { return part->decided.has_value(); });
      if (!is_product_ || are_sums_) return std::nullopt;  // no order is proved
    }
    return ordered();
  }

 private:
  static constexpr std::size_t max_accesses = 4'000'000;
  static constexpr std::uint64_t first_share = 200;  // steps an operation

  void check(Part& part, const SearchLimits& limits) {
    if (are_sums_) {
      steps_ += part.intervals.size();
      const auto beyond = read_beyond_bounds(part.initial, part.accesses, spans_of(part));
      if (!beyond) return;
      part.decided.emplace();
      part.decided->stuck_at = intervals_[part.intervals[*beyond]].completed_at;
      return;
    }
    std::vector<RegisterOperation> operations;
    operations.reserve(part.intervals.size());
    for (std::size_t i = 0; i < part.intervals.size(); ++i) {
      operations.push_back(on_register(part.accesses[i], intervals_[part.intervals[i]]));
    }
    auto decision = decide_register(operations, static_cast<ModelState>(part.initial), limits);
    if (!decision) return;
    steps_ += decision->result.steps;
    bytes_ = std::max(bytes_, decision->result.bytes);
    configurations_ += decision->result.configurations;
    if (!is_decision(decision->result.end)) return;
    part.decided = std::move(decision->result);
    part.contradiction = std::move(decision->contradiction);
  }

  std::vector<Span> spans_of(const Part& part) const {
    std::vector<Span> spans;
    for (const std::uint32_t number : part.intervals) {
      spans.push_back({intervals_[number].invoked_at, intervals_[number].completed_at});
    }
    return spans;
  }

  Decision decision_of(SearchEnd end) const {
    SearchResult result;
    result.end = end;
    result.steps = steps_;
    result.configurations = configurations_;
    result.bytes = bytes_ + intervals_.size() * 4 * sizeof(PartAccess);
    return {std::move(result), "each part alone", {}};
  }

  // Operations about one part contradict each other without the rest only where they are about
  // nothing else.
  Decision violation(const Part& part) const {
    Decision decision = decision_of(SearchEnd::impossible);
    decision.result.stuck_at = part.decided->stuck_at;
    if (!is_product_) return decision;
    for (const std::uint32_t position : part.contradiction) {
      decision.contradiction.push_back(part.intervals[position]);
    }
    return decision;
  }

  // An operation of a part takes effect as soon as all before it have begun, which is before it
  // ends, since the part's order keeps real time. By these moments the parts interleave.
  Decision ordered() const {
    Decision decision = decision_of(SearchEnd::linearizable);
    std::vector<std::pair<std::int64_t, std::uint32_t>> moments;
    for (const Part& part : parts_) {
      if (part.intervals.empty()) continue;
      if (part.decided->order.empty()) return decision;  // no order is told
      std::int64_t moment = 0;
      for (const std::uint32_t position : part.decided->order) {
        const std::uint32_t number = part.intervals[position];
        moment = std::max(moment, intervals_[number].invoked_at);
        moments.emplace_back(moment, number);
      }
    }
    std::ranges::stable_sort(moments, {}, [](const auto& each) { return each.first; });
    for (const auto& [moment, number] : moments) decision.result.order.push_back(number);
    return decision;
  }

  std::span<const Interval> intervals_;
  SearchLimits limits_;
  bool are_sums_ = false;
  std::vector<Part> parts_;
  bool is_product_ = true;
  std::uint64_t steps_ = 0;
  std::size_t configurations_ = 0;
  std::size_t bytes_ = 0;
};

// A number that changes, and the largest that it has been since some moment.
class PeakSince {
 public:
  explicit PeakSince(std::int64_t value) : peaks_({{Operation::never, value}}) {}

  // Moments ascend.
  void add(std::int64_t moment, std::int64_t amount) {
    const std::int64_t value = peaks_.back().value + amount;
    peaks_.back().until = moment;
    while (!peaks_.empty() && peaks_.back().value <= value) peaks_.pop_back();
    peaks_.push_back({Operation::never, value});
  }
  std::int64_t since(std::int64_t moment) const {
    return std::ranges::lower_bound(peaks_, moment, {}, &Peak::until)->value;
  }

 private:
  struct Peak {
    std::int64_t until;
    std::int64_t value;
  };
  std::vector<Peak> peaks_;  // each higher than all later values; the last is the present one
};

struct SumEvent {
  std::int64_t moment;
  bool is_end;  // at one moment beginnings come first, so the two overlap
  std::size_t access;
  friend auto operator<=>(const SumEvent&, const SumEvent&) = default;
};

bool may_wrap(std::int64_t initial, std::span<const PartAccess> accesses) {
  double largest = std::abs(static_cast<double>(initial));
  for (const PartAccess& access : accesses) {
    largest += std::abs(static_cast<double>(access.added));
  }
  return largest > 4e18;
}

}  // namespace

std::optional<Decision> decide_by_parts(AnyModel& model, std::span<const Interval> intervals,
                                        const SearchLimits& limits) {
  return PartsChecker(model, intervals, limits).run();
}

std::optional<std::size_t> read_beyond_bounds(std::int64_t initial,
                                              std::span<const PartAccess> accesses,
                                              std::span<const Span> spans) {
  if (may_wrap(initial, accesses)) return std::nullopt;
  std::vector<SumEvent> events;
  for (std::size_t i = 0; i < accesses.size(); ++i) {
    if (accesses[i].added != 0) events.push_back({spans[i].invoked_at, false, i});
    if (spans[i].completed_at != Operation::never)
      events.push_back({spans[i].completed_at, true, i});
  }
  std::sort(events.begin(), events.end());
  PeakSince most(initial), negated_least(-initial);
  for (const auto& [moment, is_end, i] : events) {
    const PartAccess& access = accesses[i];
    if (is_end && access.seen) {
      const std::int64_t begin = spans[i].invoked_at;
      if (*access.seen > most.since(begin) || *access.seen < -negated_least.since(begin)) return i;
    }
    if (access.added == 0) continue;
    // What raises the sum may do so from its beginning, and what lowers it must by its end.
    if ((access.added > 0) != is_end) {
      most.add(moment, access.added);
    } else {
      negated_least.add(moment, -access.added);
    }
  }
  return std::nullopt;
}

}  // namespace faultrig
