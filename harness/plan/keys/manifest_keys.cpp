#include "harness/plan/keys/manifest_keys.hpp"

#include <fmt/format.h>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan_values.hpp"

namespace faultrig::declared {
namespace {

std::string in_seconds(std::chrono::milliseconds time) {
  return fmt::format("{}s", time.count() / 1000);
}

Key request_or_command(std::string_view name, std::string_view summary) {
  return one_of(name, summary, {map("", "", any("", "")), a_list_of(a_text())});
}

// What [node] and a service with a command have in common.
Keys program_keys() {
  return {
      texts("command", "The program and its arguments; a bare name is looked up in `PATH`."),
      integer("port", TargetManifest().port, 1, 65'535,
              "The port on which the node serves clients."),
      map("environment", "The node's environment variables.", a_text()),
      integer("user", 0, 0, 65'533, "A user ID, for programs that refuse to run as root."),
      tables("processes", "Several programs in place of `command`; the node exits when any does.",
             {text("name", "", "The prefix for this process's log lines.").required(),
              texts("command", "The program and its arguments.").required()}),
      tables("files", "Files to write before the node's first start.",
             {text("path", "", "Where the file is written.").required(),
              text("text", "", "The file's contents, which may have placeholders."),
              text("from", "", "A file beside the manifest to use in place of `text`.")})};
}

Key node_table() {
  return table(
      "node", "How to run one node.",
      joined({program_keys(),
              {boolean("stdio", false,
                       "Whether the program exchanges messages on standard input and output."),
               texts("units",
                     "The systemd services of an existing cluster, in place of `command`.")}}));
}

Key packages_key() {
  return texts("packages", "Debian packages to unpack into `{packages}`, with their dependencies.");
}

Key programs_table() {
  return table("programs", "Programs to find or fetch, which appear as `{packages}/programs/NAME`.",
               {texts("names", "The programs; a vertical bar separates alternative names."),
                texts("conda", "The conda-forge packages that contain them."),
                texts("version", "A command that prints the system's version.")});
}

Key setup_table() {
  return table("setup", "What to do before a node's first start.",
               {texts("command", "A command to run on the node, such as a migration."),
                duration("within", in_seconds(TargetManifest().setup_within),
                         "The time limit of that command.")});
}

Key bootstrap_table() {
  return table(
      "bootstrap", "How to form the cluster once all nodes are listening.",
      {texts("command", "A command that runs on the first node, and is retried until it succeeds."),
       duration("within", "60s", "The time for that command, which is added to `ready.within`.")});
}

Key ready_table() {
  return table(
      "ready", "When a node is ready to serve clients.",
      {boolean("tcp", TargetManifest().ready_when_port_accepts,
               "Whether every node must accept connections, at the start and after the faults."),
       texts("command", "A command that must succeed on the node."),
       text("log", "", "A regex that a line of the node's log must match."),
       duration("within", "",
                "How long the nodes may take to start; raise it for a slow node, or use `--ready`.")
           .default_is(fmt::format("`\"{}\"`", in_seconds(PlanValues().ready)))});
}

Key roles_table() {
  return table(
      "roles", "How to identify the leader, and to read terms, votes and states.",
      {text("leader", "", "The trace event that a new leader writes."),
       text("leader_log", "", "A regex for the line that a new leader logs, capturing its term."),
       texts("leader_command", "A command that succeeds only on the leader."),
       boolean("one_leader_per_term", true, "Whether two leaders in one term make a run invalid."),
       text("term_log", "", "A regex that captures the node's current `term`."),
       text("vote_log", "", "A regex that captures the `term` and `vote` of each real vote."),
       text("state_log", "", "A regex that captures an applied `index` and the state's `hash`."),
       request_or_command(
           "status", "A request or command that returns `term`, `vote`, `index` and `hash`.")});
}

Key time_limit_table(std::string_view name, std::string_view summary) {
  return table(
      name, summary,
      {text("unit", "", "An option in milliseconds, of which `within` is then a multiple."),
       one_of("within",
              "The limit; a bare number without `unit` means seconds, or milliseconds "
              "from 1000 on.",
              {duration("", "", ""), an_integer(0, 1'000'000)})});
}

Key crashes_table() {
  const FailurePolicy policy;
  const Key status = an_integer(0, 255);
  return table(
      "crashes", "Which exits are crashes, and what happens after one.",
      {one_of("allow_status", "Exit statuses that are not crashes; signal N counts as 128 + N.",
              {status, a_list_of(status)}),
       texts("allow_patterns",
             "Regexes that excuse an exit if they match its message or the last 5 s of the log."),
       boolean("restart", policy.restarts, "Whether a node that has exited is started again."),
       boolean("backtrace", policy.prints_backtrace,
               "Whether to preload a library that prints the stack of a native crash.")});
}

Key recovery_table() {
  const FailurePolicy policy;
  return table(
      "recovery", "How the system must recover once the faults are healed.",
      {boolean("check", policy.checks_recovery, "Whether to check that it recovers."),
       duration("within", "", "How long to wait for the nodes to come up and serve a request.")
           .default_is("the longest of 60 s, `--settle` and `ready.within`"),
       boolean("needs_operator", policy.needs_operator,
               "Whether the system needs an operator after it has lost its quorum.")});
}

Key catch_up_table() {
  return table("catch_up", "How to read a replica's position; give `log`, `command` or `event`.",
               {text("log", "", "A regex that captures the position whenever it changes."),
                texts("command", "A command that prints the position, run once a second."),
                text("event", "", "A trace event that carries the position."),
                text("field", "index", "The field of that event.")});
}

Key membership_table() {
  return table(
      "membership", "How to add and remove nodes, for membership faults.",
      {request_or_command("add", "An idempotent request or command that adds `{node}`."),
       request_or_command("remove", "An idempotent request or command that removes `{node}`."),
       boolean("keep_data", false, "Whether a node keeps its data folder when it rejoins."),
       boolean("start_first", false, "Whether a joining node may start before `add` has succeeded.")
           .default_is("`true` for a request, `false` for a command")});
}

Key bugs_tables() {
  return tables("bugs", "Planted bugs, which `--bug` enables.",
                {text("name", "", "The name to use with `--bug`.").required(),
                 text("summary", "", "What the code does wrong, in a sentence.").required(),
                 text("breaks", "", "The guarantee that the bug violates.").required(),
                 text("shows", "", "The anomaly in which the bug shows."),
                 text("source", "", "A paper or report that describes the bug."),
                 text("teaches", "", "The correct rule and its reason."),
                 boolean("lies", false,
                         "Whether a node with this bug is Byzantine, so that clients avoid it.")});
}

Key operator_tables() {
  return tables(
      "operator", "Actions that the `operator` fault may run.",
      {text("name", "", "What plans and reports call the action.").required(),
       choice("on", "any", {"any", "leader"}, "The node on which it runs."),
       texts("command", "The command to run; `{other}` is another random member."),
       map("request", "A JSON request with a `type`, in place of `command`.", any("", ""))});
}

Keys system_keys() {
  const Key count = an_integer(1, max_nodes);
  return {text("name", "", "The name of the system.").required(),
          text("summary", "", "A description in one sentence."),
          list("workloads", "The workloads that the system supports; the first is the default.",
               shared_text("", "workload_name", ""))
              .required(),
          texts("promises", "The consistency models and other guarantees to check.")
              .default_is("the workload's"),
          texts("lacks", "Operations that clients must not send, such as `cas`."),
          one_of("nodes", "The number of nodes, or the minimum and maximum, as in `[3, 7]`.",
                 {count, a_list_of(count)})
              .default_is("any number"),
          packages_key(),
          boolean("keep_data", true, "Whether the nodes' data folders are kept after a run."),
          texts("rules", "Rules and rule sets that the nodes' events must satisfy."),
          integer("max_value_bytes", 0, 0, 1 << 30,
                  "The longest string that the system stores, which `workload.value_bytes` needs."),
          texts("live_rules", "More rules, which only live runs check."),
          texts("ask", "With `[services]`, the services to which clients send their requests.")
              .default_is("the one that listens and is no dependency")};
}

Keys system_tables() {
  return {
      node_table(),
      table("docker", "The image for `--backend docker`, which a static program does not need.",
            {text("image", "", "An existing image."),
             text("dockerfile", "", "A Dockerfile to build, in place of `image`."),
             texts("command", "The node's command in that image.").default_is("`node.command`")}),
      ready_table(),
      roles_table(),
      time_limit_table("progress", "How soon a healthy majority must serve a client."),
      setup_table(),
      shared_table("client", "How clients talk to the system."),
      table("logs", "What to keep with `keep_data = false`.",
            {texts("keep", "Patterns of files in the data folders, such as `*.log`.")}),
      time_limit_table("convergence", "How soon after healing the nodes must agree."),
      bugs_tables(),
      map("options", "The system's options and their defaults; each becomes a placeholder.",
          any("", "")),
      map("events", "Names of events, each with a regex for its line in the nodes' logs.",
          a_text()),
      membership_table(),
      crashes_table(),
      recovery_table(),
      catch_up_table(),
      map("vary", "Options that each run draws from its seed, from a range or a list of choices.",
          one_of("", "", {varied_range(), a_list_of(any("", ""))})),
      map("upgrade", "The values that options have after an `upgrade` fault.", any("", "")),
      operator_tables(),
      programs_table(),
      bootstrap_table(),
      shared_table("kubernetes", "The running pods to test, in place of `node.command`."),
      map("services", "The programs of an application, in place of `[node]`.",
          table("", "", merged(joined({command_service().parts, recipe_service().parts})))),
      map("invariants", "Named SQL queries that must return no rows; they need `[services]`.",
          one_of("", "", {sql_invariant(), a_text()})),
      shared_table("workload", "Options of the first workload."),
      tables(
          "guarantees", "More of `consistency`, which holds only under some options.",
          {map("when", "The value, or a list of values, that each option must have.", any("", ""))
               .required(),
           texts("consistency", "The guarantees that then hold.").required()})};
}

Keys common_service_keys() {
  return {text("recipe", "", "A bundled database to run, in place of `command`."),
          integer("replicas", no_default, 1, max_nodes, "How many nodes the service has.")
              .default_is("1, or the recipe's minimum"),
          texts("depends_on", "The services that must be ready before this one starts."),
          boolean("faults", true, "Whether faults may target its nodes."),
          shared_table("client", "The protocol and login for its URL, and for requests to it.")};
}

}  // namespace

const Key& manifest() {
  static const Key key = table("", "A manifest says how to run a system and what it guarantees.",
                               joined({system_keys(), system_tables()}));
  return key;
}

const Key& recipe_service() {
  static const Key key = table(
      "services", "",
      joined({common_service_keys(),
              {map("options", "The options of the recipe.", any("", "")),
               text("schema", "", "An SQL file that the recipe loads before its first start.")}}));
  return key;
}

const Key& command_service() {
  static const Key key = [] {
    Keys program = program_keys();
    Key& port = *std::ranges::find(program, "port", &Key::name);
    port = port.default_is("none; the service need not listen");
    return table(
        "services", "",
        joined(
            {common_service_keys(),
             program,
             {text("directory", "", "Where its commands run, relative to the manifest.")
                  .default_is("`{data}`"),
              boolean("restart", true, "Whether it is restarted; `false` makes a one-shot job."),
              setup_table(), bootstrap_table(), ready_table(), packages_key(), programs_table()}}));
  }();
  return key;
}

const Key& varied_range() {
  constexpr std::int64_t limit = INT64_MAX / 2;
  static const Key key = table(
      "", "",
      {integer("min", no_default, 0, limit, "The lowest value of a log-uniform range.").required(),
       integer("max", no_default, 0, limit, "The highest value.").required()});
  return key;
}

const Key& sql_invariant() {
  static const Key key = table(
      "", "",
      {text("sql", "", "The query, whose rows are the violations.").required(),
       text("service", "", "The database to query.").default_is("the only SQL database"),
       boolean("eventually", false, "Whether it has to hold only once background work is done.")});
  return key;
}

}  // namespace faultrig::declared
