// libFuzzer driver of the reader of compose files: any text is read, or refused with UsageError.
// The same text also serves as an .env file, and as a service's response to every probe.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "live/compose/compose_file.hpp"
#include "live/compose/endpoint_probe.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const auto nothing = [](const std::string&) { return std::optional<std::string>(); };
  try {
    faultrig::live::read_compose(text, "/nowhere/compose.yaml", nothing);
  } catch (const faultrig::UsageError&) {
  }
  try {
    faultrig::live::read_variable_file(text, ".env", nothing);
  } catch (const faultrig::UsageError&) {
  }
  faultrig::live::probe_endpoint([&](auto, const auto&) { return std::string(text); }, {});
  return 0;
}
