// Checks that faults mean the same on every backend. Each plan in scenarios/ runs on each backend,
// and must meet the expectations in its `#:` lines. To add a scenario, add a file.
//
//   #: n2 during 1 gets timed-out, broken   some operation of its clients ends with the first word,
//                                           and from then until fault 1 ends, all that begin and
//                                           end there end with one of the words; a first word may
//                                           be a choice: broken/not-sent
//   #: n1 during 1 is served                some operation begins and ends well while fault 1 lasts
//   #: n1 is served                         at any time
//   #: 1 bites only n2 -> n1, n2 -> n3      packets were dropped, and on no other link
//
// In every scenario, the verdict must be valid, every fault must take effect, and recovery must be
// measured. At the end, all nodes must be running and the network healed.
//
// On a busy host, a fault may end before any operation meets it. If there were too few operations
// to check the expectations, the scenario is run again with all times doubled.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

namespace faultrig {

// Returns the names of all scenarios, sorted.
std::vector<std::string> scenarios();
std::filesystem::path scenario_file(const std::string& name);
// Adapts a scenario to a backend that has all clients on one host.
std::string with_one_client_machine(std::string text);

struct PlayedScenario {
  int exit_code = -1;
  std::string output;
  std::filesystem::path run;  // its folder
};

// Fails the test unless a run shows what the scenario's `text` says. `play` runs a plan of this
// text.
void expect_scenario(const std::string& text, const std::string& backend,
                     const std::function<PlayedScenario(const std::string& text)>& play);

}  // namespace faultrig
