#include "live/clients/trial/relay.hpp"

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>
#include <boost/system/system_error.hpp>
#include <utility>

// Coroutines take their arguments by value: they go on when the caller's are gone.
// NOLINTBEGIN(performance-unnecessary-value-param)
namespace faultrig::live {

namespace asio = boost::asio;
using asio::ip::tcp;

struct Relay::Link {
  Link(tcp::socket from, asio::any_io_executor loop) : client(std::move(from)), server(loop) {}
  void end() {
    boost::system::error_code ignored;
    ignored = client.close(ignored);
    ignored = server.close(ignored);
  }

  tcp::socket client, server;
  std::string tail;           // of what the client said: the text may come in two parts
  int carries = -1;           // the round whose text went by here
  bool server_spoke = false;  // since the client did
};

Relay::Relay(asio::io_context& loop, NodeAddress server)
    : server_(std::move(server)),
      acceptor_(loop, tcp::endpoint(asio::ip::address_v4::loopback(), 0)),
      held_(loop) {
  held_.expires_at(asio::steady_timer::time_point::max());
  asio::co_spawn(loop, accept(), asio::detached);
}

NodeAddress Relay::address() const { return {"127.0.0.1", acceptor_.local_endpoint().port()}; }

void Relay::expect(std::string text, RelayFault trouble, int turns) {
  release();
  text_ = std::move(text);
  trouble_ = trouble;
  awaited_turns_ = turns;
  copies_ = turns_ = 0;
  has_injected_ = false;
  ++round_;
}

void Relay::release() { held_.cancel(); }

asio::awaitable<void> Relay::accept() {
  while (acceptor_.is_open()) {
    tcp::socket taken = co_await acceptor_.async_accept(asio::use_awaitable);
    ++connections_;
    auto link = std::make_shared<Link>(std::move(taken), acceptor_.get_executor());
    asio::co_spawn(acceptor_.get_executor(), join(std::move(link)), asio::detached);
  }
}

asio::awaitable<void> Relay::join(std::shared_ptr<Link> link) {
  const tcp::endpoint there(asio::ip::make_address_v4(server_.ip), server_.port);
  try {
    co_await link->server.async_connect(there, asio::use_awaitable);
    link->server.set_option(tcp::no_delay(true));
    link->client.set_option(tcp::no_delay(true));
  } catch (const boost::system::system_error&) {
    link->end();
    co_return;
  }
  asio::co_spawn(acceptor_.get_executor(), pass(link, true), asio::detached);
  asio::co_spawn(acceptor_.get_executor(), pass(link, false), asio::detached);
}

asio::awaitable<void> Relay::pass(std::shared_ptr<Link> link, bool from_client) {
  tcp::socket& from = from_client ? link->client : link->server;
  tcp::socket& to = from_client ? link->server : link->client;
  std::string chunk(65'536, '\0');
  try {
    while (true) {
      const asio::mutable_buffer room(chunk.data(), chunk.size());
      const std::size_t size = co_await from.async_read_some(room, asio::use_awaitable);
      const std::string_view bytes(chunk.data(), size);
      const bool goes = co_await may_go(link, from_client, bytes);
      if (!goes) break;
      const asio::const_buffer told(bytes.data(), bytes.size());
      co_await asio::async_write(to, told, asio::use_awaitable);
    }
  } catch (const boost::system::system_error& error) {
    // A side that has said all may still listen.
    boost::system::error_code failed;
    if (error.code() == asio::error::eof) failed = to.shutdown(tcp::socket::shutdown_send, failed);
    if (error.code() == asio::error::eof && !failed && from_client) co_return;
  }
  link->end();
}

asio::awaitable<bool> Relay::may_go(std::shared_ptr<Link> link, bool from_client,
                                    std::string_view bytes) {
  if (from_client) {
    const bool carries = link->carries == round_;
    if (carries && link->server_spoke) ++turns_;
    link->server_spoke = false;
    const bool is_new = copies_ == 0;
    const bool is_first = look_for_text(*link, bytes) && is_new;
    if (!is_first || trouble_ != RelayFault::lose_request) co_return true;
    has_injected_ = true;
    co_return false;
  }
  link->server_spoke = true;
  const bool is_answer = link->carries == round_ && turns_ == awaited_turns_ && !has_injected_;
  if (!is_answer) co_return true;
  if (trouble_ == RelayFault::lose_answer) {
    has_injected_ = true;
    co_return false;
  }
  if (trouble_ == RelayFault::hold_answer) {
    has_injected_ = true;
    boost::system::error_code released;
    co_await held_.async_wait(asio::redirect_error(asio::use_awaitable, released));
  }
  co_return true;
}

// Whether it ends within these bytes.
bool Relay::look_for_text(Link& link, std::string_view bytes) {
  if (text_.empty()) return false;
  std::string seen = link.tail + std::string(bytes);
  int found = 0;
  std::size_t at = 0;
  while ((at = seen.find(text_, at)) != std::string::npos) {
    ++found;
    at += text_.size();
  }
  const std::size_t kept = std::min(seen.size(), text_.size() - 1);
  link.tail = seen.substr(seen.size() - kept);
  if (found == 0) return false;
  copies_ += found;
  if (link.carries != round_) turns_ = 0;
  link.carries = round_;
  return true;
}

}  // namespace faultrig::live
// NOLINTEND(performance-unnecessary-value-param)
