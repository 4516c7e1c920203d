// The base of clients that speak a system's native protocol. They turn a workload's request into
// its response, in as many round trips as the protocol needs.
//
// A `ProtocolSession` is a coroutine that only implements the exchange. `session_client` handles
// deadlines, dropped connections and outcomes for all protocols. To tell `fail` from `info` it
// needs one fact: may anything have been sent that could make the operation take effect? Logging
// in, finding the leader and reading in an uncommitted transaction cannot.
#pragma once

#include <boost/asio/awaitable.hpp>
#include <functional>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "live/clients/client_run.hpp"
#include "live/node_client.hpp"

namespace faultrig::live {

// Thrown if a response violates the protocol.
struct ProtocolError : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// Thrown if the connection is lost or the program at its other end has exited.
struct ConnectionLost : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// One client's session in some protocol. It handles one request at a time.
class ProtocolSession {
 public:
  virtual ~ProtocolSession() = default;
  // Sends a workload's request to the node and returns the response body, which is an `error` body
  // if the system refused. Throws boost::system::system_error or `ConnectionLost` if the connection
  // failed, and may throw `ProtocolError` or EnvironmentError.
  virtual boost::asio::awaitable<Value> invoke(const std::string& node, const Value& body) = 0;
  // Closes the session for good. A pending `invoke` throws.
  virtual void hang_up() = 0;
  // Cancels the pending `invoke`, whose result is no longer needed. Returns true if the session can
  // be reused, and otherwise closes it.
  virtual bool cancel_request() {
    hang_up();
    return false;
  }
  // Returns false if a request to that node needs a new session.
  virtual bool can_send_to(const std::string& /*node*/) const { return true; }
  // Returns how much longer than the usual timeout the next request may take.
  virtual std::chrono::milliseconds extra_time() const { return {}; }
  // What to add to the error of a request that was sent and has timed out.
  virtual std::string timeout_hint() const { return ""; }

  // Resets the state for a new request of this process.
  void begin(ProcessId process) {
    process_ = process;
    may_have_left_ = false;
    server_.clear();
    set_unsent_reason("nothing could be sent");
  }
  // Marks the request as already reported, perhaps as never sent, so it must not be sent now.
  void abandon() { is_abandoned_ = true; }
  // Returns whether anything may have been sent that could make the operation take effect.
  bool may_have_been_sent() const { return may_have_left_; }
  // Returns why a request that timed out had not been sent, such as "not logged in".
  const char* unsent_reason() const { return missing_; }
  // Returns the node that the last request actually went to, or an empty string if it was the one
  // passed to `invoke`.
  const std::string& server() const { return server_; }

 protected:
  ProcessId process() const { return process_; }
  // Records which node the request is actually sent to.
  void set_server(std::string node) { server_ = std::move(node); }
  // Sets the reason to report if the request times out before it is sent.
  void set_unsent_reason(const char* what) { missing_ = what; }
  // Records that the operation may take effect, so a later timeout is `info` and not `fail`. Call
  // this before sending the first byte that could make the operation take effect. Throws
  // `ConnectionLost` if the request timed out just as an earlier step ended.
  void mark_sent() {
    if (is_abandoned_) throw ConnectionLost("the request was abandoned");
    may_have_left_ = true;
  }

 private:
  ProcessId process_ = 0;
  bool may_have_left_ = false;
  bool is_abandoned_ = false;
  const char* missing_ = "";
  std::string server_;
};

// Returns an `error` body. Only a definite code guarantees that the operation had no effect.
Value error_response_body(ErrorCode code, const std::string& text);
// Returns the `not_supported` error for a request that this protocol cannot express.
Value unsupported_response(const Value& body);

using ProtocolSessionMaker = std::function<std::shared_ptr<ProtocolSession>(const ClientContext&)>;

// Returns a factory of clients that use the sessions from `maker`. After any failure, the next
// request opens a new session. The secrets of `run` are masked in error messages.
ClientMaker session_client(ProtocolSessionMaker maker, std::shared_ptr<ClientRun> run = nullptr);

}  // namespace faultrig::live
