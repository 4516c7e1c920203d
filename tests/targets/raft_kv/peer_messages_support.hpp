// Converts peer messages to and from their wire format.
#pragma once

#include <optional>

#include "targets/raft_kv/messages.hpp"

namespace faultrig::raft_kv {

inline Value to_body(const PeerMessage& message) { return body_of(message); }
inline std::optional<PeerMessage> peer_message(const Value& body) {
  return BodyReader<PeerMessage>::read(body);
}

}  // namespace faultrig::raft_kv
