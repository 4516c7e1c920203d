// What faultrig_agent does in the privileged agent pod of a Kubernetes node:
//   kubernetes guard                 the pod's main process: heals what a dead agent has left
//   kubernetes pod UID LOGS TABLE    the agent of one tested pod (pod_host.hpp)
//   kubernetes gateway ADDRESS       carries the clients' packets (packet_relay.hpp)
//   kubernetes enter FOLDER COMMAND  runs a command of the manifest in a tested pod's container
//
// Each agent locks a folder of its own while it lives. The guard heals the pod of every folder that
// is not locked, and of all folders when the agent pod is deleted. It exits, and the pod with it,
// after half a minute without an agent.
#pragma once

#include <string>
#include <vector>

namespace faultrig::live {

// Paths in the agent pod.
inline constexpr const char* agent_pod_folder = "/faultrig";
inline constexpr const char* agent_pod_program = "/faultrig/faultrig_agent";
inline constexpr const char* agent_pod_logs = "/var/log/pods";

// Runs the subcommand that the first argument names (`guard`, `pod`, `gateway` or `enter`), and
// returns its exit code. Throws EnvironmentError.
int run_pod_program(const std::vector<std::string>& arguments);

}  // namespace faultrig::live
