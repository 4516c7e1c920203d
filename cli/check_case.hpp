// A history that `faultrig check` was given, and what it is checked against: read from a file, from
// standard input, from a run folder or from one of another tool.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/checker.hpp"
#include "checkers/history/any_history.hpp"
#include "checkers/history/compact/compact_history.hpp"
#include "checkers/invariants/catalog.hpp"
#include "checkers/promises.hpp"
#include "checkers/transactions/assumptions.hpp"
#include "checkers/transactions/isolation.hpp"
#include "cli/commands.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

inline constexpr const char* standard_input = "standard input";  // what `-` is called

struct CheckCase {
  std::string source;
  AnyHistory read;
  // The history of a large file (compact_case.hpp). While it is set, `read` has only a sample.
  std::unique_ptr<CompactHistory> compact;
  std::chrono::nanoseconds reading_took{};  // of what --check-limit grants
  std::string model;
  bool is_model_found = false;  // by the operations: nobody named it, and it is not the usual one
  Value initial;
  bool is_initial_known = true;                       // a flag, the file or a run gives it
  std::vector<std::unique_ptr<Checker>> of_workload;  // of a run folder; empty: none are known
  std::string consistency;                            // a name of checkers/promises.hpp
  std::optional<IsolationLevel> isolation;            // transactions are held against it instead
  Assumptions assumptions;                            // of their registers
  std::string checker;  // of single properties; empty: consistency of the model
  Promise promise = Promise::customary;
  std::string implied_flags;         // that the test or its operations chose: "--checker echo"
  std::optional<RunRecord> record;   // what is known of faults
  std::optional<Verdict> of_logs;    // of nodes: then nobody asks for the history
  std::filesystem::path run_folder;  // whose verdicts count too; empty: only the history is checked
};

// A file of registers that is too large to be loaded with ease, checked without that
// (checkers/linearizability/long_registers.hpp).
struct LongCase {
  std::size_t operations = 0;
  Verdict verdict;
};
// Nothing where the file is no such one, or the flags ask for more than a verdict. Requires
// flags that were not refused. Throws ReadingTooLong.
std::optional<LongCase> judge_long_case(const std::string& name, const CheckFlags& flags,
                                        const CheckBudget& budget);

// Throws UsageError for flags that no file could satisfy.
void refuse_check_flags(const CheckFlags& flags);

// All histories of a file, mostly one. A drawing names its own model and initial value, some logs
// their model; a flag goes before. Throws HistoryError, HistoryTooLarge, std::bad_alloc beyond what
// --check-limit allows, UsageError, EnvironmentError.
std::vector<CheckCase> load_cases(const std::string& name, const CheckFlags& flags);
// Replaces the compact history of a case, and its sample, by all operations. Throws the same.
void expand_case(CheckCase& loaded, const CheckFlags& flags);
// The logs of nodes, checked against --rules.
CheckCase load_log_case(const CheckFlags& flags);
// All files as one history.
CheckCase load_merged_case(const std::vector<std::string>& names, const CheckFlags& flags);

}  // namespace faultrig
