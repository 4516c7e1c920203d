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
std::string next_page_of(const HttpAnswer& answer, const std::string& target);

// Joins the pages of each read of one list.
//
// A row that is inserted between two requests shifts the others, so one of them may appear on two
// pages. Such a repeat counts only if a read that had ended before had exactly the same pages.
class PageJoiner {
 public:
  // Take this before asking for the first page.
  std::uint64_t version() const { return version_; }
  Value::List join(std::vector<Value::List> pages, std::uint64_t version_at_start);

 private:
  std::vector<Value::List> previous_;
  std::uint64_t version_ = 0;  // of `previous_`
};

}  // namespace faultrig::live
