// The short terminal report of a run: the verdict, the reason and what to do next, in about 40
// lines. text.hpp has the detailed tables, and story.txt and the HTML page have everything.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "reports/report.hpp"
#include "reports/story/story.hpp"

namespace faultrig {

// A suggested command: {"smallest case", "faultrig shrink runs/0001-raft_kv"}.
struct NextStep {
  std::string label;
  std::string command;
  std::string remark = {};  // its cost or limits, printed below it; may be empty
};

// The options of the short terminal report.
struct Screen {
  std::size_t width = 98;  // columns
  bool colour = false;
  std::vector<NextStep> next = {};
};

// Returns the short terminal report, ending in a newline. Text from users and nodes is escaped.
std::string first_screen(const Report& report, const Story& told, const Screen& screen);

}  // namespace faultrig
