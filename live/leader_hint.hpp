// Finds the node that an error reply names as the leader, in its field `leader`.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/value.hpp"
#include "live/client_network.hpp"

namespace faultrig::live {

// Returns the node that an error reply names in its field `leader`. The field may hold a node's
// name or address, with or without a port, or a URL. Systems often name the port of their peers, so
// the port matters only if nodes share an address. Returns an empty string if the reply is not an
// error or does not identify exactly one of `nodes`.
std::string leader_named_in(const Value& reply, const std::vector<std::string>& nodes,
                            const ClientNetwork& network);

}  // namespace faultrig::live
