#include "live/disk/call_gate.hpp"

#include <fmt/format.h>

#include <string>
#include <utility>

#include "live/disk/crash_site.hpp"

namespace faultrig::live {
namespace {

constexpr std::chrono::milliseconds gate_poll_interval{1};
constexpr std::chrono::milliseconds max_wait_for_sync{10};
constexpr std::chrono::seconds max_wait_for_kill{2};
// Random file names that are not recognised as such would give new sites forever.
constexpr std::size_t max_crash_sites = 500;

}  // namespace

bool CallGate::hold(Lock& lock, const std::function<bool()>& is_held, const IsKilled& is_killed) {
  while (is_held()) {
    if (is_killed()) return false;
    changed_.wait_for(lock, gate_poll_interval);
  }
  return true;
}

bool CallGate::is_stalled() const {
  return !status_.reached.empty() && Clock::now() < stalled_until_;
}

bool CallGate::pass_change(const IsKilled& is_killed) {
  Lock lock(mutex_);
  const auto is_held = [this] { return is_stalled(); };
  return hold(lock, is_held, is_killed);
}

bool CallGate::pass_site(std::string_view operation, std::string_view path,
                         const IsKilled& is_killed) {
  std::string site = fmt::format("{} {}", operation, normalize_site_path(path));
  Lock lock(mutex_);
  const auto is_held = [this] { return is_stalled(); };
  if (!hold(lock, is_held, is_killed)) return false;
  if (status_.seen.size() >= max_crash_sites && !status_.seen.contains(site)) {
    site = fmt::format("{} (other files)", operation);
  }
  ++status_.seen[site];
  if (rule_.sites.contains(site) == rule_.is_inverted) return true;
  rule_ = {};
  status_.reached = std::move(site);
  stalled_until_ = Clock::now() + max_wait_for_kill;
  return hold(lock, is_held, is_killed);
}

bool CallGate::pass_sync(std::chrono::nanoseconds delay, const IsKilled& is_killed) {
  Lock lock(mutex_);
  ++syncs_in_progress_;
  const Clock::time_point done = Clock::now() + delay;
  while (!is_power_failing_ && Clock::now() < done) changed_.wait_until(lock, done);
  if (is_power_failing_) changed_.notify_all();
  const Clock::time_point deadline = Clock::now() + max_wait_for_kill;
  const auto is_held = [&] { return is_power_failing_ && Clock::now() < deadline; };
  const bool has_passed = hold(lock, is_held, is_killed);
  --syncs_in_progress_;
  return has_passed;
}

void CallGate::begin_power_failure() {
  Lock lock(mutex_);
  is_power_failing_ = true;
  changed_.notify_all();
  changed_.wait_for(lock, max_wait_for_sync, [this] { return syncs_in_progress_ > 0; });
}

void CallGate::end_power_failure() {
  const Lock lock(mutex_);
  is_power_failing_ = false;
}

bool CallGate::is_power_failing() {
  const Lock lock(mutex_);
  return is_power_failing_;
}

void CallGate::set_crash_points(CrashPointRule rule) {
  const Lock lock(mutex_);
  rule_ = std::move(rule);
  status_.reached.clear();
}

CrashPointStatus CallGate::crash_points() {
  const Lock lock(mutex_);
  return {is_stalled() ? status_.reached : "", status_.seen};
}

}  // namespace faultrig::live
