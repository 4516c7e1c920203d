// A private Docker engine for one test, with its own data, socket, cgroups, and mount and network
// namespaces. It does not touch the host's engine or firewall. A supervisor process stops it, and
// everything that it started, when the test ends or dies.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "live/switch/descriptor.hpp"
#include "tests/end_to_end/program_support.hpp"

namespace faultrig::docker {

// Returns why no engine can be started here, or an empty string if one can.
std::string no_private_engine();

class PrivateEngine {
 public:
  // Starts the engine and waits until it is ready, or throws std::runtime_error with the end of its
  // log. The process must be single-threaded. `megabytes` limits its storage, unless it is 0. With
  // `is_alone` it also gets its own PID namespace, as on a remote host.
  explicit PrivateEngine(int megabytes = 0, bool is_alone = false);
  ~PrivateEngine();
  PrivateEngine(const PrivateEngine&) = delete;
  PrivateEngine& operator=(const PrivateEngine&) = delete;

  std::string socket() const { return folder_.path() / "docker.sock"; }
  std::string log() const;
  pid_t pid() const { return engine_; }
  // Wraps a command so that it runs in the engine's network namespace.
  std::vector<std::string> beside(std::vector<std::string> command) const;
  // Names of the containers that are there, running or not.
  std::vector<std::string> containers() const;
  // Returns the containers, plus the volumes and networks that a run has created.
  std::vector<std::string> things() const;
  // Processes in its containers whose command line or environment holds `marker`.
  std::vector<pid_t> processes_with(const std::string& marker) const;
  // The engine's process and nothing else dies, as in a crash; its containers run on.
  void crash();

 private:
  end_to_end::ScratchFolder folder_;
  live::Descriptor lifeline_;
  pid_t supervisor_ = -1;
  pid_t engine_ = -1;
};

// Returns whether the bundled targets can run in an empty image, which has no dynamic linker.
// Sanitizer builds cannot.
bool has_static_targets();

// Waits until the condition holds; false when it does not within four minutes (a deadlock guard).
bool await(const std::function<bool()>& condition);

}  // namespace faultrig::docker

// Declares a PrivateEngine called `name` and points DOCKER_HOST at it, or skips the test. Further
// arguments go to its constructor.
#define FAULTRIG_NEED_ENGINE(name, ...)                                                \
  if (const std::string why = faultrig::docker::no_private_engine(); !why.empty())     \
    GTEST_SKIP() << "NOT TESTED, because there can be no Docker engine here: " << why; \
  faultrig::docker::PrivateEngine name{__VA_ARGS__};                                   \
  ::setenv("DOCKER_HOST", ("unix://" + name.socket()).c_str(), 1)

#define FAULTRIG_NEED_STATIC_TARGET()          \
  if (!faultrig::docker::has_static_targets()) \
  GTEST_SKIP() << "NOT TESTED: the targets are linked dynamically in this build"
