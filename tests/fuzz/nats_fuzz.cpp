// What a NATS server sends: however it is cut, the same messages or the same refusal.
#include <cstdint>
#include <cstdlib>
#include <string_view>
#include <vector>

#include "live/clients/conversation.hpp"
#include "live/clients/nats.hpp"

namespace {

using faultrig::live::NatsMessage;

std::vector<NatsMessage> read_in_parts(std::string_view bytes, std::size_t part) {
  faultrig::live::NatsReader reader;
  std::vector<NatsMessage> messages;
  try {
    for (; !bytes.empty(); bytes.remove_prefix(std::min(part, bytes.size()))) {
      reader.feed(bytes.substr(0, part));
      while (auto message = reader.next()) messages.push_back(std::move(*message));
    }
  } catch (const faultrig::live::ProtocolError&) {
    messages.push_back({"refused", "", 0, ""});
  }
  return messages;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (read_in_parts(bytes, size + 1) != read_in_parts(bytes, 1)) std::abort();
  return 0;
}
