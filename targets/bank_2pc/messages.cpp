#include "targets/bank_2pc/messages.hpp"

#include <fmt/format.h>

#include "harness/random.hpp"
#include "targets/kit/fields.hpp"

namespace faultrig {

std::string bank_2pc::to_text(const TxId& id) {
  return fmt::format("n{}-{}.{}", id.node + 1, id.number >> 32, id.number & 0xffffffff);
}

template <>
StructBody<bank_2pc::PeerMessage>::StructBody(bank_2pc::PeerMessage message)
    : message_(std::move(message)) {
  struct {
    std::uint64_t sum;
    void number(std::int64_t part) { sum = mix64(sum ^ static_cast<std::uint64_t>(part)); }
    void size(std::size_t) {}
    void text(const std::string& part) {
      number(std::ssize(part));
      for (const char c : part) sum = (sum ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
      number(0);
    }
  } sink{mix64(message_.index())};
  std::visit([&](const auto& content) { pour(content, sink); }, message_);
  digest_ = sink.sum;
}

}  // namespace faultrig
