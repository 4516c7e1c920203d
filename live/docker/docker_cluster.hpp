// Backend `docker`: every node a container of a Docker engine. What they are joined by is for the
// plan to say (docker_options.hpp), or for what can be had.
//
// What a node writes to its output flows into log.txt, whatever the network.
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

// plan.nodes nodes n1.... Removes what dead runs left on the engine. Call while the process has one
// thread: a watcher is forked. Throws EnvironmentError.
std::unique_ptr<LiveCluster> make_docker_cluster(const DockerOptions& options,
                                                 const ClusterParts& parts);

// The services of a compose file, on the switch: it takes root on the engine's machine. `services`
// must outlive the cluster, which is also a ServiceCluster and is started through that.
std::unique_ptr<LiveCluster> make_compose_cluster(const DockerOptions& options,
                                                  const ClusterParts& parts,
                                                  const Services& services);

// Why not all of its clusters can do what some can; empty when all can, or none.
std::string docker_sometimes_cannot(Capability capability);

// Removes what dead runs left on the engine; a line about each. Nothing where there is no engine.
std::vector<std::string> clean_docker();

// Containers on a bridge network of the engine's own, for which its socket is all it takes: no
// root, no process or file of the engine's machine, which may be another one.
//
// A node's network is held by a helper (helper_host.hpp), a container of ours with CAP_NET_ADMIN
// there and nowhere else: it cuts the node's links by an nftables table in that namespace, as an
// agent does on a host, and is spoken to over its standard input and output. It holds a lease:
// without us it undoes its faults and ends. The node's container shares its network and its volume,
// so that kill and start keep both. Everything else is asked of the engine.
//
// All clients are one machine, c1: their packets come from the bridge's own address or from ours,
// whichever the engine makes of it, found out in a meeting (meeting.hpp).
// Implemented in bridged_docker.cpp.

// Why no such cluster can do it and what would make it possible; empty when some can.
std::string bridge_cannot(Capability capability);

// `why_no_switch`: what kept it from being a switched_docker; empty when nobody wanted one.
std::unique_ptr<LiveCluster> make_bridged_docker(const ClusterParts& parts,
                                                 const DockerOptions& options,
                                                 const std::string& why_no_switch);

// Containers on faultrig's own user-space switch, as on backend `local`, so that links, rules and
// counters are the same.
//
// A node's network namespace is held by a container of its own that does nothing, without any
// network of the engine's; our TUN device is made in it. The container of the node itself shares
// it, so that kill and start keep namespace, address and device. Client machines are namespaces of
// this process. The node's folder (data, trace) is bound to /faultrig inside.
// Implemented in switched_docker.cpp.

// Throws NoSwitch (node_containers.hpp) where the devices cannot be made: without CAP_SYS_ADMIN,
// or when the engine's processes are not among those of this machine that we see.
// With `services`, which must outlive the cluster, the nodes are those of a compose file.
std::unique_ptr<LiveCluster> make_switched_docker(const DockerOptions& options,
                                                  const ClusterParts& parts,
                                                  const Services* services = nullptr);

// Can this machine run the docker backend? Found out by doing it and undoing it. For `faultrig
// doctor`.
// Implemented in docker_probes.cpp.

// Is there an engine, may we use it, and can a container be joined to the switch, and reached on a
// bridge? Makes and removes two containers and a network, and keeps their images. Call before any
// thread exists.
std::vector<Probe> probe_docker(const std::filesystem::path& programs);

}  // namespace faultrig::live
