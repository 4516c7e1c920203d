// The grade of one student's submission: the data from which every report on grades is made.
// grade.json holds the same, and is written again after every item.
//
// Every report treats text from the submission, such as its output and file names, as untrusted.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

enum class ItemStatus {
  waiting,  // not graded yet
  earned,
  lost,
  ungraded,  // grading failed because of the host or ran out of time; no points yet
};
std::string_view to_string(ItemStatus standing);

struct ItemGrade {
  std::string id;
  std::string title;
  std::string guarantee;   // "safe"
  std::string visibility;  // Gradescope's visibility setting
  int max_points = 0;      // the points available
  ItemStatus status = ItemStatus::waiting;
  std::string reason;               // one line: "no failure in 200 seeds: the rate is below 1.5 %"
  std::string finding;              // for a failed item, the anomaly: "linearizable: stale read"
  std::string mistake;              // the usual cause of that anomaly; may be empty
  std::string story;                // the explanation of the failing run
  std::string repeat_with;          // the command that reproduces it, or why it is ungraded
  std::string hint;                 // the lab's hint for this item
  std::uint64_t planned_seeds = 0;  // the number of seeds planned
  std::uint64_t seeds = 0;          // the number of seeds run
  std::uint64_t unknown = 0;        // how many of those had an unknown verdict
  std::vector<std::string> for_staff;  // notes for manual review
  std::string basis;  // identifies the inputs, so a grade can be reused; may be empty
  std::optional<int> override_points;  // points set by the staff, which override the result

  // Returns the points awarded: the staff's override, or else all for a passed item and 0
  // otherwise.
  int points() const {
    return override_points.value_or(status == ItemStatus::earned ? max_points : 0);
  }
  bool is_graded() const { return status == ItemStatus::earned || status == ItemStatus::lost; }
};

struct Grade {
  std::string lab;
  std::string submission;
  std::string version;  // of faultrig
  std::string refusal;  // why nothing could be graded, such as a compile error; or empty
  std::vector<ItemGrade> items;
  std::vector<std::string> for_staff;
  double seconds = 0;
  bool is_complete = false;

  int points() const;
  int max_points() const;       // the points available
  int ungraded_points() const;  // the points of the items that are still ungraded
};

// Returns a summary like "17 of 20 points, 1 item invalid, 1 note for staff". It also mentions
// ungraded points, the staff's decisions, and the share of seeds that ran if not all did.
std::string summary_of(const Grade& grade);
// Returns the full feedback on a failed or ungraded item: reason, explanation, hint and command.
std::string explanation_of(const ItemGrade& item);
// Returns all notes for the staff, one line each.
std::vector<std::string> staff_notes_of(const Grade& grade);

std::string grade_json(const Grade& grade);
// Parses grade.json. Throws UsageError if the text is not valid.
Grade read_grade_json(std::string_view text, const std::string& file);

// Returns results.json, as Gradescope reads it from /autograder/results and compatible systems do.
// The grade may be incomplete: an ungraded item has no score, and then neither has the total.
//
// A hidden test would hide the total, so notes for the staff are not in any test. They go into
// `extra_data` and to standard output, which Gradescope shows to staff. Source:
// https://gradescope-autograders.readthedocs.io, "Autograder specifications".
std::string gradescope_json(const Grade& grade);

}  // namespace faultrig
