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
inline constexpr const char* mit_kit = "mit";  // builds on the goroutines kit

// One form of submission that a lab accepts, typically one for each language.
struct LabProgram {
  std::string file;  // the file that identifies this form: "register.py"
  std::string kit;   // the kit whose files replace the submitted copies; may be empty
  // the build command, run in the submission's folder; may be empty
  std::vector<std::string> build;
  std::vector<std::string> command;  // starts one node, in the same folder
  bool has_threads = false;          // if so, the simulator cannot step it (threaded_work.hpp)
};

// The property that an item tests, from the most basic to the most advanced.
enum class Guarantee {
  works,      // serves its clients, without any fault
  safe,       // no anomaly, whatever happens
  durable,    // no anomaly when state that is not on disk is lost
  recovers,   // serves again soon after faults
  efficient,  // needs few messages
  finds,      // the students' tests find a planted bug
};
std::string_view to_string(Guarantee guarantee);

// Ordinary seeds rotate through an item's schedules. Each variant has its own block of seeds.
inline constexpr std::uint64_t first_variant_seed = 10'000'000, seeds_per_variant = 100;
// Returns the index of the plan that a seed selects among `plans`, of which the last `variants` are
// variants.
std::size_t plan_index_for_seed(std::uint64_t seed, std::size_t plans, std::size_t variants);

// One entry of a lab's rubric: its points, the plans that test it, and its thresholds.
struct LabItem {
  std::string id;  // letters, digits, - and _
  std::string title;
  Guarantee guarantee = Guarantee::safe;
  int points = 0;
  std::string hint;                    // shown to a student who loses the item; may be empty
  std::string visibility = "visible";  // one of Gradescope's visibility values
  int answered = 0;                    // the minimum percentage of requests that get a response
  int succeeded = 0;                   // the minimum percentage that get one without an error
  int disk_kb = 0;                     // the maximum size of a node's files; 0: no limit
  int messages = 0;  // the maximum of messages between nodes per answered request; 0: no limit
  std::vector<std::string> needs;     // ids of earlier items; losing one loses this item too
  std::vector<std::string> logs;      // events that nodes must log to pass
  std::vector<std::string> requests;  // the lab's
  std::string leader_event;           // the lab's `leader`
  // The liveness checks that its plans declare and that no `recovers` item of the lab enforces.
  std::set<std::string> liveness_checks;
  std::string bug;                  // the planted bug that students' tests must find
  std::string graded_by;            // everything in lab.toml that the result depends on
  RunPlan plan;                     // without target and seed
  std::vector<RunPlan> more_plans;  // seeds rotate through `plan` and these
  std::size_t variants = 0;         // how many of the last plans are variants
  // For each plan, the name of its schedule or its `variant_of`; empty for the item's own plan.
  std::vector<std::string> schedule_names;
  std::vector<std::string> arguments;  // added to the command of every node
  bool crashes_fail = false;    // whether a crash without a fault, in any run, loses the item
  bool allows_services = true;  // Maelstrom's, such as lin-kv
  std::vector<std::string>
      schedule_descriptions;  // describes each schedule to students; may be empty
  // The indexes of the plans whose latency is above the handout's. Each has a variant with the
  // handout's latency, and these are the last variants.
  std::set<std::size_t> slow_plans;

  std::size_t plan_count() const { return more_plans.size() + 1; }
  const RunPlan& plan_at(std::size_t turn) const { return turn == 0 ? plan : more_plans[turn - 1]; }
  std::size_t plan_index(std::uint64_t seed) const {
    return plan_index_for_seed(seed, plan_count(), variants);
  }
  // Returns the description of the seed's schedule as a paragraph, or an empty string if it has
  // none.
  std::string describe_schedule(std::uint64_t seed) const;
};

// A common mistake of students, and the finding by which it is recognized.
struct LabMistake {
  std::string finding;             // a part of its name: "stale read"
  std::vector<std::string> items;  // ids; empty: all
  std::string explanation;         // the explanation for the student
};

// The system under test in a lab where students submit tests instead of a program.
struct TestedTarget {
  std::string target;  // a bundled name, or the path of a target.toml that can be simulated
  std::string file;    // the file that students submit: "plan.toml", "model.lua"
};

struct Lab {
  std::string folder;
  std::string name;
  std::string title;
  std::vector<std::uint64_t> seeds;  // the public ones, then the hidden ones
  std::size_t public_seeds = 0;      // how many of `seeds` are public
  std::size_t vm_seeds = 0;          // how many of them are used for multithreaded submissions
  bool is_live = false;              // --live: such submissions run on the host instead of in a VM
  std::chrono::milliseconds time_limit{};
  std::vector<std::string> packages;  // the Debian and Ubuntu packages that programs need
  // the trace event that marks a node as leader, for faults that target leaders
  std::string leader;
  std::vector<LabProgram> programs;
  // the request types; starter code has an empty handler for each
  std::vector<std::string> requests;
  std::optional<TestedTarget> tests;  // in place of programs
  Confinement limits;                 // the sandbox's limits; its folder is not set
  int sent_mb = 0;  // the limit on traffic between nodes in a simulated run; 0: none
  std::vector<LabItem> items;
  std::vector<LabMistake> mistakes;  // the first match is used
};

// Parses lab.toml. `hidden` is the text of hidden.toml, or empty if there is none. Throws
// UsageError with file, line, column and the closest known name.
Lab read_lab(std::string_view toml, const std::string& folder, std::string_view hidden = "");

// The maximum size of one range of seeds. A larger one would never finish.
inline constexpr std::uint64_t max_lab_seeds = 1'000'000;

// Returns the item with this id. Throws UsageError, suggesting the closest id, if there is none.
const LabItem& find_item(const Lab& lab, const std::string& id);

}  // namespace faultrig
