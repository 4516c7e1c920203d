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

// How the programs of students ended though no fault ended them.

struct NodeEnds {
  bool any = false;  // also where a node could not be started
  std::set<EndCause> causes;
  // What the machine said that did not confine the programs; empty when it did.
  std::string refusal;
  std::string first;  // in words: "n1 exited unexpectedly: ..."; may be empty
  std::string kind;   // of that one: "panic", "deadlock", "busy loop", "out of memory" ... or empty
};

NodeEnds ends_of_nodes(const RunRecord& record);

// What the confining program says in the name of the machine, in what programs printed; empty when
// it says nothing.
std::string refusal_of_machine(const std::string& output);

// Whether a build or a program failed for lack of a module. The student may well have had it, so
// the staff decide.
bool lacks_module(const std::string& output);

// Failures that are none of the guarantee: a node ended without a fault, or took too long.
inline constexpr const char* node_ended = "a node ended by itself";
inline constexpr const char* too_slow = "too slow";
inline constexpr const char* floods = "floods the network";
inline constexpr const char* forks_endlessly = "starts processes without end";
// Reasons of items that were not run: after others that were too slow, and through no fault of the
// work.
inline constexpr const char* too_slow_before =
    "not run, because the program was too slow for the items above";
inline constexpr const char* forked_before =
    "not run, because the program keeps starting processes";
inline constexpr const char* not_judged =
    "not graded, so it has no points yet; this is not your fault, and the course staff can see the "
    "reason";

struct Answers {
  std::uint64_t asked = 0;
  std::uint64_t answered = 0;  // with whatever but "ask somebody else"
  std::uint64_t done = 0;      // of these, not declined
};

struct SeedLook {
  std::uint64_t seed = 0;
  std::string failure;          // by name; empty: none
  bool may_be_machine = false;  // it took too long, or was killed: a busy machine does that as well
  bool is_unknown = false;
  std::string unmet_wait;    // why its scenario did not come about; filled in by who ran it
  std::string untried_rule;  // why one met nothing: "rule ... was not tried: no `voted` had term"
  NodeEnds ends;             // where the machine refused something, the run says nothing
  std::map<std::string, Answers> answers;  // by kind of operation
  std::uint64_t messages = 0;              // between nodes; filled in by who ran it
  std::uint64_t disk_bytes = 0;            // of the node with the most; the same
  std::string digest;
  // By event that the item asks for: the nodes that logged it; filled in by who ran it.
  std::map<std::string, std::set<std::string>> logged;
};

SeedLook look_at(const JudgedRun& run, const LabItem& item);

// The story of a run that failed the item: the verdicts that matter, each with its evidence.
// `headline` gets it in one line.
std::string story_of_failure(const JudgedRun& run, std::string& headline);

// The bytes in the fullest data folder of any node of a stored run.
std::uint64_t fullest_disk_in(const std::filesystem::path& run, const RunRecord& record);

}  // namespace faultrig
