// Shrinks a violation in a list or set that is read as a whole to a few elements and a few reads.
//
// The elements are independent. If we drop every operation on one element, and remove it from the
// result of every read, a linearizable history stays linearizable: just remove the element from
// each state of the linearization. So if a projection to some elements is not linearizable, neither
// is the history, and the projection is far easier to read than lists of a thousand elements.
//
// This is delta debugging (core.hpp), first over the elements and then over the reads. Cost: O(n)
// for each attempt, and O(log n) attempts if few elements matter.
#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <set>
#include <span>
#include <utility>
#include <vector>

#include "checkers/linearizability/any_model.hpp"
#include "checkers/linearizability/decision.hpp"
#include "checkers/linearizability/search_result.hpp"

namespace faultrig {

// Returns whether the model's reads show all elements at once.
inline bool is_read_whole(const AnyModel& model) {
  return model.collection() == CollectionKind::list || model.collection() == CollectionKind::set;
}

// A counterexample that is projected to the elements in `elements`.
struct ElementCore {
  std::vector<Operation> operations;  // in order of invocation; reads show the elements kept
  Value initial;                      // the initial value, with only those elements
  std::set<Value> elements;
  bool is_projected = false;  // whether any element was dropped
  bool is_minimal = true;     // false when the budget ended first
};

// Returns the list with only the items that are in `kept`. Any other value is returned unchanged.
inline Value projected(const Value& items, const ValueTable& kept) {
  if (!items.is_list()) return items;
  Value::List left;
  for (const Value& item : items.as_list()) {
    if (kept.holds(item)) left.push_back(item);
  }
  return Value(std::move(left));
}

class ElementCoreShrinker {
 public:
  ElementCoreShrinker(std::vector<Operation> operations, const ModelFactory& models,
                      SearchLimits limits)
      : operations_(std::move(operations)), models_(models), limits_(std::move(limits)) {}

  // Returns the core. The operations must not be linearizable. Failed ones are ignored.
  ElementCore shrink() {
    ValueTable all;
    const auto note = [&](const Value& items) {
      if (!items.is_list()) return;
      for (const Value& item : items.as_list()) all.number_of(item);
    };
    note(models_.initial);
    for (const Operation& operation : operations_) {
      if (operation.f == "read") {
        note(operation.output);
      } else {
        all.number_of(operation.input);
      }
    }
    std::vector<Value> elements;
    for (ModelState number = 0; number < all.size(); ++number) {
      elements.push_back(all.value_of(number));
    }
    std::sort(elements.begin(), elements.end());
    ElementCore core;
    core.initial = models_.initial;
    minimize(elements, [&](const std::vector<Value>& some) {
      ValueTable kept;
      for (const Value& element : some) kept.number_of(element);
      std::vector<Operation> left = project(operations_, kept);
      Value initial = projected(core.initial, kept);
      if (!fails(left, initial)) return false;
      // All further attempts are subsets of this one.
      operations_ = std::move(left);
      core.initial = std::move(initial);
      return true;
    });
    core.elements = {elements.begin(), elements.end()};
    core.is_projected = elements.size() < all.size();
    core.operations = std::move(operations_);
    drop_reads(core);
    core.is_minimal = is_minimal_;
    return core;
  }

 private:
  // Removes chunks, from large ones to single items, until none can go or the budget is spent.
  template <typename Item, typename Test>
  void minimize(std::vector<Item>& items, Test still_fails) {
    for (bool changed = true; changed;) {
      changed = false;
      for (std::size_t chunk = (items.size() + 1) / 2; chunk > 0; chunk /= 2) {
        for (std::size_t at = 0; at < items.size();) {
          if (is_over()) return;
          std::vector<Item> rest = items;
          const auto begin = rest.begin() + static_cast<std::ptrdiff_t>(at);
          rest.erase(begin,
                     begin + static_cast<std::ptrdiff_t>(std::min(chunk, items.size() - at)));
          if (still_fails(rest)) {
            items = std::move(rest);
            changed = true;
          } else {
            at += chunk;
          }
        }
      }
    }
  }

  // Returns the operations on the elements in `kept`, and all reads with the other elements removed
  // from their results. The work counts against the step budget.
  std::vector<Operation> project(const std::vector<Operation>& operations, const ValueTable& kept) {
    constexpr std::size_t elements_a_step = 4;
    std::vector<Operation> left;
    for (const Operation& operation : operations) {
      if (operation.f != "read" && !kept.holds(operation.input)) continue;
      left.push_back(operation);
      if (operation.f != "read") continue;
      left.back().output = projected(operation.output, kept);
      if (operation.output.is_list()) steps_ += operation.output.as_list().size() / elements_a_step;
    }
    return left;
  }

  // Returns whether the budget is spent. Callers still have candidates to try, so the core is then
  // marked as not minimal.
  bool is_over() {
    const bool is_over = steps_ >= limits_.steps || limits_.stop.stop_requested();
    is_minimal_ = is_minimal_ && !is_over;
    return is_over;
  }

  // Removes the reads and `contains` operations that the violation does not need.
  void drop_reads(ElementCore& core) {
    std::vector<std::size_t> looks;
    for (std::size_t i = 0; i < core.operations.size(); ++i) {
      if (core.operations[i].f == "read" || core.operations[i].f == "contains") looks.push_back(i);
    }
    const auto with = [&, all = core.operations](const std::vector<std::size_t>& kept) {
      std::vector<Operation> rest;
      for (std::size_t i = 0; i < all.size(); ++i) {
        const bool is_look = std::binary_search(looks.begin(), looks.end(), i);
        if (!is_look || std::binary_search(kept.begin(), kept.end(), i)) rest.push_back(all[i]);
      }
      return rest;
    };
    std::vector<std::size_t> kept = looks;
    minimize(kept, [&](const auto& some) { return fails(with(some), core.initial); });
    core.operations = with(kept);
  }

  // Returns whether the operations are proved not linearizable; false if the budget runs out.
  bool fails(const std::vector<Operation>& operations, const Value& initial) {
    const std::unique_ptr<AnyModel> model = models_.make(models_.name, initial);
    std::vector<const Operation*> pointers;
    for (const Operation& operation : operations) pointers.push_back(&operation);
    const auto intervals = intervals_of(*model, std::span<const Operation* const>(pointers));
    const Decision decision = decide(*model, intervals, limits_.after(steps_, max_steps_));
    const SearchResult& result = decision.result;
    steps_ += decision.cost() + operations.size();
    is_minimal_ = is_minimal_ && is_decision(result.end);
    if (result.end != SearchEnd::impossible) return false;
    // A subset that takes far longer to decide than this one is unlikely to show the violation.
    max_steps_ = std::max(min_steps, 8 * result.steps);
    return true;
  }

  static constexpr std::uint64_t min_steps = 20'000;

  std::vector<Operation> operations_;
  const ModelFactory& models_;
  SearchLimits limits_;
  std::uint64_t max_steps_ = ~std::uint64_t{0};  // the step limit for one candidate
  std::uint64_t steps_ = 0;
  bool is_minimal_ = true;
};

}  // namespace faultrig
