#include "reports/story/manifest_hints.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "checkers/built_in_checks.hpp"
#include "checkers/strings.hpp"
#include "harness/run/remaining_rows.hpp"
#include "harness/run/service.hpp"
#include "reports/story/counter_drift.hpp"
#include "reports/words.hpp"

namespace faultrig {
namespace {

constexpr int min_reads = 10;  // fewer may fit a pattern by chance

std::string advice_on_separate(std::string_view servers, const RunRecord& record) {
  const auto is_service = [](const NodeRecord& node) { return !node.service.empty(); };
  if (!record.unasked_services.empty() || std::ranges::any_of(record.nodes, is_service)) {
    return "Either each replica keeps its own state, or they are not given the same database.";
  }
  return fmt::format(
      "If they are separate {}, set `nodes = 1` or give them one database; otherwise check how "
      "they find each other.",
      servers);
}

bool has_read_value(const Operation& operation) {
  return operation.f == "read" && operation.outcome == Outcome::ok && !operation.output.is_nil();
}

bool returns_only_keys(std::span<const Operation> operations) {
  int reads = 0;
  std::set<Value> written;  // the keys that got their own number as a value
  for (const Operation& operation : operations) {
    if (operation.f == "write" && operation.key == operation.input) written.insert(operation.input);
    if (!has_read_value(operation)) continue;
    if (operation.key != operation.output) return false;
    if (!written.contains(operation.output)) ++reads;
  }
  return reads >= min_reads;
}

// Whether several nodes returned values, and each only those that were sent to it.
bool are_nodes_separate(std::span<const Operation> operations) {
  using Item = std::pair<std::optional<Value>, Value>;
  std::map<std::string, std::set<Item>> sent;
  std::set<std::string> readers;
  int reads = 0;
  for (const Operation& operation : operations) {
    std::set<Item>& own = sent[operation.node];
    const Value& input = operation.input;
    if (operation.f == "cas" && input.is_list() && input.as_list().size() == 2) {
      own.emplace(operation.key, input.as_list().back());
    } else if (operation.f != "read") {
      own.emplace(operation.key, input);
    }
  }
  for (const Operation& operation : operations) {
    const bool has_dequeued = operation.f == "dequeue" && !operation.output.is_nil();
    if (!has_read_value(operation) && !has_dequeued) continue;
    const Value::List values =
        operation.output.is_list() ? operation.output.as_list() : Value::List{operation.output};
    for (const Value& value : values) {
      if (!sent[operation.node].contains({operation.key, value})) return false;
      readers.insert(operation.node);
      ++reads;
    }
  }
  return reads >= min_reads && readers.size() > 1;
}

// Returns the nodes whose many reads were all empty, although other nodes returned data.
std::vector<std::string> nodes_that_stay_empty(std::span<const Operation> operations) {
  std::map<std::string, int> empty_reads;
  std::set<std::string> with_data;
  for (const Operation& read : operations) {
    if (read.f != "read" || read.outcome != Outcome::ok) continue;
    const Value& value = read.output;
    if (!value.is_nil() && value != Value(0) && value != Value::list({})) {
      with_data.insert(read.node);
    } else if (!with_data.empty()) {
      ++empty_reads[read.node];
    }
  }
  std::vector<std::string> nodes;
  for (const auto& [node, count] : empty_reads) {
    if (count >= min_reads && !with_data.contains(node)) nodes.push_back(node);
  }
  return nodes;
}

// Whether each of several nodes counted what was added through it, and nothing else.
bool are_counters_separate(std::span<const Operation> operations) {
  std::map<std::string, std::int64_t> sent, last_count;
  for (const Operation& operation : operations) {
    if (operation.f == "add" && operation.outcome != Outcome::fail &&
        operation.input.is_integer()) {
      if (operation.input.as_integer() < 0) return false;
      sent[operation.node] += operation.input.as_integer();
    }
  }
  int reads = 0;
  for (const Operation& operation : operations) {
    if (!has_read_value(operation) || !operation.output.is_integer()) continue;
    if (operation.output.as_integer() > sent[operation.node]) return false;
    last_count[operation.node] = operation.output.as_integer();
    ++reads;
  }
  const auto has_most_of_its_own = [&](const auto& node) {
    return node.second > sent[node.first] / 2;
  };
  return reads >= min_reads && last_count.size() > 1 &&
         std::ranges::all_of(last_count, has_most_of_its_own);
}

// Whether there are several nodes, and each ends with balances that no other has.
bool are_banks_separate(std::span<const Operation> operations) {
  std::map<std::string, Value> last_reads;
  for (const Operation& operation : operations) {
    if (has_read_value(operation)) last_reads[operation.node] = operation.output;
  }
  std::set<Value> distinct;
  for (const auto& [node, balances] : last_reads) distinct.insert(balances);
  return distinct.size() > 1 && distinct.size() == last_reads.size();
}

// Unlike the check of activity, this does not count a successful compare-and-set as a read.
bool reads_show_no_write(std::span<const Operation> operations) {
  std::set<Value> written;
  std::optional<Time> first_write;
  for (const Operation& write : operations) {
    if (write.f != "write" && write.f != "cas") continue;
    const bool is_pair = write.input.is_list() && write.input.as_list().size() == 2;
    written.insert(write.f == "cas" && is_pair ? write.input.as_list().back() : write.input);
    if (!first_write && write.outcome == Outcome::ok) first_write = ended_at(write);
  }
  int reads = 0;
  for (const Operation& read : operations) {
    if (read.f != "read" || read.outcome != Outcome::ok) continue;
    if (written.contains(read.output)) return false;
    reads += first_write && read.invoke_time > *first_write ? 1 : 0;
  }
  return reads >= min_reads;
}

// The nodes on which every update had an unknown outcome before the first fault, and many were
// sent.
std::vector<std::string> nodes_that_only_fail(const Report& report) {
  const std::vector<FaultRecord>& faults = report.record->faults;
  std::map<std::string, int> failures;
  std::set<std::string> working;
  for (const Operation& update : report.operations) {
    if (update.f == "read") continue;
    const bool counts = failures.contains(update.node) || faults.empty() ||
                        ended_at(update) < faults.front().started;
    if (update.outcome == Outcome::info && counts) ++failures[update.node];
    if (update.outcome == Outcome::ok) working.insert(update.node);
  }
  std::vector<std::string> nodes;
  for (const auto& [node, count] : failures) {
    if (count >= min_reads && !working.empty() && !working.contains(node)) nodes.push_back(node);
  }
  return nodes;
}

// Whether keys were read as 0 or "" after an acknowledged update and before any fault, although
// nobody wrote that. Typed servers store such a default for a missing field.
bool reads_default_values(const Report& report) {
  constexpr int min_defaults = 3;
  const auto is_default = [](const Value& value) {
    return value == Value(0) || value == Value("");
  };
  const std::vector<FaultRecord>& faults = report.record->faults;
  std::map<std::optional<Value>, Time> updated;
  int defaults = 0;
  for (const Operation& one : report.operations) {
    if (!faults.empty() && one.invoke_time >= faults.front().started) break;
    if (one.f == "write" || one.f == "cas") {
      const bool is_pair = one.input.is_list() && one.input.as_list().size() == 2;
      if (is_default(is_pair ? one.input.as_list().back() : one.input)) return false;
      if (one.outcome == Outcome::ok) updated.try_emplace(one.key, ended_at(one));
    } else if (has_read_value(one) && is_default(one.output) && updated.contains(one.key) &&
               updated.at(one.key) < one.invoke_time) {
      ++defaults;
    }
  }
  return defaults >= min_defaults;
}

bool repeats_one_item(std::span<const Operation> operations) {
  std::map<Value, int> counts;
  return std::ranges::any_of(operations, [&](const Operation& one) {
    return one.f == "dequeue" && one.outcome == Outcome::ok && !one.output.is_nil() &&
           ++counts[one.output] >= min_reads;
  });
}

bool returns_many_unsent_items(std::span<const Operation> operations) {
  std::set<Value> sent = {Value()};
  for (const Operation& one : operations) {
    const bool has_left = error_prefix(one.error.value_or("")) != "not-sent";
    if (one.f == "enqueue" && has_left) sent.insert(one.input);
  }
  return std::ranges::count_if(operations, [&](const Operation& one) {
           return one.f == "dequeue" && one.outcome == Outcome::ok && !sent.contains(one.output);
         }) >= min_reads;
}

bool has_only_one_token(std::span<const Operation> operations) {
  std::multiset<Value> tokens;
  for (const Operation& one : operations) {
    if (one.f == "acquire" && one.outcome == Outcome::ok) tokens.insert(one.output);
  }
  return std::ssize(tokens) >= min_reads && *tokens.begin() == *tokens.rbegin();
}

// Whether a lock was granted to a second owner, before any fault, while the first had not even
// begun to release it. That happens all the time if the server does not get the owner.
bool ignores_owners(const Report& report) {
  constexpr int min_double_grants = 3;
  const std::vector<FaultRecord>& faults = report.record->faults;
  std::map<std::optional<Value>, const Operation*> grants;
  std::set<const Operation*> released_by_others;
  int double_grants = 0;
  // A client certainly holds a lock only from the end of its acquire to the start of its release.
  std::map<std::int64_t, const Operation*> in_order;
  for (const Operation& one : report.operations) {
    const bool is_acquire = one.f == "acquire";
    const Time time = is_acquire ? ended_at(one) : one.invoke_time;
    if (faults.empty() || time < faults.front().started)
      in_order[is_acquire ? one.completed_at : one.invoked_at] = &one;
  }
  for (const auto& [event, operation] : in_order) {
    const Operation& one = *operation;
    const Operation*& grant = grants[one.key];
    if (one.f == "release" && grant != nullptr && grant->input == one.input) grant = nullptr;
    if (one.f == "release" && grant != nullptr && one.outcome == Outcome::ok)
      released_by_others.insert(grant);
    if (one.f != "acquire" || one.outcome != Outcome::ok) continue;
    if (grant != nullptr && grant->input != one.input && ended_at(*grant) < one.invoke_time) {
      if (released_by_others.contains(grant)) return true;
      ++double_grants;
    }
    grant = &one;
  }
  return double_grants >= min_double_grants;
}

// Whether a third of all tokens or IDs had already been granted by another node.
bool do_nodes_repeat_tokens(std::span<const Operation> operations) {
  std::map<std::pair<std::optional<Value>, Value>, std::string> first_nodes;
  int grants = 0, repeats = 0;
  for (const Operation& one : operations) {
    if ((one.f != "acquire" && one.f != "generate") || one.outcome != Outcome::ok) continue;
    ++grants;
    if (first_nodes.try_emplace({one.key, one.output}, one.node).first->second != one.node)
      ++repeats;
  }
  return repeats >= min_reads && 3 * repeats >= grants;
}

// Whether the nodes repeat each other's IDs, but never their own.
bool are_id_sequences_separate(std::span<const Operation> operations) {
  std::map<std::string, std::set<Value>> ids;
  const auto is_own_repeat = [&ids](const Operation& one) {
    return one.f == "generate" && one.outcome == Outcome::ok &&
           !ids[one.node].insert(one.output).second;
  };
  return std::ranges::none_of(operations, is_own_repeat) && do_nodes_repeat_tokens(operations);
}

bool is_query_broken_without_faults(const RunRecord& record) {
  if (record.broken_invariants.empty()) return false;
  const BrokenInvariant& broken = record.broken_invariants.front();
  return broken.what.starts_with("the query `") &&
         (record.faults.empty() || broken.at < record.faults.front().started);
}

// Whether the broken invariant is an eventual one.
bool has_leftover_rows(const RunRecord& record) {
  const std::vector<BrokenInvariant>& broken = record.broken_invariants;
  return !broken.empty() && remaining_rows(broken.front()) > 0;
}

// Whether keys were read as empty right after a compare-and-set, and never with its new value.
bool does_cas_empty_keys(std::span<const Operation> operations) {
  std::map<std::optional<Value>, const Operation*> last_updates;
  bool has_emptied_key = false;
  for (const Operation& one : operations) {
    if (one.f != "read" && one.outcome != Outcome::fail) last_updates[one.key] = &one;
    if (one.f != "read" || one.outcome != Outcome::ok) continue;
    const Operation* const cas = last_updates[one.key];
    if (cas == nullptr || cas->f != "cas" || !cas->input.is_list() ||
        cas->input.as_list().empty() || cas->completed_at > one.invoked_at) {
      continue;
    }
    if (one.output == cas->input.as_list().back()) return false;
    has_emptied_key = has_emptied_key || one.output.is_nil();
  }
  return has_emptied_key;
}

bool accepts_every_cas(std::span<const Operation> operations) {
  int accepted = 0;
  for (const Operation& operation : operations) {
    if (operation.f != "cas") continue;
    const std::string error = operation.error.value_or("");
    // With ETags, the client itself declines a request whose value it has read to be different.
    if (error.ends_with("its read showed another value")) continue;
    if (error_prefix(error) == "precondition-failed" || http_status_in(error) == 412 ||
        http_status_in(error) / 100 == 2 ||
        strings::contains_any(strings::lower_case(error), {"condition", "mismatch"}))
      return false;
    accepted += operation.outcome == Outcome::ok ? 1 : 0;
  }
  return accepted >= 2 * min_reads;
}

bool are_reads_constant(std::span<const Operation> operations) {
  std::multiset<Value> results;
  for (const Operation& one : operations) {
    if (has_read_value(one)) results.insert(one.output);
  }
  return std::ssize(results) >= min_reads && *results.begin() == *results.rbegin();
}

// Whether deletes were acknowledged, but no key that had shown a value was ever read as missing.
bool ignores_deletes(std::span<const Operation> operations) {
  std::map<std::optional<Value>, Time> filled;
  int deletes = 0;
  for (const Operation& one : operations) {
    if (one.outcome != Outcome::ok) continue;
    if (one.f == "delete") ++deletes;
    if (has_read_value(one)) {
      filled.try_emplace(one.key, ended_at(one));
    } else if (one.f == "read" && filled.contains(one.key) &&
               filled.at(one.key) < one.invoke_time) {
      return false;
    }
  }
  return deletes >= min_reads;
}

// Whether several requests were accepted twice, and the last list shows each of them twice.
bool repeats_every_copy(std::span<const Operation> operations) {
  constexpr int min_copies = 3;
  const auto last = std::find_if(operations.rbegin(), operations.rend(), [](const Operation& one) {
    return one.f == "read" && one.output.is_list();
  });
  if (last == operations.rend()) return false;
  const std::multiset<Value> rows(last->output.as_list().begin(), last->output.as_list().end());
  std::set<Value> accepted;
  int copies = 0;
  for (const Operation& add : operations) {
    if (add.f != "add" || add.outcome != Outcome::ok || add.completed_at > last->invoked_at ||
        accepted.insert(add.input).second) {
      continue;
    }
    if (rows.count(add.input) < 2) return false;
    ++copies;
  }
  return copies >= min_copies;
}

}  // namespace

bool shows_separate_nodes(std::span<const Operation> operations, std::string_view workload) {
  if (workload == "bank") return are_banks_separate(operations);
  if (workload == "lock" || workload == "fencing") return do_nodes_repeat_tokens(operations);
  if (workload == "unique_ids") return are_id_sequences_separate(operations);
  return workload == "counter" ? are_counters_separate(operations) : are_nodes_separate(operations);
}

std::string possible_template_mistake(const Report& report, const Verdict& verdict) {
  if (verdict.validity != Validity::invalid || report.record == nullptr ||
      report.record->simulation || !report.record->plan.has_own_system()) {
    return "";
  }
  const auto saw_no_write = [](const Verdict& one) {
    return one.checker == checks::activity && one.why.cause == UnknownCause::nothing_shown;
  };
  const bool is_about_reads = verdict.checker == "linearizable" || verdict.checker == "counter" ||
                              verdict.checker.starts_with("set") || verdict.checker == "deleted" ||
                              verdict.checker == "durability" || verdict.checker == "freshness" ||
                              verdict.checker.starts_with("causal");
  const bool shows_no_write = std::ranges::any_of(report.verdicts, saw_no_write);
  if (report.record->plan.workload == "queue" &&
      (is_about_reads || verdict.checker == "total-queue")) {
    if (shows_no_write) {
      return "No dequeue returned anything that was enqueued. Either the queue keeps nothing, or "
             "the client's enqueue and dequeue lead to different queues or fields.";
    }
    if (repeats_one_item(report.operations)) {
      return "The same value was dequeued again and again. Either the queue does not remove it "
             "atomically, or "
             "`client.dequeue` only peeks, or `client.answer` names another field.";
    }
    return !returns_many_unsent_items(report.operations)
               ? ""
               : "Many dequeued values never reached the queue. Check that `client.answer` names "
                 "the field that holds the value, and not an ID.";
  }
  if (is_about_reads && returns_only_keys(report.operations)) {
    return "Every read returned its own key. Check that `client.answer` names the field that holds "
           "the value, or that the value is the first column of the query.";
  }
  if (is_about_reads && (shows_no_write || reads_show_no_write(report.operations))) {
    return std::string(
               "No read returned any value that was written. Either the system keeps no writes, or "
               "the requests under [client] have a wrong field, path or query.") +
           (report.record->nodes.size() > 2 ? " If reads go to a replica, check its log." : "");
  }
  if ((is_about_reads && are_nodes_separate(report.operations)) ||
      (verdict.checker == "counter" && are_counters_separate(report.operations))) {
    return "No node ever returned what was written through another one. " +
           advice_on_separate("stores", *report.record);
  }
  if (const std::vector<std::string> nodes = nodes_that_only_fail(report);
      (is_about_reads || verdict.checker == "transfers") && !nodes.empty()) {
    return fmt::format(
        "Every update on {} failed even without faults. Unless only a leader accepts them, check "
        "the addresses and ports by which the nodes find each other.",
        listed(nodes));
  }
  if (const std::vector<std::string> nodes = nodes_that_stay_empty(report.operations);
      is_about_reads && !nodes.empty()) {
    return fmt::format(
        "No read from {} ever returned any data. Replication may never have started; check its "
        "addresses and credentials, and the nodes' logs.",
        listed(nodes));
  }
  if (is_about_reads && reads_default_values(report)) {
    return "Without any fault, updated keys were read as 0 or as empty text. Either the system "
           "loses values, or `client.write` or `client.cas` sends them in a field that it ignores.";
  }
  if (is_about_reads && does_cas_empty_keys(report.operations)) {
    return "After a compare-and-set, keys were read as empty and never with its value. Either the "
           "system loses that value, or `client.cas` sends {to} in a field that it ignores.";
  }
  if (verdict.checker == "deleted" && ignores_deletes(report.operations)) {
    return "No delete ever removed a value that had been read. Either the system ignores them, or "
           "`client.delete` has a wrong method or path.";
  }
  if (report.record->plan.workload == "bank" &&
      (is_about_reads || verdict.checker == "transfers") && are_reads_constant(report.operations)) {
    return "The balances never changed. Either the bank ignores transfers, or `client.transfer` "
           "or `client.read` has a wrong field, path or query.";
  }
  if (verdict.checker == "transfers" && are_banks_separate(report.operations)) {
    return "Each node ends with different balances. " + advice_on_separate("banks", *report.record);
  }
  if (verdict.checker == "linearizable" && accepts_every_cas(report.operations)) {
    return "No compare-and-set was ever declined. Either the system ignores the condition, "
           "`client.cas` sends it in a field or header that the system does not know, or refusals "
           "look like "
           "successes. Over HTTP, name the field that shows success in `client.cas_answer`.";
  }
  if (verdict.checker == "exactly-once" && repeats_every_copy(report.operations)) {
    return "A copy of an accepted request was not recognized, and neither was any other. Either "
           "the system does not look for copies, or it expects an idempotency key that the "
           "requests lack; `client.add_headers` can send one.";
  }
  const auto* const broken = std::get_if<BrokenProperties>(&verdict.evidence);
  if (verdict.checker == "counter" && broken != nullptr && !broken->findings.empty()) {
    const std::vector<FaultRecord>& faults = report.record->faults;
    const auto precedes_faults = [&](const Operation& operation) {
      return faults.empty() || ended_at(operation) < faults.front().started;
    };
    const std::vector<Operation>& cited = broken->findings.front().operations;
    const auto read = std::ranges::find(cited, "read", &Operation::f);
    const auto fall =
        read == cited.end() ? std::nullopt : find_counter_fall(report.operations, *read);
    const bool fell_early =
        fall && precedes_faults(*fall->first_wrong) && report.record->nodes.size() == 1;
    if (!fell_early && !std::ranges::all_of(cited, precedes_faults)) return "";
    return "No fault was needed. Either the system's count is wrong or stale, or the requests "
           "under [client] have a wrong field or query.";
  }
  if (verdict.checker == checks::invariants && is_query_broken_without_faults(*report.record)) {
    if (has_leftover_rows(*report.record)) {
      const RunPlan& plan = report.record->plan;
      const bool has_key = is_within_idle_time(plan) || plan.workload == "exactly_once" ||
                           plan.workload == "delivery";
      return fmt::format(
          "No fault was needed. Either these rows are stuck, or the query selects finished ones "
          "too. If the work takes longer, allow that with {}.",
          has_key ? "`workload.within_ms`" : "--settle");
    }
    return "No fault was needed. Either these rows are wrong, or the query selects correct ones "
           "too. If they only wait for background work, set `eventually = true`.";
  }
  if (verdict.checker == checks::invariants && has_leftover_rows(*report.record) &&
      std::ranges::count(report.verdicts, Validity::invalid, &Verdict::validity) == 1) {
    return "No other check found an anomaly. Either these rows are stuck, or the query also "
           "selects finished ones; a run with --faults none shows whether a fault is needed.";
  }
  if (report.record->plan.workload == "lock" && has_only_one_token(report.operations)) {
    return "Every acquire got the same token. Either the tokens do not increase, or "
           "`client.acquire_answer` names another field.";
  }
  if ((report.record->plan.workload == "lock" || verdict.checker == "fencing") &&
      do_nodes_repeat_tokens(report.operations)) {
    return "Different nodes keep granting the same tokens. " +
           advice_on_separate("lock servers", *report.record);
  }
  if (report.record->plan.workload == "lock" && verdict.checker == "linearizable" &&
      ignores_owners(report)) {
    return "No fault was needed. Either the lock does not keep its owners apart, or the requests "
           "send the owner in a field that the server ignores.";
  }
  const auto is_declined_write = [](const Operation& one) {
    return one.f == "write" && one.outcome != Outcome::ok &&
           !transport_failure_of(one.error.value_or("")) &&
           !is_unavailable_error(one.error.value_or(""));
  };
  if (verdict.checker == "fencing" && broken != nullptr && !broken->findings.empty() &&
      broken->findings.front().property == "late-holder" &&
      std::ranges::none_of(report.operations, is_declined_write)) {
    return "No write was ever declined. Either the server does not check tokens, or `client.write` "
           "sends the token in a field that it ignores.";
  }
  if (verdict.checker != "unique-ids") return "";
  if (are_id_sequences_separate(report.operations)) {
    return "Different nodes keep generating the same IDs. " +
           advice_on_separate("servers", *report.record);
  }
  std::set<Value> ids;
  for (const Operation& operation : report.operations) {
    if (operation.outcome == Outcome::ok) ids.insert(operation.output);
  }
  return ids.size() != 1 ? ""
                         : "Every response had the same ID. If the system is spoken to over HTTP, "
                           "check that `client.answer` names the field that holds it.";
}

}  // namespace faultrig
