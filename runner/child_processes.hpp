// Starts, awaits and stops the child processes that execute parts of a campaign. No other code
// outside live/ starts processes.
//
// Each child has its own process group, so that Ctrl-C reaches it only once, through us. Each is
// signalled to exit when this process dies for any reason. All calls must come from one thread.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace faultrig {

// Returns how many cores this process may use. In a container or a batch job, that may not be all.
unsigned usable_cores();

class ChildProcesses {
 public:
  struct Ended {
    std::size_t number = 0;  // as passed to `start`
    int exit_code = 0;       // 128 plus the signal's number if a signal killed it
  };

  ChildProcesses();
  // Kills the children that are still running.
  ~ChildProcesses();
  ChildProcesses(const ChildProcesses&) = delete;
  ChildProcesses& operator=(const ChildProcesses&) = delete;

  // Starts a child, which `number` identifies from then on. `command[0]` is the path of the
  // program, and its output goes to the file `output`. Throws EnvironmentError.
  void start(std::size_t number, const std::vector<std::string>& command,
             const std::filesystem::path& output);
  // Like `start`, but forks this process. The child runs `body` and exits with its result. This
  // process must have only one thread.
  void start_forked(std::size_t number, const std::function<int()>& body,
                    const std::filesystem::path& output);
  std::size_t running() const;  // includes exited children that `wait` has not returned yet
  // Waits for the next child to exit. Returns nothing after `longest`, or if a signal arrives.
  std::optional<Ended> wait(std::chrono::milliseconds longest);
  // Waits for the next child to exit, without a timeout. At least one must be running.
  Ended wait();
  // Sends SIGTERM, on which a run heals its faults and reports what it has seen so far.
  void terminate(std::size_t number);
  void terminate_all();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace faultrig
