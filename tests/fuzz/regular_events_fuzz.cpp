// Whatever the fast path for Jepsen's histories accepts, the general reader reads alike.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "checkers/history/imports/regular_events.hpp"
#include "tests/checkers/history/reader_summary_support.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultrig;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const EventSyntax syntax : {EventSyntax::edn, EventSyntax::json}) {
    AnyHistory fast;
    if (read_regular_events(text, syntax, "history", Keyed::find_out, fast) &&
        reader_summary(fast) != general_reader_summary(text, syntax, Keyed::find_out)) {
      std::abort();
    }
  }
  return 0;
}
