// Tells a list that is cut off at a page size from one that has lost elements.
//
// Operations: add of an element; read -> a list. The history cannot prove either case, so this only
// decides when a loss is too doubtful to report.
// Cost: linear in the sizes of the reads, times a logarithm.
#pragma once

#include <memory>
#include <string>

#include "checkers/checker.hpp"

namespace faultrig {

// Why the acknowledged elements that `last_read` lacks may be on another page; empty if it lacks
// none, or if a page does not explain them. `is_growing`: new elements have just arrived.
std::string why_list_seems_capped(const History& history, const Operation& last_read,
                                  bool is_growing);

// The verdict of `set_checker`, but unknown if all that it finds may be due to a capped list.
std::unique_ptr<Checker> allowing_for_pages(std::unique_ptr<Checker> set_checker);

}  // namespace faultrig
