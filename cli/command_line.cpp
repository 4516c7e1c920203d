// The flag parser: turns the command line into a command's flags and calls it. No logic.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <utility>

#include "checkers/history/any_history.hpp"
#include "checkers/promises.hpp"
#include "cli/branch/branch_command.hpp"
#include "cli/bundle_command.hpp"
#include "cli/commands.hpp"
#include "cli/completion.hpp"
#include "cli/examples.hpp"
#include "cli/grade/grade_command.hpp"
#include "cli/help_formatter.hpp"
#include "cli/init_command.hpp"
#include "cli/init_kubernetes.hpp"
#include "cli/live_page.hpp"
#include "cli/maelstrom_words.hpp"
#include "cli/manual_pages.hpp"
#include "cli/search/search_flags.hpp"
#include "cli/serve_command.hpp"
#include "cli/suite_command.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

// What one parse selects.
struct Selected {
  RunFlags run;
  CheckFlags check;
  SelftestFlags selftest;
  ReplayFlags replay;
  ShrinkFlags shrink;
  bool follows = false;  // a page follows the run
  ListFlags list;
  ShowFlags show;
  ServeFlags serve;
  DoctorFlags doctor;
  CleanFlags clean;
  ClientTestFlags client_test;
  InitFlags init;
  InitKubernetesFlags init_kubernetes;
  std::function<ExitCode()> command;
};

// An option with the word that stands for its value in `--help`, and what holds without it.
template <typename Target>
CLI::Option* add(CLI::App* command, const char* name, Target& target, const char* type,
                 const std::string& help, const std::string& fallback = "") {
  return command->add_option(name, target, help)->type_name(type)->default_str(fallback);
}

// One for each value of a plan that has a flag.
void add_fields(CLI::App* run, std::map<std::string, std::string>& given) {
  const RunPlan usual;
  for (const PlanField& field : plan_fields) {
    if (field.flag.empty()) continue;
    const std::string flag(field.flag), help(field.help);
    const std::string names = flag == "--workload" ? "-w," + flag : flag;
    if (type_of(field).empty()) {
      run->add_flag_callback(flag, [&given, flag] { given[flag] = ""; }, help);
      continue;
    }
    const auto keep = [&given, flag](const std::string& text) { given[flag] = text; };
    run->add_option_function<std::string>(names, keep, help)
        ->type_name(std::string(type_of(field)))
        ->default_str(text_of(field, usual));
  }
}

void add_run(CLI::App& app, Selected& selected) {
  RunFlags& flags = selected.run;
  CLI::App* run = app.add_subcommand("run", "Deploy a target, break it, judge what clients saw");
  add(run, "target", flags.target, "TARGET",
      "Bundled target (faultrig list targets), target.toml, compose.yaml, or a program written for "
      "Maelstrom");
  add(run, "arguments", flags.arguments, "ARGUMENT",
      "Arguments of the program, as in run python3 echo.py; after -- if they begin with a dash");
  add(run, "--plan", flags.plan, "PLAN", "Plan file, or a shipped one (faultrig list plans)");
  add(run, "--faults", flags.faults, "LIST",
      "Families or kinds, comma-separated, or none; else those that suit the workload");
  add(run, "--bug", flags.bugs, "NAME", "Planted bug, NAME or NAME@node; may be repeated");
  add_fields(run, flags.fields);
  add(run, "--topology", flags.topology, "NAME",
      "Neighbours that a program is told with -w broadcast: line, total, tree2 to tree4", "grid");
  add(run, "--seed", flags.seed, "N", "Repeat the random choices of the run that had this seed");
  add(run, "--hosts", flags.hosts, "FILE", "With --backend ssh: the file that names the hosts");
  add(run, "--seeds", flags.seeds, "FIRST..LAST",
      "With --backend sim or machine: every seed of the range");
  run->add_flag("--until-anomaly", flags.until_anomaly,
                "With --backend sim or machine: seed after seed, to the first that fails");
  add_search_flags(*run, flags);
  add(run, "--check-limit", flags.check_limit, "LIMIT",
      "Budget of the checkers like 60s,4GiB; past it the verdict is unknown");
  run->add_flag("--ladder", flags.ladder, "Also the strongest promises that the history keeps");
  add(run, "--threads", flags.threads, "N", "Runs at a time; a live search: as many as fit", "2");
  add(run, "--set", flags.settings, "TABLE.KEY=VALUE",
      "An option of the target, client, workload, nemesis or backend; may be repeated");
  add(run, "--name", flags.name, "NAME", "Name of the run folder; else the target's");
  add(run, "--runs", flags.runs_folder, "FOLDER", "Where run folders are made", "runs");
  add(run, "--junit", flags.junit, "FILE", "Write a JUnit report to this file as well");
  add(run, "--html", flags.html, "FILE", "Write the page of the run to this file as well");
  run->add_flag("--live", selected.follows, "A page on 127.0.0.1 follows the run while it goes on");
  run->add_flag("--quiet", flags.quiet, "Only the verdict line");
  run->add_flag("--verbose", flags.verbose, "All tables and the whole story before the verdict");
  run->add_flag("--no-color", flags.no_color, "Plain text on a terminal as well");
  run->callback([&] {
    selected.command = [&] {
      understand_maelstrom(selected.run);
      std::optional<LivePage> page;
      if (selected.follows) page.emplace(selected.run.runs_folder);
      return run_command(selected.run);
    };
  });
}

void add_check(CLI::App& app, Selected& selected) {
  CheckFlags& flags = selected.check;
  CLI::App* check = app.add_subcommand("check", "Judge histories without running anything");
  add(check, "files", flags.files, "FILE",
      "Histories of any tool (history.jsonl, Jepsen's history.edn, logs), drawings, run folders; "
      "- for standard input")
      ->required();
  add(check, "--model", flags.model, "NAME",
      "What the object is (faultrig list models); else what the file says", "cas-register");
  add(check, "--checker", flags.checker, "NAME",
      "Instead of a model: single properties (faultrig list checkers)");
  check->add_option("--promise", flags.promise, "With --checker: what reads must show, and when")
      ->check(CLI::IsMember({"linearizable", "eventual"}));
  add(check, "--rules", flags.rules, "RULES",
      "Judge what the nodes of a run logged, or other logs: as `run --rules`, or a target.toml");
  add(check, "--initial", flags.initial, "JSON", "Its initial value", "null");
  add(check, "--format", flags.format, "NAME",
      "One of " + history_format_names() + "; else found by the content");
  check
      ->add_option("--keyed", flags.keyed,
                   "Are values pairs [key, value]? no: no other field names the object either")
      ->check(CLI::IsMember({"yes", "no", "auto"}))
      ->default_str("auto");
  check->add_flag("--merge", flags.merge,
                  "The files are parts of one history, put together by their times");
  check
      ->add_option("--consistency", flags.consistency,
                   "The promise to hold it against; else that of the run's workload")
      ->check(CLI::IsMember(consistency_names()))
      ->default_str("linearizable, of transactions strict-serializable");
  check->add_flag("--ladder", flags.ladder, "The strongest promises that hold");
  add(check, "--assume", flags.assume, "LIST",
      "What registers in transactions promise: sequential-keys, linearizable-keys ...");
  add(check, "--transaction-order", flags.transaction_order, "FILE",
      "In which order the database carried transactions out: a map by index");
  add(check, "--order", flags.order_file, "FILE",
      "Writes the order that shows a valid history linearizable, as JSON lines");
  add(check, "--check-limit", flags.limit, "LIMIT",
      "Budget like 60s,4GiB; past it the verdict is unknown");
  add(check, "--threads", flags.threads, "N", "Keys judged at a time", "2")
      ->check(CLI::Range(1, 256));
  add(check, "--junit", flags.junit, "FILE", "Write a JUnit report, a suite for each history");
  add(check, "--html", flags.html, "FILE", "Write a page on the history, of which there is one");
  check->add_flag("--quiet", flags.quiet, "Only the verdict lines");
  check->callback([&] { selected.command = [&] { return check_command(selected.check); }; });
}

void add_selftest(CLI::App& app, Selected& selected) {
  SelftestFlags& flags = selected.selftest;
  CLI::App* selftest = app.add_subcommand(
      "selftest", "Find every planted bug of a target, and nothing in the clean one");
  add(selftest, "--target", flags.target, "NAME", "Bundled target", flags.target);
  add(selftest, "--bug", flags.bug, "NAME", "Only this planted bug");
  add(selftest, "--budget", flags.budget, "TIME", "Time for all; what is not tried is unknown",
      flags.budget);
  add(selftest, "--finds", flags.finds, "N", "Finds after which a bug counts as well known", "5")
      ->check(CLI::Range(1, 1000));
  add(selftest, "--threads", flags.threads, "N", "Runs at a time", "2")->check(CLI::Range(1, 256));
  add(selftest, "--json", flags.json, "FILE", "Where the table goes as JSON; else the runs folder");
  add(selftest, "--record", flags.record, "FILE", "Where the signatures for hints go");
  selftest->add_flag("--markdown", flags.markdown, "Print the table as it stands in the manual");
  add(selftest, "--runs", flags.runs_folder, "FOLDER", "Where run folders are made", "runs");
  selftest->callback(
      [&] { selected.command = [&] { return selftest_command(selected.selftest); }; });
}

void add_again(CLI::App& app, Selected& selected) {
  ReplayFlags& replay_flags = selected.replay;
  CLI::App* replay = app.add_subcommand("replay", "Repeat a stored simulated run, exactly");
  add(replay, "run", replay_flags.run, "RUN", "Run folder")->required();
  add(replay, "--target", replay_flags.target, "TARGET", "Where the target is, if it has moved");
  replay->add_flag("--compare", replay_flags.compare,
                   "Run twice and name the first step and the first draw that differ");
  add(replay, "--junit", replay_flags.junit, "FILE", "Write a JUnit report of the repeated run");
  add(replay, "--html", replay_flags.html, "FILE", "Write the page of the repeated run");
  replay->add_flag("--quiet", replay_flags.quiet, "Only whether it was the same");
  replay->callback([&] { selected.command = [&] { return replay_command(selected.replay); }; });

  ShrinkFlags& flags = selected.shrink;
  CLI::App* shrink =
      app.add_subcommand("shrink", "Find the fewest faults and operations that still fail");
  add(shrink, "run", flags.run, "RUN", "Run folder of a simulated run that failed")->required();
  add(shrink, "--budget", flags.budget, "TIME", "Time for all of it; 30m with --backend machine",
      "60s");
  add(shrink, "--threads", flags.threads, "N", "Runs at a time", "2")->check(CLI::Range(1, 256));
  add(shrink, "--runs", flags.runs_folder, "FOLDER", "Where run folders are made", "runs");
  shrink->add_flag("--quiet", flags.quiet, "Only the result");
  shrink->callback([&] { selected.command = [&] { return shrink_command(selected.shrink); }; });
}

void add_others(CLI::App& app, Selected& selected) {
  CLI::App* list = app.add_subcommand("list", "Show what there is");
  add(list, "what", selected.list.what, "WHAT",
      "targets, workloads, faults, backends, models, checkers, plans, runs")
      ->required();
  add(list, "name", selected.list.name, "NAME", "With targets: only this one, with its bugs");
  add(list, "--backend", selected.list.backend, "NAME",
      "With faults: which work there, and why not");
  add(list, "--runs", selected.list.runs_folder, "FOLDER", "Folder of run folders", "runs");
  list->callback([&] { selected.command = [&] { return list_command(selected.list); }; });

  CLI::App* show = app.add_subcommand("show", "Open the page of a run in the browser");
  add(show, "run", selected.show.run, "RUN", "Run folder", "runs/latest");
  add(show, "--runs", selected.show.runs_folder, "FOLDER", "Folder of run folders", "runs");
  show->callback([&] { selected.command = [&] { return show_command(selected.show); }; });

  CLI::App* serve =
      app.add_subcommand("serve", "Show past runs in a browser: search, filter, compare two");
  add(serve, "--runs", selected.serve.runs_folder, "FOLDER", "Folder of run folders", "runs");
  add(serve, "--port", selected.serve.port, "N", "On 127.0.0.1; 0 takes any that is free", "8321");
  serve->callback([&] { selected.command = [&] { return serve_command(selected.serve); }; });

  CLI::App* doctor = app.add_subcommand("doctor", "Try what a run needs from this machine");
  add(doctor, "--runs", selected.doctor.runs_folder, "FOLDER", "Folder of run folders", "runs");
  doctor->callback([&] { selected.command = [&] { return doctor_command(selected.doctor); }; });

  CLI::App* clean = app.add_subcommand("clean", "Undo what killed runs left behind");
  add(clean, "--runs", selected.clean.runs_folder, "FOLDER", "Folder of run folders", "runs");
  clean->callback([&] { selected.command = [&] { return clean_command(selected.clean); }; });
}

void add_init(CLI::App& app, Selected& selected) {
  CLI::App* init =
      app.add_subcommand("init", "Write suite.toml and a workflow for CI; or a node in a language");
  add(init, "language", selected.init.language, "LANGUAGE",
      "Write an example node with this kit, such as python or go; without one, write a suite");
  add(init, "--lab", selected.init.lab, "LAB", "Write this lab's starter instead of the example");
  add(init, "folder", selected.init.folder, "FOLDER", "Where the files go", ".");
  init->callback([&] {
    if (!selected.command) selected.command = [&] { return init_command(selected.init); };
  });
}

// The flags of `run` are short for --set kubernetes.KEY=VALUE.
void add_kubernetes(CLI::App& app, Selected& selected) {
  CLI::App* run = app.get_subcommand("run");
  const auto set = [&selected](const std::string& key, const Value& value) {
    selected.run.settings.push_back(fmt::format("kubernetes.{}={}", key, value.to_string()));
  };
  for (const std::string key : {"context", "namespace"}) {
    run->add_option_function<std::string>(
           "--" + key, [set, key](const std::string& name) { set(key, name); },
           fmt::format("On Kubernetes: use this {} instead of the manifest's", key))
        ->type_name("NAME");
  }
  run->add_flag_callback(
      "--dry-run", [set] { set("dry_run", true); },
      "On Kubernetes: only print what the run would create and the rights it needs");

  InitKubernetesFlags& flags = selected.init_kubernetes;
  CLI::App* init = app.get_subcommand("init")->add_subcommand(
      "kubernetes", "Write the manifest of a running StatefulSet");
  add(init, "--context", flags.context, "NAME", "The context of kubectl")->required();
  add(init, "--namespace", flags.name_space, "NAME", "The StatefulSet's namespace")->required();
  add(init, "--statefulset", flags.statefulset, "NAME", "The StatefulSet to test")->required();
  add(init, "--image", flags.image, "IMAGE", "An image with a shell, for the agent pods");
  add(init, "folder", flags.folder, "FOLDER", "Where to write target.toml", ".");
  init->callback([&] { selected.command = [&] { return init_kubernetes(flags); }; });
}

void add_client(CLI::App& app, Selected& selected) {
  ClientTestFlags& flags = selected.client_test;
  CLI::App* client = app.add_subcommand("client", "Try client programs");
  client->require_subcommand(1);
  CLI::App* test =
      client->add_subcommand("test", "Try a client program against a server that misbehaves");
  test->prefix_command();  // from the program on all words are its own
  add(test, "--server", flags.server, "ADDRESS:PORT",
      "A server that is running; else a built-in store for HTTP, Redis and JSON lines");
  add(test, "--workload", flags.workload, "NAME", "Whose requests are sent; else what it answers");
  add(test, "--patience", flags.patience, "TIME", "How long an answer is held back",
      flags.patience);
  test->footer(
      "Then the program and its arguments, with {node} and {address}:{port}; or a target.toml:\n"
      "  faultrig client test python3 client.py {node} {address}:{port}");
  test->callback([&flags, &selected, test] {
    flags.command = test->remaining();
    selected.command = [&flags] { return client_test_command(flags); };
  });
}

// Says it in our words, with the nearest command, before the parser would complain of its own.
void refuse_unknown_command(const CLI::App& app, const std::string& word) {
  std::vector<std::string> commands;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; })) {
    commands.push_back(command->get_name());
  }
  if (word.starts_with("-") || std::ranges::count(commands, word) > 0) return;
  throw UsageError("unknown command `" + word + "`", did_you_mean(word, commands));
}

// The command that the line names, and how to ask for its flags.
std::pair<const CLI::App*, std::string> called_command(const CLI::App& app) {
  const CLI::App* command = &app;
  std::string name = "faultrig";
  while (!command->get_subcommands().empty()) {
    command = command->get_subcommands().front();
    name += " " + command->get_name();
  }
  return {command, "see `" + name + " --help`"};
}

// Names the word that the command does not know, and the flag that was meant.
void refuse_unknown_words(const CLI::App& app) {
  const auto [command, help] = called_command(app);
  std::vector<std::string> flags;
  for (const CLI::Option* option : command->get_options()) {
    for (const std::string& flag : option->get_lnames()) flags.push_back("--" + flag);
  }
  const std::vector<std::string> words = app.remaining(true);
  for (const std::string& word : words) {
    if (!word.starts_with("-")) continue;
    const std::string flag = word.substr(0, word.find('='));
    const std::string ours = command->get_name() == "run" ? flag_for(flag) : "";
    throw UsageError("unknown flag `" + flag + "`",
                     ours.empty() ? did_you_mean(flag, flags, help) : ours);
  }
  if (!words.empty()) throw UsageError("one word too many: `" + words.front() + "`", help);
}

// At the end of each command's help.
void show_examples(CLI::App& app) {
  app.footer(
      "Exit codes: 0 valid, 1 anomaly, 2 unknown, 3 environment, 4 nothing selected,\n"
      "130 interrupted, 254 usage, 255 internal error.\n"
      "Start with: faultrig run raft_kv --bug raft-double-vote --backend sim --until-anomaly");
  for (CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; })) {
    std::string footer;
    for (const Example& example : examples) {
      if (example.command != command->get_name()) continue;
      footer += fmt::format("{}  {}", footer.empty() ? "For example\n" : "\n", example.line);
    }
    command->footer(footer);
  }
}

// What packages and shells ask for: `--manual KIND`, `--words KIND [TARGET]`.
std::optional<std::string> text_for_tools(const CLI::App& app, int argc, char** argv) {
  const std::string flag = argc >= 3 ? argv[1] : "";
  if (flag == "--manual") return manual_page(app, argv[2]);
  if (flag != "--words") return std::nullopt;
  const std::vector<std::string> words = words_of_kind(argv[2], argc > 3 ? argv[3] : "");
  return fmt::format("{}\n", fmt::join(words, "\n"));
}

}  // namespace

int run_command_line(int argc, char** argv) {
  CLI::App app{"faultrig finds the moments when a distributed system breaks its promises",
               "faultrig"};
  app.set_version_flag("--version", std::string("faultrig ") + version_text);
  constexpr std::size_t usual_width = 98;
  shape_help(app, terminal_columns(stdout).value_or(usual_width));
  app.require_subcommand(1);
  Selected selected;
  add_run(app, selected);
  add_check(app, selected);
  add_selftest(app, selected);
  add_again(app, selected);
  add_others(app, selected);
  add_branch_command(app, selected.command);
  add_bundle_command(app, selected.command);
  add_suite_commands(app, selected.command);
  add_grade_commands(app, selected.command);
  add_init(app, selected);
  add_kubernetes(app, selected);
  add_client(app, selected);
  show_examples(app);
  if (const auto text = text_for_tools(app, argc, argv)) {
    fmt::print("{}", *text);
    return static_cast<int>(ExitCode::valid);
  }
  if (argc == 1) {
    fmt::print("{}", app.help());
    return static_cast<int>(ExitCode::usage);
  }
  if (argc > 1) {
    const int refused = with_exit_codes([&] {
      refuse_unknown_command(app, argv[1]);
      return ExitCode::valid;
    });
    if (refused != 0) return refused;
  }
  // Found on the PATH it was called by its name alone.
  if (std::string(argv[0]).find('/') != std::string::npos) {
    selected.run.program = selected.shrink.program = argv[0];
  }
  try {
    app.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    if (error.get_exit_code() == 0) {  // --help, --version
      app.exit(error);
      return static_cast<int>(ExitCode::valid);
    }
    return with_exit_codes([&]() -> ExitCode {
      if (error.get_exit_code() == static_cast<int>(CLI::ExitCodes::ExtrasError))
        refuse_unknown_words(app);
      throw UsageError(error.what(), called_command(app).second);
    });
  }
  return with_exit_codes(selected.command);
}

}  // namespace faultrig
