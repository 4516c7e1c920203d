// libFuzzer driver for the readers of a node's output: crash reports, exit statuses, thread dumps
// and the lines of an Antithesis SDK.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "harness/crash/crash.hpp"
#include "harness/crash/exit_cause.hpp"
#include "harness/crash/thread_dump.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultrig;
  CrashList tracebacks;
  ProcessLog log("n1", tracebacks);
  SdkAssertions assertions;
  std::string_view line;
  for (std::string_view text(reinterpret_cast<const char*>(data), size); !text.empty();) {
    line = text.substr(0, text.find('\n'));
    text.remove_prefix(std::min(text.size(), line.size() + 1));
    log.add_line(line, {});
    assertions.scan_line("n1", line, {});
    if (line == "flush") log.flush();
  }
  log.explain_exit(line, {}, {size % 2 == 0, false, false}, {}, {});
  assertions.record();
  read_thread_dump({reinterpret_cast<const char*>(data), size});
  return 0;
}
