// How many Byzantine nodes a cluster tolerates, for systems whose options name them.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <set>
#include <string_view>

#include "harness/errors.hpp"

namespace faultrig {

// `liars` are numbers of nodes, 0 for none, and `options` says in words where they come from.
// Throws UsageError for a node that is not there, and for too many.
inline void check_liars(std::set<std::int64_t> liars, std::size_t nodes, std::string_view options) {
  liars.erase(0);
  if (liars.empty()) return;
  if (*liars.rbegin() > static_cast<std::int64_t>(nodes)) {
    throw UsageError(fmt::format("node {} is to lie, and there are {}", *liars.rbegin(), nodes),
                     fmt::format("{} are numbers of nodes, from 1", options));
  }
  const std::size_t needed = 3 * liars.size() + 1;
  if (nodes >= needed) return;
  throw UsageError(
      fmt::format("{} nodes do not stand {} that lie{}", nodes, liars.size(),
                  liars.size() == 1 ? "s" : ""),
      fmt::format(
          "f liars take 3f + 1 nodes: a quorum has to do without f silent ones, and most of "
          "it must be honest (Castro and Liskov, 1999): --nodes {}",
          needed));
}

}  // namespace faultrig
