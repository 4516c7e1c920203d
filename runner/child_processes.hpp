// Processes that execute parts of a campaign: started, awaited and ended. The one place outside
// the live shell that starts any; what is started, the command line says.
//
// Each is a process group of its own, so that Ctrl-C reaches it through us and once; and each is
// asked to end when we die, however that happens. All calls come from one thread.
#pragma once

#include <chrono>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace faultrig {

// Cores that this process may use: in a container, or a job of a cluster, not all.
unsigned usable_cores();

class ChildProcesses {
 public:
  struct Ended {
    std::size_t number = 0;
    int exit_code = 0;  // 128 + signal where a signal ended it
  };

  ChildProcesses();
  // Kills what still runs.
  ~ChildProcesses();
  ChildProcesses(const ChildProcesses&) = delete;
  ChildProcesses& operator=(const ChildProcesses&) = delete;

  // `command[0]` is the path of the program. What it prints goes to the file `output`. Throws
  // EnvironmentError.
  void start(std::size_t number, const std::vector<std::string>& command,
             const std::filesystem::path& output);
  // The same for a copy of this process, which has all that is loaded and known here: it does
  // `body`, which returns its exit code, and nothing else. Only where this process has one thread.
  void start_copy(std::size_t number, const std::function<int()>& body,
                  const std::filesystem::path& output);
  std::size_t running() const;
  // The next that ends, or nothing after `longest`, or when a signal came.
  std::optional<Ended> wait(std::chrono::milliseconds longest);
  // The next that ends, however long that takes. One must be running.
  Ended wait();
  // SIGTERM: a run heals and says what it saw so far.
  void ask_to_end(std::size_t number);
  void ask_all_to_end();

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace faultrig
