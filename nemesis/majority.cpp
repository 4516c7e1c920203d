#include "nemesis/subject.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

namespace faultrig {

void Damage::add(const Damage& other) {
  held.insert(other.held.begin(), other.held.end());
  cut.insert(other.cut.begin(), other.cut.end());
}

std::size_t nodes_lost(const Damage& damage) {
  // In order: of nodes with as many cuts the first is given up.
  std::vector<std::string_view> names;
  std::vector<std::pair<std::size_t, std::size_t>> cut;
  for (const Link& link : damage.cut) {
    if (!damage.held.contains(link.from) && !damage.held.contains(link.to)) {
      names.insert(names.end(), {link.from, link.to});
    }
  }
  std::sort(names.begin(), names.end());
  names.erase(std::unique(names.begin(), names.end()), names.end());
  const auto number = [&](const std::string& name) {
    return static_cast<std::size_t>(std::lower_bound(names.begin(), names.end(), name) -
                                    names.begin());
  };
  for (const Link& link : damage.cut) {
    if (!damage.held.contains(link.from) && !damage.held.contains(link.to)) {
      cut.emplace_back(number(link.from), number(link.to));
    }
  }
  std::size_t lost = damage.held.size();
  for (; !cut.empty(); ++lost) {
    std::vector<std::size_t> counts(names.size());
    for (const auto& [from, to] : cut) {
      ++counts[from];
      ++counts[to];
    }
    const auto most =
        static_cast<std::size_t>(std::max_element(counts.begin(), counts.end()) - counts.begin());
    std::erase_if(cut, [&](const auto& link) { return link.first == most || link.second == most; });
  }
  return lost;
}

}  // namespace faultrig
