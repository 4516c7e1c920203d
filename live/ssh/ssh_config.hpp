// Applies ~/.ssh/config to a host, by running the local `ssh -G`. So aliases, patterns, `Match` and
// `Include` mean exactly what they mean to ssh. Settings from the hosts file are passed on the
// command line, so they take precedence.
#pragma once

#include <string>
#include <string_view>

#include "live/ssh/hosts.hpp"

namespace faultrig::live {

// Fills in the settings that the hosts file leaves open, if `host.ssh_config` is set. Throws
// EnvironmentError if ssh cannot be run or rejects the file.
SshHost with_ssh_config(SshHost host);

// Returns the `ssh -G` command line for the host.
std::string ssh_config_command(const SshHost& host);
// Fills in the host's open settings from the output of `ssh -G`, which has one setting per line.
SshHost apply_ssh_config_output(SshHost host, std::string_view answer);

}  // namespace faultrig::live
