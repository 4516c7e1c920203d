#include "live/kubernetes/kubernetes_options.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/backend_traits.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/plan/keys/declared_options.hpp"
#include "harness/plan/manifest_sections.hpp"
#include "harness/plan/toml_reader.hpp"
#include "harness/store.hpp"
#include "live/backend_keys.hpp"
#include "live/kubernetes/pod_actions.hpp"

namespace faultrig::live {
namespace {

constexpr const char* kubernetes_table = "kubernetes";
constexpr const char* how_to_init =
    "`faultrig init kubernetes --context NAME --namespace NAME --statefulset NAME` writes a "
    "manifest for a running cluster";

std::vector<std::string> all_pod_actions() {
  return declared::kubernetes_backend().at("actions").parts.front().choices;
}

// The name of an object ends up in command lines and API paths.
std::string object_name(const Options& table, const char* key) {
  std::string name = table.text(key, "");
  if (!name.starts_with('-') &&
      name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") == std::string::npos) {
    return name;
  }
  throw table.error(key, fmt::format("`{}` is not a valid name for a {}", name, key),
                    "use lowercase letters, digits, - and .");
}

KubernetesOptions read_table(const Options& given) {
  const DeclaredOptions table(given, declared::kubernetes_backend());
  KubernetesOptions options;
  options.kubectl = {table.text("context", ""), object_name(table, "namespace")};
  options.statefulset = object_name(table, "statefulset");
  options.selector = table.text("selector", "");
  options.image = table.text("image", "");
  options.container = object_name(table, "container");
  options.ready_timeout = std::chrono::seconds(table.integer("ready_timeout_s"));
  options.isolates = table.boolean("isolate");
  options.is_dry_run = table.boolean("dry_run");
  const std::vector<std::string> known = all_pod_actions();
  options.actions = table.texts("actions", known);
  for (const std::string& action : options.actions) {
    if (std::ranges::count(known, action) > 0) continue;
    throw table.error("actions", fmt::format("unknown action `{}`", action),
                      did_you_mean(action, known));
  }
  return options;
}

void turn_faults_into_actions(RunPlan& plan, Options& table) {
  const std::vector<std::string> known = all_pod_actions();
  Value::List named;
  std::erase_if(plan.faults, [&](const std::string& word) {
    if (std::ranges::count(known, word) == 0) return false;
    named.emplace_back(word);
    return true;
  });
  if (named.empty()) return;
  table.set("actions", Value(std::move(named)));
  if (std::ranges::count(plan.faults, "operator") == 0) plan.faults.emplace_back("operator");
}

}  // namespace

void check_kubernetes_options(const RunPlan& plan) {
  read_table(backend_options(plan, kubernetes_table));
}

KubernetesOptions kubernetes_options(const RunPlan& plan) {
  const Options table = backend_options(plan, kubernetes_table);
  KubernetesOptions options = read_table(table);
  for (const char* key : {"context", "namespace"}) {
    if (!table.text(key, "").empty()) continue;
    throw table.error(
        key, fmt::format("`kubernetes.{}` is missing", key),
        fmt::format("name it in the manifest or with --{0}; faultrig never uses the current {0}",
                    key));
  }
  if (options.statefulset.empty() == options.selector.empty()) {
    throw table.error("selector", "[kubernetes] needs either `statefulset` or `selector`",
                      "for example, statefulset = \"etcd\" or selector = \"app=etcd\"");
  }
  options.may_evict = may_need(Capability::operator_actions, fault_words(plan)) &&
                      std::ranges::count(options.actions, evict_pod_action) > 0;
  return options;
}

void apply_kubernetes_manifest(TargetManifest& manifest, RunPlan& plan) {
  const bool is_backend = traits_of(plan.backend).runs_on_kubernetes;
  const Options of_plan = backend_options(plan, kubernetes_table);
  if (!describes_pods(manifest)) {
    if (!is_backend && !of_plan.boolean("dry_run", false)) return;
    throw UsageError(fmt::format("{} needs a manifest with a [kubernetes] table",
                                 is_backend ? "the backend `kubernetes`" : "--dry-run"),
                     how_to_init);
  }
  if (!is_backend && plan.is_given(&RunPlan::backend)) {
    throw place_of(plan, "run.backend")
        .error(fmt::format("target `{}` runs on Kubernetes, not on the backend `{}`", manifest.name,
                           plan.backend),
               "leave out --backend");
  }
  plan.backend = kubernetes_table;
  Options table =
      read_toml(read_file(manifest.file), manifest.file).table(kubernetes_table).plain();
  table.take(of_plan);
  turn_faults_into_actions(plan, table);
  for (const std::string& name : read_table(table).actions) {
    manifest.actions.push_back({name, false, {}});
  }
  plan.backend_options.insert_or_assign(kubernetes_table, std::move(table));
}

}  // namespace faultrig::live
