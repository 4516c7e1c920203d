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
#include "live/kubernetes/launched_process.hpp"

namespace faultrig::live {

struct Kubectl {
  std::string context;
  std::string name_space;

  std::vector<std::string> command(const std::vector<std::string>& arguments) const;
  // The API path of the namespace's pods.
  std::string pods_path() const;
  // Throws the error of `failure` if the object, or an item of the list, is in another namespace.
  void expect_own_namespace(const Value& object, const std::string& action) const;
  // Parses the output of a command that must succeed, and checks its namespace. Throws the error of
  // `failure`.
  Value json(const std::vector<std::string>& arguments, const std::string& action) const;
  // `action` is "cannot list the pods"; `errors` is what kubectl printed. Adds the remedy for the
  // usual causes.
  EnvironmentError failure(const std::string& action, const std::string& errors) const;
};

struct KubectlResult {
  bool has_succeeded = false;
  std::string output;
  std::string errors;  // one line, without kubectl's own log
};

// One command, which runs beside the caller. The destructor kills it.
class KubectlCall {
 public:
  KubectlCall(const Kubectl& kubectl, const std::vector<std::string>& arguments,
              const std::string& input = "",
              std::chrono::seconds timeout = std::chrono::seconds(30));
  // A call that exceeds its timeout has failed.
  std::optional<KubectlResult> poll(std::chrono::milliseconds wait = {});
  KubectlResult finish();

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

  // Both throw `loss()` if the command has ended. SIGPIPE must be blocked for `write`. `read`
  // returns nothing if no byte arrives in time.
  void write(std::string_view bytes, std::chrono::milliseconds timeout);
  std::string read(std::chrono::milliseconds timeout);
  EnvironmentError loss();
  int input() const { return input_.get(); }
  int output() const { return output_.get(); }

 private:
  Descriptor input_, output_;
  std::optional<LaunchedProcess> process_;
  std::string what_;
};

}  // namespace faultrig::live
