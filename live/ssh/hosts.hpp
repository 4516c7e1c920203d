// The remote hosts of a run and how to log in to them, from a TOML file or the plan's table [ssh].
//
//   user = "root"   key = "id_ed25519"        defaults, which each host may override
//   [[hosts]]
//   address = "10.0.0.1"   port = 22   listen = "192.168.7.1"   listen_port = 7000
//   known_hosts = "FILE"   host_keys = "strict" | "accept-new"   jump = "user@host:port"
//   disposable = false     folder = "/var/tmp"   agent = "/usr/libexec/faultrig/faultrig_agent"
//   keep_data = false      certificate = "FILE"  boot_patience_s = 300
//   ssh_config = false | true | "FILE"
//   allow_units = ["etcd"]   running services that faults may affect; only valid for a single host
//
// With ssh_config, the address may be an alias, and missing settings come from ~/.ssh/config or the
// named file (ssh_config.hpp).
//
// [ssh] takes the same settings, and also `hosts_file`, the short form hosts =
// ["user@address:port"], and `boot_times` (default true), which gives each node its own uptime.
// Node n1 runs on the first host, n2 on the second, and so on.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/options.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig::live {

struct SshHost {
  std::string address;  // a host name or an IP address
  int port = 22;
  bool has_own_port = false;        // `port` was set explicitly, so it overrides ssh_config
  std::string user;                 // empty: the local user's name
  std::string key;                  // a private key; empty: ssh-agent, then the default keys
  std::string certificate;          // signed for the key; empty: KEY-cert.pub where there is one
  std::string known_hosts;          // empty: ~/.ssh/known_hosts
  bool accept_new_host = false;     // accept and record the key of an unknown host
  bool has_own_host_keys = false;   // `host_keys` was set explicitly
  std::string jump;                 // "user@host:port"; empty: none
  bool disposable = false;          // faults may set its clock or reset it
  int boot_patience_s = 300;        // how long it may take to answer again after a reset
  std::string folder = "/var/tmp";  // where the run's own folder is made
  std::string agent;                // the path of an installed agent; empty: upload ours
  bool keep_data = false;           // leave the run's folder behind
  bool ssh_config = false;          // read ~/.ssh/config as well
  std::string ssh_config_file;      // or this one instead
  std::string listen;               // the node's own address; empty: `address`
  int listen_port = 0;              // 0: the manifest's port

  std::vector<std::string> allowed_units = {};  // systemd units open to faults: "etcd.service"

  // These are filled in from ssh_config.
  std::string name = {};                     // the host name behind the alias `address`
  std::string proxy = {};                    // the proxy command, used if `jump` is empty
  std::vector<std::string> identities = {};  // private keys to try
  std::vector<std::string> certificates = {};

  // Returns the host name that ssh_config gives for the alias `address`, or else `address` itself.
  const std::string& real_name() const { return name.empty() ? address : name; }
};

// The plan's table [ssh], and the features that the plan's faults need.
struct SshOptions {
  std::vector<SshHost> hosts;
  bool boot_times = true;
  bool has_clock_faults = false;
};

// Throws UsageError for unknown keys in the plan's table [ssh].
void check_ssh_options(const RunPlan& plan);
// Reads the plan's table [ssh] and its hosts. Throws UsageError as read_ssh_hosts does.
SshOptions ssh_options(const RunPlan& plan);
// Returns the hosts that the plan lists, or those in the hosts file that it names. Throws
// UsageError for a mistake, with its source location if that is known, and if there are no hosts.
std::vector<SshHost> read_ssh_hosts(const RunPlan& plan);
// Parses `toml`, the text of the hosts file `file`. `shared` overrides the file's defaults, but not
// a host's own settings. Throws UsageError.
std::vector<SshHost> read_ssh_hosts(std::string_view toml, const std::string& file,
                                    const Options& shared = {});

// Checks that faults may affect a manifest's systemd `units`. If there are any, throws UsageError
// unless the plan uses all hosts of a hosts file and each host allows these units.
void expect_allowed_units(const RunPlan& plan, const std::vector<std::string>& units);

// Returns the command that connects through `host.jump`, or without a jump host `host.proxy`, which
// may be empty. %h and %p stand for the host and port. The command for a jump host is the local
// `ssh`. It must never prompt, and must survive a Ctrl-C meant for us, since we heal faults through
// it.
std::string proxy_command(const SshHost& host);

}  // namespace faultrig::live
