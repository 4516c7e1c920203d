// The grade of one student's submission: the data from which every report on grades is made.
// grade.json holds the same, and is written again after every item.
//
// All texts that come from the work (what it printed, names of its files) are text to every report.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"

namespace faultrig {

enum class ItemStanding {
  waiting,  // its turn has not come
  earned,
  lost,
  unjudged,  // the machine is to blame, or the clock: no points yet
};
std::string_view to_string(ItemStanding standing);

struct ItemGrade {
  std::string id;
  std::string title;
  std::string guarantee;   // "safe"
  std::string visibility;  // a word of Gradescope's
  int most = 0;            // points
  ItemStanding standing = ItemStanding::waiting;
  std::string reason;         // one line: "no failure in 200 seeds: the rate is below 1.5 %"
  std::string finding;        // of a lost one, by name: "linearizable: stale read"
  std::string mistake;        // what usually makes it happen, in plain words; may be empty
  std::string story;          // what proves it
  std::string repeat_with;    // the command that shows it at home, or why it is ungraded
  std::string hint;           // of the lab
  std::uint64_t asked = 0;    // seeds that should grade it
  std::uint64_t seeds = 0;    // graded
  std::uint64_t unknown = 0;  // of these, those that said neither yes nor no
  std::vector<std::string> for_staff;  // what a person should look at
  std::string basis;                   // of what the judgement is a function; may be empty
  std::optional<int> decided;          // the points that the staff have given it

  int points() const { return decided.value_or(standing == ItemStanding::earned ? most : 0); }
  bool is_graded() const {
    return standing == ItemStanding::earned || standing == ItemStanding::lost;
  }
};

struct Grade {
  std::string lab;
  std::string submission;
  std::string version;  // of faultrig
  std::string refusal;  // why nothing could be graded, to the student: it does not compile
  std::vector<ItemGrade> items;
  std::vector<std::string> for_staff;
  double seconds = 0;
  bool is_complete = false;

  int points() const;
  int most() const;
  int not_judged() const;  // points that nobody has decided on
};

// "17 of 20 points, 1 item lost, 1 note for staff". What was not graded is said, since it has no
// points: "12 of 20 points, 5 not judged". So are items that time left with some of their seeds.
std::string summary_of(const Grade& grade);
// The whole of a lost or ungraded item: why, the story, the hint, the command.
std::string explanation_of(const ItemGrade& item);
// All that staff should look at, a line each.
std::vector<std::string> for_staff_of(const Grade& grade);

std::string grade_json(const Grade& grade);
// Throws UsageError for what is no such file.
Grade read_grade_json(std::string_view text, const std::string& file);

// results.json as Gradescope reads it from /autograder/results, and others after its example.
//
// Source: https://gradescope-autograders.readthedocs.io, "Autograder specifications". A hidden test
// hides the sum of all, so what only staff should read is in no test: it goes into `extra_data`,
// and onto standard output, which Gradescope shows to staff.

// At any time. The format has no blank, so an ungraded item has no score, and then the whole has
// none.
std::string gradescope_json(const Grade& grade);

}  // namespace faultrig
