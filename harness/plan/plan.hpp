// A plan: one experiment, complete. Read from TOML (or made from flags), defaults filled in, seed
// fixed; written back to the run folder in the form it can be read again.
//
// Its keys are declared in harness/plan/keys/plan_keys.cpp.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/text_lines.hpp"
#include "harness/plan/options.hpp"
#include "harness/plan/plan_values.hpp"

namespace faultrig {

// Whether a target is named by the path of its manifest: one that somebody brings along.
inline bool names_manifest(std::string_view target) { return has_file_ending(target, ".toml"); }

struct RunPlan : PlanValues {
  std::string file;  // where it was read; empty when made from flags
  // Where its tables and their plain values were written ("run", "run.nodes"), for error messages
  // and for the scripts that lie beside that file. A value from a flag has an empty place.
  std::map<std::string, SourcePlace, std::less<>> places;
  // What the user or a search has chosen. Resolving the plan replaces none of it by a default.
  std::vector<PlanMember> given;
  bool has_given_faults = false;
  std::string name;  // of the run folder; letters, digits, - and _
  // A bundled name, the path of a target.toml, or a program (runner/program_target.hpp).
  std::string target;
  std::optional<std::uint64_t> seed;  // fixed by resolve()

  std::vector<std::string> bugs;  // "NAME" or "NAME@node"
  Options target_options;
  Options client_options;  // over those of the manifest
  Options workload_options;
  std::vector<Options> workload_script;
  std::map<std::string, Options> backend_options;  // by the name of the backend; see below

  std::vector<std::string> faults;     // families or kinds; empty: none
  Options nemesis_options;             // common to all families
  std::vector<Options> fault_options;  // one a family: table() is "nemesis.FAMILY"
  std::vector<Options> fault_script;   // instead of a random schedule

  std::uint64_t check_steps = 200'000'000;
  std::uint64_t check_bytes = std::uint64_t{2} << 30;
  unsigned check_threads = 2;

  // What a plan that ships with a planted bug promises to find.
  std::string expected_verdict;  // "valid", "invalid" or empty
  std::string expected_checker;
  std::string expected_finding;  // the name of a finding, or of its checker

  // For a plan that is derived from this one, and makes a single run.
  void clear_expectation() {
    expected_verdict.clear();
    expected_checker.clear();
    expected_finding.clear();
    expected_attempts = 1;
  }
  bool is_given(PlanMember member) const { return std::ranges::count(given, member) > 0; }
  bool has_own_manifest() const { return names_manifest(target); }
};

// The backends for which a plan may have a table of options.
const std::vector<std::string>& backend_names();
// What the plan says for a backend; empty when it says nothing.
Options backend_options(const RunPlan& plan, const std::string& backend);

// Where the plan says the value "run.nodes", for whoever refuses it. What it does not say is blamed
// on its table, and on [run] where there is none.
SourcePlace place_of(const RunPlan& plan, std::string_view path);

// Whether the plan has no random faults, but only those of its script, which may be empty.
bool is_scripted(const RunPlan& plan);

// Whether the run waits for each family of its faults to take effect, and is unknown if one has
// not. With `nemesis.require_all = false` it ends on time, and any fault that took effect is
// enough.
bool requires_all_faults(const RunPlan& plan);

// Every word by which the plan names a fault, those of its script included.
std::vector<std::string> fault_words(const RunPlan& plan);

// The name of the node at `place`, from 0: "n1", or "n0" where the plan counts from there.
std::string node_name(const RunPlan& plan, int place);

// What a run folder may be named: letters, digits, - and _.
bool is_run_name(std::string_view text);

// Where the target of a plan comes from.
enum class TargetComes { in_the_plan, by_a_flag };
// Throw UsageError with file, line, column and the nearest known key.
RunPlan read_plan(std::string_view toml, const std::string& file);
RunPlan read_plan_file(const std::string& path, TargetComes target = TargetComes::in_the_plan);
// TOML that read_plan turns into an equal plan.
std::string to_toml(const RunPlan& plan);

// A table of a stored plan, or one of several of that name, as the steps of a script are.
struct PlanTable {
  std::string name;  // "run", "nemesis.partition"
  bool is_one_of_several = false;
  std::vector<std::pair<std::string, Value>> values = {};

  std::string header() const;  // "[run]", "[[nemesis.script]]"
};
// All that a plan says, in the order in which to_toml writes it.
std::vector<PlanTable> tables_of(const RunPlan& plan);

}  // namespace faultrig
