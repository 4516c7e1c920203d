// A TCP proxy between a client and its server that injects a fault at the critical moment: when the
// request with a unique value passes, or when its response does. It knows no protocol.
//
// A transaction makes several round trips after sending the value, and only the last response
// confirms it. So the proxy learns from a successful write how many turns to wait, where a turn is
// the client sending again after the server has.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <string>
#include <string_view>

#include "live/client_network.hpp"

namespace faultrig::live {

enum class RelayFault {
  none,
  lose_request,  // drop the request with the value, and close the connection
  lose_answer,   // drop the response, and close the connection
  hold_answer,   // delay the response until release()
};

class Relay {
 public:
  // Starts a TCP proxy for `server` on a loopback port. The loop must not run after this object is
  // destroyed.
  Relay(boost::asio::io_context& loop, NodeAddress server);
  // Returns the loopback address on which the proxy listens for clients.
  NodeAddress address() const;

  // Starts watching for `text`, and injects the fault once into the connection that carries it.
  // `turns` is what turns() returned after a successful write.
  void expect(std::string text, RelayFault trouble = RelayFault::none, int turns = 0);
  int copies() const { return copies_; }  // how often the text was sent since expect()
  // Returns how often the client has sent again after a response, since it sent the watched text.
  int turns() const { return turns_; }
  bool has_injected() const { return has_injected_; }
  void release();  // forwards the response that `hold_answer` has delayed

  int connections() const { return connections_; }  // how many the client has opened in total

 private:
  struct Link;
  // Accepts and counts clients in a loop, and starts proxying each one to the server.
  boost::asio::awaitable<void> accept();
  // Connects an accepted client to the server, and starts forwarding in both directions.
  boost::asio::awaitable<void> join(std::shared_ptr<Link> link);
  // Forwards one direction of a connection until it ends.
  boost::asio::awaitable<void> pass(std::shared_ptr<Link> link, bool from_client);
  // Counts turns and injects the fault when it is due. Returns false if the bytes are to be dropped
  // and the connection closed.
  boost::asio::awaitable<bool> may_go(std::shared_ptr<Link> link, bool from_client,
                                      std::string_view bytes);
  // Adds the occurrences of the watched text to `copies_`, even those that span two reads, and
  // returns whether there was one.
  bool look_for_text(Link& link, std::string_view bytes);

  NodeAddress server_;
  boost::asio::ip::tcp::acceptor acceptor_;
  boost::asio::steady_timer held_;
  std::string text_;
  RelayFault trouble_ = RelayFault::none;
  int awaited_turns_ = 0;
  int copies_ = 0, turns_ = 0, connections_ = 0;
  int round_ = 0;  // grows with expect()
  bool has_injected_ = false;
};

}  // namespace faultrig::live
