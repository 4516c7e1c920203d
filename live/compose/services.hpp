// A parsed compose file as plain values: its services, their dependencies, and the clients'
// settings. live/docker/service_containers.hpp turns them into containers.
//
// A service has one container, or several with `deploy.replicas`. Each container is a node, unless
// the service is a job: one that does its work and exits.
#pragma once

#include <cctype>
#include <chrono>
#include <cstdint>
#include <filesystem>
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
  std::string stage;       // the key `target`; empty for the last stage
  std::map<std::string, std::string> arguments;
  std::string needs_compose;  // a key of `build` that only Docker Compose supports; may be empty
};

// Something that is mounted into a container.
struct ServiceMount {
  enum class Kind {
    volume,  // new in every run, with what the image has at that path
    folder,  // a file or folder of this host; if it is writable, the run gets a copy
    text     // a file whose content is `from`
  };
  Kind kind = Kind::volume;
  std::string from;  // a volume's name (empty if anonymous), an absolute path, or the content
  std::string to;    // the path in the container
  bool is_read_only = false;
  bool is_in_memory = false;          // a volume of the type tmpfs
  std::string subpath = {};           // the part of a volume that is mounted; empty for all of it
  std::optional<unsigned> mode = {};  // the permissions of a text
};

// The lower bound of HealthCheck::healthy_within, which allows for slow hosts.
inline constexpr std::chrono::milliseconds min_health_timeout{10'000};

// A command in the container that succeeds once the service serves.
struct HealthCheck {
  std::vector<std::string> command;  // if empty, the image's check is used, if any
  bool is_off = false;
  std::chrono::milliseconds timeout{30'000};         // for one execution of the command
  std::chrono::milliseconds healthy_within{90'000};  // the time by which it must have succeeded
};

// Converts Docker's health check `test` to a command. Accepts {"CMD", argument ...}, {"CMD-SHELL",
// line}, and {"NONE"}, which gives an empty command. Returns nothing for any other form.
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
// An entry of `depends_on`.
struct ServiceDependency {
  std::string service;
  ServiceState state = ServiceState::started;
  bool is_required = true;  // if false, the dependency is ignored when that service does not run
};

struct FixedAddress {
  std::string address;
  SourcePlace place;
};

// Docker takes /data/ and /data for the same mount point.
inline std::string normal_container_path(const std::string& path) {
  const std::filesystem::path normal = std::filesystem::path(path).lexically_normal();
  return normal.has_filename() ? normal : normal.parent_path();
}

struct ServicePlan {
  std::string name;
  SourcePlace place;
  std::string image;  // empty if the image is built
  std::optional<ServiceBuild> build;
  std::optional<std::vector<std::string>> entrypoint, command;  // if absent, the image's
  std::vector<std::pair<std::string, std::string>> environment;
  std::vector<ServiceMount> mounts;
  std::optional<HealthCheck> health;  // if absent, the image's
  std::vector<ServiceDependency> needs;
  std::string user, folder, host_name;  // if empty: the image's user and folder, the node's name
  std::vector<std::string> aliases;     // additional DNS names
  // extra /etc/hosts entries: name, address
  std::vector<std::pair<std::string, std::string>> hosts;
  std::vector<std::string> networks = {"default"};
  std::vector<FixedAddress> addresses;
  std::vector<std::string> capabilities;
  Value::Map host_settings;  // additional fields for Docker's HostConfig
  std::vector<int> ports;    // the container ports that the file declares
  int replicas = 1;
  bool restarts = false;         // it is restarted if it exits before the cluster is ready
  bool always_restarts = false;  // even after status 0, so that such an exit does not make it a job
  bool keeps_input_open = false;  // as a shell needs in order to keep running
  bool is_spared = false;         // no fault targets it
  bool asks_for_faults = false;   // by an explicit `faults: true`
  bool is_job = false;
  bool is_database = false;     // guessed from the name of its image
  bool needs_database = false;  // it depends on such a service, directly or through jobs
};

// One container that is a node.
struct ServiceNode {
  NodeName name;        // "db", or "db-1" if there are several replicas
  std::size_t service;  // an index into Services::plans
};

// The block x-faultrig.
struct ComposeOptions {
  std::vector<std::string> ask;  // the services that clients use; if empty, chosen by probing
  std::vector<std::string> workloads, consistency_models, left_out;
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

// Ends the warning about a service that exited with status 0 under load, and stayed down.
inline constexpr const char* late_job_advice = "to x-faultrig so that the run waits for it";

struct Services {
  std::string file;  // absolute
  std::string project;
  std::string reader;                // "Docker Compose (version 5.5.1)", or the built-in one
  std::string override_file;         // empty if there is none
  std::vector<std::string> compose;  // runs Compose on these files; empty if it did not read them
  std::vector<ServicePlan> plans;
  std::vector<ServiceNode> nodes;  // in the order of the file
  // The addresses of all nodes and client hosts, if the file fixes any. Otherwise empty.
  std::map<std::string, std::uint32_t> addresses;
  ComposeOptions wish;
  // Services without published ports that a profile or zero replicas keep from starting.
  std::vector<std::string> unstarted;
  std::vector<std::string> notes;                  // settings that are not honored, with locations
  std::chrono::milliseconds ready_within{60'000};  // the start-up timeout, from the health checks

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
