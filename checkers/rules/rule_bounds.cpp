// Rules that hold a number of one event against a number of another: one that must be reached, one
// that must not be passed.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/rules/rule_judge.hpp"
#include "checkers/rules/rule_words.hpp"

namespace faultrig {

// `order` says what comes before what, so it does not matter who is heard first.
void RuleJudge::reach(Followed& followed, const NodeEvent& event, bool is_subject) {
  const Rule& rule = followed.rule;
  const Value* const value = number_of(event, is_subject ? rule.field : rule.other_field);
  const Value* const order = number_of(event, rule.order);
  auto& [subjects, others] = followed.reached[keys()];
  if (!(is_subject ? others : subjects).empty()) ++followed.judged;
  const auto accuse = [&](const Waiting& one, const Value& at, const Waiting& before,
                          const Value& lower) {
    const auto said = [&](const Waiting& who, const Value& in, const std::string& field) {
      return fmt::format("{} with {} {} at {} ({}): {} {}",
                         shown(who.name, rule_words::longest_shown), rule.order, rule_words::of(in),
                         when(who.event.at), who.event.node, field,
                         rule_words::of(who.event.value));
    };
    report(followed, one.event.node, std::max(one.event.at, before.event.at),
           said(one, at, rule.field) + ", and " + said(before, lower, rule.other_field));
  };
  const Waiting now{keys(), {*value, event.node, event.at}, event.name};
  if (is_subject) {
    for (auto one = others.begin(); one != others.end() && one->first < *order; ++one) {
      if (one->second.event.value > *value) return accuse(now, *order, one->second, one->first);
    }
  } else {
    for (auto one = subjects.upper_bound(*order); one != subjects.end(); ++one) {
      if (one->second.event.value < *value) return accuse(one->second, one->first, now, *order);
    }
  }
  const auto [place, is_first] = (is_subject ? subjects : others).try_emplace(*order, now);
  const Value& known = place->second.event.value;
  if (!is_first && (is_subject ? *value < known : *value > known)) place->second = now;
}

// What a node says in one moment has no order that counts: it is looked at when that is over. Live,
// where nobody knows the order of two nodes' events, when everything is.
void RuleJudge::stay_below(Followed& followed, const NodeEvent& event, bool is_subject) {
  const Rule& rule = followed.rule;
  const Value* const value = number_of(event, is_subject ? rule.field : rule.other_field);
  Ceiling& ceiling = followed.ceilings[keys()];
  const bool is_over = ceiling.below && event.at > ceiling.below->event.at;
  if (hearing_.is_ordered && is_over && followed.others_heard > 0) {
    look_up(followed, ceiling);
    if (followed.is_broken) return;
  }
  if (!is_subject) {
    if (!ceiling.reached || *value > ceiling.reached->value) {
      ceiling.reached = Said{*value, event.node, event.at};
    }
    return;
  }
  ++followed.judged;
  if (ceiling.below && *value <= ceiling.below->event.value) return;
  ceiling.below = Waiting{keys(), {*value, event.node, event.at}, event.name};
}

void RuleJudge::look_up(Followed& followed, Ceiling& ceiling) {
  const std::optional<Waiting> below = std::exchange(ceiling.below, std::nullopt);
  if (!below) return;
  const Said& event = below->event;
  if (ceiling.reached && event.value <= ceiling.reached->value) return;
  const Rule& rule = followed.rule;
  report_absence(
      followed, event,
      fmt::format("{} at {} ({}): {} {}, when {}",
                  rule_words::of(below->name, rule.keys, below->keys), when(event.at), event.node,
                  rule.field, rule_words::of(event.value),
                  ceiling.reached
                      ? fmt::format("the highest {} of {} was {} ({})", rule.other_field,
                                    rule_words::ticked(rule.others),
                                    rule_words::of(ceiling.reached->value), ceiling.reached->node)
                      : fmt::format("no node had logged {}", rule_words::ticked(rule.others))));
}

}  // namespace faultrig
