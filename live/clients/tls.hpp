// The client's side of TLS, by OpenSSL: options and certificates. ClientConnection does the I/O.
//
// A server's certificate is verified after the handshake and before any application data is sent.
// That lets one function serve our own connections and those of libpq, and accept any of a node's
// names, where the libraries accept only one.
#pragma once

#include <filesystem>
#include <memory>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/plan/options.hpp"

struct ssl_st;
struct ssl_ctx_st;

namespace faultrig::live {

// A certificate was rejected by either side, or the peer does not speak TLS.
struct TlsError : std::runtime_error {
  TlsError(const std::string& cause, std::string what_to_do)
      : std::runtime_error(cause), hint(std::move(what_to_do)) {}
  std::string hint;
};

// Returns advice on which option to change after this OpenSSL error message.
std::string tls_hint(std::string_view error);

class TlsContext {
 public:
  // Paths are relative to `folder`. Throws UsageError.
  TlsContext(const Options& options, const std::filesystem::path& folder);

  // Creates an SSL object, which the caller owns. The first of `names` is sent to the server (SNI).
  ssl_st* new_connection(std::vector<std::string> names) const;
  // Checks the server's certificate, and returns true if it is accepted. Returns false while
  // `connection` is null or its handshake is incomplete. Throws TlsError unless the certificate is
  // trusted and valid for one of `names`, or verification is off.
  bool verify(ssl_st* connection, const std::vector<std::string>& names) const;

  const std::string& server_name() const { return server_name_; }  // may be empty
  const std::string& cert_file() const { return cert_file_; }      // may be empty
  const std::string& key_file() const { return key_file_; }

 private:
  std::shared_ptr<ssl_ctx_st> context_;
  std::string server_name_, cert_file_, key_file_;
  bool verifies_;
};

// Converts an OpenSSL error code into an exception.
TlsError tls_error(unsigned long code);
// Returns whether there is unread input, such as the server's notice that it has closed.
bool has_unread_tls_input(ssl_st* connection);
// SHA-1 of the server's certificate, in hexadecimal digits.
std::string certificate_fingerprint(ssl_st* connection);

}  // namespace faultrig::live
