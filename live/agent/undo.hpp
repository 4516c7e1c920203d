// What an agent changes on its host beside processes, and how it is undone by whoever is left.
//
// Undoing needs no memory of what was done. The names of table and folder and the shared clock page
// say all of it, and undoing twice does no harm.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "live/agent/host_clock.hpp"

namespace faultrig::live {

// A file in the folder: an agent has taken it over, and will remove it.
inline constexpr const char* agent_mark = "agent.pid";

struct AgentPlace {
  std::filesystem::path folder;  // the run's own; removed at the end
  std::string table;             // the run's own in nftables
  bool keep_folder = false;
  bool disposable = false;              // the host may be spoilt: its clock may be set
  std::vector<std::string> units = {};  // that are the node (host_units.hpp); none: we start it
};

// Puts the clock right, drops the table and the queues, heals the units, removes the folder. Never
// throws.
void undo_everything(const AgentPlace& place, ClockState& clock);

// Runs `serve` in a child and waits for it and for everything it leaves behind; then undoes
// everything, so that an agent that was killed leaves nothing. Returns what `serve` returned. Call
// before any thread exists.
int run_watched(const AgentPlace& place, int (*serve)(const AgentPlace&, ClockState&));

// The last line of defence, for units: they outlive an agent and a watcher that are both killed.
// Waits until those two have ended, however, and undoes everything.
void guard(const AgentPlace& place);

}  // namespace faultrig::live
