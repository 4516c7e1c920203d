// Rules with `then`: every question needs an answer with the same keys within the deadline.
//
// An answer counts if it follows the question in the same log, or stands in another log and is at
// most `play` older. Questions and answers are both kept, so either may be heard first.
// Cost: logarithmic for each event, times the number of logs.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/rules/rule_judge.hpp"
#include "checkers/rules/rule_words.hpp"

namespace faultrig {

void RuleJudge::ask(Followed& followed, const NodeEvent& event) {
  Exchange& exchange = followed.exchanges[keys()];
  const std::string own_log = log_of(event);
  for (const auto& [log, times] : exchange.answers) {
    const auto first = times.lower_bound(event.at - hearing_.play);
    if (log == own_log || first == times.end()) continue;
    if (*first - event.at > followed.rule.within + hearing_.play) continue;
    ++followed.judged;
    return;
  }
  exchange.questions.emplace(event.at, Waiting{keys(), {{}, event.node, event.at}, event.name});
}

void RuleJudge::answer(Followed& followed, const NodeEvent& event) {
  const auto entry = followed.exchanges.try_emplace(keys()).first;
  auto& [questions, answers] = entry->second;
  const auto first = questions.lower_bound(event.at - followed.rule.within - hearing_.play);
  const auto last = questions.upper_bound(event.at + hearing_.play);
  if (first != last) ++followed.judged;
  questions.erase(first, last);
  if (hearing_.is_ordered && questions.empty()) {
    followed.exchanges.erase(entry);  // no question that it answers can follow
  } else {
    answers[log_of(event)].insert(event.at);
  }
}

// The first answer after the usual deadline. It may still be in time for `of healing`.
std::optional<Time> RuleJudge::late_answer(const Rule& rule, const Exchange& exchange,
                                           Time asked) const {
  std::optional<Time> earliest;
  for (const auto& [log, times] : exchange.answers) {
    const auto first = times.upper_bound(asked + rule.within + hearing_.play);
    if (first != times.end()) earliest = std::min(*first, earliest.value_or(*first));
  }
  return earliest;
}

bool RuleJudge::awaits_answers() const {
  return std::ranges::any_of(rules_, [&](const Followed& followed) {
    if (!followed.rule.of_healing || followed.is_broken) return false;
    return std::ranges::any_of(followed.exchanges, [&](const auto& entry) {
      const auto& questions = entry.second.questions;
      return !questions.empty() &&
             !late_answer(followed.rule, entry.second, questions.rbegin()->first);
    });
  });
}

void RuleJudge::check_deadlines(Followed& followed, Time end) {
  const Rule& rule = followed.rule;
  const Waiting* overdue = nullptr;  // the earliest
  for (const auto& [keys, exchange] : followed.exchanges) {
    for (const auto& [asked, question] : exchange.questions) {
      const std::optional<Time> answered = late_answer(rule, exchange, asked);
      (answered ? followed.judged : followed.unanswered) += 1;
      if ((rule.of_healing && !healed_) || gone_.contains(question.event.node)) continue;
      const Time from = rule.of_healing ? std::max(asked, *healed_) : asked;
      if (answered.value_or(end) - from <= rule.within + hearing_.play) continue;
      if (overdue == nullptr || asked < overdue->event.at) overdue = &question;
    }
  }
  if (overdue == nullptr) return;
  std::string what = fmt::format(
      "{} at {} ({}), and no {} within {}{}",
      rule_words::of(overdue->name, rule.keys, overdue->keys), when(overdue->event.at),
      overdue->event.node, rule_words::ticked(rule.others), rule_words::of(Time(rule.within)),
      rule.of_healing ? fmt::format(" of healing at {}", when(*healed_)) : "");
  if (!is_delayed_) return report_absence(followed, overdue->event, std::move(what));
  followed.excused = what + "; but the logs grew faster than faultrig read them";
}

}  // namespace faultrig
