// The entry points of the main commands, and their flags, which command_line.cpp parses.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runner/output.hpp"
#include "runner/version.hpp"

namespace faultrig {

// The bounds of `run --exhaustive`.
struct ExhaustiveFlags {
  bool is_asked = false;  // whether --exhaustive was given
  int operations = 3;
  std::optional<int> crashes;  // unset: 1 if the plan kills nodes, else 0
  int timers = 0;              // timers that may fire while messages are in flight
  int max_runs = 1'000'000;
};

struct RunFlags {
  // how faultrig was invoked, for the command that repeats the run
  std::string program = "faultrig";
  std::string target;  // a bundled name, a target.toml or a program; empty with --plan
  std::vector<std::string> arguments;   // passed to the target, if it is a program
  std::optional<std::string> topology;  // the Maelstrom topology that is sent to programs
  std::string plan;                     // a shipped name (raft_kv/demo) or a path
  // The flags that set fields of the plan (harness/plan/plan_fields.hpp), with their unparsed
  // values: {"--duration", "30s"}.
  std::map<std::string, std::string> fields;
  std::optional<std::string> name;
  std::optional<std::string> hosts;   // the hosts file of the ssh backend
  std::optional<std::string> seed;    // kept as text, so that an overflow can be rejected
  std::optional<std::string> faults;  // comma-separated; "none"
  std::vector<std::string> bugs;
  std::vector<std::string> settings;  // table.key=value
  std::optional<std::string> seeds;   // "1..1000"; deterministic backends only
  bool until_anomaly = false;         // stop at the first seed that fails
  bool search = false;                // vary faults, load and options as well as the seed
  std::optional<std::string> budget;  // the time limit of a search: "10m"
  bool no_controls = false;           // the process that started this one makes the control runs
  ExhaustiveFlags exhaustive;
  std::optional<int> threads;
  std::optional<std::string> check_limit;  // "60s,4GiB"
  bool ladder = false;  // also report the strongest consistency models that the history satisfies
  std::optional<std::string> junit;
  std::optional<std::string> html;
  std::string runs_folder = "runs";
  bool quiet = false;
  bool verbose = false;
  bool no_color = false;
};

struct CheckFlags {
  std::vector<std::string> files;  // histories of any tool, drawings or run folders; - for stdin
  std::string model;               // empty: what the file names, else cas-register
  std::string checker;  // a checker of specific properties; empty: a drawing's own, else none
  std::string promise;  // linearizable or eventual; empty: the checker's default
  std::string rules;    // rules to check the nodes' logs against; empty: none
  std::optional<std::string> initial;  // JSON; nothing: what the file names, else null
  std::string format;                  // empty: found by looking at the content
  std::string keyed = "auto";          // yes, no, auto
  bool merge = false;                  // the files are parts of one history
  std::string consistency;  // empty: the guarantee of the run's workload, else linearizable
  std::string assume;       // assumptions about registers (checkers/transactions/assumptions.hpp)
  std::string transaction_order;  // a file; empty for none
  bool ladder = false;            // as in RunFlags
  std::string order_file;         // where a linearization goes; empty for nowhere
  std::string limit;              // --check-limit; empty for the default
  unsigned threads = 2;
  std::optional<std::string> junit;
  std::optional<std::string> html;  // requires a single history
  bool quiet = false;
};

struct SelftestFlags {
  std::string target = "raft_kv";
  std::optional<std::string> bug;
  std::string backend = "sim";
  std::optional<std::string> hosts;
  std::optional<std::string> budget;  // a time limit; bugs not tried by then are unknown
  int finds = 5;                      // stop trying a bug after this many detections
  int threads = 2;
  std::string json;    // where the table goes as JSON; empty: into the runs folder
  std::string record;  // where the signatures for hints go; empty: nowhere
  std::string runs_folder = "runs";
  bool markdown = false;
};

struct ReplayFlags {
  std::string run;     // a run folder
  std::string target;  // where the run's target is now; empty: it is looked for
  bool compare = false;
  bool quiet = false;
  std::optional<std::string> junit;
  std::optional<std::string> html;
};

struct ShrinkFlags {
  std::string program = "faultrig";
  std::string run;                    // a run folder
  std::optional<std::string> budget;  // by default 60s, or 30m for runs in VMs
  int threads = 2;
  std::string runs_folder = "runs";
  bool quiet = false;
};

struct ListFlags {
  std::string what;  // one of `listable`
  std::string name;  // the target to show; empty: all
  std::optional<std::string> backend;
  std::string runs_folder = "runs";
};

struct ClientTestFlags {
  std::vector<std::string> command;  // a client program with its arguments, or one target.toml
  std::string server;                // ADDRESS:PORT; empty: the built-in store
  std::string workload;              // empty: the manifest's, or what the program answers
  std::string patience = "3s";       // --timeout: how long the server withholds a response
};

struct ShowFlags {
  std::string run;  // a run folder; empty: the latest
  std::string runs_folder = "runs";
};

struct CleanFlags {
  std::string runs_folder = "runs";
};

struct DoctorFlags {
  std::string runs_folder = "runs";
};

// Implements `faultrig run`: tests the target in one run, or in many if the flags ask for a search
// or several seeds.
ExitCode run_command(const RunFlags& flags);
// Implements `faultrig check`: checks recorded histories, runs or logs, and prints the verdicts.
ExitCode check_command(const CheckFlags& flags);
// Implements `faultrig selftest`: runs a target with each of its planted bugs, and reports which
// were detected.
ExitCode selftest_command(const SelftestFlags& flags);
// Implements `faultrig replay`: repeats a stored deterministic run, and verifies that it is the
// same.
ExitCode replay_command(const ReplayFlags& flags);
// Implements `faultrig shrink`: searches for a smaller run with the same failure, and stores it.
ExitCode shrink_command(const ShrinkFlags& flags);
// Implements `faultrig list`: prints the available targets, workloads, faults or another topic.
ExitCode list_command(const ListFlags& flags);
// Implements `faultrig doctor`: prints what this host lacks for runs, and how to fix it. It fails
// only if something required is missing.
ExitCode doctor_command(const DoctorFlags& flags);
// Implements `faultrig show`: prints the path of a run's HTML report, and opens it in a browser.
ExitCode show_command(const ShowFlags& flags);
// Implements `faultrig clean`: removes the resources that killed runs and graders left behind.
ExitCode clean_command(const CleanFlags& flags);
// Implements `faultrig client test`: tests a user's client against a misbehaving server. Returns
// ExitCode::anomaly if the client would cause wrong verdicts or useless runs.
ExitCode client_test_command(const ClientTestFlags& flags);

// Returns the topics that `faultrig list` accepts.
const std::vector<std::string>& listable();

// Parses the arguments, runs the subcommand that they select, and returns the process's exit code.
int run_command_line(int argc, char** argv);

}  // namespace faultrig
