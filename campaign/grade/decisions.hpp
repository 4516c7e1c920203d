// The points that a course's staff give to items by hand, in a file that faultrig only reads:
//
//   [[decision]]
//   submission = "ana"
//   item = "c-log"
//   points = 10
//   reason = "Your elections are correct; our scenario does not fit them."
//
// Decisions are applied to the results of every grading, and are never among the kept grades.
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
  std::string reason;  // which the student sees; may be empty
};

// It has the lab's name, because labs may share a results folder and the ids of items.
std::filesystem::path decisions_file(const Lab& lab, const std::filesystem::path& results);

// Throws UsageError with the place in the file.
std::vector<StaffDecision> read_decisions(std::string_view toml, const std::string& file,
                                          const Lab& lab);

// A decision also overrides a result, and then leaves a note for the staff if the two differ.
void apply_decisions(const std::vector<StaffDecision>& decisions, Grade& grade);

}  // namespace faultrig
