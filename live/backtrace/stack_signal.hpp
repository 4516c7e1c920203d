// The signal that makes a thread print its stack, in a program that has backtrace.so preloaded.
#pragma once

#include <csignal>

namespace faultrig::live {

// Returns the signal that makes a thread print its stack. Runtimes take their real-time signals
// from both ends of the range.
inline int stack_signal() { return SIGRTMAX - 7; }

// The line that follows the last frame.
inline constexpr const char* end_of_stack = "faultrig: end of thread";

}  // namespace faultrig::live
