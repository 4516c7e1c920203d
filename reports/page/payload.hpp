// The run as the page's script reads it: operations, faults, clocks, and which operations prove
// what.
//
// A length (4 bytes, the lowest first), that many bytes of JSON, then the columns one after the
// other; all of it gzipped and in base64, so nothing from outside can end the element it stands in.
// The reader is reports/web/payload.ts; the two change together. Cost: linear.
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

std::string page_payload(const Report& report, const std::vector<Chapter>& chapters);

// The operations of a history as columns of small numbers, for the page that a browser shows: after
// gzip they take about 6 bytes an operation, where JSON takes 15.
//
// Idea: of each operation only what a reader cannot guess. Event indices and times are told as
// steps from the operation before, whole numbers as steps from the last one of the same key, texts
// as their place in a list. Every number is a LEB128 of at most 53 bits, signed ones in zigzag.
// The reader is reports/web/columns.ts; the two change together. Cost: linear.

struct PageColumns {
  // Each is as long as there are operations, in order of invocation; but "asked_place" and
  // "answered_place" are absent where a file counts as we do.
  std::vector<std::pair<std::string_view, std::string>> columns;
  // What the numbers of "kind", "key", "node", "process" and of texts stand for.
  std::vector<std::string> kinds, keys, nodes, processes, texts;
  std::int64_t nanoseconds = 1000;  // that one step of time stands for
  bool has_short_texts = false;     // so many were so long that the later ones are cut more
};

PageColumns columns_of(std::span<const Operation> operations);

// Bytes made small and fit to stand in a page: gzip (RFC 1952). harness/archives.hpp then makes
// text of it.

std::string gzipped(std::string_view bytes);

}  // namespace faultrig
