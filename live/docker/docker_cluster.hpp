// Backend `docker`: every node is a Docker container. The containers are connected by faultrig's
// switch or by a Docker bridge, depending on the plan (docker_options.hpp) and on what is
// available. Either way, a node's output goes to its log.txt.
#pragma once

#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "live/backends.hpp"
#include "live/compose/services.hpp"
#include "live/docker/docker_options.hpp"
#include "live/probes.hpp"

namespace faultrig::live {

// Creates a cluster of `plan.nodes` nodes n1, n2 ..., and removes what dead runs have left on the
// engine. It forks a watcher, so call it while the process has one thread. Throws EnvironmentError.
std::unique_ptr<LiveCluster> make_docker_cluster(const DockerOptions& options,
                                                 const ClusterParts& parts);

// Creates a cluster of a compose file's services. It uses the switch, so it needs root on the
// Docker host. `services` must outlive the cluster, which is also a ServiceCluster and is started
// through that interface.
std::unique_ptr<LiveCluster> make_compose_cluster(const DockerOptions& options,
                                                  const ClusterParts& parts,
                                                  const Services& services);

// Returns why only some Docker clusters support the capability, or an empty string if all or none
// do.
std::string docker_sometimes_cannot(Capability capability);

// Removes what dead runs have left on the engine, and returns a line for each item. Does nothing if
// there is no engine.
std::vector<std::string> clean_docker();

// Returns why no cluster on a bridge supports the capability, with a remedy, or an empty string if
// some do.
std::string bridge_cannot(Capability capability);

// Creates a cluster on a Docker bridge network (bridged_docker.cpp). This needs only the engine's
// socket: no root, and no access to the processes or files of the Docker host, which may be remote.
// `why_no_switch` says why the switch could not be used, and is empty if it was not wanted.
//
// Each node's network namespace is held by a helper (helper_host.hpp), a container of ours that has
// CAP_NET_ADMIN only there. Like the agent of a host, it cuts the node's links with an nftables
// table. It takes requests on its standard input and output, under a lease: if they stop, it undoes
// its faults and exits. The node's container shares the helper's network and volume, so both
// survive a kill and restart. Everything else goes through the engine.
//
// All clients are on one host, c1. Depending on the engine, their packets arrive from the bridge's
// address or from ours; a handshake finds out which (meeting.hpp).
std::unique_ptr<LiveCluster> make_bridged_docker(const ClusterParts& parts,
                                                 const DockerOptions& options,
                                                 const std::string& why_no_switch);

// Creates a cluster on faultrig's user-space switch (switched_docker.cpp), so links, rules and
// counters work as on backend `local`. With `services`, which must outlive the cluster, the nodes
// are those of a compose file.
//
// Each node's network namespace is held by an idle container, which has our TUN device and no
// Docker network. The node's container shares that namespace, so its address and device survive a
// kill and restart. Client hosts are namespaces of this process. The node's folder, with its data
// and trace, is mounted at /faultrig.
//
// Throws NoSwitch (node_containers.hpp) if the devices cannot be created: without CAP_SYS_ADMIN, or
// if we cannot see the containers' processes.
std::unique_ptr<LiveCluster> make_switched_docker(const DockerOptions& options,
                                                  const ClusterParts& parts,
                                                  const Services* services = nullptr);

// Tests for `faultrig doctor` whether there is an engine, whether we may use it, and whether a
// container can join the switch and be reached on a bridge (docker_probes.cpp). It creates and
// removes two containers and a network, and keeps their images. Call it before any thread exists.
std::vector<Probe> probe_docker(const std::filesystem::path& programs);

}  // namespace faultrig::live
