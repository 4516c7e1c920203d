// verdict.json: what a program wants to know of a run.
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

// Indented, ends in a newline.
std::string verdict_json(const Report& report);

// An operation as evidence shows it; times in nanoseconds of the run.
Value to_value(const Operation& operation);
Value to_value(const Evidence& evidence);
// A list of chapters; operations by the event indices of their invocations.
Value to_value(const Story& story);

// JSON with two spaces of indentation a level and a newline at the end.
std::string indented_json(const Value& value);

}  // namespace faultrig
