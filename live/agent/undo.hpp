// Cleans up what an agent has changed on its host, other than processes, even if the agent is
// killed.
//
// Cleanup needs no record of the changes: the names of the table and the folder, and the shared
// clock page, are enough. It is idempotent.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "live/agent/host_clock.hpp"

namespace faultrig::live {

// A file in the run's folder, which shows that an agent owns the folder and will remove it.
inline constexpr const char* agent_mark = "agent.pid";

// The resources that a run uses on one host.
struct AgentPlace {
  std::filesystem::path folder;  // the run's folder, which is removed at the end
  std::string table;             // the name of the run's nftables table
  bool keep_folder = false;
  bool disposable = false;  // faults may harm the host, as by setting its clock
  // The systemd units that make up the node (host_units.hpp); empty if we start the node ourselves.
  std::vector<std::string> units = {};
};

// Restores the clock, deletes the table and the packet queues, heals the units and removes the
// folder. Never throws.
void undo_everything(const AgentPlace& place, ClockState& clock);

// Runs `serve` in a child and waits for it and for everything it leaves behind; then undoes
// everything, so that an agent that was killed leaves nothing. Returns what `serve` returned. Call
// before any thread exists.
int run_watched(const AgentPlace& place, int (*serve)(const AgentPlace&, ClockState&));

// Waits until the agent and its watcher have both exited, and then undoes everything. This is the
// last line of defence for systemd units, which survive when both are killed.
void guard(const AgentPlace& place);

}  // namespace faultrig::live
