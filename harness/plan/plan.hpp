// A plan is the complete description of one test. It is read from TOML or built from flags. Once
// its defaults and seed are filled in, it is stored in the run folder, from which it can be read
// again.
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
#include "harness/plan/compose_name.hpp"
#include "harness/plan/options.hpp"
#include "harness/plan/plan_values.hpp"

namespace faultrig {

// Returns whether the target is the path of a user's manifest.
inline bool names_manifest(std::string_view target) { return has_file_ending(target, ".toml"); }

struct RunPlan : PlanValues {
  std::string file;  // where it was read; empty when made from flags
  // The source locations of its tables and plain values, by path ("run", "run.nodes"). They serve
  // error messages, and finding scripts next to the file. A value from a flag has an empty
  // location.
  std::map<std::string, SourcePlace, std::less<>> places;
  // The values that the user or a search has set explicitly, which defaults never replace.
  std::vector<PlanMember> given;
  bool has_given_faults = false;
  std::string name;  // names the run folder; letters, digits, - and _
  // A bundled name, the path of a target.toml, or a program (runner/program_target.hpp).
  std::string target;
  std::optional<std::uint64_t> seed;  // fixed by resolve()

  std::vector<std::string> bugs;  // "NAME" or "NAME@node"
  Options target_options;
  Options client_options;  // these override the manifest's
  Options workload_options;
  std::vector<Options> workload_script;
  std::map<std::string, Options> backend_options;  // by the name of the backend; see below

  std::vector<std::string> faults;     // families or kinds; empty: none
  Options nemesis_options;             // common to all families
  std::vector<Options> fault_options;  // one for each family; table() is "nemesis.FAMILY"
  std::vector<Options> fault_script;   // instead of a random schedule

  // The checkers' budget: search steps, memory and threads.
  std::uint64_t check_steps = 200'000'000;
  std::uint64_t check_bytes = std::uint64_t{2} << 30;
  unsigned check_threads = 2;

  // The result that the plan expects, as when it demonstrates a planted bug.
  std::string expected_verdict;  // "valid", "invalid" or empty
  std::string expected_checker;
  std::string expected_finding;  // the name of a finding, or of its checker

  // Removes the expected result, for a derived plan that makes a single run.
  void clear_expectation() {
    expected_verdict.clear();
    expected_checker.clear();
    expected_finding.clear();
    expected_attempts = 1;
  }
  // Returns whether the user or a search has set this value explicitly.
  bool is_given(PlanMember member) const { return std::ranges::count(given, member) > 0; }
  // Returns whether the target is the path of a user's manifest.
  bool has_own_manifest() const { return names_manifest(target); }
  // Returns whether the user has set up the system, with a manifest or a compose file.
  bool has_own_system() const { return has_own_manifest() || names_compose_file(target); }
  // Returns whether the target is a program without a manifest. A bundled name has no slash.
  bool is_program() const { return !has_own_system() && target.find('/') != target.npos; }
  // Returns whether the nodes run the user's code.
  bool has_own_nodes() const { return has_own_system() || is_program(); }
};

// The backends for which a plan may have a table of options.
const std::vector<std::string>& backend_names();
// Returns the plan's options for a backend, which may be empty.
Options backend_options(const RunPlan& plan, const std::string& backend);

// Returns the source location of a value such as "run.nodes", for an error message. If the plan
// does not set it, returns that of its table, or else that of [run].
SourcePlace place_of(const RunPlan& plan, std::string_view path);

// Whether the plan has no random faults, but only those of its script, which may be empty.
bool is_scripted(const RunPlan& plan);

// Whether the run waits for each family of its faults to take effect, and is unknown if one has
// not. With `nemesis.require_all = false` it ends on time, and any fault that took effect is
// enough.
bool requires_all_faults(const RunPlan& plan);
// Whether each kind of fault that the plan names must be injected too. A simulation's seed keeps
// its schedule instead, since other seeds are cheap.
bool requires_named_kinds(const RunPlan& plan);

// Returns the names of all faults in the plan, including those in its script.
std::vector<std::string> fault_words(const RunPlan& plan);

// Returns the name of the node with this zero-based index. The first node is "n1", or "n0" if the
// plan's `first_node` is 0.
std::string node_name(const RunPlan& plan, int place);

// Returns whether the text has only letters, digits, - and _, and at most 64 of them. It may be
// empty.
bool is_run_name(std::string_view text);

// Where the target of a plan comes from.
enum class TargetComes { in_the_plan, by_a_flag };
// These parse a plan. They throw UsageError with the file, line, column and closest known key.
RunPlan read_plan(std::string_view toml, const std::string& file);
RunPlan read_plan_file(const std::string& path, TargetComes target = TargetComes::in_the_plan);
// TOML that read_plan turns into an equal plan.
std::string to_toml(const RunPlan& plan);

// One TOML table of a stored plan.
struct PlanTable {
  std::string name;                // "run", "nemesis.partition"
  bool is_one_of_several = false;  // an element of an array of tables, such as a script step
  std::vector<std::pair<std::string, Value>> values = {};

  std::string header() const;  // "[run]", "[[nemesis.script]]"
};
// Returns the whole plan as tables, in the order in which `to_toml` writes them.
std::vector<PlanTable> tables_of(const RunPlan& plan);

}  // namespace faultrig
