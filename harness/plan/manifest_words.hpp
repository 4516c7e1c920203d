// The words of a manifest, as its readers take them: commands and texts whose placeholders some run
// can fill in, regular expressions, lengths of time. What is wrong is refused while its line is
// still known.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/manifest.hpp"

namespace faultrig {

// No option may have these names.
const std::vector<std::string>& placeholders();
// Those and the options of the manifest, for check_placeholders.
std::map<std::string, std::string> known_placeholders(const TargetManifest& manifest);

// A placeholder in the value of an option, which nobody fills in: "`options.servers` has {peers}
// ...". Empty: there is none. Some programs have such words of their own, so it is no error.
std::string unfilled_placeholder(const TargetManifest& manifest);

// All throw UsageError at the place of `name`.
void check_placeholders(const Options& options, const char* name, const std::string& text,
                        const std::map<std::string, std::string>& known);
// `what` says what the text is, where it is missing.
std::string required_text(const Options& options, const char* name, const char* what);
std::vector<std::string> read_command(const Options& options, const char* name,
                                      const TargetManifest& manifest);
std::string read_expression(const Options& options, const char* name);
std::chrono::milliseconds read_length(const Options& options, const char* name,
                                      std::chrono::milliseconds fallback);
// For a key whose default is declared.
std::chrono::milliseconds read_length(const DeclaredOptions& options, const char* name);

}  // namespace faultrig
