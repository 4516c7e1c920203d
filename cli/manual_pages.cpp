#include "cli/manual_pages.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <iterator>
#include <vector>

#include "checkers/invariants/catalog.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/promises.hpp"
#include "checkers/strings.hpp"
#include "cli/commands.hpp"
#include "cli/help_formatter.hpp"
#include "cli/init_command.hpp"
#include "cli/reference/generated_files.hpp"
#include "cli/reference/input_formats.hpp"
#include "harness/errors.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/spellings.hpp"
#include "runner/backend.hpp"
#include "runner/bundled.hpp"
#include "workloads/workload.hpp"

namespace faultrig {
namespace {

using Commands = std::vector<const CLI::App*>;
using CommandOptions = std::vector<const CLI::Option*>;

Commands commands_of(const CLI::App& app) { return app.get_subcommands({}); }
CommandOptions options_of(const CLI::App& app) {
  return app.get_options([](const CLI::Option* option) { return !option->get_group().empty(); });
}
// Those of commands below it as well: `lab check`.
CommandOptions all_options_of(const CLI::App& app) {
  CommandOptions options = options_of(app);
  for (const CLI::App* below : commands_of(app)) {
    const CommandOptions more = options_of(*below);
    options.insert(options.end(), more.begin(), more.end());
  }
  return options;
}

// A line of text in roff: no backslash of its own, hyphens that can be copied, no dot in front.
std::string roff(const std::string& text) {
  std::string line = strings::replace_all(strings::replace_all(text, "\\", "\\e"), "-", "\\-");
  if (line.starts_with('.') || line.starts_with('\'')) line = "\\&" + line;
  return strings::replace_all(line, "\n", "\n.br\n");
}

void describe_option(std::string& page, const CLI::Option& option) {
  const std::string name = option.get_positional() ? option.get_name(true) : option.get_name();
  const bool takes_value = option.get_items_expected_max() > 0 && !option.get_positional();
  // A long list of words in one piece would be wider than a page.
  constexpr std::size_t longest = 60;
  std::string type = value_placeholder(option), about = option.get_description();
  if (type.size() > longest) {
    about += ". One of " + strings::replace_all(type.substr(1, type.size() - 2), ",", ", ");
    type = "NAME";
  }
  const std::string value = takes_value ? " \\fI" + roff(type) + "\\fR" : "";
  const std::string default_value = option.get_default_str();
  page += fmt::format(".TP\n\\fB{}\\fR{}{}\n{}\n", roff(name), value,
                      default_value.empty() ? "" : " [" + roff(default_value) + "]", roff(about));
}

void show_examples(std::string& page, std::string_view command) {
  for (const Example& example : examples) {
    if (!command.empty() && example.command != command) continue;
    page += fmt::format(".TP\n\\fB{}\\fR\n{}\n", roff(std::string(example.line)),
                        roff(std::string(example.what)));
  }
}

constexpr std::string_view exit_status = R"(.SH EXIT STATUS
.TP
.B 0
Valid: no anomaly was found, and enough was checked.
.TP
.B 1
Invalid: an anomaly was found, or a limit was missed.
.TP
.B 2
Unknown: the run exercised too little, or a checker could not decide.
.TP
.B 3
A setup or environment error.
.TP
.B 4
Nothing was selected.
.TP
.B 130
Interrupted.
.TP
.B 254
A usage error.
.TP
.B 255
An internal error.
)";

constexpr std::string_view files_and_environment = R"(.SH FILES
.TP
.I runs/latest
The folder of the last run: report.html, story.txt, verdict.json, history.jsonl, run.json and
plan.toml.
.TP
.I target.toml
The manifest of a system under test.
.SH ENVIRONMENT
.TP
.B BROWSER
The program that opens reports for
.BR "faultrig show" .
.TP
.B NO_COLOR
Turns colors off.
)";

std::string man_page(const CLI::App& app) {
  std::string page = fmt::format(
      ".TH FAULTRIG 1 \"\" \"faultrig {}\"\n.ad l\n.nh\n.SH NAME\nfaultrig \\- fault injection and "
      "history checking for distributed systems\n.SH SYNOPSIS\n.B faultrig\n\\fICOMMAND\\fR "
      "[\\fIOPTION\\fR]...\n.SH DESCRIPTION\n{}.\n.SH EXAMPLES\n",
      roff(std::string(version_text)), roff(app.get_description()));
  show_examples(page, "");
  page += ".SH COMMANDS\n";
  const auto describe = [&page](const CLI::App& command, const std::string& name) {
    page += fmt::format(".SS {}\n{}.\n", roff(name), roff(command.get_description()));
    for (const CLI::Option* option : options_of(command)) describe_option(page, *option);
  };
  for (const CLI::App* command : commands_of(app)) {
    describe(*command, command->get_name());
    for (const CLI::App* below : commands_of(*command)) {
      describe(*below, command->get_name() + " " + below->get_name());
    }
  }
  return page + std::string(exit_status) + std::string(files_and_environment);
}

// "{yes,no,auto}" in the name of the type: these words and no others.
std::string words_of(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  const std::size_t begin = type.find('{'), end = type.rfind('}');
  if (begin == std::string::npos || end == std::string::npos) return "";
  return strings::replace_all(type.substr(begin + 1, end - begin - 1), ",", " ");
}

// "    'run --plan') kind='plans' ;;": what the shell offers behind an option.
void offer_values(const CLI::App& command, const CLI::Option& option, std::string& cases) {
  const std::string name = option.get_name();
  const std::string words = words_of(option);
  const std::string_view kind = completion_kind(command.get_name(), name);
  if (words.empty() && kind.empty()) return;
  std::string names = fmt::format("'{} {}'", command.get_name(), name);
  for (const std::string& letter : option.get_snames()) {
    names += fmt::format("|'{} -{}'", command.get_name(), letter);
  }
  cases += fmt::format("    {}) {}='{}' ;;\n", names, words.empty() ? "kind" : "words",
                       words.empty() ? std::string(kind) : words);
}

// What stands behind `lab check` and `list targets`: a word of the kind that they take.
std::string third_words(const CLI::App& app) {
  std::string cases = "      'list targets') kind='targets' ;;\n";
  for (const CLI::App* command : commands_of(app)) {
    for (const CLI::App* below : commands_of(*command)) {
      for (const CLI::Option* option : options_of(*below)) {
        const std::string_view kind = completion_kind(command->get_name(), option->get_name(true));
        if (!option->get_positional() || kind.empty()) continue;
        cases += fmt::format("      '{} {}') kind='{}' ;;\n", command->get_name(),
                             below->get_name(), kind);
      }
    }
  }
  return cases;
}

// The commands and options of each, one `case` a command. Values are the words that the parser
// takes, those that `faultrig --words` prints, or files.
std::string bash_completion(const CLI::App& app) {
  std::string names, cases, values, arguments;
  for (const CLI::App* command : commands_of(app)) {
    names += (names.empty() ? "" : " ") + command->get_name();
    std::string flags, below;
    for (const CLI::App* each : commands_of(*command)) {
      below += (below.empty() ? "" : " ") + each->get_name();
    }
    // The words of a command's own argument include its subcommands.
    for (const CLI::Option* option : options_of(*command)) {
      if (option->get_positional()) below.clear();
    }
    if (!below.empty()) {
      arguments += fmt::format("    {}) words='{}' ;;\n", command->get_name(), below);
    }
    for (const CLI::Option* option : all_options_of(*command)) {
      if (option->get_positional() && !below.empty()) continue;
      if (option->get_positional()) {
        const std::string_view kind = completion_kind(command->get_name(), option->get_name(true));
        if (kind.empty()) continue;
        arguments += fmt::format("    {}) kind='{}' ;;\n", command->get_name(), kind);
        continue;
      }
      flags += (flags.empty() ? "" : " ") + option->get_name();
      offer_values(*command, *option, values);
    }
    cases += fmt::format("    {}) words='{}' ;;\n", command->get_name(), flags);
  }
  return fmt::format(R"(# Completion of faultrig's command line; made by `faultrig --manual bash`.
_faultrig() {{
  local word=${{COMP_WORDS[COMP_CWORD]}} before=${{COMP_WORDS[COMP_CWORD - 1]}} words= kind= list=
  if [ "$COMP_CWORD" -eq 1 ]; then
    mapfile -t COMPREPLY < <(compgen -W '{} --help --version' -- "$word")
    return
  fi
  case "${{COMP_WORDS[1]}} $before" in
{}  esac
  if [ "$COMP_CWORD" -eq 2 ]; then
    case "${{COMP_WORDS[1]}}" in
{}    esac
  elif [ "$COMP_CWORD" -eq 3 ]; then
    case "${{COMP_WORDS[1]}} ${{COMP_WORDS[2]}}" in
{}    esac
  fi
  if [ -z "$words$kind" ] && [[ $word == -* ]]; then
    case "${{COMP_WORDS[1]}}" in
{}    esac
  fi
  [ -z "$kind" ] || words=$("${{COMP_WORDS[0]}}" --words "$kind" "${{COMP_WORDS[2]}}" 2>/dev/null)
  if [ "$kind" = faults ] && [[ $word == *,* ]]; then list=${{word%,*}},; fi
  [ -z "$words" ] || mapfile -t COMPREPLY < <(compgen -P "$list" -W "$words" -- "${{word#"$list"}}")
  [ "$kind" != settings ] || compopt -o nospace 2>/dev/null || true
}}
complete -o default -F _faultrig faultrig
)",
                     names, values, arguments, third_words(app), cases);
}

std::string fish_completion(const CLI::App& app) {
  std::string script =
      "# Completion of faultrig's command line; made by `faultrig --manual fish`.\n";
  const auto quoted = [](const std::string& text) {
    return "'" + strings::replace_all(text, "'", "\\'") + "'";
  };
  const auto asked_for = [](std::string_view kind) {
    return fmt::format("(faultrig --words {} (commandline -opc)[3] 2>/dev/null)", kind);
  };
  for (const CLI::App* command : commands_of(app)) {
    script += fmt::format("complete -c faultrig -n __fish_use_subcommand -a {} -d {}\n",
                          command->get_name(), quoted(command->get_description()));
    for (const CLI::Option* option : all_options_of(*command)) {
      const std::string name = option->get_name(option->get_positional());
      const std::string_view kind = completion_kind(command->get_name(), name);
      if (option->get_positional() && !kind.empty()) {
        script += fmt::format("complete -c faultrig -n '__fish_seen_subcommand_from {}' -a {}\n",
                              command->get_name(), quoted(asked_for(kind)));
      }
      if (option->get_positional() || option->get_lnames().empty()) continue;
      const std::string words = kind.empty() ? words_of(*option) : asked_for(kind);
      script += fmt::format(
          "complete -c faultrig -n '__fish_seen_subcommand_from {}' -l {}{}{} -d {}\n",
          command->get_name(), option->get_lnames().front(),
          option->get_items_expected_max() > 0 ? " -r" : "",
          words.empty() ? "" : " -fa " + quoted(words), quoted(option->get_description()));
    }
  }
  return script;
}

struct Place {
  std::string_view command, option, kind;
};

constexpr Place places[] = {
    {"run", "target", "targets"},
    {"run", "--plan", "plans"},
    {"run", "--bug", "bugs"},
    {"run", "--faults", "faults"},
    {"run", "--backend", "backends"},
    {"run", "--workload", "workloads"},
    {"check", "--model", "models"},
    {"check", "--checker", "checkers"},
    {"selftest", "--target", "targets"},
    {"selftest", "--bug", "bugs"},
    {"list", "what", "lists"},
    {"list", "--backend", "backends"},
    {"grade", "lab", "labs"},
    {"lab", "lab", "labs"},
    {"run", "--consistency", "consistency"},
    {"run", "--set", "settings"},
    {"try", "target", "targets"},
    {"try", "--workload", "workloads"},
    {"try", "--set", "settings"},
    {"check", "--consistency", "consistency"},
    {"selftest", "--backend", "backends"},
    {"branch", "--with", "faults"},
    {"init", "language", "starters"},
    {"init", "--lab", "labs"},
};

template <typename List, typename Name>
std::vector<std::string> names_in(const List& list, Name name) {
  std::vector<std::string> names;
  std::ranges::transform(list, std::back_inserter(names),
                         [&](const auto& entry) { return std::string(entry.*name); });
  return names;
}

// What may stand before the equals sign of `--set`.
std::vector<std::string> setting_names(const std::string& target) {
  std::vector<std::string> names = settable_keys();
  try {
    const TargetManifest manifest = find_target(target);
    for (const auto& [name, entry] : manifest.options.entries()) names.push_back("target." + name);
  } catch (const UsageError&) {
    return names;  // the target is not written yet
  }
  return names;
}

std::vector<std::string> bugs_of(const std::string& target) {
  try {
    return names_in(find_target(target).bugs, &PlantedBug::name);
  } catch (const UsageError&) {
    return {};  // not written yet, or not to its end
  }
}

}  // namespace

std::optional<std::string> manual_page(const CLI::App& app, const std::string& kind) {
  if (kind == "man") return man_page(app);
  if (kind == "bash") return bash_completion(app);
  if (kind == "fish") return fish_completion(app);
  return generated_file(app, kind);
}

std::string_view completion_kind(std::string_view command, std::string_view option) {
  const auto* const found = std::ranges::find_if(places, [&](const Place& place) {
    return place.command == command && place.option == option;
  });
  return found == std::end(places) ? std::string_view() : found->kind;
}

std::vector<std::string> words_of_kind(std::string_view kind, const std::string& target) {
  if (kind == "targets") return bundled_targets();
  if (kind == "plans") return bundled_plans();
  if (kind == "bugs") return bugs_of(target);
  if (kind == "faults") {
    std::vector<std::string> words = fault_words();
    words.emplace_back("none");
    return words;
  }
  if (kind == "backends") return shown_backend_names();
  if (kind == "workloads") return names_in(workload_catalog(), &WorkloadDescription::name);
  if (kind == "models") return names_in(model_catalog(), &ModelDescription::name);
  if (kind == "checkers") return names_in(invariant_catalog(), &InvariantDescription::name);
  if (kind == "lists") return listable();
  if (kind == "generated") return generated_file_names();
  if (kind == "consistency") return promise_names();
  if (kind == "starters") {
    std::vector<std::string> words = kit_languages();
    words.insert(words.end(), {"http", "shop", "kubernetes"});
    return words;
  }
  if (kind == "settings") return setting_names(target);
  if (kind == "labs") return subfolders_with(share_folder() / "labs", "lab.toml");
  return {};
}

}  // namespace faultrig
