// How `faultrig check` handles a large file: it reads a compact history, chooses the check from a
// sample of its operations, and builds all operations only if there is something to explain.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "checkers/history/compact/compact_history.hpp"
#include "cli/check_case.hpp"

namespace faultrig {

// Reads a regular file by the fast path. Returns nullptr if the file needs a general reader, and
// turns the fast path off in `options` if it has failed on this file. Throws ReadingTooLong.
std::unique_ptr<CompactHistory> read_compact_file(const std::string& name, unsigned threads,
                                                  ReadOptions& options);

// Returns a small sample of a large history, from which the checker, notes and warnings can be
// chosen. Returns nullopt if the history is small, is not one of plain registers or transactions,
// or has too little activity in the sample.
std::optional<History> representative_sample(const CompactHistory& history);

// Checks a case that has a compact history. Unless the verdict is valid, it calls `expand`, which
// must give the case all its operations. Returns nothing if the usual checker has to decide.
std::optional<Verdict> judge_compact_case(const CheckCase& loaded, const CheckFlags& flags,
                                          const CheckBudget& budget,
                                          const std::function<void()>& expand);

}  // namespace faultrig
