// How every command declares its flags to the parser. The parser's type is a template parameter,
// so that its heavy header stays out of this one.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "experiment/exit_code.hpp"

namespace faultrig {

using SelectedCommand = std::function<ExitCode()>;

// Adds an option. In `--help`, `type` stands for its value and `fallback` is shown as its default.
auto* add(auto* parser, const char* name, auto& value, const char* type, const std::string& help,
          const std::string& fallback = "") {
  return parser->add_option(name, value, help)->type_name(type)->default_str(fallback);
}

// Adds the option --runs, which sets `folder`, to the parser.
void add_runs_folder(auto* parser, std::string& folder) {
  add(parser, "--runs", folder, "FOLDER", "Folder in which runs are stored", "runs");
}

// Returns the flags for `parser` to fill. If the command line names its subcommand, `selected`
// calls `body` with them.
template <typename Flags>
Flags& flags_for(auto* parser, SelectedCommand& selected, ExitCode (*body)(const Flags&)) {
  const auto flags = std::make_shared<Flags>();
  parser->callback([&selected, flags, body] { selected = [flags, body] { return body(*flags); }; });
  return *flags;
}

}  // namespace faultrig
