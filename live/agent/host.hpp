// What an agent does for each request; agent.hpp has the loop around it.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "live/agent/host_units.hpp"
#include "live/agent/link_host.hpp"
#include "live/agent/protocol.hpp"
#include "live/agent/requests.hpp"
#include "live/agent/undo.hpp"
#include "live/clock/node_clock.hpp"
#include "live/spawn/server.hpp"

namespace faultrig::live {

class AgentHost {
 public:
  // Call while the process has one thread.
  AgentHost(const AgentPlace& place, ClockState& clock);
  // Never throws for what the request says or the machine refuses: that is an answer.
  AgentMessage handle(const AgentMessage& request);
  // Ends the node, undoes every fault, removes the folder.
  void undo();

 private:
  AgentMessage answer(const AgentMessage& request);
  HelloAnswer hello();
  SetUpAnswer set_up(const SetUpRequest& request);
  std::string set_up_clock(const std::vector<std::string>& other_boots, bool is_to_lie);
  void start(const StartRequest& request);
  void tell(const StartRequest& request);
  AgentMessage told();
  std::vector<std::string> remarks() const;
  NewsAnswer news(const NewsRequest& request);
  void make_durable();
  [[noreturn]] void power_off();
  void set_clock(const ClockSetting& setting);
  std::chrono::nanoseconds clock_offset();

  AgentPlace place_;
  ClockState& clock_state_;
  HostClock kernel_clock_;
  bool sets_kernel_clock_ = false;  // for jumps and drifts; else the node's clock shows them
  NodeClocks node_clocks_;          // of our one node, where it has one
  std::string no_node_clock_;       // why it can have none
  std::string no_power_off_ = "nobody has said who else runs on its kernel";
  std::unique_ptr<SpawnServer> server_;
  // Where they are the node, what `server_` runs only watches it, and no fault strikes that.
  std::optional<HostUnits> units_;
  LinkHost links_;
  std::string node_ = "node";
  std::filesystem::path told_in_;  // the log of what tells the system of its members
};

}  // namespace faultrig::live
