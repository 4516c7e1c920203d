// Runs the containers that announce a node's joining or leaving to the system
// (live/node/member_order.hpp). Each change gets a new container, which shares the node's network
// and folder.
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
  // `engine` and `logs` must outlive this.
  TellerContainers(const EngineClient& engine, LogPump& logs, bool sees_processes)
      : engine_(engine), logs_(logs), sees_processes_(sees_processes) {}

  // Starts a container that asks the tested system to add or remove the node; `answer` has the
  // result. `agent` is a tar archive to extract into its root first, and may be empty.
  void tell(const NodeName& node, ContainerPlan plan, const std::filesystem::path& folder,
            const std::string& agent = "");
  // Returns the last line of the node's latest container once that has succeeded, or nothing while
  // it runs. Throws EnvironmentError if it has failed.
  std::optional<std::string> answer(const NodeName& node);
  // Kills the containers that are still running. Never throws.
  void end();

 private:
  struct Teller {
    std::unique_ptr<NodeRunner> runner;
    std::filesystem::path log;
  };

  const EngineClient& engine_;
  LogPump& logs_;
  bool sees_processes_;
  int count_ = 0;  // the number of containers started so far
  std::map<NodeName, Teller> tellers_;
};

}  // namespace faultrig::live
