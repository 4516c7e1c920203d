#include "live/clients/wire.hpp"

#include <fmt/format.h>
#include <sys/socket.h>

#include <boost/asio/buffer.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/write.hpp>

#include "checkers/strings.hpp"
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

bool was_closed(boost::system::error_code error) {
  return error == boost::asio::error::eof || error == boost::asio::error::connection_reset ||
         error == boost::asio::ssl::error::stream_truncated;
}

bool is_tls_error(boost::system::error_code error) {
  return error.category() == boost::asio::error::get_ssl_category();
}

}  // namespace

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

struct ClientConnection::TlsStream : asio::ssl::stream<tcp::socket&> {
  using stream::stream;
};

ClientConnection::ClientConnection(const ClientContext& place, const ClientSettings& settings,
                                   MissingTls missing_tls)
    : place_(place), settings_(settings), missing_tls_(missing_tls), socket_(place.loop) {}
ClientConnection::~ClientConnection() = default;

ssl_st* ClientConnection::tls() const { return tls_ == nullptr ? nullptr : tls_->native_handle(); }

asio::awaitable<bool> ClientConnection::connect(NodeAddress address) {
  const bool is_new = co_await connect_without_tls(std::move(address));
  if (is_new && settings_.tls != nullptr) co_await start_tls();
  co_return is_new;
}

asio::awaitable<bool> ClientConnection::connect_without_tls(NodeAddress address) {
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

asio::awaitable<void> ClientConnection::start_tls() {
  ClientRun& run = *settings_.run;
  run.likely_cause = "no TLS handshake was completed; " + tls_hint("");
  const std::vector<std::string> names = certificate_names(place_, settings_, peer_);
  tls_ = std::make_unique<TlsStream>(socket_, settings_.tls->new_connection(names));
  error_code error;
  auto without_throwing = asio::redirect_error(asio::use_awaitable, error);
  co_await tls_->async_handshake(TlsStream::client, without_throwing);
  if (is_tls_error(error)) refuse_tls(tls_error(error.value()));
  if (was_closed(error) && !run.has_response && run.suspects_setup()) {
    refuse_tls(TlsError("it closed the connection during the handshake", tls_hint("")));
  }
  if (error == asio::ssl::error::stream_truncated) error = asio::error::eof;
  if (error) throw boost::system::system_error(error);
  try {
    settings_.tls->verify(tls(), names);
  } catch (const TlsError& rejection) {
    refuse_tls(rejection);
  }
  run.likely_cause.clear();
}

asio::awaitable<std::string_view> ClientConnection::receive(error_code& error) {
  received_.resize(wire_chunk);
  const asio::mutable_buffer buffer(received_.data(), received_.size());
  auto without_throwing = asio::redirect_error(asio::use_awaitable, error);
  std::size_t size = 0;
  if (tls_ == nullptr) {
    size = co_await socket_.async_read_some(buffer, without_throwing);
  } else {
    size = co_await tls_->async_read_some(buffer, without_throwing);
  }
  if (error == asio::ssl::error::stream_truncated) error = asio::error::eof;
  co_return std::string_view(received_).substr(0, size);
}

asio::awaitable<void> ClientConnection::write(std::string_view bytes) {
  settings_.run->transcriber.note_written(place_.worker, bytes, settings_.run->secrets);
  const asio::const_buffer buffer(bytes.data(), bytes.size());
  if (tls_ == nullptr) {
    co_await asio::async_write(socket_, buffer, asio::use_awaitable);
    co_return;
  }
  error_code error;
  auto without_throwing = asio::redirect_error(asio::use_awaitable, error);
  co_await asio::async_write(*tls_, buffer, without_throwing);
  if (is_tls_error(error)) refuse_tls(tls_error(error.value()));
  // In TLS 1.3 a server rejects the client's certificate after the handshake. The alert says why.
  if (error == asio::error::broken_pipe || error == asio::error::connection_reset) co_await read();
  if (error) throw boost::system::system_error(error);
}

asio::awaitable<std::string_view> ClientConnection::read() {
  ClientRun& run = *settings_.run;
  error_code error;
  const std::string_view bytes = co_await receive(error);
  if (is_tls_error(error)) refuse_tls(tls_error(error.value()));
  const bool may_lack_tls = tls_ == nullptr && !run.has_response;
  if (may_lack_tls && is_tls_record(bytes)) refuse_missing_tls();
  if (!error) {
    run.has_response = true;
    run.transcriber.note_read(place_.worker, bytes);
    co_return bytes;
  }
  // Some servers reject a client's certificate without an alert. A client knows its peer's
  // signature algorithms only from a request for a certificate.
  constexpr int min_closes = 5;
  if (tls_ != nullptr && !run.has_response && was_closed(error) && is_connected_ &&
      ::SSL_get_sigalgs(tls(), -1, nullptr, nullptr, nullptr, nullptr, nullptr) > 0 &&
      ++run.closes_after_handshake >= min_closes && run.suspects_setup()) {
    constexpr const char* cause =
        "it asks for a client certificate, and then closes the connection";
    refuse_tls(TlsError(cause, tls_hint(cause)));
  }
  // Many TLS servers respond to plain text by closing the connection.
  if (may_lack_tls && was_closed(error) && is_connected_ && run.suspects_setup()) {
    const bool speaks_tls = co_await peer_speaks_tls();
    if (speaks_tls) refuse_missing_tls();
  }
  throw boost::system::system_error(error);
}

asio::awaitable<bool> ClientConnection::peer_speaks_tls() {
  Options unverified;
  unverified.set("tls_verify", false);
  const TlsContext context(unverified, {});
  close();
  co_await connect_without_tls(peer_);
  TlsStream stream(socket_, context.new_connection({}));
  error_code error;
  auto without_throwing = asio::redirect_error(asio::use_awaitable, error);
  co_await stream.async_handshake(TlsStream::client, without_throwing);
  close();
  if (!is_tls_error(error)) co_return !error;
  co_return strings::contains(tls_error(error.value()).what(), "alert");
}

// A process that dies may close its connections before its listening socket, so connecting proves
// nothing. But only a running server accepts the connection and closes it in turn; the kernel
// resets those that were never accepted. A server that keeps it open has outlived the first one,
// too.
asio::awaitable<void> ClientConnection::expect_running_server() {
  close();
  co_await connect(peer_);
  socket_.shutdown(tcp::socket::shutdown_send);
  asio::steady_timer timer(place_.loop, real_time(place_.network.run_clock(), place_.timeout / 4));
  // The timer may have fired, and its handler run, after this coroutine has ended.
  const auto waiting = std::make_shared<ClientConnection*>(this);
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

void ClientConnection::refuse_missing_tls() {
  const std::string cause = "the server expects TLS";
  close();
  settings_.run->likely_cause = fmt::format("{}; {}", cause, how_to_enable_tls);
  if (missing_tls_ == MissingTls::stops_run) {
    settings_.run->note_rejection("cannot connect to", node(), cause, how_to_enable_tls);
  }
  throw ConnectionLost(cause);
}

void ClientConnection::refuse_tls(const TlsError& error) {
  close();
  settings_.run->note_rejection("cannot establish TLS with", node(), error.what(), error.hint);
  throw ConnectionLost(fmt::format("TLS: {}", error.what()));
}

std::string ClientConnection::node() const { return name_of_server(place_, settings_, peer_); }

void ClientConnection::close() {
  error_code ignored;
  ignored = socket_.close(ignored);
  is_connected_ = false;
}

bool ClientConnection::has_plain_input() const {
  error_code ignored;
  return is_connected_ && tls_ == nullptr && socket_.available(ignored) > 0;
}

// Servers end connections that are idle for long; a request on one would be lost for nothing.
bool ClientConnection::is_alive() {
  char byte = 0;
  const ssize_t size = ::recv(socket_.native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  if (size >= 0 || (errno != EAGAIN && errno != EWOULDBLOCK)) return false;
  return tls_ == nullptr || !has_unread_tls_input(tls());
}

}  // namespace faultrig::live
// NOLINTEND(performance-unnecessary-value-param)
