// The driver of real runs: one thread, one event loop. A client has one connection and one request
// at a time, which is never re-sent.
#pragma once

#include <chrono>
#include <memory>

#include "harness/run/driver.hpp"
#include "live/client_network.hpp"
#include "live/node_client.hpp"

namespace faultrig::live {

// Creates the driver that sends a live run's requests through the clients from `maker`. `network`
// must outlive the driver. `timeout` applies to each request, including the time to connect.
std::unique_ptr<Driver> make_live_driver(ClientNetwork& network, std::chrono::milliseconds timeout,
                                         ClientMaker maker);

}  // namespace faultrig::live
