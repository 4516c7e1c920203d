// The points that a course's staff give to items by hand, in a file that faultrig only reads:
//
//   [[decision]]
//   submission = "ana"
//   item = "c-log"
//   points = 10
//   reason = "Your elections are correct; our scenario does not fit them."
//
// Decisions are applied anew after every grading, and are never stored with the cached grades.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "campaign/grade/lab.hpp"
#include "reports/grade_results.hpp"

namespace faultrig {

struct StaffDecision {
  std::string submission;
  std::string item;  // its id
  int points = 0;
  std::string reason;  // shown to the student; may be empty
};

// Returns the path of the decisions file. It includes the lab's name, because labs may share a
// results folder and item ids.
std::filesystem::path decisions_file(const Lab& lab, const std::filesystem::path& results);

// Parses a decisions file. Throws UsageError with the location of the mistake.
std::vector<StaffDecision> read_decisions(std::string_view toml, const std::string& file,
                                          const Lab& lab);

// Sets the points that the staff decided. A decision also overrides a computed result, and leaves a
// note for the staff if the two differ.
void apply_decisions(const std::vector<StaffDecision>& decisions, Grade& grade);

}  // namespace faultrig
