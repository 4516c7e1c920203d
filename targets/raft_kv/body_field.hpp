// Finds a field of a request or a reply by a literal name.
//
// A simulated run does this fifty thousand times. Where the compiler knows the name, a comparison
// takes two or three instructions, so this is always inlined. Cost: linear in the number of fields.
#pragma once

#include <cstring>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig::raft_kv {

// Returns the named field of a message body, or null if it has none. It is an inlined Value::find.
[[gnu::always_inline]] inline const Value* body_field(const Value& body, std::string_view name) {
  if (!body.is_map()) return nullptr;
  for (const auto& [key, field] : body.as_map()) {
    if (key.size() == name.size() && std::memcmp(key.data(), name.data(), name.size()) == 0) {
      return &field;
    }
  }
  return nullptr;
}

}  // namespace faultrig::raft_kv
