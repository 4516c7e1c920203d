// Has the values of operations fetched from memory some operations before they are read. They are
// trees that lie all over the memory, and whoever meets them one by one waits most of the time.
#pragma once

#include <cstddef>
#include <span>

#include "checkers/history/operation.hpp"

namespace faultrig {

class ValuesAhead {
 public:
  // The operations are transactions: lists of lists.
  explicit ValuesAhead(std::span<const Operation> operations) : operations_(operations) {}

  // Before each operation is read, in their order: one level of its tree after the other, so that
  // what leads to a level is there when its turn comes.
  void come_to(std::size_t number) const {
    if (const Operation* far = at(number + 6 * distance)) {
      fetch(&far->input);
      fetch(&far->output);
    }
    for_lists(number + 5 * distance, [](const Value::List& list) { fetch(&list); });
    for_lists(number + 4 * distance, [](const Value::List& list) { fetch_items(list); });
    for_accesses(number + 3 * distance, [](const Value::List& access) { fetch(&access); });
    for_accesses(number + 2 * distance, [](const Value::List& access) { fetch_items(access); });
    for_accesses(number + distance, [](const Value::List& access) {
      if (!access.empty() && access.back().is_list()) fetch(&access.back().as_list());
    });
  }

 private:
  static constexpr std::size_t distance = 3;
  static constexpr std::size_t line = 64;
  static constexpr std::size_t most_lines = 4;

  static void fetch(const void* place) { __builtin_prefetch(place); }
  static void fetch_items(const Value::List& list) {
    const char* const begin = reinterpret_cast<const char*>(list.data());
    const std::size_t bytes = list.size() * sizeof(Value);
    for (std::size_t at = 0; at < bytes && at < most_lines * line; at += line) fetch(begin + at);
  }

  const Operation* at(std::size_t number) const {
    return number < operations_.size() ? &operations_[number] : nullptr;
  }

  template <typename Visit>
  void for_lists(std::size_t number, const Visit& visit) const {
    const Operation* const operation = at(number);
    if (operation == nullptr) return;
    if (operation->input.is_list()) visit(operation->input.as_list());
    if (operation->output.is_list()) visit(operation->output.as_list());
  }
  template <typename Visit>
  void for_accesses(std::size_t number, const Visit& visit) const {
    for_lists(number, [&](const Value::List& list) {
      for (const Value& access : list) {
        if (access.is_list()) visit(access.as_list());
      }
    });
  }

  std::span<const Operation> operations_;
};

}  // namespace faultrig
