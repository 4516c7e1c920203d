// The table [kubernetes] of a manifest or a plan. The plan's keys override the manifest's.
//
//   context = "staging"   namespace = "db"     required; kubectl's defaults are never used
//   statefulset = "etcd", or selector = "app=etcd"
//   image = "busybox"     for the agent pods; by default that of the pods' container
//   container = "etcd"    where the manifest's commands run; by default the first
//   ready_timeout_s = 20  how long to wait for pods that are not ready before the run
//   actions = [...]       those that the fault `operator` chooses from
//   isolate = false       a pod that is cut off from most others also loses the API server
//   dry_run = false
#pragma once

#include <chrono>
#include <string>
#include <vector>

#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/kubernetes/kubectl.hpp"

namespace faultrig::live {

struct KubernetesOptions {
  Kubectl kubectl;
  std::string statefulset, selector;  // exactly one is given
  std::string image, container;
  std::chrono::seconds ready_timeout{};
  std::vector<std::string> actions;
  bool isolates = false;
  bool is_dry_run = false;
  bool may_evict = false;  // the plan has faults that may evict a pod
};

// Throws UsageError for a mistake in the plan's table [kubernetes]. Required keys may be missing.
void check_kubernetes_options(const RunPlan& plan);
// Reads the plan's table [kubernetes]. Throws UsageError for a wrong or missing setting.
KubernetesOptions kubernetes_options(const RunPlan& plan);

// Copies the manifest's table into the plan, selects the backend, and turns the faults delete-pod,
// evict-pod and rolling-restart into `operator` with these actions. Refuses a manifest and a
// backend that do not go together, with a UsageError.
void apply_kubernetes_manifest(TargetManifest& manifest, RunPlan& plan);

}  // namespace faultrig::live
