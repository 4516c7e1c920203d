#include "runner/blind_spots.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "checkers/built_in_checks.hpp"
#include "checkers/guarded_check.hpp"
#include "checkers/invariants/durability.hpp"
#include "checkers/invariants/transfers.hpp"
#include "checkers/strings.hpp"
#include "experiment/suspicion.hpp"
#include "harness/crash/crash.hpp"
#include "harness/run/service.hpp"
#include "harness/run/setup_check.hpp"
#include "reports/words.hpp"
#include "runner/balance_jumps.hpp"
#include "runner/composite_ids.hpp"
#include "runner/frozen_replicas.hpp"
#include "runner/vanished_keys.hpp"
#include "workloads/applications.hpp"

namespace faultrig {
namespace {

void doubt_activity(JudgedRun& run, const std::string& reason) {
  const auto verdict =
      std::ranges::find(run.judgement.verdicts, checks::activity, &Verdict::checker);
  if (verdict == run.judgement.verdicts.end()) return;
  add_doubt(*verdict, {UnknownCause::undecided, possible_anomaly}, reason);
  run.judgement.validity = Validity::unknown;
}

std::string blind_spot_of_bank(JudgedRun& run) {
  if (!run.record.plan.workload_options.boolean("check_transfers", false)) return "";
  const auto operations = run.history.operations();
  const auto doubt_jumps = [&run] {
    const std::string jump = describe_jump_at_restart(run);
    if (!jump.empty()) doubt_activity(run, jump);
  };
  const auto& verdicts = run.judgement.verdicts;
  if (std::ranges::count(verdicts, TransfersChecker::verdict_name, &Verdict::checker) > 0) {
    const auto unknown = std::ranges::count_if(operations, [](const Operation& one) {
      return one.f == "transfer" && one.outcome == Outcome::info;
    });
    // With several nodes, a replica or a worker may be catching up.
    if (unknown > 0 && run.record.nodes.size() == 1) doubt_jumps();
    if (unknown == 0) return "";
    constexpr int max_checkable = 20;  // each may double the time to check linearizability
    const char* const advice =
        run.record.faults.empty()  ? "if an error declines a transfer, list it in `client.refusals`"
        : unknown <= max_checkable ? "consistency = [\"strict-serializable\"] checks each"
                                   : "milder faults leave fewer in doubt";
    return fmt::format("transfers with an unknown outcome ({}) may hide lost or repeated ones; {}",
                       unknown, advice);
  }
  doubt_jumps();
  const auto first_transfer = std::ranges::find(operations, "transfer", &Operation::f);
  const auto has_succeeded = [](const Operation& one) { return one.outcome == Outcome::ok; };
  // A script's early faults need their load, which then does not wait for a read.
  if (first_transfer != operations.end() && !has_user_script(run.record.plan) &&
      std::none_of(operations.begin(), first_transfer, has_succeeded)) {
    const std::string error =
        first_transfer == operations.begin() ? "" : (first_transfer - 1)->error.value_or("");
    doubt_activity(run, fmt::format("lost transfers were not checked, because no read succeeded "
                                    "before the first transfer{}{}",
                                    error.empty() ? "" : "; the last ended with ",
                                    printable(error_for_users(error))));
    return "";
  }
  return !may_have_ignored_transfers(run.history)
             ? "lost transfers were not checked: that needs a read before the first "
               "transfer, and one at the end"
             : "lost transfers were not checked: none was clearly declined for lack of funds, so "
               "the bank may acknowledge such transfers; have it decline them with status 402 "
               "or, in SQL, with RAISE or SIGNAL, or start it with more money";
}

std::string blind_spot_of_counter(const JudgedRun& run) {
  const auto unknown = std::ranges::count_if(run.history.operations(), [](const Operation& one) {
    return one.f == "add" && one.outcome == Outcome::info;
  });
  return unknown == 0 ? ""
                      : fmt::format(
                            "adds with an unknown outcome ({}) may hide lost or repeated ones; "
                            "the workloads `set` and `exactly_once` check each update",
                            unknown);
}

// Without faults, nothing excuses several missing elements, so they make the run unknown.
std::string blind_spot_of_queue(JudgedRun& run) {
  constexpr std::uint64_t min_missing = 3;
  for (Verdict& verdict : run.judgement.verdicts) {
    for (const auto& [name, count] : verdict.statistics) {
      if (name != "possibly taken" || count == "0") continue;
      std::string text = fmt::format(
          "acknowledged elements that never came out ({}) may have been taken by dequeues with an "
          "unknown outcome, delayed or lost",
          count);
      if (!run.record.faults.empty()) return text + "; milder faults leave fewer in doubt";
      if (std::stoull(count) < min_missing) return text;
      add_doubt(verdict, {UnknownCause::undecided, possible_anomaly},
                text + ", although no fault was injected");
      run.judgement.validity = Validity::unknown;
      return "";
    }
  }
  return "";
}

// Whether the read began so long after the write that it must show a value.
bool must_see(const Operation& read, const Operation* write, const RunPlan& plan) {
  const Duration staleness = plan.workload == "cache" ? max_staleness_of(plan) : Duration();
  return write != nullptr && write->completed_at < read.invoked_at &&
         write->complete_time.value_or(Time()) + staleness <= read.invoke_time;
}

// An unreadable response counts as a failed read. But if a written key keeps giving those until its
// next update, while the node serves other keys, then its value seems to be gone or damaged.
void doubt_unreadable_values(JudgedRun& run) {
  constexpr int min_repeats = 5, repeats_per_recovery = 4;
  struct Key {
    const Operation* first_write = nullptr;
    const Operation* unreadable = nullptr;  // its last read, unless an update followed
  };
  std::map<Value, Key> keys;
  std::map<std::string, std::int64_t> last_served;  // by node
  int repeats = 0, recoveries = 0;
  const Operation* example = nullptr;
  for (const Operation& one : run.history.operations()) {
    Key& key = keys[one.key.value_or(Value())];
    const std::string error = strings::lower_case(one.error.value_or(""));
    if (one.f != "read") {
      if (one.outcome == Outcome::ok && key.first_write == nullptr) key.first_write = &one;
      if (one.outcome != Outcome::fail) key.unreadable = nullptr;
    } else if (one.outcome == Outcome::ok) {
      last_served[one.node] = one.invoked_at;
      if (std::exchange(key.unreadable, nullptr) != nullptr) ++recoveries;
    } else if (must_see(one, key.first_write, run.record.plan) && is_unreadable_response(error) &&
               !mentions_role(error) &&
               !strings::contains_any(error,
                                      {"error", "fail", "unavailable", "timeout", "retry"})) {
      if (key.unreadable != nullptr && last_served[one.node] > key.unreadable->invoked_at) {
        ++repeats;
        example = &one;
      }
      key.unreadable = &one;
    }
  }
  if (example == nullptr || repeats < std::max(min_repeats, repeats_per_recovery * recoveries))
    return;
  doubt_activity(
      run,
      fmt::format("values seem to be lost or damaged: key {} had been written, but kept giving "
                  "responses without a readable value ({}); check the updates with faultrig try",
                  printable(example->key.value_or(Value()).to_string()),
                  printable(example->error.value_or(""))));
}

// Some servers respond with an error if a key is missing, which counts as a failed read. If a key
// that has been written gets the same error, and only an update ends that, its value seems lost.
void doubt_errors_of_missing_keys(JudgedRun& run) {
  struct Key {
    bool may_be_written = false;
    const Operation* first_write = nullptr;
    std::int64_t updated_at = 0;  // when the updates that have begun so far have ended
    std::int64_t recovered_at = Operation::never;  // when a read then had a value after all
    bool seems_missing = false;  // to its last read, unless an update overlapped or followed
  };
  std::map<Value, Key> keys;
  std::set<std::string> errors_of_new_keys;
  const Operation* example = nullptr;
  for (const Operation& one : run.history.operations()) {
    Key& key = keys[one.key.value_or(Value())];
    const std::string error = one.error.value_or("");
    const int status = http_status_in(error);
    if (one.f != "read") {
      if (one.outcome == Outcome::ok && key.first_write == nullptr) key.first_write = &one;
      if (one.outcome == Outcome::fail) continue;
      if (key.recovered_at < one.invoked_at) return;  // the error passed without an update
      key.recovered_at = Operation::never;
      key.may_be_written = true;
      key.seems_missing = false;
      key.updated_at = std::max(key.updated_at, one.completed_at);
    } else if (one.outcome == Outcome::ok) {
      if (one.output.is_nil()) return;  // the server has another way to say so
      if (std::exchange(key.seems_missing, false)) key.recovered_at = one.completed_at;
    } else if ((status == 0 && !is_unreadable_response(error)) || status == 429 || status > 500) {
      continue;
    } else if (!key.may_be_written) {
      errors_of_new_keys.insert(crash_identity(error));
    } else if (must_see(one, key.first_write, run.record.plan) &&
               errors_of_new_keys.contains(crash_identity(error))) {
      key.seems_missing = key.updated_at < one.invoked_at;
      if (example == nullptr) example = &one;
    }
  }
  const auto has_recovered = [](const auto& key) {
    return key.second.recovered_at != Operation::never;
  };
  if (example == nullptr || std::ranges::any_of(keys, has_recovered)) return;
  doubt_activity(run,
                 fmt::format("a value seems to be lost: key {} had been written, but at {} it "
                             "got the error that keys get before their first write ({}); if that "
                             "means a missing key, have the server send status 404",
                             printable(example->key.value_or(Value()).to_string()),
                             seconds(example->invoke_time),
                             printable(error_for_users(example->error.value_or("")))));
}

// A lost value that nobody writes again stays unreadable, and the loss is the better explanation.
void explain_unreadable_key(JudgedRun& run) {
  const auto verdict =
      std::ranges::find(run.judgement.verdicts, checks::activity, &Verdict::checker);
  if (verdict == run.judgement.verdicts.end() || verdict->why.cause != UnknownCause::no_success)
    return;
  const auto known = std::ssize(verdict->reasons);
  doubt_errors_of_missing_keys(run);
  doubt_unreadable_values(run);
  std::ranges::rotate(verdict->reasons, verdict->reasons.begin() + known);
}

void note_watch_of_queue(JudgedRun& run) {
  const auto verdict = std::ranges::find(run.judgement.verdicts, "total-queue", &Verdict::checker);
  const auto operations = run.history.operations();
  const auto first = std::ranges::find_if(
      operations, [](const Operation& one) { return one.f == "dequeue" && !one.output.is_nil(); });
  if (verdict == run.judgement.verdicts.end() || first == operations.end() || run.record.dropped ||
      run.record.plan.workload_options.boolean("at_least_once", false)) {
    return;
  }
  const Duration watched = operations.back().invoke_time - first->invoke_time;
  run.record.hints.push_back(
      fmt::format("watched for late duplicates for {} after the first delivery; a longer lease "
                  "needs a longer run",
                  seconds(watched)));
}

// Whether the node has tried to reach its peers, and never has.
bool is_cut_off(const RunRecord& record, const std::string& node, const std::string& error) {
  if (!record.links || record.nodes.size() < 2 || !record.links->is_isolated(node)) return false;
  return std::ranges::count(record.links->refused, node, &RefusedCall::caller) > 0 ||
         strings::contains_any(strings::lower_case(error),
                               {"refused", "unreachable", "no route", "timed out", "enotfound",
                                "not known", "name resolution", "no such host"});
}

// Such a node may be a standby, so this is usually only a warning.
void warn_of_idle_nodes(JudgedRun& run) {
  constexpr std::size_t min_errors = 20;
  std::set<std::string> working;
  std::map<std::string, std::vector<const Operation*>> errors;
  for (const Operation& one : run.history.operations()) {
    const std::string error = one.error.value_or("");
    const int status = http_status_in(error);
    // Other protocols and client programs have no status.
    const bool is_response = status == 0 && one.error && !transport_failure_of(error) &&
                             !is_timeout(error) && error_prefix(error) != cut_off_word;
    const bool is_regular = defers_request(error) || error_prefix(error) == "precondition-failed" ||
                            error_prefix(error) == "txn-conflict";
    if (one.outcome == Outcome::ok || status / 100 == 3 || (is_response && is_regular))
      working.insert(one.node);
    if (status >= 500 || is_response) errors[one.node].push_back(&one);
  }
  for (const auto& [node, failed] : errors) {
    if (working.contains(node) || failed.size() < min_errors) continue;
    const std::string error = failed.back()->error.value_or("");
    if (is_cut_off(run.record, node, error)) {
      return doubt_activity(
          run, fmt::format("the node {} never served a request and never reached another node, so "
                           "check the addresses that it is given; the last ended with {}",
                           node, printable(error_for_users(error))));
    }
    const char* const consequence = mentions_role(error)
                                        ? "its copy of the data was not tested"
                                        : "unless it is a standby, check its setup";
    run.record.warnings.push_back(
        fmt::format("{} never served a request, so {}; the last ended with {}", node, consequence,
                    printable(error_for_users(error))));
  }
}

void warn_of_unused_nodes(JudgedRun& run) {
  RunRecord& record = run.record;
  std::set<std::string> used;
  for (const Operation& one : run.history.operations()) {
    if (one.outcome == Outcome::ok || one.invoke_time < record.main_ended) used.insert(one.node);
  }
  std::vector<std::string> unused;
  int candidates = 0;
  for (const NodeRecord& node : record.nodes) {
    if (std::ranges::count(record.unasked_services, node.service) > 0) continue;
    ++candidates;
    if (!used.contains(node.name)) unused.push_back(node.name);
  }
  if (unused.empty() || record.plan.clients >= candidates || !record.plan.workload_script.empty())
    return;
  record.warnings.push_back(fmt::format(
      "{} had no client and went unchecked; try --clients {}",
      unused.size() > 3 ? fmt::format("{} nodes", unused.size()) : listed(unused), candidates));
}

// The clients' errors do not say why a cluster never formed, but its logs may.
void quote_log_of_silent_system(JudgedRun& run) {
  RunRecord& record = run.record;
  const auto operations = run.history.operations();
  if (operations.empty() || record.environment_error ||
      std::ranges::count(operations, Outcome::ok, &Operation::outcome) > 0) {
    return;
  }
  const auto node = std::ranges::find(record.nodes, operations.front().node, &NodeRecord::name);
  if (node == record.nodes.end()) return;
  const auto error =
      std::ranges::find_if(node->log_tail.rbegin(), node->log_tail.rend(), has_error_level);
  record.hints.push_back(
      fmt::format("no request ever succeeded, so check {}; {}",
                  record.nodes.size() == 1 ? "the settings of the node and its client"
                                           : "the nodes' settings, and how they find each other",
                  error == node->log_tail.rend()
                      ? "see " + node->log_file
                      : fmt::format("{} logged: {}", node->name,
                                    printable(std::string(strings::trim(*error)), 200))));
}

void warn_of_skipped_final_reads(JudgedRun& run) {
  const RunPlan& plan = run.record.plan;
  constexpr std::string_view workloads[] = {"counter", "bank", "kafka"};
  const bool checks_every_read = plan.promise == "linearizable" ||
                                 plan.workload_options.text("consistency", "") == "linearizable";
  if (!strings::is_among(plan.workload, workloads) || checks_every_read ||
      plan.workload_options.boolean("final_reads", true)) {
    return;
  }
  run.record.warnings.emplace_back("lost updates were not checked, since `final_reads` is false");
}

// Replicas may order two writes either way. One server has no such excuse, unless its clock moved.
void doubt_replaced_values(JudgedRun& run) {
  const RunPlan& plan = run.record.plan;
  if (plan.workload_options.has(durable_writes_option)) return;
  const Verdict verdict = guarded_check(*make_durability_checker(), run.history, budget_of(plan));
  if (verdict.validity != Validity::invalid) return;
  const std::string reason = fmt::format(
      "an acknowledged write may be lost ({}); set `workload.durable_writes` to say whether that "
      "is an anomaly",
      verdict.reasons.front());
  const bool had_clock_fault =
      std::ranges::count(run.record.faults, "clock", &FaultRecord::family) > 0;
  if (run.record.nodes.size() == 1 && !had_clock_fault) return doubt_activity(run, reason);
  run.record.warnings.push_back(reason);
}

// One server has no replica that could lag.
void doubt_vanished_keys(JudgedRun& run) {
  if (run.record.nodes.size() != 1 || run.record.dropped ||
      run.record.plan.workload_options.has("consistency")) {
    return;
  }
  const Operation* const read = find_vanished_key(run.history.operations());
  if (read == nullptr) return;
  doubt_activity(run, fmt::format("a value may be lost: key {} had been written and not deleted, "
                                  "but was read as empty at {}; set `workload.consistency` to "
                                  "\"linearizable\" if reads are never stale, or else to "
                                  "\"eventual\"",
                                  printable(read->key.value_or(Value()).to_string()),
                                  seconds(read->invoke_time)));
}

void doubt_frozen_replica(JudgedRun& run) {
  if (run.record.plan.workload_options.has("consistency")) return;
  const auto node = find_frozen_replica(run.history.operations(), run.record.faults);
  if (!node) return;
  doubt_activity(run, fmt::format("{} stopped showing new writes, also while no fault was active; "
                                  "set `workload.consistency` to \"linearizable\" if reads are "
                                  "never stale, or else to \"eventual\"",
                                  *node));
}

bool have_all_requests_failed(const JudgedRun& run, std::size_t failed_rows) {
  const std::set<std::int64_t>& failed = run.record.declined_elements;
  return !failed.empty() && failed_rows >= failed.size() &&
         std::ranges::none_of(run.history.operations(), [&](const Operation& add) {
           return add.f == "add" && add.outcome == Outcome::ok && add.input.is_integer() &&
                  !failed.contains(add.input.as_integer());
         });
}

}  // namespace

void doubt_marked_rows(JudgedRun& run, const live::ClientRun& clients) {
  const RunPlan& plan = run.record.plan;
  if (run.judgement.validity == Validity::valid &&
      have_all_requests_failed(run, clients.row_counts.failed)) {
    return doubt_activity(run,
                          "the row of every accepted request has a mark such as \"failed\", so no "
                          "work was seen to succeed; read the logs of the application");
  }
  if (run.judgement.validity != Validity::valid || clients.marked_rows.empty() ||
      (plan.workload != "exactly_once" && plan.workload != "set")) {
    return;
  }
  std::map<Value, int> failed_attempts;  // has every element that a client sent
  for (const Operation& one : run.history.operations()) {
    if (one.f == "add") failed_attempts[one.input] += one.outcome == Outcome::ok ? 0 : 1;
  }
  // If no retry ever gave a row without the mark, all new rows may have it.
  const bool tells_attempts_apart =
      std::ranges::any_of(clients.marked_rows, [&](const live::MarkedRow& marked) {
        return marked.has_unmarked_row && failed_attempts.contains(marked.element);
      });
  for (const auto& [element, row, has_unmarked_row] : clients.marked_rows) {
    const auto attempts = failed_attempts.find(element);
    if (attempts == failed_attempts.end() || (tells_attempts_apart && attempts->second-- > 0))
      continue;
    return doubt_activity(
        run, fmt::format("request {} has more than one row, and {} may be a duplicate or a failed "
                         "attempt; if such rows are attempts, have `client.read` leave them out",
                         printable(element.to_string()),
                         printable(clients.secrets.masked(row.to_string()), 200)));
  }
}

void doubt_reused_etag(JudgedRun& run, const live::ClientRun& clients) {
  if (run.judgement.validity != Validity::valid || clients.reused_etag.empty()) return;
  doubt_activity(run, fmt::format("{}, so an outdated `cas` could succeed; a strong ETag must "
                                  "change with the value, also across restarts",
                                  printable(clients.secrets.masked(clients.reused_etag), 200)));
}

void warn_of_blind_spots(JudgedRun& run, const Options& client) {
  const RunPlan& plan = run.record.plan;
  if (plan.has_own_nodes() && run.judgement.validity == Validity::valid) {
    warn_of_unused_nodes(run);
    warn_of_skipped_final_reads(run);
  }
  if (!plan.has_own_system()) return;
  if (run.judgement.validity == Validity::unknown) quote_log_of_silent_system(run);
  const bool has_registers = plan.workload == "register" || plan.workload == "cache";
  if (has_registers && run.judgement.validity == Validity::unknown) explain_unreadable_key(run);
  if (run.judgement.validity != Validity::valid) return;
  warn_of_idle_nodes(run);
  note_watch_of_queue(run);
  if (has_registers) {
    doubt_errors_of_missing_keys(run);
    return doubt_unreadable_values(run);
  }
  if (plan.workload == "fencing") doubt_frozen_replica(run);
  if (plan.workload == "delete") {
    doubt_replaced_values(run);
    return doubt_vanished_keys(run);
  }
  if (plan.workload == "unique_ids") return doubt_composite_ids(run, client);
  std::string warning = plan.workload == "bank"      ? blind_spot_of_bank(run)
                        : plan.workload == "counter" ? blind_spot_of_counter(run)
                                                     : blind_spot_of_queue(run);
  if (!warning.empty()) run.record.warnings.push_back(std::move(warning));
}

}  // namespace faultrig
