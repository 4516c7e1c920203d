// The logins that a compose file gives its databases, through the variables of the usual images,
// flags and mounted configuration files. Passwords stay in memory; only their sources are printed.
#pragma once

#include <string>
#include <vector>

#include "live/compose/services.hpp"

namespace faultrig::live {

// Empty fields are left to the client's defaults.
struct ServiceLogin {
  std::string user, password, database;
  std::string source;  // where the password came from: "POSTGRES_PASSWORD of db"
};

// Returns the user, password and database that the service's configuration sets up. `protocol` is
// "postgres" or "mysql".
ServiceLogin sql_login(const ServicePlan& service, const std::string& protocol);

// Logins that may open the Redis server of `service`, the likeliest first. A replica or a Sentinel
// often has a password that only another service spells out.
std::vector<ServiceLogin> redis_logins(const Services& services, const ServicePlan& service);

}  // namespace faultrig::live
