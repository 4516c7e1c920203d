// The spawn server: a small single-threaded process, forked before there are threads, that starts
// and ends the nodes' processes.
//
// It is a separate process because PR_SET_PDEATHSIG is tied to the thread that forked, so the inits
// need a parent whose only thread stays alive, and because forking a small process is cheap. Every
// node is a PID namespace, so killing its init kills all its processes, even detached daemons (3 ms
// for 50 processes). The server dies with us, and the inits die with the server.
// Source: pid_namespaces(7), pidfd_open(2), prctl(2).
#pragma once

#include <sys/types.h>

#include <string>

#include "harness/cluster.hpp"
#include "live/spawn/wire.hpp"

namespace faultrig::live {

// The control process's handle to the server. Not thread-safe. All members throw EnvironmentError
// on a system error or if the server is gone. Create it while the process has one thread and may
// create namespaces (as root, or inside run_in_sandbox).
class SpawnServer {
 public:
  SpawnServer();
  ~SpawnServer();  // ends every node and the server
  SpawnServer(const SpawnServer&) = delete;
  SpawnServer& operator=(const SpawnServer&) = delete;

  // Returns once the program's exec has succeeded. Throws EnvironmentError if the node is already
  // running.
  void start(const NodeProgram& program);
  // Ends every process of the node and waits until all are reaped; returns how many there were.
  int kill(const std::string& node);
  // Pauses the node, and returns how many processes were seen to stop; 0 if it is not running.
  int pause(const std::string& node);
  // Resumes the node, and returns how many processes were seen to run again; 0 if it is down.
  int resume(const std::string& node);
  // Sends SIGTERM to the node's first process. Returns false if the node is not running.
  bool terminate(const std::string& node);
  NodeStatus status(const std::string& node);

  pid_t pid() const { return pid_; }

 private:
  // Sends a request to the server and waits for its response. Throws EnvironmentError if the server
  // refuses or is gone.
  WireMessage ask(WireMessage request);
  // Sends a request of this kind about the node, and returns the number in the response.
  int ask_number(MessageKind kind, const std::string& node);

  pid_t pid_ = -1;
  Descriptor control_;
};

// The main loop of the server process (server_loop.cpp). It serves requests until the control
// process hangs up, and then kills every node and exits.
[[noreturn]] void run_spawn_server(int control);

}  // namespace faultrig::live
