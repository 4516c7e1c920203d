// Keeps stepped programs for reuse, and on the same CPU core as the thread that drives them.
#pragma once

#include <sys/types.h>

#include <condition_variable>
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

// A pool of idle programs, ready to be reused. A program of stepped nodes forgets everything when
// it gets `init`, so a run of ten seconds' virtual time need not wait for an interpreter to start.
//
// A process ends with the thread that started it (PR_SET_PDEATHSIG), and simulations run in threads
// that come and go, so one thread of the pool's own starts them all. Any thread may call.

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

  Timeouts& timeouts() { return timeouts_; }

 private:
  struct Order {
    ProgramCommand command;
    ProgramEnvironment environment;
    std::promise<std::unique_ptr<ProgramProcess>> made;
  };
  void start_what_is_ordered();

  ProgramProcess::Home home_;
  Timeouts timeouts_;
  std::mutex mutex_;
  std::condition_variable has_changed_;
  std::vector<Order> orders_;
  bool is_ending_ = false;
  std::map<std::pair<ProgramCommand, ProgramEnvironment>,
           std::vector<std::unique_ptr<ProgramProcess>>>
      waiting_;
  std::thread starter_;
};

// Keeps a thread and the programs that it asks on one core of the processor. They take turns, so
// another core would gain nothing, and to wake somebody there costs more than a step of a node
// does, in a virtual machine several times as much.
//
// A thread that waits for its core longer than it works there shares it with others, and the kernel
// does not part threads that are bound. It then goes to a core that it picks at random, and its
// programs follow: soon those who compute are spread over the machine.

// Belongs to the thread that made it. Without any, a thread is free.
class SharedCore {
 public:
  SharedCore();
  ~SharedCore();
  SharedCore(const SharedCore&) = delete;
  SharedCore& operator=(const SharedCore&) = delete;

  // Where the calling thread is, and its programs are to be. Before every question.
  int now();
};

// With all that it started. Costs some milliseconds.
void move_to_core(pid_t program, int core);
// Frees the calling thread, which may have been begun by one that is bound.
void leave_shared_core();

}  // namespace faultrig::live
