#include "campaign/search/search_speed.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "experiment/progress_watch.hpp"
#include "harness/plan/clock_speed.hpp"

namespace faultrig {
namespace {

// Beyond this, starting the nodes is most of a run.
constexpr int max_search_speed = 10;
// The speed times the CPU of the fault-free run stays below this. Most later runs have a fifth of
// its requests, and faults stop many of those.
constexpr double max_cores_per_run = 1.9;
// On the run's clock. A restart is mostly computing, which fast clocks do not speed up.
constexpr Duration max_restart_time = std::chrono::seconds(1);
// On the run's clock. It is well below the heartbeat interval of most systems.
constexpr Duration max_mean_cpu_wait = std::chrono::milliseconds(15);
constexpr std::size_t recent_runs = 8;

double share_of_successes(const RunResult& result) {
  std::uint64_t ok = 0, all = 0;
  for (const auto& [kind, counts] : result.operations) {
    ok += counts.ok;
    all += counts.ok + counts.fail + counts.info;
  }
  return all == 0 ? 0 : static_cast<double>(ok) / static_cast<double>(all);
}

std::string describe_speed(int speed) {
  return speed > 1 ? fmt::format("{} times as fast as real time", speed) : "normal speed";
}

}  // namespace

std::string kind_of_warning(std::string warning) {
  constexpr std::size_t length = 32;
  std::erase_if(warning, [](char c) { return c >= '0' && c <= '9'; });
  return warning.substr(0, length);
}

SearchSpeed::SearchSpeed(const Trial& normal, std::optional<int> given, bool wants_stalls,
                         Duration restart)
    : normal_(normal.result), is_given_(given.has_value()), speed_(given.value_or(1)) {
  const RunRecord& record = normal.run.record;
  for (const std::string& warning : record.warnings) {
    normal_warnings_.push_back(kind_of_warning(warning));
  }
  if (!is_given_ && record.cpu && record.cpu->elapsed > Duration{}) {
    const double cores = std::chrono::duration<double>(record.cpu->used) / record.cpu->elapsed;
    speed_ = static_cast<int>(std::clamp<double>(max_cores_per_run / cores, 1, max_search_speed));
    note_ = fmt::format("{}, since a run without faults used {:.0f} % of a core",
                        describe_speed(speed_), cores * 100);
    if (speed_ > 1 && restart * speed_ > max_restart_time) {
      speed_ = std::max(1, static_cast<int>(max_restart_time / restart));
      note_ = fmt::format("{}, since a node takes {:.1f} s to restart", describe_speed(speed_),
                          std::chrono::duration<double>(restart).count());
    }
  }
  allows_stalls_ = wants_stalls;
  const auto add_probes = [&](int speed) {
    if (wants_stalls) probes_.push_back({speed, true});
    if (speed > 1 && !is_given_) probes_.push_back({speed, false});
  };
  add_probes(speed_);
  if (speed_ > 3 && !is_given_) add_probes(speed_ / 3 + 1);
  if (speed_ > 1 && !is_given_) add_probes(1);
}

std::optional<SearchSpeed::Probe> SearchSpeed::next_probe() const {
  return probes_.empty() ? std::nullopt : std::optional(probes_.front());
}

std::string SearchSpeed::new_warning(const Trial& probe) const {
  for (const std::string& warning : probe.run.record.warnings) {
    if (warning.starts_with(progress_unchecked)) continue;  // it never is under stalls
    if (std::ranges::count(normal_warnings_, kind_of_warning(warning)) == 0) return warning;
  }
  return "";
}

std::string SearchSpeed::misbehavior(const Trial& probe) const {
  if (std::string warning = new_warning(probe); !warning.empty()) return warning;
  const RunResult& result = probe.result;
  if (!probe.unconfirmed.empty()) {
    return fmt::format("it showed `{}`", probe.unconfirmed.front().name());
  }
  if (result.validity == Validity::invalid) return "";  // control runs have blamed the system
  if (result.validity != Validity::valid && result.validity != normal_.validity) {
    return result.reason();
  }
  // The share varies widely, as it depends on how many clients happen to ask the leader.
  constexpr double min_ratio = 0.4;
  const double share = share_of_successes(result);
  if (share >= min_ratio * share_of_successes(normal_)) return "";
  return fmt::format("only {:.0f} % of its requests succeeded", share * 100);
}

void SearchSpeed::learn_from_probe(const Trial& probe) {
  const Probe tried = probes_.front();
  probes_.pop_front();
  const std::string why = misbehavior(probe);
  // Any thread may be stalled in production, so a confirmed finding speaks for trying stalls.
  if (tried.has_stalls) {
    allows_stalls_ = why.empty() || probe.result.validity == Validity::invalid;
    obstacle_ = why;
  }
  const bool is_last = tried.speed == 1 || is_given_;
  if (!why.empty() && !is_last) {
    if (tried.has_stalls) return;
    // A finding or a warning, as about the cycle counter, would only come later at a lower speed.
    if (!new_warning(probe).empty() || !probe.unconfirmed.empty()) {
      std::erase_if(probes_, [](const Probe& next) { return next.speed > 1; });
    }
    speed_ = probes_.empty() ? 1 : probes_.front().speed;
    note_ = fmt::format("{}, since a faster run without faults misbehaved: {}",
                        describe_speed(speed_), why);
    return;
  }
  probes_.clear();
}

bool SearchSpeed::distrust_fast_clocks(const Finding& finding) {
  if (is_given_) return false;
  if (std::exchange(speed_, 1) > 1) {
    note_ += fmt::format("; lowered to normal speed after `{}`", finding.name());
  }
  return true;
}

void SearchSpeed::learn_from_run(const RunRecord& record) {
  if (is_given_ || speed_ == 1 || !record.cpu || clock_speed(record.plan) != speed_) return;
  starved_.push_back(record.cpu->mean_wait * speed_ > max_mean_cpu_wait);
  if (starved_.size() > recent_runs) starved_.pop_front();
  if (static_cast<std::size_t>(std::ranges::count(starved_, true)) * 2 <= recent_runs) return;
  starved_.clear();
  speed_ /= 2;
  note_ += fmt::format("; lowered to {}, since threads had to wait for a processor", speed_);
}

}  // namespace faultrig
