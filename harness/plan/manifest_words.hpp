// Reads and validates single values of a manifest: commands and strings with placeholders, regular
// expressions and durations. Mistakes are reported here, while their line is still known.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// Returns the built-in placeholders whose names no option may have. `known_placeholders` has the
// other built-in ones too.
const std::vector<std::string>& placeholders();
// Returns the built-in placeholders and the manifest's options, for `check_placeholders`.
std::map<std::string, std::string> known_placeholders(const TargetManifest& manifest);

// Returns a warning such as "`options.servers` has {peers} ..." if an option's value contains a
// placeholder, which is not expanded there; otherwise "". It is not an error, because some programs
// have placeholders of their own.
std::string unfilled_placeholder(const TargetManifest& manifest);

// Checks that `text` uses only known placeholders. This and the functions below throw UsageError at
// the location of the key `name`.
void check_placeholders(const Options& options, const char* name, const std::string& text,
                        const std::map<std::string, std::string>& known);
// Reads a string that must be present. `what` describes it in the error message.
std::string required_text(const Options& options, const char* name, const char* what);
// Reads a list of arguments, which is empty if absent. Placeholders are checked but not expanded.
std::vector<std::string> read_command(const Options& options, const char* name,
                                      const TargetManifest& manifest);
// Reads a regular expression, and checks that it compiles.
std::string read_regex_option(const Options& options, const char* name);
// Reads a duration with a unit, such as "30s".
std::chrono::milliseconds read_length(const Options& options, const char* name,
                                      std::chrono::milliseconds fallback);
// Reads a duration whose default comes from the key's declaration.
std::chrono::milliseconds read_length(const DeclaredOptions& options, const char* name);

}  // namespace faultrig
