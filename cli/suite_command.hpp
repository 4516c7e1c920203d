// `faultrig suite`, `merge` and `diff`: their flags, and how they join the command line.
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

// Files that are written beside those of the suite's folder; empty: none.
struct SuiteOutputs {
  std::string json;
  std::string junit;
  std::string html;
  std::string markdown;
  std::string metrics;
  std::string baseline;  // an earlier suite.json, to tell what is new
};

struct SuiteFlags {
  std::string file = "suite.toml";
  std::string profile;                // empty: what the file names
  std::vector<std::string> patterns;  // of ids; any of them
  bool last_failed = false;
  int repeat = 1;
  std::optional<std::string> budget;  // "9m"; else that of the profile
  std::string shard;                  // "hash:1/4"; empty: all cells
  std::string earlier;                // a suite.json whose times balance shards
  std::optional<unsigned> jobs;       // cores to use; else all
  std::optional<std::uint64_t> seed;  // from which fresh seeds are drawn; else drawn
  bool keeps_seeds = false;           // of simulated cells with an anomaly, in seeds.toml
  bool resume = false;
  bool keeps_all = false;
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

ExitCode suite_command(const SuiteFlags& flags);
ExitCode merge_command(const MergeFlags& flags);
// 1 when something is anomalous that was not before, else 0.
ExitCode diff_command(const DiffFlags& flags);

// Adds the commands; the one that is chosen sets `command`.
void add_suite_commands(CLI::App& app, std::function<ExitCode()>& command);

}  // namespace faultrig
