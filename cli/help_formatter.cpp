#include "cli/help_formatter.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <memory>
#include <string_view>
#include <vector>

#include "checkers/strings.hpp"
#include "reports/words.hpp"

namespace faultrig {

// How `--help` groups the commands and their flags. The most common ones come first.
struct HelpGroup {
  std::string_view command;  // whose help shows the group; "faultrig" for the commands themselves
  std::string_view title;
  std::string_view members;  // separated by spaces; whatever is in no group is listed last
};

inline constexpr HelpGroup help_groups[] = {
    {"faultrig", "Test a system", "init try run check doctor"},
    {"faultrig", "Investigate a run", "show shrink replay branch diff serve bundle"},
    {"faultrig", "CI and courses", "suite merge grade lab"},
    {"run", "Common options",
     "--workload --faults --duration --nodes --backend --consistency --seed --plan --set"},
    {"run", "Load and timing", "--clients --rate --timeout --latency --ready --settle"},
    {"run", "Checks",
     "--rules --limits --availability --ladder --stop-on-anomaly --keep-last --check-limit"},
    {"run", "Many runs", "--attempts --search --budget --seeds --until-anomaly --threads"},
    {"run", "Exhaustive simulation", "--exhaustive --operations --crashes --timers --max-runs"},
    {"run", "Kubernetes", "--context --namespace --dry-run"},
    {"run", "Output", "--live --html --junit --quiet --verbose --no-color --capture --name --runs"},
    {"check", "What to check", "--consistency --model --checker --ladder --rules --initial"},
    {"check", "Input", "--format --keyed --merge --assume --transaction-order"},
    {"check", "Output", "--html --junit --order --quiet"},
    {"suite", "Selecting cells", "--profile -k --last-failed --shard --times --resume"},
    {"suite", "Running", "--budget --jobs --repeat --seed --keep-seeds"},
    {"suite", "Output",
     "--html --junit --markdown --json --metrics --baseline --results --keep-all --quiet"},
    {"grade", "What to grade", "--item --seed --seeds --secret --rerun"},
    {"grade", "Running", "--jobs --time --control-group --live"},
    {"grade", "Output", "--html --csv --junit --gradescope --results --quiet"},
};

namespace {

// A command or a flag, with the lines that describe it.
struct HelpEntry {
  std::string name, text;
};

// The entries under the titles of `command`'s groups, followed by those that are in no group.
std::string grouped(std::string_view command, std::vector<HelpEntry> entries,
                    std::string_view kind) {
  std::string text;
  for (const HelpGroup& group : help_groups) {
    if (group.command != command) continue;
    std::string members;
    for (const std::string_view name : strings::words(group.members)) {
      const auto entry = std::ranges::find(entries, name, &HelpEntry::name);
      if (entry == entries.end()) continue;
      members += entry->text;
      entries.erase(entry);
    }
    if (!members.empty()) text += fmt::format("\n{}:\n{}", group.title, members);
  }
  if (entries.empty()) return text;
  text += text.empty() ? fmt::format("\n{}:\n", kind)
                       : fmt::format("\nOther {}:\n", strings::lower_case(kind));
  for (const HelpEntry& entry : entries) text += entry.text;
  return text;
}

class HelpFormatter final : public CLI::Formatter {
 public:
  explicit HelpFormatter(std::size_t width) : width_(width) {
    label("SUBCOMMAND", "COMMAND");
    label("Positionals", "Arguments");
  }

  std::string make_description(const CLI::App* app) const override {
    return wrapped(app->get_description(), "", width_);
  }

  // Commands come before flags, so both are listed here.
  std::string make_subcommands(const CLI::App* app, CLI::AppFormatMode /*mode*/) const override {
    std::vector<HelpEntry> commands, flags;
    for (const CLI::App* command : app->get_subcommands({})) {
      commands.push_back(
          {command->get_name(), row(command->get_name(), command->get_description(), 14)});
    }
    for (const CLI::Option* option : app->get_options({})) {
      if (option->get_group().empty() || !option->nonpositional()) continue;
      flags.push_back({option->get_name(), make_option(option, false)});
    }
    std::ranges::stable_partition(flags, [](const auto& flag) { return flag.name != "--help"; });
    return grouped(app->get_name(), std::move(commands), "Commands") +
           grouped(app->get_name(), std::move(flags), "Options");
  }
  std::string make_group(std::string title, bool is_positional,
                         std::vector<const CLI::Option*> options) const override {
    return is_positional ? Formatter::make_group(std::move(title), true, std::move(options)) : "";
  }

  // A flag's first long name is its usual one; further ones are old names, which stay hidden.
  std::string make_option(const CLI::Option* option, bool is_positional) const override {
    std::string name = is_positional ? value_placeholder(*option) : option->get_name();
    if (!is_positional && !option->get_snames().empty() && !option->get_lnames().empty()) {
      name = fmt::format("-{}, {}", option->get_snames().front(), name);
    }
    if (!is_positional && option->get_type_size() != 0) {
      name += " " + (has_many_words(*option) ? "NAME" : value_placeholder(*option));
    }
    if (is_positional && option->get_expected_max() > 1) name += "...";
    std::string about = make_option_desc(option);
    if (has_many_words(*option)) about += ". One of " + listed(value_placeholder(*option));
    if (option->get_type_size() != 0 && !option->get_default_str().empty()) {
      about += " [" + option->get_default_str() + "]";
    }
    return row(name, about, 26);
  }

 private:
  std::string row(const std::string& name, const std::string& about, std::size_t column) const {
    const std::string help = wrapped(about, std::string(column, ' '), width_);
    if (name.size() + 4 > column || help.size() < column) return "  " + name + "\n" + help;
    return fmt::format("  {:<{}}{}", name, column - 2, help.substr(column));
  }

  static bool has_many_words(const CLI::Option& option) {
    return value_placeholder(option).size() > 60;
  }
  // "{a,b}" as text that can be wrapped.
  static std::string listed(const std::string& words) {
    return strings::replace_all(words.substr(1, words.size() - 2), ",", ", ");
  }

  std::size_t width_;
};

}  // namespace

void shape_help(CLI::App& app, std::size_t width) {
  app.formatter(std::make_shared<HelpFormatter>(width));
}

std::string value_placeholder(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  const std::size_t begin = type.find('{');
  return begin == std::string::npos ? type.substr(0, type.find(':')) : type.substr(begin);
}

}  // namespace faultrig
