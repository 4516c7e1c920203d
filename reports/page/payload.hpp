// Encodes a run for the page's script: its operations, faults and clocks, and the operations that
// each explanation cites.
//
// The format is a 4-byte little-endian length, that many bytes of JSON, and then the columns. All
// of it is gzipped and base64-encoded, so untrusted text cannot close the enclosing element. Keep
// it in step with its reader, reports/web/payload.ts. Cost: linear.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/operation.hpp"
#include "reports/report.hpp"
#include "reports/story/story.hpp"

namespace faultrig {

// Returns the run's operations and facts as gzipped base64, for the script of the HTML report.
std::string page_payload(const Report& report, const std::vector<Chapter>& chapters);

// The operations of a history as columns of small numbers, for the page that a browser shows: after
// gzip they take about 6 bytes an operation, where JSON takes 15.
//
// Event indices and times are deltas from the previous operation, integers are deltas from the last
// one of the same key, and strings are indices into a list. Every number is a LEB128 of at most 53
// bits, zigzag-encoded if signed. Keep this in step with its reader, reports/web/columns.ts. Cost:
// linear.
struct PageColumns {
  // The name and bytes of each column, which has an entry for each operation in order of
  // invocation. "asked_place" and "answered_place" are omitted if positions in the file equal event
  // indices.
  std::vector<std::pair<std::string_view, std::string>> columns;
  // The string tables that the columns "kind", "key", "node" and "process", and text values, index
  // into.
  std::vector<std::string> kinds, keys, nodes, processes, texts;
  std::int64_t nanoseconds = 1000;  // the unit of the time columns
  bool has_short_texts = false;     // there was so much text that later values were cut shorter
};

// Encodes the operations as compact binary columns and string tables, for the HTML report's script.
PageColumns columns_of(std::span<const Operation> operations);

// Compresses bytes with gzip (RFC 1952).
std::string gzipped(std::string_view bytes);

}  // namespace faultrig
