#include "cli/check_limit.hpp"

#include <fmt/format.h>
#include <sys/resource.h>

#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdint>
#include <limits>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "runner/memory_limit.hpp"

namespace faultrig {
namespace {

constexpr std::uint64_t steps_a_second = 10'000'000;

enum class Measure : std::uint8_t { seconds, steps, bytes };

struct Unit {
  std::string_view name;
  std::uint64_t factor;
  Measure measure;
};

constexpr Unit units[] = {
    {"s", 1, Measure::seconds},
    {"m", 60, Measure::seconds},
    {"h", 3600, Measure::seconds},
    {"steps", 1, Measure::steps},
    {"KiB", 1024, Measure::bytes},
    {"MiB", std::uint64_t{1} << 20, Measure::bytes},
    {"GiB", std::uint64_t{1} << 30, Measure::bytes},
};

struct Amount {
  std::uint64_t number;
  Measure measure;
};

[[noreturn]] void refuse(std::string_view part) {
  throw UsageError(fmt::format("--check-limit: `{}` is not a valid limit", part),
                   "give a time (s, m, h) or a number of steps, a memory size (KiB, MiB, GiB), or "
                   "both, as in 60s,4GiB");
}

Amount amount_from(std::string_view part) {
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(part.data(), part.data() + part.size(), number);
  const std::string_view name = part.substr(static_cast<std::size_t>(end - part.data()));
  if (error != std::errc() || number == 0) refuse(part);
  for (const Unit& unit : units) {
    if (unit.name != name) continue;
    const std::uint64_t factor =
        unit.measure == Measure::seconds ? unit.factor * steps_a_second : unit.factor;
    if (number > std::numeric_limits<std::int64_t>::max() / factor) refuse(part);
    return {number * unit.factor, unit.measure};
  }
  refuse(part);
}

std::vector<Amount> amounts_from(std::string_view text) {
  std::vector<Amount> amounts;
  for (const std::string_view part : strings::split(text, ','))
    amounts.push_back(amount_from(part));
  return amounts;
}

std::optional<std::chrono::nanoseconds> time_in(const std::string& limit) {
  if (limit.empty()) return std::nullopt;
  constexpr std::uint64_t longest = 1'000'000'000;  // seconds, which nanoseconds can still tell
  std::optional<std::chrono::nanoseconds> time;
  for (const Amount& amount : amounts_from(limit)) {
    if (amount.measure != Measure::seconds) continue;
    time = std::chrono::seconds(static_cast<std::int64_t>(std::min(amount.number, longest)));
  }
  return time;
}

}  // namespace

void apply_check_limit(const std::string& text, CheckBudget& budget) {
  for (const Amount& amount : amounts_from(text)) {
    switch (amount.measure) {
      case Measure::seconds:
        budget.steps = amount.number * steps_a_second;
        break;
      case Measure::steps:
        budget.steps = amount.number;
        break;
      case Measure::bytes:
        budget.bytes = static_cast<std::size_t>(amount.number);
        break;
    }
  }
}

CheckClock::CheckClock(const std::string& limit, std::chrono::nanoseconds spent) {
  const auto granted = time_in(limit);
  if (!granted) return;
  counts_steps_ = std::ranges::count(amounts_from(limit), Measure::steps, &Amount::measure) > 0;
  // The rest is for telling what was found, before the watchdog tells less.
  const std::chrono::nanoseconds for_work = *granted - *granted / 20;
  time_ = std::make_unique<TimeLimit>(for_work - std::min(for_work, spent));
}

std::stop_token CheckClock::token() const {
  return time_ == nullptr ? std::stop_token() : time_->token();
}

CheckBudget CheckClock::applied_to(CheckBudget budget) const {
  const bool counts_time = time_ != nullptr && !counts_steps_;
  if (counts_time) budget.steps = std::numeric_limits<std::uint64_t>::max();
  return budget;
}

Watchdog::Watchdog(const std::string& limit, std::chrono::nanoseconds spent,
                   std::function<void()> too_late) {
  const auto granted = time_in(limit);
  if (!granted) return;
  const std::chrono::nanoseconds at_last = *granted + *granted / 50;
  time_.emplace(at_last - std::min(at_last, spent));
  call_.emplace(time_->token(), std::move(too_late));
}

std::string memory_limited_outside() {
  for (const auto& [resource, flag] : {std::pair(RLIMIT_AS, "-v"), std::pair(RLIMIT_DATA, "-d")}) {
    rlimit limit{};
    const bool is_set = getrlimit(resource, &limit) == 0 && limit.rlim_cur != RLIM_INFINITY;
    if (!is_set) continue;
    return fmt::format("the {} MiB that `ulimit {}` allows this process", limit.rlim_cur >> 20,
                       flag);
  }
  return "";
}

std::size_t memory_in_check_limit(const std::string& text) {
  CheckBudget budget;
  budget.bytes = 0;
  if (!text.empty()) apply_check_limit(text, budget);
  return budget.bytes;
}

std::size_t memory_for_reading(const std::string& text) {
  const std::size_t said = memory_in_check_limit(text);
  return said > 0 ? said : available_memory() / 10 * 9;
}

}  // namespace faultrig
