#include "live/ssh/logging_in.hpp"

#include <fmt/format.h>
#include <pwd.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <filesystem>

namespace faultrig::live {
namespace {

std::vector<std::string> default_keys(const SshHost& host) {
  if (!host.identities.empty()) return host.identities;
  return {"~/.ssh/id_ed25519", "~/.ssh/id_ecdsa", "~/.ssh/id_rsa"};
}

bool is_file(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::is_regular_file(path, ignored);
}

// `~/` is the home of the account, whatever HOME says, as it is for ssh.
std::string in_home(const std::string& path) {
  if (!path.starts_with("~/")) return path;
  const passwd* account = ::getpwuid(::getuid());
  return account == nullptr ? path : account->pw_dir + path.substr(1);
}

}  // namespace

std::vector<KeyOffer> keys_to_offer(const SshHost& host) {
  if (!host.key.empty()) {
    const std::string beside = host.key + "-cert.pub";
    if (!host.certificate.empty()) return {{host.key, host.certificate}, {host.key, ""}};
    if (is_file(beside)) return {{host.key, beside}, {host.key, ""}};
    return {{host.key, ""}};
  }
  std::vector<KeyOffer> offers;
  std::vector<std::string> keys;
  for (const std::string& key : default_keys(host))
    if (is_file(in_home(key))) keys.push_back(in_home(key));
  for (const std::string& key : keys)
    if (is_file(key + "-cert.pub")) offers.push_back({key, key + "-cert.pub"});
  std::vector<std::string> certificates = host.certificates;
  if (!host.certificate.empty()) certificates.push_back(host.certificate);
  for (const std::string& certificate : certificates)
    for (const std::string& key : keys)
      if (is_file(in_home(certificate))) offers.push_back({key, in_home(certificate)});
  for (const std::string& key : keys) offers.push_back({key, ""});
  return offers;
}

bool write_all(std::string_view bytes, const std::function<ssize_t(std::string_view)>& write) {
  while (!bytes.empty()) {
    const ssize_t taken = write(bytes);
    if (taken <= 0) return false;
    bytes.remove_prefix(std::min(bytes.size(), static_cast<std::size_t>(taken)));
  }
  return true;
}

std::string known_hosts_file(const SshHost& host) {
  return host.known_hosts.empty() ? "~/.ssh/known_hosts" : host.known_hosts;
}

EnvironmentError changed_host_key(const SshHost& host, const std::string& where,
                                  const std::string& fingerprint) {
  const std::string name =
      host.port == 22 ? host.real_name() : fmt::format("[{}]:{}", host.real_name(), host.port);
  return {"cannot trust",
          fmt::format("{}: its key {} is not the one in {}", where, fingerprint,
                      known_hosts_file(host)),
          0,
          fmt::format("another host may be responding, or the connection may be intercepted; if "
                      "the host was reinstalled, run ssh-keygen -f {} -R '{}'",
                      known_hosts_file(host), name)};
}

EnvironmentError unknown_host_key(const SshHost& host, const std::string& where,
                                  const std::string& fingerprint) {
  return {"cannot trust",
          fmt::format("{}: its key {} is not in {}", where, fingerprint, known_hosts_file(host)), 0,
          fmt::format("compare it and add it: ssh-keyscan -p {} {} >> {}; or accept new hosts with "
                      "host_keys = \"accept-new\"",
                      host.port, host.real_name(), known_hosts_file(host))};
}

EnvironmentError unreadable_key(const std::string& file, const std::string& where,
                                bool is_missing) {
  return {"cannot read the key", fmt::format("{} for {}", file, where), is_missing ? ENOENT : 0,
          "give a private key; if it has a passphrase, load it with ssh-add and remove `key`"};
}

EnvironmentError unreadable_certificate(const std::string& file, const std::string& where,
                                        bool is_missing) {
  return {"cannot read the certificate", fmt::format("{} for {}", file, where),
          is_missing ? ENOENT : 0, "`ssh-keygen -s CA_KEY -I NAME -n USER KEY.pub` makes one"};
}

EnvironmentError refused_user(const SshHost& host, const std::string& where) {
  const std::string who = host.user.empty() ? "" : fmt::format(" as user {}", host.user);
  const std::string with = host.key.empty() ? "no key of ssh-agent or ~/.ssh was accepted"
                                            : fmt::format("the key {} was refused", host.key);
  return {"cannot log in to", fmt::format("{}{}: {}", where, who, with), 0,
          "add its public key to ~/.ssh/authorized_keys there, or name another with `key`"};
}

}  // namespace faultrig::live
