// A TCP connection of one client host, with TLS if the settings ask for it.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <memory>
#include <string>
#include <string_view>

#include "live/clients/client_settings.hpp"
#include "live/clients/tls.hpp"

namespace faultrig::live {

// A client's connection to a server. All coroutines may throw boost::system::system_error,
// `ConnectionLost` and EnvironmentError.
class ClientConnection {
 public:
  // What happens if the server turns out to expect TLS and the client has no TLS options.
  enum class MissingTls { stops_run, is_noted };

  // The settings must outlive it.
  ClientConnection(const ClientContext& place, const ClientSettings& settings,
                   MissingTls missing_tls = MissingTls::stops_run);
  ~ClientConnection();

  // Connects, unless it has an open connection to that address with no unread input. Returns
  // whether the connection is new.
  boost::asio::awaitable<bool> connect(NodeAddress address);
  // Opens a TCP connection without a TLS handshake, unless the current one to that address can be
  // reused. Returns whether it is new. `start_tls` may follow.
  boost::asio::awaitable<bool> connect_without_tls(NodeAddress address);
  boost::asio::awaitable<void> start_tls();

  boost::asio::awaitable<void> write(std::string_view bytes);
  // Waits for at least one byte and returns what has arrived. It is valid until the next call.
  boost::asio::awaitable<std::string_view> read();

  // Whether bytes have come that read() would return at once. Always false with TLS.
  bool has_plain_input() const;

  // Throws unless the server that has just closed the connection is still running. It opens another
  // connection, sends no request, and closes that too.
  boost::asio::awaitable<void> expect_running_server();

  // Closes the connection because the server expects TLS and the client has none. Throws
  // EnvironmentError if that should stop the run as a configuration error, and otherwise
  // `ConnectionLost`.
  [[noreturn]] void refuse_missing_tls();
  // Closes the connection after a TLS failure. Throws EnvironmentError if that should stop the run
  // as a configuration error, and otherwise `ConnectionLost`.
  [[noreturn]] void refuse_tls(const TlsError& error);

  boost::asio::ip::tcp::socket& socket() { return socket_; }
  const ClientSettings& settings() const { return settings_; }
  const NodeAddress& peer() const { return peer_; }
  std::string node() const;  // the name of the peer, or else its address
  ssl_st* tls() const;       // nullptr without TLS
  void close();

 private:
  struct TlsStream;

  // Whether the connection can be reused: the server has not closed it, and no input is unread.
  bool is_alive();
  // Waits for bytes and returns them, decrypted if there is TLS. On failure it sets `error` and
  // returns an empty view.
  boost::asio::awaitable<std::string_view> receive(boost::system::error_code& error);
  // Tries a TLS handshake on a new connection. Both that and the current one are closed afterwards.
  boost::asio::awaitable<bool> peer_speaks_tls();

  ClientContext place_;
  const ClientSettings& settings_;
  MissingTls missing_tls_;
  boost::asio::ip::tcp::socket socket_;
  NodeAddress peer_{};
  bool is_connected_ = false;
  std::unique_ptr<TlsStream> tls_;
  std::string received_;
};

}  // namespace faultrig::live
