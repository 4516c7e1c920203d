// A node's incoming connections, with one message per line. A reply to a client goes to the
// connection that last used the client's name as `src`.
//
// Bad input never ends the process. A line that is not a valid message gets error 12 (malformed).
// The connection is closed if a client leaves 16 MiB of replies unread, or if a line exceeds 1 MiB.
// Once a connection has used a peer's name, that limit is 64 MiB, because snapshots are sent whole.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "harness/node/node.hpp"

namespace boost::asio {
class io_context;
}

namespace faultrig::host {

inline constexpr std::size_t longest_client_line = std::size_t{1024} * 1024;
inline constexpr std::size_t longest_peer_line = std::size_t{64} * 1024 * 1024;
inline constexpr std::size_t most_unread_bytes = std::size_t{16} * 1024 * 1024;
inline constexpr std::size_t most_names_of_a_connection = 10000;

class Listener {
 public:
  // Listens on `address`, and passes each incoming message for `self` to `deliver`. Throws
  // EnvironmentError if it cannot listen there.
  Listener(boost::asio::io_context& context, NodeName self, std::set<NodeName> peers,
           const std::string& address, std::function<void(Message)> deliver);
  ~Listener();
  // Sends on the client's connection. Drops the message and returns false if there is none.
  bool send_to_client(const Message& message);

 private:
  class State;
  class Connection;
  std::shared_ptr<State> state_;
};

}  // namespace faultrig::host
