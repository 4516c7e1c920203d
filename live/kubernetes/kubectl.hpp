// The user's kubectl, which is the only way by which faultrig reaches a cluster. Every call names
// the context and the namespace, so the current context never matters, and runs with KUBERC=off.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/errors.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

// A kubectl process that is started from inside the sandbox, but runs with the user's own network
// and identity.
//
// A run needs the sandbox to give its clients a network namespace without root. So a launcher is
// forked before, on first use, and receives commands and descriptors over a socket. It is in a
// session of its own, since faults are healed through kubectl after Ctrl-C. It kills each process
// when that process's handle closes, also after `kill -9` of faultrig.
class LaunchedProcess {
 public:
  // Starts `command` outside the sandbox, with this standard input and output. The first one must
  // be created outside the sandbox, while faultrig has one thread. Standard error is collected.
  // Throws EnvironmentError.
  LaunchedProcess(const std::vector<std::string>& command, Descriptor input, Descriptor output);

  // Returns the exit code, or nothing if the process is still running after `timeout`.
  std::optional<int> wait(std::chrono::milliseconds timeout);
  // Returns what the process has written to standard error so far.
  std::string errors() const;

 private:
  Descriptor handle_, errors_;
  std::optional<int> exit_code_;
};

// Creates a file in memory. Unlike a pipe, it does not have to be filled or drained concurrently.
Descriptor memory_file(const std::string& content = "");
std::string content_of_memory_file(const Descriptor& file);
Descriptor duplicate_of(const Descriptor& descriptor);

struct Kubectl {
  std::string context;
  std::string name_space;

  // Returns the kubectl command line with our context, our namespace and these arguments.
  std::vector<std::string> command(const std::vector<std::string>& arguments) const;
  // The API path of the namespace's pods.
  std::string pods_path() const;
  // Throws EnvironmentError if the object, or an item of the list, is in another namespace.
  void expect_own_namespace(const Value& object, const std::string& action) const;
  // Runs a command that must succeed, parses its output and checks its namespace. Throws
  // EnvironmentError.
  Value json(const std::vector<std::string>& arguments, const std::string& action) const;
  // Builds the exception for a failed command, with a remedy for the usual causes. `action` is a
  // phrase like "cannot list the pods", and `errors` is what kubectl printed.
  EnvironmentError failure(const std::string& action, const std::string& errors) const;
};

struct KubectlResult {
  bool has_succeeded = false;
  std::string output;
  std::string errors;  // one line, without kubectl's own log
};

// One kubectl command that runs in the background. The destructor kills it.
class KubectlCall {
 public:
  KubectlCall(const Kubectl& kubectl, const std::vector<std::string>& arguments,
              const std::string& input = "",
              std::chrono::seconds timeout = std::chrono::seconds(30));
  // Returns the result, or nothing if the command is still running after `wait`. A command that
  // exceeds its timeout has failed.
  std::optional<KubectlResult> poll(std::chrono::milliseconds wait = {});
  KubectlResult finish();  // waits until the command has ended or timed out

 private:
  Descriptor output_;
  LaunchedProcess process_;
  std::chrono::seconds timeout_;
  std::chrono::steady_clock::time_point deadline_;
};

// A command that keeps running, with pipes to its standard input and output.
class KubectlStream {
 public:
  // `what` names the other end in messages.
  KubectlStream(const Kubectl& kubectl, const std::vector<std::string>& arguments,
                std::string what);

  // Writes all bytes to the command's standard input. Throws `disconnect_error()` if the command
  // has ended or accepts nothing for `timeout`. SIGPIPE must be blocked.
  void write(std::string_view bytes, std::chrono::milliseconds timeout);
  // Waits for output and returns it, or an empty string on timeout. Throws `disconnect_error()` if
  // the command has ended.
  std::string read(std::chrono::milliseconds timeout);
  // Builds the exception for a lost connection from kubectl's error output, after waiting up to
  // half a second for it to exit.
  EnvironmentError disconnect_error();
  int input() const { return input_.get(); }
  int output() const { return output_.get(); }

 private:
  Descriptor input_, output_;
  std::optional<LaunchedProcess> process_;
  std::string what_;
};

}  // namespace faultrig::live
