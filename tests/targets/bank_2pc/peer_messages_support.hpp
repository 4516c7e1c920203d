// Converts peer messages to and from their wire format.
#pragma once

#include <optional>

#include "targets/bank_2pc/messages.hpp"

namespace faultrig::bank_2pc {

inline Value to_body(const PeerMessage& message) { return body_of(message); }
inline std::optional<PeerMessage> peer_message(const Value& body) {
  return BodyReader<PeerMessage>::read(body);
}

}  // namespace faultrig::bank_2pc
