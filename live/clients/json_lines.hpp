// The client of our own protocol: JSON lines over one TCP connection, one request at a time.
//
// A response is ours when its `in_reply_to` is the request's msg_id, and its `dest` is not the name
// of another client or of a node; one without `dest` may be ours. The clients of one maker never
// use the same msg_id, so a node may write every response to every connection.
#pragma once

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

// Returns a factory of clients that exchange JSON lines with the nodes. With default settings,
// clients use plain TCP and the port that the network gives for each node.
ClientMaker json_lines_client(const ClientSettings& settings);

}  // namespace faultrig::live
