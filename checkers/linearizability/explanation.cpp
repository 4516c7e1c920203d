#include "checkers/linearizability/explanation.hpp"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "checkers/linearizability/core.hpp"
#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/element_core.hpp"

namespace faultrig {
namespace {

// Failed mutations that wrote what some operation of the core saw and nobody else there wrote:
// a client was told "it never happened", and another saw it.
std::vector<const Operation*> failed_authors(AnyModel& model, const Subhistory& subhistory,
                                             const std::vector<Interval>& core) {
  std::vector<const Operation*> authors;
  for (const Interval& observer : core) {
    const auto seen = model.observed(observer.command);
    // An operation that began after the answer cannot have written it.
    const bool has_author = std::any_of(core.begin(), core.end(), [&](const Interval& other) {
      return !model.is_pure(other.command) && model.written(other.command) == seen &&
             other.invoked_at < observer.completed_at;
    });
    if (!seen || *seen == model.initial() || has_author) continue;
    const Operation* author = nullptr;
    for (const Operation* operation : subhistory.operations) {
      if (operation->outcome != Outcome::fail) continue;
      if (operation->invoked_at > observer.completed_at) break;
      try {
        const auto command = model.compile(*operation);
        if (!model.is_pure(command) && model.written(command) == seen) author = operation;
      } catch (const ModelMismatch&) {
        // What failed was never checked, so it may be something that the model does not know.
      }
    }
    if (author != nullptr && std::ranges::count(authors, author) == 0) authors.push_back(author);
  }
  return authors;
}

void show_core(AnyModel& model, const std::vector<Interval>& intervals,
               const Subhistory& subhistory, const ObjectResult& result, const SearchLimits& limits,
               NotLinearizable& evidence) {
  const Core core =
      CoreShrinker(model, intervals, limits).shrink(result.search.stuck_at, result.contradiction);
  std::vector<Interval> kept;
  for (std::uint32_t number : core.intervals) kept.push_back(intervals[number]);
  std::vector<const Operation*> shown = failed_authors(model, subhistory, kept);
  for (const Interval& interval : kept) shown.push_back(interval.operation);
  std::sort(shown.begin(), shown.end(),
            [](const Operation* a, const Operation* b) { return a->invoked_at < b->invoked_at; });
  for (const Operation* operation : shown) evidence.core.push_back(*operation);
  evidence.core_is_minimal = core.is_minimal;
}

// With an element that nobody inserted, those who tried and failed.
void show_elements(const Subhistory& subhistory, const ModelFactory& models,
                   const SearchLimits& limits, NotLinearizable& evidence) {
  std::vector<Operation> operations;
  for (const Operation* operation : subhistory.operations) {
    const bool is_look = operation->f == "read" || operation->f == "contains";
    const bool says_nothing =
        operation->outcome == Outcome::fail || (operation->outcome == Outcome::info && is_look);
    if (!says_nothing) operations.push_back(*operation);
  }
  ElementCore core = ElementCoreShrinker(std::move(operations), models, limits).shrink();
  std::set<Value> inserted;
  for (const Operation& operation : core.operations) {
    if (operation.f == "append" || operation.f == "add") inserted.insert(operation.input);
  }
  for (const Operation* operation : subhistory.operations) {
    const bool is_insert = operation->f == "append" || operation->f == "add";
    const bool matters = is_insert && operation->outcome == Outcome::fail &&
                         core.elements.contains(operation->input) &&
                         !inserted.contains(operation->input);
    if (matters) core.operations.push_back(*operation);
  }
  std::sort(core.operations.begin(), core.operations.end(),
            [](const Operation& a, const Operation& b) { return a.invoked_at < b.invoked_at; });
  evidence.core = std::move(core.operations);
  evidence.core_is_minimal = core.is_minimal;
  evidence.core_is_projected = core.is_projected;
  evidence.initial = core.initial;
}

// Certain operations that no other one, not placed, precedes.
std::vector<std::uint32_t> could_come_next(const std::vector<Interval>& intervals,
                                           const std::vector<bool>& placed) {
  std::int64_t deadline = Operation::never;
  for (std::size_t i = 0; i < intervals.size(); ++i) {
    if (!placed[i]) deadline = std::min(deadline, intervals[i].completed_at);
  }
  std::vector<std::uint32_t> candidates;
  for (std::uint32_t i = 0; i < intervals.size(); ++i) {
    const bool is_open = !placed[i] && intervals[i].is_certain();
    if (is_open && intervals[i].invoked_at <= deadline) candidates.push_back(i);
  }
  return candidates;
}

// What could come next after the prefix and fits, as long as there is such.
void extend(AnyModel& model, const std::vector<Interval>& intervals,
            std::vector<std::uint32_t>& prefix) {
  constexpr std::size_t most = 200;  // it costs O(n) each
  ModelState state = model.initial();
  std::vector<bool> placed(intervals.size(), false);
  for (std::uint32_t number : prefix) {
    placed[number] = true;
    if (auto after = model.step(state, intervals[number].command)) state = *after;
  }
  for (std::size_t added = 0; added < most; ++added) {
    const std::vector<std::uint32_t> candidates = could_come_next(intervals, placed);
    const auto fitting = std::find_if(candidates.begin(), candidates.end(), [&](auto number) {
      return model.step(state, intervals[number].command).has_value();
    });
    if (fitting == candidates.end()) return;
    state = *model.step(state, intervals[*fitting].command);
    placed[*fitting] = true;
    prefix.push_back(*fitting);
  }
}

// The state after the longest prefix, and what each operation that could come next would need.
void explain_prefix(AnyModel& model, const std::vector<Interval>& intervals,
                    const std::vector<std::uint32_t>& prefix, NotLinearizable& evidence) {
  ModelState state = model.initial();
  std::vector<bool> placed(intervals.size(), false);
  for (std::uint32_t number : prefix) {
    evidence.prefix.push_back(*intervals[number].operation);
    placed[number] = true;
    if (auto after = model.step(state, intervals[number].command)) state = *after;
  }
  evidence.state_after_prefix = model.describe(state);
  for (const std::uint32_t number : could_come_next(intervals, placed)) {
    const Interval& interval = intervals[number];
    std::string reason =
        model.step(state, interval.command)
            ? "it is legal here, but then the remaining operations cannot be ordered"
            : model.refusal(state, interval.command);
    evidence.refused.push_back({*interval.operation, std::move(reason)});
  }
}

}  // namespace

NotLinearizable explain_contradiction(const Subhistory& subhistory, const ObjectResult& result,
                                      const ModelFactory& models, const SearchLimits& limits) {
  NotLinearizable evidence;
  evidence.model = models.name;
  evidence.initial = models.initial;
  evidence.key = subhistory.key;
  evidence.operations = static_cast<std::int64_t>(subhistory.operations.size());
  const std::unique_ptr<AnyModel> model = models.fresh();
  const std::vector<Interval> intervals = intervals_of(*model, subhistory.operations);
  if (is_read_whole(*model)) {
    show_elements(subhistory, models, limits, evidence);
  } else {
    show_core(*model, intervals, subhistory, result, limits, evidence);
  }
  // A procedure that does not search knows of no longest prefix. It is there to be looked at, so
  // what a short search finds is good enough.
  const std::uint64_t prefix_steps = 200'000 + 64 * intervals.size();
  std::vector<std::uint32_t> prefix =
      result.search.order.empty()
          ? search_order(*model, intervals, limits.after(0, prefix_steps)).order
          : result.search.order;
  extend(*model, intervals, prefix);
  explain_prefix(*model, intervals, prefix, evidence);
  return evidence;
}

}  // namespace faultrig
