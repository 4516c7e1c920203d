// The driver of real runs: one thread, one event loop. A client has one connection and one request
// at a time, which is never re-sent.
#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/run/driver.hpp"
#include "live/client_network.hpp"
#include "live/node_client.hpp"

namespace faultrig::live {

// `network` must outlive the driver. `timeout` applies to each request, including the time to
// connect.
std::unique_ptr<Driver> make_live_driver(ClientNetwork& network, std::chrono::milliseconds timeout,
                                         ClientMaker maker);

// Finds the node that an error reply names as the leader, in its field `leader`.

// The field may hold a node's name or address, with or without a port, or a URL. Systems often name
// the port of their peers, so the port matters only if nodes share an address. Returns an empty
// string if the reply is not an error or does not identify exactly one of `nodes`.
std::string leader_named_in(const Value& reply, const std::vector<std::string>& nodes,
                            const ClientNetwork& network);

}  // namespace faultrig::live
