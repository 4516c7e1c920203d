// Containers that tell a system of nodes that join or leave it: one for each change, beside that of
// the node, whose network and folder it shares (live/runner/member_order.hpp).
#pragma once

#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "live/docker/node_runner.hpp"

namespace faultrig::live {

class TellerContainers {
 public:
  // Both must outlive it.
  TellerContainers(const EngineClient& engine, LogPump& logs, bool sees_processes)
      : engine_(engine), logs_(logs), sees_processes_(sees_processes) {}

  // As MemberControl::tell_members. `agent`: an archive for its root; empty: it has what it needs.
  void tell(const NodeName& node, ContainerPlan plan, const std::filesystem::path& folder,
            const std::string& agent = "");
  std::optional<std::string> answer(const NodeName& node);
  // Ends what runs; never throws.
  void end();

 private:
  struct Teller {
    std::unique_ptr<NodeRunner> runner;
    std::filesystem::path log;
  };

  const EngineClient& engine_;
  LogPump& logs_;
  bool sees_processes_;
  int count_ = 0;  // so far
  std::map<NodeName, Teller> tellers_;
};

}  // namespace faultrig::live
