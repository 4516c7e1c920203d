// What a compose file asks for, understood: its services, who depends on whom, and what clients are
// to do. Plain values; whoever makes containers of them is live/docker/service_containers.hpp.
//
// A service is one container, or several (`deploy.replicas`). Each container is a node of its own,
// but for jobs: services that do their work and end.
#pragma once

#include <cctype>
#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/cluster.hpp"
#include "harness/plan/failure_policy.hpp"
#include "harness/plan/options.hpp"

namespace faultrig::live {

struct ServiceBuild {
  std::string context;     // a folder, absolute
  std::string dockerfile;  // relative to it
  std::string stage;       // `target`; empty: the last
  std::map<std::string, std::string> arguments;
  std::string needs_compose;  // a key of `build` that only Docker Compose supports; may be empty
};

// What stands at a path inside.
struct ServiceMount {
  enum class Kind {
    volume,  // empty in every run, with what the image has there
    folder,  // a file or folder of this machine; what may be written is a copy of the run's own
    text     // a file with that text
  };
  Kind kind = Kind::volume;
  std::string from;  // name of a volume (empty: has none), an absolute path, or a text
  std::string to;
  bool is_read_only = false;
};

// Slow machines are no reason to give up.
inline constexpr std::chrono::milliseconds min_timeout{10'000};

// A command in the container that succeeds once the service serves.
struct HealthCheck {
  std::vector<std::string> command;  // empty: that of the image, if it has one
  bool is_off = false;
  std::chrono::milliseconds timeout{30'000};         // of one look
  std::chrono::milliseconds healthy_within{90'000};  // until it must have succeeded
};

// The words of a test as Docker has it: {"CMD", word ...}, {"CMD-SHELL", line} or {"NONE"}, which
// is no command. Nothing when it is none of these.
inline std::optional<std::vector<std::string>> health_command(
    const std::vector<std::string>& test) {
  if (test.empty()) return std::nullopt;
  if (test[0] == "NONE") return std::vector<std::string>();
  if (test.size() == 2 && test[0] == "CMD-SHELL") {
    return std::vector<std::string>{"/bin/sh", "-c", test[1]};
  }
  if (test.size() < 2 || test[0] != "CMD") return std::nullopt;
  return std::vector<std::string>(test.begin() + 1, test.end());
}

enum class ServiceState { started, healthy, completed };
struct ServiceNeed {
  std::string service;
  ServiceState state = ServiceState::started;
  bool is_required = true;  // else it is waited for only where it runs
};

struct FixedAddress {
  std::string address;
  SourcePlace place;
};

struct ServicePlan {
  std::string name;
  SourcePlace place;
  std::string image;  // empty: built
  std::optional<ServiceBuild> build;
  std::optional<std::vector<std::string>> entrypoint, command;  // absent: those of the image
  std::vector<std::pair<std::string, std::string>> environment;
  std::vector<ServiceMount> mounts;
  std::optional<HealthCheck> health;  // absent: that of the image
  std::vector<ServiceNeed> needs;
  std::string user, folder, host_name;  // empty: as the image says, and the node's name
  std::vector<std::string> aliases;     // more names by which others find it
  std::vector<std::pair<std::string, std::string>> hosts;  // NAME, ADDRESS of its own
  std::vector<std::string> networks = {"default"};
  std::vector<FixedAddress> addresses;
  std::vector<std::string> capabilities;
  Value::Map host_settings;  // more of the engine's HostConfig
  std::vector<int> ports;    // inside, as far as it says
  int replicas = 1;
  bool restarts = false;  // when it ends by itself, until the cluster is ready
  bool is_job = false;
  bool is_database = false;  // by the name of its image
};

// One container that is a node.
struct ServiceNode {
  NodeName name;        // "db", or "db-1" of several
  std::size_t service;  // its place in Services::plans
};

// The block x-faultrig.
struct ComposeOptions {
  std::vector<std::string> ask;  // services; empty: chosen once they listen
  std::vector<std::string> workloads, promises;
  std::string leader_log;
  FailurePolicy failures;
  Options client;  // as [client] of a manifest: protocol, port, isolation ...
};

// The name of a project as Compose uses it for containers and images.
inline std::string normalized_project(const std::string& project) {
  std::string name;
  for (const char c : project) {
    const auto byte = static_cast<unsigned char>(c);
    if (std::isalnum(byte) != 0 || (!name.empty() && (c == '_' || c == '-'))) {
      name += static_cast<char>(std::tolower(byte));
    }
  }
  return name;
}

struct Services {
  std::string file;  // absolute
  std::string project;
  std::string reader;                // "Docker Compose 5.5.1", or the built-in one
  std::string override_file;         // empty if there is none
  std::vector<std::string> compose;  // runs Compose on these files; empty if it did not read them
  std::vector<ServicePlan> plans;
  std::vector<ServiceNode> nodes;  // in the order of the file
  // The addresses of all nodes and client hosts, if the file fixes any. Otherwise empty.
  std::map<std::string, std::uint32_t> addresses;
  ComposeOptions wish;
  std::vector<std::string> notes;                  // what does not hold here, with its place
  std::chrono::milliseconds ready_within{60'000};  // for all to get ready, by their health checks

  const ServicePlan* find(const std::string& name) const {
    for (const ServicePlan& plan : plans) {
      if (plan.name == name) return &plan;
    }
    return nullptr;
  }

  // The host name, container name, aliases and numbered names under which Compose knows the node.
  std::set<std::string> other_names_of(const ServiceNode& node) const {
    const ServicePlan& service = plans[node.service];
    std::set<std::string> names(service.aliases.begin(), service.aliases.end());
    const std::string number =
        node.name == service.name ? "1" : node.name.substr(service.name.size() + 1);
    const std::string numbered = service.name + "-" + number, prefix = normalized_project(project);
    names.insert({service.name, numbered, project + "-" + numbered, prefix + "-" + numbered,
                  prefix + "_" + service.name + "_" + number});
    names.erase(node.name);
    return names;
  }
};

}  // namespace faultrig::live
