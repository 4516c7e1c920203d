// The result of one simulated run for one item of a lab.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "campaign/grade/lab.hpp"
#include "experiment/checked_run.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

// The nodes of a run that exited although no fault killed them.
struct UnexpectedExits {
  bool any = false;  // also true if a node could not be started
  std::set<EndCause> causes;
  // The error if the host could not sandbox the programs; otherwise empty.
  std::string refusal;
  std::string first;  // describes the first: "n1 exited unexpectedly: ..."; may be empty
  std::string kind;  // its category: "panic", "deadlock", "busy loop", "out of memory" ... or empty
};

// Summarizes the nodes that failed to start, or exited although no fault killed them.
UnexpectedExits unexpected_exits_of(const RunRecord& record);

// Extracts from a program's output the error that the host could not set up the sandbox. Returns an
// empty string if there is none.
std::string sandbox_error_in(const std::string& output);

// Returns whether a build or a program failed for lack of a module. The student may well have had
// it, so the staff decide.
bool lacks_module(const std::string& output);

// The names of failures other than a violation of the item's guarantee.
inline constexpr const char* node_ended = "a node ended by itself";
inline constexpr const char* too_slow = "too slow";
inline constexpr const char* too_few_answers = "too few answers";
inline constexpr const char* floods = "floods the network";
inline constexpr const char* forks_endlessly = "starts processes without end";
// The reasons shown for items that were not run.
inline constexpr const char* too_slow_before =
    "not run, because the program was too slow for the items above";
inline constexpr const char* forked_before =
    "not run, because the program keeps starting processes";
inline constexpr const char* not_judged =
    "not graded, so it has no points yet; this is not your fault, and the course staff can see the "
    "reason";

// Counts the requests of one type and their responses.
struct RequestCounts {
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;  // got a response that the request's protocol provides for
  std::uint64_t rejected = 0;  // got a malformed one, or an error that only avoids the work
  std::uint64_t done = 0;      // completed with the outcome `ok`
};

struct SeedResult {
  std::uint64_t seed = 0;
  std::string failure;  // the name of the failure; empty if there is none
  bool may_be_host_load =
      false;  // it took too long or was killed, which a busy host can also cause
  bool is_unknown = false;
  std::string lab_mistake;         // why no submission could have served a request; usually empty
  std::string why_unknown;         // the first reason that a check gave; may be empty
  std::string malformed_response;  // the error of the first such request; usually empty
  std::string stuck_lock;          // see describe_stuck_lock; set only for a `works` item
  ScriptMetrics metrics;           // of a Lua workload, whose limits apply to all seeds together
  std::vector<ScriptMetricLimit> limits;
  std::string unmet_wait;  // why its scenario did not occur; set by the caller of `seed_result_of`
  // why a rule never applied: "rule ... was not tried: no `voted` had term"
  std::string untried_rule;
  UnexpectedExits ends;                          // if the sandbox failed, the run is meaningless
  std::map<std::string, RequestCounts> answers;  // by kind of operation
  bool has_used_services = false;                // Maelstrom's, such as lin-kv
  std::uint64_t messages = 0;                    // messages between nodes; set by the caller
  std::uint64_t disk_bytes = 0;  // the largest disk usage of a node; set by the caller
  std::string digest;
  // For each event that the item requires, the nodes that logged it; set by the caller.
  std::map<std::string, std::set<std::string>> logged;
};

// Summarizes a checked run for grading this item.
SeedResult seed_result_of(const JudgedRun& run, const LabItem& item);

// Returns the explanation of a run that failed the item: the relevant verdicts with their evidence.
// Sets `headline` to a one-line summary.
std::string explain_item_failure(const JudgedRun& run, std::string& headline);

// Returns the size in bytes of the largest data folder of any node of a stored run.
std::uint64_t max_disk_usage_in(const std::filesystem::path& run, const RunRecord& record);

}  // namespace faultrig
