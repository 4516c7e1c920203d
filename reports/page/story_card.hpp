// A violation on the HTML page: its explanation and its drawings.
#pragma once

#include <optional>
#include <string>

#include "reports/report.hpp"
#include "reports/story/story.hpp"

namespace faultrig {

// Renders one chapter as HTML, with its text and figures in two columns. Long details are
// collapsed, so that the first card fits a laptop's screen. That card (`is_first`) also has what
// concerns the whole run, such as the command to reproduce it.
std::string story_card(const Report& report, const Chapter& chapter, bool is_first);
// Returns HTML with the command that reproduces the run; empty if there is none.
std::string repeat_part(const Report& report);
// Returns HTML that says what a valid run has not tested, and which command would test it.
std::string open_questions_part(const Report& report);

// Returns the HTML figures for a chapter, the most informative first: the operations that prove the
// violation, and a chart that suits its kind of evidence.
std::vector<std::string> drawings_of(const Report& report, const Chapter& chapter);

// Returns a figure of the messages that led to the violation; empty if they were not recorded. For
// the first chapter (`is_first`) it shows the underlying cause, if the nodes revealed one.
std::string messages_figure(const Report& report, const Chapter& chapter, bool is_first);
// Returns the first violated invariant about the nodes' internal state, a likely root cause;
// nullptr if there is none.
const BrokenInvariant* first_sign(const Report& report);
// Returns the label for a violated internal invariant: "First sign inside", or just "Inside" if it
// came after the operations of the anomaly in `told`.
std::string_view words_for_sign(const BrokenInvariant& sign, const Chapter& told);
// Returns the time up to which the report needs the run's messages; nullopt if there is no
// violation.
std::optional<Time> messages_wanted_until(const Report& report);

}  // namespace faultrig
