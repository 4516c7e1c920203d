// JSON lines for a manifest that sets client options, such as a port for each node. Without options
// the live driver uses live/rpc_client.hpp, which has the same rules and costs less per request.
#pragma once

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

ClientMaker json_lines_client(const ClientSettings& settings);

}  // namespace faultrig::live
