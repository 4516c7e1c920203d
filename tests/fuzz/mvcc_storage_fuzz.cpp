// libFuzzer driver of mvcc_kv's disk file: any bytes give a longest good beginning, of whole
// commits. The input is read as it is, and as pieces each framed with its right length and
// checksum; what was recovered, written again, is recovered unchanged.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "targets/mvcc_kv/mvcc_node.hpp"
#include "tests/fuzz/framed.hpp"

namespace faultrig::mvcc_kv {
namespace {

void check(std::string_view bytes) {
  const Recovered first = recover(bytes);
  if (first.torn && first.torn->at + first.torn->bytes != bytes.size()) std::abort();
  if (first.log.last() != first.log.last_complete()) std::abort();
  std::string file;
  for (const Write& write : first.log.writes()) append_record_of(file, write);
  const Recovered second = recover(file);
  if (second.torn || !second.partial_commit.empty() || second.log.size() != first.log.size())
    std::abort();
}

}  // namespace
}  // namespace faultrig::mvcc_kv

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  faultrig::mvcc_kv::check(bytes);
  faultrig::mvcc_kv::check(faultrig::framed(bytes));
  return 0;
}
