#include "live/kubernetes/kubernetes_cluster.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <exception>
#include <memory>
#include <mutex>
#include <random>
#include <sstream>
#include <thread>

#include "harness/plan/log_expression.hpp"
#include "live/agent/pod_programs.hpp"
#include "live/connectivity.hpp"
#include "live/http/message.hpp"
#include "live/kubernetes/agent_pods.hpp"
#include "live/kubernetes/client_tunnel.hpp"
#include "live/kubernetes/pod_actions.hpp"
#include "live/kubernetes/pod_node.hpp"
#include "live/kubernetes/survey.hpp"
#include "live/node/logs.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {
namespace {

constexpr const char* client_host = "c1";
constexpr std::chrono::milliseconds tending_interval{50};
// kubelet's longest back-off is five minutes.
constexpr std::chrono::seconds max_restart_wait{360}, max_listen_wait{60};

AgentPodPlan plan_agent_pods(const KubernetesOptions& options, const PodSurvey& survey) {
  const PodFacts& first = survey.pods.front();
  return {options.kubectl, fmt::format("{:08x}", std::random_device()()),
          options.image.empty() ? main_container(first, options).image : options.image,
          first.pull_secrets};
}

// The log begins with the run, except for the pod's last election, which tells who leads now. That
// needs a term, because otherwise the last line to be read would win.
std::string last_election_of(const PodFacts& pod, const KubernetesOptions& options,
                             const std::string& leader_log) {
  const LogExpression expression(leader_log);
  if (!expression.has_group()) return "";
  const std::string container = "--container=" + main_container(pod, options).name;
  std::istringstream lines(
      KubectlCall(options.kubectl, {"logs", container, "--tail=10000", pod.name}).finish().output);
  std::string last;
  for (std::string line; std::getline(lines, line);) {
    if (expression.matches_line(line)) last = line + "\n";
  }
  return last;
}

class KubernetesCluster final : public LiveCluster, public LinkControl, public ActionControl {
 public:
  KubernetesCluster(KubernetesOptions options, PodSurvey survey, const ClusterParts& parts);
  ~KubernetesCluster() override;
  // Returns when all agents are ready.
  void connect();

  std::string backend() const override { return "kubernetes"; }
  const std::vector<NodeName>& nodes() const override { return names_; }
  const std::vector<std::string>& client_machines() const override { return clients_; }
  std::string cannot(Capability capability) const override;
  ClusterControls controls() override {
    return {.links = this, .diagnostics = this, .actions = this};
  }
  std::string platform_name(const NodeName& node) override {
    return locked([&] { return "pod " + node_named(node).pod().name; });
  }

  void start(const NodeName& node) override {
    locked([&] { node_named(node).start(); });
  }
  void await_started() override;
  int kill(const NodeName& node) override {
    return locked([&] { return node_named(node).kill(); });
  }
  int pause(const NodeName& node) override {
    return locked([&] { return node_named(node).pause(); });
  }
  int resume(const NodeName& node) override {
    return locked([&] { return node_named(node).resume(); });
  }
  NodeStatus status(const NodeName& node) override {
    const std::lock_guard lock(mutex_);
    if (failure_) std::rethrow_exception(failure_);
    return node_named(node).status();
  }
  void release(const NodeName&) override {}

  std::vector<OperatorAction> operator_actions() const override {
    std::vector<OperatorAction> actions;
    for (const std::string& name : options_.actions) actions.push_back({name, false});
    return actions;
  }
  int begin_action(const NodeName& node, const std::string& name, const NodeName&) override {
    return locked([&] { return actions_.begin(name, node_named(node)); });
  }
  std::optional<ActionResult> action_result(int id) override {
    return locked([&] { return actions_.result(id); });
  }
  void cancel_action(int id) override {
    locked([&] { actions_.cancel(id); });
  }

  // The thread that follows the pods uses the links too.
  void set_link(const std::string& from, const std::string& to, const LinkRule& rule) override {
    const std::lock_guard lock(mutex_);
    links_.set_link(from, to, rule);
    if (!failure_) tend_nodes();
  }
  LinkRule link(const std::string& from, const std::string& to) const override {
    return locked([&] { return links_.link(from, to); });
  }
  LinkCounters counters(const std::string& from, const std::string& to) const override {
    return locked([&] { return links_.counters(from, to); });
  }
  void heal_links() override {
    const std::lock_guard lock(mutex_);
    links_.heal_links();
    if (!failure_) tend_nodes();
  }

  Connectivity probe(std::chrono::milliseconds timeout) override;
  std::string why_unreachable(const NodeName&) override {
    return "check `node.port`, and that no NetworkPolicy blocks pods with the label "
           "app.kubernetes.io/managed-by=faultrig";
  }
  std::vector<TraceEvent> new_trace() override {
    for (LogLimit& log : logs_) log.look();
    return {};
  }
  std::vector<std::string> remarks() override;

  int open_client_socket(int) override {
    Descriptor socket;
    tunnel_->space().inside([&] { socket = open_socket_here(); });
    return socket.release();
  }
  NodeAddress address_of(const std::string& node) const override {
    const std::lock_guard lock(address_mutex_);
    return {addresses_.at(node), port_};
  }
  bool has_replaced_nodes() const override { return has_replaced_nodes_; }
  int client_space(int) const override { return tunnel_->space().descriptor(); }

 private:
  template <typename Action>
  std::invoke_result_t<Action> locked(const Action& action) const {
    const std::lock_guard lock(mutex_);
    return action();
  }
  PodNode& node_named(const NodeName& name) const;
  void follow_pods();
  void take(const PodEvent& event);
  void tend_nodes();
  PodView view_of(const PodNode& node) const;
  std::vector<std::string> commands_of(const PodNode& node) const;
  void await_running(PodNode& node, std::chrono::steady_clock::time_point deadline);

  const KubernetesOptions options_;
  const PodSurvey survey_;
  const ClusterParts parts_;
  const std::uint16_t port_;
  const std::vector<std::string> clients_{client_host};
  std::vector<NodeName> names_;
  std::vector<LogLimit> logs_;
  AgentPods agent_pods_;  // outlives everything that uses it
  std::optional<ClientTunnel> tunnel_;

  mutable std::mutex address_mutex_;  // clients must not wait for a request to an agent
  std::map<NodeName, std::string> addresses_;
  std::atomic<bool> has_replaced_nodes_ = false;

  mutable std::mutex mutex_;  // guards all of the following
  std::condition_variable tended_;
  std::vector<std::unique_ptr<PodNode>> nodes_;
  std::map<std::string, PodFacts> spare_pods_;  // by uid: pods that no node stands for
  AgentLinks links_{client_host, kubernetes_cannot(Capability::jam)};
  PodActions actions_{options_.kubectl, nodes_};
  std::exception_ptr failure_;
  bool is_ending_ = false;
  std::thread thread_;
};

KubernetesCluster::KubernetesCluster(KubernetesOptions options, PodSurvey survey,
                                     const ClusterParts& parts)
    : options_(std::move(options)),
      survey_(std::move(survey)),
      parts_(parts),
      port_(static_cast<std::uint16_t>(parts.manifest.port)),
      agent_pods_(plan_agent_pods(options_, survey_), parts.programs / "faultrig_agent",
                  parts.folder.path()) {
  links_.cuts_at_sender = true;
}

KubernetesCluster::~KubernetesCluster() {
  agent_pods_.abandon();
  locked([&] { is_ending_ = true; });
  if (thread_.joinable()) thread_.join();
  for (const auto& node : nodes_) node->begin_shutdown();
}

void KubernetesCluster::connect() {
  parts_.journal.note(
      fmt::format("the agent pods faultrig-{}-N in namespace {} of context {}, which heal all "
                  "faults themselves",
                  agent_pods_.plan().run, options_.kubectl.name_space, options_.kubectl.context));
  // If the cluster refuses agent pods, one message says so and the others are never tried.
  const PodFacts gateway = agent_pods_.pod_on_host(survey_.pods.front().host, parts_.is_cancelled);
  for (const PodFacts& pod : survey_.pods) {
    if (pod.host != gateway.host) agent_pods_.pod_on_host(pod.host, parts_.is_cancelled);
  }
  for (const PodFacts& pod : survey_.pods) {
    names_.push_back(node_name(parts_.plan, static_cast<int>(names_.size())));
    const auto log = std::filesystem::absolute(parts_.folder.node(names_.back()) / "log.txt");
    write_file(log, last_election_of(pod, options_, parts_.manifest.leader_log));
    logs_.emplace_back(log);
    addresses_[names_.back()] = pod.address;
    nodes_.push_back(std::make_unique<PodNode>(names_.back(), pod, agent_pods_, log));
    links_.add(names_.back(), nodes_.back()->links);
  }
  tunnel_.emplace(options_.kubectl, gateway);
  thread_ = std::thread([this] { follow_pods(); });
  std::unique_lock lock(mutex_);
  const auto is_attached = [](const auto& node) { return node->settled_address() != 0; };
  const bool is_up = tended_.wait_for(
      lock, max_listen_wait, [&] { return failure_ || std::ranges::all_of(nodes_, is_attached); });
  if (failure_) std::rethrow_exception(failure_);
  if (!is_up) throw EnvironmentError("cannot start the run:", "a pod is being replaced", 0);
  tend_nodes();
  for (const auto& node : nodes_) {
    const std::string where = "pod " + node->pod().name + ": ";
    if (!node->no_filter.empty()) links_.obstacles.filter = where + node->no_filter;
    if (!node->no_packet.empty()) links_.obstacles.packet = where + node->no_packet;
  }
}

PodNode& KubernetesCluster::node_named(const NodeName& name) const {
  return *nodes_.at(static_cast<std::size_t>(std::ranges::find(names_, name) - names_.begin()));
}

void KubernetesCluster::follow_pods() {
  try {
    PodWatch watch(options_.kubectl, "labelSelector=" + url_encoded(survey_.selector));
    while (true) {
      const std::vector<PodEvent> events = watch.read(tending_interval);
      const std::lock_guard lock(mutex_);
      if (is_ending_) return;
      tunnel_->check();
      for (const PodEvent& event : events) take(event);
      tend_nodes();
      actions_.advance();
      tended_.notify_all();
    }
  } catch (const std::exception&) {
    locked([&] { failure_ = std::current_exception(); });
    tended_.notify_all();
  }
}

// A StatefulSet gives a replacement the same name. Other controllers choose a new one, and may
// create it before the old pod is gone.
void KubernetesCluster::take(const PodEvent& event) {
  const auto owner = std::ranges::find_if(
      nodes_, [&](const auto& node) { return node->pod().uid == event.pod.uid; });
  if (owner != nodes_.end()) {
    (*owner)->update(event);
    if ((*owner)->pod().is_terminating || event.pod.address != address_of((*owner)->name()).ip) {
      has_replaced_nodes_ = true;
    }
  } else if (event.is_deleted || event.pod.is_terminating || !survey_.includes(event.pod)) {
    spare_pods_.erase(event.pod.uid);
  } else {
    spare_pods_[event.pod.uid] = event.pod;
  }
  for (const auto& node : nodes_) {
    const auto successor = std::ranges::find_if(spare_pods_, [&](const auto& spare) {
      const PodFacts& pod = spare.second;
      if (pod.created < node->pod().created) return false;  // the watch may begin in the past
      return pod.name == node->pod().name || (node->is_gone() && pod.owner_kind != "StatefulSet");
    });
    if (successor == spare_pods_.end()) continue;
    node->update({successor->second, false});
    has_replaced_nodes_ = true;
    spare_pods_.erase(successor);
  }
}

void KubernetesCluster::tend_nodes() {
  std::set<Ipv4> reachable;
  for (const auto& node : nodes_) {
    const bool is_new = node->settled_address() == 0;
    node->reconcile(view_of(*node), is_new ? commands_of(*node) : std::vector<std::string>{});
    if (node->settled_address() != 0) reachable.insert(node->settled_address());
  }
  tunnel_->allow(std::move(reachable));
  const std::lock_guard lock(address_mutex_);
  for (const auto& node : nodes_) {
    if (node->settled_address() != 0) addresses_[node->name()] = to_string(node->settled_address());
  }
}

PodView KubernetesCluster::view_of(const PodNode& node) const {
  const auto is_cut = [&](const NodeName& from, const NodeName& to) {
    return links_.link(from, to).block != LinkRule::Block::none;
  };
  PodView view;
  view.links.node = node.name();
  view.links.port = port_;
  view.links.clients = {{client_host, tunnel_->address()}};
  view.container_id = main_container(node.pod(), options_).id;
  bool fears_strangers = false;
  std::size_t reachable = 1;  // itself
  for (const auto& peer : nodes_) {
    if (peer.get() == &node) continue;
    view.links.peers.push_back({peer->name(), peer->settled_address()});
    // A new table needs the route to each peer. No packet has the address 0.
    if (peer->settled_address() == 0 && node.settled_address() == 0) {
      view.links.peers.back().address = ipv4_of(address_of(peer->name()).ip);
    }
    const bool cannot_send = is_cut(node.name(), peer->name());
    const bool cannot_receive = is_cut(peer->name(), node.name());
    fears_strangers = fears_strangers || (peer->is_away() && (cannot_send || cannot_receive));
    if (!cannot_send || !cannot_receive) ++reachable;
  }
  view.is_isolated = options_.isolates && reachable * 2 < nodes_.size();
  for (const std::string& address : {node.pod().address, node.pod().host_address}) {
    if (address.empty() || !(fears_strangers || view.is_isolated)) continue;
    view.trusted.push_back(ipv4_of(address));
  }
  return view;
}

// Empty unless the manifest has commands that run in the pods.
std::vector<std::string> KubernetesCluster::commands_of(const PodNode& node) const {
  if (!has_life(parts_.manifest)) return {};
  std::vector<NodePlace> places;
  for (const auto& one : nodes_) {
    places.push_back({one->name(), {one->pod().address, port_}, agent_pod_folder});
  }
  const std::vector<NodeProgram> programs =
      node_programs(parts_.plan, parts_.manifest, places, agent_pod_folder);
  return std::ranges::find(programs, node.name(), &NodeProgram::name)->command;
}

std::string KubernetesCluster::cannot(Capability capability) const {
  const bool is_of_links = needs_links(capability) && capability != Capability::jam;
  return is_of_links ? links_.cannot(capability) : kubernetes_cannot(capability);
}

// The time that kubelet takes is not the system's, so it must not count against its recovery.
void KubernetesCluster::await_started() {
  const auto deadline = std::chrono::steady_clock::now() + max_restart_wait;
  for (const auto& node : nodes_) await_running(*node, deadline);
}

void KubernetesCluster::await_running(PodNode& node,
                                      std::chrono::steady_clock::time_point deadline) {
  const auto began = std::chrono::steady_clock::now();
  bool has_explained = false;
  std::unique_lock lock(mutex_);
  while (!node.is_running() || node.is_being_deleted) {
    if (failure_) std::rethrow_exception(failure_);
    if (node.has_pending_exit() || node.is_held_down() || parts_.is_cancelled()) return;
    const auto now = std::chrono::steady_clock::now();
    const PodFacts& pod = node.pod();
    const std::string why = pod.obstacle.empty() ? "" : " (" + pod.obstacle + ")";
    if (now > deadline) {
      throw EnvironmentError(
          "gave up waiting for",
          fmt::format("pod {} after {} s{}", pod.name, max_restart_wait.count(), why), 0,
          "`kubectl describe pod` shows why Kubernetes does not start it");
    }
    if (now > began + std::chrono::seconds(10) && !std::exchange(has_explained, true)) {
      fmt::print(stderr, "waiting for Kubernetes to start pod {}{}\n", pod.name, why);
    }
    tended_.wait_for(lock, tending_interval);
  }
}

Connectivity KubernetesCluster::probe(std::chrono::milliseconds timeout) {
  const std::lock_guard lock(mutex_);
  if (failure_) std::rethrow_exception(failure_);
  AgentLinks::Places places;
  for (const auto& node : nodes_) {
    if (!node->is_running()) continue;
    places.emplace_back(node->name(), address_of(node->name()));
  }
  return links_.probe(places, places, &tunnel_->space(), timeout);
}

std::vector<std::string> KubernetesCluster::remarks() {
  const std::lock_guard lock(mutex_);
  std::vector<std::string> all;
  for (const auto& node : nodes_) std::ranges::move(node->remarks(), std::back_inserter(all));
  for (const auto& [uid, pod] : spare_pods_) {
    all.push_back(
        fmt::format("pod {} appeared during the run, and no fault affected it", pod.name));
  }
  return all;
}

PodSurvey survey_for(const KubernetesOptions& options, const RunPlan& plan, bool is_count_fixed) {
  PodSurvey survey = survey_pods(options);
  if (options.isolates && survey.pods.size() < 3) {
    throw UsageError(fmt::format("`kubernetes.isolate` needs at least 3 pods, but there are {}",
                                 survey.pods.size()),
                     "it applies to the minority of a partition, and two pods have none");
  }
  if (!is_count_fixed || std::ssize(survey.pods) == plan.nodes) return survey;
  throw place_of(plan, "run.nodes")
      .error(fmt::format("the run has {} nodes, but there are {} pods", plan.nodes,
                         survey.pods.size()),
             "leave out --nodes and the manifest's `nodes`, since a partition must know all pods");
}

}  // namespace

std::string kubernetes_cannot(Capability capability) {
  switch (capability) {
    case Capability::cut:
    case Capability::reject:
    case Capability::client_links:
    case Capability::kill:
    case Capability::pause:
    case Capability::packet:  // where the node's kernel has netem
    case Capability::operator_actions:
      return "";
    case Capability::terminate:
      return "kubelet stops and starts containers; the fault delete-pod stops a pod by SIGTERM";
    case Capability::stall:
      return needs_local_backend;
    case Capability::clock:
      return "a pod shares its clock with everything else on its Kubernetes node";
    case Capability::jam:
      return "the kernel of a Kubernetes node cannot hold packets back; `--backend local` can";
    case Capability::power:
    case Capability::disk:
    case Capability::crash_points:
    case Capability::disk_errors:
      return "the kubernetes backend does not touch volumes; `--backend local` can make disks fail";
    case Capability::members:
    case Capability::upgrade:
    case Capability::removal_at_leader:
      break;
  }
  return "the kubernetes backend does not change the workload's members or images";
}

ReadyBackend read_kubernetes(const RunPlan& plan) {
  const KubernetesOptions options = kubernetes_options(plan);
  const PodSurvey survey = survey_for(options, plan, plan.is_given(&RunPlan::nodes));
  ReadyBackend backend;
  backend.machines = static_cast<int>(survey.pods.size());
  if (options.is_dry_run) {
    backend.dry_run = [=] { print_dry_run(options, survey, plan_agent_pods(options, survey)); };
  }
  backend.make = [options](const ClusterParts& parts) -> std::unique_ptr<LiveCluster> {
    if (options.is_dry_run) throw UsageError("only `faultrig run` supports kubernetes.dry_run");
    require_kubernetes_permissions(check_kubernetes_permissions(options), options.kubectl);
    // An earlier attempt may have replaced the pods.
    auto cluster =
        std::make_unique<KubernetesCluster>(options, survey_for(options, parts.plan, true), parts);
    cluster->connect();
    return cluster;
  };
  return backend;
}

}  // namespace faultrig::live
