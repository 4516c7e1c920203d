// What jepsen.log says about a test of Jepsen or Maelstrom, apart from its operations.
//
// Jepsen prints the test's map when it starts. That is not valid EDN, so single entries are picked
// out of it. Cost: linear.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace faultrig {

struct JepsenTest {
  std::vector<std::string> names;  // of the test and its workload; nested entries are included
  std::vector<std::string> consistency_models;
  bool is_complete = false;  // the generator ran to its end, final reads included
};

JepsenTest read_jepsen_test(std::string_view log);

// A log written with --logging-json in the usual layout, line for line; empty for any other text.
// Throws HistoryError for a line that is not JSON, unless it is a truncated last one.
std::optional<std::string> plain_jepsen_log(std::string_view text, const std::string& source);

}  // namespace faultrig
