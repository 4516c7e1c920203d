// The sandbox around a live run: nothing survives the control process.
//
// The process that the user started stays outside, as the launcher. It creates PID, mount, network,
// UTS and IPC namespaces, and a user namespace if it is unprivileged. PID 1 is a tiny init that
// reaps children and forwards signals. `body` runs as its child, an ordinary process with ordinary
// signal actions. If the launcher, the init or the body dies for any reason, the kernel kills
// everything below it.
//
// INT, TERM, HUP and QUIT sent to the launcher reach the body once. The sandbox is its own session,
// so a terminal's Ctrl-C reaches only the launcher and is not delivered twice. The body should
// install handlers and shut down cleanly. Another signal more than a second later kills the sandbox
// immediately, and the result is 128 + that signal.
// Source: namespaces(7), pid_namespaces(7), user_namespaces(7).
#pragma once

#include <functional>
#include <string>

namespace faultrig::live {

// Runs `body` in a new sandbox and returns its result modulo 256, or 128 + signal if it was killed.
// An exception from `body` is printed and gives 255. Throws EnvironmentError with a remedy, without
// running `body`, if the kernel or its policy refuses a namespace. Call it before any thread
// exists.
int run_in_sandbox(const std::function<int()>& body);

// Returns whether this process may create namespaces without first entering a user namespace. Being
// root is not enough, since a container's root often lacks the capabilities.
bool may_make_namespaces();

// Returns advice, based on this host's settings, for a namespace that was refused with the errno
// `error`.
std::string namespace_remedy(int error);

}  // namespace faultrig::live
