// Runs several nodes inside one. Each inner node, called a part, is a member of one Paxos group.
// Its messages, timers and files are kept apart from those of the other parts.
#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <variant>
#include <vector>

#include "harness/node/node.hpp"

namespace faultrig::shard_kv {

// A message between members of group `part`.
class PartBody final : public NativeBody {
 public:
  PartBody(std::int64_t part, Message inner)
      : part_(part), inner_(std::move(inner)), digest_(inner_.native->digest() + 31 * part) {}
  // Returns the number of the node's Paxos member that the wrapped message is for.
  std::int64_t part() const { return part_; }
  const Message& inner() const { return inner_; }
  Value to_value() const override {
    return Value::map({{"body", inner_.wire_body()}, {"part", part_}, {"type", "part"}});
  }
  std::uint64_t digest() const override { return digest_; }

 private:
  std::int64_t part_;
  Message inner_;
  std::uint64_t digest_;
};

// For each disk write of the outer node, in order: the part that made it, and its id in that part.
using Writes = std::vector<std::pair<std::int64_t, PersistId>>;

inline constexpr TimerId timers_of_part = 4;  // timer ids reserved for each part

// Runs one step of the inner `node`, and adds its effects to `effects`, tagged with `part`.
// `members` is its group, and `last` is the outer node's last write id. Replies to `nobody` are
// dropped.
template <typename Inner>
void step_part(Inner& node, std::int64_t part, const Clocks& clocks, const Input& input,
               const std::vector<NodeName>& members, Writes& writes, PersistId& last,
               Effects& effects) {
  Effects own;
  node.step(clocks, input, own);
  for (const Effect& effect : own.all()) {
    if (const auto* to_peer = std::get_if<PeerSendEffect>(&effect)) {
      const Message message = to_peer->message(members);
      effects.send(
          {message.src, message.dest, Value(), std::make_shared<const PartBody>(part, message)});
    } else if (const auto* send = std::get_if<SendEffect>(&effect)) {
      if (send->message.dest != "nobody") effects.send(send->message);
    } else if (const auto* set = std::get_if<SetTimerEffect>(&effect)) {
      effects.set_timer(set->timer + timers_of_part * static_cast<TimerId>(part + 1), set->after);
    } else if (const auto* cancel = std::get_if<CancelTimerEffect>(&effect)) {
      effects.cancel_timer(cancel->timer + timers_of_part * static_cast<TimerId>(part + 1));
    } else if (const auto* write = std::get_if<DiskWrite>(&effect)) {
      DiskWrite outer = *write;
      outer.file = std::to_string(part) + "-" + outer.file;
      outer.id = ++last;
      writes.emplace_back(part, write->id);
      effects.persist(std::move(outer));
    } else if (const auto* trace = std::get_if<TraceEffect>(&effect)) {
      Value::Map fields = trace->fields.as_map();
      fields.emplace_back("part", part);
      effects.trace(trace->event, std::move(fields));
    }
  }
}

}  // namespace faultrig::shard_kv
