#include "campaign/grade/mistakes.hpp"

#include <algorithm>
#include <string_view>

#include "campaign/grade/seed_look.hpp"

namespace faultrig {
namespace {

struct Cause {
  std::string_view finding;  // a part of its name
  std::string_view says;
};

// Ordered: the first that fits counts.
constexpr Cause causes[] = {
    {"stale read",
     "A client read a value that had been replaced before it asked. A common cause is a node that "
     "answers from its own copy without checking that it is still the latest."},
    {"lost write",
     "A write was acknowledged and then forgotten. It may have been on too few nodes or "
     "not on their disks, or a node that did not have it was allowed to decide."},
    {"value went back",
     "Clients saw a newer value and then an older one. A read has to leave behind what it "
     "returned, so that no later read sees less."},
    {"failed write took effect",
     "A client was told that nothing had happened, and then it happened. Say `error` only when no "
     "node can carry the request out any more; else do not answer, or use code 13."},
    {"phantom value", "A read returned what nobody had written to that key."},
    {"one value replaced twice",
     "Two clients replaced the same value, and both were told that they had. Comparing and writing "
     "have to be one step for all nodes."},
    {"two held one lock", "Two clients held one lock at the same time."},
    {"wrong total", "Money appeared or disappeared: a transfer took effect by half, or twice."},
    {node_ended, "Your program ended in the middle of a run. Its last words are below."},
    {too_slow, "Your program was still computing or sleeping when its time was over."},
    {floods,
     "Your nodes send each other the same things again and again. Look for an answer that makes a "
     "node send once more what calls forth the same answer."},
    {"not repeatable",
     "Your program behaved differently when it was run again with the same inputs."},
};

bool is_in(const std::string& finding, std::string_view part) {
  return finding.find(part) != std::string::npos;
}

bool is_supported(const LabMistake& mistake, const ItemGrade& item, const Grade& grade) {
  if (!is_in(item.finding, mistake.finding)) return false;
  if (mistake.items.empty()) return true;
  const auto is_named = [&](const ItemGrade& one) {
    return std::ranges::count(mistake.items, one.id) > 0;
  };
  if (item.guarantee == to_string(Guarantee::works)) return is_named(item);  // it has no faults
  return is_named(item) && std::ranges::none_of(grade.items, [&](const ItemGrade& other) {
           return !is_named(other) && other.standing == ItemStanding::lost &&
                  is_in(other.finding, mistake.finding);
         });
}

void name_mistake(const Lab& lab, const Grade& grade, ItemGrade& item) {
  if (item.standing != ItemStanding::lost || item.finding.empty()) return;
  item.mistake.clear();
  for (const LabMistake& mistake : lab.mistakes) {
    if (!is_supported(mistake, item, grade)) continue;
    item.mistake = mistake.says;
    return;
  }
  const auto* const cause = std::ranges::find_if(
      causes, [&](const Cause& one) { return is_in(item.finding, one.finding); });
  if (cause != std::end(causes)) item.mistake = cause->says;
}

}  // namespace

void name_mistakes(const Lab& lab, Grade& grade) {
  for (ItemGrade& item : grade.items) name_mistake(lab, grade, item);
}

}  // namespace faultrig
