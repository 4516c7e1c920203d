// A client that speaks the system's own protocol: from the body of a request to that of its answer,
// in as many exchanges as the protocol takes.
//
// Idea: a Conversation only says what is exchanged, as a coroutine. Deadlines, dropped connections
// and outcomes are the same for all (talking_client), by one fact that the conversation notes: may
// anything have left by which the operation could happen? Logging in, looking for the leader or
// reading within a transaction that is not committed cannot make it happen.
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

// The node said something that the protocol does not have.
struct StrangeAnswer : std::runtime_error {
  using std::runtime_error::runtime_error;
};

// The connection, or the program at its other end, is gone, and the text says why.
struct LostPeer : std::runtime_error {
  using std::runtime_error::runtime_error;
};

class Conversation {
 public:
  virtual ~Conversation() = default;
  // The answer, a body of the workload; an `error` body where the system refused. Throws
  // boost::system::system_error or LostPeer when a connection failed, StrangeAnswer,
  // EnvironmentError.
  virtual boost::asio::awaitable<Value> ask(const std::string& node, const Value& body) = 0;
  // Ends what ask() waits for, which then throws. Nothing is asked any more.
  virtual void hang_up() = 0;
  // Ends what ask() waits for, since nobody wants to know any more. True: the next request may go
  // on with this conversation; else it hangs up.
  virtual bool give_up() {
    hang_up();
    return false;
  }
  // False if a request to that node needs a new conversation.
  virtual bool can_ask(const std::string& /*node*/) const { return true; }
  // For the next request, beside the usual time limit.
  virtual std::chrono::milliseconds extra_time() const { return {}; }
  // What to add to the error of a request that was sent and has timed out.
  virtual std::string timeout_hint() const { return ""; }

  void begin(ProcessId process) {
    process_ = process;
    may_have_left_ = false;
    server_.clear();
    lacks("nothing could be sent");
  }
  // The request has been reported as ended, perhaps as never sent.
  void abandon() { is_abandoned_ = true; }
  bool may_have_left() const { return may_have_left_; }
  // For a request that ran out of time before it left, as "not logged in".
  const char* missing() const { return missing_; }
  // As NodeClient::server.
  const std::string& server() const { return server_; }

 protected:
  ProcessId process() const { return process_; }
  void goes_to(std::string node) { server_ = std::move(node); }
  void lacks(const char* what) { missing_ = what; }
  // To be called before the first byte that could make the operation happen.
  // Throws LostPeer if an earlier step ended just as the request ran out of time.
  void leaves() {
    if (is_abandoned_) throw LostPeer("the request was abandoned");
    may_have_left_ = true;
  }

 private:
  ProcessId process_ = 0;
  bool may_have_left_ = false;
  bool is_abandoned_ = false;
  const char* missing_ = "";
  std::string server_;
};

// An answer that says no; only a definite code is a promise that nothing happened.
Value refusal(ErrorCode code, const std::string& text);
// For a request that the protocol has no words for.
Value not_served(const Value& body);

using ConversationMaker = std::function<std::shared_ptr<Conversation>(const ClientPlace&)>;

// A client of such conversations. After any failure the next request begins a new one. The
// secrets of `run` are masked in error texts.
ClientMaker talking_client(ConversationMaker maker, std::shared_ptr<ClientRun> run = nullptr);

}  // namespace faultrig::live
