// Ends a simulation that would never end by itself.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/client.hpp"
#include "harness/sim/simulation.hpp"

namespace faultrig::sim {

bool Simulation::gets_on(const Scheduled& next) {
  if (!runaway_.is_noting()) {
    if (runaway_.gets_on(events_, now_)) return true;
    note_packets();
  }
  if (!runaway_.has_noted_enough()) runaway_.note(name_of(next));
  if (!runaway_.has_noted_enough()) return true;
  give_up(runaway_.words(now_));
  return false;
}

// The next events may all be of one link. Where enough packets are on their way, some of them, all
// over, say more.
void Simulation::note_packets() {
  std::vector<bool> is_free(packets_.size());
  for (const PacketSlot slot : free_slots_) is_free[slot] = true;
  const std::size_t count = packets_.size() - free_slots_.size();
  if (count < Runaway::enough) return;
  std::size_t seen = 0;
  for (PacketSlot slot = 0; slot < packets_.size() && !runaway_.has_noted_enough(); ++slot) {
    if (!is_free[slot] && seen++ % (count / Runaway::enough) == 0) {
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
