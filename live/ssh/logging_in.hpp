// The parts of an ssh connection that do not need libssh: choosing keys and certificates,
// continuing after short writes, and the errors for a rejected host or user.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/errors.hpp"
#include "live/ssh/hosts.hpp"

namespace faultrig::live {

// A local private key to log in with, and its certificate, which may be empty.
struct KeyOffer {
  std::string key;
  std::string certificate;
};
// Returns the keys to try, in order: those with a certificate first, and among them those whose
// certificate is beside the key (KEY-cert.pub). Unless `host.key` is set, it lists only files that
// exist.
std::vector<KeyOffer> keys_to_offer(const SshHost& host);

// Calls `write`, which returns how many bytes it has written, until all are written. Returns false
// if a call writes none.
bool write_all(std::string_view bytes, const std::function<ssize_t(std::string_view)>& write);

std::string known_hosts_file(const SshHost& host);
EnvironmentError changed_host_key(const SshHost& host, const std::string& where,
                                  const std::string& fingerprint);
EnvironmentError unknown_host_key(const SshHost& host, const std::string& where,
                                  const std::string& fingerprint);
EnvironmentError unreadable_key(const std::string& file, const std::string& where, bool is_missing);
EnvironmentError unreadable_certificate(const std::string& file, const std::string& where,
                                        bool is_missing);
// Builds the exception for a host that accepted none of the user's keys.
EnvironmentError refused_user(const SshHost& host, const std::string& where);

}  // namespace faultrig::live
