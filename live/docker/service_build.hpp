// Builds the image of a service with the user's own builder, so that BuildKit's features and the
// user's cache and credentials apply: `docker compose build` if Compose read the file, else
// `docker build`, and the engine's classic builder only if there is no `docker` command.
#pragma once

#include <string>

#include "live/compose/services.hpp"
#include "live/docker/engine_client.hpp"

namespace faultrig::live {

// Returns the name of the image. Throws EnvironmentError with the end of the build log, and
// UsageError for a build that needs Compose.
std::string build_service(const EngineClient& engine, const Services& services,
                          const ServicePlan& service);

}  // namespace faultrig::live
