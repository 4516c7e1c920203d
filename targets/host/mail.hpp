// Routes one node's messages to and from peers, clients, Maelstrom services and the node itself. It
// counts them, and reports the node's status to the runner (harness/node/host_wire.hpp).
//
// Messages for a service are queued until the service has greeted the node. Messages for an unknown
// recipient are dropped. If the run sets a latency (`latency_variable`), messages to nodes and
// services, and the services' replies, are delayed by it and stay in order.
#pragma once

#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <deque>
#include <functional>
#include <optional>

#include "harness/node/host_wire.hpp"
#include "targets/host/host.hpp"
#include "targets/host/listener.hpp"
#include "targets/host/peer_links.hpp"

namespace faultrig::host {

class Mail {
 public:
  // Listens on the node's address. `context` and `options` must outlive this object. Throws
  // EnvironmentError.
  Mail(boost::asio::io_context& context, const HostOptions& options,
       std::function<void(Message)> deliver);
  // Starts connecting to the other nodes. Call it before `send`.
  void connect();
  // Counts the message and routes it to a peer, this node, a Maelstrom service or a client. All but
  // those to clients are delayed by the configured latency.
  void send(const Message& message);
  // Logs a problem with the node's program, and keeps it for the run's report.
  void warn(const std::string& text);
  // Sends the reason for the node's exit to the runner at once. The caller has already logged it.
  void say_farewell(const std::string& why);

 private:
  struct DelayedAction {
    std::chrono::steady_clock::time_point due;
    std::function<void()> act;
  };

  // Passes an incoming message to the node, after the configured latency if a service sent it.
  // Greetings from the runner or a service are answered here instead.
  void receive(Message message);
  // Answers a greeting from `name`: the runner gets the node's status, and a Maelstrom service gets
  // the messages that were queued for it.
  void on_greeting(const std::string& name);
  // Sends the message to a Maelstrom service, or queues it, up to a limit, until that connects.
  void to_service(const Message& message);
  // Runs `act` after the configured network latency, or at once if there is none.
  void after_latency(std::function<void()> act);
  void arm_delay_timer();

  boost::asio::io_context& context_;
  const HostOptions& options_;
  std::function<void(Message)> deliver_;
  NodeHostReport state_;
  std::deque<Message> waiting_;  // messages for services that have not connected yet
  const std::chrono::milliseconds latency_;
  std::deque<DelayedAction> delayed_;  // the earliest first
  boost::asio::steady_timer delay_timer_;
  Listener listener_;
  std::optional<PeerLinks> links_;
};

}  // namespace faultrig::host
