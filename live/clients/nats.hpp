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

// What a NATS server sends, cut into messages: lines, some of them followed by as many bytes as
// they say.

struct NatsMessage {
  std::string kind;     // "MSG", "HMSG", "PING", "INFO", "-ERR" ...
  std::string subject;  // of a message; else the rest of the line
  int status = 0;       // in the header of an HMSG; 0: none
  std::string data;

  friend bool operator==(const NatsMessage&, const NatsMessage&) = default;
};

class NatsReader {
 public:
  void feed(std::string_view bytes) { received_ += bytes; }
  // Nothing while none is complete. Throws StrangeAnswer for what is no message.
  std::optional<NatsMessage> next();

 private:
  std::string received_;
  std::size_t at_ = 0;  // before which everything is read
};

}  // namespace faultrig::live
