// The reader of what programs of stepped nodes print: whatever they say is an effect, or refused by
// name. What they send to a service is answered, with an error at worst.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "harness/node/maelstrom_services.hpp"
#include "live/stepped/protocol.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultrig;
  static MaelstromServices services{Random(1)};
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('\n', begin), text.size());
    const std::string_view line = text.substr(begin, end - begin);
    begin = end + 1;
    try {
      const live::ProgramLine said = live::parse_program_line(line, "n1");
      const auto* effect = std::get_if<Effect>(&said);
      const auto* send = effect == nullptr ? nullptr : std::get_if<SendEffect>(effect);
      if (send == nullptr || !is_maelstrom_service(send->message.dest)) continue;
      const Message answer = services.answer(send->message);
      if (answer.type().empty()) __builtin_trap();
      // What goes back is one line that can be read.
      const std::string told =
          live::encode_program_input(1, Clocks(NodeTime(0)), MessageReceived{answer}, {});
      if (told.find('\n') != told.size() - 1) __builtin_trap();
    } catch (const live::SteppedProtocolError& breach) {
      if (std::string_view(breach.what()).empty()) __builtin_trap();
    }
  }
  return 0;
}
