#include "harness/sim/runaway.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "harness/client.hpp"
#include "harness/sim/simulation.hpp"

namespace faultrig::sim {
namespace {

constexpr std::size_t max_reported = 4;

}  // namespace

// A client that never pauses gets an answer in a tenth of a millisecond at best, and what it asked
// for may be told by everybody to everybody. A node that was stopped finds all that at once.
RunawayDetector::RunawayDetector(std::size_t nodes, std::size_t clients)
    : max_burst_(50'000 + 1'000 * std::uint64_t{nodes} + 10'000 * std::uint64_t{clients}),
      max_per_second_(20'000 * std::uint64_t{nodes * nodes + 10} * (clients + 10)),
      next_look_(max_burst_) {}

bool RunawayDetector::check_progress(std::uint64_t events, Time now) {
  spent_ = events - events_;
  spent_in_ = now - looked_at_;
  events_ = events;
  looked_at_ = now;
  const double seconds = std::chrono::duration<double>(spent_in_).count();
  const double earned = std::min(seconds * static_cast<double>(max_per_second_),  // no overflow
                                 static_cast<double>(max_burst_));
  // With less than a tenth the looks would come ever sooner.
  const bool gets_on = earned * 10 >= static_cast<double>(max_burst_);
  next_look_ = events + (gets_on ? static_cast<std::uint64_t>(earned) : 0);
  return gets_on;
}

std::string RunawayDetector::describe(Time now) const {
  std::vector<std::pair<std::uint64_t, std::string>> kinds;
  for (const auto& [kind, count] : kinds_) kinds.emplace_back(count, kind);
  std::ranges::stable_sort(kinds, [](const auto& a, const auto& b) { return a.first > b.first; });
  if (kinds.size() > max_reported) kinds.resize(max_reported);
  std::vector<std::string> told;
  for (const auto& [count, kind] : kinds) told.push_back(fmt::format("{} {}", count, kind));
  return fmt::format(
      "the simulation is not making progress: {} events occurred within {:.3f} ms of virtual time, "
      "at {:.3f} s; a sample of {} contained {}",
      spent_, std::chrono::duration<double, std::milli>(spent_in_).count(),
      std::chrono::duration<double>(now).count(), noted_, fmt::join(told, ", "));
}

// Ends a simulation that would never end by itself.
[[gnu::noinline]] bool Simulation::gets_on(const Scheduled& next) {
  if (!runaway_.is_sampling()) {
    if (runaway_.check_progress(events_, now_)) return true;
    note_packets();
  }
  if (!runaway_.is_sample_complete()) runaway_.note(name_of(next));
  if (!runaway_.is_sample_complete()) return true;
  give_up(runaway_.describe(now_));
  return false;
}

// The next events may all be of one link. Where enough packets are on their way, some of them, all
// over, say more.
void Simulation::note_packets() {
  std::vector<bool> is_free(packets_.size());
  for (const PacketSlot slot : free_slots_) is_free[slot] = true;
  const std::size_t count = packets_.size() - free_slots_.size();
  if (count < RunawayDetector::sample_size) return;
  std::size_t seen = 0;
  for (PacketSlot slot = 0; slot < packets_.size() && !runaway_.is_sample_complete(); ++slot) {
    if (!is_free[slot] && seen++ % (count / RunawayDetector::sample_size) == 0) {
      runaway_.note(name_of(packets_[slot]));
    }
  }
}

std::string Simulation::name_of(const Packet& packet) const {
  const auto end = [&](Endpoint at) {
    return at < names_.size() ? names_[at] : std::string("a client");
  };
  const Message& message = packet.message;
  const std::string type =
      packet.native != nullptr ? packet.native->to_value().string_or("type", "") : message.type();
  return fmt::format(
      "{} from {} to {}", type.empty() ? "a connection event" : "`" + printable(type, 40) + "`",
      end(packet.from), packet.kind == PacketKind::service ? message.dest : end(packet.to));
}

std::string Simulation::name_of(const Scheduled& event) const {
  switch (event.what) {
    case Happening::packet:
      return name_of(packets_[event.which]);
    case Happening::timer:
      return fmt::format("timer {} of {}", event.which >> 32, names_[event.who]);
    case Happening::persisted:
      return "writes to the disk of " + names_[event.who];
    case Happening::deadline:
      return "client timeouts";
  }
  return "";
}

// What waits may be gigabytes, and the nodes' states as well.
void Simulation::give_up(std::string why) {
  queue_ = {};
  packets_ = {};
  free_slots_ = {};
  for (Machine& machine : machines_) {
    machine.held = {};
    machine.node.reset();
  }
  std::ranges::fill(states_, nullptr);
  given_up_ = std::move(why);
}

}  // namespace faultrig::sim
