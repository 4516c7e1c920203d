// The tables [services.NAME] and [invariants] of a manifest: a target that consists of several
// programs, such as an application and its database.
//
//   ask = ["api"]   (who gets clients; by default the one service that nothing depends on)
//   [services.db]   recipe = "postgres"   schema = "schema.sql"   options = { fsync = "on" }
//   [services.api]  replicas = 2   depends_on = ["db"]   and the keys of [node]; setup, bootstrap,
//                   ready, client, packages and programs as at the top of a manifest;
//                   directory = "backend" (where its commands run); faults = false (spares it)
//   [invariants]    NAME = "SELECT ...", or NAME = { sql = "...", service, eventually = true }
//
// {db.url}, {db.address} and {db.port} stand for the first replica of a service, and
// {db.addresses} for ADDRESS:PORT of all, separated by commas.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/toml_reader.hpp"

namespace faultrig {

// In a link such as "clients -> api", all client hosts.
inline constexpr const char* all_clients = "clients";

// Reads the [node] table and the tables beside it, as for a manifest without services.
using NodeReader = std::function<void(const TomlTable& root, TargetManifest& node)>;
// Reads [services] and [invariants] into the manifest, and decides which services get clients.
// Requires that the manifest's options and planted bugs have been read. Throws UsageError.
void read_services(const TomlTable& root, const NodeReader& read_node, TargetManifest& manifest);
// Replaces each recipe by the manifest that `find` returns, and completes what depends on it: the
// number of nodes, the clients' port and the service of each invariant. Throws UsageError.
void load_recipes(TargetManifest& manifest,
                  const std::function<TargetManifest(const std::string& name)>& find);

// Returns nullptr if there is no such service.
const Service* find_service(const TargetManifest& manifest, const std::string& name);
// Returns the service of which the node is a replica, or nullptr.
const Service* service_of_node(const TargetManifest& manifest, const std::string& node);
// Like `find_service`, but throws UsageError at `place` if there is no such service.
const Service& named_service(const TargetManifest& manifest, const std::string& name,
                             const SourcePlace& place);
// Returns the node names of the service's replicas: "db" for a single one, otherwise "api-1",
// "api-2" and so on.
std::vector<std::string> replica_names(const Service& service);
// Those among `nodes` whose names make them replicas of the service.
std::vector<std::string> replicas_among(const std::vector<std::string>& nodes,
                                        const std::string& service);
// Returns the protocol for talking to the service: its `client.protocol`, or else "http".
std::string protocol_of(const Service& service);

// Whether the service is a one-shot job with no sign of readiness other than its exit.
bool signals_readiness_by_exit(const Service& service);
// Who calls whom, as in "clients -> api" and "api -> db", without the jobs that have finished by
// then. Empty if no service is known to get clients, as in a compose file of a database.
std::vector<std::string> service_links(const TargetManifest& manifest);
// Whether the service only calls others: neither clients nor services use it. It may still listen,
// as for a health check.
bool is_background_worker(const TargetManifest& manifest, const Service& service);
// Whether the clients use a service that depends on one without clients, or put jobs into the
// database or the single server from which a worker takes them.
bool is_application(const TargetManifest& manifest);

}  // namespace faultrig
