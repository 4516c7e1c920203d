// The process behind a stepped node: a program that exchanges lines with us over its standard input
// and output, under timeouts.
//
// If the kernel allows it, the program gets its own PID namespace, so whatever it starts dies with
// it. Its standard error is drained so that it never blocks on us, and the last lines are kept for
// messages. Writing to a program that has exited raises SIGPIPE, which the calling process must
// survive.
// Cost: two system calls for a request and its response in a simulation, and three otherwise.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <map>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "harness/node/end_cause.hpp"
#include "live/stepped/timeouts.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// Measures how long a program computes or sleeps while we wait for it. Unlike elapsed time, neither
// grows when the host is busy.
class ProgramActivity {
 public:
  // Samples `program` and its descendants. `since_last` is the time since the previous sample. It
  // may read a file for every process of the host, so call it only after waiting for a while.
  void sample(pid_t program, std::chrono::milliseconds since_last);

  // Returns the CPU time of all its processes since the first sample, in steps of 10 ms.
  std::chrono::milliseconds computed() const { return computed_; }
  // Returns the time during which none of its threads was running or waiting for a CPU or a disk.
  std::chrono::milliseconds slept() const { return slept_; }

 private:
  std::map<pid_t, long long> ticks_;  // CPU time, including that of exited children
  std::chrono::milliseconds computed_{}, slept_{};
  bool has_looked_ = false;
};

// The program exited, stayed silent or printed too much. what() says which, with the end of its
// standard error.
struct ProgramFailure : NodeFailure {
  using NodeFailure::NodeFailure;
};
// The program is alive but does not respond.
struct ProgramHangs : ProgramFailure {
  ProgramHangs(Timeouts::Hang how, const std::string& what)
      : ProgramFailure(what, EndCause::too_slow), kind(how) {}
  Timeouts::Hang kind;
};

struct ProgramExit {
  std::string how;  // "it ended with exit code 1"
  EndCause cause = EndCause::unknown;
};

using ProgramEnvironment = std::map<std::string, std::string>;  // added to our own

class ProgramProcess {
 public:
  using Clock = std::chrono::steady_clock;
  // Where the program runs. A live node has a log, which receives standard error, and its processes
  // all end with it.
  enum class Home { simulation, live_node };

  // Starts `command`, whose program is a path or is looked up in PATH. The process dies with the
  // calling thread. In a simulation, the caller must have a `PeriodicInterrupts`. Throws
  // EnvironmentError if it cannot be started.
  explicit ProgramProcess(const std::vector<std::string>& command, Home home = Home::simulation,
                          const ProgramEnvironment& added = {});
  ~ProgramProcess();
  ProgramProcess(const ProgramProcess&) = delete;
  ProgramProcess& operator=(const ProgramProcess&) = delete;

  // Pins the program and its descendants to a CPU core.
  void move_to(int core);
  // Sends a request. All output until the next request is its response. `timeouts` limits how long
  // the program may compute or sleep before it responds; if neither can be measured, it gets a few
  // minutes of real time. Throws ProgramFailure.
  void send_request(std::string_view text, TimeoutLimits timeouts);
  // Returns the next line of the response, without its newline. It is valid until the next call.
  // Throws ProgramFailure.
  std::string_view read_line();
  // Returns whether output has been received but not yet read.
  bool has_more() const { return read_ < received_.size(); }
  // Waits for output. Returns false if there is none by the deadline.
  bool wait_for_output(Clock::time_point deadline) const;
  // Throws ProgramFailure if the program forks without bound: it has more processes than any
  // program needs, or, in a simulation, the nodes have exhausted their shared RLIMIT_NPROC. These
  // checks take at most 2 % of the time.
  void check_process_count();
  // Returns how the program exited. If it is still running after three seconds, kills it and
  // reports `else_what`. Throws ProgramFailure, like `check_process_count`, if it exited because it
  // ran out of processes.
  ProgramExit how_it_ended(const char* else_what);

  pid_t pid() const { return pid_; }
  bool has_had_input() const { return request_count_ > 0; }
  // Returns our end of the program's standard input, for a caller that takes over the I/O.
  int input() const { return input_.get(); }
  // Returns our end of the program's standard output, for a caller that takes over the I/O.
  int output() const { return output_.get(); }
  // Removes and returns the output that has been received but not yet read.
  std::string take_received();
  // Returns the last few thousand bytes of its standard error.
  const std::string& stderr_tail() const { return stderr_tail_; }

 private:
  // In a simulation, throws ProgramFailure if the nodes have exhausted their RLIMIT_NPROC.
  void check_process_limit();
  // Waits briefly until there is output or, with `wants_to_write`, room for input. Returns true if
  // there is something to read.
  bool await(bool wants_to_write);
  // Accounts for one more poll interval of waiting, and throws ProgramHangs if the program has
  // slept or computed for too long. It also checks the number of its processes.
  void check_timeouts();
  // Reads once from the program's output into `received_`, and returns false if nothing came.
  // Throws ProgramFailure if the output is closed.
  bool listen();
  // Reads one chunk of standard error, and keeps its tail and the start of any Go crash report.
  void drain_stderr();
  // Returns `what` followed by the last line of standard error, or by a summary of a Go crash.
  std::string with_stderr_tail(const std::string& what);
  // Throws a ProgramFailure that describes this exit, with the end of the program's standard error.
  [[noreturn]] void fail(const ProgramExit& end);

  pid_t pid_ = -1;
  Home home_;
  bool has_namespace_ = false;
  int core_ = -1;                     // the core that it is pinned to; -1 if none
  std::uint16_t threads_before_ = 0;  // the host's thread count, modulo 2^16
  // when to count processes
  Clock::time_point next_count_ = Clock::now() + std::chrono::seconds(1);
  std::uint64_t request_count_ = 0;
  // a blocking read is safe, since `PeriodicInterrupts` interrupts it and nothing else needs us
  bool may_block_ = false;
  Descriptor input_, output_, errors_;
  std::string received_;
  std::size_t read_ = 0;     // the bytes of `received_` already returned
  std::size_t scanned_ = 0;  // the bytes of `received_` known to have no newline
  std::string stderr_tail_;
  std::string go_crash_;  // the start of a Go crash report, which a long dump would push out

  // These are reset by each request.
  bool was_interrupted_ = false;
  TimeoutLimits timeouts_{};
  std::size_t printed_ = 0, printed_stderr_ = 0;  // bytes; the latter on standard error
  Clock::time_point next_sample_{};               // the next activity sample; zero until we wait
  std::chrono::milliseconds waited_{};
  ProgramActivity activity_;
};

}  // namespace faultrig::live
