#include "reports/gradescope.hpp"

#include <fmt/format.h>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"

namespace faultrig {
namespace {

constexpr std::size_t longest_output = 60'000;

std::string plain_text(const std::string& text) { return visible(shortened(text, longest_output)); }

Value test_of(const ItemGrade& item, std::size_t number) {
  const bool is_earned = item.standing == ItemStanding::earned;
  return Value::map({{"name", visible(item.title)},
                     {"number", fmt::format("{}", number)},
                     {"score", item.points()},
                     {"max_score", item.most},
                     {"status", is_earned ? "passed" : "failed"},
                     {"output", plain_text(explanation_of(item))},
                     {"output_format", "text"},
                     {"tags", Value::list({Value(item.guarantee)})},
                     {"visibility", item.visibility}});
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

std::string gradescope_json(const Grade& grade) {
  Value::List tests;
  for (const ItemGrade& item : grade.items) tests.push_back(test_of(item, tests.size() + 1));
  const std::vector<std::string> notes = for_staff_of(grade);
  return to_json(Value::map(
             {{"score", grade.points()},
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
              {"tests", Value(std::move(tests))}})) +
         "\n";
}

}  // namespace faultrig
