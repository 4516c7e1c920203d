// A cluster that runs already: hosts with a systemd each (start_systemd), whose unit `kv` is a node
// of raft_kv with Restart=always. Their control groups lie below that of the test.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "tests/ssh/hosts_support.hpp"

namespace faultrig::live {

class RunningCluster {
 public:
  static constexpr int size = 3;
  RunningCluster();
  ~RunningCluster();

  SshHosts& hosts() { return hosts_; }
  // Runs a shell command on that host. The output has no trailing newline.
  ProgramEnd on(int host, const std::string& command);
  std::string property(int host, const std::string& name);  // a property of the unit `kv`
  // Whether `kv` is active and its process is not stopped.
  bool serves(int host);
  // Waits until all serve and nothing of a run is left.
  bool await_healed();
  // Returns whether the journal can attribute lines to units. It cannot inside another unit's
  // cgroup.
  bool journal_knows_units() const;

  // The arguments of a run with a manifest of `kv`, on hosts that all allow it.
  std::vector<std::string> run(const std::vector<std::string>& more);

 private:
  SshHosts hosts_{size};
  std::filesystem::path group_;
};

// As with_ssh; skips the test as well where there is no systemd or no control group for it.
void with_running_cluster(const std::function<void(RunningCluster&)>& body);

}  // namespace faultrig::live
