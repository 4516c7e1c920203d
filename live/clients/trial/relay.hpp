// Stands between a client and its server, knows no protocol, and makes trouble at the moment that
// matters: when the request that carries a value nobody else uses goes by, and when its answer
// does.
//
// What counts as *the* answer is learnt from a write that went well. A transaction talks several
// times after the value has gone by, and only the last word says that it is done; so turns are
// counted: how often the client spoke again after the server had.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <memory>
#include <string>
#include <string_view>

#include "live/client_network.hpp"

namespace faultrig::live {

enum class Trouble {
  none,
  lose_request,  // the value is not passed on, and the connection ends
  lose_answer,   // the answer is not passed on, and the connection ends
  hold_answer,   // until release()
};

class Relay {
 public:
  // Serves from the loop, which must not run once this is gone.
  Relay(boost::asio::io_context& loop, NodeAddress server);
  NodeAddress address() const;

  // From now on this text is looked for. The trouble strikes once, in the connection that carries
  // it; `turns` are those that went_by() counted when all was well.
  void expect(std::string text, Trouble trouble = Trouble::none, int turns = 0);
  int copies() const { return copies_; }  // of the text, in all connections since expect()
  int turns() const { return turns_; }    // since the text went by
  bool has_injected() const { return has_injected_; }
  void release();

  int connections() const { return connections_; }  // that the client has made, ever

 private:
  struct Link;
  boost::asio::awaitable<void> accept();
  boost::asio::awaitable<void> join(std::shared_ptr<Link> link);
  boost::asio::awaitable<void> pass(std::shared_ptr<Link> link, bool from_client);
  boost::asio::awaitable<bool> may_go(std::shared_ptr<Link> link, bool from_client,
                                      std::string_view bytes);
  bool look_for_text(Link& link, std::string_view bytes);

  NodeAddress server_;
  boost::asio::ip::tcp::acceptor acceptor_;
  boost::asio::steady_timer held_;
  std::string text_;
  Trouble trouble_ = Trouble::none;
  int awaited_turns_ = 0;
  int copies_ = 0, turns_ = 0, connections_ = 0;
  int round_ = 0;  // grows with expect()
  bool has_injected_ = false;
};

}  // namespace faultrig::live
