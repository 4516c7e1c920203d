// Tracks which run owns each container and network, and removes them when that run is gone.
//
// Each has two labels: the run, and its launcher, the process that is responsible for it. A
// launcher counts as gone only if it ran on this host, in a PID namespace that we can see, and no
// longer exists. Runs launched from other hosts that share the engine, or from containers, are left
// alone.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "harness/store.hpp"
#include "live/docker/engine_client.hpp"
#include "live/journal.hpp"

namespace faultrig::live {

inline constexpr const char* run_label = "faultrig.run";
inline constexpr const char* launcher_label = "faultrig.launcher";

struct Launcher {
  ProcessIdentity process;
  std::string pid_namespace;  // "pid:[4026531836]"
  std::string host;
};
// Returns the identity, PID namespace and host of `process`, which mark it as the owner of a run.
Launcher launcher_of(pid_t process);
std::string to_label(const Launcher& launcher);
// Parses a container label that `to_label` wrote. Returns nothing if it is malformed.
std::optional<Launcher> launcher_from(std::string_view label);
// Returns whether the launcher has certainly exited. `now` describes what currently has its PID on
// this host.
bool is_gone(const Launcher& launcher, const Launcher& now);

// Returns a name for this process's run in `folder`. It is readable in `docker ps`, and unique on
// the engine even among runs in other PID namespaces.
std::string run_name(const RunFolder& folder);

// Owns the containers and networks of a run. The destructor removes them, or a watcher process does
// if the control process dies first.
class RunContainers {
 public:
  // Forks the watcher, so call it while the process has one thread.
  RunContainers(const EngineClient& engine, std::string run);
  ~RunContainers();
  RunContainers(const RunContainers&) = delete;
  RunContainers& operator=(const RunContainers&) = delete;

  const std::string& run() const { return run_; }
  // The labels of everything that is made for the run.
  Value labels() const;

 private:
  const EngineClient& engine_;
  std::string run_;
  Launcher launcher_;
  pid_t watcher_ = -1;
  Descriptor lifeline_;
};

// Kills and removes a run's containers, and then its networks. Returns a line for each: "container
// NAME". A network that is still in use is reported and kept. Throws EnvironmentError.
std::vector<std::string> remove_things(const EngineClient& engine, const std::string& run);
// Removes the containers and networks of every run whose launching process is gone, and returns a
// line for each.
std::vector<std::string> remove_leftovers(const EngineClient& engine);

}  // namespace faultrig::live
