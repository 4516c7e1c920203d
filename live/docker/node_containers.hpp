// From plan and manifest to the containers of all nodes, and the first process of a container as
// this machine sees it.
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

// The folder of a node as it is seen inside: data, trace.
inline constexpr const char* folder_inside = "/faultrig";

std::string container_name(const RunContainers& run, const NodeName& node);

// Where the nodes are on this machine; makes their folders.
std::vector<NodePlace> make_places(const ClusterParts& parts,
                                   const std::map<std::string, Ipv4>& addresses,
                                   const std::vector<NodeName>& nodes);

// What the nodes of a target run from.
struct TargetImage {
  std::string name;
  std::string program;  // inside, of an image that we made of nothing else; empty: the user's own
};
// Finds or makes it. Throws UsageError for what the manifest or the plan gets wrong,
// EnvironmentError for what the engine refuses.
TargetImage image_of_target(const ClusterParts& parts, const EngineClient& engine,
                            const std::vector<NodePlace>& places);

// The containers of the nodes themselves, without network and folder.
std::vector<ContainerPlan> plan_nodes(const ClusterParts& parts, const TargetImage& image,
                                      const RunContainers& run,
                                      const std::vector<NodePlace>& places);

// In the order of the nodes.
struct NodeContainers {
  std::vector<NodePlace> places;  // on this machine
  std::vector<ContainerPlan> holders;
  std::vector<ContainerPlan> nodes;  // without their network
  bool as_root = false;              // their programs start as
  // What tells the system of nodes that join or leave it, in a container of its own each time; as
  // `nodes`. Empty where no fault needs it.
  std::map<MemberChange, std::vector<ContainerPlan>> tellers;
};

// The same of what tells the system of nodes that join or leave it.
std::vector<ContainerPlan> plan_tellers(const ClusterParts& parts, const TargetImage& image,
                                        const RunContainers& run,
                                        const std::vector<NodePlace>& places, MemberChange change);

// Finds or makes the images, and the folders of the nodes, which are bound to those of this
// machine. Throws as image_of_target does.
NodeContainers plan_containers(const ClusterParts& parts, const EngineClient& engine,
                               const RunContainers& run,
                               const std::map<std::string, Ipv4>& addresses,
                               const std::vector<NodeName>& nodes);

// Whether the manifest asks for more on a node than one program, or nodes join and leave: then an
// agent of ours starts or tells it all. Throws EnvironmentError when that cannot travel into a
// container.
bool needs_agent(const ClusterParts& parts);
// The agent as a tar archive for the root of a container that cannot see our files.
std::string agent_archive(const std::filesystem::path& programs);

inline constexpr const char* init_program = "faultrig_init";
// Programs of ours can run in any image where they are linked statically.
bool can_travel(const std::filesystem::path& programs, const std::string& program);

// What an init of ours, in place of the engine's, does for a node before its program starts.
struct NodeTimes {
  std::filesystem::path clock;        // folder of the clock that its programs follow; empty: none
  bool trap_waits = false;            // in their waits too
  std::chrono::seconds since_boot{};  // zero: the machine's
};
// Nothing when there is nothing to do. A time since boot takes a program that starts as root.
// Throws EnvironmentError when the init cannot travel into a container.
void give_times(ContainerPlan& node, const std::filesystem::path& programs, const NodeTimes& times);

// The container that keeps the network of a node; its first environment entry is a mark that no
// other process has. `hosts` are NAME:ADDRESS.
ContainerPlan plan_holder(const EngineClient& engine, const RunContainers& run,
                          const std::filesystem::path& programs, const NodeName& node,
                          const std::vector<std::string>& hosts);

// The devices of the switch cannot be made from here.
struct NoSwitch : EnvironmentError {
  using EnvironmentError::EnvironmentError;
};

// The first process of a running container. Held by a descriptor, so that it is never mistaken for
// another that got its number.
class ContainerProcess {
 public:
  ContainerProcess() = default;
  // The process of a container that was just started. It has ended already when the container is
  // gone. With `mark`, an entry of its environment, throws NoSwitch when the process of that number
  // has not got it: then the engine numbers processes otherwise than we do.
  static ContainerProcess of(const Container& container, const NodeName& node,
                             const std::string& mark = "");

  pid_t pid() const { return pid_; }
  bool has_ended() const { return ends_within({}); }
  // How many processes its container has, without the engine's init; 0 when it has ended.
  int count() const;
  // The command lines of those processes, with spaces between the arguments.
  std::vector<std::string> command_lines() const;
  // The mount namespace in which the engine looks for what it binds into containers: a file.
  std::string engine_space() const;
  // Ends all of them, without asking the engine; frozen ones end when they are woken.
  void kill() const;
  // And waits until all are gone; false when they were not within `timeout`.
  bool kill_and_wait(std::chrono::milliseconds timeout) const;

 private:
  bool ends_within(std::chrono::milliseconds timeout) const;

  pid_t pid_ = 0;
  Descriptor handle_;
};

}  // namespace faultrig::live
