// The control process's RPC client for one agent. A thread owns the stream to the agent and sends
// one request at a time. Between requests it polls with `news` every few milliseconds, which renews
// the agent's lease and copies growing remote files (a node's log and trace) to local ones.
//
// Once the agent is lost, every call fails immediately. An agent whose host we reset does not count
// as lost: the thread waits until the host responds with a new boot id, and restarts the agent in
// the run's folder, which must have survived the reset (agent_reset.cpp).
#pragma once

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "harness/cluster.hpp"
#include "live/agent/followed_file.hpp"
#include "live/agent/protocol.hpp"
#include "live/agent/requests.hpp"

namespace faultrig::live {

// What a host reports after a reset.
struct BootReport {
  std::string boot;                 // its boot id; empty if it did not report one
  bool has_folder = false;          // the run's folder has survived
  std::vector<std::int64_t> sizes;  // the sizes of the followed files
};

// A byte stream to an agent, used by one thread. All members throw EnvironmentError.
class AgentStream {
 public:
  virtual ~AgentStream() = default;
  // Installs and starts the agent, which then sends its greeting.
  virtual void bring_up() {}
  // Restarts the agent after a host reset, when its files are already in place.
  virtual void bring_up_again() { bring_up(); }
  // Called when the agent has responded for the first time.
  virtual void is_up() {}
  // Asks a host that was reset whether it is back. While it boots, this replaces the other calls.
  virtual BootReport ask_for_boot(const std::vector<FollowedFile>&) { return {}; }
  virtual void write(std::string_view bytes, std::chrono::milliseconds timeout) = 0;
  // Waits for bytes and returns them, or an empty string on timeout. Throws if the stream has
  // ended.
  virtual std::string read(std::chrono::milliseconds timeout) = 0;
  // Aborts the current step if it is past its deadline. Called often, from any thread.
  virtual void enforce_deadline() {}
};

// The settings for resetting a host.
struct ResetPlan {
  std::chrono::seconds boot_patience{};  // how long the host may take to respond again
  std::string folder;                    // the run's folder, which must survive the reset
};

class AgentCaller {
 public:
  // `where` names the agent in messages: "host 10.0.0.1 (node n1)". `open` is called on the new
  // thread.
  AgentCaller(std::string where, std::vector<FollowedFile> follow,
              std::function<std::unique_ptr<AgentStream>()> open, ResetPlan reset = {},
              std::chrono::milliseconds news_interval = std::chrono::milliseconds(20));
  // Tells the agent to undo everything, and waits for that.
  virtual ~AgentCaller();
  // Starts the destructor's shutdown without waiting, so that several agents shut down in parallel.
  void begin_end();
  AgentCaller(const AgentCaller&) = delete;
  AgentCaller& operator=(const AgentCaller&) = delete;

  // Waits until the agent has started, and returns its response to `hello`. Throws
  // EnvironmentError.
  HelloAnswer wait_until_up();
  // Returns false while the host boots. Throws EnvironmentError if the agent is lost.
  bool is_up();
  // Resets the host (AgentVerb::power_off). None of its processes runs when this returns. Throws
  // EnvironmentError if the agent refuses.
  void reset() { ask({AgentVerb::power_off}); }

  // Sends a request without waiting for the response, so that several agents can work in parallel.
  void begin(AgentMessage request, std::chrono::milliseconds timeout = usual_patience);
  // Waits for the response to that request. Throws EnvironmentError if the agent refuses or is
  // lost.
  AgentMessage finish();
  // Sends a request to the agent, waits, and returns its response. Throws EnvironmentError if the
  // agent refuses or is lost.
  AgentMessage ask(AgentMessage request, std::chrono::milliseconds timeout = usual_patience) {
    begin(std::move(request), timeout);
    return finish();
  }

  // Returns the node's status as of the last poll. A poll follows every request that changes the
  // status. Throws EnvironmentError if the agent is lost.
  NodeStatus status();
  const std::string& where() const { return where_; }

  static constexpr std::chrono::milliseconds usual_patience{5'000};

 private:
  enum class Parting { ended, reset };  // why `serve` returned
  // The thread's body: starts and serves the agent, again after each reset, and sets `failure_` at
  // the end.
  void run();
  // Opens a stream, and publishes it in `stream_` while `body` runs.
  void in_stream(const std::function<void(AgentStream&)>& body);
  // Sends `hello`, and stores the response for `wait_until_up`.
  void greet(AgentStream& stream);
  // Forwards the requests of `begin` and polls between them, until shutdown or a reset.
  Parting serve(AgentStream& stream);
  // Writes a request to the stream and returns the response, which may be a refusal. Throws
  // EnvironmentError if none arrives within `timeout`.
  AgentMessage exchange(AgentStream& stream, const AgentMessage& request,
                        std::chrono::milliseconds timeout);
  // Polls until the local copies of the followed files are up to date, and updates `status_`.
  void ask_for_news(AgentStream& stream);
  // Blocks until `condition` holds, or rethrows the error that has ended the thread.
  void wait_for(std::unique_lock<std::mutex>& lock, const std::function<bool()>& condition);
  // The next three are defined in agent_reset.cpp.
  //
  // Sends `power_off`. Returns the agent's refusal, or nothing if the host has gone down.
  std::optional<AgentMessage> refusal_to_reset(AgentStream& stream);
  // Polls the reset host until it reports a new boot id, and then rewinds the followed files that
  // have shrunk. Throws EnvironmentError on timeout, or if the run's folder is gone.
  void await_boot();
  // Rewinds the followed files that the reset has truncated.
  void adopt_files(const std::vector<std::int64_t>& sizes);

  const std::string where_;
  std::vector<FollowedFile> follow_;
  std::function<std::unique_ptr<AgentStream>()> open_;
  ResetPlan reset_;
  std::chrono::milliseconds news_interval_;
  std::string boot_;                        // the host's boot id, from its `hello`
  std::chrono::milliseconds round_trip_{};  // the duration of the last poll, rounded up
  AgentReader reader_{false};

  std::mutex mutex_;  // guards all members below
  std::condition_variable changed_;
  AgentStream* stream_ = nullptr;  // null while the thread has no stream
  std::optional<AgentMessage> hello_;
  std::optional<AgentMessage> request_;
  std::uint64_t ticket_ = 0;  // numbers the requests, so that a late response is discarded
  std::chrono::milliseconds patience_{};
  std::optional<AgentMessage> answer_;
  NodeStatus status_;
  std::exception_ptr failure_;
  bool is_ending_ = false;
  std::thread thread_;  // last: uses the others
};

}  // namespace faultrig::live
