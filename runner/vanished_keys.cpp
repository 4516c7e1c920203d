#include "runner/vanished_keys.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>

namespace faultrig {

const Operation* find_vanished_key(std::span<const Operation> operations) {
  constexpr int min_fresh_reads = 20;
  struct Key {
    std::int64_t written_at = Operation::never;  // when its first write was acknowledged
    std::int64_t deleted_at = Operation::never;  // when its first delete was invoked
    std::map<Value, const Operation*> writes;
    const Operation* empty_read = nullptr;  // the latest one that should have had a value
  };
  std::map<std::optional<Value>, Key> keys;
  for (const Operation& one : operations) {
    Key& key = keys[one.key];
    if (one.f == "delete") key.deleted_at = std::min(key.deleted_at, one.invoked_at);
    if (one.f != "write") continue;
    key.writes[one.input] = &one;
    if (one.outcome == Outcome::ok) key.written_at = std::min(key.written_at, one.completed_at);
  }
  const Operation* first = nullptr;
  int fresh_reads = 0, empty_reads = 0;
  for (const Operation& read : operations) {
    Key& key = keys[read.key];
    if (read.f != "read" || read.outcome != Outcome::ok || read.invoked_at < key.written_at ||
        read.completed_at > key.deleted_at) {
      continue;
    }
    if (read.output.is_nil()) {
      // A store may remove a value while it replaces it.
      const auto overlaps = [&](const auto& write) {
        return write.second->invoked_at < read.completed_at &&
               write.second->completed_at > read.invoked_at;
      };
      if (std::ranges::any_of(key.writes, overlaps)) continue;
      ++empty_reads;
      key.empty_read = &read;
      if (first == nullptr) first = &read;
      continue;
    }
    ++fresh_reads;
    const auto write = key.writes.find(read.output);
    if (key.empty_read != nullptr && key.empty_read->completed_at < read.invoked_at &&
        (write == key.writes.end() || write->second->completed_at < key.empty_read->invoked_at)) {
      return nullptr;  // the value was only late
    }
  }
  return fresh_reads >= std::max(min_fresh_reads, empty_reads) ? first : nullptr;
}

}  // namespace faultrig
