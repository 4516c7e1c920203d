#include "live/clients/secrets.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <cstring>
#include <random>
#include <vector>

#include "checkers/strings.hpp"
#include "harness/plan/plan_fields.hpp"
#include "harness/plan/secret.hpp"
#include "harness/store.hpp"
#include "live/http/message.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view secret_keys[] = {"password", "token", "sentinel_password",
                                            "authorization"};
constexpr std::string_view own_variables = "FAULTRIG_CLIENT_";

// "password" for password, password_env and password_file; empty for other options.
std::string_view secret_of(std::string_view option) {
  for (const std::string_view key : secret_keys) {
    if (!option.starts_with(key)) continue;
    const std::string_view way = option.substr(key.size());
    if (way.empty() || way == "_env" || way == "_file") return key;
  }
  return {};
}

std::string variable_name(std::string_view words) {
  std::string name;
  for (const unsigned char c : words) {
    name += std::isalnum(c) != 0 ? static_cast<char>(std::toupper(c)) : '_';
  }
  return name;
}

template <typename Predicate>
Options without_options(const Options& options, Predicate is_dropped) {
  const SourcePlace table = options.place();
  Options rest(table.file, "client", table.line, table.column);
  for (const auto& [name, entry] : options.entries()) {
    if (is_dropped(name, entry)) continue;
    Options one(options.place(name).file, "client");
    one.set(name, entry.value, entry.line, entry.column);
    rest.take(one);
  }
  return rest;
}

// The same secret gets the same file, so that plans and the VM's image stay the same. Its name is
// random, since a digest could be used to guess the secret.
fs::path deposited(const fs::path& vault, const Secret& secret) {
  std::error_code error;
  fs::create_directories(vault, error);
  if (!error) fs::permissions(vault, fs::perms::owner_all, error);
  if (error) throw EnvironmentError("cannot create", vault.string(), error.value());
  for (const fs::path& folder : fs::directory_iterator(vault, error)) {
    fs::path file = folder / "secret";
    if (fs::exists(file, error) && read_file(file) == secret.reveal()) return file;
  }
  std::random_device random;
  fs::path file = vault / fmt::format("{:08x}{:08x}", random(), random()) / "secret";
  fs::create_directory(file.parent_path(), error);
  write_file(file, secret.reveal());
  fs::permissions(file, fs::perms::owner_read | fs::perms::owner_write, error);
  return file;
}

// `key` includes its table. Returns the variable, with the ID of the copy in the vault.
std::string exported(const std::string& key, const Secret& secret, const SecretVault& vault) {
  std::string variable = "FAULTRIG_" + variable_name(key);
  // NOLINTNEXTLINE(concurrency-mt-unsafe): there is no other thread yet
  ::setenv(variable.c_str(), secret.reveal().c_str(), 1);
  if (vault.folder.empty() || vault.is_for_vm) return variable;
  try {
    return variable + "@" + deposited(vault.folder, secret).parent_path().filename().string();
  } catch (const EnvironmentError&) {
    return variable;  // a read-only home must not stop the run; the stored plan will ask for it
  }
}

bool is_literal_secret(const Value::Field& header) {
  return is_secret_header(header.first) && header.second.is_string() &&
         header.second.as_string().find('{') == std::string::npos;
}

bool is_header_table(const std::string& name, const Value& value) {
  return name.ends_with("headers") && value.is_map();
}

void mask_packets(char* const bytes, std::size_t size, const std::vector<std::string>& pieces) {
  constexpr std::uint32_t packet_block = 6;
  constexpr std::size_t packet_begins = 28, ip_and_ports = 28;
  const auto number_at = [&](std::size_t at) {
    std::uint32_t number = 0;
    std::memcpy(&number, bytes + at, sizeof number);
    return number;
  };
  for (std::size_t block = 0; block + packet_begins <= size;) {
    const std::size_t length = std::min<std::size_t>(number_at(block + 4), size - block);
    if (length == 0) return;
    if (number_at(block) == packet_block && length >= packet_begins) {
      char* const packet = bytes + block + packet_begins;
      const std::string seen(packet,
                             std::min<std::size_t>(number_at(block + 20), length - packet_begins));
      for (const std::string& piece : pieces) {
        for (std::size_t at = ip_and_ports; (at = seen.find(piece, at)) != seen.npos; ++at) {
          std::memset(packet + at, '*', piece.size());
        }
      }
    }
    block += length;
  }
}

std::string with_stars(const std::set<std::string>& secrets, std::string text) {
  if (secrets.empty()) return text;
  std::vector<bool> is_secret(text.size());  // one secret may contain another
  for (const std::string& secret : secrets) {
    for (std::size_t at = 0; (at = text.find(secret, at)) != text.npos; ++at) {
      std::fill_n(is_secret.begin() + static_cast<std::ptrdiff_t>(at), secret.size(), true);
    }
  }
  std::string shown;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (!is_secret[at]) {
      shown += text[at];
    } else if (at == 0 || !is_secret[at - 1]) {
      shown += "********";
    }
  }
  return shown;
}

// The keys of logins have `_env` and `_file` forms, and headers have {env:NAME}.
void conceal_logins(Options& client, const SecretVault& vault) {
  const Options given = client;
  // A flag, which has no line, replaces what the plan file says in another way.
  const auto is_replaced = [&](const std::string& name, const Options::Entry& entry) {
    return entry.line > 0 && std::ranges::any_of(given.entries(), [&](const auto& other) {
             return other.second.line == 0 && secret_of(other.first) == secret_of(name);
           });
  };
  client = without_options(given, [&](const std::string& name, const Options::Entry& entry) {
    return !secret_of(name).empty() && (secret_of(name) == name || is_replaced(name, entry));
  });
  for (const auto& [name, entry] : given.entries()) {
    if (is_header_table(name, entry.value)) {
      Value::Map headers = entry.value.as_map();
      for (Value::Field& header : headers) {
        if (!is_literal_secret(header)) continue;
        const std::string key = fmt::format("client.{}.{}", name, header.first);
        header.second = "{env:" + exported(key, Secret(header.second.as_string()), vault) + "}";
      }
      client.set(name, Value(std::move(headers)), entry.line, entry.column);
    }
    if (name.empty() || secret_of(name) != name || is_replaced(name, entry)) continue;
    if (client.has(name + "_env") || client.has(name + "_file")) {
      throw given.error(name,
                        fmt::format("give only one of `{0}`, `{0}_env` and `{0}_file`", name));
    }
    // --set reads digits as a number.
    const Secret secret(entry.value.is_string() ? entry.value.as_string()
                                                : entry.value.to_string());
    client.set(name + (vault.is_for_vm ? "_file" : "_env"),
               vault.is_for_vm ? deposited(vault.folder, secret).string()
                               : exported("client." + name, secret, vault),
               entry.line, entry.column);
  }
}

// A second secret of the same key gets a variable that ends in _2.
SecretReplacer concealer(const std::string& key, const SecretVault& vault) {
  return [key, vault, count = 0](const Secret& secret) mutable {
    if (vault.is_for_vm) return secret_reference(deposited(vault.folder, secret).string());
    ++count;
    return secret_reference(
        exported(count == 1 ? key : fmt::format("{}.{}", key, count), secret, vault));
  };
}

void conceal_options(const std::string& table, Options& options, const SecretVault& vault) {
  const Options given = options;
  for (const auto& [name, entry] : given.entries()) {
    const std::string key = fmt::format("{}.{}", table, name);
    Value concealed = replace_secrets(key, entry.value, concealer(key, vault));
    if (concealed != entry.value) options.set(name, std::move(concealed), entry.line, entry.column);
  }
}

}  // namespace

void Secrets::add(const std::string& secret) {
  if (secret.empty()) return;
  const std::string json = Value(secret).to_string();
  constexpr std::size_t min_length_in_values = 6;
  for (const std::string& form : {secret, url_encoded(secret), json.substr(1, json.size() - 2)}) {
    const bool is_new = texts_.insert(form).second;
    if (is_new && secret.size() >= min_length_in_values) masked_in_values_.insert(form);
  }
}

void Secrets::add_all_in(const Options& options) {
  for (const auto& [name, entry] : options.entries()) {
    for (const Secret& secret : secrets_in(name, entry.value)) add(secret.reveal());
  }
}

std::string Secrets::masked(std::string text) const { return with_stars(texts_, std::move(text)); }

void Secrets::note_request(const Value& body) {
  if (masked_in_values_.empty()) return;
  const std::string text = body.to_string();
  std::erase_if(masked_in_values_, [&](const std::string& secret) {
    const std::string json = Value(secret).to_string();
    return text.find(json.substr(1, json.size() - 2)) != std::string::npos;
  });
}

Value Secrets::masked_response(const Value& body) const {
  if (texts_.empty() || !body.is_map()) return body;
  const bool is_error = body.string_or("type", "") == "error";
  Value::Map fields = body.as_map();
  for (auto& [name, value] : fields) {
    if (name == "type") continue;
    const std::set<std::string>& secrets = is_error && name == "text" ? texts_ : masked_in_values_;
    value = with_strings_changed(
        value, [&](const std::string& text) { return with_stars(secrets, text); });
  }
  return Value(std::move(fields));
}

void Secrets::mask_capture(const fs::path& file) const {
  std::error_code missing;
  const std::size_t size = fs::file_size(file, missing);
  if (texts_.empty() || missing || size == 0) return;
  constexpr std::size_t piece = 16;
  std::vector<std::string> pieces;
  for (const std::string& secret : texts_) {
    for (std::size_t at = 0; at + piece < secret.size(); at += piece) {
      pieces.push_back(secret.substr(at, piece));
    }
    pieces.push_back(secret.substr(secret.size() - std::min(piece, secret.size())));
  }
  const Descriptor opened(::open(file.c_str(), O_RDWR | O_CLOEXEC));
  void* const bytes = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_SHARED, opened.get(), 0);
  if (bytes == MAP_FAILED) {
    const int error = errno;
    fs::remove(file, missing);
    throw EnvironmentError("cannot mask the secrets in", file.string(), error, "it was removed");
  }
  mask_packets(static_cast<char*>(bytes), size, pieces);
  ::munmap(bytes, size);
}

std::string secret_variable(const Options& client, std::string_view key, const std::string& name) {
  if (const std::optional<std::string> value = find_secret_variable(name)) return *value;
  throw client.error(
      key,
      fmt::format("`client.{}` needs the environment variable {}, which is not set", key,
                  secret_variable_name(name)),
      name.starts_with(own_variables)
          ? "secrets are not stored with a run, so set that variable to give this one again"
          : "");
}

fs::path client_file(const Options& client, std::string_view key, const fs::path& folder) {
  if (!client.has(key)) return {};
  constexpr std::string_view beside = "{manifest}/";
  const std::string text = client.text(key, "");
  fs::path file = folder / text.substr(text.starts_with(beside) ? beside.size() : 0);
  const Descriptor opened(::open(file.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK));
  const int error = opened.get() < 0 ? errno : fs::is_directory(file) ? EISDIR : 0;
  if (error == 0) return file;
  throw client.error(key,
                     fmt::format("cannot read `client.{}`, {}: {}", key, file.string(),
                                 std::generic_category().message(error)),
                     "a relative path starts at the folder of the manifest");
}

std::optional<Secret> read_secret(const Options& client, const std::string& key,
                                  const fs::path& folder) {
  const std::string variable = key + "_env", file = key + "_file";
  // A literal without a line was inferred from a compose file, and gives way.
  const bool is_written = client.has(key) && client.entries().at(key).line > 0;
  if ((is_written ? 1 : 0) + (client.has(variable) ? 1 : 0) + (client.has(file) ? 1 : 0) > 1) {
    throw client.error(client.has(file) ? file : variable,
                       fmt::format("give only one of `{}`, `{}` and `{}`", key, variable, file));
  }
  if (client.has(variable))
    return Secret(secret_variable(client, variable, client.text(variable, "")));
  if (client.has(file)) {
    std::string text = read_file(client_file(client, file, folder));
    text.erase(text.find_last_not_of("\r\n") + 1);
    return Secret(std::move(text));
  }
  if (!client.has(key)) return std::nullopt;
  const Value& literal = client.entries().at(key).value;
  if (literal.is_string()) return Secret(literal.as_string());
  throw client.error(key, fmt::format("`client.{}` must be a string", key), "put it in quotes");
}

Options without_login(const Options& options) {
  return without_options(options, [](std::string_view name, const Options::Entry&) {
    constexpr std::string_view keys[] = {"user", "password", "token", "authorization"};
    return strings::is_among(name.substr(0, name.find('_')), keys);
  });
}

Options merged_client_options(const Options& manifest, const Options& plan) {
  Options options = without_options(manifest, [&](const std::string& name, const Options::Entry&) {
    return !secret_of(name).empty() && std::ranges::any_of(plan.entries(), [&](const auto& other) {
      return secret_of(other.first) == secret_of(name);
    });
  });
  options.take(with_secrets_revealed(plan));
  return options;
}

void conceal_secrets(RunPlan& plan, const SecretVault& vault) {
  conceal_logins(plan.client_options, vault);
  conceal_options("client", plan.client_options, vault);
  conceal_options("target", plan.target_options, vault);
  plan.target = replace_secrets(plan.target, concealer("run.target", vault));
}

std::string concealed_setting(const std::string& setting, const RunPlan& plan) {
  const std::string path = setting.substr(0, setting.find('='));
  const bool is_client = path.starts_with("client.");
  if (!is_client && !path.starts_with("target.")) return setting;
  const std::string key = path.substr(path.find('.') + 1);
  const bool is_login = is_client && !key.empty() && secret_of(key) == key;
  std::string starred = replace_secrets_in_setting(setting, secret_stars);
  if (starred == setting && !is_login) return setting;
  const Options& options = is_client ? plan.client_options : plan.target_options;
  for (const auto& [name, entry] : options.entries()) {
    if ((is_login ? secret_of(name) : std::string_view(name)) != key) continue;
    return fmt::format("{}.{}={}", is_client ? "client" : "target", name,
                       entry.value.is_string() ? entry.value.as_string() : entry.value.to_string());
  }
  return starred;
}

std::string option_with_stored_secret(const RunPlan& plan, const TargetManifest& manifest) {
  for (const Options* client : {&manifest.client, &plan.client_options}) {
    for (const auto& [name, entry] : client->entries()) {
      const bool is_file = name == "key_file" || name == "cert_file" ||
                           (!secret_of(name).empty() && name.ends_with("_file"));
      if (is_file || !secrets_in("client." + name, entry.value).empty()) return "client." + name;
    }
  }
  for (const Options* target : {&manifest.options, &plan.target_options}) {
    for (const auto& [name, entry] : target->entries()) {
      if (!secrets_in(name, entry.value).empty()) return "target." + name;
    }
  }
  for (const VariedOption& option : manifest.varied) {
    if (!secrets_in(option.name, Value(option.choices)).empty()) return "vary." + option.name;
  }
  return secret_files(plan).empty() ? "" : "target";
}

std::string option_from_environment(const Options& client) {
  for (const auto& [name, entry] : client.entries()) {
    if (name.ends_with("_env") || entry.value.to_string().find("{env:") != std::string::npos) {
      return name;
    }
  }
  return "";
}

}  // namespace faultrig::live
