#include "harness/sim/runaway.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

namespace faultrig::sim {
namespace {

constexpr std::size_t most_told = 4;

}  // namespace

// A client that never pauses gets an answer in a tenth of a millisecond at best, and what it asked
// for may be told by everybody to everybody. A node that was stopped finds all that at once.
Runaway::Runaway(std::size_t nodes, std::size_t clients)
    : at_once_(50'000 + 1'000 * std::uint64_t{nodes} + 10'000 * std::uint64_t{clients}),
      a_second_(20'000 * std::uint64_t{nodes * nodes + 10} * (clients + 10)),
      next_look_(at_once_) {}

bool Runaway::gets_on(std::uint64_t events, Time now) {
  spent_ = events - events_;
  spent_in_ = now - looked_at_;
  events_ = events;
  looked_at_ = now;
  const double seconds = std::chrono::duration<double>(spent_in_).count();
  const double earned = std::min(seconds * static_cast<double>(a_second_),  // no overflow
                                 static_cast<double>(at_once_));
  // With less than a tenth the looks would come ever sooner.
  const bool gets_on = earned * 10 >= static_cast<double>(at_once_);
  next_look_ = events + (gets_on ? static_cast<std::uint64_t>(earned) : 0);
  return gets_on;
}

std::string Runaway::words(Time now) const {
  std::vector<std::pair<std::uint64_t, std::string>> kinds;
  for (const auto& [kind, count] : kinds_) kinds.emplace_back(count, kind);
  std::ranges::stable_sort(kinds, [](const auto& a, const auto& b) { return a.first > b.first; });
  if (kinds.size() > most_told) kinds.resize(most_told);
  std::vector<std::string> told;
  for (const auto& [count, kind] : kinds) told.push_back(fmt::format("{} {}", count, kind));
  return fmt::format(
      "the simulation is not making progress: {} events occurred within {:.3f} ms of virtual time, "
      "at {:.3f} s; a sample of {} contained {}",
      spent_, std::chrono::duration<double, std::milli>(spent_in_).count(),
      std::chrono::duration<double>(now).count(), noted_, fmt::join(told, ", "));
}

}  // namespace faultrig::sim
