// Backend `kubernetes`: tests pods that are running already, through the user's kubectl.
//
// Each pod has an agent (pod_node.hpp), and the clients share one tunnel (client_tunnel.hpp). A
// thread follows the pods and keeps every agent's view of the cluster up to date.
//
// A replaced pod gets an address that nobody knows in advance, and may run before its agent does.
// So while a node is away, every pod with a cut to or from it accepts new connections only from
// addresses that it knows. That ends when the new pod has its own rules. IPv4 only.
#pragma once

#include <string>

#include "live/backends.hpp"

namespace faultrig::live {

// Returns why no Kubernetes cluster supports the capability, or an empty string if some do.
std::string kubernetes_cannot(Capability capability);

// Reads the plan's options, and queries the cluster for the number of pods. Throws UsageError and
// EnvironmentError.
ReadyBackend read_kubernetes(const RunPlan& plan);

}  // namespace faultrig::live
