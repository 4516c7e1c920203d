#include "live/clients/tls.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include <algorithm>
#include <array>
#include <cstdlib>

#include "live/clients/client_keys.hpp"
#include "live/clients/secrets.hpp"
#include "live/ipv4.hpp"

namespace faultrig::live {
namespace {

void verify_chain(X509_STORE* trusted, X509* certificate, SSL* connection) {
  const std::unique_ptr<X509_STORE_CTX, decltype(&::X509_STORE_CTX_free)> check(
      ::X509_STORE_CTX_new(), ::X509_STORE_CTX_free);
  if (check == nullptr || ::X509_STORE_CTX_init(check.get(), trusted, certificate,
                                                ::SSL_get_peer_cert_chain(connection)) != 1) {
    throw std::bad_alloc();
  }
  ::X509_STORE_CTX_set_default(check.get(), "ssl_server");
  // An intermediate CA that is trusted is enough, as it is for Go and curl.
  ::X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_PARTIAL_CHAIN);
  if (::X509_verify_cert(check.get()) == 1) return;
  ::ERR_clear_error();
  const int error = ::X509_STORE_CTX_get_error(check.get());
  const bool is_dated =
      error == X509_V_ERR_CERT_HAS_EXPIRED || error == X509_V_ERR_CERT_NOT_YET_VALID;
  throw TlsError(
      fmt::format("its certificate was rejected ({})", ::X509_verify_cert_error_string(error)),
      fmt::format(
          "{}, or skip verification with `client.tls_verify = false`",
          is_dated ? "renew the certificate" : "set `client.ca_file` to the CA that signed it"));
}

// The OpenSSL of the relocatable archive knows only Debian's location, so the usual ones of other
// distributions are added, unless the environment names a location.
void trust_host_authorities(SSL_CTX* context) {
  ::SSL_CTX_set_default_verify_paths(context);
  if (std::getenv("SSL_CERT_FILE") != nullptr || std::getenv("SSL_CERT_DIR") != nullptr) return;
  ::SSL_CTX_load_verify_dir(context, "/etc/ssl/certs:/etc/pki/tls/certs");
  std::error_code missing;
  if (std::filesystem::exists(::X509_get_default_cert_file(), missing)) return;
  for (const char* bundle :
       {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
        "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", "/etc/ssl/ca-bundle.pem",
        "/etc/ssl/cert.pem"}) {
    if (::SSL_CTX_load_verify_file(context, bundle) == 1) break;
  }
  ::ERR_clear_error();
}

}  // namespace

std::string tls_hint(std::string_view error) {
  const auto says = [&](std::string_view words) { return error.find(words) != error.npos; };
  if (says("alert") || says("certificate") || says("key file")) {
    return "check the client's certificate, `client.cert_file` and `client.key_file`";
  }
  return "if that port does not use TLS, remove the TLS options from [client]";
}

TlsContext::TlsContext(const Options& options, const std::filesystem::path& folder)
    : context_(::SSL_CTX_new(::TLS_client_method()), ::SSL_CTX_free),
      server_name_(options.text("server_name", "")),
      cert_file_(client_file(options, "cert_file", folder)),
      key_file_(client_file(options, "key_file", folder)),
      verifies_(declared::client().at("tls_verify").boolean(options)) {
  SSL_CTX* const context = context_.get();
  if (context == nullptr) throw std::bad_alloc();
  const auto expect = [&](int result, const char* key, const char* what) {
    if (result == 1) return;
    throw options.error(
        key, fmt::format("cannot use `client.{}`: {}", key, tls_error(::ERR_peek_error()).what()),
        fmt::format("it must hold {}, in PEM format", what));
  };
  ::SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION);
  if (const std::string ca_file = client_file(options, "ca_file", folder); !ca_file.empty()) {
    expect(::SSL_CTX_load_verify_locations(context, ca_file.c_str(), nullptr), "ca_file",
           "the certificate of a CA");
  } else if (verifies_) {
    trust_host_authorities(context);
  }
  if (cert_file_.empty()) {
    if (key_file_.empty()) return;
    throw options.error("key_file", "`client.key_file` needs `client.cert_file`");
  }
  if (key_file_.empty()) key_file_ = cert_file_;
  // Otherwise OpenSSL would ask the terminal for the passphrase of an encrypted key.
  ::SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void*) { return -1; });
  expect(::SSL_CTX_use_certificate_chain_file(context, cert_file_.c_str()), "cert_file",
         "the client's certificate");
  const char* const key = "the unencrypted key of `client.cert_file`";
  expect(::SSL_CTX_use_PrivateKey_file(context, key_file_.c_str(), SSL_FILETYPE_PEM), "key_file",
         key);
  expect(::SSL_CTX_check_private_key(context), "key_file", key);
}

bool TlsContext::verify(SSL* connection, const std::vector<std::string>& names) const {
  if (connection == nullptr || ::SSL_is_init_finished(connection) == 0) return false;
  if (!verifies_) return true;
  X509* const certificate = ::SSL_get0_peer_certificate(connection);
  if (certificate == nullptr) throw TlsError("it presented no certificate", "");
  verify_chain(::SSL_CTX_get_cert_store(context_.get()), certificate, connection);
  const auto is_named = [&](const std::string& name) {
    if (parse_ipv4(name)) return ::X509_check_ip_asc(certificate, name.c_str(), 0) == 1;
    return ::X509_check_host(certificate, name.data(), name.size(), 0, nullptr) == 1;
  };
  if (std::ranges::any_of(names, is_named)) return true;
  throw TlsError(fmt::format("its certificate is not valid for {}", fmt::join(names, " or ")),
                 "set `client.server_name` to a name that the certificate has");
}

SSL* TlsContext::new_connection(std::vector<std::string> names) const {
  SSL* const connection = ::SSL_new(context_.get());
  if (connection == nullptr) throw std::bad_alloc();
  if (!names.empty() && !parse_ipv4(names.front())) {
    ::SSL_ctrl(connection, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
               names.front().data());
  }
  return connection;
}

TlsError tls_error(unsigned long code) {
  const char* const known = ::ERR_reason_error_string(code);
  const std::string reason = known == nullptr ? "unknown error" : known;
  ::ERR_clear_error();  // the queue is shared with the database libraries
  return {reason, tls_hint(reason)};
}

bool has_unread_tls_input(SSL* connection) {
  return (::SSL_get_shutdown(connection) & SSL_RECEIVED_SHUTDOWN) != 0 ||
         ::BIO_ctrl_pending(::SSL_get_rbio(connection)) > 0;
}

std::string certificate_fingerprint(SSL* connection) {
  std::array<unsigned char, 20> digest{};
  if (const X509* const certificate = ::SSL_get0_peer_certificate(connection)) {
    ::X509_digest(certificate, ::EVP_sha1(), digest.data(), nullptr);
  }
  return fmt::format("{:02x}", fmt::join(digest, ""));
}

}  // namespace faultrig::live
