// The live driver's interface to one logical client, whatever its protocol. It takes a request body
// in the workload's format, and produces a response body or a failure.
//
// No client ever sends a request twice.
#pragma once

#include <chrono>
#include <functional>
#include <memory>
#include <string>
#include <variant>

#include "harness/client.hpp"
#include "live/client_network.hpp"

namespace boost::asio {
class io_context;
}

namespace faultrig::live {

struct RpcFailure {
  TransportFailure failure;
  std::string detail;
};
// The node sent something that is not a valid response; `what` shows it.
struct RpcMalformed {
  std::string what;
};
// The body of the response, or why there is none.
using RpcResult = std::variant<Value, RpcFailure, RpcMalformed>;

class NodeClient {
 public:
  using Done = std::function<void(const RpcResult&)>;

  virtual ~NodeClient() = default;
  // Sends `body` (a map) to the node, as client c<process>. `done` is called once, from the event
  // loop or before this returns, unless disconnect() comes first. No other request may be in
  // flight. Throws EnvironmentError if the host lacks the resources to send it.
  virtual void call(ProcessId process, const std::string& node, const Value& body, Done done) = 0;
  // Drops the connection; a request in flight is forgotten.
  virtual void disconnect() = 0;
  // Returns the node that the last request actually went to, or an empty string if it was the one
  // passed to `call`. Valid once `done` is called.
  virtual std::string server() const { return ""; }
  // Returns whether the first response is slow, for example because a client program has to start.
  virtual bool starts_slowly() const { return false; }
};

// What a client needs from its driver. `worker` selects the client host. `timeout` applies to each
// request, including the time to connect.
struct ClientContext {
  boost::asio::io_context& loop;
  ClientNetwork& network;
  int worker = 0;
  std::chrono::milliseconds timeout{};
};
using ClientMaker = std::function<std::unique_ptr<NodeClient>(const ClientContext&)>;

}  // namespace faultrig::live
