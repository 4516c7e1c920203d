// Loads the input of `faultrig check` from a file, from standard input, or from a run folder of
// faultrig or another tool.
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

inline constexpr const char* standard_input = "standard input";  // the name of `-` in messages

// One history, and the model or checker to check it against.
struct CheckCase {
  std::string source;  // where it came from, for messages
  AnyHistory read;
  // The history of a large file (compact_case.hpp). While it is set, `read` has only a sample.
  std::unique_ptr<CompactHistory> compact;
  std::chrono::nanoseconds reading_took{};  // counts against --check-limit
  std::string model;
  bool is_model_found = false;  // the model was inferred from the operations and is not the default
  Value initial;                // the model's initial value
  bool is_initial_known = true;  // a flag, the file or a run gives it
  // the checkers of a stored run's workload; may be empty
  std::vector<std::unique_ptr<Checker>> of_workload;
  std::string consistency;                  // a name of checkers/promises.hpp
  std::optional<IsolationLevel> isolation;  // if set, transactions are checked against this instead
  Assumptions assumptions;                  // what may be assumed about the transactions' registers
  std::string checker;  // a checker of specific properties; empty: check the model's consistency
  Promise promise = Promise::customary;
  std::string implied_flags;  // flags inferred from the test or its operations: "--checker echo"
  std::optional<RunRecord> record;  // what is known about the run's faults
  // the verdict on the nodes' logs; if set, the history is not checked
  std::optional<Verdict> of_logs;
  std::filesystem::path run_folder;  // a run whose other verdicts count too; may be empty
};

// The result for a large register history that was checked without loading it into memory
// (checkers/linearizability/long_registers.hpp).
struct LongCase {
  std::size_t operations = 0;
  Verdict verdict;
};
// Checks a very large register history for linearizability without loading the whole file. Returns
// nullopt if the usual loader is needed, as for a small file, another kind of history or flags that
// ask for more than a verdict. The flags must have passed `refuse_check_flags`. Throws
// ReadingTooLong.
std::optional<LongCase> judge_long_case(const std::string& name, const CheckFlags& flags,
                                        const CheckBudget& budget);

// Throws UsageError if the flags of `faultrig check` are invalid or contradict each other.
void refuse_check_flags(const CheckFlags& flags);

// Loads all histories of a file, usually one. A drawing names its model and initial value, and some
// logs name their model; flags override these. Throws HistoryError, HistoryTooLarge, UsageError,
// EnvironmentError, or std::bad_alloc beyond --check-limit.
std::vector<CheckCase> load_cases(const std::string& name, const CheckFlags& flags);
// Replaces the compact history and the sample in `loaded` with the full history, which may mean
// reading the file again. Throws the same errors as `load_cases`.
void expand_case(CheckCase& loaded, const CheckFlags& flags);
// Reads the files as nodes' logs and checks them against --rules.
CheckCase load_log_case(const CheckFlags& flags);
// Loads all files as parts of one history.
CheckCase load_merged_case(const std::vector<std::string>& names, const CheckFlags& flags);

}  // namespace faultrig
