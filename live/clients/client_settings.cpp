#include "live/clients/client_settings.hpp"

#include "live/clients/client_keys.hpp"
#include "live/clients/tls.hpp"

namespace faultrig::live {

std::optional<std::string> client_secret(const ClientSettings& settings, const std::string& key) {
  const std::optional<Secret> secret = read_secret(settings.options, key, settings.folder);
  if (!secret) return std::nullopt;
  settings.run->secrets.add(secret->reveal());
  return secret->reveal();
}

ClientSettings with_login(ClientSettings settings) {
  const Options& options = settings.options;
  settings.user = options.text("user", "");
  settings.password = client_secret(settings, "password").value_or("");
  settings.token = client_secret(settings, "token").value_or("");
  if (!settings.token.empty() && !(settings.user.empty() && settings.password.empty())) {
    throw options.error("user", "give either a token, or a user and a password");
  }
  if (settings.token.find_first_of("\r\n") != std::string::npos) {
    throw options.error("token", "the token has more than one line");
  }
  for (const Key& tls_key : declared::tls_keys()) {
    const std::string& key = tls_key.name;
    if (!options.has(key)) continue;
    if (options.boolean("tls", true)) {
      settings.tls = std::make_shared<const TlsContext>(options, settings.folder);
      break;
    }
    if (key == "tls") continue;
    throw options.error(key, "`client." + key + "` has no effect with `client.tls = false`",
                        "remove one of them");
  }
  return settings;
}

void expect_user_for_password(const ClientSettings& settings) {
  if (settings.password.empty() || !settings.user.empty()) return;
  throw settings.options.error("password", "this protocol needs `client.user` with a password");
}

}  // namespace faultrig::live
