// The capabilities of each backend, for every layer that depends on them.
//
// Code asks for a trait and never compares the name of a backend, so a new backend is a new row
// here. tests/house/source_rules_test.cpp enforces this.
#pragma once

#include <string_view>

namespace faultrig {

struct BackendTraits {
  std::string_view name;  // the value of `--backend`, and its table's name in a plan
  // Nodes are objects in virtual time. Runs cost milliseconds, and the nodes can be inspected.
  bool is_simulated = false;
  // A seed decides the whole run, however busy the host is. Such a run can be replayed, shrunk and
  // branched.
  bool is_deterministic = false;
  // The whole run, faultrig included, happens in a VM with one emulated processor.
  bool runs_in_vm = false;
  bool runs_in_namespaces = false;  // nodes are local programs, which can be copied into a VM
  bool runs_in_containers = false;
  bool uses_remote_hosts = false;   // these hosts serve one run at a time
  bool runs_on_kubernetes = false;  // nodes are pods that are running already
};

inline constexpr BackendTraits all_backend_traits[] = {
    {.name = "sim", .is_simulated = true, .is_deterministic = true},
    {.name = "local", .runs_in_namespaces = true},
    {.name = "docker", .runs_in_containers = true},
    {.name = "ssh", .uses_remote_hosts = true},
    {.name = "kubernetes", .uses_remote_hosts = true, .runs_on_kubernetes = true},
    {.name = "machine", .is_deterministic = true, .runs_in_vm = true},
};

// Returns the traits of the named backend, all of which are false for an unknown name.
constexpr BackendTraits traits_of(std::string_view backend) {
  for (const BackendTraits& traits : all_backend_traits) {
    if (traits.name == backend) return traits;
  }
  return {};
}

}  // namespace faultrig
