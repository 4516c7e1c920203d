// A pool of idle stepped programs. Such a program resets its state when it gets `init`, so it can
// be reused, and a run of ten virtual seconds need not wait for an interpreter to start. One that
// keeps state in global variables does not, so reuse can be turned off.
//
// A process dies with the thread that started it (PR_SET_PDEATHSIG), and simulations run in
// short-lived threads, so the pool starts all processes from a thread of its own. Thread-safe.
#pragma once

#include <atomic>
#include <condition_variable>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "live/stepped/program_process.hpp"
#include "live/stepped/timeouts.hpp"

namespace faultrig::live {

using ProgramCommand = std::vector<std::string>;  // the program and its arguments

// While one exists, every node that its thread starts gets an unused process.
class NewProcessScope {
 public:
  NewProcessScope();
  ~NewProcessScope();
  NewProcessScope(const NewProcessScope&) = delete;
  NewProcessScope& operator=(const NewProcessScope&) = delete;
};

class ProgramPool {
 public:
  explicit ProgramPool(ProgramProcess::Home home = ProgramProcess::Home::simulation)
      : home_(home) {}  // no thread yet
  ~ProgramPool();
  ProgramPool(const ProgramPool&) = delete;
  ProgramPool& operator=(const ProgramPool&) = delete;

  ProgramProcess::Home home() const { return home_; }
  // Returns an idle process with this command and environment, or starts a new one. Throws
  // EnvironmentError.
  std::unique_ptr<ProgramProcess> acquire(const ProgramCommand& command,
                                          const ProgramEnvironment& environment = {});
  // Puts a process back into the pool. It must be ready for another `init`.
  void release(const ProgramCommand& command, const ProgramEnvironment& environment,
               std::unique_ptr<ProgramProcess> process);

  // Gives every later node an unused process.
  void stop_reuse() { reuses_ = false; }
  bool reuses() const { return reuses_; }
  // Calls `check` unless that has been done for this pool. Other callers wait until it returns.
  void check_reuse_once(const std::function<void()>& check);

  Timeouts& timeouts() { return timeouts_; }

 private:
  struct StartJob {
    ProgramCommand command;
    ProgramEnvironment environment;
    std::promise<std::unique_ptr<ProgramProcess>> made;
  };
  // Starts the processes that `acquire` asks for, until the pool is destroyed. It is the body of
  // the pool's thread.
  void run_start_jobs();

  ProgramProcess::Home home_;
  Timeouts timeouts_;
  std::atomic<bool> reuses_ = true;
  std::mutex check_mutex_;  // is taken before mutex_
  bool is_reuse_checked_ = false;
  std::mutex mutex_;
  std::condition_variable has_changed_;
  std::vector<StartJob> start_jobs_;
  bool is_ending_ = false;
  std::map<std::pair<ProgramCommand, ProgramEnvironment>,
           std::vector<std::unique_ptr<ProgramProcess>>>
      idle_;
  std::thread starter_;
};

}  // namespace faultrig::live
