#include "experiment/rule_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <optional>
#include <ranges>
#include <utility>

#include "checkers/models/catalog.hpp"
#include "checkers/rules/rule.hpp"
#include "checkers/rules/scripted_rules.hpp"
#include "checkers/strings.hpp"
#include "experiment/targets.hpp"
#include "harness/backend_traits.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "workloads/lua/named_script.hpp"

namespace faultrig {
namespace {

// A busy machine reads a node's log some time after the node has written it.
constexpr Duration play = std::chrono::seconds(1);

std::string words_of(const SourcePlace& place) {
  if (place.file.empty()) return "";
  const std::string file = std::filesystem::path(place.file).filename();
  return place.line > 0 ? fmt::format("{}:{}", file, place.line) : file;
}

std::vector<Rule> rules_in_file(const std::string& name, const SourcePlace& place) {
  const ScriptFile file = read_named_script(name, place);
  try {
    return read_rule_script(file);
  } catch (const ScriptError& error) {
    throw UsageError(error.message, "docs/rules.md shows how to write one", error.file, error.line,
                     1);
  }
}

void add_rules(const std::string& text, const SourcePlace& place, std::vector<Rule>& rules) {
  try {
    std::vector<Rule> more = is_script_name(text) ? rules_in_file(text, place) : rules_of(text);
    for (Rule& rule : more) rule.location = words_of(place);
    std::ranges::move(more, std::back_inserter(rules));
  } catch (const RuleError& error) {
    throw place.error(error.what());
  }
}

// A bundled system must also run in a build without Lua, and from a copy of its manifest alone.
// Returns why this one of its live rules cannot be checked; empty if it can.
std::string why_skipped(const std::string& rule, const TargetManifest& manifest) {
  const bool is_bundled =
      behind_stdio(manifest.command).empty() && find_simulated_target(manifest) != nullptr;
  if (!is_script_name(rule) || !is_bundled) return "";
  if (!can_run_scripts()) return "this faultrig was built without Lua";
  std::error_code missing;
  const auto file = std::filesystem::path(manifest.file).parent_path() / rule;
  return std::filesystem::exists(file, missing) ? "" : "that file is not beside the manifest";
}

RuleJudge::Context hearing_of(const TargetManifest& manifest, const RunPlan& plan, bool is_live) {
  RuleJudge::Context hearing;
  hearing.nodes = static_cast<std::size_t>(plan.nodes);
  for (const Service& service : manifest.services) {
    const std::vector<NodeName> replicas = replica_names(service);
    const bool may_vote = service.recipe.empty() && !is_background_worker(manifest, service);
    if (replicas.size() == 1 && !may_vote) ++hearing.helpers;
    if (replicas.size() == 1) continue;
    for (const NodeName& replica : replicas) hearing.services[replica] = service.name;
  }
  hearing.is_ordered = !is_live;
  if (is_live) hearing.max_delay = play;  // else nothing is heard late
  for (const auto& [event, expression] : manifest.events) {
    const auto place = manifest.event_places.find(event);
    hearing.patterns[event] = place == manifest.event_places.end() ? "" : words_of(place->second);
  }
  return hearing;
}

// The events that no rule but a `never` rule refers to.
std::set<std::string> only_forbidden_events(const std::vector<Rule>& rules) {
  std::vector<Rule> others = rules;
  std::erase_if(others, [](const Rule& rule) { return rule.form == Rule::Form::never; });
  const std::vector<std::string> all = events_of(rules);
  std::set<std::string> events(all.begin(), all.end());
  for (const std::string& event : events_of(others)) events.erase(event);
  return events;
}

// Any other rule is unknown if it matches nothing, but `never` would pass.
void refuse_misspelled_events(const TargetManifest& manifest, const std::vector<Rule>& rules) {
  const std::vector<std::string> used = events_of(rules);
  std::vector<std::string> unused;
  for (const auto& [name, pattern] : manifest.events) {
    if (std::ranges::count(used, name) == 0) unused.push_back(name);
  }
  for (const Rule& rule : rules) {
    if (rule.form != Rule::Form::never) continue;
    for (const std::string& event : rule.events) {
      if (manifest.events.contains(event) || nearest_word(event, unused).empty()) continue;
      throw manifest.rules_place.error(
          fmt::format("the rule `{}` names no event of [events]", rule.text),
          did_you_mean(event, unused));
    }
  }
}

bool is_given_trace(const TargetManifest& manifest) {
  const auto names_trace = [](const std::string& text) {
    return strings::contains(text, "{trace}");
  };
  return std::ranges::any_of(manifest.command, names_trace) ||
         std::ranges::any_of(manifest.environment | std::views::values, names_trace) ||
         std::ranges::any_of(manifest.files, names_trace, &NodeFile::text) ||
         !behind_stdio(manifest.command).empty() ||
         std::ranges::any_of(manifest.services, is_given_trace, &Service::node);
}

}  // namespace

std::vector<Rule> read_rules(const std::string& texts, const SourcePlace& place) {
  std::vector<Rule> rules;
  for (const std::string& text : split_rules(texts)) add_rules(text, place, rules);
  return rules;
}

std::vector<Rule> read_rules(const TargetManifest& manifest, const RunPlan& plan) {
  std::vector<Rule> rules;
  for (const std::string& text : manifest.rules) add_rules(text, manifest.rules_place, rules);
  if (!traits_of(plan.backend).is_simulated) {
    for (const std::string& text : manifest.live_rules) {
      if (!why_skipped(text, manifest).empty()) continue;
      add_rules(text, manifest.live_rules_place, rules);
    }
    if (!skipped_deadlines(plan, manifest).empty()) {
      std::erase_if(rules, [](const Rule& rule) { return rule.counts_from_healing; });
    }
  }
  std::ranges::move(read_rules(plan.rules, place_of(plan, "check.rules")),
                    std::back_inserter(rules));
  refuse_misspelled_events(manifest, rules);
  return rules;
}

void unbuffer_logs(const std::vector<Rule>& rules, TargetManifest& manifest) {
  const auto is_never = [](const Rule& rule) { return rule.form == Rule::Form::never; };
  if (manifest.events.empty() || rules.empty() || !std::ranges::all_of(rules, is_never)) return;
  manifest.environment.try_emplace("PYTHONUNBUFFERED", "1");
  for (Service& service : manifest.services)
    service.node.environment.try_emplace("PYTHONUNBUFFERED", "1");
}

std::vector<std::string> events_of(const std::vector<Rule>& rules) {
  std::vector<std::string> events;
  for (const Rule& rule : rules) {
    events.insert(events.end(), rule.events.begin(), rule.events.end());
    events.insert(events.end(), rule.others.begin(), rule.others.end());
  }
  return events;
}

RuleWatch::RuleWatch(const TargetManifest& manifest, const RunPlan& plan,
                     const std::vector<Rule>& rules, bool is_live)
    : is_live_(is_live),
      reads_logs_(!manifest.events.empty()),
      keeps_data_(manifest.membership.keeps_data),
      // A plan that expects the verdict of some checker waits for that one.
      ends_run_(plan.keep_last.count() > 0 ||
                (plan.stop_on_anomaly && plan.expected_checker.empty())),
      keep_last_(plan.keep_last),
      checker_(rules, hearing_of(manifest, plan, is_live)) {
  for (const Rule& rule : rules) {
    names_.push_back(rule.name);
    longest_wait_ = std::max(longest_wait_, rule.within);
    counts_from_healing_ = counts_from_healing_ || rule.counts_from_healing;
    has_fixed_deadline_ =
        has_fixed_deadline_ || (rule.form == Rule::Form::then && !rule.counts_from_healing);
    if (rule.form != Rule::Form::never || !is_live) continue;
    const auto is_logged = [&](const std::string& event) {
      return manifest.events.contains(event);
    };
    const auto has_source = [&](const std::string& event) {
      return is_logged(event) || event.starts_with("faultrig.") || is_given_trace(manifest);
    };
    if (std::ranges::all_of(rule.events, is_logged)) never_logged_.push_back(rule.name);
    if (!std::ranges::all_of(rule.events, has_source)) without_source_.push_back(rule.name);
  }
  for (const std::string& text : manifest.live_rules) {
    const std::string why = is_live ? why_skipped(text, manifest) : "";
    if (!why.empty()) warning_ = fmt::format("the rules in {} were not checked: {}", text, why);
  }
  if (plan.nodes > 1 || manifest.services.size() > 1)
    forbidden_events_ = only_forbidden_events(rules);
  asks_for_healing_ = std::ranges::count(events_of(rules), healed_event) > 0;
  // A newcomer is outside from the start on.
  if (manifest.membership.is_given()) checker_.note_absent("the newcomer");
}

RunHooks RuleWatch::attach(RunParts& parts) {
  constexpr Duration max_wait_for_follow_ups = std::chrono::minutes(10);
  if (names_.empty()) return {};
  driver_ = &parts.driver;
  RunHooks hooks{.on_trace = true,
                 .on_progress = asks_for_healing_ || keep_last_ > Duration{} || watches_stalls(),
                 .has_seen_enough = ends_run_};
  // Events that a rule requires after healing get their time before the nodes are stopped.
  const Duration needed = longest_wait_ + (is_live_ ? 2 * play : play);
  if (asks_for_healing_) hooks.min_rest = needed;
  if (asks_for_healing_ || counts_from_healing_) hooks.settle_timeout = needed;
  if (is_live_ && has_fixed_deadline_ && !asks_for_healing_ && !counts_from_healing_)
    hooks.settle_timeout = std::min<Duration>(needed, max_wait_for_follow_ups);
  return hooks;
}

void RuleWatch::on_progress(const RunProgress& progress) {
  const std::optional<Time> before = std::exchange(last_progress_, progress.now);
  if (watches_stalls() && before && progress.now - *before > play)
    checker_.note_stall(*before, progress.now);
  if (asks_for_healing_ && progress.phase == RunPhase::healing) is_healing_ = true;
  const bool forgets = keep_last_ > Duration{} && progress.phase == RunPhase::main;
  if (!forgets || progress.now < forgotten_ + 2 * keep_last_) return;
  forgotten_ = progress.now - keep_last_;
  checker_.forget_before(forgotten_);
}

Stop RuleWatch::has_seen_enough() {
  const auto& broken = checker_.broken();
  if (broken.empty()) return {};
  return fmt::format("rule `{}` is broken", broken.front().rule);
}

bool RuleWatch::has_settled(Duration waited) {
  const Time now = driver_->now();
  return !checker_.awaits_answers() && !(is_live_ && checker_.has_open_deadline(now - waited, now));
}

void RuleWatch::note_fault(const FaultRecord& fault) {
  if (fault.family != to_string(FaultFamily::membership)) return;
  for (const NodeName& node : fault.targets) {
    checker_.note_absent(node);
    if (!keeps_data_) checker_.renew(node);
  }
}

void RuleWatch::on_trace(const TraceEvent& event) {
  const bool is_numbered = is_live_ && event.fields.find("seq") != nullptr;
  if (is_numbered && continuity_.take(event) == TraceContinuity::Place::gap) note_gap(event.node);
  take({event.node, event.event, event.fields, event.at.value_or(driver_->now())});
}

void RuleWatch::take(NodeEvent event) {
  if (shutdown_ && event.at >= *shutdown_ && forbidden_events_.contains(event.name)) return;
  if (!is_healing_) return checker_.take(event);
  waiting_.push_back(std::move(event));
}

void RuleWatch::check_buffered_events(const RunRecord& record) {
  if (is_healing_ && record.healed) {
    const auto later = std::ranges::upper_bound(waiting_, *record.healed, {}, &NodeEvent::at);
    waiting_.insert(later, {"", healed_event, Value::map({}), *record.healed});
  }
  for (const NodeEvent& event : waiting_) checker_.take(event);
}

// A log is not numbered: what a node had still to write when it was killed is lost unseen.
void RuleWatch::note_gaps(const RunRecord& record) {
  for (const NodeRecord& node : record.nodes) {
    if (!node.deaths.empty()) checker_.note_gap(node.name);
  }
  for (const FaultRecord& fault : record.faults) {
    const FaultDescription* known = find_fault(fault.kind);
    // A pause loses no lines, but no node can keep a deadline during one.
    if (known == nullptr || (known->family == FaultFamily::pause && !has_fixed_deadline_)) continue;
    const bool has_killed = known->subject == FaultSubject::crash_points && fault.took_effect;
    if (known->subject != FaultSubject::processes && !has_killed) continue;
    for (const NodeName& node : fault.targets) checker_.note_gap(node);
  }
}

// A node that does not run owes no answer. Lines may be missing where the machine refused
// something.
void RuleWatch::note_ends(const RunRecord& record) {
  for (const NodeRecord& node : record.nodes) {
    const bool was_restarted = is_live_ && !node.deaths.empty() && node.down_at_end.empty();
    if (was_restarted && has_fixed_deadline_) checker_.note_gap(node.name);
    if (!node.deaths.empty() && !(was_restarted && has_fixed_deadline_))
      checker_.note_end(node.name);
    if (record.environment_error) checker_.note_gap(node.name);
  }
  if (record.healed) checker_.note_healed(*record.healed);
}

void RuleWatch::note_missing_evidence(RunRecord& record) const {
  if (driver_ == nullptr && !lacks_traces_) return;
  if (are_logs_empty_ && !never_logged_.empty()) {
    record.warnings.push_back(fmt::format(
        "rule `{}` had nothing to check, since no node logged a line; faultrig reads only standard "
        "output and standard error, and cannot see what a node has not flushed",
        fmt::join(never_logged_, "` and `")));
  }
  if (continuity_.lines() > 0) return;
  for (const std::string& rule : without_source_) {
    record.rules->not_judged.push_back(fmt::format(
        "rule `{}` was not checked: [events] has no pattern for its event, and no node is given "
        "{{trace}}",
        rule));
  }
}

void RuleWatch::note_in(RunRecord& record) {
  if (continuity_.lines() > 0) {
    record.traces = TraceRecord{continuity_.lines(), continuity_.with_gaps()};
  }
  if (!warning_.empty()) record.warnings.push_back(warning_);
  if (names_.empty()) return;
  if (reads_logs_) note_gaps(record);
  note_ends(record);
  check_buffered_events(record);
  checker_.finish(record.ended.value_or(Time{}));
  for (const BrokenRule& broken : checker_.broken()) {
    std::string property =
        broken.has_own_name ? broken.rule : fmt::format("rule `{}`", broken.rule);
    // The observer of a simulation may have reported it already.
    if (std::ranges::count(record.broken_invariants, property, &BrokenInvariant::property) > 0) {
      continue;
    }
    record.broken_invariants.push_back(
        {std::move(property), broken.what, {}, broken.at, broken.node, 0, false, broken.headline});
    record.broken_invariants.back().purpose = broken.purpose;
    for (const ViolatingEvent& event : broken.events) {
      record.broken_invariants.back().events.push_back({event.node, event.at, event.words});
    }
  }
  const RulesRecord others = record.rules.value_or(RulesRecord());  // SQL invariants
  record.rules = RulesRecord{names_, checker_.unchecked_rules(),
                             checker_.unchecked_rules(RuleJudge::UncheckedFilter::events)};
  record.rules->queries = others.queries;
  record.rules->row_spans = others.row_spans;
  note_missing_evidence(record);
  std::ranges::copy(others.names, std::back_inserter(record.rules->names));
  std::ranges::copy(others.not_judged, std::back_inserter(record.rules->not_judged));
}

}  // namespace faultrig
