// A uniform view of the bundled targets' bug tables and scenarios, for tests that apply to all of
// them.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "tests/targets/scenario_support.hpp"

namespace faultrig {

struct BugRow {
  std::size_t number;  // the value of the enumerator
  std::string name, summary, breaks, shows, source, teaches;
};

struct BundledTarget {
  std::string name;  // the name of its folder
  std::size_t bug_count = 0;
  std::vector<BugRow> bugs;
  // Parses a list of bug names, and returns for each row whether it is on. Throws UsageError.
  std::function<std::vector<bool>(const std::string& text)> switched_on;
  std::function<ScenarioResult(const std::string& text, bool with_bug)> run_scenario;
  std::string scenarios() const { return name + "/scenarios"; }
};

const std::vector<BundledTarget>& bundled_targets();

}  // namespace faultrig
