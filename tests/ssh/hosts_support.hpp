// Remote hosts for the tests: sshd in network namespaces that the switch joins, each with mounts,
// accounts and keys of its own, and one more machine from which the control process speaks to them.
//
// Hosts are m0, m1 ... at 10.77.1.1 ..., the control machine comes last. Accounts are root and the
// ordinary user `student`; /var/tmp, /run and /tmp of every host are its own.
#pragma once

#include <sys/types.h>

#include <functional>
#include <string>
#include <vector>

#include "tests/live/live_support.hpp"
#include "tests/live/switch/machines_support.hpp"

namespace faultrig::live {

// Returns what this host lacks for running sshd in namespaces, or an empty string.
std::string missing_for_ssh();

// The result of a finished program.
struct ProgramEnd {
  int exit_code = -1;  // 128 + signal when one ended it
  std::string output;
};

class SshHosts {
 public:
  explicit SshHosts(int count);
  ~SshHosts();

  Machines& machines() { return machines_; }
  int control() const { return count_; }
  const std::filesystem::path& folder() const { return scratch_.path(); }
  std::filesystem::path key() const { return folder() / "key"; }
  // Returns the path of the CA key whose user certificates the hosts accept.
  std::filesystem::path authority() const { return folder() / "authority"; }
  std::filesystem::path known_hosts() const { return folder() / "known_hosts"; }
  std::string address(int host) const { return to_string(machines_.address(host)); }
  pid_t daemon_of(int host) const { return daemons_.at(static_cast<std::size_t>(host)); }
  // Returns the path under /proc/PID/root through which the test can reach a host's file.
  std::filesystem::path inside(int host, const std::string& path) const;
  // Drops every packet between the host and the control machine, or lets them pass again.
  void cut_off(int host, bool is_cut);

  // The path of a hosts.toml of all hosts, with `shared` in front and `more` in each host's table.
  std::filesystem::path hosts_file(const std::string& shared = "",
                                   const std::function<std::string(int)>& more = {});

  // Runs a command on the control machine in folder().
  pid_t start(const std::vector<std::string>& command, const std::string& output);
  ProgramEnd wait(pid_t program, const std::string& output);
  ProgramEnd faultrig(std::vector<std::string> arguments);
  // Runs `body` with the calling thread on the control machine.
  void on_control(const std::function<void()>& body) { machines_.space(control()).inside(body); }

  // Lists the firewall tables, processes and folders that runs have left on the hosts.
  std::string leftovers();
  std::string sessions();  // lists the sshd processes that serve a session
  // Waits until there are no sessions or leftovers. Returns false on a timeout.
  bool await_clean() {
    return await([&] { return sessions().empty() && leftovers().empty(); });
  }

 private:
  void make_keys();
  void start_sshd(int host);
  [[noreturn]] void become_sshd(int host);

  int count_;
  ScratchFolder scratch_;
  Machines machines_;
  std::vector<pid_t> daemons_;
};

// Runs `body` in a sandbox. Skips the test, with the reason, if sshd is unavailable.
void with_ssh(const std::function<void()>& body);

}  // namespace faultrig::live
