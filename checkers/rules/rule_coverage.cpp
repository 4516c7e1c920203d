// Which events a rule can read, and the account of what it did not check.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <optional>
#include <utility>

#include "checkers/history/numbers/number.hpp"
#include "checkers/rules/rule_judge.hpp"
#include "checkers/rules/rule_words.hpp"

namespace faultrig {
namespace {

using rule_words::ticked;

std::optional<Value> number_in_text(const Value& field) {
  if (!field.is_string() || field.as_string().empty()) return std::nullopt;
  const char first = field.as_string().front();
  if (first != '-' && (first < '0' || first > '9')) return std::nullopt;
  return number_from(field.as_string());
}

}  // namespace

// A node has two logs, with no order between them. The lines of its trace have a field `event`.
std::string RuleJudge::log_of(const NodeEvent& event) const {
  if (hearing_.is_ordered) return "";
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
void RuleJudge::skip(Followed& followed, const std::string& node, const std::string& event, Time at,
                     bool is_subject, std::string_view why) {
  if (!is_subject && followed.rule.form != Rule::Form::reaches) {
    followed.unread.insert(node);
  } else if (++followed.skipped.count == 1) {
    followed.skipped.first = fmt::format("{} at {} ({}) {}", ticked({event}), when(at), node, why);
  }
}

void RuleJudge::note_unread(const std::string& node, const std::string& event, Time at,
                            std::string_view why) {
  const auto rules = concerned_.find(event);
  if (rules == concerned_.end()) return;
  for (const Concerned& concerned : rules->second) {
    Followed& followed = rules_[concerned.rule];
    const std::string reason = fmt::format("may be in a line that {}", why);
    if (concerned.is_subject) skip(followed, node, event, at, true, reason);
    if (concerned.is_other) skip(followed, node, event, at, false, reason);
  }
}

std::set<std::string> RuleJudge::incomplete_logs(const Followed& followed) const {
  std::set<std::string> nodes = with_gaps_;
  nodes.insert(followed.unread.begin(), followed.unread.end());
  return nodes;
}

void RuleJudge::report_absence(Followed& followed, const Said& event, std::string what) {
  const std::set<std::string> nodes = incomplete_logs(followed);
  if (nodes.empty()) return report(followed, event.node, event.at, std::move(what));
  if (!followed.excused.empty()) return;
  followed.excused = fmt::format("{}; but lines of {} may be missing or unreadable", what,
                                 fmt::join(nodes, " and "));
}

std::string RuleJudge::why_not_judged(const Followed& followed) const {
  const Rule& rule = followed.rule;
  if (!followed.failure.empty()) return "its function failed, " + followed.failure;
  if (followed.events == 0) {
    std::string why = "no node logged " + ticked(rule.events);
    for (const std::string& event : rule.events) {
      const auto pattern = hearing_.patterns.find(event);
      if (pattern == hearing_.patterns.end()) continue;
      why += fmt::format("; the pattern of `{}` ({}) matches no line of their logs", event,
                         pattern->second);
    }
    return why;
  }
  if (lacks_others(followed)) return "no node logged " + ticked(rule.others);
  if (rule.form == Rule::Form::then && !hearing_.tells_time) return "these logs have no timestamps";
  if (followed.unanswered > 0) return "the run ended before the rule's deadline";
  std::vector<std::string> fields = rule.keys;
  if (!rule.field.empty()) fields.insert(fields.begin(), rule.field);
  if (!rule.order.empty()) fields.push_back(rule.order);
  if (!rule.list.empty()) fields.push_back(rule.list);
  std::erase(fields, "node");
  return fmt::format("no {} had {}", ticked(rule.events), fmt::join(fields, " and "));
}

bool RuleJudge::lacks_events(const Followed& followed) const {
  if (!followed.failure.empty()) return false;
  if (followed.events == 0 || lacks_others(followed)) return true;
  const bool lacks_times = followed.rule.form == Rule::Form::then && !hearing_.tells_time;
  return !lacks_times && followed.unanswered == 0;
}

std::vector<std::string> RuleJudge::not_judged(Lack lack) const {
  std::vector<std::string> reasons;
  for (const Followed& followed : rules_) {
    if (followed.is_broken) continue;
    const std::string& place = followed.rule.place;
    const auto add = [&](const char* verb, const std::string& why) {
      reasons.push_back(fmt::format("rule `{}`{} was not {}: {}", followed.rule.name,
                                    place.empty() ? "" : fmt::format(" ({})", place), verb, why));
    };
    const bool was_tried =
        followed.rule.form == Rule::Form::never ||
        (followed.judged > 0 && followed.failure.empty() && !lacks_others(followed));
    const Skipped& skipped = followed.skipped;
    if (!followed.excused.empty()) {
      if (lack == Lack::anything) add("decided", followed.excused);
    } else if (skipped.count > 0 && (was_tried || followed.events == 0)) {
      add("checked completely",
          fmt::format("it skipped {} event{}: {}", skipped.count,
                      skipped.count == 1 ? "" : "s, first this one", skipped.first));
    } else if (!was_tried && (lack == Lack::anything || lacks_events(followed))) {
      add(followed.failure.empty() ? "tried" : "checked", why_not_judged(followed));
    }
  }
  return reasons;
}

}  // namespace faultrig
