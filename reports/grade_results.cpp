#include "reports/grade_results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/strings.hpp"
#include "harness/errors.hpp"
#include "harness/stored_fields.hpp"
#include "harness/stored_files.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t grade_format = 1;
constexpr std::array item_standing_words = {"waiting", "earned", "lost", "unjudged"};

// In percent, of the items that were earned: a lost one needs no more seeds.
int share_of_seeds(const Grade& grade) {
  std::uint64_t asked = 0, judged = 0;
  for (const ItemGrade& item : grade.items) {
    if (item.status != ItemStatus::earned) continue;
    asked += item.planned_seeds;
    judged += std::min(item.planned_seeds, item.seeds);
  }
  return asked == 0 ? 100 : static_cast<int>(judged * 100 / asked);
}

constexpr std::size_t max_output_size = 60'000;

std::string plain_text(const std::string& text) {
  return visible(shortened(text, max_output_size));
}

// A 0 would be taken for a grade.
Value points_or_blank(const ItemGrade& item) {
  return item.is_graded() ? Value(item.points()) : Value();
}

Value points_or_blank(const Grade& grade) {
  return grade.ungraded_points() == 0 ? Value(grade.points()) : Value();
}

Value without_blanks(const Value& object) {
  Value::Map fields = object.as_map();
  std::erase_if(fields, [](const auto& field) { return field.second.is_nil(); });
  return fields;
}

Value test_of(const ItemGrade& item, std::size_t number) {
  const bool is_earned = item.status == ItemStatus::earned;
  const Value status = item.is_graded() ? Value(is_earned ? "passed" : "failed") : Value();
  return without_blanks(
      Value::map({{"name", visible(item.title)},
                  {"number", fmt::format("{}", number)},
                  {"score", points_or_blank(item)},
                  {"max_score", item.is_graded() ? Value(item.max_points) : Value()},
                  {"status", status},
                  {"output", plain_text(explanation_of(item))},
                  {"output_format", "text"},
                  {"tags", Value::list({Value(item.guarantee)})},
                  {"visibility", item.visibility}}));
}

// Students read it at once, so it counts only the items that they may see by then.
std::string head_of_output(const Grade& grade) {
  if (!grade.refusal.empty()) return grade.refusal;
  Grade shown = grade;
  std::erase_if(shown.items, [](const ItemGrade& item) { return item.visibility != "visible"; });
  std::string summary = summary_of(shown);
  if (shown.items.size() < grade.items.size()) summary += ", without the hidden items";
  return grade.is_complete ? summary : "Grading is incomplete: " + summary + " so far.";
}

}  // namespace

static void list_fields(StoredFields& fields, ItemGrade& item) {
  fields("id", item.id);
  if (fields.is_reading()) {
    item.title = item.id;
    item.visibility = "visible";
    const std::string standing = fields.stored().string_or("standing", "");
    const auto word = std::find(item_standing_words.begin(), item_standing_words.end(), standing);
    item.status = static_cast<ItemStatus>(word - item_standing_words.begin());
  } else {
    fields.write_only("standing", to_string(item.status));
  }
  fields("title", item.title);
  fields("guarantee", item.guarantee);
  fields("visibility", item.visibility);
  fields.write_only("points", points_or_blank(item));
  fields.unless_empty("decided", item.override_points);
  fields("most", item.max_points);
  fields("reason", item.reason);
  fields("finding", item.finding);
  fields("mistake", item.mistake);
  fields("story", item.story);
  fields("repeat_with", item.repeat_with);
  fields("hint", item.hint);
  fields("asked", item.planned_seeds);
  fields("seeds", item.seeds);
  fields("unknown", item.unknown);
  fields("basis", item.basis);
  fields("for_staff", item.for_staff);
}

static void list_fields(StoredFields& fields, Grade& grade) {
  fields.write_only("format", grade_format);
  fields("lab", grade.lab);
  fields("submission", grade.submission);
  fields("version", grade.version);
  fields("refusal", grade.refusal);
  fields.write_only("points", points_or_blank(grade));
  fields.write_only("most", grade.max_points());
  fields.write_only("not_judged", grade.ungraded_points());
  fields("complete", grade.is_complete);
  fields("for_staff", grade.for_staff);
  fields("items", grade.items);
  std::int64_t milliseconds = std::llround(grade.seconds * 1000);
  fields("milliseconds", milliseconds);
  if (fields.is_reading()) grade.seconds = static_cast<double>(milliseconds) / 1000;
}

std::string_view to_string(ItemStatus standing) {
  return item_standing_words.at(static_cast<std::size_t>(standing));
}

int Grade::points() const {
  int sum = 0;
  for (const ItemGrade& item : items) sum += item.points();
  return sum;
}

int Grade::max_points() const {
  int sum = 0;
  for (const ItemGrade& item : items) sum += item.max_points;
  return sum;
}

int Grade::ungraded_points() const {
  int sum = 0;
  for (const ItemGrade& item : items) sum += item.is_graded() ? 0 : item.max_points;
  return sum;
}

std::string summary_of(const Grade& grade) {
  const auto lost = std::count_if(grade.items.begin(), grade.items.end(), [](const auto& item) {
    return item.status == ItemStatus::lost && !item.override_points;
  });
  std::string text = fmt::format("{} of {} points", grade.points(), grade.max_points());
  if (grade.ungraded_points() > 0) text += fmt::format(", {} not graded", grade.ungraded_points());
  if (const int share = share_of_seeds(grade); share < 100) {
    text += fmt::format(", graded on {}% of the seeds", share);
  }
  if (lost > 0) {
    text += fmt::format(", {} invalid", counted(static_cast<std::uint64_t>(lost), "item"));
  }
  const auto decided = std::ranges::count_if(
      grade.items, [](const ItemGrade& item) { return item.override_points.has_value(); });
  if (decided > 0) {
    text +=
        fmt::format(", {} decided by staff", counted(static_cast<std::uint64_t>(decided), "item"));
  }
  const std::size_t doubts = staff_notes_of(grade).size();
  if (doubts > 0) text += fmt::format(", {} for staff", counted(doubts, "note"));
  return text;
}

std::string explanation_of(const ItemGrade& item) {
  std::string text = capital(item.reason) + "\n";
  if (!item.is_graded() && !item.story.empty()) text += "\n" + item.story;
  if (!item.is_graded() && !item.repeat_with.empty()) {
    text += fmt::format("\nTo see why, run the following in the solution's folder:\n  {}\n",
                        item.repeat_with);
  }
  if (item.status != ItemStatus::lost) return text;
  if (!item.mistake.empty()) text += "\n" + item.mistake + "\n";
  if (!item.story.empty()) text += "\n" + item.story;
  if (!item.hint.empty()) text += "\nHint: " + item.hint + "\n";
  if (!item.repeat_with.empty()) {
    text += fmt::format("\nTo reproduce this, run the following in your solution's folder:\n  {}\n",
                        item.repeat_with);
  }
  return text;
}

std::vector<std::string> staff_notes_of(const Grade& grade) {
  std::vector<std::string> all = grade.for_staff;
  for (const ItemGrade& item : grade.items) {
    for (const std::string& note : item.for_staff) all.push_back(item.id + ": " + note);
  }
  return all;
}

std::string grade_json(const Grade& grade) { return to_json(to_stored(grade)) + "\n"; }

Grade read_grade_json(std::string_view text, const std::string& file) {
  Value value;
  try {
    value = parse_json(text);
  } catch (const JsonError& error) {
    throw UsageError(fmt::format("{} at byte {}", error.what(), error.byte), "", file);
  }
  reject_newer_format(value, grade_format, file);
  const Value* items = value.find("items");
  if (items == nullptr || !items->is_list()) {
    throw UsageError("this is not a valid grade file",
                     "use a grade.json file written by `faultrig grade`", file);
  }
  for (const Value& item : items->as_list()) {
    if (strings::is_among(item.string_or("standing", ""), item_standing_words)) continue;
    throw UsageError("this is not a valid item grade", "", file);
  }
  Grade grade;
  from_stored(value, grade);
  return grade;
}

std::string gradescope_json(const Grade& grade) {
  Value::List tests;
  for (const ItemGrade& item : grade.items) tests.push_back(test_of(item, tests.size() + 1));
  const std::vector<std::string> notes = staff_notes_of(grade);
  return to_json(without_blanks(Value::map(
             {{"score", points_or_blank(grade)},
              {"execution_time", grade.seconds},
              {"output", plain_text(head_of_output(grade))},
              {"output_format", "text"},
              {"test_output_format", "text"},
              {"test_name_format", "text"},
              {"stdout_visibility", "hidden"},
              {"extra_data",
               Value::map({{"faultrig", grade.version},
                           {"lab", grade.lab},
                           {"complete", grade.is_complete},
                           {"for_staff", Value(Value::List(notes.begin(), notes.end()))}})},
              {"tests", Value(std::move(tests))}}))) +
         "\n";
}

}  // namespace faultrig
