// The request handlers of a host's agent. The loop that calls them is in agent.hpp.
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
  // Executes a request. An invalid request or a system error gives a `refused` response, not an
  // exception.
  AgentMessage handle(const AgentMessage& request);
  // Kills the node, undoes every fault and removes the run's folder.
  void undo();

 private:
  // Executes a request and returns its response. Unlike `handle`, it throws on errors.
  AgentMessage answer(const AgentMessage& request);
  // Describes this host, and tests which faults it supports.
  HelloAnswer hello();
  // Prepares this host for the run: the node's hosts file, clock faults, the packet filter and any
  // systemd units. The result says which faults are unsupported, and why.
  SetUpAnswer set_up(const SetUpRequest& request);
  // Prepares clock faults, if `is_to_lie` asks for them. Returns why they are unsupported, or an
  // empty string.
  std::string set_up_clock(const std::vector<std::string>& other_boots, bool is_to_lie);
  // Starts the node's program and any systemd units, and creates its data folder if it is missing.
  void start(const StartRequest& request);
  // Starts the program that asks the tested system to add or remove this node, without waiting.
  void tell(const StartRequest& request);
  // Returns the state of the program that requests a membership change, how it ended, and its last
  // line of output. It does not wait for the program.
  AgentMessage told();
  // Returns notes for the report about the node's clock or its systemd units.
  std::vector<std::string> remarks() const;
  // Returns the node's status and the new parts of the requested files.
  NewsAnswer news(const NewsRequest& request);
  void make_durable();  // syncs the file system of the run's folder
  // Reboots the host without syncing its disks. Throws EnvironmentError if that is not allowed.
  [[noreturn]] void power_off();
  // Applies a clock fault to the node's own clock. If the kernel's clock is in use for faults, the
  // offset and any drift that it supports are applied to the whole host instead.
  void set_clock(const ClockSetting& setting);
  // Returns the node's offset from the true time, summed over the kernel's clock and its own.
  std::chrono::nanoseconds clock_offset();

  AgentPlace place_;
  ClockState& clock_state_;
  HostClock kernel_clock_;
  // jumps and drifts change the kernel's clock, not `node_clocks_`
  bool sets_kernel_clock_ = false;
  NodeClocks node_clocks_;     // holds our node's clock, if it has one
  std::string no_node_clock_;  // why the node cannot have its own clock; empty if it can
  std::string no_power_off_ = "nobody has said who else runs on its kernel";
  std::unique_ptr<SpawnServer> server_;
  // Set if the node consists of systemd units. `server_` then runs only a monitor, which faults do
  // not affect.
  std::optional<HostUnits> units_;
  LinkHost links_;
  std::string node_ = "node";
  std::filesystem::path told_in_;  // the log of the program for a membership change
};

}  // namespace faultrig::live
