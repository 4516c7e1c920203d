// Ctrl-C for work that does not always ask whether it should stop, such as a build, a student's
// endless step, or the second simulation that a report needs.
#pragma once

#include <functional>
#include <string>
#include <thread>

namespace faultrig::live {

// Another thread polls `why_stop`. Once that gives a reason, the work has two seconds to destroy
// this object. Otherwise the reason is printed, all descendants are killed, and the process exits.
class ExitDeadline {
 public:
  ExitDeadline(const std::function<std::string()>& why_stop, int exit_code);

 private:
  std::jthread watcher_;
};

}  // namespace faultrig::live
