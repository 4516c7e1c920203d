// Which remote hosts a run has and how to get onto them: a TOML file, or the plan's table [ssh].
//
//   user = "root"   key = "id_ed25519"        what all hosts share; a host may say otherwise
//   [[hosts]]
//   address = "10.0.0.1"   port = 22   listen = "192.168.7.1"   listen_port = 7000
//   known_hosts = "FILE"   host_keys = "strict" | "accept-new"   jump = "user@host:port"
//   disposable = false     folder = "/var/tmp"   agent = "/usr/libexec/faultrig/faultrig_agent"
//   keep_data = false      certificate = "FILE"  boot_patience_s = 300
//   ssh_config = false | true | "FILE"
//   allow_units = ["etcd"]   services that run there and may be struck; only a host itself says so
//
// With ssh_config the address may be an alias, and what is not said here is as ~/.ssh/config says,
// or the file that is named (deployment.hpp).
//
// [ssh] takes the same settings, `hosts_file`, for a short list hosts = ["user@address:port"], and
// boot_times (true), whether every node has been up for another length of time.
// Node n1 runs on the first host, n2 on the second, and so on.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/options.hpp"
#include "harness/plan/plan.hpp"

namespace faultrig::live {

struct SshHost {
  std::string address;  // a name or dotted
  int port = 22;
  bool has_own_port = false;        // it was said, and ssh_config has no say
  std::string user;                 // empty: ours
  std::string key;                  // a private key; empty: ssh-agent, then the usual ones
  std::string certificate;          // signed for the key; empty: KEY-cert.pub where there is one
  std::string known_hosts;          // empty: ~/.ssh/known_hosts
  bool accept_new_host = false;     // an unknown host's key is taken and written down
  bool has_own_host_keys = false;   // that was said
  std::string jump;                 // "user@host:port"; empty: none
  bool disposable = false;          // may be spoilt, as by setting its clock or a reset
  int boot_patience_s = 300;        // how long it may take to answer again after a reset
  std::string folder = "/var/tmp";  // where the run's own folder is made
  std::string agent;                // there already; empty: uploaded
  bool keep_data = false;           // leave the run's folder behind
  bool ssh_config = false;          // read ~/.ssh/config as well
  std::string ssh_config_file;      // or this one instead
  std::string listen;               // the node's own address; empty: `address`
  int listen_port = 0;              // 0: what the manifest says

  std::vector<std::string> allowed_units = {};  // as "etcd.service"

  // What ssh_config adds.
  std::string name = {};   // where the alias `address` leads
  std::string proxy = {};  // the command that reaches the host, where `jump` is empty
  std::vector<std::string> identities = {};  // private keys to try
  std::vector<std::string> certificates = {};

  const std::string& real_name() const { return name.empty() ? address : name; }
};

// What a plan says of this backend, in its table [ssh], and what its faults ask of it.
struct SshOptions {
  std::vector<SshHost> hosts;
  bool boot_times = true;
  bool has_clock_faults = false;
};

// Throws UsageError for names in the plan's table [ssh] that nobody knows.
void check_ssh_options(const RunPlan& plan);
// Throws as read_ssh_hosts.
SshOptions ssh_options(const RunPlan& plan);
// Throws UsageError, with file, line and column where there are any; also when there is none.
std::vector<SshHost> read_ssh_hosts(const RunPlan& plan);
std::vector<SshHost> read_ssh_hosts(std::string_view toml, const std::string& file,
                                    const Options& shared = {});

// Throws UsageError where the manifest has units, unless the plan runs on all hosts of a file in
// which each of them allows these units.
void expect_allowed_units(const RunPlan& plan, const std::vector<std::string>& units);

// The command through which a host behind a jump host is reached, empty where there is none: the
// `ssh` of this machine, which must not ask anybody anything, nor end by the Ctrl-C that is meant
// for us: we heal through it. %h and %p stand for the host.
std::string proxy_command(const SshHost& host);

}  // namespace faultrig::live
