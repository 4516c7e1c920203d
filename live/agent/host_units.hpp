// A node that consists of systemd services, which were running before the run and keep running
// after it.
//
// Faults are injected with systemctl and verified by looking at the processes in the units'
// cgroups. A kill is SIGKILL followed by a stop, so that `Restart=` does not end the fault. Unit
// files are never read or changed. A marker file in the run's folder records that the units were
// running, so that cleanup resumes and starts them (undo.hpp).
// Cost: two systemctl calls a second; a fault reads /proc.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "harness/cluster.hpp"
#include "live/agent/undo.hpp"
#include "live/spawn/process_list.hpp"

namespace faultrig::live {

// All members throw EnvironmentError with systemctl's output.
class HostUnits {
 public:
  // Throws unless all of `place.units` are running and stopping them would stop no other unit.
  explicit HostUnits(AgentPlace place);

  // Writes the marker file and has systemd run a guard process, so that the units are healed even
  // if both the agent and its watcher are killed.
  void take_over();

  // Asks systemd to start the units, without waiting for them. Does nothing if all are running.
  void start();
  // Sends SIGKILL to the units and stops them, so that systemd does not restart them. Waits for
  // their processes to exit, and returns how many did.
  int kill();
  // Sends SIGSTOP to the units' processes, and returns how many stopped.
  int pause();
  // Sends SIGCONT to the units' processes, and returns how many resumed.
  int resume();
  // Returns the state that we last put the node in, or `exited` if a unit has ended by itself.
  NodeStatus status();
  // Returns a note for the report about each unit that restarted without a fault.
  std::vector<std::string> remarks(const std::string& node) const;

 private:
  struct Unit {
    std::string name;
    std::string group = {};         // its control group, as last known
    std::string how_it_ended = {};  // empty if it is running or starting
    std::int64_t restarts = -1;     // systemd's last restart count; -1 before the first query
    std::int64_t own_restarts = 0;  // restarts that no fault caused
  };

  void refresh_units();  // refreshes `units_` from systemd
  // Counts the units' processes, and stores their PIDs in `numbers` if it is given.
  ProcessCounts processes(std::vector<std::string>* numbers = nullptr) const;
  // Sends SIGSTOP, or else SIGCONT. Returns the number of processes on which it took effect.
  int signal_all(bool stops);

  AgentPlace place_;
  std::vector<Unit> units_;
  NodeState requested_state_ = NodeState::running;  // the state that we last put the node in
  std::chrono::steady_clock::time_point next_refresh_;
};

// Resumes and starts the units if an agent has taken them over. A second call does nothing. Never
// throws.
void heal_units(const AgentPlace& place);

}  // namespace faultrig::live
