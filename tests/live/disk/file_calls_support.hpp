// Sequences of file system calls, grouped as in public file system test suites. Each group logs its
// results, so that the behavior of two folders can be compared.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

namespace faultrig::live {

// One line per call: its name, and its result or the name of its error.
class CallLog {
 public:
  // Returns the result.
  std::int64_t note(const std::string& call, std::int64_t result);
  void say(const std::string& line) { lines_.push_back(line); }
  // Logs a path's type, mode, link count, owner and size, and a file's contents.
  void look(const std::string& name);
  void look(int file);
  const std::vector<std::string>& lines() const { return lines_; }

 private:
  std::vector<std::string> lines_;
};

struct CallGroup {
  std::string name;
  std::function<void(CallLog&)> make;  // makes the calls in the working directory
};
const std::vector<CallGroup>& call_groups();

// Makes many calls in random order, on a few paths and open files.
void make_calls(CallLog& log, std::uint64_t seed);

}  // namespace faultrig::live
