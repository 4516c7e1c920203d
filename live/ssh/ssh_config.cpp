#include "live/ssh/ssh_config.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <utility>

#include "harness/errors.hpp"
#include "live/host/child_command.hpp"

namespace faultrig::live {
namespace {

// As one word of a shell.
std::string shell_word(std::string_view text) {
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string("'\\''") : std::string(1, c);
  return word + "'";
}

std::string first_word(std::string_view text) {
  return std::string(text.substr(0, text.find(' ')));
}

std::string file_option(const SshHost& host) {
  return host.ssh_config_file.empty() ? "" : " -F " + shell_word(host.ssh_config_file);
}

// The last of "a,user@b:2200" is the one next to the host; ssh goes through the others by itself.
// Like the jump of a hosts file it must neither ask nor end by a Ctrl-C.
std::string command_of_jumps(const SshHost& host, const std::string& jumps) {
  const std::size_t comma = jumps.rfind(',');
  const std::string last = comma == std::string::npos ? jumps : jumps.substr(comma + 1);
  const std::string before =
      comma == std::string::npos ? "" : " -J " + shell_word(jumps.substr(0, comma));
  const std::string scheme = last.find(':') == std::string::npos ? "" : "ssh://";
  return fmt::format("setsid ssh -o BatchMode=yes{}{} -W %h:%p {}", file_option(host), before,
                     shell_word(scheme + last));
}

void take(SshHost& host, std::string_view setting, const std::string& value) {
  if (setting == "hostname") {
    host.name = value;
  } else if (setting == "port" && !host.has_own_port) {
    std::from_chars(value.data(), value.data() + value.size(), host.port);
  } else if (setting == "user" && host.user.empty()) {
    host.user = value;
  } else if (setting == "userknownhostsfile" && host.known_hosts.empty()) {
    host.known_hosts = first_word(value);
  } else if (setting == "stricthostkeychecking" && !host.has_own_host_keys) {
    // Never as lax as "no": a key that has changed is refused in any case.
    host.accept_new_host = value == "accept-new" || value == "false" || value == "no";
  } else if (setting == "identityfile") {
    host.identities.push_back(value);
  } else if (setting == "certificatefile") {
    host.certificates.push_back(value);
  } else if (setting == "proxyjump" && host.jump.empty() && value != "none") {
    host.proxy = command_of_jumps(host, value);
  } else if (setting == "proxycommand" && host.jump.empty() && value != "none") {
    host.proxy = "setsid sh -c " + shell_word(value);
  }
}

}  // namespace

std::string ssh_config_command(const SshHost& host) {
  std::string command = "ssh -G" + file_option(host);
  if (!host.user.empty()) command += " -l " + shell_word(host.user);
  if (host.has_own_port) command += fmt::format(" -p {}", host.port);
  return command + " " + shell_word(host.address);
}

SshHost apply_ssh_config_output(SshHost host, std::string_view answer) {
  while (!answer.empty()) {
    const std::string_view line = answer.substr(0, answer.find('\n'));
    answer.remove_prefix(std::min(line.size() + 1, answer.size()));
    const std::size_t space = line.find(' ');
    if (space != std::string_view::npos)
      take(host, line.substr(0, space), std::string(line.substr(space + 1)));
  }
  return host;
}

SshHost with_ssh_config(SshHost host) {
  if (!host.ssh_config) return host;
  const auto [code, output] = run_child_process({"/bin/sh", "-c", ssh_config_command(host)},
                                                ChildOutput::output_and_errors);
  if (code == 0) return apply_ssh_config_output(std::move(host), output);
  constexpr int no_such_program = 127;
  throw EnvironmentError("cannot read the ssh configuration",
                         fmt::format("for host {}: {}", host.address,
                                     output.substr(0, output.find_last_not_of('\n') + 1)),
                         0,
                         code == no_such_program
                             ? "this needs a local `ssh`: apt-get install openssh-client"
                             : "correct it, or leave `ssh_config` out of the hosts file");
}

}  // namespace faultrig::live
