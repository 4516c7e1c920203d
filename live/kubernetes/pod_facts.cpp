#include "live/kubernetes/pod_facts.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "live/ipv4.hpp"

namespace faultrig::live {
namespace {

// The API server ends every watch after half an hour or more. One that ends sooner has failed.
constexpr std::chrono::seconds min_watch_lifetime{10};

// "containerd://1a2b" gives "1a2b".
std::string container_id_of(const Value& object) {
  const std::string id = object.string_or("containerID", "");
  return id.substr(id.rfind('/') + 1);
}

void read_container_status(const Value& status, ContainerFacts& container) {
  container.id = container_id_of(status);
  container.restarts = std::clamp<std::int64_t>(status.integer_or("restartCount", 0), 0, INT32_MAX);
  container.is_running = value_at(status, {"state", "running"}).is_map();
  // The count rises when the next process starts, not when the last one ends.
  const bool is_waiting = value_at(status, {"state", "waiting"}).is_map();
  for (const auto& [state, restart] :
       {std::pair("lastState", container.restarts - (is_waiting ? 0 : 1)),
        std::pair("state", container.restarts)}) {
    const Value& end = value_at(status, {state, "terminated"});
    if (container_id_of(end).empty()) continue;
    container.exits.push_back({container_id_of(end), restart, end.integer_or("exitCode", 0),
                               end.string_or("reason", "")});
  }
}

void read_containers(const Value& pod, const char* specs, const char* statuses, PodFacts& facts) {
  const bool are_init = std::string_view(specs) == "initContainers";
  for (const Value& spec : list_at(pod, {"spec", specs})) {
    ContainerFacts container;
    container.name = spec.string_or("name", "");
    container.image = spec.string_or("image", "");
    container.has_liveness_probe =
        spec.find("livenessProbe") != nullptr || spec.find("startupProbe") != nullptr;
    for (const Value& port : list_at(spec, {"ports"})) {
      container.ports.push_back(port.integer_or("containerPort", 0));
    }
    for (const Value& status : list_at(pod, {"status", statuses})) {
      if (status.string_or("name", "") != container.name) continue;
      read_container_status(status, container);
      const Value& waiting = value_at(status, {"state", "waiting"});
      if (!waiting.is_map() || !facts.obstacle.empty()) continue;
      const std::string message = waiting.string_or("message", "");
      facts.obstacle =
          shown(waiting.string_or("reason", "") + (message.empty() ? "" : ": " + message));
    }
    if (!are_init || spec.string_or("restartPolicy", "") == "Always") {
      facts.containers.push_back(std::move(container));
    }
  }
}

}  // namespace

const Value& value_at(const Value& object, std::initializer_list<const char*> path) {
  static const Value nothing;
  const Value* found = &object;
  for (const char* key : path) {
    found = found->find(key);
    if (found == nullptr) return nothing;
  }
  return *found;
}

const Value::List& list_at(const Value& object, std::initializer_list<const char*> path) {
  static const Value::List empty;
  const Value& found = value_at(object, path);
  return found.is_list() ? found.as_list() : empty;
}

bool has_opt_in_label(const Value& object) {
  return value_at(object, {"metadata", "labels"}).string_or(opt_in_label, "") == "true";
}

PodFacts pod_facts_of(const Value& pod) {
  const Value& metadata = value_at(pod, {"metadata"});
  const Value& spec = value_at(pod, {"spec"});
  const Value& status = value_at(pod, {"status"});
  PodFacts facts;
  facts.name = metadata.string_or("name", "");
  facts.uid = metadata.string_or("uid", "");
  facts.created = metadata.string_or("creationTimestamp", "");
  facts.is_terminating = !value_at(metadata, {"deletionTimestamp"}).is_nil();
  facts.allows_faults = has_opt_in_label(pod);
  for (const Value& owner : list_at(metadata, {"ownerReferences"})) {
    if (value_at(owner, {"controller"}) != Value(true)) continue;
    facts.owner_kind = owner.string_or("kind", "");
    facts.owner_uid = owner.string_or("uid", "");
  }
  facts.host = spec.string_or("nodeName", "");
  facts.uses_host_network = value_at(spec, {"hostNetwork"}) == Value(true);
  facts.pull_secrets = Value(list_at(spec, {"imagePullSecrets"}));
  facts.phase = status.string_or("phase", "");
  if (parse_ipv4(status.string_or("hostIP", ""))) {
    facts.host_address = status.string_or("hostIP", "");
  }
  if (parse_ipv4(status.string_or("podIP", ""))) {
    facts.address = status.string_or("podIP", "");
  }
  for (const Value& address : list_at(status, {"podIPs"})) {
    facts.has_ipv6 = facts.has_ipv6 || !parse_ipv4(address.string_or("ip", ""));
  }
  for (const Value& condition : list_at(status, {"conditions"})) {
    if (condition.string_or("type", "") != "Ready") continue;
    facts.is_ready = condition.string_or("status", "") == "True" && !facts.is_terminating;
  }
  read_containers(pod, "containers", "containerStatuses", facts);
  read_containers(pod, "initContainers", "initContainerStatuses", facts);
  if (facts.obstacle.empty()) facts.obstacle = shown(status.string_or("message", ""));
  return facts;
}

PodWatch::PodWatch(Kubectl kubectl, std::string query)
    : kubectl_(std::move(kubectl)), query_(std::move(query)) {
  open();
}

// Version 0 starts from the server's cache. Without it the server first waits for the cache to
// catch up with etcd, and gives up after three seconds if no pod changes and etcd reports no
// progress.
void PodWatch::open() {
  const std::vector<std::string> arguments = {
      "get", "--raw",
      fmt::format("{}?watch=true&resourceVersion=0&{}", kubectl_.pods_path(), query_)};
  stream_.emplace(kubectl_, arguments, "the API server");
  opened_ = std::chrono::steady_clock::now();
  unread_.clear();
}

std::vector<PodEvent> PodWatch::read(std::chrono::milliseconds timeout) {
  try {
    unread_ += stream_->read(timeout);
  } catch (const EnvironmentError&) {
    if (std::chrono::steady_clock::now() < opened_ + min_watch_lifetime) throw;
    open();
  }
  std::vector<PodEvent> events;
  for (std::size_t end = 0; (end = unread_.find('\n')) != std::string::npos;) {
    try {
      const Value event = parse_json(std::string_view(unread_).substr(0, end));
      const std::string type = event.string_or("type", "");
      if (type == "ERROR" && std::chrono::steady_clock::now() < opened_ + min_watch_lifetime) {
        throw kubectl_.failure("cannot watch the pods",
                               shown(value_at(event, {"object"}).string_or("message", "")));
      }
      if (type == "ADDED" || type == "MODIFIED" || type == "DELETED") {
        kubectl_.expect_own_namespace(value_at(event, {"object"}), "cannot watch the pods");
        events.push_back({pod_facts_of(value_at(event, {"object"})), type == "DELETED"});
      }
    } catch (const JsonError& error) {
      throw kubectl_.failure("cannot watch the pods", error.what());
    }
    unread_.erase(0, end + 1);
  }
  return events;
}

}  // namespace faultrig::live
