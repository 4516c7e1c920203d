// The options for TLS and logins, which are the same for every protocol.
#pragma once

#include <string>
#include <vector>

#include "live/clients/client_settings.hpp"

namespace faultrig::live {

const std::vector<std::string>& tls_options();
// `key`, `key`_env and `key`_file for each of the keys.
std::vector<std::string> secret_options(const std::vector<std::string>& keys);

// A secret of the options, which the run masks from now on. Throws UsageError.
std::optional<std::string> client_secret(const ClientSettings& settings, const std::string& key);

// The settings with `tls`, `user`, `password` and `token` filled in. Throws UsageError.
ClientSettings with_login(ClientSettings settings);
// For protocols that have no default user. Throws UsageError.
void expect_user_for_password(const ClientSettings& settings);

}  // namespace faultrig::live
