// `faultrig init LANGUAGE` writes a working node in that language, with its kit and its manifest.
// Without a language it writes a suite. `faultrig init http` writes a manifest for an existing HTTP
// service.
//
// The files come from kits/LANGUAGE, which is installed with faultrig. Existing files are never
// overwritten.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "runner/output.hpp"

namespace CLI {
class App;
}

namespace faultrig {

struct InitFlags {
  std::string language;
  std::string lab;           // a lab whose starter code replaces the example; may be empty
  std::string folder = ".";  // made when missing
  std::optional<std::string> command = {};  // starts a node of the HTTP service
  std::optional<int> port = {};
};

// Implements `faultrig init`: writes the starter files for a node, an HTTP service, an example
// application or a suite. Throws UsageError for a language that has no kit, and EnvironmentError if
// a file cannot be written.
ExitCode init_command(const InitFlags& flags);

// Adds --command and --port to the parser of `faultrig init`, and sets the help of its argument.
void add_init_options(CLI::App& init, InitFlags& flags);

// Returns the languages that have a kit, sorted.
std::vector<std::string> kit_languages();

}  // namespace faultrig
