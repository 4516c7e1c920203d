#include "cli/search/search_flags.hpp"

#include <CLI/CLI.hpp>

namespace faultrig {

void add_search_flags(CLI::App& run, RunFlags& flags) {
  CLI::Option* const search = run.add_flag(
      "--search", flags.search, "Search for bugs over many runs, varying faults, load and options");
  run.add_option("--budget", flags.budget, "Time limit for --search (10m on live backends)")
      ->type_name("TIME")
      ->needs(search);
  ExhaustiveFlags& all = flags.exhaustive;
  CLI::Option* const exhaustive =
      run.add_flag("--exhaustive", all.is_asked,
                   "Simulate every message interleaving of a few operations")
          ->excludes("--search", "--seeds", "--until-anomaly");
  const auto add_bound = [&](const char* name, auto& bound, const char* help, const char* usual) {
    run.add_option(name, bound, help)->type_name("N")->default_str(usual)->needs(exhaustive);
  };
  add_bound("--operations", all.operations, "With --exhaustive: total number of operations", "3");
  add_bound("--crashes", all.crashes, "With --exhaustive: max crashes (0 if --faults has no kills)",
            "1");
  add_bound("--timers", all.timers,
            "With --exhaustive: max timers that fire while messages are in flight", "0");
  add_bound("--max-runs,--most-runs", all.most_runs, "With --exhaustive: stop after this many runs",
            "1000000");
}

}  // namespace faultrig
