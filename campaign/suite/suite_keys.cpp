#include "campaign/suite/suite_keys.hpp"

#include "campaign/suite/suite.hpp"
#include "harness/plan/keys/plan_keys.hpp"
#include "harness/plan/spellings.hpp"

namespace faultrig::declared {
namespace {

Keys minimum_keys() {
  return {integer("least_operations", 0, 0, INT64_MAX,
                  "A valid run fails the cell if fewer operations succeeded."),
          integer("least_faults", 0, 0, INT64_MAX, "The same if fewer faults took effect."),
          integer("least_updates_under_faults", 0, 0, INT64_MAX,
                  "The same if fewer updates succeeded during faults.")};
}

Keys expectation_keys() {
  Key expect = text("expect", "", "`valid`, `invalid`, or `invalid: NAME` for a certain anomaly.")
                   .default_is("`valid`");
  expect.pattern = "^(valid|invalid)(:.*)?$";
  return joined(
      {{expect, integer("attempts", 1, 1, 1'000, "How many seeds to try for an expected anomaly."),
        text("quarantine", "", "A reason to report failures without counting them."),
        text("until", "",
             "The last day of the quarantine, such as 2027-03-01; the quotes are optional.")},
       minimum_keys()});
}

Keys shared_plan_tables() {
  Keys keys;
  for (const std::string& name : plan_tables_of_suites()) {
    if (name != "check") keys.push_back(plan_table(name));
  }
  return keys;
}

Keys cell_options() {
  Keys keys = joined({{one_or_more("bugs", "Planted bugs to enable."),
                       one_or_more("set", "Options in the form of `--set`, as `TABLE.KEY=VALUE`.")},
                      shared_plan_tables()});
  for (const PlanField& field : plan_fields) {
    if (is_cell_option(field)) keys.push_back(key_of_field(field));
  }
  return keys;
}

Key exception_tables() {
  return tables(
      "except", "Other expectations for the cells that match all of the given axes.",
      joined({{text("target", "", "The cells with this target."),
               text("plan", "", "The cells with this plan."),
               text("workload", "", "The cells with this workload."),
               text("faults", "", "The cells with these faults."),
               text("backend", "", "The cells with this backend."),
               one_of("seed", "The cells with this seed.", {an_integer(0, INT64_MAX), a_text()}),
               text("cell", "", "The cells whose ID matches this pattern, such as `*nodes=5*`."),
               text("skip", "", "A reason to skip these cells.")},
              expectation_keys()}));
}

Key matrix_tables() {
  const Keys keys =
      joined({{one_or_more("targets", "Bundled names, or paths relative to the suite file."),
               one_or_more("plans", "Plans, which the other axes override."),
               one_or_more("workloads", "Values of `--workload`."),
               one_or_more("faults", "Values of `--faults`, such as `partition,kill`."),
               one_or_more("backends", "Values of `--backend`."),
               tables("options", "Sets of options, each with the keys of `[run]`.", cell_options()),
               seed_ranges("seeds", "Fixed seeds: a range such as `1..10`, a list, or both."),
               integer("fresh_seeds", no_default, 0, static_cast<std::int64_t>(max_cells),
                       "How many random seeds to add.")
                   .default_is("`1` without `seeds`, else `0`"),
               exception_tables()},
              expectation_keys()});
  return one_of("matrix", "The axes, of which each combination is one cell.",
                {table("", "", keys), tables("", "", keys)});
}

Key gate_table() {
  const Gate gate;
  const auto outcome = [](std::string_view name, bool passes, std::string_view summary) {
    return choice(name, passes ? "pass" : "fail", {"pass", "fail"}, summary);
  };
  return table(
      "gate", "Which results make the suite fail.",
      joined(
          {{outcome("unknown", gate.unknown_passes, "What an unknown verdict counts as."),
            outcome("environment", gate.environment_passes, "What an environment error counts as."),
            outcome("missing_anomaly", gate.missing_anomaly_passes,
                    "What a valid cell counts as if it was expected to be invalid."),
            outcome("not_run", gate.not_run_passes,
                    "What a cell counts as if the budget left no time for it.")},
           minimum_keys()}));
}

// What a profile may override.
Keys suite_tables() {
  return joined(
      {{table("run", "Options of all cells.", cell_options()), matrix_tables(), gate_table(),
        table("check",
              "Another place for the keys of `[run]`, so that a plan's `[check]` can be copied.",
              cell_options())},
       shared_plan_tables()});
}

}  // namespace

const Key& suite() {
  static const Key key = table(
      "", "A suite runs many experiments and returns one exit code.",
      joined({{table("suite", "The suite itself.",
                     {text("name", "", "The name in its result folders.").default_is("the file's"),
                      text("profile", "", "The profile to use without `--profile`.")})},
              suite_tables(),
              {map("profile", "Named variants, whose tables override the suite's.",
                   table("", "",
                         joined({{duration("budget", "", "The time for the whole suite.")},
                                 suite_tables()})))}}));
  return key;
}

const Key& kept_seeds() {
  static const Key key = table(
      "", "`--keep-seeds` writes the seeds that failed to `seeds.toml`, and they then run first.",
      {tables("seed", "One table for each seed.",
              {text("cell", "", "The ID of the cell, without its seed."),
               one_of("seed", "The seed.", {an_integer(0, INT64_MAX), a_text()}).required(),
               any("found", "What the run found, for the reader."),
               text("image", "", "The VM image in which it failed.")})});
  return key;
}

std::vector<std::string> plan_tables_of_suites() {
  std::vector<std::string> names = {"target", "client", "workload", "nemesis", "check"};
  for (std::string& backend : shown_backend_names()) names.push_back(std::move(backend));
  return names;
}

bool is_cell_option(const PlanField& field) {
  const bool is_axis = field.key == "workload" || field.key == "backend";
  return !field.flag.empty() && !is_axis && (field.table == "run" || field.table == "check");
}

}  // namespace faultrig::declared
