// What a run and the host of a node exchange beside the node's own messages, including message
// counts.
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

// How many messages a system sent, as authors of Maelstrom programs count them: what travels
// between servers apart from what travels to and from clients, and every message once, lost or not.

struct MessageCounts {
  std::uint64_t nodes = 0;     // from node to node, also to itself
  std::uint64_t services = 0;  // to lin-kv and the like, and their answers
  std::uint64_t clients = 0;   // requests of clients, and what is sent to them
  std::uint64_t servers() const { return nodes + services; }
  MessageCounts& operator+=(const MessageCounts& other) {
    nodes += other.nodes;
    services += other.services;
    clients += other.clients;
    return *this;
  }
  friend bool operator==(const MessageCounts&, const MessageCounts&) = default;
};

// By how many operations they are divided. Maelstrom reads once a client in the end; whoever reads
// on until nothing changes any more would make every program look frugal.
inline std::size_t operations_for_messages(std::span<const Operation> operations,
                                           std::optional<Time> main_ended, int clients) {
  const auto in_main =
      static_cast<std::size_t>(std::ranges::count_if(operations, [&](const Operation& operation) {
        return !main_ended || operation.invoke_time <= *main_ended;
      }));
  return in_main + std::min(operations.size() - in_main, static_cast<std::size_t>(clients));
}

// What the runner and the host of a node say to each other beside the messages of the node.
//
// The runner comes to the host as a client does, once for itself and once in the name of each
// service that it answers for (maelstrom_services.hpp):
//   {"src":"lin-kv","dest":"n1","body":{"type":"faultrig_greeting"}}
// From then on the host sends there what is for that name. A greeting of the runner itself is
// answered with how the node does: what it has sent so far, and what is wrong with its program.
// `life` is another number after every start:
//   {"src":"n1","dest":"faultrig","body":{"type":"faultrig_state","life":7,"nodes":12,
//    "services":0,"clients":3,"remarks":["it closed its standard input"]}}

inline constexpr const char* runner_name = "faultrig";
inline constexpr const char* runner_greeting = "faultrig_greeting";
inline constexpr const char* node_state = "faultrig_state";

inline Message greeting_from(const std::string& name, const std::string& node) {
  return {name, node, Value::map({{"type", runner_greeting}})};
}

// Tells the hosts of nodes how long messages between servers take beside the network's own time:
// whole milliseconds in the environment of a node. Clients are as near as ever, as with Maelstrom's
// --latency.
inline constexpr const char* latency_variable = "FAULTRIG_LATENCY_MS";

struct StateOfNode {
  std::int64_t life = 0;
  MessageCounts counts;              // of this life
  std::vector<std::string> remarks;  // of this life
};

inline Message to_message(const std::string& node, const StateOfNode& state) {
  return {
      node, runner_name,
      Value::map({{"type", node_state},
                  {"life", state.life},
                  {"nodes", state.counts.nodes},
                  {"services", state.counts.services},
                  {"clients", state.counts.clients},
                  {"remarks", Value(Value::List(state.remarks.begin(), state.remarks.end()))}})};
}

// Nothing where the message is another one.
inline std::optional<StateOfNode> state_in(const Message& message) {
  if (message.dest != runner_name || message.type() != node_state) return std::nullopt;
  const auto count = [&](const char* name) {
    return static_cast<std::uint64_t>(message.body.integer_or(name, 0));
  };
  StateOfNode state{message.body.integer_or("life", 0),
                    {count("nodes"), count("services"), count("clients")},
                    {}};
  const Value* remarks = message.body.find("remarks");
  if (remarks == nullptr || !remarks->is_list()) return state;
  for (const Value& remark : remarks->as_list()) {
    if (remark.is_string()) state.remarks.push_back(remark.as_string());
  }
  return state;
}

// What is said of a program that looks at more than it is handed.
inline constexpr const char* answers_differ = "it answered the same inputs differently";

}  // namespace faultrig
