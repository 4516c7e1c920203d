// A template that substitute() accepts keeps its meaning, and escaping twice adds nothing.
#include <cstdint>
#include <cstdlib>
#include <map>
#include <string>

#include "harness/plan/manifest.hpp"
#include "live/clients/http_template.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string text(reinterpret_cast<const char*>(data), size);
  const std::string escaped = faultrig::live::with_braces_escaped(text);
  if (faultrig::live::with_braces_escaped(escaped) != escaped) std::abort();
  const std::map<std::string, std::string> values = {{"key", "1"}, {"value", "2"}};
  std::string expected;
  try {
    expected = faultrig::substitute(text, values);
  } catch (const faultrig::UsageError&) {
    return 0;
  }
  if (faultrig::substitute(escaped, values) != expected) std::abort();
  return 0;
}
