// Escaping never changes what a template means, and escaping twice adds nothing. It may make
// substitute() refuse one, as with {0} in JSON.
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
  try {
    if (faultrig::substitute(text, values) != faultrig::substitute(escaped, values)) std::abort();
  } catch (const faultrig::UsageError&) {
    return 0;
  }
  return 0;
}
