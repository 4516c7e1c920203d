#include "checkers/history/index_order.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <unordered_set>

namespace faultrig {
namespace {

std::int64_t index_of(const FoundMap& one) { return one.map.integer_or("index", -1); }

bool is_before(const FoundMap& a, const FoundMap& b) { return index_of(a) < index_of(b); }

// Within a second, since they may come from several clocks.
bool times_agree(const std::vector<FoundMap>& events) {
  constexpr std::int64_t second = 1'000'000'000;
  std::int64_t latest = -1;
  for (const FoundMap& one : events) {
    const std::int64_t time = one.map.integer_or("time", -1);
    if (time >= 0 && time < latest - second) return false;
    latest = std::max(latest, time);
  }
  return true;
}

}  // namespace

void order_by_index(std::vector<FoundMap>& events, const std::string& source,
                    std::vector<std::string>& warnings) {
  const auto falls = std::is_sorted_until(events.begin(), events.end(), is_before);
  if (falls == events.end()) return;
  std::unordered_set<std::int64_t> seen;
  for (const FoundMap& one : events) {
    const bool is_question = one.map.string_or("type", "") == "invoke";
    if (is_question || index_of(one) < 0 || !seen.insert(index_of(one)).second) return;
  }
  std::vector<FoundMap> sorted = events;
  std::sort(sorted.begin(), sorted.end(), is_before);
  if (!times_agree(sorted)) return;
  warnings.push_back(
      fmt::format("{}:{}: the events are not in index order, so they were sorted by index", source,
                  falls->line));
  events = std::move(sorted);
}

void drop_repeated(std::vector<FoundMap>& events) {
  std::unordered_set<Value> seen;
  std::erase_if(events, [&](const FoundMap& one) { return !seen.insert(one.map).second; });
}

}  // namespace faultrig
