// A program that is spoken to over its standard input and output, line by line, and waited for as
// long as it has time: the process below a stepped node.
//
// Where the kernel allows it, it lives in a PID namespace of its own: whatever it starts ends with
// it. What it prints on standard error is read along, so that it never waits for us, and its last
// lines are kept for messages.
// Writing to one that has ended raises SIGPIPE, which the caller's process must outlive.
// Cost in a simulation: two system calls for a question and its answer, else three.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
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

// What a program does while somebody waits for it: whether it computes, and how much, or sleeps.
// A busy machine makes every program slow, but it makes none compute more, and none sleep.

class ProgramActivity {
 public:
  // Looks at the process `program` and all below it. `since_last` is the time since the last look.
  // Reads a file for every process of the machine, so whoever looks has waited for a while already.
  void look(pid_t program, std::chrono::milliseconds since_last);

  // Since the first look, in steps of 10 ms; all its processes together.
  std::chrono::milliseconds computed() const { return computed_; }
  // For how long none of its threads used a processor, or waited for one or for a disk.
  std::chrono::milliseconds slept() const { return slept_; }

 private:
  std::map<pid_t, long long> ticks_;  // with those of children that have ended
  std::chrono::milliseconds computed_{}, slept_{};
  bool has_looked_ = false;
};

// It ended, or says nothing, or too much; what() says which, with its last words.
struct ProgramFailure : NodeFailure {
  using NodeFailure::NodeFailure;
};
// It runs, but gives no answer.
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
  // A live node has a log, where standard error goes, and ends with all its processes.
  enum class Home { simulation, live_node };

  // `command`: the program, by path or to be found in PATH, and its arguments. Its parent is the
  // calling thread, with which it ends. In a simulation the caller has WakeUps. Throws
  // EnvironmentError when it cannot be started.
  explicit ProgramProcess(const std::vector<std::string>& command, Home home = Home::simulation,
                          const ProgramEnvironment& added = {});
  ~ProgramProcess();
  ProgramProcess(const ProgramProcess&) = delete;
  ProgramProcess& operator=(const ProgramProcess&) = delete;

  // Goes to this core of the processor, with all that it started.
  void move_to(int core);
  // All that follows until the next question is its answer, before which the program may compute
  // for so long, or sleep. Where neither can be seen, it has some minutes by
  // the clock. Throws ProgramFailure.
  void ask(std::string_view text, TimeoutLimits timeouts);
  // The next line of the answer, without the newline. It is valid until the next call. Throws
  // ProgramFailure.
  std::string_view read_line();
  // Whether it has said something that nobody has read yet.
  bool has_more() const { return read_ < received_.size(); }
  // Waits until it says something; false when it does not by then.
  bool speaks_by(Clock::time_point deadline) const;
  // Throws ProgramFailure when it has started processes without end: more than any program needs,
  // or, in a simulation, all that the nodes may have together (RLIMIT_NPROC). Costs at most
  // a fiftieth of the time.
  void refuse_forks();
  // How it ended. Ends it where it has not: then `else_what` is the answer. Throws ProgramFailure
  // where that was for want of processes, as refuse_forks does.
  ProgramExit how_it_ended(const char* else_what);

  pid_t pid() const { return pid_; }
  // For who goes on with it alone: the ends of its standard input and output, and what was read and
  // not looked at yet.
  int input() const { return input_.get(); }
  int output() const { return output_.get(); }
  std::string take_received();
  // What it printed on standard error, at most some thousand bytes.
  const std::string& last_words() const { return last_words_; }

 private:
  void refuse_to_use_up_processes();
  // Until it says something, or can be written to when `wants_to_write`; also when it has waited
  // for a while. True when there is something to read.
  bool await(bool wants_to_write);
  void refuse_to_wait_longer();
  // Waits for something to read; false when it was interrupted.
  bool listen();
  void keep_last_words();
  std::string with_last_words(const std::string& what);
  [[noreturn]] void fail(const ProgramExit& end);

  pid_t pid_ = -1;
  Home home_;
  bool has_namespace_ = false;
  int core_ = -1;                     // it was moved to
  std::uint16_t threads_before_ = 0;  // of the machine, modulo 2^16
  Clock::time_point next_count_ = Clock::now() + std::chrono::seconds(1);  // of its processes
  std::uint64_t questions_ = 0;
  bool may_block_ = false;  // WakeUps interrupt a read, and nothing else needs us meanwhile
  Descriptor input_, output_, errors_;
  std::string received_;
  std::size_t read_ = 0;    // of those, how many bytes were handed out
  std::size_t looked_ = 0;  // of those, how many are known to have no newline
  std::string last_words_;
  std::string go_crash_;  // from its message on, which a long dump pushes out of the last words

  // Since the last question:
  bool was_interrupted_ = false;
  TimeoutLimits timeouts_{};
  std::size_t printed_ = 0, printed_words_ = 0;  // bytes; the latter on standard error
  Clock::time_point next_look_{};                // at what it does; none before it is waited for
  std::chrono::milliseconds waited_{};
  ProgramActivity activity_;
};

// The cause of a Go program's crash. Go prints it first, so the last line of the output has only
// the outermost frame of some goroutine.

// Where the first line begins that starts with "panic: " or "fatal error: "; npos if there is none.
std::size_t find_go_crash(std::string_view output);

// The message and the innermost frame outside Go's library and the kits:
// "panic: runtime error: index out of range [3] with length 3 at lab/raft/raft.go:70".
// Empty if the output has no such message followed by a stack.
std::string summarize_go_crash(std::string_view output);

}  // namespace faultrig::live
