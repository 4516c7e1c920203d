// Turns fuzzer input into a file of correctly framed records, so that it gets past the length and
// checksum checks.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "targets/kit/record_file.hpp"

namespace faultrig {

// Reads `pieces` as payloads that each follow a length byte, and returns them as records.
inline std::string framed(std::string_view pieces) {
  std::string out;
  while (!pieces.empty()) {
    const std::size_t length = static_cast<unsigned char>(pieces.front());
    pieces.remove_prefix(1);
    const std::string_view payload = pieces.substr(0, length);
    append_record(out, [&] { out += payload; });
    pieces.remove_prefix(payload.size());
  }
  return out;
}

}  // namespace faultrig
