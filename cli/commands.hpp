// The commands, one file each, and the flags each of them takes. Filled in by command_line.cpp, the
// only file that knows the flag parser.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "runner/output.hpp"
#include "runner/version.hpp"

namespace faultrig {

// What nobody gives is chosen by cli/search/exhaustive_runs.
struct ExhaustiveFlags {
  bool is_asked = false;
  int operations = 3;
  std::optional<int> crashes;
  int timers = 0;
  int max_runs = 1'000'000;
};

struct RunFlags {
  std::string program = "faultrig";  // as it was called, for the command that repeats the run
  std::string target;  // a bundled name, a target.toml or a program; empty with --plan
  std::vector<std::string> arguments;   // of the program
  std::optional<std::string> topology;  // that programs are told; a name of Maelstrom's
  std::string plan;                     // a shipped name (raft_kv/demo) or a path
  // By flag, as it was given: {"--duration", "30s"}; harness/plan/plan_fields.hpp says which there
  // are.
  std::map<std::string, std::string> fields;
  std::optional<std::string> name;
  std::optional<std::string> hosts;   // of backend ssh: a file
  std::optional<std::string> seed;    // digits; text, so that what does not fit is refused
  std::optional<std::string> faults;  // comma-separated; "none"
  std::vector<std::string> bugs;
  std::vector<std::string> settings;  // table.key=value
  std::optional<std::string> seeds;   // "1..1000"; simulations only
  bool until_anomaly = false;         // stop at the first seed that fails
  bool search = false;                // go on from what earlier runs showed, and not by seeds alone
  std::optional<std::string> budget;  // of a search: "10m"
  bool no_controls = false;           // the process that started this one makes the control runs
  ExhaustiveFlags exhaustive;
  std::optional<int> threads;
  std::optional<std::string> check_limit;  // "60s,4GiB"
  bool ladder = false;  // also tell the strongest promises that the history keeps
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
  std::string checker;             // of single properties; empty: what a drawing names, else none
  std::string promise;             // linearizable, eventual; empty: what the checker is about
  std::string rules;               // over what the nodes of a stored run logged; empty: none
  std::optional<std::string> initial;  // JSON; nothing: what the file names, else null
  std::string format;                  // empty: found by looking at the content
  std::string keyed = "auto";          // yes, no, auto
  bool merge = false;                  // the files are parts of one history
  std::string consistency;             // empty: what the run's workload promises, else linearizable
  std::string assume;  // of registers in transactions (checkers/transactions/assumptions.hpp)
  std::string transaction_order;  // a file; empty for none
  bool ladder = false;
  std::string order_file;  // where a linearization goes; empty for nowhere
  std::string limit;       // --check-limit; empty for the default
  unsigned threads = 2;
  std::optional<std::string> junit;
  std::optional<std::string> html;  // of one history
  bool quiet = false;
};

struct SelftestFlags {
  std::string target = "raft_kv";
  std::optional<std::string> bug;
  std::string backend = "sim";
  std::optional<std::string> hosts;
  std::optional<std::string> budget;  // what is not tried by then is unknown
  int finds = 5;                      // after which a bug counts as well known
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
  std::optional<std::string> budget;  // 60s; of runs in machines 30m
  int threads = 2;
  std::string runs_folder = "runs";
  bool quiet = false;
};

struct ListFlags {
  std::string what;
  std::string name;  // of the one target to show; empty: all
  std::optional<std::string> backend;
  std::string runs_folder = "runs";
};

struct ClientTestFlags {
  std::vector<std::string> command;  // a client program with its arguments, or one target.toml
  std::string server;                // ADDRESS:PORT; empty: the built-in store
  std::string workload;              // empty: the manifest's, or what the program answers
  std::string patience = "3s";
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

ExitCode run_command(const RunFlags& flags);
ExitCode check_command(const CheckFlags& flags);
ExitCode selftest_command(const SelftestFlags& flags);
ExitCode replay_command(const ReplayFlags& flags);
ExitCode shrink_command(const ShrinkFlags& flags);
ExitCode list_command(const ListFlags& flags);
ExitCode doctor_command(const DoctorFlags& flags);
ExitCode show_command(const ShowFlags& flags);
ExitCode clean_command(const CleanFlags& flags);
ExitCode client_test_command(const ClientTestFlags& flags);

// What can be listed, for the parser and for messages.
const std::vector<std::string>& listable();

// Parses and runs; returns the process's exit code.
int run_command_line(int argc, char** argv);

}  // namespace faultrig
