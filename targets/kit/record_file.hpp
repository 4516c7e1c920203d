// A file of records on a node's disk, for targets that append to a log and must know after a power
// failure where it is torn.
//
// A record is: length (4 bytes, little endian), CRC-32C of the payload (4 bytes), payload. Reading
// stops at the first record that is short, has a wrong checksum or is rejected by its reader. After
// a power failure that is the torn tail, which was never acknowledged. A bit flip in the middle
// looks the same, and loses acknowledged records (Alagappan et al., "Protocol-Aware Recovery", FAST
// 2018).
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace faultrig {

struct TornTail {
  std::size_t at = 0;     // byte where reading stopped
  std::size_t bytes = 0;  // from there to the end
  std::string why;
};

// begin_record reserves a header in `out`. Append the payload, and then pass the returned offset to
// end_record, which fills in the header.
std::size_t begin_record(std::string& out);
// Fills in the length and checksum of the record that starts at offset `begun` and ends `out`.
void end_record(std::string& out, std::size_t begun);

// Appends one record with its length and checksum. `write` must append the payload to `out`.
template <typename WritePayload>
void append_record(std::string& out, WritePayload write) {
  const std::size_t begun = begin_record(out);
  write();
  end_record(out, begun);
}

// Calls `take` for each payload in the longest valid prefix of any bytes, and returns the torn
// tail, if any. `take` returns an empty string to accept a payload, or the reason for rejecting it.
std::optional<TornTail> read_records(std::string_view bytes,
                                     const std::function<std::string(std::string_view)>& take);

// Returns the CRC-32C (Castagnoli), as in iSCSI (RFC 3720, appendix B.4). It uses the processor's
// instruction if there is one, at about three bytes per cycle. Implemented in crc32c.cpp.
std::uint32_t crc32c(std::string_view bytes);
// The portable fallback, which uses slicing-by-8: Kounavis and Berry, "A Systematic Approach to
// Building High Performance Software-Based CRC Generators" (2005).
std::uint32_t crc32c_by_tables(std::string_view bytes);

}  // namespace faultrig
