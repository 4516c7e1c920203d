// The agent: the program that controls one remote host for a control process that may disappear at
// any time.
//
// It serves protocol.hpp on a pair of descriptors, starts the node's program through its own spawn
// server, and cuts links with packet_filter.hpp. It works under a lease: when the channel closes,
// when no request arrives for the length of the lease, or on SIGTERM, it kills the node, undoes
// every fault and removes the run's folder. If the agent is killed, undo.hpp does the same.
#pragma once

#include <chrono>

#include "live/agent/serving.hpp"
#include "live/agent/undo.hpp"

namespace faultrig::live {

// Runs the agent and returns its exit code: 0 if it was asked to stop, 1 if it lost the control
// process, 255 after an error.
int serve_agent(const AgentPlace& place, ClockState& clock, int in, int out,
                std::chrono::milliseconds lease = agent_lease);

// Enters a new user namespace, as its root, if this process may not create PID and mount namespaces
// otherwise. The network stays the host's, so links cannot be cut from there. Call it before any
// thread exists. Throws EnvironmentError with a remedy. Defined in user_namespace.cpp.
void gain_namespace_rights();

}  // namespace faultrig::live
