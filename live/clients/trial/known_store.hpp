// The built-in store that client programs are tested against, and its server on loopback.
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

// The store that client programs are tried against where there is no server: it keeps what it is
// given, and answers in three protocols that a connection's first bytes tell apart.
//
//   HTTP         GET, PUT, POST and DELETE; the path is the key, the body the value
//   Redis        GET SET DEL, SADD SMEMBERS, RPUSH LRANGE, INCRBY
//   JSON lines   the requests of `register` and `set`, as nodes get them
//
// Bytes in, bytes out: sockets are somebody else's affair.

struct StoreData {
  std::map<std::string, std::string> values;
  std::map<std::string, std::vector<std::string>> lists;
};

// What one connection says.
class StoreTalk {
 public:
  virtual ~StoreTalk() = default;
  // The answers to all requests that are complete now. Throws std::runtime_error for what is none
  // of its protocol; the connection then ends.
  virtual std::string answer(std::string_view bytes) = 0;
};

// Chosen by the first byte of a connection; nullptr: the store has no such protocol.
std::unique_ptr<StoreTalk> store_talk(char first, StoreData& data);

// The built-in store on a port of loopback, for as long as this lives.

class StoreServer {
 public:
  // Serves from the loop, which must not run once this is gone.
  explicit StoreServer(boost::asio::io_context& loop);
  NodeAddress address() const;
  // Somebody said what is none of the store's protocols.
  bool heard_strange_words() const { return heard_strange_words_; }

 private:
  boost::asio::awaitable<void> accept();
  boost::asio::awaitable<void> serve(std::shared_ptr<boost::asio::ip::tcp::socket> socket);

  StoreData data_;
  boost::asio::ip::tcp::acceptor acceptor_;
  bool heard_strange_words_ = false;
};

}  // namespace faultrig::live
