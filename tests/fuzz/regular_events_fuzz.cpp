// Whatever the compact reader accepts, whole or in small pieces, the general reader reads alike.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string_view>

#include "tests/checkers/history/reader_summary_support.hpp"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace faultrig;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  for (const HistoryFormat format : {HistoryFormat::edn, HistoryFormat::json,
                                     HistoryFormat::etcd_log, HistoryFormat::sessions}) {
    for (const std::size_t piece_bytes : {size + 1, 16 + size % 64}) {
      const auto fast = compact_reader_summary(text, format, Keyed::find_out, piece_bytes);
      if (fast && *fast != general_reader_summary(text, format, Keyed::find_out)) std::abort();
    }
  }
  return 0;
}
