#include "live/kubernetes/container_exits.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig::live {
namespace {

constexpr std::chrono::milliseconds exit_log_delay{500};
// The supervisor explains an exit within two seconds.
constexpr std::chrono::milliseconds exit_display_time{2'500};

// kubelet sends SIGTERM after a failed probe, and SIGKILL after the grace period.
bool looks_like_probe_failure(const ContainerFacts& container, const ContainerExit& exit) {
  return container.has_liveness_probe && exit.reason != "OOMKilled" &&
         (exit.code == 0 || exit.code == 137 || exit.code == 143);
}

}  // namespace

void ContainerExits::observe(const PodFacts& pod, bool is_initial, Moment now) {
  if (shown_since_ && now > *shown_since_ + exit_display_time) finish_showing(now);
  for (const ContainerFacts& container : pod.containers) {
    for (const ContainerExit& exit : container.exits) {
      const bool is_new = seen_.insert(exit.id).second;
      if (!is_new || is_initial || pod.is_terminating || was_killed(exit.id)) continue;
      if (looks_like_probe_failure(container, exit)) {
        ++probe_restarts_;
        continue;
      }
      if (pending_.empty()) waiting_since_ = now;
      pending_.push_back({container.name, exit});
    }
    const auto first = std::ranges::find(pending_, container.name, &Pending::container);
    std::int64_t& readable =
        logs_.try_emplace(container.name, is_initial ? container.restarts : 0).first->second;
    if (is_held_) continue;
    readable = first == pending_.end() ? container.restarts
                                       : std::min(container.restarts, first->exit.restart);
  }
}

void ContainerExits::note_kill(const std::vector<std::string>& groups, Moment now) {
  finish_showing(now);
  killed_groups_.insert(killed_groups_.end(), groups.begin(), groups.end());
  is_held_ = true;
}

void ContainerExits::release(Moment now) {
  finish_showing(now);
  is_held_ = false;
  waiting_since_ = now;
}

bool ContainerExits::was_killed(const std::string& container_id) const {
  return !container_id.empty() && std::ranges::any_of(killed_groups_, [&](const std::string& text) {
    return text.find(container_id) != std::string::npos;
  });
}

std::optional<std::string> ContainerExits::show(Moment now) {
  if (is_held_ || pending_.empty() || now < waiting_since_ + exit_log_delay) return std::nullopt;
  if (!shown_since_) shown_since_ = now;
  const ContainerExit& exit = pending_.front().exit;
  return fmt::format("exit {}{}", exit.code, exit.reason == "OOMKilled" ? " (OOMKilled)" : "");
}

void ContainerExits::finish_showing(Moment now) {
  if (!shown_since_) return;
  pending_.pop_front();
  shown_since_.reset();
  waiting_since_ = now;
}

}  // namespace faultrig::live
