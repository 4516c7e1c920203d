#include "experiment/evidence.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <set>
#include <span>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/invariants/shown.hpp"
#include "checkers/strings.hpp"
#include "experiment/ignored_updates.hpp"
#include "experiment/lock_contention.hpp"
#include "experiment/progress_watch.hpp"
#include "experiment/skipped_elements.hpp"
#include "experiment/stopped_service.hpp"
#include "experiment/stuck_locks.hpp"
#include "experiment/suspicion.hpp"
#include "experiment/unclear_effects.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/generators/run_facts.hpp"
#include "harness/run/service.hpp"
#include "nemesis/fault.hpp"
#include "nemesis/subject.hpp"
#include "reports/story/application_story.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

// So long at least a fault is active in all before its silence means anything: every client may
// be waiting for one node that is gone, and then for the next leader.
Duration longest_silence(const RunPlan& plan) { return plan.timeout + std::chrono::seconds(1); }

// A cas that meets another value was tried, and whether any meets its own is chance: so many in a
// row that never do are none.
constexpr std::uint64_t max_declined_by_chance = 100;

bool is_always_declined(const OperationCounts& kind) {
  return kind.after_first_fault == 0 && kind.declined_after_first_fault >= max_declined_by_chance;
}

bool was_tried(const OperationCounts& kind) {
  return kind.after_first_fault > 0 ||
         (kind.declined_after_first_fault > 0 && !is_always_declined(kind));
}

// The longest time up to `end` in which some fault was active and a majority was up and in touch:
// several short ones leave nobody the time to take over. A restarted node counts as down for
// another `startup`.
Duration longest_with_majority(std::span<const FaultRecord> faults, const Names& nodes, Time end,
                               Duration startup) {
  const auto end_of_damage = [&](const FaultRecord& fault) {
    if (!fault.ended) return Time::max();
    return fault.kills_nodes() ? *fault.ended + startup : *fault.ended;
  };
  std::set<Time> changes = {end};
  for (const FaultRecord& fault : faults) {
    changes.insert(std::min(end, fault.started));
    changes.insert(std::min(end, fault.ended.value_or(end)));
    changes.insert(std::min(end, end_of_damage(fault)));
  }
  const std::size_t minority = nodes.size() - majority_of(nodes.size());
  Duration longest{}, now{};
  Time from = *changes.begin();
  for (const Time to : changes) {
    Damage damage;
    bool is_any = false;
    for (const FaultRecord& fault : faults) {
      if (fault.started > from || end_of_damage(fault) <= from) continue;
      is_any = is_any || fault.ended.value_or(Time::max()) > from;
      damage.add(damage_of(fault, nodes));
      // A single node has links only to its clients, cannot do without its disk, and may be
      // starting for all of a rolling restart.
      const FaultDescription* const known = find_fault(fault.kind);
      if (nodes.size() == 1 && known != nullptr &&
          (known->subject == FaultSubject::links || known->subject == FaultSubject::disks ||
           fault.kind == "restart")) {
        damage.held.insert(nodes.front());
      }
    }
    const bool has_majority = is_any && nodes_lost(damage) <= minority;
    now = has_majority ? now + (to - from) : Duration{};
    longest = std::max(longest, now);
    from = to;
  }
  return longest;
}

using Kinds = std::map<std::string, OperationCounts>;

// Those that succeeded at all and none of which was tried after the first fault, where there are
// no others that do the same: what one kind writes, another may have written.
Names untried(const Kinds& kinds, bool OperationRole::*does) {
  Names names;
  for (const auto& [name, kind] : kinds) {
    if (kind.ok == 0 || !(role_of(name).*does)) continue;
    if (was_tried(kind)) return {};
    names.push_back(name);
  }
  return names;
}

// A promise is tried after a fault when somebody writes then and somebody is told something. Not
// every kind of operation has to come to that; but one that is refused for ever is a sign.
std::set<std::string> untried_after_first_fault(const Kinds& kinds) {
  std::set<std::string> gaps;
  for (const auto does : {&OperationRole::changes, &OperationRole::observes}) {
    const Names names = untried(kinds, does);
    if (!names.empty()) gaps.insert(fmt::format("{}", fmt::join(names, " or ")));
  }
  for (const auto& [name, kind] : kinds) {
    if (kind.ok > 0 && is_always_declined(kind)) gaps.insert(name);
  }
  return gaps;
}

// Adds a doubt for each kind of operation that the faults left untried.
void check_kinds(const Kinds& kinds, std::span<const FaultRecord> faults, const Names& nodes,
                 const RunRecord& record, Time end, Verdict& verdict) {
  const RunPlan& plan = record.plan;
  if (faults.empty() || !plan.workload_script.empty()) return;
  for (const std::string& names : untried_after_first_fault(kinds)) {
    add_doubt(verdict, {UnknownCause::none_after_fault, names},
              fmt::format("no {} succeeded after the first fault was injected at {}", names,
                          seconds(faults.front().started)));
  }
  std::uint64_t ok = 0, under_faults = 0;
  for (const auto& [name, kind] : kinds) {
    ok += kind.ok;
    under_faults += kind.under_faults;
  }
  if (ok == 0 || under_faults > 0 || nodes.empty()) return;
  const Duration startup = record.simulation ? Duration{} : record.ready.value_or(Time{}) - Time{};
  const Duration tried = longest_with_majority(faults, nodes, end, startup);
  if (tried < longest_silence(plan)) return;
  add_doubt(verdict, {UnknownCause::none_under_faults},
            fmt::format("no operation succeeded while a fault was active, although a majority was "
                        "running and connected for {}",
                        seconds(tried)));
}

// Whatever a run shows by fewer changes than this, of so many that were tried, is chance.
constexpr std::uint64_t min_changes = 10, many_tries = 100;
// The same in time: changes in one second of ten, or less, where there were ten.
constexpr std::uint64_t one_second_in = 10;

std::uint64_t seconds_with_changes(std::span<const Operation> operations) {
  std::set<std::chrono::seconds> all;
  for (const Operation& operation : operations) {
    if (role_of(operation.f).changes)
      all.insert(std::chrono::floor<std::chrono::seconds>(operation.invoke_time));
  }
  return all.size();
}

// An application cannot serve during the long faults that end its run (nemesis/long_faults.hpp).
std::uint64_t seconds_of_long_faults(const RunRecord& record) {
  if (!is_application(record) || is_scripted(record.plan)) return 0;
  Duration total{};
  Time counted_until{};  // they may overlap
  for (const FaultRecord& fault : record.faults) {
    const Duration length = fault.ended.value_or(fault.started) - fault.started;
    const bool stops_nodes = fault.kind == "kill-one" || fault.kind == "pause-one";
    if (!stops_nodes || length < std::chrono::seconds(7) || *fault.ended < counted_until) continue;
    total += *fault.ended - std::max(fault.started, counted_until);
    counted_until = *fault.ended;
  }
  return static_cast<std::uint64_t>(std::min<Duration>(total, record.plan.duration * 4 / 5) /
                                    std::chrono::seconds(1));
}

// Why what was shown is too little, and what would show more; empty where it is enough.
std::string why_too_little(const ServiceRecord& service, std::span<const Operation> operations,
                           const RunRecord& record) {
  const RunPlan& plan = record.plan;
  std::uint64_t tried = 0, done = 0;
  for (const Operation& operation : operations) {
    if (!role_of(operation.f).changes) continue;
    ++tried;
    if (operation.outcome == Outcome::ok) ++done;
  }
  if (done == 0 || tried < many_tries) return "";
  const char* const remedy =
      record.faults.empty()
          ? "see the errors of the others"
          : "see the errors of the others; if faults caused them, try less frequent faults "
            "(nemesis.interval_ms) or a longer run (--duration)";
  if (done < min_changes) {
    return fmt::format("only {} of {} updates succeeded, but at least {} are required: {}", done,
                       tried, min_changes, remedy);
  }
  // Between bursts the clients ask for nothing, and a cache is seldom written, so those seconds do
  // not count.
  const std::uint64_t asked =
      has_bursts(plan) || plan.workload == "cache"
          ? std::min<std::uint64_t>(service.seconds, seconds_with_changes(operations))
          : service.seconds;
  const std::string seldom = why_too_few_updates(
      service.served_seconds, asked - std::min(asked, seconds_of_long_faults(record)));
  return seldom.empty() ? "" : fmt::format("{}: {}", seldom, remedy);
}

// From when on the history has all of the main phase.
Time whole_since(const RunRecord& record) {
  return record.dropped ? record.dropped->until : record.ready.value_or(Time{});
}

// Without those of which a long run has dropped all that clients saw.
std::span<const FaultRecord> faults_in_history(const RunRecord& record) {
  const auto first = std::ranges::find_if(record.faults, [&](const FaultRecord& fault) {
    return !record.dropped || fault.ended.value_or(Time::max()) >= record.dropped->until;
  });
  return {first, record.faults.end()};
}

// Whether a fault kept clients from the node for half of the time or more.
bool is_kept_away(const std::string& node, const RunRecord& record) {
  const Time begun = whole_since(record);
  const Time ended = record.main_ended.value_or(begun);
  Duration away{};
  for (const FaultRecord& fault : record.faults) {
    const FaultDescription* known = find_fault(fault.kind);
    const bool keeps_away = known != nullptr && (known->subject == FaultSubject::processes ||
                                                 known->family == FaultFamily::partition);
    if (!keeps_away ||
        std::find(fault.targets.begin(), fault.targets.end(), node) == fault.targets.end()) {
      continue;
    }
    away += std::max(std::min(ended, fault.ended.value_or(ended)), begun) -
            std::max(fault.started, begun);
  }
  return away * 2 >= ended - begun;
}

// Whether every client that contacted the node was served by another one in the main phase. A
// Sentinel only names the primary, so the history has its name for failed requests alone.
bool has_led_clients_elsewhere(const std::string& node, std::span<const Operation> operations,
                               const RunRecord& record) {
  std::set<ProcessId> contacted, served;
  for (const Operation& operation : operations) {
    const ProcessId client = operation.process % std::max(record.plan.clients, 1);
    if (operation.node == node) {
      contacted.insert(client);
    } else if (operation.outcome == Outcome::ok && operation.invoke_time < record.main_ended) {
      served.insert(client);
    }
  }
  return !contacted.empty() && std::ranges::includes(served, contacted);
}

// After healing, no fault explains a node's silence.
bool keeps_timing_out(const std::string& node, std::span<const Operation> operations,
                      const RunRecord& record) {
  constexpr std::ptrdiff_t min_timeouts = 5;
  if (record.simulation || !record.connected || !record.plan.has_own_nodes()) return false;
  return std::ranges::count_if(operations, [&](const Operation& operation) {
           return operation.node == node && operation.invoke_time >= *record.connected &&
                  transport_failure_of(operation.error.value_or("")) == TransportFailure::timed_out;
         }) >= min_timeouts;
}

// "no operation succeeded: 250 timed-out, 12 not-sent"; empty when some did.
std::string why_nothing_succeeded(std::span<const Operation> operations) {
  if (operations.empty()) return "no operation was invoked";
  std::map<std::string, std::uint64_t> counts;  // by the word that an error begins with
  for (const Operation& operation : operations) {
    if (operation.outcome == Outcome::ok) return "";
    ++counts[operation.error ? printable(error_prefix(*operation.error), 40) : "unanswered"];
  }
  std::vector<std::string> words;
  for (const auto& [word, count] : counts) words.push_back(fmt::format("{} {}", count, word));
  if (words.size() > 4) words.resize(4);
  return fmt::format("no operation succeeded: {}", fmt::join(words, ", "));
}

// The other keys' reads show that the system has recovered, but not what became of this key.
void doubt_unreadable_keys(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict) {
  constexpr std::size_t min_reads = 5;
  constexpr Duration min_time = std::chrono::milliseconds(500);
  const auto damages_files = [](const FaultRecord& fault) {
    return fault.kind == "disk-flip" || fault.kind == "disk-truncate" ||
           fault.kind == "disk-restore";
  };
  if (record.simulation || !record.connected || !record.plan.workload_script.empty() ||
      std::ranges::any_of(record.faults, damages_files)) {
    return;
  }
  std::map<Value, std::vector<const Operation*>> failed;
  std::set<Value> read;
  for (const Operation& operation : operations) {
    if (operation.f != "read" || !operation.key || operation.invoke_time < *record.connected)
      continue;
    if (operation.outcome == Outcome::ok) {
      read.insert(*operation.key);
    } else if (!read.empty() && error_prefix(operation.error.value_or("")) != cut_off_word) {
      failed[*operation.key].push_back(&operation);
    }
  }
  for (const auto& [key, reads] : failed) {
    const bool has_lasted = reads.back()->invoke_time - reads.front()->invoke_time >= min_time;
    if (read.contains(key) || reads.size() < min_reads || !has_lasted) continue;
    return add_doubt(
        verdict, {UnknownCause::no_success, "final read"},
        fmt::format("unlike some other keys, key {} could not be read after healing, so "
                    "its value was not checked: {} reads failed, the last with {}",
                    printable(key.to_string()), reads.size(),
                    printable(reads.back()->error.value_or(""))));
  }
}

// What the reads of one node showed.
struct ReadsOfNode {
  bool has_worked = false, has_worked_after_healing = false;
  bool may_be_standby = false;  // which may decline all reads
  // Responses that say that the data is not there, and with `errors` also those of a broken server.
  std::vector<const Operation*> missing_after_healing, errors;
};

std::map<std::string, ReadsOfNode> reads_by_node(std::span<const Operation> operations,
                                                 const RunRecord& record) {
  const Time healed = *record.connected;
  // A program without a manifest has no statuses. Its error 13 says that the handler has failed.
  const bool is_program = record.plan.is_program();
  std::map<std::string, ReadsOfNode> nodes;
  for (const Operation& read : operations) {
    if (read.f != "read") continue;
    ReadsOfNode& node = nodes[read.node];
    const bool is_after_healing = read.invoke_time >= healed;
    if (read.outcome == Outcome::ok) {
      node.has_worked = true;
      node.has_worked_after_healing |= is_after_healing;
      continue;
    }
    const std::string error = read.error.value_or("");
    node.may_be_standby |= mentions_role(error);
    const int status = http_status_in(error);
    const bool is_missing = is_unreadable_response(error) ||
                            error_prefix(error) == "key-does-not-exist" ||
                            (is_program && error_prefix(error) == "crash" && !mentions_role(error));
    if (is_missing && is_after_healing) node.missing_after_healing.push_back(&read);
    if (is_missing || status == 200 || status == 404 || status == 500) node.errors.push_back(&read);
  }
  return nodes;
}

// Such a node responds, so it has recovered, but what became of its data is not known. Its setup is
// suspected only if it failed before the first fault: chance may have sent it no read until then.
void doubt_unreadable_nodes(std::span<const Operation> operations, const RunRecord& record,
                            Verdict& verdict) {
  constexpr std::size_t min_reads = 5;
  if (record.simulation || !record.connected || !record.plan.has_own_nodes()) return;
  const auto nodes = reads_by_node(operations, record);
  const auto any_node = [&](bool ReadsOfNode::*property) {
    return std::ranges::any_of(nodes, [&](const auto& one) { return one.second.*property; });
  };
  const Time first_fault = record.faults.empty() ? Time::max() : record.faults.front().started;
  for (const auto& [name, node] : nodes) {
    const auto& failed = node.has_worked ? node.missing_after_healing : node.errors;
    if (failed.size() < min_reads || node.has_worked_after_healing) continue;
    const bool differs = node.has_worked
                             ? any_node(&ReadsOfNode::has_worked_after_healing)
                             : any_node(&ReadsOfNode::has_worked) && !node.may_be_standby;
    if (!differs) continue;
    const bool has_never_worked = !node.has_worked && failed.front()->complete_time < first_fault;
    return add_doubt(
        verdict, {UnknownCause::no_success, "final read"},
        fmt::format("unlike other nodes, {} {}: {} reads failed, the last with {}", name,
                    has_never_worked
                        ? "could never be read, so check its setup"
                        : "could not be read after healing, so its data was not checked",
                    failed.size(), printable(failed.back()->error.value_or(""))));
  }
}

// Whether a response arrived and its value had the wrong form. Some servers omit the field for an
// empty result, and bytes that are outside the protocol say nothing about a value.
bool may_be_corrupt(const std::string& error) {
  const bool has_other_form =
      error.starts_with("malformed reply: expected ") || error.starts_with("malformed: expected ");
  return strings::contains(error, ": expected valid JSON") ||
         (has_other_form &&
          !strings::contains_any(
              error, {": expected field ", "as one JSON line", "from etcd's gateway",
                      "expected an HTTP response", "expected a Redis reply", "a NATS message"}));
}

// A node that has returned values in the right form is not misread when it returns another form, so
// such a response may be a corrupt value. No checker sees it, since its outcome is unknown.
void doubt_malformed_values(std::span<const Operation> operations, const RunRecord& record,
                            Verdict& verdict) {
  if (record.simulation || !record.plan.has_own_nodes()) return;
  std::map<std::pair<std::string, std::string>, Time> readable_since;  // by node and operation
  std::vector<const Operation*> malformed;
  std::map<Value, Time> written_since;  // by key
  for (const Operation& operation : operations) {
    if (operation.f == "write" && operation.outcome == Outcome::ok && operation.key)
      written_since.try_emplace(*operation.key, ended_at(operation));
    if (operation.f != "read" && operation.f != "generate" && operation.f != "dequeue") continue;
    const Value& output = operation.output;
    if (operation.outcome == Outcome::ok && !output.is_nil() && output != Value::list({})) {
      readable_since.try_emplace({operation.node, operation.f},
                                 operation.complete_time.value_or(Time::max()));
    }
    if (!may_be_corrupt(operation.error.value_or(""))) continue;
    if (operation.key && strings::contains(operation.error.value_or(""), "stored JSON")) {
      const auto written = written_since.find(*operation.key);
      // Before its first write, a key may hold any old text.
      if (written == written_since.end() || operation.invoke_time < written->second) continue;
    }
    const auto since = readable_since.find({operation.node, operation.f});
    if (since != readable_since.end() && since->second < operation.invoke_time)
      malformed.push_back(&operation);
  }
  if (malformed.empty()) return;
  const Operation& first = *malformed.front();
  add_doubt(
      verdict, {UnknownCause::undecided, possible_anomaly},
      fmt::format("{} of the responses could not be checked, although the same requests had "
                  "worked before; the first, to a `{}` on {}, ended with: {}",
                  malformed.size(), first.f, first.node, printable(first.error.value_or(""), 200)));
}

// An outage beyond `progress.within` that the host may have caused is no anomaly, but no pass.
// Neither is a lag beyond `within_ms`.
void doubt_outage_on_busy_host(const RunRecord& record, Verdict& verdict) {
  if (!record.plan.has_own_nodes()) return;
  for (const std::string& warning : record.warnings) {
    if (warning.starts_with(progress_unchecked) && strings::contains(warning, host_overloaded)) {
      add_doubt(verdict, {UnknownCause::undecided, std::string(checks::progress)}, warning);
    }
    if (warning.starts_with(lag_unchecked)) add_doubt(verdict, {UnknownCause::undecided}, warning);
  }
}

// A promise that nobody tried was not kept. What is seen without clients stands.
void doubt_what_saw_nothing(const History& history, std::vector<Verdict>& verdicts) {
  const std::string why = why_nothing_succeeded(history.operations());
  if (why.empty()) return;
  for (Verdict& verdict : verdicts) {
    const bool needs_clients =
        verdict.checker != checks::faults && verdict.checker != checks::invariants &&
        verdict.checker != checks::crashes && verdict.checker != checks::assertions;
    if (verdict.validity != Validity::valid || !needs_clients) continue;
    add_doubt(verdict, {UnknownCause::no_success}, why);
  }
}

// What succeeded at all, and what did so when and where it was to: one verdict.
void join(const Verdict& service, Verdict& activity) {
  activity.validity = worst(activity.validity, service.validity);
  if (activity.reasons.empty()) activity.why = service.why;
  activity.procedure += "; " + service.procedure;
  activity.reasons.insert(activity.reasons.end(), service.reasons.begin(), service.reasons.end());
  activity.statistics.insert(activity.statistics.end(), service.statistics.begin(),
                             service.statistics.end());
  if (!activity.reasons.empty()) activity.evidence = Inactivity{activity.reasons};
}

}  // namespace

Damage damage_of(const FaultRecord& fault, const Names& nodes) {
  Damage damage;
  const FaultDescription* known = find_fault(fault.kind);
  if (known != nullptr && known->subject == FaultSubject::crash_points && fault.took_effect) {
    damage.held.insert(fault.targets.begin(), fault.targets.end());
  }
  if (known != nullptr && known->quorum != QuorumEffect::none) {
    if (known->subject == FaultSubject::processes) {
      damage.held.insert(fault.targets.begin(), fault.targets.end());
    }
    if (known->family == FaultFamily::packet) damage.cut = between(fault.targets, nodes);
  }
  const auto is_node = [&](const std::string& end) {
    return std::find(nodes.begin(), nodes.end(), end) != nodes.end();
  };
  for (const std::string& text : fault_order_from(fault.order).links) {
    const std::optional<Link> link = link_from(text);
    if (link && is_node(link->from) && is_node(link->to)) damage.cut.insert(*link);
  }
  return damage;
}

std::string why_too_few_updates(std::uint64_t served, std::uint64_t seconds) {
  const std::uint64_t most = seconds / one_second_in;
  if (served > most || most == 0) return "";
  return fmt::format("updates succeeded in only {} of {} s, but at least {} s are required", served,
                     seconds, most + 1);
}

Verdict check_service(const ServiceRecord& service, const RunRecord& record,
                      std::span<const Operation> operations) {
  Verdict verdict;
  verdict.checker = checks::activity;
  verdict.procedure = "what succeeded, when and where";
  Names nodes;  // of which a majority should serve; an application may need every service
  for (const NodeRecord& node : record.nodes) {
    if (!is_application(record)) nodes.push_back(node.name);
  }
  verdict.validity = Validity::valid;
  check_kinds(service.kinds, faults_in_history(record), nodes, record,
              record.main_ended.value_or(Time{}), verdict);
  if (record.dropped) {
    for (const std::string& doubt : record.dropped->doubts) add_doubt(verdict, {}, doubt);
  }
  for (const auto& [name, node] : service.nodes) {
    if (node.answered > 0 || name.empty()) continue;
    const bool is_excused =
        is_kept_away(name, record) || has_led_clients_elsewhere(name, operations, record);
    if (is_excused && !keeps_timing_out(name, operations, record)) continue;
    add_doubt(verdict, {UnknownCause::silent_node, name},
              fmt::format("{} never responded, although it was contacted {}", name,
                          node.asked == 1 ? "once" : fmt::format("{} times", node.asked)));
  }
  verdict.statistics = {
      {std::string(has_updates(service) ? seconds_with_update : seconds_with_answer),
       fmt::format("{} of {}", service.served_seconds, service.seconds)}};
  if (!verdict.reasons.empty()) verdict.evidence = Inactivity{verdict.reasons};
  return verdict;
}

std::optional<ServiceRecord> check_evidence(const History& history, const ClientCodec& codec,
                                            const RunRecord& record, Judgement& judgement) {
  doubt_what_saw_nothing(history, judgement.verdicts);
  std::optional<ServiceRecord> got;
  if (record.ready && record.main_ended) {
    got = measure_service(history.operations(), record.faults, whole_since(record),
                          *record.main_ended, codec, record.plan.workload);
    Verdict service = check_service(*got, record, history.operations());
    doubt_rejected_writes(history.operations(), record, service);
    const std::string little = why_too_little(*got, history.operations(), record);
    if (service.validity == Validity::valid && !little.empty()) {
      add_doubt(service, {UnknownCause::too_few_changes}, little);
    }
    doubt_unreadable_keys(history.operations(), record, service);
    doubt_unreadable_nodes(history.operations(), record, service);
    doubt_malformed_values(history.operations(), record, service);
    doubt_stopped_updates(history.operations(), record, service);
    doubt_broken_replicas(history.operations(), record, service);
    doubt_failed_storage(history.operations(), record, service);
    doubt_lasting_errors(history.operations(), record, service);
    doubt_flapping_reads(history.operations(), record, service);
    doubt_declined_cas(history.operations(), record, service);
    doubt_unclear_effects(history.operations(), record, service);
    if (judgement.validity != Validity::invalid) {
      doubt_skipped_elements(history.operations(), record, service);
    }
    doubt_declined_transfers(history.operations(), record, service);
    doubt_stuck_keys(history.operations(), record, service);
    doubt_stuck_locks(history.operations(), record, service);
    doubt_uncontended_locks(history.operations(), record, service);
    doubt_ignored_updates(history.operations(), record, service);
    doubt_outage_on_busy_host(record, service);
    const auto activity =
        std::find_if(judgement.verdicts.begin(), judgement.verdicts.end(),
                     [&](const Verdict& verdict) { return verdict.checker == service.checker; });
    if (activity == judgement.verdicts.end()) {
      judgement.verdicts.push_back(service);
    } else {
      join(service, *activity);
    }
  }
  for (const Verdict& verdict : judgement.verdicts) {
    judgement.validity = worst(judgement.validity, verdict.validity);
  }
  return got;
}

}  // namespace faultrig
