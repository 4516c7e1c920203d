// A lab: what students are to build, by which items it is graded, and what each is worth. It is a
// folder with lab.toml, whose keys are declared in lab_keys.cpp.
//
// An item's plan is the lab's plan tables, overlaid with the item's and then with a schedule's.
// Where students hand in tests and no program, [tests] takes the place of [[program]]
// (students_tests.hpp). hidden.toml has more seeds, which students do not get. Solutions, right and
// wrong, are in solutions.toml (solutions.hpp).
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/plan.hpp"
#include "harness/plan/wrapped_commands.hpp"

namespace faultrig {

inline constexpr const char* goroutines_kit = "go-threads";
inline constexpr const char* mit_kit = "mit";  // which builds on that one

struct LabProgram {
  std::string file;                // by which it is known: "register.py"
  std::string kit;                 // whose files take the place of what was handed in; may be empty
  std::vector<std::string> build;  // in the folder of the work; may be empty
  std::vector<std::string> command;  // of one node, in the same folder
  bool has_threads = false;          // so it is not stepped (threaded_work.hpp)
};

// What an item is about, from the first that a program keeps to the last.
enum class Guarantee {
  works,      // serves its clients, without any fault
  safe,       // no anomaly, whatever happens
  durable,    // the same, when what is not on a disk is lost
  recovers,   // serves again soon after faults
  efficient,  // with few messages
  finds,      // of tests: a planted bug
};
std::string_view to_string(Guarantee guarantee);

// Seeds take turns among an item's schedules. Each variant has a block of seeds of its own.
inline constexpr std::uint64_t first_variant_seed = 10'000'000, seeds_per_variant = 100;
// The last `variants` of the `plans` are variants.
std::size_t turn_of(std::uint64_t seed, std::size_t plans, std::size_t variants);

struct LabItem {
  std::string id;  // letters, digits, - and _
  std::string title;
  Guarantee guarantee = Guarantee::safe;
  int points = 0;
  std::string hint;                    // for who loses it; may be empty
  std::string visibility = "visible";  // a word of Gradescope's
  int answered = 0;                    // percent of the requests, at least
  int succeeded = 0;                   // the same, without an error
  int disk_kb = 0;                     // that the files of a node take, at most; 0: any
  int messages = 0;                    // between nodes for an answered request, at most; 0: any
  std::vector<std::string> needs;      // ids of items above, without which it is lost
  std::vector<std::string> logs;       // events that nodes must log, or it is lost
  std::string bug;                     // of tests: what they are to find
  std::string graded_by;               // all that lab.toml says and a judgement depends on
  RunPlan plan;                        // without target and seed
  std::vector<RunPlan> more_plans;     // seeds take turns among `plan` and these
  std::size_t variants = 0;            // so many at their end are variants
  std::vector<std::string> schedule_names;  // of each, or its variant_of; empty for the item's own
  std::vector<std::string> arguments;       // added to the command of every node
  bool crashes_fail = false;                // a node that ends by itself in any run loses the item
  std::vector<std::string> tells;           // what happens in each, for students; may be empty
  // The turns whose latency is above the handout's. Each has a variant with the handout's latency,
  // and these are the last variants.
  std::set<std::size_t> slow_turns;

  std::size_t plan_count() const { return more_plans.size() + 1; }
  const RunPlan& plan_at(std::size_t turn) const { return turn == 0 ? plan : more_plans[turn - 1]; }
  std::size_t turn(std::uint64_t seed) const { return turn_of(seed, plan_count(), variants); }
  // As a paragraph before the story of that seed; empty where its schedule tells nothing.
  std::string told_of(std::uint64_t seed) const;
};

// What a finding tells who knows the lab.
struct LabMistake {
  std::string finding;             // a part of its name: "stale read"
  std::vector<std::string> items;  // ids; empty: all
  std::string says;
};

struct TestedTarget {
  std::string target;  // a bundled name, or the path of a target.toml that can be simulated
  std::string file;    // that students hand in: "plan.toml", "model.lua"
};

struct Lab {
  std::string folder;
  std::string name;
  std::string title;
  std::vector<std::uint64_t> seeds;  // the public ones, then the hidden ones
  std::size_t public_seeds = 0;      // how many
  std::size_t machine_seeds = 0;     // how many of them judge work with threads
  bool is_live = false;              // such work runs live, not in a machine; by a flag
  std::chrono::milliseconds time_limit{};
  std::vector<std::string> packages;  // of Debian and Ubuntu, that programs need
  std::string leader;  // trace event after which a node leads, for faults that strike leaders
  std::vector<LabProgram> programs;
  std::vector<std::string> requests;  // their types; a starter has an empty handler for each
  std::optional<TestedTarget> tests;  // in place of programs
  Confinement limits;                 // without folder
  int sent_mb = 0;                    // by nodes to each other in a simulated run, at most; 0: any
  std::vector<LabItem> items;
  std::vector<LabMistake> mistakes;  // the first that fits counts
};

// `hidden`: the text of hidden.toml; empty when there is none. Throws UsageError with file, line,
// column and the nearest known word.
Lab read_lab(std::string_view toml, const std::string& folder, std::string_view hidden = "");

// In one range. More take no grader to an end.
inline constexpr std::uint64_t max_lab_seeds = 1'000'000;

// Throws UsageError with the nearest id.
const LabItem& find_item(const Lab& lab, const std::string& id);

}  // namespace faultrig
