// The request loop of a host's agent and of a container's helper, which serves protocol.hpp on a
// pair of descriptors. It ends when the channel closes, when no request arrives for the length of
// the lease, on the request `end`, or on SIGTERM.
#pragma once

#include <chrono>
#include <functional>

#include "live/agent/protocol.hpp"

namespace faultrig::live {

inline constexpr std::chrono::milliseconds agent_lease{5'000};

// Why the loop ended: it was asked to, or it lost the control process.
enum class Parting { told, gone };

// Calls `answer`, and turns an exception for an invalid request or a system error into a `refused`
// response.
AgentMessage answer_or_refusal(const std::function<AgentMessage()>& answer);

// Reads requests from `in` and writes the results of `answer`, which must not throw, to `out`.
// Returns whether it was asked to stop or lost the control process, which includes silence for
// `lease`. SIGTERM is blocked in the calling thread.
Parting serve_requests(const std::function<AgentMessage(const AgentMessage&)>& answer, int in,
                       int out, std::chrono::milliseconds lease = agent_lease);

}  // namespace faultrig::live
