#include "reports/grade_results.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/formats.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::int64_t grade_format = 1;
constexpr std::array item_standing_words = {"waiting", "earned", "lost", "unjudged"};

Value words_value(const std::vector<std::string>& words) {
  return Value(Value::List(words.begin(), words.end()));
}

std::vector<std::string> words_in(const Value& value, std::string_view name) {
  std::vector<std::string> words;
  const Value* list = value.find(name);
  if (list == nullptr || !list->is_list()) return words;
  for (const Value& word : list->as_list()) {
    if (word.is_string()) words.push_back(word.as_string());
  }
  return words;
}

Value item_value(const ItemGrade& item) {
  return Value::map({{"id", item.id},
                     {"title", item.title},
                     {"guarantee", item.guarantee},
                     {"visibility", item.visibility},
                     {"points", item.points()},
                     {"most", item.most},
                     {"standing", to_string(item.standing)},
                     {"reason", item.reason},
                     {"finding", item.finding},
                     {"mistake", item.mistake},
                     {"story", item.story},
                     {"repeat_with", item.repeat_with},
                     {"hint", item.hint},
                     {"asked", item.asked},
                     {"seeds", item.seeds},
                     {"unknown", item.unknown},
                     {"basis", item.basis},
                     {"for_staff", words_value(item.for_staff)}});
}

std::uint64_t count_of(const Value& value, std::string_view name) {
  return static_cast<std::uint64_t>(std::max<std::int64_t>(0, value.integer_or(name, 0)));
}

ItemGrade item_from(const Value& value, const std::string& file) {
  ItemGrade item;
  const std::string standing = value.string_or("standing", "");
  const auto word = std::find(item_standing_words.begin(), item_standing_words.end(), standing);
  if (word == item_standing_words.end())
    throw UsageError("this is not a valid item grade", "", file);
  item.standing = static_cast<ItemStanding>(word - item_standing_words.begin());
  item.id = value.string_or("id", "");
  item.title = value.string_or("title", item.id);
  item.guarantee = value.string_or("guarantee", "");
  item.visibility = value.string_or("visibility", "visible");
  item.most = static_cast<int>(value.integer_or("most", 0));
  item.reason = value.string_or("reason", "");
  item.finding = value.string_or("finding", "");
  item.mistake = value.string_or("mistake", "");
  item.story = value.string_or("story", "");
  item.repeat_with = value.string_or("repeat_with", "");
  item.hint = value.string_or("hint", "");
  item.basis = value.string_or("basis", "");
  item.asked = count_of(value, "asked");
  item.seeds = count_of(value, "seeds");
  item.unknown = count_of(value, "unknown");
  item.for_staff = words_in(value, "for_staff");
  return item;
}

// In percent, of the items that were earned: a lost one needs no more seeds.
int share_of_seeds(const Grade& grade) {
  std::uint64_t asked = 0, judged = 0;
  for (const ItemGrade& item : grade.items) {
    if (item.standing != ItemStanding::earned) continue;
    asked += item.asked;
    judged += std::min(item.asked, item.seeds);
  }
  return asked == 0 ? 100 : static_cast<int>(judged * 100 / asked);
}

}  // namespace

std::string_view to_string(ItemStanding standing) {
  return item_standing_words.at(static_cast<std::size_t>(standing));
}

int Grade::points() const {
  int sum = 0;
  for (const ItemGrade& item : items) sum += item.points();
  return sum;
}

int Grade::most() const {
  int sum = 0;
  for (const ItemGrade& item : items) sum += item.most;
  return sum;
}

int Grade::not_judged() const {
  int sum = 0;
  for (const ItemGrade& item : items) sum += item.is_judged() ? 0 : item.most;
  return sum;
}

std::string summary_of(const Grade& grade) {
  const auto lost = std::count_if(grade.items.begin(), grade.items.end(), [](const auto& item) {
    return item.standing == ItemStanding::lost;
  });
  std::string text = fmt::format("{} of {} points", grade.points(), grade.most());
  if (grade.not_judged() > 0) text += fmt::format(", {} not graded", grade.not_judged());
  if (const int share = share_of_seeds(grade); share < 100) {
    text += fmt::format(", graded on {}% of the seeds", share);
  }
  if (lost > 0) {
    text += fmt::format(", {} invalid", counted(static_cast<std::uint64_t>(lost), "item"));
  }
  const std::size_t doubts = for_staff_of(grade).size();
  if (doubts > 0) text += fmt::format(", {} for staff", counted(doubts, "note"));
  return text;
}

std::string explanation_of(const ItemGrade& item) {
  std::string text = capital(item.reason) + "\n";
  if (item.standing != ItemStanding::lost) return text;
  if (!item.mistake.empty()) text += "\n" + item.mistake + "\n";
  if (!item.story.empty()) text += "\n" + item.story;
  if (!item.hint.empty()) text += "\nHint: " + item.hint + "\n";
  if (!item.repeat_with.empty()) {
    text += fmt::format("\nTo reproduce this, run the following in your solution's folder:\n  {}\n",
                        item.repeat_with);
  }
  return text;
}

std::vector<std::string> for_staff_of(const Grade& grade) {
  std::vector<std::string> all = grade.for_staff;
  for (const ItemGrade& item : grade.items) {
    for (const std::string& note : item.for_staff) all.push_back(item.id + ": " + note);
  }
  return all;
}

std::string grade_json(const Grade& grade) {
  Value::List items;
  for (const ItemGrade& item : grade.items) items.push_back(item_value(item));
  return to_json(Value::map({{"format", grade_format},
                             {"lab", grade.lab},
                             {"submission", grade.submission},
                             {"version", grade.version},
                             {"refusal", grade.refusal},
                             {"points", grade.points()},
                             {"most", grade.most()},
                             {"not_judged", grade.not_judged()},
                             {"complete", grade.is_complete},
                             {"milliseconds", std::llround(grade.seconds * 1000)},
                             {"for_staff", words_value(grade.for_staff)},
                             {"items", Value(std::move(items))}})) +
         "\n";
}

Grade read_grade_json(std::string_view text, const std::string& file) {
  Value value;
  try {
    value = parse_json(text);
  } catch (const JsonError& error) {
    throw UsageError(fmt::format("{} at byte {}", error.what(), error.byte), "", file);
  }
  refuse_newer(value, grade_format, file);
  const Value* items = value.find("items");
  if (items == nullptr || !items->is_list()) {
    throw UsageError("this is not a valid grade file",
                     "use a grade.json file written by `faultrig grade`", file);
  }
  Grade grade;
  grade.lab = value.string_or("lab", "");
  grade.submission = value.string_or("submission", "");
  grade.version = value.string_or("version", "");
  grade.refusal = value.string_or("refusal", "");
  grade.seconds = static_cast<double>(value.integer_or("milliseconds", 0)) / 1000;
  const Value* complete = value.find("complete");
  grade.is_complete = complete != nullptr && *complete == Value(true);
  grade.for_staff = words_in(value, "for_staff");
  for (const Value& item : items->as_list()) grade.items.push_back(item_from(item, file));
  return grade;
}

}  // namespace faultrig
