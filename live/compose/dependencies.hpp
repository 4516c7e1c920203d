// Works out which services of a compose file call which others. `depends_on` only orders the start,
// so it need not list all that a service calls.
#pragma once

#include <string>
#include <vector>

#include "live/compose/services.hpp"

namespace faultrig::live {

// Sets ServicePlan::is_database. The functions below need that.
void mark_databases(Services& services);

// Whether the clients are told to use services, and none of those is a database.
bool tests_application(const Services& services);

// Returns the services, other than jobs, that this one calls. These calls form no cycle.
std::vector<std::string> callees_of(const Services& services, const ServicePlan& plan);

}  // namespace faultrig::live
