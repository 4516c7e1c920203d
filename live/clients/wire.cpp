#include "live/clients/wire.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <boost/asio/buffer.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "live/clients/conversation.hpp"
#include "live/clients/node_lookup.hpp"

// Coroutines take their arguments by value: they go on when the caller's are gone.
// NOLINTBEGIN(performance-unnecessary-value-param)
namespace faultrig::live {
namespace {

constexpr std::size_t wire_chunk = 16'384;

// An alert or a handshake message (RFC 8446, section 5.1).
bool is_tls_record(std::string_view bytes) {
  return bytes.starts_with("\x15\x03") || bytes.starts_with("\x16\x03");
}

}  // namespace

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

asio::awaitable<bool> Wire::connect(NodeAddress address) {
  const bool is_new = co_await connect_without_tls(std::move(address));
  if (is_new && settings_.tls != nullptr) co_await start_tls();
  co_return is_new;
}

asio::awaitable<bool> Wire::connect_without_tls(NodeAddress address) {
  const bool is_there = is_connected_ && address.ip == peer_.ip && address.port == peer_.port;
  if (is_there && is_alive()) co_return false;
  close();
  tls_.reset();
  peer_ = address;
  socket_.assign(tcp::v4(), place_.network.open_client_socket(place_.worker));
  socket_.non_blocking(true);
  socket_.set_option(tcp::no_delay(true));
  const tcp::endpoint endpoint(asio::ip::make_address_v4(address.ip), address.port);
  co_await socket_.async_connect(endpoint, asio::use_awaitable);
  is_connected_ = socket_.is_open();
  co_return true;
}

asio::awaitable<void> Wire::start_tls() {
  ClientRun& run = *settings_.run;
  run.likely_cause = "no TLS handshake was completed; " + tls_hint("");
  try {
    tls_ =
        std::make_unique<TlsSession>(*settings_.tls, certificate_names(place_, settings_, peer_));
    while (true) {
      const bool is_done = tls_->handshake();
      const std::string output = tls_->take_output();
      if (!output.empty()) co_await send(output);
      if (is_done) break;
      error_code error;
      const std::string_view input = co_await receive(error);
      const bool was_closed = error == asio::error::eof || error == asio::error::connection_reset;
      if (tls_->is_closed() || (was_closed && !run.has_response && run.suspects_setup())) {
        throw TlsError("it closed the connection during the handshake", tls_hint(""));
      }
      if (error) throw boost::system::system_error(error);
      tls_->feed(input);
    }
  } catch (const TlsError& error) {
    refuse_tls(error);
  }
  run.likely_cause.clear();
}

asio::awaitable<void> Wire::send(std::string_view bytes) {
  const asio::const_buffer buffer(bytes.data(), bytes.size());
  co_await asio::async_write(socket_, buffer, asio::use_awaitable);
}

asio::awaitable<std::string_view> Wire::receive(error_code& error) {
  received_.resize(wire_chunk);
  const asio::mutable_buffer buffer(received_.data(), received_.size());
  auto without_throwing = asio::redirect_error(asio::use_awaitable, error);
  const std::size_t size = co_await socket_.async_read_some(buffer, without_throwing);
  co_return std::string_view(received_).substr(0, size);
}

asio::awaitable<void> Wire::write(std::string_view bytes) {
  settings_.run->transcriber.note_written(place_.worker, bytes, settings_.run->secrets);
  if (tls_ == nullptr) co_return co_await send(bytes);
  try {
    tls_->write(bytes);
  } catch (const TlsError& error) {
    refuse_tls(error);
  }
  const std::string output = tls_->take_output();
  try {
    co_return co_await send(output);
  } catch (const boost::system::system_error& error) {
    if (error.code() != asio::error::broken_pipe && error.code() != asio::error::connection_reset) {
      throw;
    }
  }
  // In TLS 1.3 a server rejects the client's certificate after the handshake. The alert says why.
  co_await read();
  throw boost::system::system_error(asio::error::connection_reset);
}

asio::awaitable<std::string_view> Wire::read() {
  if (tls_ == nullptr) co_return co_await read_plain();
  try {
    while (true) {
      received_.resize(wire_chunk);
      if (const std::size_t size = tls_->read(received_); size > 0) {
        settings_.run->has_response = true;
        const std::string_view bytes = std::string_view(received_).substr(0, size);
        settings_.run->transcriber.note_read(place_.worker, bytes);
        co_return bytes;
      }
      if (tls_->is_closed()) throw boost::system::system_error(asio::error::eof);
      error_code error;
      const std::string_view input = co_await receive(error);
      if (error) throw boost::system::system_error(error);
      tls_->feed(input);
    }
  } catch (const TlsError& error) {
    refuse_tls(error);
  }
}

asio::awaitable<std::string_view> Wire::read_plain() {
  ClientRun& run = *settings_.run;
  error_code error;
  const std::string_view bytes = co_await receive(error);
  if (!run.has_response && is_tls_record(bytes)) refuse_missing_tls();
  if (!error) {
    run.has_response = true;
    run.transcriber.note_read(place_.worker, bytes);
    co_return bytes;
  }
  // Many TLS servers respond to plain text by closing the connection.
  const bool was_closed = error == asio::error::eof || error == asio::error::connection_reset;
  if (was_closed && is_connected_ && !run.has_response && run.suspects_setup()) {
    const bool speaks_tls = co_await peer_speaks_tls();
    if (speaks_tls) refuse_missing_tls();
  }
  throw boost::system::system_error(error);
}

asio::awaitable<bool> Wire::peer_speaks_tls() {
  Options unverified;
  unverified.set("tls_verify", false);
  const TlsContext context(unverified, {});
  TlsSession session(context, {});
  session.handshake();
  const std::string hello = session.take_output();
  close();
  co_await connect_without_tls(peer_);
  co_await send(hello);
  error_code ignored;
  const std::string_view response = co_await receive(ignored);
  close();
  co_return is_tls_record(response);
}

// A process that dies may close its connections before its listening socket, so connecting proves
// nothing. But only a running server accepts the connection and closes it in turn; the kernel
// resets those that were never accepted. A server that keeps it open has outlived the first one,
// too.
asio::awaitable<void> Wire::expect_running_server() {
  close();
  co_await connect(peer_);
  socket_.shutdown(tcp::socket::shutdown_send);
  asio::steady_timer timer(place_.loop, real_time(place_.network.run_clock(), place_.timeout / 4));
  // The timer may have fired, and its handler run, after this coroutine has ended.
  const auto waiting = std::make_shared<Wire*>(this);
  timer.async_wait([weak = std::weak_ptr(waiting)](error_code error) {
    const auto wire = weak.lock();
    if (!error && wire) (*wire)->close();
  });
  error_code error;
  while (!error) co_await receive(error);
  close();
  // A TLS handshake is proof enough.
  if (error == asio::error::connection_reset && tls_ == nullptr) {
    throw boost::system::system_error(error);
  }
}

void Wire::refuse_missing_tls() {
  const std::string cause = "the server expects TLS";
  close();
  settings_.run->likely_cause = fmt::format("{}; {}", cause, how_to_enable_tls);
  if (missing_tls_ == MissingTls::stops_run) {
    settings_.run->note_rejection("cannot connect to", node(), cause, how_to_enable_tls);
  }
  throw LostPeer(cause);
}

void Wire::refuse_tls(const TlsError& error) {
  close();
  settings_.run->note_rejection("cannot establish TLS with", node(), error.what(), error.hint);
  throw LostPeer(fmt::format("TLS: {}", error.what()));
}

std::string Wire::node() const { return name_of_server(place_, settings_, peer_); }

void Wire::close() {
  error_code ignored;
  ignored = socket_.close(ignored);
  is_connected_ = false;
}

bool Wire::has_plain_input() const {
  error_code ignored;
  return is_connected_ && tls_ == nullptr && socket_.available(ignored) > 0;
}

// Servers end connections that are idle for long; a request on one would be lost for nothing.
bool Wire::is_alive() {
  char byte = 0;
  const ssize_t size = ::recv(socket_.native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  if (size >= 0 || (errno != EAGAIN && errno != EWOULDBLOCK)) return false;
  return tls_ == nullptr || !tls_->has_unread_input();
}

}  // namespace faultrig::live
// NOLINTEND(performance-unnecessary-value-param)
