// Plans the nodes' containers from a run's plan and manifest, and gives direct access to the
// processes of a container on this host.
#pragma once

#include <chrono>
#include <map>
#include <string>
#include <vector>

#include "harness/errors.hpp"
#include "live/backends.hpp"
#include "live/docker/containers.hpp"
#include "live/docker/leftovers.hpp"
#include "live/node_commands.hpp"
#include "live/switch/descriptor.hpp"
#include "live/switch/switch.hpp"

namespace faultrig::live {

// The path, in its container, of a node's folder with its data and trace.
inline constexpr const char* folder_inside = "/faultrig";

std::string container_name(const RunContainers& run, const NodeName& node);

// Creates the nodes' folders on this host, and returns each node's address and folder.
std::vector<NodePlace> make_places(const ClusterParts& parts,
                                   const std::map<std::string, Ipv4>& addresses,
                                   const std::vector<NodeName>& nodes);

// The image that a target's nodes run.
struct TargetImage {
  std::string name;
  std::string program;  // its path in our single-program image; empty for the user's own image
};
// Finds or builds the target's image. Throws UsageError for a mistake in the manifest or plan, and
// EnvironmentError if the engine refuses.
TargetImage image_of_target(const ClusterParts& parts, const EngineClient& engine,
                            const std::vector<NodePlace>& places);

// Plans the nodes' own containers, without their network and folder.
std::vector<ContainerPlan> plan_nodes(const ClusterParts& parts, const TargetImage& image,
                                      const RunContainers& run,
                                      const std::vector<NodePlace>& places);

// The planned containers of a cluster. Every list is in the order of the nodes.
struct NodeContainers {
  std::vector<NodePlace> places;       // with the paths on this host
  std::vector<ContainerPlan> holders;  // these keep the nodes' network namespaces alive
  std::vector<ContainerPlan> nodes;    // without their network
  bool as_root = false;                // the nodes' programs start as root
  // The containers that announce a node's joining or leaving to the system; a new one runs for each
  // change. Empty if no fault changes the membership.
  std::map<MemberChange, std::vector<ContainerPlan>> tellers;
};

// Like plan_nodes, for the containers that announce a membership change.
std::vector<ContainerPlan> plan_tellers(const ClusterParts& parts, const TargetImage& image,
                                        const RunContainers& run,
                                        const std::vector<NodePlace>& places, MemberChange change);

// Plans all containers. It finds or builds the images, and creates the nodes' folders on this host,
// which are bind-mounted. Throws as image_of_target does.
NodeContainers plan_containers(const ClusterParts& parts, const EngineClient& engine,
                               const RunContainers& run,
                               const std::map<std::string, Ipv4>& addresses,
                               const std::vector<NodeName>& nodes);

// Returns whether the containers need faultrig_agent, because a node is more than a single program
// or the membership may change. Throws EnvironmentError if the agent cannot run in a container.
bool needs_agent(const ClusterParts& parts);
// Returns the agent as a tar archive, to extract into the root of a container that cannot see our
// files.
std::string agent_archive(const std::filesystem::path& programs);

inline constexpr const char* init_program = "faultrig_init";
// Returns whether one of our programs is statically linked, and so can run in any image.
bool can_travel(const std::filesystem::path& programs, const std::string& program);

// The clock settings that our init, which replaces Docker's, applies before a node's program
// starts.
struct NodeTimes {
  std::filesystem::path clock;        // the folder of the node's NodeClock; empty for none
  bool trap_waits = false;            // waits follow that clock too
  std::chrono::seconds since_boot{};  // the node's uptime; zero keeps the host's
};
// Makes the container start through our init with these settings, unless they change nothing.
// Setting the uptime requires a program that starts as root. Throws EnvironmentError if the init is
// not statically linked.
void give_times(ContainerPlan& node, const std::filesystem::path& programs, const NodeTimes& times);

// Plans the idle container that keeps a node's network namespace alive. Its first environment entry
// is unique, and identifies its process. `hosts` are NAME:ADDRESS.
ContainerPlan plan_holder(const EngineClient& engine, const RunContainers& run,
                          const std::filesystem::path& programs, const NodeName& node,
                          const std::vector<std::string>& hosts);

// Thrown if this process cannot create the switch's devices in containers.
struct NoSwitch : EnvironmentError {
  using EnvironmentError::EnvironmentError;
};

// The first process of a running container. It is held by a pidfd, so a reused PID cannot be
// mistaken for it.
class ContainerProcess {
 public:
  ContainerProcess() = default;
  // Returns the process of a container that was just started. If the container is already gone,
  // has_ended() is true. If `mark` is given and is missing from that process's environment, throws
  // NoSwitch, since the engine's PIDs are then not ours.
  static ContainerProcess of(const Container& container, const NodeName& node,
                             const std::string& mark = "");

  pid_t pid() const { return pid_; }
  bool has_ended() const { return ends_within({}); }
  // Returns the number of processes in the container, not counting Docker's init; 0 if it has
  // ended.
  int count() const;
  // Returns the command lines of all its processes, the init included, with spaces between the
  // arguments.
  std::vector<std::string> command_lines() const;
  // Returns the file of the mount namespace in which the engine resolves the sources of bind
  // mounts.
  std::string engine_space() const;
  // Kills all the container's processes, bypassing the engine. Frozen ones die when they are
  // resumed.
  void kill() const;
  // Kills them and waits until all are gone. Returns false on timeout.
  bool kill_and_wait(std::chrono::milliseconds timeout) const;

 private:
  // Waits up to `timeout` for the process to exit, and returns whether it has.
  bool ends_within(std::chrono::milliseconds timeout) const;

  pid_t pid_ = 0;
  Descriptor handle_;
};

}  // namespace faultrig::live
