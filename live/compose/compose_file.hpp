// Reads a compose file, through Docker Compose where that is installed, and the block x-faultrig,
// which says what clients do:
//
//   x-faultrig:
//     ask: [db1, db2]       services that clients ask; absent: those that speak a known protocol
//     protocol: postgres    and all else that stands under [client] in a manifest
//     workload: set         or a list
//     consistency: [...]    as in a manifest
//     leader_log: "..."     as roles.leader_log in a manifest
//     crashes: {...}        and recovery: as those tables of a manifest
//     jobs: [init]          services that do their work and end
//     leave_out: [grafana]  services that are not started
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "live/compose/compose_syntax.hpp"
#include "live/compose/services.hpp"

namespace faultrig::live {

// An installed Docker Compose, used to read compose files: `docker compose config` prints a file
// with its overrides, `extends`, `include` and variables resolved. It needs no engine.
// Cost: two or three short child processes.
struct ComposeProgram {
  std::vector<std::string> command;  // {"docker", "compose"}
  std::string version;               // "5.5.1", or "dev" in some builds
};

// Finds Compose 2 or newer, as a plugin of `docker` or as `docker-compose`. FAULTRIG_COMPOSE may
// name the program, or be "builtin" to use none. Throws UsageError if the program it names does not
// work.
std::optional<ComposeProgram> find_compose();

// The command with a `--file` option for each file.
std::vector<std::string> compose_command(const ComposeProgram& program,
                                         const std::vector<std::string>& files);

struct ComposeConfig {
  std::string text;             // YAML in which a dollar sign stands for itself
  std::set<std::string> unset;  // the variables that the files use and nobody has set
  std::string error;            // why Compose rejects the files; empty if it accepts them
};
// Runs `docker compose config` on the files.
ComposeConfig compose_config(const ComposeProgram& program, const std::vector<std::string>& files);

// Parses a compose file with the built-in reader. `file` is its absolute path. Variables are looked
// up with `value_of`, and then in the .env beside the file. Throws UsageError with a source
// location.
Services read_compose(std::string_view text, const std::string& file,
                      const VariableLookup& value_of);
// Parses a compose file with Docker Compose. `value_of` must see the same environment as `program`.
// If Compose rejects a file that the built-in reader accepts, returns the latter's result with a
// note.
Services read_with_compose(const ComposeProgram& program, std::string_view text,
                           const std::string& file, const VariableLookup& value_of);
// Reads a compose file with this process's environment, through Compose if it is installed.
Services read_compose_file(const std::string& path);

}  // namespace faultrig::live
