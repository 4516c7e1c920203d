#include "campaign/grade/lab_keys.hpp"

#include "campaign/grade/lab.hpp"
#include "harness/plan/keys/plan_keys.hpp"

namespace faultrig::declared {
namespace {

Keys lab_plan_tables() {
  Keys keys;
  for (const std::string& name : plan_tables_of_labs()) keys.push_back(plan_table(name));
  return keys;
}

Keys schedule_keys() {
  return joined({lab_plan_tables(),
                 {text("tells", "", "What happens in it, which students who fail it see.")}});
}

Key named_schedules_table() {
  const Key variant = text(
      "variant_of", "",
      "Makes this a variant of the named schedule, tried if that one's scenario never occurs.");
  return map("schedule", "Fault schedules that items list in `schedules`.",
             table("", "", joined({schedule_keys(), {variant}})));
}

Key item_table(const Keys& own) {
  return table(
      "item", "",
      joined(
          {{text("id", "", "The item's name in commands and exports.").required(),
            text("title", "", "What students see as its name.").default_is("`id`"),
            integer("points", 0, 0, 10'000, "What it is worth."),
            text("hint", "", "Advice for students who fail it."),
            choice("visibility", "visible",
                   {"visible", "hidden", "after_due_date", "after_published"},
                   "When Gradescope shows its result.")},
           own,
           lab_plan_tables(),
           {tables("schedule", "Fault schedules through which the seeds rotate.", schedule_keys()),
            texts("schedules", "Named schedules through which they rotate as well.")}}));
}

Key lab_seeds_key() {
  return seed_ranges("seeds", "The seeds of every item: a range such as `1..50`, a list, or both.")
      .default_is("`1`");
}

Key lab_head_table() {
  return table(
      "lab", "The lab itself.",
      {text("name", "", "The lab's name in commands and archives.").required(),
       text("title", "", "Its name in reports.").default_is("`name`"), lab_seeds_key(),
       duration("time_limit", "8m", "The time for grading one submission."),
       texts("packages", "Debian packages that the autograder installs."),
       text("leader", "", "The event that a new leader logs."),
       integer("machine_seeds", 4, 1, 10'000,
               "How many seeds a program with threads gets in a VM."),
       texts("requests",
             "The types of request that the starter code gets handlers for, such as `read`."),
       text("include", "", "A file in the lab's folder with more named schedules."),
       boolean("crashes_fail", false, "Whether an item fails if a node exits in any run."),
       boolean(
           "maelstrom_services", true,
           "Whether nodes may use `lin-kv` and the other services; if not, that fails an item."),
       integer("stated_latency_ms", 0, 0, 60'000,
               "The latency that the handout states. Slower schedules only look for anomalies; 0 "
               "means that none is slower.")});
}

Key limits_table() {
  constexpr std::int64_t max = 1'000'000;
  const Confinement limits;
  return table(
      "limits", "The resources of a submission.",
      {integer("processes", limits.processes, 1, max, "Its processes and threads in all."),
       integer("memory_mb", limits.memory_mb, 16, max,
               "The memory of each process; `grade --control-group` also limits their total."),
       integer("cpu_s", limits.cpu_s, 1, max, "The CPU time of each process."),
       integer("disk_mb", limits.disk_mb, 1, max, "Its temporary files, and its largest file."),
       integer("sent_mb", no_default, 1, max, "The messages that its nodes may send in a run.")
           .default_is("unlimited")});
}

Key kit_key() { return text("kit", "", "The kit that the program uses, or `mit` for MIT's labs."); }

Keys change_keys() {
  return {text("replace", "", "A text that occurs once in the solution's files."),
          text("by", "", "What to put in its place.")};
}

Key solution_tables() {
  return tables(
      "solution", "One table for each solution, a correct one first.",
      joined({{text("name", "", "The solution's name.").required(),
               text("folder", "", "Its folder in `solutions/`.").default_is("`name`")},
              change_keys(),
              {texts("loses", "The items that a wrong solution must fail."),
               tables("change", "Several substitutions, in place of `replace`.", change_keys())}}));
}

}  // namespace

const Key& lab() {
  static const Key key = table(
      "", "A lab says how to run and grade a submission.",
      joined(
          {lab_plan_tables(),
           {lab_head_table().required(), limits_table(),
            tables("program",
                   "How to run a submission; the first whose `file` was submitted is used.",
                   merged(joined({own_program().parts, mit_program().parts}))),
            table("tests", "In place of `[[program]]`, what students' tests are run against.",
                  {text("target", "", "The system with the planted bugs.").required(),
                   text("file", "", "The submitted plan or Lua model.").required()}),
            tables("item", "What earns points.",
                   merged(joined({program_item().parts, test_item().parts})))
                .required(),
            named_schedules_table(),
            tables(
                "mistake", "Feedback for a typical mistake, in place of the item's hint.",
                {text("finding", "", "The finding that shows it, such as `stale read`.").required(),
                 texts("items", "The items to which it applies.").default_is("all"),
                 text("says", "", "The text that the student sees.").required()})}}));
  return key;
}

const Key& own_program() {
  static const Key key =
      table("program", "",
            {text("file", "", "The file that students submit; required except with `mit`."),
             kit_key(), texts("build", "A command that builds the submission."),
             texts("command", "The command that starts a node; required except with `mit`."),
             boolean("threads", false, "Whether it has threads or timers, and so runs in a VM.")});
  return key;
}

const Key& mit_program() {
  static const Key key = table("program", "",
                               {kit_key(), choice("service", "", {"kvsrv", "raft", "kv", "shardkv"},
                                                  "With the kit `mit`, which service to grade.")});
  return key;
}

const Key& program_item() {
  static const Key key = item_table(
      {choice("guarantee", "", {"works", "safe", "durable", "recovers", "efficient", "finds"},
              "What the item checks; required except in a lab with `[tests]`."),
       integer("answered", no_default, 0, 100,
               "The percentage of each kind of request that must get a response.")
           .default_is("90 for `works` and `efficient`, 10 for `safe` and `durable`, else 0"),
       integer("messages", 0, 0, 1'000'000, "The most messages per request; 0 means no limit."),
       texts("needs", "Earlier items without which this one earns nothing."),
       texts("logs", "Events that the nodes must log."),
       integer("succeeded", 0, 0, 100, "The percentage of each kind of request that must succeed."),
       integer("disk_kb", 0, 0, 1'000'000, "The most that a node may store; 0 means no limit."),
       texts("arguments", "Arguments to add to each node's command, except with threads.")});
  return key;
}

const Key& test_item() {
  static const Key key = item_table(
      {text("bug", "", "In a lab with `[tests]`, the planted bug that a test must find.")});
  return key;
}

const Key& hidden_seeds() {
  static const Key key =
      table("", "`hidden.toml` lists more seeds, which students do not get.",
            {seed_ranges("seeds", "Seeds to add to those of `[lab]`, written in the same way.")});
  return key;
}

const Key& included_schedules() {
  static const Key key = table("", "The file that `lab.include` names has only named schedules.",
                               {named_schedules_table()});
  return key;
}

const Key& solutions() {
  static const Key key =
      table("", "`solutions.toml` lists the solutions with which `faultrig lab check` tests a lab.",
            {solution_tables(), text("include", "", "A file with more solutions.")});
  return key;
}

const Key& included_solutions() {
  static const Key key = table("", "", {solution_tables()});
  return key;
}

const std::vector<std::string>& plan_tables_of_labs() {
  static const std::vector<std::string> names = {"run", "workload", "nemesis", "sim", "check"};
  return names;
}

}  // namespace faultrig::declared
