#include "campaign/grade/give_up.hpp"

#include <algorithm>

#include "campaign/grade/seed_look.hpp"

namespace faultrig {

void give_up_rest(Grade& grade, const std::string& why, GivenUp how) {
  const auto has = [&grade](const char* finding) {
    return std::any_of(grade.items.begin(), grade.items.end(), [&](const ItemGrade& item) {
      return item.standing == ItemStanding::lost && item.finding == finding;
    });
  };
  const bool forks = has(forks_endlessly), is_slow = forks || has(too_slow);
  for (ItemGrade& item : grade.items) {
    if (item.standing != ItemStanding::waiting) continue;
    item.for_staff.push_back(why);
    if (how == GivenUp::late_tests || (how == GivenUp::late && is_slow)) {
      item.standing = ItemStanding::lost;
      item.reason = how == GivenUp::late_tests ? "your tests take too much time"
                    : forks                    ? forked_before
                                               : too_slow_before;
      item.hint.clear();
    } else {
      item.standing = ItemStanding::unjudged;
      item.reason = not_judged;
    }
  }
  grade.is_complete = true;
}

}  // namespace faultrig
