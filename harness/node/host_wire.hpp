// The control messages between the runner and the host process of a node, and the message counts
// that they report.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/operation.hpp"
#include "harness/node/message.hpp"

namespace faultrig {

// The number of messages that a system sent, counted as Maelstrom does: server and client traffic
// separately, and each message once, whether or not it was lost.
struct MessageCounts {
  std::uint64_t nodes = 0;     // from node to node, also to itself
  std::uint64_t services = 0;  // to lin-kv and the like, and their answers
  std::uint64_t clients = 0;   // from and to clients
  // Returns the number of messages among nodes and services, which excludes client traffic.
  std::uint64_t servers() const { return nodes + services; }
  MessageCounts& operator+=(const MessageCounts& other) {
    nodes += other.nodes;
    services += other.services;
    clients += other.clients;
    return *this;
  }
  friend bool operator==(const MessageCounts&, const MessageCounts&) = default;
};

// Returns the denominator for "messages per operation": the operations of the main phase, plus at
// most one final read for each client, as in Maelstrom. Counting all repeated final reads would
// make every program look efficient.
inline std::size_t operations_for_messages(std::span<const Operation> operations,
                                           std::optional<Time> main_ended, int clients) {
  const auto in_main =
      static_cast<std::size_t>(std::ranges::count_if(operations, [&](const Operation& operation) {
        return !main_ended || operation.invoke_time <= *main_ended;
      }));
  return in_main + std::min(operations.size() - in_main, static_cast<std::size_t>(clients));
}

// The runner connects to a node's host as a client does, once under this name and once for each
// service that it provides (maelstrom_services.hpp):
//   {"src":"lin-kv","dest":"n1","body":{"type":"faultrig_greeting"}}
// The host then sends messages for that name over this connection. It replies to the runner's own
// greeting with the node's message counts and any problems with its program:
//   {"src":"n1","dest":"faultrig","body":{"type":"faultrig_state","life":7,"nodes":12,
//    "services":0,"clients":3,"remarks":["it closed its standard input"]}}
inline constexpr const char* runner_name = "faultrig";
inline constexpr const char* runner_greeting = "faultrig_greeting";
inline constexpr const char* node_state = "faultrig_state";

// Returns the message that registers a connection to `node` under `name`.
inline Message greeting_from(const std::string& name, const std::string& node) {
  return {name, node, Value::map({{"type", runner_greeting}})};
}

// The environment variable that gives a node's host the extra latency between servers, in whole
// milliseconds. As with Maelstrom's --latency, client messages are not delayed.
inline constexpr const char* latency_variable = "FAULTRIG_LATENCY_MS";

// What a host reports about its node, covering the time since the node last started.
struct NodeHostReport {
  std::int64_t life = 0;  // changes with every start of the node
  MessageCounts counts;
  std::vector<std::string> remarks;  // problems with the node's program
};

inline Message to_message(const std::string& node, const NodeHostReport& state) {
  return {
      node, runner_name,
      Value::map({{"type", node_state},
                  {"life", state.life},
                  {"nodes", state.counts.nodes},
                  {"services", state.counts.services},
                  {"clients", state.counts.clients},
                  {"remarks", Value(Value::List(state.remarks.begin(), state.remarks.end()))}})};
}

// Parses a host's report. Returns nullopt for any other message.
inline std::optional<NodeHostReport> parse_host_report(const Message& message) {
  if (message.dest != runner_name || message.type() != node_state) return std::nullopt;
  const auto count = [&](const char* name) {
    return static_cast<std::uint64_t>(message.body.integer_or(name, 0));
  };
  NodeHostReport state{message.body.integer_or("life", 0),
                       {count("nodes"), count("services"), count("clients")},
                       {}};
  const Value* remarks = message.body.find("remarks");
  if (remarks == nullptr || !remarks->is_list()) return state;
  for (const Value& remark : remarks->as_list()) {
    if (remark.is_string()) state.remarks.push_back(remark.as_string());
  }
  return state;
}

// The description of a program that turned out not to be deterministic.
inline constexpr const char* answers_differ = "it answered the same inputs differently";

}  // namespace faultrig
