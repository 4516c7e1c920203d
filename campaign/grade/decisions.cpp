#include "campaign/grade/decisions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "harness/plan/toml_reader.hpp"

namespace faultrig {
namespace {

StaffDecision read_decision(const Options& options, const Lab& lab) {
  options.expect_only({"submission", "item", "points", "reason"});
  for (const char* key : {"submission", "item", "points"}) {
    if (options.has(key)) continue;
    throw options.error(key, fmt::format("`decision.{}` is missing", key),
                        "a decision needs `submission`, `item` and `points`");
  }
  StaffDecision decision{options.text("submission", ""), options.text("item", ""), 0,
                         options.text("reason", "")};
  const int max_points =
      options.place("item").blame([&] { return find_item(lab, decision.item).points; });
  decision.points = static_cast<int>(options.integer("points", 0, 0, max_points));
  return decision;
}

void apply_decision(const StaffDecision& decision, ItemGrade& item) {
  item.for_staff.clear();
  if (item.is_graded() && item.points() != decision.points) {
    item.for_staff.push_back(fmt::format("the decision replaces {} of {} points: {}", item.points(),
                                         item.max_points, item.reason));
  }
  if (item.status != ItemStatus::lost || decision.points == item.max_points) {
    for (std::string* text :
         {&item.finding, &item.mistake, &item.story, &item.hint, &item.repeat_with}) {
      text->clear();
    }
  }
  item.status = decision.points == item.max_points ? ItemStatus::earned : ItemStatus::lost;
  item.override_points = decision.points;
  item.reason =
      "decided by the course staff" + (decision.reason.empty() ? "" : ": " + decision.reason);
  item.planned_seeds = item.seeds;  // no seeds are missing from a decision
  item.basis.clear();               // so that it is not kept when the decision is withdrawn
}

}  // namespace

std::filesystem::path decisions_file(const Lab& lab, const std::filesystem::path& results) {
  return results / (lab.name + ".decisions.toml");
}

std::vector<StaffDecision> read_decisions(std::string_view toml, const std::string& file,
                                          const Lab& lab) {
  const TomlTable root = read_toml(toml, file);
  root.expect_only_tables({"decision"});
  root.options.expect_only({"decision"});
  std::vector<StaffDecision> decisions;
  for (const TomlTable& table : root.list("decision")) {
    StaffDecision decision = read_decision(table.plain(), lab);
    const auto is_same = [&](const StaffDecision& other) {
      return other.submission == decision.submission && other.item == decision.item;
    };
    if (std::ranges::any_of(decisions, is_same)) {
      throw table.options.error(
          "item",
          fmt::format("item `{}` of `{}` has two decisions", decision.item, decision.submission),
          "remove one of them");
    }
    decisions.push_back(std::move(decision));
  }
  return decisions;
}

void apply_decisions(const std::vector<StaffDecision>& decisions, Grade& grade) {
  for (const StaffDecision& decision : decisions) {
    if (decision.submission != grade.submission) continue;
    const auto item = std::ranges::find(grade.items, decision.item, &ItemGrade::id);
    if (item != grade.items.end()) apply_decision(decision, *item);
  }
  // It would still tell the student that the work was not graded.
  if (std::ranges::all_of(grade.items,
                          [](const ItemGrade& item) { return item.override_points.has_value(); })) {
    grade.refusal.clear();
  }
}

}  // namespace faultrig
