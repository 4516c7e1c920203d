// The processes of one pod, as a privileged process in the PID namespace of its Kubernetes node
// sees them. kubelet puts the pod's uid into the name of its control group, whatever the container
// runtime, so the runtime's socket is not needed.
//
// Signals must come from here: the first process of a container ignores SIGKILL and SIGSTOP from
// inside its own PID namespace. Cost: each call reads one file for every process of the node.
#pragma once

#include <array>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "live/spawn/process_list.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Makes the kernel resume a paused process when this one exits, even by SIGKILL and with no helper
// left.
//
// Both ends of a pipe ask for signal-driven I/O, with SIGCONT as the signal and the paused process
// as its receiver. Whichever end is closed first makes the other one send it.
// Source: fcntl(2), F_SETOWN and F_SETSIG. Cost: two descriptors for each process.
class ResumeOnExit {
 public:
  // The destructor resumes the process too. Throws EnvironmentError.
  explicit ResumeOnExit(int pid);

 private:
  std::array<Descriptor, 2> ends_;
};

class PodProcesses {
 public:
  // Moves the calling thread into the pod's network namespace. Throws EnvironmentError if the pod
  // has no process here, or shares the network of its node.
  explicit PodProcesses(std::string uid);

  // Kills the processes of all containers, but not the pod's sandbox, and waits for them. Returns
  // the control groups of each process that ended, which contain the id of its container.
  std::vector<std::string> kill();
  // Sends SIGSTOP to the processes of all containers, and returns how many stopped. The pause ends
  // at the latest when this process exits, however it dies.
  int pause() { return signal_until_done(true); }
  // Sends SIGCONT to the processes of all containers, and returns how many resumed.
  int resume() { return signal_until_done(false); }
  // Returns the PID of the container's oldest process, or 0 if it has none.
  int first_process_of(const std::string& container_id) const;

 private:
  struct Process {
    int pid;
    std::string groups;
  };
  // Returns /proc/PID/cgroup with `_` as `-`, or an empty string for a process outside the pod.
  std::string groups_if_in_pod(const std::string& pid) const;
  // Replaces `found` with the processes of the pod's containers, and tallies their states.
  ProcessCounts count(std::vector<Process>& found) const;
  // Repeats SIGSTOP, or else SIGCONT, until it has taken effect on all processes or time is up.
  // Returns the number on which it has.
  int signal_until_done(bool stops);

  std::string uid_;
  std::string network_;                 // the pod's namespace, as "net:[4026532000]"
  std::map<int, ResumeOnExit> paused_;  // by process id
};

// Runs a command as `kubectl exec` would, with the namespaces, user and environment of a
// container's process, but without capabilities and for two seconds at most. `container` is a file
// with the id of that process and the id of its container. Returns the exit code.
int run_in_container(const std::filesystem::path& container,
                     const std::vector<std::string>& command);

}  // namespace faultrig::live
