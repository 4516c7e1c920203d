#include "campaign/grade/mistakes.hpp"

#include <algorithm>
#include <string_view>

#include "campaign/grade/seed_look.hpp"
#include "checkers/strings.hpp"

namespace faultrig {
namespace {

struct Cause {
  std::string_view finding;  // a part of its name
  std::string_view says;
};

// Ordered: the first that fits counts.
constexpr Cause causes[] = {
    {"stale read",
     "A client read a value that had been overwritten before the read began. A common cause is a "
     "node that answers from its own copy without checking that it is still the latest."},
    {"lost write",
     "A write was acknowledged, but a later read did not see it. The read may have used only one "
     "node's own copy, the write may have reached too few nodes or not their disks, or a node that "
     "did not have it was allowed to decide."},
    {"value went back",
     "Clients saw a newer value and then an older one. Before a read returns a value, it must make "
     "sure that no later read can return an older one."},
    {"failed write took effect",
     "A client was told that its request had failed, but the request took effect. Reply with "
     "`error` only when no node can still execute the request; otherwise do not reply, or use code "
     "13."},
    {"phantom value", "A read returned a value that was never written to that key."},
    {"one value replaced twice",
     "Two clients replaced the same value, and both were told that they had succeeded. The "
     "comparison and the write must be one atomic step across all nodes."},
    {"two held one lock", "Two clients held one lock at the same time."},
    {"wrong total",
     "Money appeared or disappeared: a transfer was applied only in part, or twice."},
    {"by itself: panic", "Your program panicked. The stack is below."},
    {"by itself: deadlock",
     "Your program deadlocked. Look for a goroutine that holds a lock while it sends on a channel "
     "or takes another lock."},
    {"by itself: busy loop",
     "A goroutine looped without blocking. Sleep, or wait on a channel or a condition variable."},
    {"by itself: out of memory", "Your program ran out of memory."},
    {node_ended, "Your program exited in the middle of a run. Its last output is below."},
    {too_slow, "Your program was still computing or sleeping when its time ran out."},
    {floods,
     "Your nodes keep sending each other the same messages. Look for a reply that makes a node "
     "resend the message that caused that reply."},
    {"not repeatable",
     "Your program behaved differently when it was run again with the same inputs."},
};

bool is_supported(const LabMistake& mistake, const ItemGrade& item, const Grade& grade) {
  if (!strings::contains(item.finding, mistake.finding)) return false;
  if (mistake.items.empty()) return true;
  const auto is_named = [&](const ItemGrade& one) {
    return std::ranges::count(mistake.items, one.id) > 0;
  };
  if (item.guarantee == to_string(Guarantee::works)) return is_named(item);  // it has no faults
  return is_named(item) && std::ranges::none_of(grade.items, [&](const ItemGrade& other) {
           return !is_named(other) && other.standing == ItemStanding::lost &&
                  strings::contains(other.finding, mistake.finding);
         });
}

void name_mistake(const Lab& lab, const Grade& grade, ItemGrade& item) {
  if (item.standing != ItemStanding::lost || item.finding.empty()) return;
  item.mistake.clear();
  for (const LabMistake& mistake : lab.mistakes) {
    if (!is_supported(mistake, item, grade)) continue;
    item.mistake = mistake.says;
    // The item's hint guesses at the cause without knowing the finding.
    const auto own = std::ranges::find(lab.items, item.id, &LabItem::id);
    if (own != lab.items.end() && item.hint == own->hint) item.hint.clear();
    return;
  }
  const auto* const cause = std::ranges::find_if(
      causes, [&](const Cause& one) { return strings::contains(item.finding, one.finding); });
  if (cause != std::end(causes)) item.mistake = cause->says;
}

}  // namespace

void name_mistakes(const Lab& lab, Grade& grade) {
  for (ItemGrade& item : grade.items) name_mistake(lab, grade, item);
}

}  // namespace faultrig
