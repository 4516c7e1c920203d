// A violation on the HTML page: its explanation and its drawings.
#pragma once

#include <optional>
#include <string>

#include "reports/report.hpp"
#include "reports/story/story.hpp"

namespace faultrig {

// A story on the page: its words and its drawings in two columns. What the first story says fits a
// laptop's first screen; where it is long, details are folded.

// `is_first`: it also has what concerns the whole run, such as the command that repeats it.
std::string story_card(const Report& report, const Chapter& chapter, bool is_first);
// The command that repeats the run; empty where there is none.
std::string repeat_part(const Report& report);
// What a valid run does not show, and the command that would.
std::string open_questions_part(const Report& report);

// What stands beside a story on the page: the operations that prove it, and for every kind of
// evidence a picture that shows what is wrong. Where the run's messages are known, also who said
// what before it broke.

// As figures, the one that says most first.
std::vector<std::string> drawings_of(const Report& report, const Chapter& chapter);

// The messages that led to what the story tells; empty where they are not known. `is_first`: of the
// story that the page opens on, which gets the cause where the nodes showed one.
std::string messages_figure(const Report& report, const Chapter& chapter, bool is_first);
// The first rule that the nodes broke among themselves, a likely cause; nullptr where none is
// known.
const BrokenInvariant* first_sign(const Report& report);
// "First sign inside", or "Inside" where clients had been told something wrong before.
std::string_view words_for_sign(const BrokenInvariant& sign, const Chapter& told);
// Up to when the page wants to know what was said in the run; nothing where all is well.
std::optional<Time> messages_wanted_until(const Report& report);

}  // namespace faultrig
