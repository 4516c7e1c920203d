// A caller's way through a reset of the host: it goes, boots, and is found again.
#include <fmt/format.h>

#include <fstream>

#include "harness/errors.hpp"
#include "live/agent/agent_caller.hpp"

namespace faultrig::live {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

// An agent that refuses to reset its host says so at once; one that does not never answers.
// So much beyond some round trips.
constexpr milliseconds longest_refusal{250};
constexpr milliseconds between_boot_looks{200};

}  // namespace

// Empty when the host is being reset.
std::optional<AgentMessage> AgentCaller::refusal_to_reset(AgentStream& stream) {
  stream.write(to_bytes({AgentVerb::power_off}), usual_patience);
  const milliseconds patience = longest_refusal + 4 * round_trip_;
  const auto deadline = steady_clock::now() + patience;
  try {
    while (steady_clock::now() < deadline) {
      reader_.append(stream.read(patience));
      if (std::optional<AgentMessage> answer = reader_.next()) return answer;
    }
  } catch (const EnvironmentError&) {  // the connection went with the host
  }
  const std::lock_guard lock(mutex_);
  hello_.reset();
  status_ = {};
  answer_ = AgentMessage{};
  changed_.notify_all();
  return std::nullopt;
}

// Until the host answers on another boot than before.
void AgentCaller::await_boot() {
  const auto deadline = steady_clock::now() + reset_.boot_patience;
  std::string seen;
  while (steady_clock::now() < deadline) {
    BootReport report;
    try {
      in_stream([&](AgentStream& stream) { report = stream.ask_for_boot(follow_); });
      seen = report.boot.empty() ? "it does not report its boot id" : "it has not rebooted yet";
    } catch (const EnvironmentError& error) {
      seen = EnvironmentError(error.action, error.object, error.error).what();  // without its hint
    }
    if (!report.boot.empty() && report.boot != boot_) {
      if (report.has_folder) return adopt_files(report.sizes);
      throw EnvironmentError(
          "cannot continue",
          fmt::format("on {}: the reset removed its folder {}", where_, reset_.folder), 0,
          "choose a `folder` that is on a disk and is not emptied at boot");
    }
    std::unique_lock lock(mutex_);
    if (changed_.wait_for(lock, between_boot_looks, [&] { return is_ending_; })) break;
  }
  throw EnvironmentError(
      "cannot reconnect to",
      fmt::format("{} within {} s of its reset: {}", where_, reset_.boot_patience.count(), seen), 0,
      fmt::format("does it boot and start sshd by itself? If it only needs longer, raise "
                  "`boot_timeout_s` in the hosts file. Remove {} on the host afterward",
                  reset_.folder));
}

// What was not synced is gone there; our copies keep what we have seen of it, and go on behind.
void AgentCaller::adopt_files(const std::vector<std::int64_t>& sizes) {
  for (std::size_t i = 0; i < follow_.size(); ++i) {
    FollowedFile& file = follow_[i];
    const std::int64_t size = i < sizes.size() ? sizes[i] : 0;
    if (size >= file.offset) continue;
    file.offset = size;
    std::ofstream(file.local, std::ios::binary | std::ios::app) << '\n';
  }
}

}  // namespace faultrig::live
