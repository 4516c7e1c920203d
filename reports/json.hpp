// Writes verdict.json, the machine-readable result of a run.
//
//   {"validity":"invalid","exit_code":1,"checkers":[{"name","validity","procedure","reasons":[...],
//    "statistics":{...},"evidence":{...},"why_unknown":{"cause","subject"}}],
//    "operations":{"read":{"ok","fail","info"},...},"answered_operations":...,"headline":...,
//    "story":[{"checker","steps":[{"text","operations"}],...}],
//    "recovery":{...},"faults":{"struck","took_effect"},"seed":...,"repeat_with":"..."}
#pragma once

#include <string>

#include "reports/report.hpp"
#include "reports/story/story.hpp"

namespace faultrig {

// Returns the content of verdict.json, indented and ending in a newline.
std::string verdict_json(const Report& report);

// Converts an operation to JSON as evidence shows it. Times are nanoseconds since the start of the
// run.
Value to_value(const Operation& operation);
Value to_value(const Evidence& evidence);
// Converts an explanation to a list of chapters, which refer to operations by the event indices of
// their invocations.
Value to_value(const Story& story);

// Formats JSON with two spaces for each level and a final newline.
std::string indented_json(const Value& value);

}  // namespace faultrig
