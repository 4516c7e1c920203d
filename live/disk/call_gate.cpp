#include "live/disk/call_gate.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

namespace faultrig::live {
namespace {

constexpr std::chrono::milliseconds gate_poll_interval{1};
constexpr std::chrono::milliseconds max_wait_for_sync{10};
constexpr std::chrono::seconds max_wait_for_kill{2};
// Random file names that are not recognised as such would give new sites forever.
constexpr std::size_t max_crash_sites = 500;

constexpr std::string_view site_digits = "0123456789";
constexpr std::string_view site_hex_digits = "0123456789abcdefABCDEF";
constexpr std::string_view site_lower = "abcdefghijklmnopqrstuvwxyz";
constexpr std::string_view site_upper = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

bool has_any_of(std::string_view word, std::string_view characters) {
  return word.find_first_of(characters) != std::string_view::npos;
}

bool is_word_character(char character) {
  const std::string_view text(&character, 1);
  return has_any_of(text, site_digits) || has_any_of(text, site_lower) ||
         has_any_of(text, site_upper);
}

// mkstemp(3) draws six letters and digits. Few real words of that length have a capital inside.
bool is_from_mkstemp(std::string_view word) {
  return word.size() == 6 && has_any_of(word, site_lower) && has_any_of(word.substr(1), site_upper);
}

// Python's tempfile module draws eight characters, which may include underscores.
bool is_from_python_tempfile(std::string_view rest) {
  const std::string_view name = rest.substr(0, rest.find_first_of("./"));
  return name.size() == 11 && name.starts_with("tmp");
}

std::string normalize_site_word(std::string_view word) {
  const bool is_hex = word.find_first_not_of(site_hex_digits) == std::string_view::npos;
  if (is_hex && has_any_of(word, site_digits)) return "N";
  if (is_from_mkstemp(word)) return "X";
  std::string result;
  while (has_any_of(word, site_digits)) {
    const std::size_t first = word.find_first_of(site_digits);
    result.append(word.substr(0, first)).push_back('N');
    word.remove_prefix(std::min(word.find_first_not_of(site_digits, first), word.size()));
  }
  return result.append(word);
}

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

std::string normalize_site_path(std::string_view path) {
  std::string result = path.empty() ? "." : "";
  while (!path.empty()) {
    auto length =
        static_cast<std::size_t>(std::ranges::find_if_not(path, is_word_character) - path.begin());
    if (is_from_python_tempfile(path)) {
      result += "tmpX";
      length = 11;
    } else if (length > 0) {
      result += normalize_site_word(path.substr(0, length));
    } else {
      result += path.front() >= ' ' && path.front() <= '~' ? path.front() : '?';
      length = 1;
    }
    path.remove_prefix(length);
  }
  return result;
}

}  // namespace faultrig::live
