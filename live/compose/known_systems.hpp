// Recognizes the databases and the application among the services of a compose file.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "live/compose/services.hpp"

namespace faultrig::live {

// A database whose protocol faultrig recognizes.
//
// A probe decides what a service speaks. The names of images and programs only say which services
// are worth waiting for, and which of them merely forward connections.
struct KnownSystem {
  std::string protocol;
  std::uint16_t port;
  std::vector<std::string_view> images;    // words that occur in its images' names
  std::vector<std::string_view> programs;  // programs that serve the protocol, or prepare to
  const char* workload;                    // the default
  const char* leader_log;  // for when the acknowledged writes do not show the leader
};

const std::vector<KnownSystem>& known_systems();
// Returns the known database that speaks this protocol, or nullptr if there is none.
const KnownSystem* system_of_protocol(std::string_view protocol);
// Guesses the database from an image's name. Returns nullptr for an unknown image, and for tools
// such as exporters and proxies.
const KnownSystem* system_of_image(const std::string& image);

// Returns whether any of the command lines in `processes` runs `program`.
bool runs_program(const std::vector<std::string>& processes, std::string_view program);
// Returns the protocols of the database servers among these command lines.
std::set<std::string> server_protocols(const std::vector<std::string>& processes);
// Returns whether they include a load balancer or a connection pool, but no database server.
bool is_proxy(const std::vector<std::string>& processes);
// Returns whether the image is named after a reverse proxy such as nginx.
bool is_web_proxy_image(const std::string& image);
// Returns whether one of `processes` is `sleep infinity` or a `tail` of /dev/null, which only keep
// a container alive.
bool is_idle(const std::vector<std::string>& processes);

// Finds the application in a compose file: a service that listens, is not a database, and depends
// on one. Its author most likely wants that service tested, and not the database alone. Returns the
// lines of x-faultrig that would send the clients to it, or none if there is no such service.
std::vector<std::string> suggest_application_settings(
    const std::vector<const ServicePlan*>& services);
// Returns the lines of x-faultrig that would send the clients to the application among these
// services, or none if no service depends on a database.
std::vector<std::string> suggest_application_settings(const Services& services);

}  // namespace faultrig::live
