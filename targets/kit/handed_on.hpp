// Requests that are forwarded to another node. The node that a client has asked hands the body on
// with a number, and finds the client again by it. No other node and no earlier life uses these
// numbers, so whoever answers can tell what the network repeats.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <tuple>
#include <utility>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/kit/fields.hpp"

namespace faultrig {

struct HandedOn {
  static constexpr std::string_view type = "handed_on";
  std::int64_t number = 0;
  Value body;
  static constexpr auto fields =
      std::tuple(field("body", &HandedOn::body), field("number", &HandedOn::number));
};
struct HandedBack {
  static constexpr std::string_view type = "handed_back";
  std::int64_t number = 0;
  Value body;  // of the answer
  static constexpr auto fields =
      std::tuple(field("body", &HandedBack::body), field("number", &HandedBack::number));
};

class WaitingClients {
 public:
  void begin(Random& rng) { last_ = rng.between(1, std::int64_t{1} << 52); }
  // The number that its request goes on with.
  std::int64_t add(const Message& client, NodeTime now) {
    clients_.emplace(++last_, std::pair(client, now));
    return last_;
  }
  std::optional<Message> take(std::int64_t number) {
    const auto client = clients_.find(number);
    if (client == clients_.end()) return std::nullopt;
    std::optional<Message> taken = std::move(client->second.first);
    clients_.erase(client);
    return taken;
  }
  bool has(std::int64_t number) const { return clients_.contains(number); }
  // Those who have waited since before that time.
  std::vector<Message> take_late(NodeTime time) {
    std::vector<Message> late;
    std::erase_if(clients_, [&](const auto& entry) {
      if (entry.second.second >= time) return false;
      late.push_back(entry.second.first);
      return true;
    });
    return late;
  }

 private:
  std::int64_t last_ = 0;
  std::map<std::int64_t, std::pair<Message, NodeTime>> clients_;
};

}  // namespace faultrig
