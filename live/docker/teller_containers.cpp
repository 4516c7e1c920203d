#include "live/docker/teller_containers.hpp"

#include <fmt/format.h>

#include "harness/store.hpp"
#include "live/node/member_tellers.hpp"

namespace faultrig::live {

void TellerContainers::tell(const NodeName& node, ContainerPlan plan,
                            const std::filesystem::path& folder, const std::string& agent) {
  ++count_;
  plan.name += fmt::format("-{}", count_);
  const Container container = Container::create(engine_, plan, teller_of(node));
  if (!agent.empty()) container.unpack(agent);
  Teller& teller = tellers_[node];
  teller.log = folder / teller_log;
  // The pump knows each of them by a name of its own.
  const std::string name = fmt::format("{}-{}", teller_of(node), count_);
  teller.runner = std::make_unique<NodeRunner>(name, teller.log, logs_, sees_processes_);
  teller.runner->set_container(container);
  teller.runner->start();
}

std::optional<std::string> TellerContainers::answer(const NodeName& node) {
  const Teller& teller = tellers_.at(node);
  return answer_of(teller.runner->status(), node, last_lines(teller.log, 1));
}

void TellerContainers::end() {
  for (const auto& [node, teller] : tellers_) teller.runner->end();
}

}  // namespace faultrig::live
