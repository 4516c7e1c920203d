// Reads from a history whether the updates through one node ever reached another.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "checkers/history/history.hpp"

namespace faultrig {

class MissedUpdates {
 public:
  MissedUpdates(std::span<const Operation> operations, std::string_view workload);

  // Whether one of the nodes acknowledged several updates, and the other's reads showed none of
  // them. Returns nothing if the history cannot tell: no client used either node, or reads do not
  // return single updates, as in a counter.
  std::optional<bool> between(const std::string& one, const std::string& other) const;

 private:
  using Item = std::pair<std::optional<Value>, Value>;  // a key and a value
  struct Node {
    std::set<Item> sent;
    std::set<Item> shown;
    int updates = 0;  // the acknowledged ones
    int reads = 0;
  };
  static bool misses(const Node& reader, const Node& writer);

  std::map<std::string, Node> nodes_;
  bool has_items_ = false;
};

}  // namespace faultrig
