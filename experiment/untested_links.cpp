#include "experiment/untested_links.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/plan/compose_name.hpp"
#include "harness/plan/manifest_services.hpp"

namespace faultrig {

UntestedLinks::UntestedLinks(const TargetManifest& manifest, const RunPlan& plan)
    : manifest_(manifest),
      is_active_(names_compose_file(plan.target) &&
                 std::ranges::any_of(plan.faults, [](const std::string& word) {
                   return word.starts_with("link");
                 })) {}

RunHooks UntestedLinks::attach(RunParts& parts) {
  cluster_ = &parts.cluster;
  return {.on_progress = is_active_};
}

void UntestedLinks::on_progress(const RunProgress& progress) {
  const bool is_main = progress.phase == RunPhase::main;
  if (std::exchange(is_counting_, is_main) != is_main) count(is_main ? -1 : 1);
}

void UntestedLinks::count(int sign) {
  for (const NodeName& from : cluster_->nodes()) {
    for (const NodeName& to : cluster_->nodes()) {
      const Service* const sender = service_of_node(manifest_, from);
      const Service* const receiver = service_of_node(manifest_, to);
      if (sender == nullptr || receiver == nullptr || sender->name >= receiver->name) continue;
      // Two databases replicate, which is not a call.
      if (!sender->may_call_any && !receiver->may_call_any) continue;
      packets_[{sender->name, receiver->name}] +=
          sign * static_cast<std::int64_t>(cluster_->controls().links->counters(from, to).entered);
    }
  }
}

void UntestedLinks::note_in(RunRecord& record) {
  constexpr std::int64_t min_packets = 20;
  const std::vector<std::string> links = service_links(manifest_);
  const auto is_aimed_at = [&](const std::string& from, const std::string& to) {
    return std::ranges::count(links, fmt::format("{} -> {}", from, to)) > 0;
  };
  for (const auto& [pair, packets] : packets_) {
    const auto& [one, other] = pair;
    if (packets < min_packets || is_aimed_at(one, other) || is_aimed_at(other, one)) continue;
    record.warnings.push_back(
        fmt::format("{} and {} exchanged packets, but no link fault was aimed between them; add "
                    "`depends_on` to the one that calls the other",
                    one, other));
  }
}

}  // namespace faultrig
