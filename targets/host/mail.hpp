// The messages of one node, on their way out and in: to and from other nodes, clients, the services
// of the run and the node itself. Counts them, and tells the runner how the node does
// (harness/node/host_wire.hpp).
//
// What is for a service waits until that has greeted the node; what is for somebody unknown is
// dropped, as messages may be. Where the run asks for latency (latency_variable), messages to nodes
// and to services, and their answers, are late by it and keep their order.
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
  // Listens on the node's address. Both borrowed. Throws EnvironmentError.
  Mail(boost::asio::io_context& context, const HostOptions& options,
       std::function<void(Message)> deliver);
  // Begins to connect with the other nodes; `send` needs it.
  void connect();
  void send(const Message& message);
  // Something is wrong with the node's program: for the log and the report of the run.
  void remark(const std::string& text);
  // The same of what ends the node, which is in its log already; sent at once.
  void say_farewell(const std::string& why);

 private:
  struct Late {
    std::chrono::steady_clock::time_point due;
    std::function<void()> act;
  };

  void take(Message message);
  void on_greeting(const std::string& name);
  void to_service(const Message& message);
  void after_latency(std::function<void()> act);
  void await_late();

  boost::asio::io_context& context_;
  const HostOptions& options_;
  std::function<void(Message)> deliver_;
  StateOfNode state_;
  std::deque<Message> waiting_;  // for services
  const std::chrono::milliseconds latency_;
  std::deque<Late> late_;  // the earliest first
  boost::asio::steady_timer late_timer_;
  Listener listener_;
  std::optional<PeerLinks> links_;
};

}  // namespace faultrig::host
