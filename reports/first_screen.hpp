// What a terminal shows of a run: the verdict, why, and what to do next, on one screen of some 40
// lines. The tables behind it are those of text.hpp; story.txt and the page have everything.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "reports/report.hpp"
#include "reports/story/story.hpp"

namespace faultrig {

// Something that the reader may do: {"smallest case", "faultrig shrink runs/0001-raft_kv"}.
struct NextStep {
  std::string label;
  std::string command;
  std::string remark = {};  // below the command: what it costs or cannot do
};

struct Screen {
  std::size_t width = 98;  // columns
  bool colour = false;
  std::vector<NextStep> next = {};
};

// Ends in a newline. Whatever came from users and nodes is made fit to be shown.
std::string first_screen(const Report& report, const Story& told, const Screen& screen);

}  // namespace faultrig
