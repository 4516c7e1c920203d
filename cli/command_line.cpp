// The flag parser: turns the command line into a command's flags and calls it. No logic.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <memory>
#include <optional>
#include <span>
#include <utility>

#include "checkers/history/any_history.hpp"
#include "checkers/promises.hpp"
#include "cli/branch_command.hpp"
#include "cli/bundle_command.hpp"
#include "cli/commands.hpp"
#include "cli/flag_definitions.hpp"
#include "cli/grade/grade_command.hpp"
#include "cli/help_formatter.hpp"
#include "cli/init_command.hpp"
#include "cli/init_kubernetes.hpp"
#include "cli/maelstrom_options.hpp"
#include "cli/manual_pages.hpp"
#include "cli/search/search_runs.hpp"
#include "cli/serve_command.hpp"
#include "cli/suite_command.hpp"
#include "cli/try_command.hpp"
#include "harness/errors.hpp"
#include "harness/plan/plan_fields.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

// What one parse selects.
struct Selected {
  RunFlags run;
  CheckFlags check;
  ShrinkFlags shrink;
  bool follows = false;  // a page follows the run
  ClientTestFlags client_test;
  InitFlags init;
  InitKubernetesFlags init_kubernetes;
  SelectedCommand command;
};

// One for each value of a plan that has a flag.
void add_fields(CLI::App* run, std::map<std::string, std::string>& given) {
  const RunPlan usual;
  for (const PlanField& field : plan_fields) {
    if (field.flag.empty()) continue;
    const std::string flag(field.flag), help(field.help);
    const std::string names = flag == "--workload"      ? "-w," + flag
                              : flag == "--consistency" ? flag + ",--promise"
                                                        : flag;
    if (type_of(field).empty()) {
      run->add_flag_callback(
          flag, [&given, flag] { given[flag] = ""; }, help);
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
  CLI::App* run = app.add_subcommand("run", "Start a cluster, inject faults and check the history");
  add(run, "target", flags.target, "TARGET",
      "A target.toml, a compose.yaml, a bundled target (see faultrig list targets) or a Maelstrom "
      "program");
  add(run, "arguments", flags.arguments, "ARGUMENT",
      "Arguments for the program, as in run python3 echo.py; put them after -- if they start with "
      "a dash");
  add(run, "--plan", flags.plan, "PLAN",
      "Read the settings from a plan file or a bundled plan (see faultrig list plans)");
  add(run, "--faults", flags.faults, "LIST",
      "Faults to inject, comma-separated, or none (see faultrig list faults; the default depends "
      "on the workload)");
  add(run, "--bug", flags.bugs, "NAME",
      "Enable a planted bug, as NAME or NAME@node; may be repeated");
  add_fields(run, flags.fields);
  add(run, "--topology", flags.topology, "NAME",
      "Topology for -w broadcast: grid, line, total, or tree2 to tree4", "grid");
  add(run, "--seed", flags.seed, "N", "Seed for all random choices");
  add(run, "--hosts", flags.hosts, "FILE", "With --backend ssh: the file that lists the hosts");
  add(run, "--seeds", flags.seeds, "FIRST..LAST",
      "Run every seed in the range (--backend sim or vm)");
  run->add_flag("--until-anomaly", flags.until_anomaly,
                "Try seeds until one fails (--backend sim or vm)");
  add_search_flags(*run, flags);
  add(run, "--check-limit", flags.check_limit, "LIMIT",
      "Time and memory limit for checking, such as 60s,4GiB; beyond it the verdict is unknown");
  run->add_flag("--ladder", flags.ladder, "Also report the strongest consistency models that hold");
  add(run, "--threads", flags.threads, "N", "Parallel runs; a live search uses as many as fit",
      "2");
  add(run, "--set", flags.settings, "TABLE.KEY=VALUE",
      "Set an option of the target, client, workload, nemesis or backend; may be repeated");
  add(run, "--name", flags.name, "NAME", "Name of the run folder (default: the target's name)");
  add_runs_folder(run, flags.runs_folder);
  add(run, "--junit", flags.junit, "FILE", "Also write a JUnit report to this file");
  add(run, "--html", flags.html, "FILE", "Also write the HTML report to this file");
  run->add_flag("--live", selected.follows, "Follow the run in a browser, on 127.0.0.1");
  run->add_flag("--quiet", flags.quiet, "Print only the verdict line");
  run->add_flag("--verbose", flags.verbose, "Print all tables and the full explanation");
  run->add_flag("--no-color", flags.no_color, "Do not use colors");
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
  CLI::App* check = app.add_subcommand("check", "Check recorded histories");
  add(check, "files", flags.files, "FILE",
      "History files (history.jsonl, Jepsen's history.edn, logs, drawings) or run folders; - reads "
      "standard input")
      ->required();
  add(check, "--model", flags.model, "NAME",
      "Data type to check against (see faultrig list models), unless the file implies one",
      "cas-register");
  add(check, "--checker", flags.checker, "NAME",
      "Use a property checker instead of a model (see faultrig list checkers)");
  add(check, "--rules", flags.rules, "RULES",
      "Check node logs against rules, given as for `run --rules` or as a target.toml");
  add(check, "--initial", flags.initial, "JSON", "Initial value of the model", "null");
  add(check, "--format", flags.format, "NAME",
      "One of " + history_format_names() + " (default: detect it)");
  check
      ->add_option(
          "--keyed", flags.keyed,
          "Whether values are [key, value] pairs; no treats the whole history as one object")
      ->check(CLI::IsMember({"yes", "no", "auto"}))
      ->default_str("auto");
  check->add_flag("--merge", flags.merge, "Merge the files into one history, ordered by time");
  std::vector<std::string> models = consistency_names();
  models.emplace_back("eventual");
  check
      ->add_option("--consistency,--promise", flags.consistency,
                   "Consistency model to check; the default is that of the run, otherwise "
                   "linearizable, or strict-serializable for transactions")
      ->check(CLI::IsMember(models))
      ->take_last();
  check->add_flag("--ladder", flags.ladder, "Report the strongest consistency models that hold");
  add(check, "--assume", flags.assume, "LIST",
      "Guarantees to assume for transactional registers, such as sequential-keys or "
      "linearizable-keys");
  add(check, "--transaction-order", flags.transaction_order, "FILE",
      "The order in which the database executed the transactions, as a map from index to position");
  add(check, "--order", flags.order_file, "FILE",
      "Write the linearization of a valid history as JSON lines");
  add(check, "--check-limit", flags.limit, "LIMIT",
      "Time and memory limit for checking, such as 60s,4GiB; beyond it the verdict is unknown");
  add(check, "--threads", flags.threads, "N", "Threads for reading and for checking keys", "2")
      ->check(CLI::Range(1, 256));
  add(check, "--junit", flags.junit, "FILE",
      "Write a JUnit report with one test suite per history");
  add(check, "--html", flags.html, "FILE", "Write an HTML report (one history only)");
  check->add_flag("--quiet", flags.quiet, "Print only the verdict lines");
  check->callback([&] {
    const bool is_for_checker = flags.consistency == "eventual" ||
                                (flags.consistency == "linearizable" && !flags.checker.empty());
    if (is_for_checker) flags.promise = flags.consistency;
    if (flags.consistency == "eventual") flags.consistency.clear();
    selected.command = [&] { return check_command(selected.check); };
  });
}

void add_selftest(CLI::App& app, Selected& selected) {
  CLI::App* selftest = app.add_subcommand(
      "selftest", "Verify that faultrig finds a reference system's planted bugs");
  SelftestFlags& flags = flags_for(selftest, selected.command, selftest_command);
  add(selftest, "--target", flags.target, "NAME", "Bundled target", flags.target);
  add(selftest, "--bug", flags.bug, "NAME", "Look only for this planted bug");
  add(selftest, "--backend", flags.backend, "NAME", "Where the nodes run", flags.backend);
  add(selftest, "--hosts", flags.hosts, "FILE", "The hosts of the ssh backend");
  add(selftest, "--budget", flags.budget, "TIME",
      "Total time limit; bugs that were not tried are reported as unknown", "10m, or 3h if live");
  add(selftest, "--finds", flags.finds, "N",
      "Move on to the next bug after finding one this many times", "5")
      ->check(CLI::Range(1, 1000));
  add(selftest, "--threads", flags.threads, "N", "Parallel runs", "2")->check(CLI::Range(1, 256));
  add(selftest, "--json", flags.json, "FILE",
      "Write the results as JSON to this file (default: in the runs folder)");
  add(selftest, "--record", flags.record, "FILE",
      "Write the bug signatures that hints use to this file");
  selftest->add_flag("--markdown", flags.markdown, "Print the table as Markdown");
  add_runs_folder(selftest, flags.runs_folder);
}

void add_again(CLI::App& app, Selected& selected) {
  CLI::App* replay = app.add_subcommand("replay", "Reproduce a stored deterministic run exactly");
  ReplayFlags& replay_flags = flags_for(replay, selected.command, replay_command);
  add(replay, "run", replay_flags.run, "RUN", "Run folder")->required();
  add(replay, "--target", replay_flags.target, "TARGET", "Location of the target, if it has moved");
  replay->add_flag("--compare", replay_flags.compare,
                   "Replay twice and report the first step or random choice that differs");
  add(replay, "--junit", replay_flags.junit, "FILE", "Write a JUnit report of the replay");
  add(replay, "--html", replay_flags.html, "FILE", "Write the HTML report of the replay");
  replay->add_flag("--quiet", replay_flags.quiet, "Print only whether the replay matched");

  ShrinkFlags& flags = selected.shrink;
  CLI::App* shrink =
      app.add_subcommand("shrink", "Minimize the faults and operations of a failing run");
  add(shrink, "run", flags.run, "RUN", "Folder of an invalid run")->required();
  add(shrink, "--budget", flags.budget, "TIME", "Total time limit; 30m with --backend vm", "60s");
  add(shrink, "--threads", flags.threads, "N", "Parallel runs", "2")->check(CLI::Range(1, 256));
  add_runs_folder(shrink, flags.runs_folder);
  shrink->add_flag("--quiet", flags.quiet, "Print only the result");
  shrink->callback([&] { selected.command = [&] { return shrink_command(selected.shrink); }; });
}

void add_others(CLI::App& app, Selected& selected) {
  CLI::App* list =
      app.add_subcommand("list", "List targets, workloads, faults, backends, models and more");
  ListFlags& list_flags = flags_for(list, selected.command, list_command);
  add(list, "what", list_flags.what, "WHAT",
      "targets, workloads, faults, backends, models, checkers, plans, runs")
      ->required();
  add(list, "name", list_flags.name, "NAME", "With targets: show this target and its planted bugs");
  add(list, "--backend", list_flags.backend, "NAME",
      "With faults: show which ones this backend supports");
  add_runs_folder(list, list_flags.runs_folder);

  CLI::App* show = app.add_subcommand("show", "Open a run's report in the browser");
  ShowFlags& show_flags = flags_for(show, selected.command, show_command);
  add(show, "run", show_flags.run, "RUN", "Run folder", "runs/latest");
  add_runs_folder(show, show_flags.runs_folder);

  CLI::App* serve = app.add_subcommand("serve", "Browse, search and compare stored runs");
  ServeFlags& serve_flags = flags_for(serve, selected.command, serve_command);
  add_runs_folder(serve, serve_flags.runs_folder);
  add(serve, "--port", serve_flags.port, "N", "Port on 127.0.0.1; 0 picks a free one", "8321");

  CLI::App* doctor = app.add_subcommand("doctor", "Check that this host can run tests");
  DoctorFlags& doctor_flags = flags_for(doctor, selected.command, doctor_command);
  add_runs_folder(doctor, doctor_flags.runs_folder);

  CLI::App* clean = app.add_subcommand("clean", "Remove what killed runs left behind");
  CleanFlags& clean_flags = flags_for(clean, selected.command, clean_command);
  add_runs_folder(clean, clean_flags.runs_folder);
}

void add_init(CLI::App& app, Selected& selected) {
  CLI::App* init = app.add_subcommand("init", "Create a manifest, a CI suite or an example node");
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
  CLI::App* client = app.add_subcommand("client", "Test a client program of your own");
  client->require_subcommand(1);
  CLI::App* test =
      client->add_subcommand("test", "Test a client program against a misbehaving server");
  test->prefix_command();  // from the program on all words are its own
  add(test, "--server", flags.server, "ADDRESS:PORT",
      "Use this running server (default: a built-in store for HTTP, Redis and JSON lines)");
  add(test, "--workload", flags.workload, "NAME",
      "Workload whose requests are sent (default: detect it)");
  add(test, "--timeout,--patience", flags.patience, "TIME", "How long to withhold a response",
      flags.patience);
  test->footer(
      "After the options, give a target.toml or the program and its arguments:\n  faultrig client "
      "test python3 client.py {node} {address}:{port}");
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
  throw UsageError("unknown command `" + word + "`", word == "search"
                                                         ? "did you mean `faultrig run --search`?"
                                                         : did_you_mean(word, commands));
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
  if (!words.empty()) throw UsageError("unexpected argument `" + words.front() + "`", help);
}

// At the end of each command's help.
void show_examples(CLI::App& app) {
  app.footer(
      "Exit codes: 0 valid, 1 invalid, 2 unknown, 3 setup error, 4 nothing selected,\n130 "
      "interrupted, 254 usage error, 255 internal error.\n\nTo see it find a bug:\n  faultrig run "
      "raft_kv --bug raft-double-vote --backend sim --until-anomaly");
  for (CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; })) {
    std::string footer;
    for (const Example& example : examples) {
      if (example.command != command->get_name()) continue;
      footer += fmt::format("{}  {}", footer.empty() ? "Examples:\n" : "\n", example.line);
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
  CLI::App app{"faultrig tests distributed systems by injecting faults and checking histories",
               "faultrig"};
  app.set_version_flag("--version", std::string("faultrig ") + version_text);
  shape_help(app, terminal_columns(stdout).value_or(80));
  app.require_subcommand(1);
  Selected selected;
  add_run(app, selected);
  add_try_command(app, selected.command);
  add_check(app, selected);
  add_selftest(app, selected);
  add_again(app, selected);
  add_others(app, selected);
  add_branch_command(app, selected.command);
  add_bundle_command(app, selected.command);
  add_suite_commands(app, selected.command);
  add_grade_commands(app, selected.command);
  add_init(app, selected);
  add_init_options(*app.get_subcommand("init"), selected.init);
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
  // Found on the PATH it was called by its name alone. Only faultrig itself calls it in libexec.
  const std::string_view called_as = argv[0];
  if (called_as.find('/') != called_as.npos && !called_as.ends_with("/libexec/faultrig/faultrig")) {
    selected.run.program = selected.shrink.program = argv[0];
  }
  // CLI11 would refuse the words after -- if the program has had an argument before.
  const bool is_run = std::string_view(argv[1]) == "run";
  char** const dashes = is_run ? std::find(argv, argv + argc, std::string_view("--")) : argv + argc;
  try {
    app.parse(static_cast<int>(dashes - argv), argv);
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
  for (const char* word : std::span(std::min(dashes + 1, argv + argc), argv + argc)) {
    RunFlags& run = selected.run;
    (run.target.empty() ? run.target : run.arguments.emplace_back()) = word;
  }
  return with_exit_codes(selected.command);
}

}  // namespace faultrig
