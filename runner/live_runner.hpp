// The runner of real processes: in namespaces of this host, in containers or on remote hosts.
//
// Such runs are not deterministic, so each one is stored. A runner makes one at a time.
#pragma once

#include <memory>
#include <optional>

#include "harness/run/run_observer.hpp"
#include "runner/runner.hpp"

namespace faultrig {
namespace live {
class ClientNetwork;
struct ClientRun;
}  // namespace live

std::unique_ptr<Runner> make_live_runner(Experiment experiment, OutputOptions output);

// Gives a caller access to a live run while it is in progress.
struct LiveTap {
  RunObserver* observer = nullptr;                // may be null
  std::shared_ptr<live::ClientRun> clients = {};  // the state that the clients share; must be set
  // If not null, is pointed at the clients' network, which lives until the observer has finished.
  live::ClientNetwork** network = nullptr;
};
// Makes one run that is stored but neither checked nor reported, and passes its record to
// `conclude`. All of this may happen in a child process.
ExitCode run_unchecked(const Experiment& experiment, OutputOptions output, const LiveTap& tap,
                       const std::function<ExitCode(const RunRecord&)>& conclude);

// If this process runs inside faultrig's VM, makes the one live run that the VM was started for,
// and returns its exit code. Attempts and expectations are left to the process outside. Returns
// nothing in any other process.
std::optional<ExitCode> run_inside_vm(const Experiment& experiment, const OutputOptions& output);

}  // namespace faultrig
