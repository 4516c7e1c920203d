// Distinguishes a list that was truncated at a page size from one that has lost elements.
//
// Operations: add of an element; read -> a list. The history cannot prove either case, so this only
// decides when a loss is too doubtful to report.
// Cost: linear in the sizes of the reads, times a logarithm.
#pragma once

#include <memory>
#include <string>

#include "checkers/checker.hpp"

namespace faultrig {

// Returns why the acknowledged elements missing from `last_read` may be on another page; empty if
// none are missing, or pagination does not explain them. `is_growing` means that new elements have
// just arrived.
std::string why_list_seems_capped(const History& history, const Operation& last_read,
                                  bool is_growing);

// Returns whether the last read lacks exactly the oldest elements, and as many as whole pages of a
// usual size hold, while no read was longer than such a page.
bool may_be_last_page(const History& history);

// Returns whether APIs commonly limit a page to this many rows.
bool is_common_page_size(std::size_t rows);

// Returns whether the verdict is unknown only because the list stopped at a usual page size.
bool is_unknown_for_page_size(const Verdict& verdict);

// Wraps `set_checker` so that its verdict is unknown if pagination could explain all of its
// findings.
std::unique_ptr<Checker> allowing_for_pages(std::unique_ptr<Checker> set_checker);

}  // namespace faultrig
