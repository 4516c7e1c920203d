// What goes where on the remote hosts: folders, the program with its arguments, and the files that
// must be sent there.
//
// The command is made for paths on the host; whatever of it lies in {bin} or {manifest} and is a
// file here is uploaded. Everything else must be on the host already.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/cluster.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/client_network.hpp"
#include "live/spawn/wire.hpp"
#include "live/ssh/hosts.hpp"

namespace faultrig::live {

struct Deployment {
  std::string node;
  SshHost host;
  std::string folder;  // the run's own there
  NodeAddress address;
  NodeProgram program;                          // paths on the host
  std::map<MemberChange, NodeProgram> tellers;  // of nodes that join or leave; may be empty
  std::string node_folder;                      // log.txt, trace.jsonl and data/ are below, there
  std::vector<std::pair<std::filesystem::path, std::string>> upload;
};

// One for each node in order; `run` names this run on the hosts. Throws UsageError, and
// EnvironmentError for what is missing here and for a host name that has no IPv4 address.
std::vector<Deployment> plan_deployment(const RunPlan& plan, const TargetManifest& manifest,
                                        const std::filesystem::path& programs,
                                        const SshOptions& options, const std::string& run);

// What to do about an agent that the host's shell could not start, by the status it ended with;
// empty for any other.
std::string remedy_for_exit(int status);

// What ~/.ssh/config says of a host, as the `ssh` of this machine understands it: it is asked with
// `ssh -G`, and gets what the hosts file says as a command line, which goes before any file. So
// aliases, patterns, `Match` and `Include` mean what they mean to ssh.
// Implemented in ssh_config.cpp.

// The host with what its hosts file leaves open filled in; unchanged without `ssh_config`. Throws
// EnvironmentError when ssh cannot be asked, or refuses the file.
SshHost with_ssh_config(SshHost host);

// The command that is asked.
std::string question_for(const SshHost& host);
// `answer` is what `ssh -G` prints: a setting a line.
SshHost with_answer(SshHost host, std::string_view answer);

}  // namespace faultrig::live
