// The layout of `--help`, and the examples that it shows.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace CLI {
class App;
class Option;
}  // namespace CLI

namespace faultrig {

// Installs the help formatter, which subcommands added later inherit. It wraps at `width` columns.
void shape_help(CLI::App& app, std::size_t width);

// Returns the placeholder for an option's value, such as "TIME" or "{yes,no,auto}". Numeric ranges
// are left to the error messages.
std::string value_placeholder(const CLI::Option& option);

// An example of a command, for its `--help` and for the man page.
struct Example {
  std::string_view command;  // "run"
  std::string_view line;     // "faultrig run raft_kv --faults partition,kill"
  std::string_view what;     // what it does, one sentence
};

inline constexpr Example examples[] = {
    {"run", "faultrig run raft_kv --bug raft-double-vote --backend sim --until-anomaly",
     "Finds a planted bug in a tenth of a second."},
    {"run", "faultrig run ./target.toml --faults partition,kill --duration 60s",
     "Tests your own system for a minute."},
    {"check", "faultrig check history.edn", "Checks a history that Jepsen recorded."},
    {"selftest", "faultrig selftest --target raft_kv", "Finds all planted bugs of a system."},
    {"replay", "faultrig replay runs/latest", "Reproduces a deterministic run exactly."},
    {"shrink", "faultrig shrink runs/latest", "Finds a smaller run that still fails."},
    {"branch", "faultrig branch runs/latest",
     "Finds the moment at which a failure became inevitable."},
    {"bundle", "faultrig bundle runs/latest", "Packs a deterministic run for another computer."},
    {"list", "faultrig list faults --backend local", "Lists the faults that this host can inject."},
    {"show", "faultrig show runs/latest", "Opens the report of the latest run."},
    {"serve", "faultrig serve --port 8321", "Shows all runs in a browser."},
    {"doctor", "faultrig doctor", "Reports what this host is missing for each kind of run."},
    {"clean", "faultrig clean", "Removes what a killed run left behind."},
    {"suite", "faultrig suite suite.toml", "Runs every combination of a matrix."},
    {"merge", "faultrig merge suite-1 suite-2", "Combines the results of a sharded suite."},
    {"diff", "faultrig diff runs/0001-raft_kv runs/0002-raft_kv", "Compares two runs."},
    {"grade", "faultrig grade raft submissions/*", "Grades the submissions of a class."},
    {"lab", "faultrig lab check raft", "Validates a lab against its own solutions."},
    {"try", "faultrig try ./target.toml", "Shows a few requests and responses, without faults."},
    {"init", "faultrig init http --command 'node server.js' --port 8080",
     "Writes a manifest for an existing HTTP service."},
    {"init", "faultrig init python my-register", "Writes a node in Python to start from."},
    {"client", "faultrig client test python3 client.py {node} {address}:{port}",
     "Tests a client program against a misbehaving server."},
};

}  // namespace faultrig
