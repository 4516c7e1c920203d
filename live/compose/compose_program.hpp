// Docker Compose as the reader of compose files: `docker compose config` prints a file with its
// overrides, `extends`, `include` and variables resolved. It needs no engine.
//
// Cost: two or three short child processes.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace faultrig::live {

struct ComposeProgram {
  std::vector<std::string> command;  // {"docker", "compose"}
  std::string version;               // "5.5.1", or "dev" in some builds
};

// Compose 2 or newer, as a plugin of `docker` or as `docker-compose`. FAULTRIG_COMPOSE may name the
// program, or be "builtin" to use none. Throws UsageError if the program it names does not work.
std::optional<ComposeProgram> find_compose();

// The command with a `--file` option for each file.
std::vector<std::string> compose_command(const ComposeProgram& program,
                                         const std::vector<std::string>& files);

struct ComposeConfig {
  std::string text;             // YAML in which a dollar sign stands for itself
  std::set<std::string> unset;  // the variables that the files use and nobody has set
  std::string error;            // why Compose rejects the files; empty if it accepts them
};
ComposeConfig compose_config(const ComposeProgram& program, const std::vector<std::string>& files);

}  // namespace faultrig::live
