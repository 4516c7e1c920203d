#include "live/backends.hpp"

#include <fmt/format.h>

#include "live/docker/docker_cluster.hpp"
#include "live/docker/docker_options.hpp"
#include "live/kubernetes/agent_pods.hpp"
#include "live/kubernetes/kubernetes_cluster.hpp"
#include "live/kubernetes/kubernetes_options.hpp"
#include "live/local/local_cluster.hpp"
#include "live/machine/machine_backend.hpp"
#include "live/ssh/hosts.hpp"
#include "live/ssh/ssh_cluster.hpp"
#include "live/switched_cluster.hpp"

namespace faultrig::live {
namespace {

ReadyBackend read_local(const RunPlan& plan) {
  return {[options = local_options(plan)](const ClusterParts& parts) {
    parts.journal.note(fmt::format(
        "namespaces and network devices of {} nodes and their client hosts", parts.plan.nodes));
    return make_local_cluster(options, parts.plan, parts.manifest, parts.folder, parts.programs);
  }};
}

ReadyBackend read_docker(const RunPlan& plan) {
  return {[options = docker_options(plan)](const ClusterParts& parts) {
    return make_docker_cluster(options, parts);
  }};
}

ReadyBackend read_ssh(const RunPlan& plan) {
  SshOptions options = ssh_options(plan);
  const int count = static_cast<int>(options.hosts.size());
  return {[options = std::move(options)](const ClusterParts& parts) {
            return make_ssh_cluster(options, parts);
          },
          count};
}

}  // namespace

const std::vector<Backend>& backends() {
  static const std::vector<Backend> all = {
      {.name = "local",
       .summary = "Linux namespaces on this host; needs neither root nor Docker",
       .is_sandboxed = true,
       .cannot = local_cannot,
       .sometimes_cannot = nullptr,
       .check_options = [](const RunPlan& plan) { local_options(plan); },
       .read = read_local},
      {.name = "docker",
       .summary = "Docker containers, as root on this host or through the engine's socket",
       .is_sandboxed = false,
       .cannot = switched_cannot,
       .sometimes_cannot = docker_sometimes_cannot,
       .check_options = [](const RunPlan& plan) { docker_options(plan); },
       .read = read_docker,
       .probe = probe_docker,
       .clean = [](const std::filesystem::path&) { return clean_docker(); }},
      {.name = "ssh",
       .summary = "remote hosts, one for each node (--hosts FILE)",
       .is_sandboxed = false,
       .cannot = ssh_cannot,
       .sometimes_cannot = nullptr,
       .check_options = check_ssh_options,
       .read = read_ssh},
      {.name = "kubernetes",
       .summary = "the pods of a running StatefulSet, reached through kubectl",
       .is_sandboxed = true,
       .cannot = kubernetes_cannot,
       .sometimes_cannot = nullptr,
       .check_options = check_kubernetes_options,
       .read = read_kubernetes,
       .clean = remove_left_agent_pods},
      {.name = "machine",
       .summary = "a deterministic virtual machine; the same seed reproduces the run",
       .is_sandboxed = true,
       .cannot = machine_cannot,
       .sometimes_cannot = nullptr,
       .check_options = [](const RunPlan& plan) { machine_options(plan); },
       .read = read_local,
       .probe = probe_machine_backend},
  };
  return all;
}

const Backend* find_backend(const std::string& name) {
  for (const Backend& backend : backends()) {
    if (backend.name == name) return &backend;
  }
  return nullptr;
}

}  // namespace faultrig::live
