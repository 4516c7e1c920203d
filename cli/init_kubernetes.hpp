// `faultrig init kubernetes`: writes the manifest of a running StatefulSet. It recognizes the
// protocol by the ports that the pods declare, and changes nothing in the cluster.
#pragma once

#include <string>

#include "runner/output.hpp"

namespace faultrig {

struct InitKubernetesFlags {
  std::string context, name_space, statefulset;
  std::string image;  // for the agent pods; by default the pods' own if it has a shell
  std::string folder = ".";
};

// Inspects the pods of a running StatefulSet, and writes a target.toml for it. Throws UsageError,
// for example if that file exists, or EnvironmentError.
ExitCode init_kubernetes(const InitKubernetesFlags& flags);

}  // namespace faultrig
