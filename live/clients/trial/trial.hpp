// `faultrig client test`: tests a user's client against a server that misbehaves on purpose. It
// names the mistakes that a run would only show as a wrong verdict, and says how to fix them.
//
// The test treats the client as a black box: it is asked to write a value, the connection fails at
// the worst moment, and then the value is looked up. In any protocol, a client is wrong if it
// reports a definite failure for a write that took effect, or if it sends the value twice.
#pragma once

#include <chrono>
#include <functional>
#include <string>

#include "live/node_client.hpp"

namespace faultrig::live {

// The result of one scenario of the client test.
struct ClientTestStep {
  enum class Result { passed, failed, left_out };
  std::string name;  // "the connection ends before the answer"
  Result result = Result::passed;
  std::string found;   // what the client did, or why the step was left out
  std::string advice;  // what to do about it; may be empty
};

// The configuration of a client test.
struct ClientTestConfig {
  // Returns a factory of clients for a node at this address.
  std::function<ClientMaker(NodeAddress node)> maker;
  std::string server;                             // "127.0.0.1:5432"; empty: the built-in store
  std::string workload;                           // empty: the first that the client supports
  std::chrono::milliseconds withhold_for{3'000};  // how long a response is withheld
  std::chrono::milliseconds timeout{10'000};      // for all other requests
  std::function<void(const ClientTestStep&)>
      on_step;  // receives each result as soon as it is known
};

// Runs all scenarios and returns whether none failed. Throws EnvironmentError if a client cannot be
// started, and UsageError for an unsupported workload.
bool run_client_test(const ClientTestConfig& trial);

// Returns the workloads that the client test supports.
const std::vector<std::string>& client_test_workloads();

}  // namespace faultrig::live
