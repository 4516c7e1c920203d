// What a plan has in place of a secret, and how the secret is found again where it is needed.
//
//   {secret:FAULTRIG_TARGET_PASSWORD}    an environment variable, which child processes inherit
//   {secret:.../secrets/1f3a09bc/secret} a private file, for a VM, which has no such environment
//   {vary:2}                             the second choice that the manifest's [vary] lists
//
// live/clients/secrets.hpp makes the first two. A plan may come from anybody, so a reference to
// any other variable or file is ordinary text.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// `source` is the name of a variable or the path of a file.
std::string secret_reference(const std::string& source);
// What a plan stores for one of the option's choices: the choice itself, unless it has a secret.
Value stored_choice(const VariedOption& option, const Value& choice);

// These replace references by their secrets. They throw UsageError if a secret is not available.
std::string with_secrets_revealed(std::string_view text);
Options with_secrets_revealed(Options options);
// The manifest's options with the plan's values over them. Also refuses unknown options.
Options revealed_target_options(const RunPlan& plan, const TargetManifest& manifest);

// The private files to which the plan refers.
std::vector<std::string> secret_files(const RunPlan& plan);

}  // namespace faultrig
