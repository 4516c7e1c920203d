// Requests to another service than the one under test, so that a workload can look at what an
// application has stored or passed on.
//
// A template begins with the service, and continues in its protocol:
//   read = "db: SELECT id FROM charges"     read = "queue: LRANGE events 0 -1"
//   read = "mailer: GET /sent"
// A request of a Lua workload names a `service`, or has `sql` or `redis` if only one service speaks
// that. All go to the service's first replica, except HTTP templates for a service under test.
#pragma once

#include <memory>

#include "harness/plan/manifest.hpp"
#include "live/clients/client_settings.hpp"

namespace faultrig::live {

// A client for raw requests (raw_requests.hpp) to the service. Throws UsageError at `place`.
ClientMaker raw_service_client(const Service& service, std::shared_ptr<ClientRun> run,
                               const SourcePlace& place);

// Adds the service's own `client` table to [client]. Its keys, its login and each of its headers
// replace those of [client].
Options with_service_options(const Options& client, const Service& service);

// Wraps the client factory `main`, so that requests for another service, such as an application's
// database, go to that service. `main` handles all others. Throws UsageError.
ClientMaker with_service_requests(ClientMaker main, const ClientSettings& settings,
                                  const TargetManifest& manifest);

}  // namespace faultrig::live
