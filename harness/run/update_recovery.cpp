#include "harness/run/update_recovery.hpp"

#include <algorithm>
#include <iterator>
#include <string>

#include "checkers/strings.hpp"
#include "harness/run/run_record.hpp"
#include "harness/run/service.hpp"

namespace faultrig {
namespace {

constexpr int too_many_requests = 429;

// A quota or a store that is full stays so for longer than any run, and no fault is to blame. A
// rate limit, which has status 429, should let some request through.
bool is_out_of_capacity(const Event& event) {
  const std::string error = strings::lower_case(event.error.value_or(""));
  if (http_status_in(error) == too_many_requests) return false;
  // An internal queue empties by itself, and a service for quotas may merely be out of reach.
  if (event.f != "enqueue" &&
      strings::contains_any(error, {"queue is full", "buffer is full", "channel is full"}))
    return false;
  if (strings::contains_any(error, {"quota service", "quota server"})) return false;
  // Whatever else is full, such as a pool or a bulkhead, may have leaked its capacity.
  const bool names_store =
      event.f == "enqueue" ||
      strings::contains_any(error, {"stor", "disk", "database", "table", "cache", "list", "memory",
                                    "volume", "bucket", "collection", "set is", "log is"});
  return strings::contains_any(error, {": status 507", "space exceeded", "maxmemory"}) ||
         reports_exhausted_quota(error) ||
         (strings::contains(error, "is full") && names_store && !mentions_leakable_resource(error));
}

// Unlike a conflict or a lack of funds, such a rejection has nothing to do with the update.
bool refuses_every_update(const Event& event) {
  const std::string error = event.error.value_or("");
  constexpr int statuses[] = {400, 401, 403, 404, 405, 423, too_many_requests};
  return is_unavailable_error(error) || std::ranges::count(statuses, http_status_in(error)) > 0;
}

}  // namespace

bool inserts_new_item(std::string_view f) {
  return f == "add" || f == "enqueue" || f == "generate";
}

bool mentions_leakable_resource(std::string_view error) {
  return strings::contains_any(error, {"pool", "connection", "thread", "clients", "open files",
                                       "descriptor", "recursion", "call stack"});
}

bool ConfirmedRepeats::contains_next(const Operation& operation) {
  if (!has_repeats_ || operation.f != "add") return false;
  const bool is_ok = operation.outcome == Outcome::ok;
  const bool is_repeat = known_.contains(operation.input);
  if (is_ok || operation.invoke_time < healed_) known_.insert(operation.input);
  return is_ok && is_repeat;
}

void FlappingReads::note(bool is_server_error) {
  if (is_server_error && streak_ > 0) ++relapses_;
  streak_ = is_server_error ? 0 : std::min(streak_ + 1, min_steady_updates);
  if (streak_ == min_steady_updates) relapses_ = 0;
}

void UpdateRecovery::see(const Event& event, Period period, const ClientCodec& codec) {
  if (event.type == EventType::invoke) {
    const Invocation invocation{0, event.process, event.f, event.key, event.value, event.node};
    if (!codec.is_idempotent(invocation)) updating_[event.process] = event.value;
    if (period != Period::after_healing && has_repeats_ && event.f == "add")
      last_before_healing_ = std::max(last_before_healing_, event.value);
    return;
  }
  const auto update = updating_.extract(event.process);
  if (update.empty()) return note_read(event, period);
  if (has_repeats_ && period == Period::after_healing) {
    const Value& element = update.mapped();
    if (element <= last_before_healing_ || accepted_after_healing_.contains(element)) return;
    if (event.type == EventType::ok) accepted_after_healing_.insert(element);
  }
  note_kind_on_node(event, period);
  const bool is_server_error = http_status_in(event.error.value_or("")) / 100 == 5;
  if (is_server_error && period == Period::before_faults && ever_served_.contains(event.node)) {
    erred_before_faults_.insert(event.node);
  } else if (is_server_error && period != Period::before_faults && !is_out_of_capacity(event)) {
    updates_since_error_[event.node] = 0;
  } else if (updates_since_error_.contains(event.node) &&
             (period == Period::after_healing || !transport_failure_of(event.error.value_or("")))) {
    ++updates_since_error_[event.node];
  }
  const bool is_declined_write =
      event.f == "write" && event.type != EventType::ok && shows_service(event);
  if (period == Period::before_faults && is_declined_write) declines_writes_ = true;
  if (period == Period::after_healing) {
    // A plain write has no condition that could fail. A repeated add may be declined, but the load
    // also has new ones. Any transaction may abort, but not all of them.
    const bool must_succeed = inserts_new_item(event.f) || event.f == "send" || event.f == "txn";
    const bool is_refused = refuses_every_update(event) ||
                            (must_succeed && event.type != EventType::ok) ||
                            (is_declined_write && !declines_writes_);
    if ((shows_service(event) && !is_refused) || is_out_of_capacity(event)) {
      served_after_healing_.insert(event.node);
      awaited_kinds_.erase(event.f);
    }
  } else if (event.type == EventType::ok) {
    ever_served_.insert(event.node);
    if (period != Period::before_faults) return;
    served_before_faults_.insert(event.node);
    refused_before_faults_.erase(event.node);
    awaited_kinds_.insert(event.f);
  } else if (period == Period::before_faults && !transport_failure_of(event.error.value_or("")) &&
             (!shows_service(event) || is_unavailable_error(event.error.value_or("")))) {
    served_before_faults_.erase(event.node);  // it may have served only while it was the leader
    refused_before_faults_.insert(event.node);
  }
}

void UpdateRecovery::note_read(const Event& event, Period period) {
  const bool is_server_error = http_status_in(event.error.value_or("")) / 100 == 5;
  if (!is_server_error && event.type != EventType::ok) return;
  FlappingReads& reads = reads_[event.node];
  reads.note(is_server_error);
  if (period == Period::before_faults && reads.relapses() > 0)
    flapped_before_faults_.insert(event.node);
  if (period == Period::after_healing && is_server_error) failed_reads_.insert(event.node);
  if (period == Period::after_healing && !is_server_error) served_reads_.insert(event.node);
}

void UpdateRecovery::note_kind_on_node(const Event& event, Period period) {
  NodesOfKind& nodes = kinds_[event.f];
  const bool is_served = shows_service(event) || is_out_of_capacity(event);
  if (period != Period::before_faults) {
    if (is_served) {
      nodes.failing.erase(event.node);
    } else if (nodes.served_before_faults.size() > 1 &&
               nodes.served_before_faults.contains(event.node)) {
      nodes.failing.insert(event.node);
    }
  } else if (is_served && !refuses_every_update(event)) {
    nodes.served_before_faults.insert(event.node);
  } else {
    nodes.served_before_faults.erase(event.node);
  }
}

std::vector<NodeName> UpdateRecovery::unsteady() const {
  std::vector<NodeName> nodes;
  for (const auto& [node, updates] : updates_since_error_) {
    if (updates < min_steady_updates && served_after_healing_.contains(node) &&
        !erred_before_faults_.contains(node)) {
      nodes.push_back(node);
    }
  }
  for (const auto& [node, reads] : reads_) {
    if (reads.is_flapping() && served_after_healing_.contains(node) &&
        !flapped_before_faults_.contains(node) && std::ranges::count(nodes, node) == 0) {
      nodes.push_back(node);
    }
  }
  return nodes;
}

std::vector<NodeName> UpdateRecovery::with_unsteady_reads() const {
  std::vector<NodeName> nodes;
  std::ranges::copy_if(failed_reads_, std::back_inserter(nodes), [&](const NodeName& node) {
    return served_reads_.contains(node) && !reads_.at(node).is_steady() &&
           !flapped_before_faults_.contains(node);
  });
  return nodes;
}

bool UpdateRecovery::have_all_served() const {
  return served_before_faults_.size() > 1 && refused_before_faults_.empty();
}

std::vector<NodeName> UpdateRecovery::awaited() const {
  if (served_after_healing_.empty()) return {ever_served_.begin(), ever_served_.end()};
  std::vector<NodeName> nodes;
  if (served_before_faults_.size() > 1) {
    std::ranges::copy_if(served_before_faults_, std::back_inserter(nodes), [&](const auto& node) {
      const auto fails = [&](const auto& kind) { return kind.second.failing.contains(node); };
      return !served_after_healing_.contains(node) || std::ranges::any_of(kinds_, fails);
    });
  }
  if (nodes.empty() && !awaited_kinds_.empty()) {
    return {served_after_healing_.begin(), served_after_healing_.end()};
  }
  return nodes;
}

}  // namespace faultrig
