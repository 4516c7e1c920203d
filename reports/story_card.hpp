// A story on the page: its words and its drawings in two columns. What the first story says fits a
// laptop's first screen; where it is long, details are folded.
#pragma once

#include <string>

#include "reports/report.hpp"
#include "reports/story.hpp"

namespace faultrig {

// `is_first`: it also has what concerns the whole run, such as the command that repeats it.
std::string story_card(const Report& report, const Chapter& chapter, bool is_first);
// The command that repeats the run; empty where there is none.
std::string repeat_part(const Report& report);
// What a valid run does not show, and the command that would.
std::string open_questions_part(const Report& report);

}  // namespace faultrig
