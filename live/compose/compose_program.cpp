#include "live/compose/compose_program.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <sstream>

#include "harness/errors.hpp"
#include "live/child_command.hpp"

namespace faultrig::live {
namespace {

std::optional<ComposeProgram> try_compose(const std::vector<std::string>& command) {
  std::vector<std::string> words = command;
  words.insert(words.end(), {"version", "--short"});
  ChildResult result;
  try {
    result = run_to_end(words, ChildOutput::output);
  } catch (const EnvironmentError&) {
    return std::nullopt;
  }
  std::string version = result.output.substr(0, result.output.find('\n'));
  if (version.starts_with('v')) version.erase(0, 1);
  // Compose 1 knows neither `name` nor `include`.
  if (result.exit_code != 0 || version.empty() || version.starts_with("1.")) return std::nullopt;
  return ComposeProgram{command, version};
}

// From the warning: msg="The \"TAG\" variable is not set. Defaulting to a blank string."
void note_unset_variable(const std::string& warning, std::set<std::string>& unset) {
  constexpr std::string_view before = R"(The \")", after = R"(\" variable is not set)";
  const std::size_t start = warning.find(before), end = warning.find(after);
  if (start == std::string::npos || end == std::string::npos || end < start) return;
  unset.insert(warning.substr(start + before.size(), end - start - before.size()));
}

}  // namespace

std::optional<ComposeProgram> find_compose() {
  const char* const variable = std::getenv("FAULTRIG_COMPOSE");
  const std::string named = variable == nullptr ? "" : variable;
  if (named == "builtin") return std::nullopt;
  if (named.empty()) {
    if (auto plugin = try_compose({"docker", "compose"})) return plugin;
    return try_compose({"docker-compose"});
  }
  if (auto program = try_compose({named})) return program;
  throw UsageError(fmt::format("FAULTRIG_COMPOSE={} is not Docker Compose 2 or newer", named),
                   "set it to the path of docker-compose, or to `builtin`");
}

std::vector<std::string> compose_command(const ComposeProgram& program,
                                         const std::vector<std::string>& files) {
  std::vector<std::string> words = program.command;
  for (const std::string& file : files) words.insert(words.end(), {"--file", file});
  return words;
}

ComposeConfig compose_config(const ComposeProgram& program, const std::vector<std::string>& files) {
  std::vector<std::string> words = compose_command(program, files);
  words.emplace_back("config");
  const ChildResult result = run_to_end(words, ChildOutput::output_and_errors);
  ComposeConfig config;
  std::istringstream lines(result.output);
  std::string text;
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("time=\"") || line.starts_with("WARN[")) {
      note_unset_variable(line, config.unset);
    } else {
      text += line + "\n";
    }
  }
  if (result.exit_code != 0) {
    config.error = text.substr(0, text.find_last_not_of('\n') + 1);
    if (config.error.empty()) config.error = fmt::format("exit {}", result.exit_code);
    return config;
  }
  // Compose doubles every dollar sign, so that its output is a compose file again.
  for (std::size_t i = 0; i < text.size(); ++i) {
    config.text += text[i];
    if (text.compare(i, 2, "$$") == 0) ++i;
  }
  return config;
}

}  // namespace faultrig::live
