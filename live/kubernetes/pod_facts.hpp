// What faultrig needs to know of a pod, read from the API's JSON, and a watch that reports changes.
// A field that is missing or of another type counts as empty. Source: the core/v1 API reference.
#pragma once

#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <vector>

#include "live/kubernetes/kubectl.hpp"

namespace faultrig::live {

// The value at a path of keys; nil if there is none.
const Value& value_at(const Value& object, std::initializer_list<const char*> path);
// Returns the list at a path of keys, or an empty list if there is none.
const Value::List& list_at(const Value& object, std::initializer_list<const char*> path);

struct ContainerExit {
  std::string id;
  std::int64_t restart = 0;  // the container's restart count while that process ran
  std::int64_t code = 0;
  std::string reason;  // "OOMKilled"
};

struct ContainerFacts {
  std::string name, image;
  std::vector<std::int64_t> ports;
  bool has_liveness_probe = false;  // or a startup probe
  std::string id;                   // without the runtime's prefix
  std::int64_t restarts = 0;
  bool is_running = false;
  std::vector<ContainerExit> exits;  // the last two at most, the older one first
};

struct PodFacts {
  std::string name, uid;
  std::string created;                // a UTC timestamp, so string order is time order
  std::string owner_kind, owner_uid;  // of its controller; empty if it has none
  std::string host, host_address;     // its Kubernetes node
  std::string address;                // IPv4; empty until it has one
  std::string phase;
  std::string obstacle;  // why it does not run, such as "CrashLoopBackOff"; may be empty
  bool is_ready = false, is_terminating = false;
  bool has_ipv6 = false, uses_host_network = false, allows_faults = false;
  Value pull_secrets;
  std::vector<ContainerFacts> containers;  // with sidecars, without other init containers
};

inline constexpr const char* opt_in_label = "faultrig/allow-faults";
// Returns whether the Kubernetes object has the label faultrig/allow-faults=true.
bool has_opt_in_label(const Value& object);
PodFacts pod_facts_of(const Value& pod);

struct PodEvent {
  PodFacts pod;
  bool is_deleted = false;
};

// Watches pods through the API server. Its first events report the pods that already exist.
class PodWatch {
 public:
  // `query` is an encoded labelSelector or fieldSelector.
  PodWatch(Kubectl kubectl, std::string query);
  // Waits up to `timeout` for pod events, and returns those that have arrived. It reopens a watch
  // that has ended, and throws EnvironmentError if the API server is gone.
  std::vector<PodEvent> read(std::chrono::milliseconds timeout);

 private:
  // Starts or restarts the kubectl process that streams the events, and discards unparsed input.
  void open();

  Kubectl kubectl_;
  std::string query_;
  std::optional<KubectlStream> stream_;
  std::chrono::steady_clock::time_point opened_;
  std::string unread_;
};

}  // namespace faultrig::live
