// Makes a Docker engine look remote: a separate network namespace, whose only connection to the
// engine's is a virtual link.
#pragma once

#include <string>
#include <vector>

#include "live/switch/network_namespace.hpp"
#include "tests/docker/private_engine_support.hpp"

namespace faultrig::docker {

class FarPlace {
 public:
  explicit FarPlace(const PrivateEngine& engine);
  // Wraps a command so that it runs in this namespace.
  std::vector<std::string> command(std::vector<std::string> words) const;
  // Returns the engine host's address as seen from this namespace.
  std::string engine_address() const { return "10.77.66.1"; }

 private:
  live::NetworkNamespace space_;
};

}  // namespace faultrig::docker
