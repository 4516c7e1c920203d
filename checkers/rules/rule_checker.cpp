#include "checkers/rules/rule_checker.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>

#include "checkers/history/numbers/number.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/rules/rule_messages.hpp"

namespace faultrig {
namespace {

using rule_words::quoted_alternatives;

constexpr std::size_t max_complaint_size = 400;  // of a function

std::optional<Value> number_in_text(const Value& field) {
  if (!field.is_string() || field.as_string().empty()) return std::nullopt;
  const char first = field.as_string().front();
  if (first != '-' && (first < '0' || first > '9')) return std::nullopt;
  return number_from(field.as_string());
}

}  // namespace

RuleJudge::RuleJudge(std::vector<Rule> rules, const Context& hearing) : context_(hearing) {
  std::map<const ScriptFile*, std::shared_ptr<RuleScript>> scripts;
  for (Rule& rule : rules) {
    RuleState& followed = rules_.emplace_back();
    if (rule.script) {
      std::shared_ptr<RuleScript>& script = scripts[rule.script.get()];
      if (!script) {
        script = std::make_shared<RuleScript>(*rule.script, !hearing.is_ordered, hearing.nodes);
      }
      followed.script = script;
    }
    followed.rule = std::move(rule);
    index_rule(rules_.size() - 1);
  }
}

void RuleJudge::index_rule(std::size_t rule) {
  const auto note = [&](const std::vector<std::string>& events, bool RuleUse::*role) {
    for (const std::string& event : events) {
      std::vector<RuleUse>& all = concerned_[event];
      if (all.empty() || all.back().rule != rule) all.push_back({rule, false, false});
      all.back().*role = true;
    }
  };
  note(rules_[rule].rule.events, &RuleUse::is_subject);
  note(rules_[rule].rule.others, &RuleUse::is_other);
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

std::string RuleJudge::format_time(Time at) const {
  return context_.has_timestamps ? rule_words::of(at) : fmt::format("line {}", at.count());
}

void RuleJudge::take(const NodeEvent& event) {
  const auto rules = concerned_.find(event.name);
  if (rules == concerned_.end()) return;
  for (const RuleUse& concerned : rules->second) take(event, concerned);
}

void RuleJudge::take(const NodeEvent& event, const RuleUse& concerned) {
  RuleState& followed = rules_[concerned.rule];
  if (followed.is_broken) return;  // the first time tells it
  check_deferred(followed, event.at);
  if (followed.is_broken) return;
  if (concerned.is_subject) ++followed.events;
  if (concerned.is_other) ++followed.others_heard;
  if (concerned.is_other && !context_.services.empty()) {
    const auto service = context_.services.find(event.node);
    followed.other_services.insert(service == context_.services.end() ? "" : service->second);
  }
  if (followed.script) return call_script(followed, &event, event.at);
  if (followed.rule.form == Rule::Form::never) {
    const bool has_fields = event.fields.is_map() && !event.fields.as_map().empty();
    return report(
        followed, event.node, event.at,
        fmt::format("{} logged {} at {}{}", event.node, quoted_alternatives({event.name}),
                    format_time(event.at),
                    has_fields ? ": " + shown(event.fields.to_string(), max_complaint_size) : ""));
  }
  const Rule::Form form = followed.rule.form;
  for (const bool as_subject : {false, true}) {
    if (!(as_subject ? concerned.is_subject : concerned.is_other) || followed.is_broken) continue;
    if (!has_fields(followed.rule, event, as_subject)) {
      skip(followed, event.node, event.name, event.at, as_subject, lack_);
    } else if (form == Rule::Form::reaches) {
      check_reaches(followed, event, as_subject);
    } else if (form == Rule::Form::never_passes) {
      check_never_passes(followed, event, as_subject);
    } else if (form == Rule::Form::then) {
      if (context_.has_timestamps)
        as_subject ? note_trigger(followed, event) : note_follow_up(followed, event);
    } else if (form == Rule::Form::after) {
      as_subject ? check_after(followed, event) : note_other(followed, event);
    } else {
      compare(followed, event);
    }
  }
}

void RuleJudge::note_other(RuleState& followed, const NodeEvent& event) {
  auto said = followed.others.find(found_);
  if (said == followed.others.end()) said = followed.others.try_emplace(keys()).first;
  said->second.insert(event.node);
}

void RuleJudge::check_after(RuleState& followed, const NodeEvent& event) {
  const Rule& rule = followed.rule;
  ++followed.judged;
  Occurrence said{rule.list.empty() ? Value() : *event.fields.find(rule.list), event.node,
                  event.at};
  const auto heard = followed.others.find(found_);
  if (heard != followed.others.end() && missing_quorum(followed, said, heard->second).empty())
    return;
  // Live it may have come in time, and what a node says in one moment has no order that counts.
  const bool is_known_soon = context_.is_ordered && followed.others_heard > 0;
  (is_known_soon ? followed.just_now : followed.at_end)
      .push_back({keys(), std::move(said), event.name});
}

void RuleJudge::check_deferred(RuleState& followed, Time now) {
  if (followed.just_now.empty() || followed.just_now.back().event.at >= now) return;
  for (const PendingEvent& one : std::exchange(followed.just_now, {})) {
    if (!followed.is_broken) check_prerequisites(followed, one);
  }
}

// Events of different logs have no known order. So numbers must grow within each log, and no number
// may be issued twice in all of them.
void RuleJudge::compare(RuleState& followed, const NodeEvent& event) {
  const Rule& rule = followed.rule;
  const bool is_one = rule.form == Rule::Form::one;
  const Value& value = *(is_one ? field_of(event, rule.field) : number_of(event, rule.field));
  ++followed.judged;
  const auto said = [&] {
    return Occurrence{value, event.node, event.at, &*std::ranges::find(rule.events, event.name)};
  };
  const auto conflicts_with = [&](const Occurrence& before) {
    report_conflict(followed, before, said());
  };
  Value log;
  if (!is_one && !context_.is_ordered) {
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
  Occurrence& before = last->second;
  const bool holds = is_one                           ? value == before.value
                     : rule.form == Rule::Form::grows ? value > before.value
                                                      : value >= before.value;
  if (!holds) return conflicts_with(before);
  if (!is_one) before = said();
}

void RuleJudge::report_conflict(RuleState& followed, const Occurrence& before,
                                const Occurrence& now) {
  const Rule& rule = followed.rule;
  const std::string first = rule_words::of(before.value), second = rule_words::of(now.value);
  const std::string event = rule_words::of(*now.event, rule.keys, keys());
  report(followed, now.node, now.at,
         rule.field == "node" ? fmt::format("{}: {} at {}, then {} at {}", event, first,
                                            format_time(before.at), second, format_time(now.at))
                              : fmt::format("{0}: {1} {2} at {3} ({4}), then {1} {5} at {6} ({7})",
                                            event, rule.field, first, format_time(before.at),
                                            before.node, second, format_time(now.at), now.node));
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
  for (const Occurrence* each : {&before, &now}) {
    Value::List fields = values;
    fields.push_back(each->value);
    broken.events.push_back({each->node, each->at, rule_words::of(*each->event, names, fields)});
  }
}

// What it says of an event, or, without one, of the whole run.
void RuleJudge::call_script(RuleState& followed, const NodeEvent* event, Time end) {
  if (!followed.failure.empty()) return;
  ++followed.judged;
  try {
    const std::size_t place = followed.rule.number_in_script;
    const std::string wrong = event != nullptr ? followed.script->check_event(place, *event)
                                               : followed.script->finish(place, end);
    if (wrong.empty()) return;
    const std::string node = event != nullptr ? event->node : "";
    const std::string where =
        event != nullptr
            ? fmt::format("{} at {} ({}): ", shown(event->name, rule_words::longest_shown),
                          format_time(event->at), node)
            : "";
    report(followed, node, end, where + shown(wrong, max_complaint_size));
    if (event == nullptr) return;
    broken_.back().headline = shown(wrong, max_complaint_size);
    broken_.back().events = {{node, event->at, shown(event->name, rule_words::longest_shown)}};
  } catch (const ScriptError& error) {
    followed.failure = error.what();
  }
}

// Empty where enough of them were heard.
std::string RuleJudge::missing_quorum(const RuleState& followed, const Occurrence& event,
                                      const std::set<std::string>& heard) const {
  const Rule& rule = followed.rule;
  if (rule.quorum == Rule::Quorum::listed) {
    for (const Value& name : event.value.as_list()) {
      if (name.is_string() && heard.contains(name.as_string())) continue;
      return rule_words::of(name) + " should have";
    }
    return "";
  }
  const std::size_t others = heard.size() - heard.count(event.node);
  // If only the replicas of one service log the event, the other nodes have no vote.
  const std::set<std::string>& services = followed.other_services;
  const std::size_t voters = services.size() != 1 || services.contains("")
                                 ? context_.nodes - std::min(context_.nodes, context_.helpers)
                                 : static_cast<std::size_t>(std::ranges::count(
                                       context_.services | std::views::values, *services.begin()));
  const std::size_t half = (voters - std::min(absent_.size(), voters)) / 2;
  switch (rule.quorum) {
    case Rule::Quorum::majority:
      if (heard.size() > half) return "";
      return fmt::format("{} of {} should have", half + 1, voters);
    case Rule::Quorum::half_of_others:
      if (others >= half) return "";
      return fmt::format("{} of the others should have", half);
    default:
      return heard.empty() ? fmt::format("1 of {} should have", context_.nodes) : "";
  }
}

void RuleJudge::check_prerequisites(RuleState& followed, const PendingEvent& waiting) {
  const Rule& rule = followed.rule;
  const auto known = followed.others.find(waiting.keys);
  const auto heard = known == followed.others.end() ? std::set<std::string>() : known->second;
  const std::string missing = missing_quorum(followed, waiting.event, heard);
  if (missing.empty()) return;
  std::string what =
      fmt::format("{} at {} ({}), when {} had logged {}{}{}",
                  rule_words::of(waiting.name, rule.keys, waiting.keys),
                  format_time(waiting.event.at), waiting.event.node,
                  heard.empty() ? "nobody" : fmt::format("only {}", fmt::join(heard, " and ")),
                  quoted_alternatives(rule.others),
                  heard.empty() && !rule.keys.empty()
                      ? fmt::format(" with the same {}", fmt::join(rule.keys, " and "))
                      : "",
                  heard.empty() && missing.starts_with("1 of ") ? "" : ", and " + missing);
  std::set<std::string> possible = incomplete_logs(followed);
  possible.merge(buffering_nodes(followed, waiting.event));
  possible.insert(heard.begin(), heard.end());
  if (missing_quorum(followed, waiting.event, possible).empty()) {
    return report_absence(followed, waiting.event, std::move(what));
  }
  report(followed, waiting.event.node, waiting.event.at, std::move(what));
}

void RuleJudge::forget_before(Time time) {
  const auto is_old = [time](const auto& entry) { return entry.second.at < time; };
  for (RuleState& followed : rules_) {
    if (followed.rule.form == Rule::Form::one) std::erase_if(followed.said, is_old);
    std::erase_if(followed.issued, is_old);
    for (auto& [keys, exchange] : followed.exchanges) {
      if (!exchange.questions.empty()) continue;
      for (auto& [log, times] : exchange.answers) {
        times.erase(times.begin(), times.lower_bound(time - context_.max_delay));
      }
      std::erase_if(exchange.answers, [](const auto& log) { return log.second.empty(); });
    }
    std::erase_if(followed.exchanges, [](const auto& entry) {
      return entry.second.questions.empty() && entry.second.answers.empty();
    });
  }
}

// Nobody ever logged what should come before or after: rather a wrong word than a broken promise.
bool RuleJudge::lacks_others(const RuleState& followed) {
  return !followed.rule.others.empty() && followed.others_heard == 0;
}

void RuleJudge::finish(Time end) {
  for (RuleState& followed : rules_) {
    check_deferred(followed, Time::max());
    if (followed.script && !followed.is_broken && followed.events > 0) {
      call_script(followed, nullptr, end);
    }
    if (lacks_others(followed)) continue;
    check_deadlines(followed, end);
    for (auto& [keys, ceiling] : followed.ceilings) {
      if (!followed.is_broken) check_ceiling(followed, ceiling);
    }
    std::ranges::sort(followed.at_end, {}, [](const PendingEvent& one) { return one.event.at; });
    for (const PendingEvent& one : followed.at_end) {
      if (followed.is_broken) break;
      check_prerequisites(followed, one);
    }
  }
}

void RuleJudge::report(RuleState& followed, const std::string& node, Time at, std::string what) {
  followed.is_broken = true;
  broken_.push_back({followed.rule.name, followed.rule.has_own_name, std::move(what), node, at});
  broken_.back().purpose = followed.rule.purpose;
}

// Checks a `reaches` rule. The field `order` orders the events, so they may arrive in any order.
void RuleJudge::check_reaches(RuleState& followed, const NodeEvent& event, bool is_subject) {
  const Rule& rule = followed.rule;
  const Value* const value = number_of(event, is_subject ? rule.field : rule.other_field);
  const Value* const order = number_of(event, rule.order);
  auto& [subjects, others] = followed.reached[keys()];
  if (!(is_subject ? others : subjects).empty()) ++followed.judged;
  const auto report_violation = [&](const PendingEvent& one, const Value& at,
                                    const PendingEvent& before, const Value& lower) {
    const auto said = [&](const PendingEvent& who, const Value& in, const std::string& field) {
      return fmt::format("{} with {} {} at {} ({}): {} {}",
                         shown(who.name, rule_words::longest_shown), rule.order, rule_words::of(in),
                         format_time(who.event.at), who.event.node, field,
                         rule_words::of(who.event.value));
    };
    report(followed, one.event.node, std::max(one.event.at, before.event.at),
           said(one, at, rule.field) + ", and " + said(before, lower, rule.other_field));
  };
  const PendingEvent now{keys(), {*value, event.node, event.at}, event.name};
  if (is_subject) {
    for (auto one = others.begin(); one != others.end() && one->first < *order; ++one) {
      if (one->second.event.value > *value)
        return report_violation(now, *order, one->second, one->first);
    }
  } else {
    for (auto one = subjects.upper_bound(*order); one != subjects.end(); ++one) {
      if (one->second.event.value < *value)
        return report_violation(one->second, one->first, now, *order);
    }
  }
  const auto [place, is_first] = (is_subject ? subjects : others).try_emplace(*order, now);
  const Value& known = place->second.event.value;
  if (!is_first && (is_subject ? *value < known : *value > known)) place->second = now;
}

// What a node says in one moment has no order that counts: it is looked at when that is over. Live,
// where nobody knows the order of two nodes' events, when everything is.
void RuleJudge::check_never_passes(RuleState& followed, const NodeEvent& event, bool is_subject) {
  const Rule& rule = followed.rule;
  const Value* const value = number_of(event, is_subject ? rule.field : rule.other_field);
  Ceiling& ceiling = followed.ceilings[keys()];
  const bool is_over = ceiling.below && event.at > ceiling.below->event.at;
  if (context_.is_ordered && is_over && followed.others_heard > 0) {
    check_ceiling(followed, ceiling);
    if (followed.is_broken) return;
  }
  if (!is_subject) {
    if (!ceiling.reached || *value > ceiling.reached->value) {
      ceiling.reached = Occurrence{*value, event.node, event.at};
    }
    return;
  }
  ++followed.judged;
  if (ceiling.below && *value <= ceiling.below->event.value) return;
  ceiling.below = PendingEvent{keys(), {*value, event.node, event.at}, event.name};
}

void RuleJudge::check_ceiling(RuleState& followed, Ceiling& ceiling) {
  const std::optional<PendingEvent> below = std::exchange(ceiling.below, std::nullopt);
  if (!below) return;
  const Occurrence& event = below->event;
  if (ceiling.reached && event.value <= ceiling.reached->value) return;
  const Rule& rule = followed.rule;
  report_absence(
      followed, event,
      fmt::format("{} at {} ({}): {} {}, when {}",
                  rule_words::of(below->name, rule.keys, below->keys), format_time(event.at),
                  event.node, rule.field, rule_words::of(event.value),
                  ceiling.reached
                      ? fmt::format("the highest {} of {} was {} ({})", rule.other_field,
                                    rule_words::quoted_alternatives(rule.others),
                                    rule_words::of(ceiling.reached->value), ceiling.reached->node)
                      : fmt::format("no node had logged {}",
                                    rule_words::quoted_alternatives(rule.others))));
}

// A node has two logs, with no order between them. The lines of its trace have a field `event`.
std::string RuleJudge::log_of(const NodeEvent& event) const {
  if (context_.is_ordered) return "";
  return event.fields.find("event") != nullptr ? event.node + "/trace" : event.node;
}

// "2" is 2, since nodes may log a number either way. Other spellings, such as "02", stay text.
const Value* RuleJudge::field_of(const NodeEvent& event, const std::string& name) {
  if (name == "node") {
    const auto known = nodes_.find(event.node);
    return known != nodes_.end() ? &known->second
                                 : &nodes_.emplace(event.node, event.node).first->second;
  }
  const Value* const field = event.fields.find(name);
  std::optional<Value> number = field == nullptr ? std::nullopt : number_in_text(*field);
  if (!number || number->to_string() != field->as_string()) return field;
  return &converted_.emplace_back(*std::move(number));
}

const Value* RuleJudge::number_of(const NodeEvent& event, const std::string& name) {
  const Value* const field = field_of(event, name);
  if (field == nullptr || field->is_number()) return field;
  std::optional<Value> number = number_in_text(*field);
  return number ? &converted_.emplace_back(*std::move(number)) : nullptr;
}

// False where one of them is missing.
bool RuleJudge::find_keys(const NodeEvent& event, const std::vector<std::string>& names) {
  found_.clear();
  for (const std::string& name : names) {
    const bool may_be_new = !renewed_.empty() && name == "node";
    const auto renewed = may_be_new ? renewed_.find(event.node) : renewed_.end();
    const Value* const key = renewed == renewed_.end() ? field_of(event, name) : &renewed->second;
    if (key == nullptr) return false;
    found_.push_back(key);
  }
  return true;
}

// Whether the event has all that the rule reads of it. If so, `found_` has its keys.
bool RuleJudge::has_fields(const Rule& rule, const NodeEvent& event, bool is_subject) {
  converted_.clear();
  const auto lacks = [&](const std::string& name, const char* kind) {
    const Value* const field = field_of(event, name);
    lack_ = field == nullptr ? fmt::format("has no field `{}`", name)
                             : fmt::format("has {} as `{}`, which is not a {}",
                                           rule_words::of(*field), name, kind);
    return false;
  };
  if (!find_keys(event, rule.keys)) return lacks(rule.keys[found_.size()], "");
  if (rule.form == Rule::Form::one) {
    return field_of(event, rule.field) != nullptr || lacks(rule.field, "");
  }
  for (const std::string* name : {is_subject ? &rule.field : &rule.other_field, &rule.order}) {
    if (!name->empty() && number_of(event, *name) == nullptr) return lacks(*name, "number");
  }
  if (!is_subject || rule.list.empty()) return true;
  const Value* const list = event.fields.find(rule.list);
  return (list != nullptr && list->is_list()) || lacks(rule.list, "list");
}

// An event that could only satisfy the rule hides no violation: it counts as a missing line.
void RuleJudge::skip(RuleState& followed, const std::string& node, const std::string& event,
                     Time at, bool is_subject, std::string_view why) {
  if (!is_subject && followed.rule.form != Rule::Form::reaches) {
    followed.unread.insert(node);
  } else if (++followed.skipped.count == 1) {
    followed.skipped.first =
        fmt::format("{} at {} ({}) {}", quoted_alternatives({event}), format_time(at), node, why);
  }
}

void RuleJudge::note_unparsed(const std::string& node, const std::string& event, Time at,
                              std::string_view why) {
  const auto rules = concerned_.find(event);
  if (rules == concerned_.end()) return;
  for (const RuleUse& concerned : rules->second) {
    RuleState& followed = rules_[concerned.rule];
    const std::string reason = fmt::format("may be in a line that {}", why);
    if (concerned.is_subject) skip(followed, node, event, at, true, reason);
    if (concerned.is_other) skip(followed, node, event, at, false, reason);
  }
}

std::set<std::string> RuleJudge::incomplete_logs(const RuleState& followed) const {
  std::set<std::string> nodes = with_gaps_;
  nodes.insert(followed.unread.begin(), followed.unread.end());
  return nodes;
}

void RuleJudge::note_buffered(const std::string& node, const std::string& event, Time since) {
  const auto rules = concerned_.find(event);
  if (rules == concerned_.end()) return;
  for (const RuleUse& use : rules->second) {
    // A trigger that arrives late seems to follow its own follow-up.
    if (!use.is_other && rules_[use.rule].rule.form != Rule::Form::then) continue;
    Time& earliest = rules_[use.rule].buffered.try_emplace(node, since).first->second;
    earliest = std::min(earliest, since);
  }
}

std::set<std::string> RuleJudge::buffering_nodes(const RuleState& followed,
                                                 const Occurrence& event) {
  std::set<std::string> nodes;
  for (const auto& [node, since] : followed.buffered) {
    if (event.at + followed.rule.within >= since) nodes.insert(node);
  }
  return nodes;
}

void RuleJudge::report_absence(RuleState& followed, const Occurrence& event, std::string what) {
  if (const auto buffering = buffering_nodes(followed, event); !buffering.empty()) {
    if (!followed.excused.empty()) return;
    followed.excused =
        fmt::format("{}; but the log of {} arrived in blocks, so have it flush each line", what,
                    fmt::join(buffering, " and "));
    return;
  }
  const std::set<std::string> nodes = incomplete_logs(followed);
  if (nodes.empty()) return report(followed, event.node, event.at, std::move(what));
  if (!followed.excused.empty()) return;
  followed.excused = fmt::format("{}; but lines of {} may be missing or unreadable", what,
                                 fmt::join(nodes, " and "));
}

std::string RuleJudge::why_not_checked(const RuleState& followed) const {
  const Rule& rule = followed.rule;
  if (!followed.failure.empty()) return "its function failed, " + followed.failure;
  if (followed.events == 0) {
    std::string why = "no node logged " + quoted_alternatives(rule.events);
    for (const std::string& event : rule.events) {
      const auto pattern = context_.patterns.find(event);
      if (pattern == context_.patterns.end()) continue;
      why += fmt::format("; the pattern of `{}` ({}) matches no line of their logs", event,
                         pattern->second);
    }
    return why;
  }
  if (lacks_others(followed)) return "no node logged " + quoted_alternatives(rule.others);
  if (rule.form == Rule::Form::then && !context_.has_timestamps)
    return "these logs have no timestamps";
  if (followed.unanswered > 0) return "the run ended before the rule's deadline";
  std::vector<std::string> fields = rule.keys;
  if (!rule.field.empty()) fields.insert(fields.begin(), rule.field);
  if (!rule.order.empty()) fields.push_back(rule.order);
  if (!rule.list.empty()) fields.push_back(rule.list);
  std::erase(fields, "node");
  return fmt::format("no {} had {}", quoted_alternatives(rule.events), fmt::join(fields, " and "));
}

bool RuleJudge::lacks_events(const RuleState& followed) const {
  if (!followed.failure.empty()) return false;
  if (followed.events == 0 || lacks_others(followed)) return true;
  const bool lacks_times = followed.rule.form == Rule::Form::then && !context_.has_timestamps;
  return !lacks_times && followed.unanswered == 0;
}

std::vector<std::string> RuleJudge::unchecked_rules(UncheckedFilter lack) const {
  std::vector<std::string> reasons;
  for (const RuleState& followed : rules_) {
    if (followed.is_broken) continue;
    const std::string& place = followed.rule.location;
    const auto add = [&](const char* verb, const std::string& why) {
      reasons.push_back(fmt::format("rule `{}`{} was not {}: {}", followed.rule.name,
                                    place.empty() ? "" : fmt::format(" ({})", place), verb, why));
    };
    const bool was_tried =
        followed.rule.form == Rule::Form::never ||
        (followed.judged > 0 && followed.failure.empty() && !lacks_others(followed));
    const Skipped& skipped = followed.skipped;
    if (!followed.excused.empty()) {
      if (lack == UncheckedFilter::anything) add("decided", followed.excused);
    } else if (skipped.count > 0 && (was_tried || followed.events == 0)) {
      add("checked completely",
          fmt::format("it skipped {} event{}: {}", skipped.count,
                      skipped.count == 1 ? "" : "s, first this one", skipped.first));
    } else if (!was_tried && (lack == UncheckedFilter::anything || lacks_events(followed))) {
      add(followed.failure.empty() ? "tried" : "checked", why_not_checked(followed));
    }
  }
  return reasons;
}

// Records the trigger of a `then` rule, which needs a follow-up with the same keys by its deadline.
//
// A follow-up counts if it comes later in the same log, or is in another log and at most
// `max_delay` older. Both are stored, so either may arrive first. Cost: logarithmic for each event,
// times the number of logs.
void RuleJudge::note_trigger(RuleState& followed, const NodeEvent& event) {
  Exchange& exchange = followed.exchanges[keys()];
  const std::string own_log = log_of(event);
  for (const auto& [log, times] : exchange.answers) {
    const auto first = times.lower_bound(event.at - context_.max_delay);
    if (log == own_log || first == times.end()) continue;
    if (*first - event.at > followed.rule.within + context_.max_delay) continue;
    ++followed.judged;
    return;
  }
  exchange.questions.emplace(event.at,
                             PendingEvent{keys(), {{}, event.node, event.at}, event.name});
}

void RuleJudge::note_follow_up(RuleState& followed, const NodeEvent& event) {
  const auto entry = followed.exchanges.try_emplace(keys()).first;
  auto& [questions, answers] = entry->second;
  const auto first = questions.lower_bound(event.at - followed.rule.within - context_.max_delay);
  const auto last = questions.upper_bound(event.at + context_.max_delay);
  if (first != last) ++followed.judged;
  questions.erase(first, last);
  if (context_.is_ordered && questions.empty()) {
    followed.exchanges.erase(entry);  // no question that it answers can follow
  } else {
    answers[log_of(event)].insert(event.at);
  }
}

// The first answer after the usual deadline. It may still be in time for `of healing`.
std::optional<Time> RuleJudge::first_late_follow_up(const Rule& rule, const Exchange& exchange,
                                                    Time asked) const {
  std::optional<Time> earliest;
  for (const auto& [log, times] : exchange.answers) {
    const auto first = times.upper_bound(asked + rule.within + context_.max_delay);
    if (first != times.end()) earliest = std::min(*first, earliest.value_or(*first));
  }
  return earliest;
}

bool RuleJudge::awaits_answers() const {
  return std::ranges::any_of(rules_, [&](const RuleState& followed) {
    if (!followed.rule.counts_from_healing || followed.is_broken) return false;
    return std::ranges::any_of(followed.exchanges, [&](const auto& entry) {
      const auto& questions = entry.second.questions;
      return !questions.empty() &&
             !first_late_follow_up(followed.rule, entry.second, questions.rbegin()->first);
    });
  });
}

bool RuleJudge::has_open_deadline(Time asked_by, Time now) const {
  return std::ranges::any_of(rules_, [&](const RuleState& followed) {
    if (followed.rule.counts_from_healing || followed.is_broken) return false;
    const Time earliest = now - followed.rule.within - context_.max_delay;
    return std::ranges::any_of(followed.exchanges, [&](const auto& entry) {
      const auto open = entry.second.questions.lower_bound(earliest);
      return open != entry.second.questions.end() && open->first <= asked_by;
    });
  });
}

Time RuleJudge::stalled_between(Time from, Time to) const {
  Time stalled{};
  for (const auto& [began, ended] : stalls_)
    stalled += std::max(Time{}, std::min(to, ended) - std::max(from, began));
  return stalled;
}

void RuleJudge::check_deadlines(RuleState& followed, Time end) {
  const Rule& rule = followed.rule;
  const PendingEvent* overdue = nullptr;  // the earliest, preferring one that no stall explains
  bool is_due_to_stall = false;
  for (const auto& [keys, exchange] : followed.exchanges) {
    for (const auto& [asked, question] : exchange.questions) {
      const std::optional<Time> answered = first_late_follow_up(rule, exchange, asked);
      (answered ? followed.judged : followed.unanswered) += 1;
      if ((rule.counts_from_healing && !healed_) || gone_.contains(question.event.node)) continue;
      const Time from = rule.counts_from_healing ? std::max(asked, *healed_) : asked;
      const Time excess = answered.value_or(end) - from - rule.within - context_.max_delay;
      if (excess <= Time{}) continue;
      const bool has_excuse = excess <= stalled_between(from, answered.value_or(end));
      if (overdue != nullptr &&
          std::pair(is_due_to_stall, overdue->event.at) <= std::pair(has_excuse, asked)) {
        continue;
      }
      overdue = &question;
      is_due_to_stall = has_excuse;
    }
  }
  if (overdue == nullptr) return;
  std::string what = fmt::format(
      "{} at {} ({}), and no {} within {}{}",
      rule_words::of(overdue->name, rule.keys, overdue->keys), format_time(overdue->event.at),
      overdue->event.node, rule_words::quoted_alternatives(rule.others),
      rule_words::of(Time(rule.within)),
      rule.counts_from_healing ? fmt::format(" of healing at {}", format_time(*healed_)) : "");
  if (!is_delayed_ && !is_due_to_stall)
    return report_absence(followed, overdue->event, std::move(what));
  followed.excused =
      what + (is_delayed_ ? "; but the logs grew faster than faultrig read them"
                          : "; but faultrig itself did not run for part of that time");
}

}  // namespace faultrig
