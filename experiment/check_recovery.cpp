#include "experiment/check_recovery.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include "checkers/built_in_checks.hpp"
#include "checkers/strings.hpp"
#include "experiment/evidence.hpp"
#include "experiment/suspicion.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/run/clock_steps.hpp"
#include "harness/run/recovery_history.hpp"
#include "harness/run/service.hpp"
#include "harness/run/update_recovery.hpp"
#include "reports/story/crash_story.hpp"
#include "reports/text.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// A node counts as lost from its first fault on, because we cannot see when it has rejoined.
bool may_have_lost_quorum(const RunRecord& record) {
  Names nodes;
  Damage damage;
  for (const NodeRecord& node : record.nodes) {
    nodes.push_back(node.name);
    if (!node.deaths.empty()) damage.held.insert(node.name);
  }
  for (const FaultRecord& fault : record.faults) {
    damage.add(damage_of(fault, nodes));
    const FaultDescription* known = find_fault(fault.kind);
    if (known != nullptr && known->subject != FaultSubject::links &&
        known->subject != FaultSubject::clocks) {
      damage.held.insert(fault.targets.begin(), fault.targets.end());
    }
  }
  return nodes_lost(damage) > nodes.size() - majority_of(nodes.size());
}

// A read of a large set can outgrow the clients' timeout in a healthy system. So timeouts alone
// count only if the same kind of request took less than half of the timeout when it last succeeded.
// They never count if the server was delivering the pages of a list.
bool may_be_too_slow(std::span<const Operation> before, std::span<const Operation> unserved,
                     Duration timeout) {
  std::map<std::string, Duration> last_latency;
  for (const Operation& operation : before) {
    if (operation.outcome != Outcome::ok || !operation.complete_time) continue;
    last_latency[operation.f] = *operation.complete_time - operation.invoke_time;
  }
  std::set<std::string> slow_nodes, other_nodes;
  for (const Operation& operation : unserved) {
    const bool timed_out = is_timeout(operation.error.value_or(""));
    const auto latency = last_latency.find(operation.f);
    const bool was_fast = latency != last_latency.end() && latency->second * 2 < timeout &&
                          !strings::contains(operation.error.value_or(""), " of the list; ");
    (timed_out && !was_fast ? slow_nodes : other_nodes).insert(operation.node);
  }
  return std::ranges::any_of(slow_nodes,
                             [&](const std::string& node) { return !other_nodes.contains(node); });
}

// A dequeue may block while the queue is empty, or say so with an error. Its failures then prove
// nothing, unless an item must have been waiting or dequeues usually report an empty queue. A few
// may do so even if they block, when another client takes the item that woke them.
bool may_await_items(std::span<const Operation> before, std::span<const Operation> unserved) {
  const auto may_mean_empty = [](const Operation& operation) {
    const std::string error = operation.error.value_or("");
    return operation.f == "dequeue" && (is_timeout(error) || error_prefix(error) == cut_off_word ||
                                        http_status_in(error) / 100 == 4);
  };
  if (unserved.empty() || !std::ranges::all_of(unserved, may_mean_empty)) return false;
  std::set<Value> waiting;
  for (const Operation& one : before) {
    if (one.f == "enqueue" && one.outcome == Outcome::ok) waiting.insert(one.input);
  }
  std::size_t unknown_dequeues = 0, empty_dequeues = 0;
  for (const Operation& one : before) {
    if (one.f != "dequeue") continue;
    if (one.outcome == Outcome::ok && one.output.is_nil()) ++empty_dequeues;
    if (one.outcome == Outcome::ok) waiting.erase(one.output);
    if (one.outcome == Outcome::info) ++unknown_dequeues;
  }
  return waiting.size() <= unknown_dequeues && empty_dequeues <= unknown_dequeues;
}

// A dequeue that has only ever found the queue empty has not been seen to work.
bool has_never_dequeued(std::span<const Operation> operations) {
  const auto has_item = [](const Operation& one) {
    return one.f == "dequeue" && !one.output.is_nil();
  };
  return std::ranges::count(operations, "dequeue", &Operation::f) > 0 &&
         std::ranges::none_of(operations, has_item);
}

// Turns a violation into UNKNOWN, and adds why.
void excuse(Verdict& verdict, WhyUnknown why, const std::string& because) {
  if (verdict.validity != Validity::invalid) return;
  verdict.validity = Validity::unknown;
  verdict.why = std::move(why);
  verdict.reasons.push_back(because);
}

// The doubt becomes the first reason, which the headline shows.
void blame_setup(Verdict& verdict, const std::string& doubt, const char* subject = "") {
  if (doubt.empty() || verdict.validity != Validity::invalid) return;
  excuse(verdict, {UnknownCause::no_recovery, subject}, doubt);
  std::rotate(verdict.reasons.begin(), verdict.reasons.end() - 1, verdict.reasons.end());
}

// Whether the last of the unserved requests got a malformed response, and none of its kind has ever
// succeeded.
bool was_never_readable(std::span<const Operation> operations,
                        std::span<const Operation> unserved) {
  const auto last = std::find_if(unserved.rbegin(), unserved.rend(), [](const Operation& one) {
    return error_prefix(one.error.value_or("")) != cut_off_word;
  });
  return last != unserved.rend() && is_unreadable_response(last->error.value_or("")) &&
         std::ranges::none_of(operations, [&](const Operation& one) {
           return one.f == last->f && one.outcome == Outcome::ok;
         });
}

// A system may forget its sessions when it restarts, and the clients do not log in again.
bool has_lost_session(const Operation& operation) {
  const std::string error = operation.error.value_or("");
  return http_status_in(error) / 100 == 4 && mentions_login(error);
}

bool is_throttled(const Operation& operation) {
  const std::string error = operation.error.value_or("");
  return (strings::contains_any(strings::lower_case(error),
                                {"status 429", "rate limit", "throttl"}) &&
          !reports_concurrency_limit(error)) ||
         reports_exhausted_quota(error);
}

bool ends_throttled(std::span<const Operation> operations) {
  constexpr std::size_t last_requests = 10;
  return std::ranges::any_of(operations.last(std::min(operations.size(), last_requests)),
                             is_throttled);
}

void excuse_lost_quorum(Verdict& verdict, const RunRecord& record) {
  if (!record.recovery || !record.recovery->needs_operator || !may_have_lost_quorum(record)) return;
  excuse(verdict, {UnknownCause::no_recovery, awaits_operator},
         "the system may have lost its quorum, after which its manifest says that it needs an "
         "operator");
}

void excuse_clock_step(Verdict& verdict, const RunRecord& record) {
  constexpr Duration time_to_resume = std::chrono::seconds(5);
  const auto mentions_clock = [](const std::string& reason) {
    return strings::contains(strings::lower_case(reason), "clock");
  };
  if (!record.plan.has_own_system() || (record.plan.workload != "unique_ids" &&
                                        std::ranges::none_of(verdict.reasons, mentions_clock))) {
    return;
  }
  const Duration behind = time_to_undo_clock_steps(record.faults, *record.healed);
  if (behind == Duration() || behind + time_to_resume <= record.recovery->timeout) return;
  blame_setup(
      verdict,
      fmt::format("the system may be waiting for its clock, which the end of a fault left {} "
                  "behind; raise `recovery.within`, or set `nemesis.clock.offset_ms`",
                  seconds(behind)),
      awaits_clock);
}

bool damages_data(const FaultRecord& fault) {
  const FaultDescription* const known = find_fault(fault.kind);
  return known != nullptr && known->use == FaultUse::unpromised;
}

// Like an exit, that is a proper reaction, unless the system is meant to repair itself.
bool may_refuse_damaged_files(const NodeName& node, const RunRecord& record) {
  return record.plan.has_own_system() && !record.simulation &&
         std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
           return fault.took_effect && fault.family == to_string(FaultFamily::disk) &&
                  damages_data(fault) && std::ranges::count(fault.targets, node) > 0;
         });
}

void excuse_starvation(Verdict& verdict, const RunRecord& record) {
  if (!record.recovery || record.recovery->starvation.empty()) return;
  excuse(verdict, {UnknownCause::no_recovery},
         fmt::format("the host was overloaded, so the system may not be at fault: {}",
                     record.recovery->starvation));
}

// A node that listens late has not failed to recover if it got less time than its first start took.
void excuse_slow_start(Verdict& verdict, const RunRecord& record,
                       std::span<const Operation> operations) {
  constexpr Duration margin = std::chrono::seconds(10);  // as for the wait before the final reads
  const Time limit = *record.healed + 2 * record.ready.value_or(Time{}) + margin;
  const auto has_served_since = [&](const std::string& node) {
    return std::ranges::any_of(operations, [&](const Operation& one) {
      return one.node == node && one.outcome == Outcome::ok && one.invoke_time > record.healed &&
             one.invoke_time < limit;
    });
  };
  if (record.ready <= record.recovery->timeout ||
      !std::ranges::all_of(record.recovery->not_listening, has_served_since)) {
    return;
  }
  excuse(verdict, {UnknownCause::no_recovery},
         fmt::format("it served requests later, and even the first start took {} on this host; "
                     "raise `recovery.within`",
                     seconds(record.ready.value_or(Time{}))));
}

std::string describe_pending(const PendingChange& pending, const RunRecord& record) {
  const bool joins = pending.change == MemberChange::add;
  const Duration waited = pending.has_precedent ? record.recovery->timeout : record.plan.settle;
  return fmt::format("{} could not {} the cluster in the {} after the last fault was healed{}{}",
                     pending.node, joins ? "join" : "leave", seconds(waited),
                     pending.responses.empty() ? "" : ": ", fmt::join(pending.responses, "; "));
}

// "Error joining" and "Joining the cluster..." only say what a command has tried.
bool reports_unfinished_change(const std::string& text) {
  constexpr std::string_view before_state[] = {"is", "still", "already", "status", "state"};
  std::string_view previous;
  for (const std::string_view word : strings::words(text, " \t\"'\\:=,.;_-()[]{}")) {
    if (word == "pending") return true;
    if ((word == "joining" || word == "leaving") && strings::is_among(previous, before_state)) {
      return true;
    }
    previous = word;
  }
  return strings::contains_any(text, {"in progress", "catching up"});
}

// Why a membership change that never ends may not be the system's bug; empty if it is.
std::string doubt_about(const PendingChange& pending, const RunRecord& record) {
  const char* const key =
      pending.change == MemberChange::add ? "membership.add" : "membership.remove";
  if (!pending.exit.empty()) {
    return fmt::format("{} was not running, since it had ended with {}", pending.node,
                       pending.exit);
  }
  if (!pending.has_precedent) {
    const bool is_unanswered = !pending.is_command && pending.responses.empty();
    return fmt::format("`{}` has never worked in this run{}", key,
                       is_unanswered ? ", and no node responded to it on `node.port`" : "");
  }
  const auto is_other_down = [&](const NodeRecord& node) {
    return node.name != pending.node && !node.down_at_end.empty();
  };
  if (!record.recovered || std::ranges::any_of(record.nodes, is_other_down) ||
      std::ranges::any_of(record.faults, damages_data)) {
    return "the rest of the cluster is not known to have been healthy";
  }
  const std::string text = strings::lower_case(fmt::to_string(fmt::join(pending.responses, " ")));
  if (reports_unfinished_change(text)) return "";
  // A command may also ask the wrong node, or stumble over what its last attempt has left behind.
  const bool may_be_done = strings::contains_any(
      text, {"already", "exist", "duplicate", "not found", "no such", "unknown", "member"});
  if (!text.empty() && !pending.is_command && !may_be_done) return "";
  return fmt::format(
      "`{}` may be at fault: it must reach the leader, succeed if the change has already been "
      "made, and otherwise print the system's response",
      key);
}

// A new build that rejects its command line has not looked at the old data.
bool rejects_new_arguments(const FailedStart& failed, const RunRecord& record) {
  const auto node = std::ranges::find(record.nodes, failed.node, &NodeRecord::name);
  if (node == record.nodes.end() || !node->version.starts_with("new (")) return false;
  const std::string log = strings::lower_case(
      fmt::format("{} {}", fmt::join(failed.log, " "), fmt::join(node->log_tail, " ")));
  return strings::contains_any(
      log, {"usage: ", "usage of ", " for flag ", "flag provided but", "unknown flag",
            "unknown option", "unrecognized option", "unrecognized arguments", "no such option",
            "unexpected argument", "illegal option", "invalid option"});
}

struct LateService {
  std::size_t earlier_operations = 0;  // those of all nodes before the network was whole again
  std::vector<Operation> failed;
  std::optional<Time> served;  // the first success after the recovery timeout
};

LateService late_service_of(const std::string& node, const RunRecord& record,
                            std::span<const Operation> operations) {
  LateService late;
  const Time deadline = *record.connected + record.recovery->timeout;
  for (const Operation& one : operations) {
    if (one.invoke_time < record.connected) ++late.earlier_operations;
    if (one.invoke_time < record.connected || one.node != node) continue;
    if (one.outcome != Outcome::ok) {
      late.failed.push_back(one);
    } else if (one.complete_time > deadline && !late.failed.empty()) {
      late.served = one.complete_time;
      break;
    }
  }
  return late;
}

Verdict verdict_on(const CrashList& failures, std::string_view checker, std::string procedure) {
  Verdict verdict;
  verdict.checker = checker;
  verdict.procedure = std::move(procedure);
  verdict.validity = failures.distinct.empty() ? Validity::valid : Validity::invalid;
  for (const Crash& failure : failures.distinct) verdict.reasons.push_back(crash_summary(failure));
  if (failures.omitted > 0) {
    verdict.reasons.push_back(fmt::format("{} more with other messages", failures.omitted));
  }
  return verdict;
}

}  // namespace

std::optional<Verdict> check_recovery(const RunRecord& record,
                                      std::span<const Operation> operations) {
  if (!record.recovery || !record.healed) return std::nullopt;
  const RecoveryRecord& recovery = *record.recovery;
  std::vector<Operation> with_later;
  if (!recovery.without_updates.empty() && !recovery.later_operations.empty()) {
    with_later.assign(operations.begin(), operations.end());
    std::ranges::copy(recovery.later_operations, std::back_inserter(with_later));
    operations = with_later;
  }
  Verdict verdict;
  verdict.checker = checks::recovery;
  verdict.procedure = fmt::format("waited up to {} after healing", seconds(recovery.timeout));
  const std::string waited =
      fmt::format("{} after {}", seconds(recovery.timeout),
                  record.faults.empty() ? "the main phase" : "the last fault was healed");
  const bool has_services = !record.unasked_services.empty();  // they may have no data
  for (const FailedStart& failed : recovery.failed_starts) {
    verdict.reasons.push_back(fmt::format(
        "{} {}: it ended with {} in each of {} in the {}{}{}", failed.node,
        has_services ? "does not stay up" : "cannot start from its own data", failed.exit,
        counted(static_cast<std::uint64_t>(failed.attempts), "attempt"), waited,
        failed.log.empty() ? "" : ". It logged: ", fmt::join(failed.log, " | ")));
  }
  for (const std::string& node : recovery.not_listening) {
    verdict.reasons.push_back(
        fmt::format("{} was running, but still refused connections {}", node, waited));
  }
  bool is_slow = false, may_be_empty = false;
  std::string wrong_workload;
  if (recovery.unserved_since) {
    const auto first = std::ranges::find_if(operations, [&](const Operation& operation) {
      return operation.invoke_time >= *recovery.unserved_since;
    });
    // Updates may have been served before the final reads began.
    const auto last_ok = std::ranges::find(operations.rbegin(), std::make_reverse_iterator(first),
                                           Outcome::ok, &Operation::outcome);
    const bool has_updates = last_ok.base() != first;
    const std::span<const Operation> unserved(last_ok.base(), operations.end());
    is_slow = may_be_too_slow({operations.begin(), first}, unserved, record.plan.timeout);
    may_be_empty = record.plan.has_own_system() &&
                   may_await_items({operations.begin(), last_ok.base()}, unserved);
    if (record.plan.is_program() && was_never_readable(operations, unserved)) {
      wrong_workload = fmt::format(
          "no response to `{}` ever had the form that this workload expects; check --workload",
          unserved.back().f);
    }
    verdict.reasons.push_back(fmt::format("the cluster served no {} in the {}",
                                          has_updates ? "final read" : "request", waited));
    verdict.reasons.push_back(
        fmt::format("all nodes were running and reachable from {} on, and {} failed: {}",
                    seconds(*recovery.unserved_since), counted(unserved.size(), "request"),
                    fmt::join(frequent_errors(unserved), "; ")));
  }
  for (const std::string& node : recovery.unresponsive) {
    std::vector<Operation> before, unserved;
    for (const Operation& operation : operations) {
      if (operation.node == node && operation.invoke_time >= record.connected) {
        unserved.push_back(operation);
      } else if (operation.outcome == Outcome::ok) {
        before.push_back(operation);
      }
    }
    is_slow = is_slow || may_be_too_slow(before, unserved, record.plan.timeout);
    verdict.reasons.push_back(
        fmt::format("{} was running, but responded to none of {} in the {}, while other nodes did",
                    node, counted(unserved.size(), "request"), waited));
  }
  for (const std::string& node : recovery.refusing) {
    std::vector<Operation> refused;
    std::ranges::copy_if(operations, std::back_inserter(refused), [&](const Operation& operation) {
      return operation.node == node && operation.invoke_time >= record.connected;
    });
    const bool serves_updates = std::ranges::count(refused, Outcome::ok, &Operation::outcome) > 0;
    std::erase_if(refused, [&](const Operation& one) { return serves_updates && one.f != "read"; });
    is_slow = is_slow || may_be_too_slow(operations, refused, record.plan.timeout);
    verdict.reasons.push_back(
        fmt::format("{} had served before the faults, like every node with clients, but served "
                    "none of {} in the {}: {}",
                    node, counted(refused.size(), serves_updates ? "read" : "request"), waited,
                    fmt::join(frequent_errors(refused), "; ")));
  }
  std::vector<std::string> untried_nodes;
  for (const std::string& node : recovery.without_updates) {
    if (recovery.unserved_since || std::ranges::count(recovery.unresponsive, node) > 0 ||
        std::ranges::count(recovery.refusing, node) > 0) {
      continue;
    }
    std::vector<Operation> before, unserved;
    ConfirmedRepeats repeats(record.plan.workload, record.connected.value_or(Time::min()));
    for (const Operation& operation : operations) {
      if (repeats.contains_next(operation)) continue;
      // A transaction that has succeeded on such a node has only read.
      const bool is_read =
          operation.f == "read" || (operation.f == "txn" && operation.outcome == Outcome::ok);
      if (operation.invoke_time < record.connected) {
        before.push_back(operation);
      } else if (operation.node == node && !is_read) {
        unserved.push_back(operation);
      }
    }
    std::set<std::string> working;
    for (const Operation& update : unserved) {
      if (update.outcome == Outcome::ok) working.insert(update.f);
    }
    std::erase_if(unserved, [&](const Operation& update) { return working.contains(update.f); });
    const std::string what = working.empty() || unserved.empty()
                                 ? "updates"
                                 : fmt::format("`{}` requests", unserved.back().f);
    if (unserved.empty()) {
      untried_nodes.push_back(node);
      continue;
    }
    is_slow = is_slow || may_be_too_slow(before, unserved, record.plan.timeout);
    verdict.reasons.push_back(
        fmt::format("{} had served {} earlier, but served none of {} in the {}: {}{}", node, what,
                    unserved.size(), waited, fmt::join(frequent_errors(unserved), "; "),
                    with_later.empty() ? "" : fmt::format(" (see {})", recovery_history_file)));
  }
  if (verdict.reasons.empty()) {
    for (const std::string& node : recovery.late) {
      const LateService late = late_service_of(node, record, operations);
      if (!late.served) continue;
      is_slow = is_slow || may_be_too_slow(operations.first(late.earlier_operations), late.failed,
                                           record.plan.timeout);
      verdict.reasons.push_back(fmt::format(
          "{} had not recovered {}: it served again only after {}, and {} failed: {}", node, waited,
          seconds(*late.served - *record.healed), counted(late.failed.size(), "request"),
          fmt::join(frequent_errors(late.failed), "; ")));
    }
  }
  std::string membership_doubt;
  if (verdict.reasons.empty() && !recovery.pending_changes.empty()) {
    verdict.reasons.push_back(describe_pending(recovery.pending_changes.front(), record));
    membership_doubt = doubt_about(recovery.pending_changes.front(), record);
  }
  if (verdict.reasons.empty() && !untried_nodes.empty()) {
    verdict.validity = Validity::unknown;
    verdict.why = {UnknownCause::no_recovery};
    verdict.reasons = {
        fmt::format("too few updates were sent to {} in the {} to show that it has recovered; "
                    "raise --rate or `recovery.within`",
                    untried_nodes.front(), waited)};
    return verdict;
  }
  if (verdict.reasons.empty()) {
    const bool is_whole = std::ranges::all_of(
        record.nodes, [](const NodeRecord& node) { return node.down_at_end.empty(); });
    if (!record.recovered || !record.connected || !is_whole) return std::nullopt;
    verdict.validity = Validity::valid;
    verdict.statistics = {
        {"until a client was served", seconds(*record.recovered - *record.healed)}};
    return verdict;
  }
  verdict.validity = Validity::invalid;
  if (!membership_doubt.empty()) {
    excuse(verdict, {UnknownCause::no_recovery, "membership"}, membership_doubt);
  }
  excuse_lost_quorum(verdict, record);
  excuse_clock_step(verdict, record);
  if (std::ranges::any_of(recovery.failed_starts, [&](const FailedStart& failed) {
        return rejects_new_arguments(failed, record);
      })) {
    blame_setup(verdict, "the new build seems to reject its command line; check [upgrade]");
  }
  const bool is_only_unserved = recovery.failed_starts.empty() && recovery.not_listening.empty();
  if (is_only_unserved) blame_setup(verdict, recovery.setup_doubt);
  if (is_only_unserved) blame_setup(verdict, wrong_workload);
  if (is_only_unserved && recovery.unserved_since && record.plan.has_own_system() &&
      has_never_dequeued(operations)) {
    blame_setup(verdict,
                "no dequeue ever returned an item, with or without faults; check how the client "
                "sends it and reads the response");
  }
  if (is_only_unserved && may_be_empty && recovery.without_updates.empty()) {
    blame_setup(verdict,
                "the queue may simply be empty; a dequeue must then return null, within --timeout, "
                "or a status in `client.refusals`");
  }
  const auto is_unserved_update = [](const Operation& operation) {
    const std::string error = operation.error.value_or("");
    const bool is_mismatch = operation.f == "cas" && error_prefix(error) == "precondition-failed";
    return operation.f != "read" && operation.outcome != Outcome::ok && !is_mismatch &&
           http_status_in(error) != 0;
  };
  const auto last =
      std::ranges::find_if(operations.rbegin(), operations.rend(), is_unserved_update);
  if (is_only_unserved && recovery.unresponsive.empty() && last != operations.rend() &&
      last->invoke_time >= record.connected && has_lost_session(*last)) {
    blame_setup(verdict,
                "the system no longer accepts the clients' session; give them credentials that "
                "outlast a restart");
  }
  if (is_only_unserved && recovery.unserved_since && ends_throttled(operations)) {
    blame_setup(verdict, "the system limits the clients' rate; raise that limit for the test");
  }
  const bool lacks_only_updates = is_only_unserved && !recovery.unserved_since &&
                                  recovery.unresponsive.empty() && recovery.refusing.empty() &&
                                  !recovery.without_updates.empty() && last != operations.rend() &&
                                  last->invoke_time >= record.connected;
  if (lacks_only_updates && is_throttled(*last)) {
    blame_setup(verdict,
                "updates stayed rate-limited after healing; if that limit is intended, raise it "
                "for the test");
  }
  if (lacks_only_updates && http_status_in(last->error.value_or("")) == 202) {
    blame_setup(verdict,
                "updates get status 202 after healing; if that means that they have taken effect, "
                "add it to `client.done`");
  }
  excuse_starvation(verdict, record);
  if (verdict.reasons.size() == recovery.not_listening.size()) {
    excuse_slow_start(verdict, record, operations);
  }
  if (is_slow) {
    excuse(verdict, {UnknownCause::no_recovery},
           "these requests may simply take longer than the clients wait; try a longer --timeout");
  }
  return verdict;
}

std::optional<Verdict> check_catch_up(const RunRecord& record) {
  if (!record.catch_up) return std::nullopt;
  const CatchUpRecord& wait = *record.catch_up;
  Verdict verdict;
  verdict.checker = checks::catch_up;
  verdict.procedure = "the position of every replica after the final reads";
  verdict.validity = Validity::valid;
  if (!wait.began || !wait.ended) {
    add_doubt(verdict, {UnknownCause::cut_short},
              "the run ended before the replicas' positions were compared");
    return verdict;
  }
  if (!wait.furthest) {
    add_doubt(
        verdict, {UnknownCause::untried_rule},
        "no node reported a position; check [catch_up] in the manifest: a `log` line must be "
        "flushed, and a `command` must print only a number (the nodes' logs quote its failure)");
    return verdict;
  }
  verdict.statistics = {{"furthest position", std::to_string(wait.furthest->position.value_or(0))}};
  if (wait.furthest->position == 0) {
    add_doubt(verdict, {UnknownCause::untried_rule},
              "no node reported a position beyond 0; check [catch_up] in the manifest");
    return verdict;
  }
  const std::string goal =
      fmt::format("{} had reached {} at {}", wait.furthest->node,
                  wait.furthest->position.value_or(0), seconds(wait.furthest->reported));
  for (const CatchUpRecord::Replica& replica : wait.behind) {
    if (!replica.position) {
      add_doubt(verdict, {UnknownCause::silent_node, replica.node},
                fmt::format("{} never reported a position, though {}", replica.node, goal));
    } else if (replica.has_logged_snapshot) {
      add_doubt(verdict, {UnknownCause::silent_node, replica.node},
                fmt::format("{} last logged position {}, and {}, but it seems to have caught up by "
                            "a snapshot; if so, make `catch_up.log` match the line that says that "
                            "it is installed",
                            replica.node, *replica.position, goal));
    } else if (replica.may_be_buffered) {
      add_doubt(verdict, {UnknownCause::silent_node, replica.node},
                fmt::format("{} last logged position {}, and {}, but its log seems to be buffered "
                            "or sparse, unless the pattern captures another number; log and flush "
                            "every change, or use `catch_up.command`",
                            replica.node, *replica.position, goal));
    } else if (may_refuse_damaged_files(replica.node, record)) {
      add_doubt(verdict, {UnknownCause::no_recovery},
                fmt::format("{} stayed at {}, and {}, but a fault had damaged its files, so it may "
                            "have stopped on purpose",
                            replica.node, *replica.position, goal));
    } else if (replica.reported > *wait.began + wait.timeout / 10) {
      add_doubt(
          verdict, {UnknownCause::no_recovery},
          fmt::format("{} advanced, but had not caught up after {}: it reached {} at {}, and {}",
                      replica.node, seconds(wait.timeout), *replica.position,
                      seconds(replica.reported), goal));
    } else {
      verdict.validity = Validity::invalid;
      verdict.reasons.insert(
          verdict.reasons.begin(),
          fmt::format("{} did not catch up within {}: it has been at {} since {}, and {}",
                      replica.node, seconds(wait.timeout), *replica.position,
                      seconds(replica.reported),
                      replica.node == wait.furthest->node ? "it was further before" : goal));
    }
  }
  if (wait.behind.empty() && !wait.setup_doubt.empty()) {
    add_doubt(verdict, {UnknownCause::untried_rule}, wait.setup_doubt);
  }
  blame_setup(verdict, wait.setup_doubt, suspect_setup);
  excuse_lost_quorum(verdict, record);
  excuse_starvation(verdict, record);
  if (wait.missed_lines) {
    excuse(
        verdict, {UnknownCause::undecided, verdict.checker},
        "a node logged faster than faultrig could read, so a later position may have been missed");
  }
  return verdict;
}

Verdict check_crashes(const CrashList& crashes) {
  return verdict_on(crashes, checks::crashes, "the exit status and log of every process");
}

Verdict check_assertions(const AssertionsRecord& assertions) {
  Verdict verdict =
      verdict_on(assertions.failed, checks::assertions, "the output of the Antithesis SDK");
  verdict.statistics = {{"assertions", std::to_string(assertions.known)},
                        {"not covered", std::to_string(assertions.not_covered.size())}};
  for (const std::string& node : assertions.unread) {
    add_doubt(verdict, {UnknownCause::undecided, verdict.checker},
              fmt::format("{} wrote more assertion output than faultrig reads", node));
  }
  return verdict;
}

}  // namespace faultrig
