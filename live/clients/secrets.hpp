// Keeps passwords and tokens out of everything that a run stores or prints.
//
// A plan never holds one: a literal moves into the environment of this process, and the plan names
// the variable, so child processes inherit it. A copy in the user's cache lets the same user run
// the stored plan again. Text that a server echoes, and captured packets, are masked by value.
#pragma once

#include <filesystem>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "harness/plan/secret.hpp"

namespace faultrig::live {

// The secrets of a run, which it masks in text, responses and captured packets.
class Secrets {
 public:
  // Adds a secret, along with its URL-encoded and JSON-escaped forms.
  void add(const std::string& secret);
  // Finds the secrets in the values of these options, and adds them to those that are masked.
  void add_all_in(const Options& options);
  // Returns the text with stars in place of every secret.
  std::string masked(std::string text) const;
  // Stops masking, in the values of responses, every secret that this request contains. Checkers
  // compare those values, so masking one that a client wrote could cause a false alarm.
  void note_request(const Value& body);
  // Returns the response with stars in place of secrets. Outside an error's text, a secret is
  // masked only if it is too long to appear by chance and no request has contained it.
  Value masked_response(const Value& body) const;
  // Overwrites the secrets in the packets of a pcapng file, if it exists. A long secret is also
  // found where two packets share it, except for up to 15 bytes on either side. If that fails,
  // removes the file and throws EnvironmentError.
  void mask_capture(const std::filesystem::path& file) const;

 private:
  std::set<std::string> texts_;
  std::set<std::string> masked_in_values_;  // a subset
};

// The value of the variable that the option `key` names. Throws UsageError if it is not set.
std::string secret_variable(const Options& client, std::string_view key, const std::string& name);
// Returns the path in the option `key`, resolved against the manifest's folder, or an empty path if
// the option is absent. Throws UsageError if the file cannot be read.
std::filesystem::path client_file(const Options& client, std::string_view key,
                                  const std::filesystem::path& folder);
// Reads a secret from the option `key`, or from the variable or file that `key`_env or `key`_file
// names. Returns nothing if none is set. Throws UsageError.
std::optional<Secret> read_secret(const Options& client, const std::string& key,
                                  const std::filesystem::path& folder);
// The manifest's options with those of the plan over them. A secret that the plan gives in one way
// replaces the one that the manifest gives in another.
Options merged_client_options(const Options& manifest, const Options& plan);
// Leaves out the user, password, token and authorization, however they are given.
Options without_login(const Options& options);

// Where secrets are kept in private files.
struct SecretVault {
  std::filesystem::path folder = {};  // called `secrets`; empty: they are not kept
  bool is_for_vm = false;             // a VM inherits no environment, so the plan names the files
};

// Replaces the literal secrets in a plan's target, target options and client options by references.
void conceal_secrets(RunPlan& plan, const SecretVault& vault = {});
// Returns the argument of a --set flag in a form that is safe to print. A secret becomes the
// reference that `conceal_secrets` put into `plan`, or else stars.
std::string concealed_setting(const std::string& setting, const RunPlan& plan);

// The first option that puts a secret into a copy of the run's files, as `client.token`; empty if
// there is none.
std::string option_with_stored_secret(const RunPlan& plan, const TargetManifest& manifest);
// The first option that reads the environment; empty if there is none.
std::string option_from_environment(const Options& client);

}  // namespace faultrig::live
