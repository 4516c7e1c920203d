// The networks of a compose file on faultrig's switch, which is a single /16 in which every node
// has one address. Separate networks are merged, and fixed addresses are kept where they fit.
#pragma once

#include "live/compose/compose_syntax.hpp"
#include "live/compose/services.hpp"

namespace faultrig::live {

// Sets Services::addresses, and adds a note for merged networks and for each address that is not
// kept. Throws UsageError if such an address occurs in a command, a variable or a mounted file.
void merge_service_networks(Services& services, ComposeContext& reading);

}  // namespace faultrig::live
