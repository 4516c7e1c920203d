// The sockets of client libraries that open them by themselves: their network namespace, and
// waiting for them.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <functional>

#include "live/node_client.hpp"
#include "live/switch/network_namespace.hpp"

namespace faultrig::live {

// Waits asynchronously on a socket that a client library opens and closes itself, so that one
// thread can serve many clients.
class LibrarySocket {
 public:
  explicit LibrarySocket(boost::asio::io_context& loop) : waiting_(loop) {}
  ~LibrarySocket() { release(); }
  LibrarySocket(const LibrarySocket&) = delete;
  LibrarySocket& operator=(const LibrarySocket&) = delete;

  // Waits until `socket` is readable, or writable if `to_read` is false. The socket may differ
  // between calls. Throws boost::system::system_error, also after `hang_up`.
  boost::asio::awaitable<void> wait(int socket, bool to_read);
  // Waits until it is readable or writable, whichever comes first.
  boost::asio::awaitable<void> wait_for_either(int socket);
  // Cancels the wait. The connection must not be used afterwards.
  void hang_up();
  bool is_hung_up() const { return is_hung_up_; }
  // Detaches the socket from the event loop without closing it, and undoes `hang_up`. Call it
  // before the library closes the socket.
  void release();

 private:
  // Throws boost::system::system_error if `hang_up` has been called or `socket` is negative.
  void expect_open(int socket) const;
  // Registers the socket with the event loop in place of the previous one, without waiting.
  void watch(int socket);

  boost::asio::posix::stream_descriptor waiting_;
  bool is_hung_up_ = false;
};

// Calls `act` with this thread in the network namespace of the client's host, so that a library
// opens its sockets there. The namespace is restored even if `act` throws. Throws EnvironmentError.
inline void in_client_namespace(const ClientContext& place, const std::function<void()>& act) {
  const int space = place.network.client_space(place.worker);
  if (space < 0) return act();
  inside_namespace(space, act);
}

}  // namespace faultrig::live
