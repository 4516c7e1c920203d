#include "live/ssh/hosts.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <filesystem>

#include "checkers/history/whole.hpp"
#include "harness/backend_traits.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/plan/unit_name.hpp"
#include "harness/store.hpp"
#include "live/backend_keys.hpp"
#include "live/clock/node_clock.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

int login_number(const Options& options, const char* name, int if_absent) {
  return static_cast<int>(declared::ssh_backend().at(name).integer(options, if_absent));
}

// These words end up in a remote shell's command line or in that of a proxy.
bool is_plain(const std::string& text, std::string_view also) {
  return !text.empty() && text.front() != '-' &&
         std::all_of(text.begin(), text.end(), [&](unsigned char c) {
           return std::isalnum(c) != 0 || also.find(static_cast<char>(c)) != std::string_view::npos;
         });
}

void expect_plain(const Options& options, const char* name, const std::string& text,
                  std::string_view also) {
  if (text.empty() || is_plain(text, also)) return;
  throw options.error(name, fmt::format("`{}` is \"{}\"", name, text),
                      fmt::format("use letters, digits and {}", also));
}

// `~/` is home; other relative paths start where they were written.
std::string local_path(const std::string& text, const fs::path& base) {
  if (text.empty()) return text;
  const char* home = std::getenv("HOME");
  if (text.starts_with("~/") && home != nullptr) return (fs::path(home) / text.substr(2)).string();
  return fs::absolute(base / text).lexically_normal().string();
}

std::string remote_path(const Options& options, const char* name, const std::string& fallback) {
  const std::string text = options.text(name, fallback);
  if (text.empty() || (text.front() == '/' && is_plain(text, "/_-.+"))) return text;
  throw options.error(name,
                      fmt::format("`{}` is \"{}\", which is not a valid remote path", name, text),
                      "begin with /, and use letters, digits and / _ - . +");
}

bool accepts_new(const Options& options, bool fallback) {
  const std::string word = options.text("host_keys", fallback ? "accept-new" : "strict");
  if (word == "strict" || word == "accept-new") return word == "accept-new";
  throw options.error("host_keys", fmt::format("`host_keys` is \"{}\"", word),
                      "use \"strict\" or \"accept-new\"");
}

// true and false, or a file to read in place of the usual ones.
void apply_ssh_config(const Options& options, const fs::path& base, SshHost& host) {
  const auto said = options.entries().find("ssh_config");
  if (said == options.entries().end()) return;
  host.ssh_config_file.clear();
  if (said->second.value.is_string())
    host.ssh_config_file = local_path(options.text("ssh_config", ""), base);
  host.ssh_config = !host.ssh_config_file.empty() || options.boolean("ssh_config", false);
}

// What `options` say over what `host` says already.
void apply(const Options& options, const fs::path& base, SshHost& host) {
  host.port = login_number(options, "port", host.port);
  host.has_own_port = host.has_own_port || options.has("port");
  host.user = options.text("user", host.user);
  if (options.has("key")) host.key = local_path(options.text("key", ""), base);
  if (options.has("certificate"))
    host.certificate = local_path(options.text("certificate", ""), base);
  if (options.has("known_hosts"))
    host.known_hosts = local_path(options.text("known_hosts", ""), base);
  host.accept_new_host = accepts_new(options, host.accept_new_host);
  host.has_own_host_keys = host.has_own_host_keys || options.has("host_keys");
  host.jump = options.text("jump", host.jump);
  host.disposable = options.boolean("disposable", host.disposable);
  host.boot_patience_s = login_number(options, "boot_patience_s", host.boot_patience_s);
  host.folder = remote_path(options, "folder", host.folder);
  host.agent = remote_path(options, "agent", host.agent);
  host.keep_data = options.boolean("keep_data", host.keep_data);
  apply_ssh_config(options, base, host);
  host.address = options.text("address", host.address);
  host.listen = options.text("listen", host.listen);
  host.listen_port = login_number(options, "listen_port", host.listen_port);
  expect_plain(options, "user", host.user, "_-.");
  expect_plain(options, "jump", host.jump, "_-.@:");
  expect_plain(options, "address", host.address, "_-.");
  expect_plain(options, "listen", host.listen, "_-.");
}

// "user@address:port"
SshHost host_from(const std::string& text, const SshHost& shared, const Options& options) {
  SshHost host = shared;
  const std::size_t at = text.find('@');
  std::string rest = text;
  if (at != std::string::npos) {
    host.user = text.substr(0, at);
    rest = text.substr(at + 1);
  }
  const std::size_t colon = rest.find(':');
  host.address = rest.substr(0, colon);
  bool is_port = true;
  if (colon != std::string::npos) {
    host.port = whole<int>(rest.substr(colon + 1)).value_or(0);
    host.has_own_port = true;
    is_port = host.port >= 1 && host.port <= 65'535;
  }
  if (!is_port || !is_plain(host.address, "_-.") || (at == 0) ||
      (!host.user.empty() && !is_plain(host.user, "_-."))) {
    throw options.error("hosts", fmt::format("`{}` is not a valid host", text),
                        "write ADDRESS, USER@ADDRESS or USER@ADDRESS:PORT");
  }
  return host;
}

std::vector<std::string> allowed_units(const Options& options) {
  std::vector<std::string> units;
  for (const std::string& text : options.texts("allow_units", {})) {
    units.push_back(unit_name(text));
    if (!units.back().empty()) continue;
    throw options.error("allow_units", fmt::format("`{}` is not a valid service name", text),
                        "list each service by name; patterns are not supported");
  }
  return units;
}

std::string host_of_jump(const std::string& jump) {
  const std::size_t at = jump.find('@');
  const std::string rest = at == std::string::npos ? jump : jump.substr(at + 1);
  return rest.substr(0, rest.find(':'));
}

void refuse_twins(const std::vector<SshHost>& hosts, const std::string& file) {
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    for (std::size_t j = 0; j < hosts.size(); ++j) {
      if (i < j && hosts[i].address == hosts[j].address && hosts[i].listen == hosts[j].listen) {
        throw UsageError(fmt::format("host {} is listed twice", hosts[i].address),
                         "each node needs its own host, because links are identified by address",
                         file);
      }
      if (host_of_jump(hosts[i].jump) == hosts[j].address) {
        throw UsageError(fmt::format("host {} is reached through {}, which has a node of its own",
                                     hosts[i].address, hosts[j].address),
                         "cutting its links would cut faultrig off; use another jump host", file);
      }
    }
  }
}

}  // namespace

std::string proxy_command(const SshHost& host) {
  if (host.jump.empty()) return host.proxy;
  std::string destination = host.jump;
  std::string port;
  if (const std::size_t colon = destination.find(':'); colon != std::string::npos) {
    port = " -p " + destination.substr(colon + 1);
    destination.resize(colon);
  }
  const auto quoted = [](const std::string& option, const std::string& path) {
    return path.empty() || path.find('\'') != std::string::npos
               ? ""
               : fmt::format(" {}'{}'", option, path);
  };
  return fmt::format("setsid ssh -o BatchMode=yes -o StrictHostKeyChecking={}{}{}{} -W %h:%p {}",
                     host.accept_new_host ? "accept-new" : "yes", quoted("-i ", host.key),
                     quoted("-o UserKnownHostsFile=", host.known_hosts), port, destination);
}

std::vector<SshHost> read_ssh_hosts(std::string_view toml, const std::string& file,
                                    const Options& shared) {
  const TomlTable root = read_toml(toml, file);
  const Key& keys = declared::hosts_file();
  root.expect_only_tables(keys.table_names());
  const auto& list = root.list("hosts");
  if (list.empty())
    throw UsageError("the file has no [[hosts]]", "each host needs at least address = \"...\"",
                     file);
  if (root.options.has("allow_units")) {
    throw root.options.error("allow_units", "`allow_units` cannot be set for all hosts at once",
                             "put it in each [[hosts]] table whose services may get faults");
  }
  root.options.expect_only(keys.names());
  const fs::path base = fs::path(file).parent_path();
  SshHost common;
  apply(root.options, base, common);
  apply(shared, "", common);
  std::vector<SshHost> hosts;
  for (const TomlTable& table : list) {
    const DeclaredOptions options(table.plain(), keys.at("hosts"));
    SshHost host = common;
    apply(options, base, host);
    host.allowed_units = allowed_units(options);
    if (host.address.empty())
      throw options.error("address", "a host has no `address`",
                          "give a host name or an IPv4 address");
    hosts.push_back(std::move(host));
  }
  refuse_twins(hosts, file);
  return hosts;
}

void check_ssh_options(const RunPlan& plan) {
  const DeclaredOptions options(backend_options(plan, "ssh"), declared::ssh_backend());
  options.boolean("boot_times");
}

SshOptions ssh_options(const RunPlan& plan) {
  return {read_ssh_hosts(plan),
          declared::ssh_backend().at("boot_times").boolean(backend_options(plan, "ssh")),
          has_clock_faults(plan)};
}

std::vector<SshHost> read_ssh_hosts(const RunPlan& plan) {
  check_ssh_options(plan);
  const Options options = backend_options(plan, "ssh");
  const std::string file = options.text("hosts_file", "");
  const std::vector<std::string> words = options.texts("hosts", {});
  if (file.empty() == words.empty()) {
    throw options.error("hosts",
                        file.empty() ? "backend `ssh` needs hosts"
                                     : "hosts are named both in a file and in the plan",
                        "write --hosts FILE, or [ssh] hosts = [\"user@address\"] in a plan");
  }
  if (!file.empty()) {
    std::string text;
    try {
      text = read_file(file);
    } catch (const EnvironmentError& error) {
      throw UsageError(error.what(), "give the path of a hosts file (TOML)");
    }
    return read_ssh_hosts(text, file, options);
  }
  SshHost shared;
  apply(options, "", shared);
  std::vector<SshHost> hosts;
  for (const std::string& word : words) hosts.push_back(host_from(word, shared, options));
  refuse_twins(hosts, plan.file);
  return hosts;
}

void expect_allowed_units(const RunPlan& plan, const std::vector<std::string>& units) {
  if (units.empty() || traits_of(plan.backend).runs_on_kubernetes) return;
  const std::string file = backend_options(plan, "ssh").text("hosts_file", "");
  if (!traits_of(plan.backend).uses_remote_hosts || file.empty()) {
    throw UsageError(
        fmt::format("{} is a service on remote hosts, but no hosts file is given", units.front()),
        "add --backend ssh --hosts FILE");
  }
  const std::vector<SshHost> hosts = read_ssh_hosts(plan);
  if (hosts.size() != static_cast<std::size_t>(plan.nodes)) {
    throw UsageError(fmt::format("the cluster runs on {} hosts, and the run has {} nodes",
                                 hosts.size(), plan.nodes),
                     "leave out --nodes, since a partition must know all members", file);
  }
  for (const SshHost& host : hosts) {
    for (const std::string& unit : units) {
      if (std::ranges::count(host.allowed_units, unit) > 0) continue;
      throw UsageError(
          fmt::format("host {} does not allow faults of {}", host.address, unit),
          fmt::format("if it may be killed and cut off, add allow_units = [\"{}\"] to that host",
                      unit),
          file);
    }
  }
}

}  // namespace faultrig::live
