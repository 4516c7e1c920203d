#include "live/stepped/storm_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "harness/node/maelstrom_services.hpp"

namespace faultrig::live {
namespace {

using std::chrono::milliseconds;

constexpr std::int64_t max_per_instant = 20'000;
constexpr std::int64_t max_per_window = 100'000;

// What a node may send and write upon messages: for each node of the cluster at once and more every
// second, and for every request of a client to any node.
constexpr std::int64_t max_burst = 3'000;
constexpr std::int64_t a_second = 2'000;
constexpr std::int64_t a_request = 100;

// To all nodes in this thread, in all their lives: one that begins again may have to be told all
// that the others were.
thread_local std::int64_t requests = 0;

bool calls_forth_inputs(const Effect& effect) {
  return std::holds_alternative<SendEffect>(effect) || std::holds_alternative<DiskWrite>(effect);
}

}  // namespace

MessageStormDetector::MessageStormDetector(std::vector<NodeName> nodes, NodeTime now)
    : nodes_(std::move(nodes)),
      began_(now),
      windows_{Window{milliseconds(1), max_per_instant, now, 0},
               Window{milliseconds(100), max_per_window, now, 0}} {}

void MessageStormDetector::begin_run() { requests = 0; }

// Messages may be many at once: after a pause a node is handed all that came meanwhile.
std::string MessageStormDetector::after_timer(NodeTime now) {
  for (Window& window : windows_) {
    if (now - window.began >= window.length) {
      window.began = now;
      window.timers = 0;
    }
    if (++window.timers < window.max_timers) continue;
    return fmt::format(
        "it is busy without end ({} timers within {} ms of simulated time): does it set timers of "
        "no length, again and again?",
        window.timers, window.length.count());
  }
  return "";
}

std::string MessageStormDetector::check_step(NodeTime now, const Input& input,
                                             const Effects& effects) {
  if (std::holds_alternative<TimerFired>(input)) return after_timer(now);
  count_answers(input, effects);
  const std::chrono::duration<double> age = now - began_;
  const auto by_time =
      max_burst + static_cast<std::int64_t>(static_cast<double>(a_second) * age.count());
  if (answers_ <= static_cast<std::int64_t>(nodes_.size()) * by_time + a_request * requests) {
    return "";
  }
  return fmt::format(
      "it answers messages with messages without end ({} messages and writes in the first {:.2f} s "
      "of its life)",
      answers_, age.count());
}

// Timers take their time, and clients ask no more than they do.
void MessageStormDetector::count_answers(const Input& input, const Effects& effects) {
  if (std::holds_alternative<Start>(input)) return;
  if (const auto* received = std::get_if<MessageReceived>(&input)) {
    const std::string& src = received->message.src;
    if (std::ranges::count(nodes_, src) == 0 && !is_maelstrom_service(src)) {
      ++requests;
      return;
    }
  }
  answers_ += std::ranges::count_if(effects.all(), calls_forth_inputs);
}

}  // namespace faultrig::live
