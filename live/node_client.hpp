// One logical client as the live driver sees it, whatever it speaks with its node: a request in the
// bodies of the workloads goes in, the body of the answer comes out, or why there is none.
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
// The node sent something that is no answer; the text is shown in `what`.
struct RpcMalformed {
  std::string what;
};
// The body of the answer, or why there is none.
using RpcResult = std::variant<Value, RpcFailure, RpcMalformed>;

class NodeClient {
 public:
  using Done = std::function<void(const RpcResult&)>;

  virtual ~NodeClient() = default;
  // Sends `body` (a map) to the node under the name c<process>. `done` is called once, from the
  // loop or before this returns, unless disconnect() comes first. Requires that no request is in
  // flight. Throws EnvironmentError when the machine refuses what it takes to send anything.
  virtual void call(ProcessId process, const std::string& node, const Value& body, Done done) = 0;
  // Drops the connection; a request in flight is forgotten.
  virtual void disconnect() = 0;
  // The node to which the last request went, from `done` on; empty: the one that was named.
  virtual std::string server() const { return ""; }
  // Whether the first answer takes long, as that of a program that has to be started.
  virtual bool starts_slowly() const { return false; }
};

// Where a client lives. `worker` chooses the client machine; `timeout` is that of one request,
// connecting included.
struct ClientPlace {
  boost::asio::io_context& loop;
  ClientNetwork& network;
  int worker = 0;
  std::chrono::milliseconds timeout{};
};
using ClientMaker = std::function<std::unique_ptr<NodeClient>(const ClientPlace&)>;

}  // namespace faultrig::live
