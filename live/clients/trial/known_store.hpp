// The built-in store that client programs are tested against if the user names no server. It speaks
// three protocols, which it tells apart by a connection's first bytes:
//
//   HTTP         GET, PUT, POST and DELETE; the path is the key, the body the value
//   Redis        GET SET DEL, SADD SMEMBERS, RPUSH LRANGE, INCRBY
//   JSON lines   the requests of `register` and `set`, as nodes get them
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "live/client_network.hpp"

namespace faultrig::live {

struct StoreData {
  std::map<std::string, std::string> values;
  std::map<std::string, std::vector<std::string>> lists;
};

// The server's side of one connection, in one protocol.
class StoreConnection {
 public:
  virtual ~StoreConnection() = default;
  // Consumes received bytes, and returns the responses to all requests that are now complete.
  // Throws std::runtime_error for malformed input, which ends the connection.
  virtual std::string answer(std::string_view bytes) = 0;
};

// Returns the handler for a connection that starts with this byte, or nullptr if no protocol does.
std::unique_ptr<StoreConnection> make_store_connection(char first, StoreData& data);

// Serves the built-in store on a loopback port for as long as this object exists.
class StoreServer {
 public:
  // The loop must not run after this object is destroyed.
  explicit StoreServer(boost::asio::io_context& loop);
  NodeAddress address() const;
  // Returns whether a client sent something that is in none of the store's protocols.
  bool saw_unknown_protocol() const { return heard_strange_words_; }

 private:
  // Accepts connections in a loop, and serves each in a coroutine of its own.
  boost::asio::awaitable<void> accept();
  // Responds to one connection's requests until it closes. Input in an unknown protocol ends it,
  // and makes `saw_unknown_protocol` true.
  boost::asio::awaitable<void> serve(std::shared_ptr<boost::asio::ip::tcp::socket> socket);

  StoreData data_;
  boost::asio::ip::tcp::acceptor acceptor_;
  bool heard_strange_words_ = false;
};

}  // namespace faultrig::live
