// Tries clients that somebody has written, against a server that misbehaves on purpose: what a run
// would only show as a wrong verdict is named here, with what to do.
//
// What decides is what happened, not how the client is written: it is asked to write a value, the
// connection fails at the worst moment, and then the value is looked for. A client that said "did
// not happen" of something that did, or whose value went by twice, is wrong whatever it speaks.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "live/node_client.hpp"

namespace faultrig::live {

struct TrialStep {
  enum class Result { passed, failed, left_out };
  std::string name;  // "the connection ends before the answer"
  Result result = Result::passed;
  std::string found;   // what the client did, or why the step was left out
  std::string advice;  // what to do about it; may be empty
};

struct Trial {
  // Clients of a node that listens there.
  std::function<ClientMaker(NodeAddress node)> maker;
  std::string server;                             // "127.0.0.1:5432"; empty: the built-in store
  std::string workload;                           // empty: the first whose requests are answered
  std::chrono::milliseconds withhold_for{3'000};  // how long a response is withheld
  std::chrono::milliseconds timeout{10'000};      // of any other request
  std::function<void(const TrialStep&)> tell;     // as soon as it is known
};

// Whether nothing failed. Throws EnvironmentError when a client cannot be started, UsageError for a
// workload whose requests it does not know.
bool try_clients(const Trial& trial);

// Whose requests it knows.
const std::vector<std::string>& workloads_to_try();

}  // namespace faultrig::live
