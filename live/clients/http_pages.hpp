// Lists that an HTTP API returns in pages. Cost: linear, and a logarithm for each element.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/history/value.hpp"
#include "live/clients/http_exchange.hpp"

namespace faultrig::live {

// The path and query of the next page, from a Link header (RFC 8288) or from a URL in one of the
// usual fields of the body; empty on the last page. `target` is the request that was answered. The
// host of a URL is ignored, so a request never leaves the node under test.
std::string next_page_of(const HttpResponse& answer, const std::string& target);

// The ID of each row from which `path` picks an element, if the rows have a field such as `id`
// beside it; otherwise empty.
Value::List row_ids_in(const std::string& body, const std::string& path);

// Joins the pages of each read of one list.
//
// One row may appear on two pages: a row that is inserted between two requests shifts the others,
// and a cursor may include the row that it names. IDs tell such a repeat from a duplicate. Without
// them, it counts only if a read that had ended before had exactly the same pages, and not every
// page begins with the last element of the one before. Pages that are cached one by one look stable
// while they overlap, so an overlap counts only in a list that has only ever grown at its end.
class PageJoiner {
 public:
  // Returns the version of the pages remembered from earlier reads. Call it before requesting the
  // first page, and pass the result to `join`.
  std::uint64_t version() const { return version_; }
  // Returns the elements of all pages, without overlaps. `ids` are those of `row_ids_in`, for all
  // pages in order.
  Value::List join(std::vector<Value::List> pages, std::uint64_t version_at_start,
                   const Value::List& ids = {});
  // Counts an empty page, and returns whether its link should still be followed. A filter can leave
  // a page empty, but some lists link to empty pages for ever. The count spans reads, since each
  // may time out first.
  bool follows_empty_page() { return ++fruitless_pages_ <= max_fruitless_pages; }
  // Resets the count of empty pages. Call this if the page after an empty one had rows, or was the
  // last.
  void note_end_of_empty_pages() { fruitless_pages_ = 0; }

 private:
  static constexpr std::uint64_t max_fruitless_pages = 20;

  std::uint64_t fruitless_pages_ = 0;
  std::vector<Value::List> previous_;
  std::uint64_t version_ = 0;  // of `previous_`
  bool has_grown_at_end_ = false;
  bool has_shifted_ = false;  // its first page has changed
};

}  // namespace faultrig::live
