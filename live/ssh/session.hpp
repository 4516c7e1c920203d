// One ssh connection to one host, with blocking calls: log in, upload files, run one command and
// talk to it. The one place that knows libssh.
//
// libssh's own timeouts do not cover everything, so every step has a deadline. Another thread
// enforces it by shutting the socket down, which makes the blocked call return. A session belongs
// to one thread; others may call only enforce_deadline. Every EnvironmentError names the host, the
// step and a remedy.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "live/ssh/hosts.hpp"

namespace faultrig::live {

// What the command of SshSession::guard_with prints once it is in place.
inline constexpr std::string_view guard_ready = "faultrig-guard-ready";

class SshSession {
 public:
  // `where` names the host in messages: "host 10.0.0.1 (node n1)".
  SshSession(const SshHost& host, std::string where);
  ~SshSession();
  SshSession(const SshSession&) = delete;
  SshSession& operator=(const SshSession&) = delete;

  // Connects, checks the host's key, authenticates.
  void log_in(std::chrono::milliseconds timeout);

  // Creates a remote folder, which must not exist yet.
  void make_folder(const std::string& path, std::chrono::milliseconds timeout);
  void upload(const std::filesystem::path& file, const std::string& path,
              std::chrono::milliseconds timeout);

  // Starts a second remote command that can clean up after an unfinished setup. Its standard input
  // is closed by let_go_of_guard or when the connection ends.
  // Waits until the command prints `guard_ready`, and returns false if it ends without that.
  bool guard_with(const std::string& command, std::chrono::milliseconds timeout);
  // Closes the channel of the cleanup command that `guard_with` started, which ends its input.
  void let_go_of_guard();

  // Starts the session's one main command. `write` and `read` use its standard input and output.
  void run(const std::string& command, std::chrono::milliseconds timeout);
  void write(std::string_view bytes, std::chrono::milliseconds timeout);
  // Waits for output and returns it, or an empty string on timeout. If the command or the
  // connection has ended, throws with the command's standard error.
  std::string read(std::chrono::milliseconds timeout);

  // Aborts the current step if it is past its deadline. Any thread may call it.
  void enforce_deadline();

 private:
  class Implementation;
  std::unique_ptr<Implementation> implementation_;
};

}  // namespace faultrig::live
