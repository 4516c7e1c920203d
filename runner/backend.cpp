#include "runner/backend.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/errors.hpp"
#include "harness/plan/spellings.hpp"
#include "harness/sim/settings.hpp"
#include "harness/sim/sim_cluster.hpp"
#include "live/backends.hpp"

namespace faultrig {
std::string backend_cannot(const std::string& backend, Capability capability) {
  const live::Backend* live = live::find_backend(backend);
  return live == nullptr ? sim::sim_cannot(capability) : live->cannot(capability);
}

std::string summary_of_backend(const std::string& backend) {
  const live::Backend* live = live::find_backend(backend);
  return live == nullptr ? "a simulation in virtual time; the same seed reproduces the run"
                         : live->summary;
}

void refuse_unknown_backend(const std::string& backend, const SourcePlace& place) {
  const std::vector<std::string>& known = backend_names();
  if (std::find(known.begin(), known.end(), backend) != known.end()) return;
  throw place.error(fmt::format("unknown backend `{}`", backend),
                    did_you_mean(backend, shown_backend_names()));
}

void check_backend_options(const RunPlan& plan) {
  if (plan.backend_options.contains("sim")) sim::read_world(plan);
  for (const live::Backend& backend : live::backends()) {
    if (plan.backend_options.contains(backend.name)) backend.check_options(plan);
  }
}

std::string obstacle(const FaultDescription& fault, const std::string& backend) {
  for (const Capability need : fault.needs) {
    std::string why = backend_cannot(backend, need);
    if (!why.empty()) return why;
  }
  return "";
}

std::string partial_obstacle(const FaultDescription& fault, const std::string& backend) {
  const live::Backend* live = live::find_backend(backend);
  if (live == nullptr || live->sometimes_cannot == nullptr) return "";
  for (const Capability need : fault.needs) {
    std::string why = live->sometimes_cannot(need);
    if (!why.empty()) return why;
  }
  return "";
}

Options& own_backend_options(RunPlan& plan) {
  return plan.backend_options.try_emplace(plan.backend, plan.file, plan.backend).first->second;
}

}  // namespace faultrig
