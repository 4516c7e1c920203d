// Clients of Redis and what speaks its protocol. Values are stored as JSON text, below faultrig:...
//
// With `sentinel = "NAME"` a client asks its node's Sentinel for the primary. With `cluster` it
// follows MOVED and ASK with its next request; the redirected request fails and is not sent again.
#pragma once

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

ClientMaker redis_client(const ClientSettings& settings);

}  // namespace faultrig::live
