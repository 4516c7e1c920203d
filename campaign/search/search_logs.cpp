#include "campaign/search/search_logs.hpp"

#include <algorithm>
#include <utility>

#include "checkers/strings.hpp"
#include "harness/crash/crash_scanner.hpp"

namespace faultrig {
namespace {

enum class ErrorLineRank { likely_bug, other, names_a_fault };

ErrorLineRank rank_of_error_line(const std::string& line) {
  const std::string text = strings::lower_case(line);
  if (suggests_programming_error(line) ||
      contains_any(text, {"internal error", "should not", "should never", "impossible"})) {
    return ErrorLineRank::likely_bug;
  }
  const bool names_a_fault =
      mentions_disk_error(line) ||
      contains_any(text, {"connect", "timeout", "timed out", "broken pipe", "unreachable"});
  return names_a_fault ? ErrorLineRank::names_a_fault : ErrorLineRank::other;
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

std::vector<SearchTraceback> TracebackTally::ranked(
    const std::filesystem::path& search_folder) const {
  std::vector<SearchTraceback> all;
  all.reserve(entries_.size());
  for (const auto& [identity, entry] : entries_) {
    all.push_back(entry.traceback);
    if (entry.example) all.back().folder = entry.example->folder.lexically_relative(search_folder);
  }
  std::ranges::stable_sort(all, {}, [](const SearchTraceback& traceback) {
    return std::pair(!traceback.is_programming_error, traceback.runs);
  });
  return all;
}

void TracebackTally::keep_examples(Runner& runner) const {
  for (const auto& [identity, entry] : entries_) {
    if (entry.example) runner.keep(*entry.example);
  }
}

void ErrorLineTally::add(const Trial& trial) {
  constexpr std::size_t max_entries = 200, max_examples = 10;  // likely bugs get as many again
  const RunRecord& record = trial.run.record;
  for (const auto& [signature, line] : record.error_lines) {
    if (record.faults.empty()) {
      routine_.insert(signature);
      entries_.erase(signature);
    }
    if (routine_.contains(signature)) continue;
    if (const auto known = entries_.find(signature); known != entries_.end()) {
      ++known->second.note.runs;
      continue;
    }
    const ErrorLineRank rank = rank_of_error_line(line);
    const std::size_t allowances = rank == ErrorLineRank::likely_bug ? 2 : 1;
    if (entries_.size() >= allowances * max_entries) continue;
    const auto examples = std::ranges::count_if(
        entries_, [](const auto& other) { return other.second.example.has_value(); });
    Entry& entry = entries_[signature];
    entry.note = {1, line, ""};
    if (rank != ErrorLineRank::names_a_fault &&
        std::cmp_less(examples, allowances * max_examples)) {
      entry.example = trial;
    }
  }
}

std::vector<SearchNote> ErrorLineTally::ranked(const std::filesystem::path& search_folder) const {
  std::multimap<std::pair<ErrorLineRank, std::uint64_t>, const Entry*> sorted;
  for (const auto& [signature, entry] : entries_) {
    sorted.emplace(std::pair(rank_of_error_line(entry.note.text), entry.note.runs), &entry);
  }
  std::vector<SearchNote> all;
  all.reserve(sorted.size());
  for (const auto& [rank, entry] : sorted) {
    all.push_back(entry->note);
    if (entry->example)
      all.back().folder = entry->example->folder.lexically_relative(search_folder);
  }
  return all;
}

void ErrorLineTally::keep_examples(Runner& runner) const {
  for (const auto& [signature, entry] : entries_) {
    if (entry.example) runner.keep(*entry.example);
  }
}

}  // namespace faultrig
