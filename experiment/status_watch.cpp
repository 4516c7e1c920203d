#include "experiment/status_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

#include "checkers/strings.hpp"
#include "harness/backend_traits.hpp"
#include "harness/crash/error_lines.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/run/supervisor.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr Duration between_counts = std::chrono::milliseconds(100);
constexpr Duration remote_log_delay = std::chrono::seconds(2);
// `roles.status` is asked four times a second, so an earlier result may be out of date.
constexpr Duration min_wait_for_indexes = std::chrono::milliseconds(600);
constexpr Duration max_wait_for_indexes = std::chrono::seconds(2);

// Such as "entering candidate state" or "no longer leader".
bool is_about_other_role(const std::string& line) {
  static const LogExpression denial(
      R"((?:no longer|not|lost|losing|leaving|was|former|old|previous) (?:an? |the )?)"
      R"((?:leader|primary)|step(?:s|ped|ping)?[ _-]?down|resign|demot|)"
      R"((?:leader|primary)\W* ?(?:to|[-=]>) ?\W*(?:follower|candidate|backup|secondary))");
  static const LogExpression promotion(
      R"((?:bec[ao]m\w+|elected|promoted to|[-=]>|now) ?(?:an? |the )?(?:leader|primary)\b)");
  const std::string text = strings::lower_case(line);
  const auto has = [&](const char* word) { return text.find(word) != std::string::npos; };
  if (denial.is_in(text) && !promotion.is_in(text)) return true;
  return (has("candidate") || has("follower")) && !has("lead") && !has("won") && !has("primary");
}

// Such as "became leader" or "n1 is the leader", when n1 logs it.
bool is_claim_to_lead(const std::string& line, const NodeName& node) {
  static const LogExpression claim(
      R"(\b(?:[Bb]ec[ao]m\w+|[Ww]on|[Ww]ins|I am|I'm|[Ee]lected|[Ee]nter\w+|)"
      R"([Pp]romoted|(?:to|[-=]>) ?(?:LEADER|[Ll]eader))\b|)"
      R"((?:^|[^\w ] ?|now )[Ll]ead(?:er|ing) (?:in|at|for|of) )");
  return claim.is_in(line) || line.find(node + " is ") != line.npos;
}

}  // namespace

StatusWatch::StatusWatch(Cluster& cluster, Driver& driver, LogWatch& logs,
                         const TargetManifest& manifest, const RunPlan& plan)
    : ForwardingCluster(cluster),
      driver_(driver),
      logs_(logs),
      checker_(manifest),
      ends_run_(plan.stop_on_anomaly && plan.expected_checker.empty()),
      has_prompt_logs_(!traits_of(plan.backend).runs_in_containers &&
                       !traits_of(plan.backend).uses_remote_hosts),
      has_unseen_restarts_(!manifest.units.empty() || traits_of(plan.backend).runs_on_kubernetes) {}

RunHooks StatusWatch::attach(RunParts& parts) {
  is_active_ = !parts.is_simulated && parts.folder != nullptr && checker_.has_sources();
  if (!is_active_) return {};
  logs_.on_line([this, supervisor = parts.supervisor, liars = parts.liars](
                    const NodeName& node, const std::string& line) {
    // Damaged data may spread to any node.
    if (supervisor != nullptr && supervisor->has_corrupted_data()) return;
    if (leaving_.contains(node) || liars.contains(node)) return;
    checker_.note_sole_voter(nodes().size() <= leaving_.size() + 1);
    checker_.take(node, line, driver_.now());
  });
  codec_ = &parts.codec;
  injector_ = &parts.injector;
  RunHooks hooks{.on_event = true, .on_tick = true, .has_seen_enough = ends_run_};
  if (checker_.reads_states()) hooks.settle_timeout = max_wait_for_indexes;
  return hooks;
}

void StatusWatch::on_event(const Event& event) { note_write(event, *codec_); }

Stop StatusWatch::on_tick() {
  count_running_time(injector_->records());
  return {};
}

Stop StatusWatch::has_seen_enough() {
  return checker_.violations().empty() ? Stop() : Stop("the nodes logged a violation");
}

bool StatusWatch::has_settled(Duration waited) {
  std::set<std::optional<std::int64_t>> indexes;
  for (const NodeName& node : running_) indexes.insert(checker_.index_of(node));
  const bool is_fresh = !checker_.has_query() || waited >= min_wait_for_indexes;
  return (indexes.size() <= 1 && is_fresh) || waited >= max_wait_for_indexes;
}

void StatusWatch::note_write(const Event& event, const ClientCodec& codec) {
  if (event.type == EventType::invoke) {
    Invocation invocation;
    invocation.f = event.f;
    invocation.key = event.key;
    invocation.value = event.value;
    if (!codec.is_idempotent(invocation)) writes_[event.process] = event.time;
    return;
  }
  const auto sent = writes_.extract(event.process);
  if (!sent.empty() && event.type == EventType::ok) checker_.note_write(event.node, sent.mapped());
}

// A late look counts as a punctual one, because the node may have been starved just as we were.
void StatusWatch::count_running_time(const std::vector<FaultRecord>& faults) {
  const Time now = driver_.now();
  if (now < last_count_ + between_counts) return;
  std::set<NodeName> undisturbed = running_;
  while (ended_faults_ < faults.size() && faults[ended_faults_].ended &&
         faults[ended_faults_].ended < last_count_) {
    ++ended_faults_;
  }
  for (const FaultRecord& fault : std::span(faults).subspan(ended_faults_)) {
    const FaultDescription* const kind = find_fault(fault.kind);
    if (fault.ended && fault.ended < last_count_) continue;
    if (kind != nullptr && kind->subject == FaultSubject::links) continue;
    for (const NodeName& node : fault.targets) undisturbed.erase(node);
  }
  for (const NodeName& node : undisturbed) checker_.note_running(node, between_counts);
  last_count_ = now;
}

void StatusWatch::start(const NodeName& node) {
  if (is_active_) {
    logs_.read_to_end();
    if (joining_.erase(node) > 0) {
      leaving_.erase(node);
      checker_.forget(node);
    }
    const Time now = driver_.now();
    const Time settled = has_prompt_logs_ ? now : now + remote_log_delay;
    checker_.note_restart(node, now, has_unseen_restarts_ ? Time::max() : settled);
  }
  logs_.note_restart(node);
  ForwardingCluster::start(node);
}

NodeStatus StatusWatch::status(const NodeName& node) {
  NodeStatus status = ForwardingCluster::status(node);
  if (!is_active_) return status;
  if (status.state == NodeState::running) {
    running_.insert(node);
  } else {
    running_.erase(node);
  }
  return status;
}

// A node may clear its state as soon as it learns that it has been removed.
void StatusWatch::tell_members(const NodeName& node, MemberChange change) {
  (change == MemberChange::add ? joining_ : leaving_).insert(node);
  inner().members().tell_members(node, change);
}

int StatusWatch::begin_removal(const NodeName& node, const NodeName& other) {
  leaving_.insert(other);
  return inner().members().begin_removal(node, other);
}

void StatusWatch::note_in(RunRecord& record) {
  if (!is_active_) return;
  checker_.note_in(record);
  if (has_unseen_restarts_ && record.status && record.status->terms + record.status->votes > 0) {
    record.warnings.emplace_back(
        "only the terms of leaders were checked, because faultrig does not see every restart of "
        "these nodes");
  }
}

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
  return hearsay.is_in(line);
}

ElectionWatch::ElectionWatch(const TargetManifest& manifest, const RunPlan& plan)
    : leader_event_(manifest.has_one_leader_per_term ? manifest.leader_event : ""),
      ends_run_(plan.stop_on_anomaly && plan.expected_checker.empty()),
      has_command_(!manifest.leader_command.empty()) {}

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
    if (is_about_other_role(one->line) || (!are_alike && !is_claim_to_lead(one->line, one->node)) ||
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
    record.warnings.emplace_back(
        "leaders were not checked: `roles.leader_command` never succeeded on any node");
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
