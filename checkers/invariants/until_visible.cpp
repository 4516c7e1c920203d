#include "checkers/invariants/set_full.hpp"

#include <algorithm>
#include <string>

#include "checkers/invariants/findings.hpp"

namespace faultrig {

void add_times_until_visible(std::vector<Duration> latencies, Verdict& verdict) {
  if (latencies.empty()) return;
  std::ranges::sort(latencies);
  const auto add = [&](const char* which, std::size_t percent) {
    const std::string name = which + std::string(until_visible);
    verdict.times[name] = latencies[(latencies.size() - 1) * percent / 100];
    verdict.statistics.emplace_back(name, short_time(verdict.times[name]));
  };
  add("median", 50);
  add("95 %", 95);
  add("99 %", 99);
  add("worst", 100);
}

}  // namespace faultrig
