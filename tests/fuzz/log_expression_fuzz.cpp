// libFuzzer driver of the patterns of manifests. The first line of the input is a pattern, which is
// refused or searched for in the rest without a crash or a hang.
#include <cstdint>
#include <cstdlib>
#include <stdexcept>
#include <string>
#include <string_view>

#include "harness/plan/log_expression.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::size_t end = text.find('\n');
  if (end > 200) return 0;
  try {
    const faultrig::LogExpression expression{std::string(text.substr(0, end))};
    const std::string_view line = text.substr(end + 1);
    const faultrig::LogExpression::Search search = expression.search(line);
    if (!search.gave_up && search.fields.has_value() != expression.matches_line(line)) std::abort();
  } catch (const std::invalid_argument&) {
    return 0;
  }
  return 0;
}
