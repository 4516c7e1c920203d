// Creates, starts, kills and pauses a single container through the Docker engine's API.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <future>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "live/docker/engine_client.hpp"

namespace faultrig::live {

// A file or folder of this host, and its path in the container.
struct BindMount {
  std::string from, to;
  bool is_read_only = false;
};

// The settings with which a container is created.
struct ContainerPlan {
  std::string name;  // unique on the engine
  std::string image;
  std::vector<std::string> command;
  std::vector<std::string> environment;  // KEY=value
  Value labels;
  std::string network;             // "none", a network, or "container:ID" to share that one's
  std::string host_name;           // if empty, that of the container whose network it shares
  std::vector<std::string> hosts;  // NAME:ADDRESS, for /etc/hosts
  std::string user;                // "UID:GID"; if empty, the image's user
  std::vector<BindMount> binds;
  std::string volume;  // the mount point of a volume that is removed with the container
  std::vector<std::string> volumes;  // further such mount points
  // Such volumes whose files are in a folder of this host, and stay there.
  std::vector<BindMount> volumes_in_folders;
  std::string volumes_from;  // the id of a container whose volumes are seen here as well
  std::string folder;        // the working directory; if empty, the image's
  // The command acts as PID 1 and reaps orphans itself. Otherwise Docker runs its own init first.
  bool is_init = false;
  std::vector<std::string> capabilities;  // in addition to Docker's defaults: "SYS_PTRACE"
  // Keeps standard input open until the first client that attached to it disconnects.
  bool has_input = false;
  bool keeps_input_open = false;  // for as long as it runs, although nobody writes to it
  // A TCP port of the container to publish on the Docker host, at the address `publish_at` and a
  // port that Docker chooses; 0 for none.
  std::uint16_t published_port = 0;
  std::string publish_at;
  Value::Map host_settings;  // additional fields for Docker's HostConfig
};

// The address of a running container on a Docker network.
struct ContainerAddress {
  std::string ip;
  std::string gateway;
  std::uint16_t published = 0;  // the published port on the Docker host; 0 if there is none
};

struct ContainerState {
  std::string status;    // as Docker reports it: "created", "running", "paused", "exited" ...
  bool running = false;  // also when paused
  bool paused = false;
  pid_t process = 0;  // its first process, as a PID on the Docker host; 0 if it is not running
  int exit_code = 0;
  std::string error;  // why it could not be started; may be empty
  bool out_of_memory = false;
};

// How a command within a container ended, and what it printed.
struct CommandResult {
  int exit_code = 0;
  std::string output;
};

// A handle to a container, which outlives the handle until it is removed by its label
// (leftovers.hpp). `who` names it in messages: "node n1". All members throw EnvironmentError.
class Container {
 public:
  Container() = default;
  static Container create(const EngineClient& engine, const ContainerPlan& plan, std::string who);

  const std::string& id() const { return id_; }
  void start() const;
  // Extracts a tar archive into the container's root. The container need not be running.
  void unpack(const std::string& archive) const;
  // Kills all its processes, even if it is paused, and waits until they are gone.
  void kill() const;
  // Freezes the container. Returns false if it is not running or is already paused.
  bool pause() const;
  // Unfreezes the container. Returns false if it was not paused.
  bool resume() const;
  ContainerState state() const;
  // Returns its address on `network`. Throws EnvironmentError if it is not on that network.
  ContainerAddress address(const std::string& network) const;
  // Returns the number of its processes, not counting the init; 0 if it is not running.
  int count_processes() const;
  // Waits until the container has stopped.
  ContainerState await_end() const;
  // Runs a command in the container, like `docker exec`, and waits for it. Throws if that takes
  // longer than `timeout`; the command then keeps running.
  CommandResult run(const std::vector<std::string>& command,
                    std::chrono::milliseconds timeout) const;
  // Attaches to the container's output, and with `input` to its standard input too.
  OutputStream attach(bool input = false) const;

 private:
  // Builds a request for this container without sending it. `what` ends its path, and `verb` is for
  // error messages.
  EngineRequest request(const std::string& verb, const std::string& method,
                        const std::string& what) const;
  // Posts a change of state. If the engine refuses, returns false, or throws if the container is
  // gone or `is_ready` says that its state allowed the change.
  bool change(const std::string& verb, const std::string& what,
              bool (*is_ready)(const ContainerState&)) const;

  const EngineClient* engine_ = nullptr;
  std::string id_;
  std::string who_;
};

// Describes the exit as "exit 1" or "signal 11 (SIGSEGV)". As in a shell, a code above 128 means a
// signal.
std::string how_it_ended(const ContainerState& state);

// Calls body(0) ... body(count - 1), each on its own thread. When all have returned, rethrows the
// first one's exception, if any. Docker works on several containers at once, and its callers mostly
// wait.
template <typename Body>
void in_parallel(std::size_t count, const Body& body) {
  std::vector<std::future<void>> calls;
  for (std::size_t i = 0; i < count; ++i)
    calls.push_back(std::async(std::launch::async, [&body, i] { body(i); }));
  for (const auto& call : calls) call.wait();
  for (auto& call : calls) call.get();
}

}  // namespace faultrig::live
