#include "campaign/tracebacks.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

namespace faultrig {
namespace {

// This only decides the order of a list, so it may include errors that are sometimes deliberate.
bool suggests_programming_error(std::string_view message) {
  constexpr std::string_view signs[] = {
      // Several languages
      "ssertion", "Check failed", "Sanitizer", "out of bounds", "out of range", "out_of_range",
      "logic_error", "runtime error", "on a `None` value", "with overflow", "SIGSEGV", "SIGABRT",
      // The JVM
      "NullPointer", "OutOfBounds", "ClassCast", "ConcurrentModification", "NoSuchElement",
      "ArithmeticException", "StackOverflow",
      // Python, Ruby and JavaScript
      "TypeError", "KeyError", "IndexError", "AttributeError", "NameError", "UnboundLocalError",
      "ZeroDivisionError", "RecursionError", "NoMethodError", "ReferenceError", "RangeError",
      // Erlang
      "badmatch", "badarg", "badarith", "function_clause", "case_clause"};
  return std::ranges::any_of(
      signs, [&](std::string_view sign) { return message.find(sign) != message.npos; });
}

}  // namespace

void TracebackTally::add(const Trial& trial) {
  // Programming errors have their own allowance, so that other tracebacks cannot crowd them out.
  constexpr std::ptrdiff_t max_examples = 20;
  for (const Crash& logged : trial.run.record.tracebacks.distinct) {
    const auto [at, is_new] = entries_.try_emplace(logged.identity);
    Entry& entry = at->second;
    ++entry.traceback.runs;
    if (!is_new) continue;
    const bool is_error = suggests_programming_error(logged.message);
    entry.traceback = {1, logged.message, logged.stack, logged.node, is_error, ""};
    const auto examples = std::ranges::count_if(entries_, [&](const auto& other) {
      return other.second.example && other.second.traceback.is_programming_error == is_error;
    });
    if (examples < max_examples) entry.example = trial;
  }
}

std::vector<HuntTraceback> TracebackTally::ranked(
    const std::filesystem::path& search_folder) const {
  std::vector<HuntTraceback> all;
  all.reserve(entries_.size());
  for (const auto& [identity, entry] : entries_) {
    all.push_back(entry.traceback);
    if (entry.example) all.back().folder = entry.example->folder.lexically_relative(search_folder);
  }
  std::ranges::stable_sort(all, {}, [](const HuntTraceback& traceback) {
    return std::pair(!traceback.is_programming_error, traceback.runs);
  });
  return all;
}

void TracebackTally::keep_examples(Runner& runner) const {
  for (const auto& [identity, entry] : entries_) {
    if (entry.example) runner.keep(*entry.example);
  }
}

}  // namespace faultrig
