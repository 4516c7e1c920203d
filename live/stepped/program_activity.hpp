// What a program does while somebody waits for it: whether it computes, and how much, or sleeps.
// A busy machine makes every program slow, but it makes none compute more, and none sleep.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <map>

namespace faultrig::live {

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

}  // namespace faultrig::live
