// The commands `faultrig suite`, `merge` and `diff`, and their flags.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "reports/suite/results.hpp"
#include "runner/output.hpp"

namespace CLI {
class App;
}

namespace faultrig {

// The paths of reports to write in addition to the suite's folder. Empty ones are skipped.
struct SuiteOutputs {
  std::string json;
  std::string junit;
  std::string html;
  std::string markdown;
  std::string metrics;
  std::string baseline;  // an earlier suite.json to compare with
};

struct SuiteFlags {
  std::string file = "suite.toml";
  std::string profile;                // empty: what the file names
  std::vector<std::string> patterns;  // run the cells whose id matches any of these
  bool last_failed = false;
  int repeat = 1;
  std::optional<std::string> budget;  // "9m"; else that of the profile
  std::string shard;                  // "hash:1/4"; empty: all cells
  std::string earlier;                // a suite.json whose times balance shards
  std::optional<unsigned> jobs;       // cores to use; else all
  std::optional<std::uint64_t> seed;  // fresh seeds are derived from it; random by default
  bool keeps_seeds = false;  // add the seeds of simulated cells with an anomaly to seeds.toml
  bool resume = false;
  bool keeps_all = false;  // also keep the run folders of cells that passed
  std::string results_folder = "suites";
  SuiteOutputs outputs;
  bool quiet = false;
};

struct MergeFlags {
  std::vector<std::string> files;  // suite.json of each shard, or their folders
  std::string results_folder = "suites";
  SuiteOutputs outputs;
  bool quiet = false;
};

struct DiffFlags {
  std::string before;  // suite.json, a folder with one, or a run folder
  std::string after;
};

// Implements `faultrig suite`: runs the selected entries of a test matrix, and writes the reports.
ExitCode suite_command(const SuiteFlags& flags);
// Implements `faultrig merge`: combines the results of a suite's shards into one set of reports. A
// missing shard counts as an environment failure.
ExitCode merge_command(const MergeFlags& flags);
// Prints the differences. Exits with 1 if `after` has an anomaly that `before` lacks, else with 0.
ExitCode diff_command(const DiffFlags& flags);

// Registers the subcommands. If the command line selects one, parsing sets `command`.
void add_suite_commands(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
