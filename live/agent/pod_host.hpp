// The agent of one tested pod. It runs in the agent pod on the same Kubernetes node, enters the
// tested pod's network namespace, and serves protocol.hpp under the usual lease.
//
// It differs from the agent of a host in three requests. `set_up` carries a PodView and is repeated
// whenever that changes. `start` runs the manifest's ready, leader and position commands, since
// kubelet starts the containers. `kill` also answers with the control groups of its victims.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "live/agent/link_host.hpp"
#include "live/agent/pod_logs.hpp"
#include "live/agent/pod_processes.hpp"
#include "live/agent/requests.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Files in an agent's folder.
inline constexpr const char* pod_uid_file = "uid";
inline constexpr const char* pod_container_file = "container";

// What the agent of a pod has to know about the cluster at this moment.
struct PodView {
  SetUpRequest links;
  // The addresses of the pod and its node while a peer that is cut off from it is being replaced,
  // or while it is isolated; otherwise empty. See FilterPlan::trusted.
  std::vector<Ipv4> trusted;
  bool is_isolated = false;
  std::map<std::string, std::int64_t> logs;  // the last restart of each container to be read
  bool skips_old_logs = false;
  std::string container_id;  // where the manifest's commands run

  static constexpr AgentVerb verb = AgentVerb::set_up;
  void fields(RecordCodec& codec) {
    links.fields(codec);
    codec.texts(trusted, logs, skips_old_logs, container_id, is_isolated);
  }
};

class PodHost {
 public:
  // Enters the network namespace of the pod with this uid, and claims the pod for this run. Throws
  // EnvironmentError, also if another run is testing this pod.
  PodHost(const std::string& uid, const std::filesystem::path& logs, std::string table);
  ~PodHost() { undo(); }
  PodHost(const PodHost&) = delete;
  PodHost& operator=(const PodHost&) = delete;

  // Executes a request. Throws EnvironmentError.
  AgentMessage answer(const AgentMessage& request);

 private:
  // Applies a new view: which logs to read, where commands run, and the peers' addresses. It
  // creates the packet filter on first use. The result says why packet faults are unsupported, if
  // they are.
  SetUpAnswer set_up(const PodView& view);
  // Starts the process that runs the manifest's ready, leader and position commands in the pod.
  void start_commands(const StartRequest& request);
  // Returns the new output of the containers and of those commands, without a node status.
  NewsAnswer news(const NewsRequest& request);
  // Kills the manifest's commands, heals the pod's network, resumes the pod and removes the agent's
  // folder.
  void undo();

  PodProcesses processes_;
  PodLogs logs_;
  std::string table_;
  std::filesystem::path folder_;
  Descriptor claim_, lock_;
  LinkHost links_;
  std::optional<SetUpAnswer> obstacles_;  // known after the first set_up
  std::string node_, container_id_;
  pid_t commands_ = 0;
  Descriptor command_output_;
};

// Resumes the pod of an agent's folder, heals its network and removes the folder. It enters the
// pod's network namespace. Never throws.
void heal_pod(const std::filesystem::path& folder);

}  // namespace faultrig::live
