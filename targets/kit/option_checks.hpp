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

// Two options of a node of which one has to be smaller, as a time between signs of life and the
// time after which a silent node counts as dead.

template <typename Config>
struct OptionOrder {
  std::string_view smaller_name;
  std::int64_t Config::*smaller;
  std::string_view larger_name;
  std::int64_t Config::*larger;
  std::string_view why;
};

// From now on the target refuses settings in which it is not; throws UsageError then.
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

// An option of a reference system that is one of a few words, each of which stands for the value of
// an enumeration, in its order.

// `what` is said of a word that is none of them: "conflict rule". Throws UsageError, with the
// nearest word.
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

// How many Byzantine nodes a cluster tolerates, for systems whose options name them.

// `liars` are numbers of nodes, 0 for none, and `options` says in words where they come from.
// Throws UsageError for a node that is not there, and for too many.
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
