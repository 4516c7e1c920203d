#include "experiment/election_watch.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/strings.hpp"
#include "experiment/log_watch.hpp"
#include "experiment/status_checker.hpp"
#include "harness/crash/error_lines.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// Such as "entering candidate state" or "no longer leader".
bool is_about_other_role(const std::string& line) {
  static const LogExpression denial(
      R"((?:no longer|not|lost|losing|leaving|was|former|old|previous) (?:an? |the )?)"
      R"((?:leader|primary|master)|step(?:s|ped|ping)?[ _-]?down|resign|demot|)"
      R"((?:leader|primary|master)\W* ?(?:to|[-=]>) ?\W*)"
      R"((?:follower|candidate|backup|secondary|slave))");
  static const LogExpression promotion(
      R"((?:bec[ao]m\w+|elected|promoted to|[-=]>|now) ?(?:an? |the )?)"
      R"((?:leader|primary|master)\b)");
  const std::string text = strings::lower_case(line);
  const auto has = [&](const char* word) { return text.find(word) != std::string::npos; };
  if (denial.matches_line(text) && !promotion.matches_line(text)) return true;
  // A node may call the role anything, as in "candidate -> coordinator".
  static const LogExpression change(R"(candidate\W* ?[-=]> ?\W*(?<role>[a-z]+))");
  const std::string role = change.fields_in(text).value_or(Value::map({})).string_or("role", "");
  if (!role.empty() && !strings::contains_any(role, {"follower", "candidate", "pre"})) return false;
  return (has("candidate") || has("follower")) && !has("lead") && !has("won") && !has("primary") &&
         !has("master");
}

// Such as "became leader" or "n1 is the leader", when n1 logs it.
bool is_claim_to_lead(const std::string& line, const NodeName& node) {
  static const LogExpression claim(
      R"(\b(?:[Bb]ec[ao]m\w+|[Ww]on|[Ww]ins|I am|I'm|[Ee]lected|[Ee]nter\w+|)"
      R"([Pp]romoted)\b|(?:\bto|[-=]>) ?(?:LEADER|[Ll]eader|MASTER|[Mm]aster)\b|)"
      R"((?:^|[^\w ] ?|now )[Ll]ead(?:er|ing) (?:in|at|for|of) )");
  return claim.matches_line(line) || line.find(node + " is ") != line.npos;
}

// Returns the ID or address in "peer 8e9e became leader"; "" if there is none, or it is `node`.
std::string named_winner(const std::string& line, const NodeName& node) {
  static const LogExpression winner(
      R"((?:\b(?:[Pp]eer|[Nn]ode|[Mm]ember|[Ss]erver|[Rr]eplica) |\d+\.\d+\.\d+\.))"
      R"((?<name>\S*\d\S*) (?:is|bec[ao]m\w+|was|won|has|elected) )");
  const Value fields = winner.fields_in(line).value_or(Value::map({}));
  const Value* const name = fields.find("name");
  return name == nullptr || *name == Value(node) ? "" : name->to_string();
}

}  // namespace

bool is_about_other_leader(const std::string& line, const NodeName& node,
                           const std::vector<NodeName>& nodes) {
  // The leader's name stands next to the word, as in "n3 is the leader" or "elected leader 8e9e".
  static const LogExpression subject(
      R"((?<name>[\w-]+) (?:is (?:now )?|became |as )(?:the )?[Ll]eader)");
  static const LogExpression object(
      R"([Ll]eader(?:_?[Ii][Dd])?(?: is| to)?[ =:]+"?(?<name>[\w-]+))");
  static const LogExpression change(
      R"([Ll]eader(?:ship)?(?: \w+)?:? (?:from )?\S+ (?:to|->|=>) "?(?<name>[\w-]+))");
  static const LogExpression hearsay(
      R"(\b(?:[Ff]ollowing|(?:[Bb]ec[ao]me|[Bb]ecoming) (?:a )?[Ff]ollower|)"
      R"((?:[Ee]lected|[Nn]ew|[Cc]hanged|[Cc]urrent) leader(?: is| from)?[ =:]+[\w.:-]*\d))");
  for (const LogExpression* pattern : {&change, &subject, &object}) {
    const std::string name =
        pattern->fields_in(line).value_or(Value::map({})).string_or("name", "");
    if (std::ranges::count(nodes, name) > 0) return name != node;
  }
  return hearsay.matches_line(line);
}

ElectionWatch::ElectionWatch(const TargetManifest& manifest, const RunPlan& plan)
    : leader_event_(manifest.has_one_leader_per_term ? manifest.leader_event : ""),
      ends_run_(plan.stop_on_anomaly && plan.expected_checker.empty()),
      has_command_(!manifest.leader_command.empty()),
      is_required_(manifest.demands_one_leader_per_term) {}

RunHooks ElectionWatch::attach(RunParts& parts) {
  if (leader_event_.empty()) return {};
  nodes_ = parts.cluster.nodes();
  driver_ = &parts.driver;
  injector_ = &parts.injector;
  // A simulation ends where it always did, so that stored runs still replay.
  return {.on_trace = true, .has_seen_enough = ends_run_ && !parts.is_simulated};
}

void ElectionWatch::on_trace(const TraceEvent& event) {
  if (event.event != leader_event_) return;
  has_seen_leader_ = true;
  if (has_command_ && injector_->records().empty()) early_leaders_.insert(event.node);
  take(event, event.at.value_or(driver_->now()));
}

Stop ElectionWatch::has_seen_enough() {
  return violation_ ? Stop("two nodes led in one term") : Stop();
}

void ElectionWatch::take(const TraceEvent& event, Time now) {
  const Value* const term = event.fields.find("term");
  if (term == nullptr || !term->is_integer() || event.fields.find(guessed_term) != nullptr) return;
  const Value* const group = event.fields.find("group");
  const bool is_logged = leader_event_ == told_leader_event;
  const Claim claim{event.node, now,
                    is_logged ? event.fields.string_or(leader_line_field, "") : ""};
  if (partial_term_.empty() && !strings::contains(claim.line, " bytes left out)"))
    partial_term_ = describe_partial_number(claim.line, term->as_integer());
  const Claim& first =
      leaders_.try_emplace({group == nullptr ? Value() : *group, term->as_integer()}, claim)
          .first->second;
  const auto& [node, at, line] = first;
  if (node == event.node) return;
  const bool is_first_term = std::ranges::none_of(leaders_, [&](const auto& entry) {
    return entry.first.second < term->as_integer() &&
           entry.first.first == (group == nullptr ? Value() : *group);
  });
  if (is_first_term && is_logged && injector_->records().empty()) {
    for (const Claim* one : {&first, &claim}) {
      first_leaders_.insert(one->node);
      if (!is_claim_to_lead(one->line, one->node)) unclear_claim_ = *one;
    }
  }
  if (violation_ || claim_of_follower_) return;
  // Two nodes that win an election log the same kind of line.
  const bool are_alike = line_signature(first.line) == line_signature(claim.line);
  for (const Claim* one : {&first, &claim}) {
    // Two winners would each name themselves, or neither would.
    const Claim& other = one == &first ? claim : first;
    const std::string winner = named_winner(one->line, one->node);
    const std::string other_winner = named_winner(other.line, other.node);
    const bool is_hearsay =
        !winner.empty() && (other_winner.empty() ? !are_alike : winner == other_winner);
    if (is_hearsay || is_about_other_role(one->line) ||
        (!are_alike && !is_claim_to_lead(one->line, one->node)) ||
        (is_first_term && is_about_other_leader(one->line, one->node, nodes_))) {
      claim_of_follower_ = *one;
      return;
    }
  }
  violation_ = BrokenInvariant{
      "election-safety",
      fmt::format("two leaders in term {}{}: {} since {} and {} since {}", term->as_integer(),
                  group == nullptr ? "" : " of group " + value_words(*group), node, seconds(at),
                  event.node, seconds(now)),
      {},
      now,
      event.node};
  const std::string scope = fmt::format("term {}{}", term->as_integer(),
                                        group == nullptr ? "" : " of group " + value_words(*group));
  violation_->headline = fmt::format("Two leaders in {}: {} and {}", scope, node, event.node);
  const std::string without_line =
      has_command_ ? fmt::format("that `roles.leader_command` printed {}", term->as_integer())
                   : "that it became leader in " + scope;
  for (const Claim* one : {&first, &claim}) {
    violation_->events.push_back(
        {one->node, one->at, one->line.empty() ? without_line : fmt::format("`{}`", one->line)});
  }
}

void ElectionWatch::note_in(RunRecord& record) {
  record.terms_checked = leaders_.size();
  if (has_command_ && !leader_event_.empty() && record.main_ended && !has_seen_leader_) {
    if (is_required_ && !record.status) record.status.emplace();
    (is_required_ ? record.status->not_checked : record.warnings)
        .emplace_back(
            "leaders were not checked: `roles.leader_command` never succeeded on any node");
  }
  if (leaders_.empty() && nodes_.size() > 1 && early_leaders_.size() == nodes_.size()) {
    record.warnings.emplace_back(
        "`roles.leader_command` succeeded on every node before any fault, so faults may have "
        "missed "
        "the leader, and no failover may have been tested; it must fail on a follower");
  }
  if (violation_ && !partial_term_.empty()) {
    if (!record.status) record.status.emplace();
    record.status->not_checked.push_back("leaders were not checked, because " + partial_term_);
    return;
  }
  if (!claim_of_follower_ && unclear_claim_ && first_leaders_.size() == nodes_.size()) {
    violation_.reset();
    if (!has_command_) {
      claim_of_follower_ = unclear_claim_;
    } else {
      if (!record.status) record.status.emplace();
      record.status->not_checked.emplace_back(
          "leaders were not checked, because `roles.leader_command` succeeded on every node before "
          "any fault; it must fail on a follower");
    }
  }
  if (violation_ && has_command_ && leaders_.size() == 1) {
    if (!record.status) record.status.emplace();
    record.status->not_checked.push_back(fmt::format(
        "leaders were not checked, because `roles.leader_command` printed {} on every leader, so "
        "that may not be a term; have it print the term or nothing",
        leaders_.begin()->first.second));
    return;
  }
  if (claim_of_follower_) {
    if (!record.status) record.status.emplace();
    record.status->not_checked.push_back(fmt::format(
        "leaders were not checked, because `roles.leader_log` seems to match other nodes too: {} "
        "logged `{}`",
        claim_of_follower_->node, claim_of_follower_->line));
  }
  if (!violation_) return;
  std::vector<BrokenInvariant>& broken = record.broken_invariants;
  if (std::ranges::count(broken, violation_->property, &BrokenInvariant::property) == 0) {
    const auto is_later = [&](const BrokenInvariant& other) { return other.at > violation_->at; };
    broken.insert(record.simulation ? broken.end() : std::ranges::find_if(broken, is_later),
                  *violation_);
  }
}

}  // namespace faultrig
