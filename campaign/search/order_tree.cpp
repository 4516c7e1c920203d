#include "campaign/search/order_tree.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>
#include <utility>

namespace faultrig {
namespace {

using sim::OfferedStep;
using sim::OrderStep;
using sim::StepOutcome;

bool commute(const StepOutcome& a, const StepOutcome& b) {
  if (a.actor == StepOutcome::everybody || b.actor == StepOutcome::everybody) return false;
  if (a.actor == b.actor && a.actor != StepOutcome::nobody) return false;
  return !(a.asks && (b.asks || b.answers)) && !(b.asks && a.answers);
}

std::string listed_steps(std::span<const OfferedStep> offered) {
  std::vector<std::string> texts;
  for (const OfferedStep& offer : offered) {
    if (!offer.step.is_optional()) texts.push_back(to_text(offer.step));
  }
  return fmt::format("`{}`", fmt::join(texts, "; "));
}

}  // namespace

OrderTree::Level OrderTree::next_level(std::span<const OfferedStep> offered) const {
  Level level;
  level.offered.assign(offered.begin(), offered.end());
  level.left = bounds_;
  if (!levels_.empty()) {
    const Level& last = levels_.back();
    level.left = last.left;
    if (last.taken.kind == OrderStep::Kind::crash) --level.left.crashes;
    if (last.taken.crash_point > 0) --level.left.crashes;
    if (last.taken.kind == OrderStep::Kind::timer) --level.left.timers;
    for (const Sleeper& sleeper : last.asleep) {
      if (commute(sleeper.touched, *last.outcome)) level.asleep.push_back(sleeper);
    }
  }
  // One of the steps that have to come; races bring in the others.
  for (const auto& [step, cause] : offered) {
    if (std::ranges::count(level.asleep, step, &Sleeper::step) > 0) continue;
    const bool is_wanted = step.kind == OrderStep::Kind::crash   ? level.left.crashes > 0
                           : step.kind == OrderStep::Kind::timer ? level.left.timers > 0
                                                                 : level.to_try.empty();
    if (is_wanted) level.to_try.push_back(step);
  }
  return level;
}

std::optional<OrderStep> OrderTree::choose(std::span<const OfferedStep> offered) {
  if (drop_ != Drop::none) return std::nullopt;
  if (depth_ < levels_.size()) {
    const Level& level = levels_[depth_];
    if (std::ranges::equal(level.offered, offered)) return level.taken;
    note_nondeterminism(fmt::format(
        "after the same {} steps, the possible next steps were {} in one run and {} in another",
        depth_, listed_steps(level.offered), listed_steps(offered)));
    return std::nullopt;
  }
  Level level = next_level(offered);
  if (level.to_try.empty() || depth_ == max_steps) {
    drop_ = level.to_try.empty() ? Drop::seen : Drop::too_long;
    return std::nullopt;
  }
  level.taken = level.to_try.front();
  level.to_try.erase(level.to_try.begin());
  return levels_.emplace_back(std::move(level)).taken;
}

void OrderTree::note(const StepOutcome& outcome) {
  Level& level = levels_[depth_++];
  if (level.outcome) {
    if (level.outcome->digest == outcome.digest) return;
    return note_nondeterminism(fmt::format(
        "by step {}, `{}`, the nodes had behaved differently in two runs of the same order", depth_,
        to_text(level.taken)));
  }
  level.outcome = outcome;
  if (level.taken.crash_point == 0) level.of_all = outcome;
  level.of_all.answers = level.of_all.answers || outcome.answers;
  find_races(depth_ - 1);
}

void OrderTree::note_nondeterminism(std::string what) {
  drop_ = Drop::differs;
  difference_ = std::move(what);
}

// Two steps race when they do not commute and nothing else puts the one before the other.
void OrderTree::find_races(std::size_t second) {
  Level& level = levels_[second];
  const OrderStep step = level.taken.without_crash();
  level.before.reset();
  const auto put_behind = [&](std::size_t first) {
    level.before |= levels_[first].before;
    level.before.set(first);
  };
  const int cause = std::ranges::find(level.offered, step, &OfferedStep::step)->cause;
  if (cause >= 0) put_behind(static_cast<std::size_t>(cause));
  std::vector<std::size_t> racing;
  for (std::size_t first = second; first-- > 0;) {
    const Level& earlier = levels_[first];
    if (level.before[first] || commute(*earlier.outcome, *level.outcome)) continue;
    // A rest comes when nothing else can, and messages of one name keep their order.
    const bool is_fixed = earlier.taken.without_crash() == step ||
                          step.kind == OrderStep::Kind::rest ||
                          earlier.taken.kind == OrderStep::Kind::rest;
    if (!is_fixed) racing.push_back(first);
    put_behind(first);
  }
  for (const std::size_t first : racing) reverse(first, second);
}

// Sees to it that some run goes from before `first` towards `second` without it.
void OrderTree::reverse(std::size_t first, std::size_t second) {
  Level& level = levels_[first];
  std::bitset<max_steps> without;  // what does not need `first`
  std::optional<OrderStep> opening;
  for (std::size_t i = first + 1; i <= second; ++i) {
    if (i < second && levels_[i].before[first]) continue;
    const bool can_open = (levels_[i].before & without).none();
    without.set(i);
    if (!can_open) continue;
    opening = levels_[i].taken.without_crash();
    if (std::ranges::count(level.to_try, *opening) > 0 ||
        std::ranges::count(level.asleep, *opening, &Sleeper::step) > 0) {
      return;
    }
  }
  level.to_try.push_back(opening.value());
}

std::vector<OrderStep> OrderTree::steps() const {
  std::vector<OrderStep> steps;
  for (std::size_t i = 0; i < depth_; ++i) steps.push_back(levels_[i].taken);
  return steps;
}

bool OrderTree::next() {
  levels_.resize(depth_);  // a run may have ended in the middle of a step
  depth_ = 0;
  drop_ = Drop::none;
  for (; !levels_.empty(); levels_.pop_back()) {
    Level& level = levels_.back();
    level.outcome.reset();
    const int needed = level.taken.kind == OrderStep::Kind::crash ? 2 : 1;
    if (level.left.crashes >= needed && level.taken.crash_point < level.of_all.crash_points) {
      ++level.taken.crash_point;
      return true;
    }
    if (level.to_try.empty()) continue;
    level.asleep.push_back({level.taken.without_crash(), level.of_all});
    level.taken = level.to_try.back();
    level.to_try.pop_back();
    return true;
  }
  return false;
}

}  // namespace faultrig
