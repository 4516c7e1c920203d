// `faultrig init LANGUAGE`: a node in that language that runs, with its kit and its manifest.
// Without a language: a suite (init_command.cpp). `faultrig init http`: a manifest for an existing
// HTTP service.
//
// The files are those of kits/LANGUAGE, which travel with the programs. What is there already stays
// as it is.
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
  std::string lab;           // whose starter takes the place of the example; may be empty
  std::string folder = ".";  // made when missing
  std::optional<std::string> command = {};  // of a node of the HTTP service
  std::optional<int> port = {};
};

// Throws UsageError for a language that has no kit, EnvironmentError when a file cannot be written.
ExitCode init_command(const InitFlags& flags);

// Completes the parser of the command.
void add_init_options(CLI::App& init, InitFlags& flags);

// Those that have a kit, in order.
std::vector<std::string> kit_languages();

}  // namespace faultrig
