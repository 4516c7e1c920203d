#include "experiment/stopped_service.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/invariants/transfers.hpp"
#include "checkers/strings.hpp"
#include "checkers/transactions/access_text.hpp"
#include "experiment/suspicion.hpp"
#include "harness/client.hpp"
#include "harness/run/service.hpp"
#include "harness/run/update_recovery.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr std::size_t min_failed_updates = 10;
constexpr int min_declined_cas = 6;
constexpr int min_hung_updates = 6;  // each holds up a client, so a run has few of them
constexpr Duration min_silence_under_faults = std::chrono::seconds(8);
// However long the run is, these suffice.
constexpr Duration long_silence = std::chrono::seconds(5);
constexpr Duration long_silence_under_faults = std::chrono::minutes(1);
constexpr Duration min_time_stuck = std::chrono::seconds(2);

bool is_users_random_load(const RunRecord& record) {
  return !record.simulation && record.plan.has_own_nodes() && record.plan.workload_script.empty();
}

constexpr int locked_status = 423, insufficient_storage = 507;

bool mentions_capacity(const Operation& update) {
  const std::string error = strings::lower_case(update.error.value_or(""));
  return !mentions_leakable_resource(error) &&
         !strings::contains_any(error, {"deadline", "timeout", "retries"}) &&
         strings::contains_any(error, {"quota", "full", "space", "insufficient", "limit", "memory",
                                       "capacity", "too ", "exceed", "max"});
}

// That status usually means a full store, which is no bug, unless its text gives another reason.
bool is_storage_failure(const Operation& update) {
  const std::string error = update.error.value_or("");
  return http_status_in(error) == insufficient_storage && !strings::trim(error).ends_with(':') &&
         !mentions_capacity(update);
}

// Whether it failed for another reason than its own condition or a full store.
bool is_broken_update(const Operation& update) {
  const std::string error = update.error.value_or("");
  const int status = http_status_in(error);
  if (status == insufficient_storage || error_prefix(error) == cut_off_word) return false;
  if (transport_failure_of(error) || status >= 500 ||
      (status == 0 && update.outcome == Outcome::info)) {
    return true;
  }
  const bool is_declined = error_prefix(error) == "precondition-failed";
  return !mentions_capacity(update) && (inserts_new_item(update.f) || !is_declined);
}

// Whether it shows that requests of its kind are broken. Those with a condition may be rejected
// with any 4xx status, and a read of a long list may time out under load.
bool is_broken_kind(const Operation& one, const RunPlan& plan) {
  if (inserts_new_item(one.f) || (one.f == "write" && plan.workload != "fencing"))
    return is_broken_update(one);
  const std::string error = one.error.value_or("");
  return is_broken_update(one) &&
         (http_status_in(error) >= 500 || mentions_leakable_resource(strings::lower_case(error)) ||
          (role_of(one.f).changes && transport_failure_of(error)));
}

// A node that is no longer the leader may reject every request.
bool is_broken_node(const Operation& one) {
  const std::string error = strings::lower_case(one.error.value_or(""));
  return http_status_in(error) == 500 &&
         !strings::contains_any(error, {"leader", "primary", "master", "standby", "only"});
}

// Returns the key of an update, or both sides of a transfer, each with the word for what is done.
std::vector<std::pair<Value, std::string>> objects_of(const Operation& update) {
  if (update.f == "transfer") {
    return {{update.input.field_or_nil("from"), "debited"},
            {update.input.field_or_nil("to"), "credited"}};
  }
  if (!update.key) return {};
  return {{*update.key, update.f == "acquire" ? "acquired" : "updated"}};
}

// `balances` is the result of the last read, or null if there was none.
bool may_lack_funds(const Operation& update, const Value* balances) {
  return update.f == "transfer" &&
         (balances == nullptr || balances->integer_or(update.input.field_or_nil("from").to_string(),
                                                      0) < update.input.integer_or("amount", 0));
}

// Whether a fault may have made a part of the data unavailable at that time.
bool may_lack_shard(const RunRecord& record, Time at) {
  return record.nodes.size() > 1 &&
         std::ranges::any_of(record.faults, [&](const FaultRecord& fault) {
           return fault.family != "clock" && fault.started <= at &&
                  at <= fault.ended.value_or(Time::max());
         });
}

// Whether the next of `successes`, which are in order of invocation, ended while `update` waited.
bool is_overtaken(const Operation& update, std::span<const Operation* const> successes,
                  Duration timeout) {
  const auto next =
      std::ranges::upper_bound(successes, update.invoke_time, {}, &Operation::invoke_time);
  return next != successes.end() && (*next)->complete_time < update.invoke_time + timeout;
}

}  // namespace

void doubt_stopped_updates(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict) {
  // Under faults, the other workloads are left to `recovery`. These get both checks.
  constexpr std::string_view without_final_updates[] = {"append", "txn", "predicate", "kafka",
                                                        "long_fork"};
  const bool has_faults = !record.faults.empty();
  if (!is_users_random_load(record) ||
      (has_faults && !strings::is_among(record.plan.workload, without_final_updates))) {
    return;
  }
  const FaultWindows faults(record.faults);
  struct Streak {
    const Operation *last_success = nullptr, *last_failure = nullptr;
    std::size_t failures = 0;

    void add(const Operation& one, bool is_broken) {
      if (one.outcome == Outcome::ok) {
        *this = {&one};
      } else if (is_broken) {
        last_failure = &one;
        ++failures;
      }
    }
  };
  // By node and kind. An empty node stands for all nodes, and an empty kind for all updates.
  std::map<std::pair<std::string, std::string>, Streak> streaks;
  ConfirmedRepeats repeats(record.plan.workload);
  for (const Operation& one : operations) {
    if (one.invoke_time >= record.main_ended || repeats.contains_next(one)) continue;
    const bool is_due_to_fault = has_faults && (faults.contains(one.invoke_time) ||
                                                transport_failure_of(one.error.value_or("")));
    const bool has_failed = one.outcome != Outcome::ok && !is_due_to_fault;
    if (role_of(one.f).changes && !(one.f == "txn" && is_read_only(one.input)))
      streaks[{"", ""}].add(one, has_failed && is_broken_update(one));
    streaks[{"", one.f}].add(one, has_failed && is_broken_kind(one, record.plan));
    if (!one.node.empty()) streaks[{one.node, one.f}].add(one, has_failed && is_broken_node(one));
  }
  for (const auto& [subject, streak] : streaks) {
    const auto& [node, kind] = subject;
    if (streak.last_success == nullptr || streak.failures < min_failed_updates) continue;
    const Duration silence = streak.last_failure->invoke_time - streak.last_success->invoke_time;
    const Duration min_silence =
        has_faults ? std::clamp<Duration>(record.plan.duration / 2, min_silence_under_faults,
                                          long_silence_under_faults)
                   : std::min<Duration>(record.plan.duration / 4, long_silence);
    if (silence < std::max<Duration>(min_silence, 2 * record.plan.timeout)) continue;
    return add_doubt(
        verdict, {UnknownCause::undecided, possible_anomaly},
        fmt::format("{}{} stopped at {}{}: the {} after that failed, the last with {}",
                    kind.empty() ? "updates" : fmt::format("`{}` requests", kind),
                    node.empty() ? "" : " to " + node, seconds(streak.last_success->invoke_time),
                    has_faults ? ", and did not resume between the faults" : " without any fault",
                    streak.failures,
                    printable(error_for_users(streak.last_failure->error.value_or("")))));
  }
}

void doubt_broken_replicas(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict) {
  if (!is_users_random_load(record)) return;
  struct Updates {
    bool has_success = false;
    std::vector<const Operation*> errors;  // outside of faults
  };
  const FaultWindows faults(record.faults);
  std::map<std::string, Updates> by_node;
  for (const Operation& update : operations) {
    if (!role_of(update.f).changes) continue;
    Updates& updates = by_node[update.node];
    updates.has_success = updates.has_success || update.outcome == Outcome::ok;
    if (is_broken_node(update) && !faults.contains(update.invoke_time))
      updates.errors.push_back(&update);
  }
  if (std::ranges::none_of(by_node, [](const auto& one) { return one.second.has_success; })) return;
  for (const NodeRecord& node : record.nodes) {
    const Updates& updates = by_node[node.name];
    if (node.service.empty() || updates.has_success || updates.errors.size() < min_failed_updates)
      continue;
    return add_doubt(
        verdict, {UnknownCause::undecided},
        fmt::format("no update ever succeeded on {}, unlike on other nodes; the last ended with {}",
                    node.name,
                    printable(error_for_users(updates.errors.back()->error.value_or("")))));
  }
}

void doubt_failed_storage(std::span<const Operation> operations, const RunRecord& record,
                          Verdict& verdict) {
  const auto is_disk_fault = [](const FaultRecord& fault) {
    return fault.kind.starts_with("disk-");
  };
  if (!is_users_random_load(record) || std::ranges::any_of(record.faults, is_disk_fault)) return;
  std::vector<const Operation*> updates, reads;  // the former since the last success
  for (const Operation& one : operations) {
    if (role_of(one.f).changes) {
      if (one.outcome == Outcome::ok) updates.clear();
      if (is_storage_failure(one)) updates.push_back(&one);
    } else if (one.error && http_status_in(*one.error) == 500 &&
               strings::contains_any(strings::lower_case(*one.error),
                                     {"corrupt", "checksum", "image is malformed"})) {
      reads.push_back(&one);
    }
  }
  if (reads.empty() && updates.size() < min_failed_updates) return;
  const Operation& first = reads.empty() ? *updates.front() : *reads.front();
  add_doubt(
      verdict, {UnknownCause::undecided, possible_anomaly},
      fmt::format(
          "{} {}, although no disk fault was injected: {}",
          reads.empty() ? "updates could not be stored after" : "a read reported damaged data at",
          seconds(first.invoke_time), printable(error_for_users(first.error.value_or("")))));
}

void doubt_lasting_errors(std::span<const Operation> operations, const RunRecord& record,
                          Verdict& verdict) {
  if (!is_users_random_load(record) || record.faults.empty() || !record.connected ||
      !record.recovery) {
    return;
  }
  struct Node {
    bool has_served = false, erred_before_faults = false;
    std::optional<Time> first_success;  // after healing; the rest is counted from then on
    std::set<std::string> resumed;      // the kinds of update, which may come back one by one
    std::size_t updates = 0, errors = 0;
    int streak = 0, longest_streak = 0;  // of updates without an error
    const Operation* last_error = nullptr;
  };
  std::map<std::string, Node> nodes;
  for (const Operation& update : operations) {
    if (!role_of(update.f).changes || !update.complete_time) continue;
    Node& node = nodes[update.node];
    const bool is_error = http_status_in(update.error.value_or("")) / 100 == 5;
    if (update.complete_time < record.faults.front().started) {
      node.erred_before_faults = node.erred_before_faults || (is_error && node.has_served);
      node.has_served = node.has_served || update.outcome == Outcome::ok;
    }
    if (update.invoke_time < *record.connected) continue;
    if (!node.first_success && update.outcome == Outcome::ok)
      node.first_success = update.invoke_time;
    if (!is_error && is_answered(update)) node.resumed.insert(update.f);
    if (!node.first_success || !node.resumed.contains(update.f)) continue;
    ++node.updates;
    node.streak = is_error ? 0 : node.streak + 1;
    node.longest_streak = std::max(node.longest_streak, node.streak);
    if (!is_error) continue;
    ++node.errors;
    node.last_error = &update;
  }
  for (const auto& [name, node] : nodes) {
    if (!node.has_served || node.erred_before_faults || node.errors < min_failed_updates ||
        node.longest_streak >= min_steady_updates) {
      continue;
    }
    return add_doubt(
        verdict, {UnknownCause::undecided, possible_anomaly},
        fmt::format("{} of {} updates on {} still failed after healing, although none had before "
                    "the faults; the last ended with {}",
                    node.errors, node.updates, name,
                    printable(error_for_users(node.last_error->error.value_or("")))));
  }
}

void doubt_flapping_reads(std::span<const Operation> operations, const RunRecord& record,
                          Verdict& verdict) {
  if (!is_users_random_load(record) || record.faults.empty() || !record.connected) return;
  struct Node {
    bool has_served = false, erred_before_faults = false;
    FlappingReads after_healing;
    std::string last_error;
  };
  std::map<std::string, Node> nodes;
  for (const Operation& read : operations) {
    const bool is_error = http_status_in(read.error.value_or("")) / 100 == 5;
    if (role_of(read.f).changes || (!is_error && read.outcome != Outcome::ok)) continue;
    Node& node = nodes[read.node];
    if (is_error) node.last_error = read.error.value_or("");
    if (read.complete_time < record.faults.front().started) {
      node.erred_before_faults = node.erred_before_faults || (is_error && node.has_served);
      node.has_served = node.has_served || !is_error;
    }
    if (read.invoke_time >= *record.connected) node.after_healing.note(is_error);
  }
  for (const auto& [name, node] : nodes) {
    if (!node.has_served || node.erred_before_faults || !node.after_healing.is_flapping()) continue;
    return add_doubt(verdict, {UnknownCause::undecided, possible_anomaly},
                     fmt::format("some reads on {} kept failing after healing, although none had "
                                 "before the faults; the last ended with {}",
                                 name, printable(error_for_users(node.last_error))));
  }
}

void doubt_rejected_writes(std::span<const Operation> operations, const RunRecord& record,
                           Verdict& verdict) {
  constexpr int min_rejections = 30, rejections_per_overwrite = 20;
  if (!is_users_random_load(record) || record.plan.workload != "register") return;
  std::map<Value, std::string> writing_nodes;  // by key; other nodes may be followers
  int overwrites = 0, rejections = 0;
  std::string example;
  for (const Operation& write : operations) {
    if (write.f != "write") continue;
    const Value key = write.key.value_or(Value());
    if (write.outcome == Outcome::ok) {
      overwrites += writing_nodes.insert_or_assign(key, write.node).second ? 0 : 1;
      continue;
    }
    const std::string error = write.error.value_or("");
    const int status = http_status_in(error);
    const bool is_rejected = status / 100 == 2 || status == 400 || status == 409 || status == 412 ||
                             status == 422 || strings::contains(error, "no changed row");
    if (is_rejected && writing_nodes.contains(key) && writing_nodes.at(key) == write.node) {
      ++rejections;
      example = error;
    }
  }
  if (rejections < std::max(min_rejections, rejections_per_overwrite * overwrites)) return;
  add_doubt(verdict, {UnknownCause::undecided},
            fmt::format("nearly every write to a key that has a value seems to be rejected ({}); "
                        "`client.write` must replace values too, and acknowledge that",
                        printable(error_for_users(example))));
}

void doubt_declined_cas(std::span<const Operation> operations, const RunRecord& record,
                        Verdict& verdict) {
  if (!is_users_random_load(record) || record.plan.workload != "register") return;
  struct Register {
    std::optional<Value> value;    // if the last update was alone and has succeeded
    std::int64_t busy_until = -1;  // the event by which all its acknowledged updates had ended
    std::int64_t declined_until = -1;
  };
  std::map<Value, Register> registers;
  int declined = 0;  // since the last success
  std::optional<Time> last_success;
  for (const Operation& update : operations) {
    if (update.f == "read") continue;
    Register& key = registers[update.key.value_or(Value())];
    const bool is_cas = update.f == "cas", is_alone = update.invoked_at > key.busy_until;
    if (update.outcome == Outcome::fail) {
      if (is_cas && is_alone && key.value == update.input.as_list().front() &&
          error_prefix(update.error.value_or("")) == "precondition-failed") {
        ++declined;
        key.declined_until = update.completed_at;
      }
      continue;
    }
    if (update.invoked_at < std::exchange(key.declined_until, -1)) --declined;
    key.value.reset();
    if (update.outcome != Outcome::ok) continue;
    if (is_alone) key.value = is_cas ? update.input.as_list().back() : update.input;
    key.busy_until = std::max(key.busy_until, update.completed_at);
    if (!is_cas) continue;
    declined = 0;
    last_success = update.invoke_time;
  }
  if (!last_success || declined < min_declined_cas) return;
  add_doubt(verdict, {UnknownCause::undecided, possible_anomaly},
            fmt::format("no cas succeeded after {}, although {} of them expected the last value "
                        "written",
                        seconds(*last_success), declined));
}

void doubt_stuck_keys(std::span<const Operation> operations, const RunRecord& record,
                      Verdict& verdict) {
  if (!is_users_random_load(record) || !record.main_ended) return;
  struct Errors {
    std::vector<const Operation*> updates;  // since the key was last served
    int successes_at_last = 0;
    int overtaken = 0;  // those that hung while a later update succeeded
  };
  std::vector<const Operation*> successful;
  for (const Operation& update : operations) {
    if (update.outcome == Outcome::ok && role_of(update.f).changes) successful.push_back(&update);
  }
  std::map<std::pair<Value, std::string>, Errors> errors;
  int successes = 0;
  const FaultWindows faults(record.faults);
  const Value* balances = nullptr;
  for (const Operation& update : operations) {
    if (update.f == "read" && update.output.is_map()) balances = &update.output;
    if (!role_of(update.f).changes || update.f == "release") continue;
    const std::string error = update.error.value_or("");
    if (update.outcome == Outcome::ok) ++successes;
    const bool is_served =
        update.outcome == Outcome::ok || (update.f == "acquire" && is_lock_refusal(error));
    const bool hangs = update.f != "acquire" &&
                       transport_failure_of(error) == TransportFailure::timed_out &&
                       !faults.contains(update.invoke_time);
    const bool is_stuck =
        hangs || http_status_in(error) == 500 || http_status_in(error) == locked_status;
    for (const auto& object : objects_of(update)) {
      if (is_served) {
        errors.erase(object);
      } else if (is_stuck && !may_lack_shard(record, update.invoke_time) &&
                 !may_lack_funds(update, balances)) {
        Errors& key = errors[object];
        const bool hangs_alone = hangs && is_overtaken(update, successful, record.plan.timeout);
        if (hangs_alone) ++key.overtaken;
        if (std::exchange(key.successes_at_last, successes) < successes || hangs_alone)
          key.updates.push_back(&update);
      }
    }
  }
  for (const auto& [key, of_key] : errors) {
    if (of_key.updates.size() < min_failed_updates && of_key.overtaken < min_hung_updates) continue;
    const Operation &first = *of_key.updates.front(), &last = *of_key.updates.back();
    // The load may have moved on to other keys before this one could recover.
    const bool is_retired = last.invoke_time + min_time_stuck < *record.main_ended;
    if (last.invoke_time - first.invoke_time < (is_retired ? 5 : 1) * min_time_stuck) continue;
    const char* const noun = last.f == "acquire" ? "lock" : last.key ? "key" : "account";
    return add_doubt(
        verdict, {UnknownCause::undecided, possible_anomaly},
        fmt::format("unlike other {0}s, {0} {1} could not be {2} after {3}: {4}", noun,
                    printable(key.first.to_string()), key.second, seconds(first.invoke_time),
                    printable(error_for_users(last.error.value_or("")))));
  }
}

void doubt_declined_transfers(std::span<const Operation> operations, const RunRecord& record,
                              Verdict& verdict) {
  constexpr int min_declined = 40;
  if (!is_users_random_load(record) || record.plan.workload != "bank") return;
  const Operation *last_success = nullptr, *last_read = nullptr, *last_declined = nullptr;
  int declined = 0;  // since the last success, although the money was there
  for (const Operation& one : operations) {
    if (one.outcome == Outcome::ok) {
      (one.f == "transfer" ? last_success : last_read) = &one;
      if (one.f == "transfer") declined = 0;
    } else if (one.f == "transfer" && last_read != nullptr &&
               (is_declined_transfer(one.outcome, one.error) ||
                http_status_in(one.error.value_or("")) == locked_status) &&
               !may_lack_shard(record, one.invoke_time) &&
               !may_lack_funds(one, &last_read->output)) {
      ++declined;
      last_declined = &one;
    }
  }
  if (last_success == nullptr || declined < min_declined) return;
  const Time from = last_success->invoke_time;
  const Duration silence = last_declined->invoke_time - from;
  if (silence <
      std::clamp<Duration>(record.plan.duration / 4, min_time_stuck, long_silence_under_faults))
    return;
  add_doubt(verdict, {UnknownCause::undecided, possible_anomaly},
            fmt::format("no transfer succeeded after {}, although the money was there for {} of "
                        "them; the last ended with {}",
                        seconds(from), declined, printable(last_declined->error.value_or(""))));
}

}  // namespace faultrig
