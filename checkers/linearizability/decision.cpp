#include "checkers/linearizability/decision.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "checkers/linearizability/fast/collection_operation.hpp"
#include "checkers/linearizability/fast/procedures.hpp"
#include "checkers/linearizability/few_elements.hpp"
#include "checkers/linearizability/growing_register.hpp"
#include "checkers/linearizability/object_parts.hpp"
#include "checkers/linearizability/queue_by_dequeues.hpp"
#include "checkers/linearizability/register/register_search.hpp"
#include "checkers/linearizability/register/zones.hpp"
#include "checkers/linearizability/search.hpp"
#include "checkers/linearizability/search_in_turns.hpp"
#include "checkers/linearizability/search_result.hpp"
#include "checkers/linearizability/stack_search.hpp"

namespace faultrig {
namespace {

using NamedVerdict = std::pair<FastVerdict, std::string>;  // with the algorithm's name

// If the linearization needs removals with unknown outcomes, the verdict omits it, since the model
// may have them take other values.
FastVerdict verdict_on_bag(const std::vector<CollectionOperation>& operations) {
  FastVerdict verdict = decide_bag(operations);
  if (verdict.is_applicable || !unknown_removals_explain_bag(operations)) return verdict;
  return linearizable_as({});
}

NamedVerdict run_fast_procedure(CollectionKind kind,
                                const std::vector<CollectionOperation>& operations,
                                bool has_whole_reads) {
  switch (kind) {
    case CollectionKind::fifo_queue:
      return {decide_fifo_queue(operations), "overtaking pairs of distinct values"};
    case CollectionKind::stack:
      return {decide_stack(operations), "peeling of distinct values"};
    case CollectionKind::unordered_queue:
      return {verdict_on_bag(operations), "lives of distinct values"};
    case CollectionKind::list:
      return {decide_list(operations), "prefixes of distinct values"};
    case CollectionKind::set:
      if (has_whole_reads) {
        return {decide_set_reads(operations), "chain of reads of distinct values"};
      }
      return {decide_set(operations), "lives of distinct values"};
    case CollectionKind::none:
      break;
  }
  return {};
}

// Decides a collection that starts empty with a polynomial algorithm of fast/. Returns nullopt if
// the model has none, or if it does not apply to this history, as when values repeat.
std::optional<NamedVerdict> decide_fast(const AnyModel& model,
                                        std::span<const Interval> intervals) {
  if (model.collection() == CollectionKind::none || !model.starts_empty()) return std::nullopt;
  std::vector<CollectionOperation> operations;
  operations.reserve(intervals.size());
  bool has_whole_reads = false;
  for (const Interval& interval : intervals) {
    CollectionOperation operation = model.as_collection(interval.command);
    operation.invoked_at = interval.invoked_at;
    operation.completed_at = interval.completed_at;
    has_whole_reads = has_whole_reads || operation.action == CollectionAction::read_all;
    operations.push_back(operation);
  }
  NamedVerdict named = run_fast_procedure(model.collection(), operations, has_whole_reads);
  if (!named.first.is_applicable) return std::nullopt;
  // With reads of the whole collection, the contradiction holds only for some of the elements that
  // they show. A core consists of unmodified operations, so it cannot start from that.
  if (has_whole_reads) named.first.contradiction.clear();
  return named;
}

}  // namespace

std::optional<RegisterOperation> as_register_operation(const AnyModel& model,
                                                       const Interval& interval) {
  RegisterOperation operation;
  const auto observed = model.observed(interval.command);
  const auto written = model.written(interval.command);
  if (model.is_blind(interval.command) && written) {
    operation.kind = RegisterOperation::Kind::write;
  } else if (observed) {
    operation.kind = model.is_pure(interval.command) ? RegisterOperation::Kind::read
                                                     : RegisterOperation::Kind::cas;
    if (!model.is_pure(interval.command) && !written) return std::nullopt;
  } else if (const auto excluded = model.excluded(interval.command)) {
    operation.kind = RegisterOperation::Kind::mismatch;
    operation.expected = *excluded;
  } else {
    return std::nullopt;
  }
  if (observed) operation.expected = *observed;
  if (operation.kind != RegisterOperation::Kind::read) operation.desired = written.value_or(0);
  operation.invoked_at = interval.invoked_at;
  operation.completed_at = interval.completed_at;
  return operation;
}

std::optional<std::vector<RegisterOperation>> as_register(const AnyModel& model,
                                                          std::span<const Interval> intervals) {
  if (!model.remembers_only_last_write()) return std::nullopt;
  std::vector<RegisterOperation> operations;
  operations.reserve(intervals.size());
  for (const Interval& interval : intervals) {
    const auto operation = as_register_operation(model, interval);
    if (!operation) return std::nullopt;
    operations.push_back(*operation);
  }
  return operations;
}

std::optional<Decision> decide_register(std::span<const RegisterOperation> operations,
                                        ModelState initial, const SearchLimits& limits,
                                        Wanted wanted) {
  if (auto zones = order_by_zones(operations, initial)) {
    return Decision{std::move(zones->result), "zones of distinct values",
                    std::move(zones->contradiction)};
  }
  if (auto found = search_register(operations, initial, limits, nullptr, wanted)) {
    return Decision{std::move(found->result), std::string(found->procedure), {}};
  }
  return std::nullopt;
}

Decision decide(AnyModel& model, std::span<const Interval> intervals, const SearchLimits& limits) {
  if (const auto operations = as_register(model, intervals)) {
    if (auto decision = decide_register(*operations, model.initial(), limits)) {
      return *std::move(decision);
    }
  }
  if (auto stale = stale_read_of_growing_register(model, intervals, limits))
    return *std::move(stale);
  if (auto growing = decide_growing_register(model, intervals, limits.after(limits.steps / 2))) {
    return *growing;
  }
  if (auto fast = decide_fast(model, intervals)) {
    SearchResult result;
    result.steps = intervals.size();
    result.bytes = intervals.size() * 4 * sizeof(CollectionOperation);
    result.end = fast->first.is_linearizable ? SearchEnd::linearizable : SearchEnd::impossible;
    result.order = std::move(fast->first.order);
    if (!fast->first.is_linearizable) {
      result.order.clear();
      std::int64_t last_completion = -1;
      for (const std::uint32_t number : fast->first.contradiction) {
        if (intervals[number].is_certain())
          last_completion = std::max(last_completion, intervals[number].completed_at);
      }
      if (last_completion >= 0) result.stuck_at = last_completion;
    }
    return {std::move(result), std::move(fast->second), std::move(fast->first.contradiction)};
  }
  if (auto parts = decide_by_parts(model, intervals, limits)) return *parts;
  if (auto few = contradiction_of_few_elements(model, intervals, limits)) return *few;
  if (auto queue = decide_queue_by_dequeues(model, intervals, limits)) return *queue;
  if (model.collection() == CollectionKind::stack) return decide_stack(model, intervals, limits);
  return search_in_turns(model, intervals, limits);
}

SearchResult search_order(AnyModel& model, std::span<const Interval> intervals,
                          const SearchLimits& limits) {
  if (const auto operations = as_register(model, intervals)) {
    auto found = search_register(*operations, model.initial(), limits);
    if (found) return std::move(found->result);
  }
  if (auto growing = decide_growing_register(model, intervals, limits.after(limits.steps / 2))) {
    const bool has_order =
        growing->result.end != SearchEnd::linearizable || !growing->result.order.empty();
    if (has_order) return std::move(growing->result);
  }
  return Search(model, intervals, limits).run();
}

}  // namespace faultrig
