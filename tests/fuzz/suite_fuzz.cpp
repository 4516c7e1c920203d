// libFuzzer driver of the readers of suites: any text is read, or refused with UsageError; results
// that are read and written again read as the same results.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "campaign/suite/regression.hpp"
#include "campaign/suite/suite.hpp"
#include "harness/errors.hpp"
#include "reports/suite/json.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  try {
    faultrig::Suite suite = faultrig::read_suite(text, "fuzz");
    if (suite.cells.size() < 1000) faultrig::add_regression_seeds(text, "fuzz", suite);
  } catch (const faultrig::UsageError&) {
  }
  std::string written;
  try {
    written = faultrig::suite_json(faultrig::read_suite_json(text, "fuzz"));
  } catch (const faultrig::UsageError&) {
  }
  if (!written.empty() &&
      faultrig::suite_json(faultrig::read_suite_json(written, "again")) != written) {
    std::abort();
  }
  return 0;
}
