#include "cli/init_kubernetes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <filesystem>

#include "cli/reference/schema_line.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/store.hpp"
#include "live/kubernetes/survey.hpp"
#include "runner/output.hpp"

namespace faultrig {
namespace {

struct ServerByPort {
  std::int64_t port;
  const char* protocol;
  const char* workloads;
  const char* lines;  // more of the manifest
};

constexpr const char* redis_cli_in_pod = "$(command -v valkey-cli || command -v redis-cli)";
constexpr std::int64_t default_sentinel_port = 26'379;
constexpr std::int64_t cluster_bus_port = 16'379;
constexpr std::int64_t patroni_port = 8008;
constexpr std::size_t max_stream_replicas = 5;

// A replica may accept root's writes and never pass them on, which would look like a loss. The
// workload is `set`, because the others depend on the isolation level.
constexpr const char* sql_manifest_lines =
    "client.primary = true  # also add client.user, client.password and client.database\n";

constexpr ServerByPort servers_by_port[] = {
    {2379, "etcd", R"("register", "set")", "roles.leader_log = 'became leader at term (\\d+)'\n"},
    {6379, "redis", R"("set", "register")", ""},
    {5432, "postgres", R"("set")", sql_manifest_lines},
    {3306, "mysql", R"("set")", sql_manifest_lines},
    {4222, "nats", R"("set")", ""},
};

const live::ContainerFacts* container_with_port(const live::PodFacts& pod, std::int64_t port) {
  for (const live::ContainerFacts& container : pod.containers) {
    if (std::ranges::count(container.ports, port) > 0) return &container;
  }
  return nullptr;
}

live::KubectlResult run_in_pod(const live::Kubectl& kubectl, const live::PodFacts& pod,
                               const live::ContainerFacts& container, const std::string& script) {
  return live::KubectlCall(
             kubectl, {"exec", "--container=" + container.name, pod.name, "--", "sh", "-c", script})
      .finish();
}

// Sentinels and redirects may name a pod, with or without the domain of its Service.
std::string hosts_line(const std::vector<live::PodFacts>& pods) {
  std::vector<std::string> entries;
  for (const live::PodFacts& pod : pods) {
    entries.push_back(fmt::format("{} = \"n{}\"", toml_value(pod.name), entries.size() + 1));
  }
  return fmt::format("client.hosts = {{ {} }}\n", fmt::join(entries, ", "));
}

bool is_redis_cluster(const live::Kubectl& kubectl, const live::PodFacts& pod,
                      const live::ContainerFacts& server) {
  if (container_with_port(pod, cluster_bus_port) != nullptr) return true;
  const std::string question = fmt::format("{} info cluster", redis_cli_in_pod);
  return run_in_pod(kubectl, pod, server, question).output.find("cluster_enabled:1") !=
         std::string::npos;
}

std::string redis_lines(const live::Kubectl& kubectl, const live::PodFacts& pod,
                        const live::ContainerFacts& server) {
  // Every shard has a primary, so the leader is the one that acknowledges the writes.
  if (is_redis_cluster(kubectl, pod, server)) return "client.cluster = true\n";
  std::string lines = fmt::format(
      "roles.leader_command = [\"sh\", \"-c\", \"{} role | grep -qx master\"]\n", redis_cli_in_pod);
  const live::ContainerFacts* sentinel = container_with_port(pod, default_sentinel_port);
  if (sentinel == nullptr) return lines;
  const std::string question = fmt::format("{} -p {} sentinel masters | sed -n '/^name$/{{n;p;q}}'",
                                           redis_cli_in_pod, default_sentinel_port);
  const std::string answer = run_in_pod(kubectl, pod, *sentinel, question).output;
  const std::string name = answer.substr(0, answer.find('\n'));
  return fmt::format("client.sentinel = {}{}\n{}", toml_value(name.empty() ? "mymaster" : name),
                     name.empty() ? "  # a guess, since Sentinel could not be asked" : "", lines);
}

std::string manifest_for_pods(const InitKubernetesFlags& flags, const live::Kubectl& kubectl,
                              const std::vector<live::PodFacts>& pods) {
  const live::PodFacts& pod = pods.front();
  const auto* const server = std::ranges::find_if(servers_by_port, [&](const ServerByPort& one) {
    return container_with_port(pod, one.port) != nullptr;
  });
  const live::ContainerFacts* container = &pod.containers.at(0);
  std::string text = fmt::format("name = {}\n", toml_value(flags.statefulset));
  if (server == std::end(servers_by_port)) {
    text += fmt::format(
        "workloads = [\"register\"]\nnode.port = {}\n"
        "# No known port is declared. Check the port, and add [client] as docs/clients.md shows.\n",
        container->ports.empty() ? 8080 : container->ports.front());
  } else {
    container = container_with_port(pod, server->port);
    text += fmt::format("workloads = [{}]\nnode.port = {}\nclient.protocol = \"{}\"\n{}",
                        server->workloads, server->port, server->protocol, server->lines);
    const std::string_view protocol = server->protocol;
    if (protocol == "redis") text += hosts_line(pods) + redis_lines(kubectl, pod, *container);
    if (protocol == "nats" && pods.size() > 1) {
      text += fmt::format("client.replicas = {}\n", std::min(pods.size(), max_stream_replicas));
    }
  }
  text += fmt::format("[kubernetes]\ncontext = {}\nnamespace = {}\nstatefulset = {}\n",
                      toml_value(flags.context), toml_value(flags.name_space),
                      toml_value(flags.statefulset));
  if (pods.size() >= 3 && container_with_port(pod, 5432) != nullptr &&
      container_with_port(pod, patroni_port) != nullptr) {
    text += "isolate = true  # Patroni fails over only if the primary loses the API server too\n";
  }
  if (container != &pod.containers.front()) {
    text += fmt::format("container = {}\n", toml_value(container->name));
  }
  if (!flags.image.empty()) return text + fmt::format("image = {}\n", toml_value(flags.image));
  const char* const needs = "command -v sleep && command -v head && command -v chmod";
  if (run_in_pod(kubectl, pod, *container, needs).has_succeeded) return text;
  return text + "image = \"busybox\"  # for the agent pods, which need a shell\n";
}

}  // namespace

ExitCode init_kubernetes(const InitKubernetesFlags& flags) {
  const std::filesystem::path file = std::filesystem::path(flags.folder) / "target.toml";
  if (std::filesystem::exists(file)) {
    throw UsageError(fmt::format("{} exists already", file.string()),
                     "remove it, or name another folder");
  }
  RunPlan plan;
  Options& table = plan.backend_options.try_emplace("kubernetes").first->second;
  table.set("context", flags.context);
  table.set("namespace", flags.name_space);
  table.set("statefulset", flags.statefulset);
  const live::KubernetesOptions options = live::kubernetes_options(plan);
  const live::PodSurvey survey = live::list_pods(options);
  const std::string text = manifest_for_pods(flags, options.kubectl, survey.pods);
  std::error_code ignored;  // writing the file reports it
  std::filesystem::create_directories(flags.folder, ignored);
  write_file(file, schema_line("manifest") + text);
  write_schemas(flags.folder);
  fmt::print("Wrote {} for {} pods:\n\n{}\nNext:\n", file.string(), survey.pods.size(), text);
  if (!survey.allows_faults) fmt::print("  {}\n", live::opt_in_command(options));
  fmt::print("  faultrig run {0} --dry-run\n  faultrig run {0}\n", shell_word(file.string()));
  return ExitCode::valid;
}

}  // namespace faultrig
