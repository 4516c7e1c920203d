// Clients of NATS JetStream, by its text protocol: a stream `faultrig` keeps what is published
// below that subject, and a message counts once the server has acknowledged it.
//
// Options: `replicas` of the stream (1).
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

ClientMaker nats_client(const ClientSettings& settings);

// One message from a NATS server: a line, perhaps followed by a payload whose length it gives.
struct NatsMessage {
  std::string kind;     // "MSG", "HMSG", "PING", "INFO", "-ERR" ...
  std::string subject;  // the subject of a MSG or HMSG; otherwise the rest of the line
  int status = 0;       // in the header of an HMSG; 0: none
  std::string data;

  friend bool operator==(const NatsMessage&, const NatsMessage&) = default;
};

// Splits the bytes from a NATS server into messages.
class NatsReader {
 public:
  void feed(std::string_view bytes) { received_ += bytes; }
  // Returns the next complete message, if there is one. Throws `ProtocolError` for malformed input.
  std::optional<NatsMessage> next();

 private:
  std::string received_;
  std::size_t at_ = 0;  // the offset of the first unparsed byte
};

}  // namespace faultrig::live
