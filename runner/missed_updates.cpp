#include "runner/missed_updates.hpp"

#include <algorithm>

namespace faultrig {

MissedUpdates::MissedUpdates(std::span<const Operation> operations, std::string_view workload) {
  if (workload == "counter" || workload == "bank") return;
  for (const Operation& one : operations) {
    Node& node = nodes_[one.node];
    const bool is_ok = one.outcome == Outcome::ok;
    if (one.f == "write" || one.f == "add" || one.f == "enqueue" || one.f == "cas") {
      const bool is_pair = one.f == "cas" && one.input.is_list() && !one.input.as_list().empty();
      if (one.outcome != Outcome::fail)
        node.sent.emplace(one.key, is_pair ? one.input.as_list().back() : one.input);
      node.updates += is_ok ? 1 : 0;
      has_items_ = true;
    } else if (is_ok && (one.f == "read" || one.f == "dequeue")) {
      ++node.reads;
      if (!one.output.is_list()) {
        node.shown.emplace(one.key, one.output);
        continue;
      }
      for (const Value& value : one.output.as_list()) node.shown.emplace(one.key, value);
    }
  }
}

bool MissedUpdates::misses(const Node& reader, const Node& writer) {
  constexpr int min_updates = 5;
  const auto is_from_writer = [&](const Item& item) {
    return writer.sent.contains(item) && !reader.sent.contains(item);
  };
  return writer.updates >= min_updates && reader.reads > 0 &&
         std::ranges::none_of(reader.shown, is_from_writer);
}

std::optional<bool> MissedUpdates::between(const std::string& one, const std::string& other) const {
  const auto first = nodes_.find(one), second = nodes_.find(other);
  if (!has_items_ || (first == nodes_.end() && second == nodes_.end())) return std::nullopt;
  if (first == nodes_.end() || second == nodes_.end()) return false;
  return misses(first->second, second->second) || misses(second->second, first->second);
}

}  // namespace faultrig
