// The sockets of client libraries that open them by themselves: their network namespace, and
// waiting for them.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <functional>

#include "live/node_client.hpp"
#include "live/switch/network_namespace.hpp"

namespace faultrig::live {

// The socket of a client library that opens and closes it itself: here it is only waited for, so
// that one thread serves many clients.

class LibrarySocket {
 public:
  explicit LibrarySocket(boost::asio::io_context& loop) : waiting_(loop) {}
  ~LibrarySocket() { release(); }
  LibrarySocket(const LibrarySocket&) = delete;
  LibrarySocket& operator=(const LibrarySocket&) = delete;

  // Until `socket`, which may be another one than before, can be read or else be written. Throws
  // boost::system::system_error, also when it was or is hung up.
  boost::asio::awaitable<void> wait(int socket, bool to_read);
  // The same until it can be read or written, whichever comes first.
  boost::asio::awaitable<void> wait_for_either(int socket);
  // Ends a wait. The connection is not to be used any more.
  void hang_up();
  bool is_hung_up() const { return is_hung_up_; }
  // To be called before the library closes the socket; the next wait may be for another connection.
  void release();

 private:
  void expect_open(int socket) const;
  void watch(int socket);

  boost::asio::posix::stream_descriptor waiting_;
  bool is_hung_up_ = false;
};

// For client libraries that open their sockets themselves: runs them where the client machine's
// network is.

// Runs `act` with this thread in the network namespace of the client's machine, and comes back,
// also when it throws. Throws EnvironmentError.
inline void in_client_space(const ClientPlace& place, const std::function<void()>& act) {
  const int space = place.network.client_space(place.worker);
  if (space < 0) return act();
  inside_namespace(space, act);
}

}  // namespace faultrig::live
