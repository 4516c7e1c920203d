// Passwords and tokens: a type that cannot be printed, the definition of what is secret, and the
// references that plans store instead.
//
// A value is secret if its key says so, as in `client.password` or `target.api_key`. A part of any
// other text is secret if it is the password of a URL, or follows `password=`, `--password` or the
// like.
//
// A reference has one of these forms:
// - {secret:FAULTRIG_TARGET_PASSWORD}: an environment variable, which child processes inherit
// - {secret:FAULTRIG_TARGET_PASSWORD@ID}: the same, or if it is not set, a file in the user's cache
// - {secret:.../secrets/1f3a09bc/secret}: a private file, for a VM, which has no such environment
// - {vary:2}: the second choice that the manifest's [vary] lists
//
// live/clients/secrets.hpp creates the first three. Plans are untrusted, so a reference to any
// other variable or file is treated as ordinary text.
#pragma once

#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig {

// A password or token. It has no formatter and no conversion to text or to a Value, so printing one
// does not compile.
class Secret {
 public:
  Secret() = default;
  explicit Secret(std::string text) : text_(std::move(text)) {}

  // Returns the secret as plain text. The result may only go to the system under test, or to a
  // process that runs it.
  const std::string& reveal() const { return text_; }

  friend bool operator==(const Secret&, const Secret&) = default;

 private:
  std::string text_;
};

// Returns the text that takes the place of a secret.
using SecretReplacer = std::function<std::string(const Secret&)>;

// Returns the value with `replace` applied to its secrets. `key` is the value's name, with or
// without its table. A secret number is replaced by a string.
Value replace_secrets(std::string_view key, const Value& value, const SecretReplacer& replace);
// Returns the text with `replace` applied to the secrets in it, such as the password of a URL or
// the value after `password=`.
std::string replace_secrets(std::string_view text, const SecretReplacer& replace);

// The value with `change` applied to each string in it, at any depth.
Value with_strings_changed(const Value& value,
                           const std::function<std::string(const std::string&)>& change);

// Returns the passwords and tokens in the value of the option `key`, at any depth.
std::vector<Secret> secrets_in(std::string_view key, const Value& value);
// A SecretReplacer that masks the secret with asterisks, for messages.
std::string secret_stars(const Secret& secret);

// Whether the name of an HTTP header suggests that its value is a credential.
bool is_secret_header(std::string_view name);

// Returns the folder of the private files that hold secrets, each at ID/secret.
std::filesystem::path secrets_folder();
// Looks up "NAME" or "NAME@ID" in the environment, and then in the cache. Returns nullopt if the
// secret is not available.
std::optional<std::string> find_secret_variable(const std::string& name);
// Returns the NAME part of "NAME" or "NAME@ID".
std::string secret_variable_name(const std::string& name);

// Returns "{secret:SOURCE}", where `source` is the name of a variable or the path of a file.
std::string secret_reference(const std::string& source);
// Returns the value to store in a plan for this choice of a varied option: the choice itself, or a
// reference such as "{vary:2}" if it contains a secret.
Value stored_choice(const VariedOption& option, const Value& choice);

// Replaces references in the text by their secrets. Throws UsageError if one is not available.
std::string with_secrets_revealed(std::string_view text);
// Replaces references in the values by their secrets. Throws UsageError if one is not available.
Options with_secrets_revealed(Options options);
// Returns the manifest's options, overridden by the plan's, with secrets revealed. Also throws
// UsageError for an unknown option.
Options revealed_target_options(const RunPlan& plan, const TargetManifest& manifest);

// The private files to which the plan refers.
std::vector<std::string> secret_files(const RunPlan& plan);

}  // namespace faultrig
