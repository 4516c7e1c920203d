#include "harness/sim/node_contract.hpp"

#include <fmt/format.h>

namespace faultrig::sim {
namespace {

bool is_file_name(std::string_view name) {
  return !name.empty() && name.find('/') == std::string_view::npos;
}

}  // namespace

// True for nearly all effects. No text is made for them.
bool NodeContract::is_usual(const Effect& effect) {
  // These cannot say anything wrong.
  if (std::holds_alternative<PeerSendEffect>(effect)) return true;
  if (const auto* send = std::get_if<SendEffect>(&effect)) {
    return send->message.src == self_ && !send->message.dest.empty() &&
           (send->message.native != nullptr || send->message.body.is_map());
  }
  if (const auto* set = std::get_if<SetTimerEffect>(&effect)) return set->after.count() >= 0;
  if (const auto* write = std::get_if<DiskWrite>(&effect)) {
    if (!is_file_name(write->file) || write->id <= last_write_) return false;
    last_write_ = write->id;
    return true;
  }
  const auto* trace = std::get_if<TraceEffect>(&effect);
  return trace == nullptr || (!trace->event.empty() && trace->fields.is_map());
}

[[gnu::noinline]] std::string NodeContract::breach(const SendEffect& send) const {
  if (send.message.src != self_) {
    return fmt::format("it sends in the name of `{}`", send.message.src);
  }
  if (send.message.dest.empty()) return "it sends a message to nobody";
  if (send.message.native == nullptr && !send.message.body.is_map()) {
    return fmt::format("it sends {} a body that is no object", send.message.dest);
  }
  return {};
}

[[gnu::noinline]] std::string NodeContract::breach(const DiskWrite& write) const {
  if (!is_file_name(write.file)) {
    return fmt::format("it writes to a file named `{}`", write.file);
  }
  return fmt::format("write {} comes after write {}: ids must grow", write.id, last_write_);
}

std::string NodeContract::breach(const Effects& effects) {
  for (const Effect& effect : effects.all()) {
    if (is_usual(effect)) continue;
    if (const auto* send = std::get_if<SendEffect>(&effect)) return breach(*send);
    if (const auto* write = std::get_if<DiskWrite>(&effect)) return breach(*write);
    if (const auto* set = std::get_if<SetTimerEffect>(&effect)) {
      return fmt::format("it sets timer {} for {} ns ago: time goes back", set->timer,
                         -set->after.count());
    }
    return "it traces an event of no name";
  }
  return {};
}

}  // namespace faultrig::sim
