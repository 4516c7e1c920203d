// A client of any protocol against a server on loopback that a test scripts.
#pragma once

#include <gtest/gtest.h>

#include <boost/asio/io_context.hpp>
#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "live/clients/client_settings.hpp"
#include "tests/live/loopback_support.hpp"

namespace faultrig::live {

// A timeout that only guards against hangs. No passing test waits for it.
inline constexpr std::chrono::milliseconds patient{60'000};

class AskingClient {
 public:
  AskingClient(const ClientMaker& maker, ClientNetwork& network,
               std::chrono::milliseconds timeout = patient)
      : client_(maker({loop_, network, 0, timeout})) {}

  RpcResult ask(const Value& body, const std::string& node = "n1") {
    std::optional<RpcResult> result;
    client_->call(7, node, body, [&](const RpcResult& got) { result = got; });
    loop_.restart();
    while (!result) loop_.run_one();
    return *result;
  }
  // Sends a request, and returns the reply as JSON or a word for why there was none.
  std::string told(const Value& body);
  std::string server() const { return client_->server(); }

 private:
  boost::asio::io_context loop_;
  std::unique_ptr<NodeClient> client_;
};

// The `code` of an error that told() returned; -1 for anything else.
std::int64_t parse_code(const std::string& told);

// Settings for nodes that listen where the server does.
ClientSettings settings_for(const ClientNetwork& server, const std::string& workload = "register");

// A received HTTP request's first line and body. Both are empty if the client has disconnected.
struct SeenRequest {
  std::string line, body;
};
SeenRequest read_http(Peer& peer);
std::string http_answer(int status, const std::string& body);

}  // namespace faultrig::live
