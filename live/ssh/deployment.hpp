// Plans what each remote host gets: its folders, the node's command, and the files to upload.
//
// The command uses paths on the remote host. The local files that it names in {bin} or {manifest}
// are uploaded. Everything else must already be on the host.
#pragma once

#include <filesystem>
#include <map>
#include <string>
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
  std::string folder;  // the run's folder on the host
  NodeAddress address;
  NodeProgram program;                          // with paths on the host
  std::map<MemberChange, NodeProgram> tellers;  // announce membership changes; may be empty
  std::string node_folder;                      // has log.txt, trace.jsonl and data/, on the host
  std::vector<std::pair<std::filesystem::path, std::string>> upload;  // local file, remote path
};

// Returns one Deployment for each node, in order. `run` names this run on the hosts. Throws
// UsageError, and EnvironmentError for a missing local file or a host name without an IPv4 address.
std::vector<Deployment> plan_deployment(const RunPlan& plan, const TargetManifest& manifest,
                                        const std::filesystem::path& programs,
                                        const SshOptions& options, const std::string& run);

// Returns advice if this exit status means that the host's shell could not start the agent, and
// otherwise an empty string.
std::string remedy_for_exit(int status);

}  // namespace faultrig::live
