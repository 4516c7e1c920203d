// A pool of idle programs, ready to be reused. A program of stepped nodes forgets everything when
// it gets `init`, so a run of ten seconds' virtual time need not wait for an interpreter to start.
//
// A process ends with the thread that started it (PR_SET_PDEATHSIG), and simulations run in threads
// that come and go, so one thread of the pool's own starts them all. Any thread may call.
#pragma once

#include <condition_variable>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "live/stepped/patience.hpp"
#include "live/stepped/program_process.hpp"

namespace faultrig::live {

using ProgramCommand = std::vector<std::string>;  // the program and its arguments

class ProgramPool {
 public:
  explicit ProgramPool(ProgramProcess::Home home = ProgramProcess::Home::simulation)
      : home_(home) {}  // no thread yet
  ~ProgramPool();
  ProgramPool(const ProgramPool&) = delete;
  ProgramPool& operator=(const ProgramPool&) = delete;

  ProgramProcess::Home home() const { return home_; }
  // One that waits, or a new one. Throws EnvironmentError.
  std::unique_ptr<ProgramProcess> take(const ProgramCommand& command,
                                       const ProgramEnvironment& environment = {});
  // One that waits for `init` again.
  void give_back(const ProgramCommand& command, const ProgramEnvironment& environment,
                 std::unique_ptr<ProgramProcess> process);

  Patience& patience() { return patience_; }

 private:
  struct Order {
    ProgramCommand command;
    ProgramEnvironment environment;
    std::promise<std::unique_ptr<ProgramProcess>> made;
  };
  void start_what_is_ordered();

  ProgramProcess::Home home_;
  Patience patience_;
  std::mutex mutex_;
  std::condition_variable has_changed_;
  std::vector<Order> orders_;
  bool is_ending_ = false;
  std::map<std::pair<ProgramCommand, ProgramEnvironment>,
           std::vector<std::unique_ptr<ProgramProcess>>>
      waiting_;
  std::thread starter_;
};

}  // namespace faultrig::live
