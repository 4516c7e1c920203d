// Turns waits for an absolute wall-clock time into SIGSYS, so that the image's handler
// (image/trapped_calls.hpp) can time them by the node's clock.
//
// This is a seccomp filter for the calling thread and its descendants. It traps the futex, timer,
// sleep and message queue calls that take a wall-clock time, unless the image itself makes them. It
// also traps calls that set a signal mask or action, since SIGSYS kills a thread that blocks it.
// clone3 could remove the handler, so it fails with ENOSYS, as it did in Docker for years. 32-bit
// and x32 calls are not trapped.
// Cost: bench/clock.cpp. Source: seccomp(2); the handling of masks follows Shadow's shim.
#pragma once

#include "live/clock/clock_page.hpp"

namespace faultrig::live {

// Installs the filter, or returns false and sets errno. Call it after install_exec_filter and just
// before exec, since a trapped call kills a program that lacks the image. In a fast run it traps
// all timeouts and reads of the time. If stalls are enabled, it also traps the calls that can
// stall.
bool install_trap_filter(const ClockPage& page);

}  // namespace faultrig::live
