// Kinds of options that several reference systems have, and the checks of their values.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"

namespace faultrig {

// Two options of which one must be smaller, such as a heartbeat interval and a failure timeout.
template <typename Config>
struct OptionOrder {
  std::string_view smaller_name;
  std::int64_t Config::*smaller;
  std::string_view larger_name;
  std::int64_t Config::*larger;
  std::string_view why;
};

// Sets the target's `check` to throw UsageError for settings that violate `order`.
template <typename Config>
void expect_order(SimulatedTarget& target, const std::vector<ConfigOptionOf<Config>>& options,
                  const OptionOrder<Config>& order) {
  target.check = [name = target.name, &options, order](const NodeSettings& settings,
                                                       const Surroundings&) {
    const Config config = config_from(settings, options, name);
    const std::int64_t small = config.*order.smaller, large = config.*order.larger;
    if (small < large) return;
    throw UsageError(
        fmt::format("{} is {} and {} is {}", order.smaller_name, small, order.larger_name, large),
        fmt::format("{} has to be smaller: {}", order.smaller_name, order.why));
  };
}

// Parses an enum option: sets `choice` to the index of `said` in `words`. Throws UsageError with a
// suggestion if it is not there. `what` names the option in that message, as in "conflict rule".
template <typename Choice>
void choose(Choice& choice, std::string_view what, const Value& said,
            const std::vector<std::string>& words) {
  const std::string word = said.is_string() ? said.as_string() : said.to_string();
  const auto at = std::ranges::find(words, word);
  if (at == words.end()) {
    throw UsageError("unknown " + std::string(what) + " `" + word + "`", did_you_mean(word, words));
  }
  choice = static_cast<Choice>(at - words.begin());
}

// Throws UsageError if a Byzantine node does not exist, or if there are fewer than 3f + 1 nodes.
// `liars` holds node numbers from 1, and 0 is ignored. `options` names the options that set them.
inline void check_byzantine_nodes(std::set<std::int64_t> liars, std::size_t nodes,
                                  std::string_view options) {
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
