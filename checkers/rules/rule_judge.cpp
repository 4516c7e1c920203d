#include "checkers/rules/rule_judge.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "checkers/history/shown_text.hpp"
#include "checkers/rules/rule_words.hpp"

namespace faultrig {
namespace {

using rule_words::ticked;

constexpr std::size_t longest_complaint = 400;  // of a function

}  // namespace

RuleJudge::RuleJudge(std::vector<Rule> rules, const Hearing& hearing) : hearing_(hearing) {
  std::map<const ScriptFile*, std::shared_ptr<RuleScript>> scripts;
  for (Rule& rule : rules) {
    Followed& followed = rules_.emplace_back();
    if (rule.script) {
      std::shared_ptr<RuleScript>& script = scripts[rule.script.get()];
      if (!script) {
        script = std::make_shared<RuleScript>(*rule.script, !hearing.is_ordered, hearing.nodes);
      }
      followed.script = script;
    }
    followed.rule = std::move(rule);
    note_concerned(rules_.size() - 1);
  }
}

void RuleJudge::note_concerned(std::size_t rule) {
  const auto note = [&](const std::vector<std::string>& events, bool Concerned::*role) {
    for (const std::string& event : events) {
      std::vector<Concerned>& all = concerned_[event];
      if (all.empty() || all.back().rule != rule) all.push_back({rule, false, false});
      all.back().*role = true;
    }
  };
  note(rules_[rule].rule.events, &Concerned::is_subject);
  note(rules_[rule].rule.others, &Concerned::is_other);
}

namespace {

std::size_t hash_with(std::size_t hash, const Value& key) {
  return hash * 0x9E3779B97F4A7C15 + key.hash();
}

}  // namespace

std::size_t RuleJudge::HashOfKeys::operator()(const Value::List& keys) const {
  std::size_t hash = keys.size();
  for (const Value& key : keys) hash = hash_with(hash, key);
  return hash;
}

std::size_t RuleJudge::HashOfKeys::operator()(const FoundKeys& keys) const {
  std::size_t hash = keys.size();
  for (const Value* key : keys) hash = hash_with(hash, *key);
  return hash;
}

bool RuleJudge::SameKeys::operator()(const FoundKeys& a, const Value::List& b) const {
  return std::ranges::equal(a, b, {}, [](const Value* key) -> const Value& { return *key; });
}

// Two leaders of one name are one all the same: what is compared keeps the name.
void RuleJudge::renew(const std::string& node) {
  const auto [known, is_new] = renewed_.try_emplace(node, Value::list({node, 2}));
  if (!is_new) known->second = Value::list({node, known->second.as_list()[1].as_integer() + 1});
}

Value::List RuleJudge::keys() const {
  Value::List keys;
  keys.reserve(found_.size());
  for (const Value* key : found_) keys.push_back(*key);
  return keys;
}

std::string RuleJudge::when(Time at) const {
  return hearing_.tells_time ? rule_words::of(at) : fmt::format("line {}", at.count());
}

void RuleJudge::take(const NodeEvent& event) {
  const auto rules = concerned_.find(event.name);
  if (rules == concerned_.end()) return;
  for (const Concerned& concerned : rules->second) take(event, concerned);
}

void RuleJudge::take(const NodeEvent& event, const Concerned& concerned) {
  Followed& followed = rules_[concerned.rule];
  if (followed.is_broken) return;  // the first time tells it
  end_moment(followed, event.at);
  if (followed.is_broken) return;
  if (concerned.is_subject) ++followed.events;
  if (concerned.is_other) ++followed.others_heard;
  if (followed.script) return ask_script(followed, &event, event.at);
  if (followed.rule.form == Rule::Form::never) {
    const bool has_fields = event.fields.is_map() && !event.fields.as_map().empty();
    return report(
        followed, event.node, event.at,
        fmt::format("{} logged {} at {}{}", event.node, ticked({event.name}), when(event.at),
                    has_fields ? ": " + shown(event.fields.to_string(), longest_complaint) : ""));
  }
  const Rule::Form form = followed.rule.form;
  for (const bool as_subject : {false, true}) {
    if (!(as_subject ? concerned.is_subject : concerned.is_other) || followed.is_broken) continue;
    if (!has_fields(followed.rule, event, as_subject)) {
      skip(followed, event.node, event.name, event.at, as_subject, lack_);
    } else if (form == Rule::Form::reaches) {
      reach(followed, event, as_subject);
    } else if (form == Rule::Form::never_passes) {
      stay_below(followed, event, as_subject);
    } else if (form == Rule::Form::then) {
      if (hearing_.tells_time) as_subject ? ask(followed, event) : answer(followed, event);
    } else if (form == Rule::Form::after) {
      as_subject ? hold(followed, event) : note_other(followed, event);
    } else {
      compare(followed, event);
    }
  }
}

void RuleJudge::note_other(Followed& followed, const NodeEvent& event) {
  auto said = followed.others.find(found_);
  if (said == followed.others.end()) said = followed.others.try_emplace(keys()).first;
  said->second.insert(event.node);
}

void RuleJudge::hold(Followed& followed, const NodeEvent& event) {
  const Rule& rule = followed.rule;
  ++followed.judged;
  Said said{rule.list.empty() ? Value() : *event.fields.find(rule.list), event.node, event.at};
  const auto heard = followed.others.find(found_);
  if (heard != followed.others.end() && who_is_missing(rule, said, heard->second).empty()) return;
  // Live it may have come in time, and what a node says in one moment has no order that counts.
  const bool is_known_soon = hearing_.is_ordered && followed.others_heard > 0;
  (is_known_soon ? followed.just_now : followed.at_end)
      .push_back({keys(), std::move(said), event.name});
}

void RuleJudge::end_moment(Followed& followed, Time now) {
  if (followed.just_now.empty() || followed.just_now.back().event.at >= now) return;
  for (const Waiting& one : std::exchange(followed.just_now, {})) {
    if (!followed.is_broken) look_back(followed, one);
  }
}

// Events of different logs have no known order. So numbers must grow within each log, and no number
// may be issued twice in all of them.
void RuleJudge::compare(Followed& followed, const NodeEvent& event) {
  const Rule& rule = followed.rule;
  const bool is_one = rule.form == Rule::Form::one;
  const Value& value = *(is_one ? field_of(event, rule.field) : number_of(event, rule.field));
  ++followed.judged;
  const auto said = [&] {
    return Said{value, event.node, event.at, &*std::ranges::find(rule.events, event.name)};
  };
  const auto conflicts_with = [&](const Said& before) {
    report_conflict(followed, before, said());
  };
  Value log;
  if (!is_one && !hearing_.is_ordered) {
    if (rule.form == Rule::Form::grows) {
      Value::List number = keys();
      number.push_back(value);
      const auto [first, is_new] = followed.issued.try_emplace(std::move(number), said());
      if (!is_new) return conflicts_with(first->second);
    }
    log = log_of(event);
    found_.push_back(&log);
  }
  const auto last = followed.said.find(found_);
  if (last == followed.said.end()) {
    followed.said.try_emplace(keys(), said());
    return;
  }
  Said& before = last->second;
  const bool holds = is_one                           ? value == before.value
                     : rule.form == Rule::Form::grows ? value > before.value
                                                      : value >= before.value;
  if (!holds) return conflicts_with(before);
  if (!is_one) before = said();
}

void RuleJudge::report_conflict(Followed& followed, const Said& before, const Said& now) {
  const Rule& rule = followed.rule;
  const std::string first = rule_words::of(before.value), second = rule_words::of(now.value);
  const std::string event = rule_words::of(*now.event, rule.keys, keys());
  report(followed, now.node, now.at,
         rule.field == "node" ? fmt::format("{}: {} at {}, then {} at {}", event, first,
                                            when(before.at), second, when(now.at))
                              : fmt::format("{0}: {1} {2} at {3} ({4}), then {1} {5} at {6} ({7})",
                                            event, rule.field, first, when(before.at), before.node,
                                            second, when(now.at), now.node));
  // The node is named anyway, so it is not repeated among the fields.
  std::vector<std::string> names;
  Value::List values;
  for (std::size_t i = 0; i < rule.keys.size(); ++i) {
    if (rule.keys[i] == "node") continue;
    names.push_back(rule.keys[i]);
    values.push_back(*found_[i]);
  }
  BrokenRule& broken = broken_.back();
  broken.headline = rule_words::conflict_headline(rule, rule_words::fields(names, values),
                                                  {before.node, first}, {now.node, second});
  if (rule.field != "node") names.push_back(rule.field);
  for (const Said* each : {&before, &now}) {
    Value::List fields = values;
    fields.push_back(each->value);
    broken.events.push_back({each->node, each->at, rule_words::of(*each->event, names, fields)});
  }
}

// What it says of an event, or, without one, of the whole run.
void RuleJudge::ask_script(Followed& followed, const NodeEvent* event, Time end) {
  if (!followed.failure.empty()) return;
  ++followed.judged;
  try {
    const std::size_t place = followed.rule.place_in_script;
    const std::string wrong = event != nullptr ? followed.script->take(place, *event)
                                               : followed.script->finish(place, end);
    if (wrong.empty()) return;
    const std::string node = event != nullptr ? event->node : "";
    const std::string where =
        event != nullptr
            ? fmt::format("{} at {} ({}): ", shown(event->name, rule_words::longest_shown),
                          when(event->at), node)
            : "";
    report(followed, node, end, where + shown(wrong, longest_complaint));
  } catch (const ScriptError& error) {
    followed.failure = error.what();
  }
}

// Empty where enough of them were heard.
std::string RuleJudge::who_is_missing(const Rule& rule, const Said& event,
                                      const std::set<std::string>& heard) const {
  if (rule.speakers == Rule::Speakers::listed) {
    for (const Value& name : event.value.as_list()) {
      if (name.is_string() && heard.contains(name.as_string())) continue;
      return rule_words::of(name) + " should have";
    }
    return "";
  }
  const std::size_t others = heard.size() - heard.count(event.node);
  const std::size_t half = (hearing_.nodes - std::min(absent_.size(), hearing_.nodes)) / 2;
  switch (rule.speakers) {
    case Rule::Speakers::majority:
      if (heard.size() > half) return "";
      return fmt::format("{} of {} should have", half + 1, hearing_.nodes);
    case Rule::Speakers::half_of_others:
      if (others >= half) return "";
      return fmt::format("{} of the others should have", half);
    default:
      return heard.empty() ? fmt::format("1 of {} should have", hearing_.nodes) : "";
  }
}

void RuleJudge::look_back(Followed& followed, const Waiting& waiting) {
  const Rule& rule = followed.rule;
  const auto known = followed.others.find(waiting.keys);
  const auto heard = known == followed.others.end() ? std::set<std::string>() : known->second;
  const std::string missing = who_is_missing(rule, waiting.event, heard);
  if (missing.empty()) return;
  std::string what =
      fmt::format("{} at {} ({}), when {} had logged {}, and {}",
                  rule_words::of(waiting.name, rule.keys, waiting.keys), when(waiting.event.at),
                  waiting.event.node,
                  heard.empty() ? "nobody" : fmt::format("only {}", fmt::join(heard, " and ")),
                  ticked(rule.others), missing);
  std::set<std::string> possible = incomplete_logs(followed);
  possible.insert(heard.begin(), heard.end());
  if (who_is_missing(rule, waiting.event, possible).empty()) {
    return report_absence(followed, waiting.event, std::move(what));
  }
  report(followed, waiting.event.node, waiting.event.at, std::move(what));
}

void RuleJudge::forget_before(Time time) {
  const auto is_old = [time](const auto& entry) { return entry.second.at < time; };
  for (Followed& followed : rules_) {
    if (followed.rule.form == Rule::Form::one) std::erase_if(followed.said, is_old);
    std::erase_if(followed.issued, is_old);
    for (auto& [keys, exchange] : followed.exchanges) {
      if (!exchange.questions.empty()) continue;
      for (auto& [log, times] : exchange.answers) {
        times.erase(times.begin(), times.lower_bound(time - hearing_.play));
      }
      std::erase_if(exchange.answers, [](const auto& log) { return log.second.empty(); });
    }
    std::erase_if(followed.exchanges, [](const auto& entry) {
      return entry.second.questions.empty() && entry.second.answers.empty();
    });
  }
}

// Nobody ever logged what should come before or after: rather a wrong word than a broken promise.
bool RuleJudge::lacks_others(const Followed& followed) {
  return !followed.rule.others.empty() && followed.others_heard == 0;
}

void RuleJudge::finish(Time end) {
  for (Followed& followed : rules_) {
    end_moment(followed, Time::max());
    if (followed.script && !followed.is_broken && followed.events > 0) {
      ask_script(followed, nullptr, end);
    }
    if (lacks_others(followed)) continue;
    check_deadlines(followed, end);
    for (auto& [keys, ceiling] : followed.ceilings) {
      if (!followed.is_broken) look_up(followed, ceiling);
    }
    std::ranges::sort(followed.at_end, {}, [](const Waiting& one) { return one.event.at; });
    for (const Waiting& one : followed.at_end) {
      if (followed.is_broken) break;
      look_back(followed, one);
    }
  }
}

void RuleJudge::report(Followed& followed, const std::string& node, Time at, std::string what) {
  followed.is_broken = true;
  broken_.push_back({followed.rule.name, followed.rule.has_own_name, std::move(what), node, at});
}

}  // namespace faultrig
