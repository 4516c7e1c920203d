// Forwarding of client requests to another node. The forwarding node gives each request a number,
// by which it finds the client when the reply arrives. Numbers are unique across nodes and
// restarts, so the receiver can detect duplicates.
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

struct ForwardedRequest {
  static constexpr std::string_view type = "handed_on";
  std::int64_t number = 0;
  Value body;
  static constexpr auto fields = std::tuple(field("body", &ForwardedRequest::body),
                                            field("number", &ForwardedRequest::number));
};
struct ForwardedReply {
  static constexpr std::string_view type = "handed_back";
  std::int64_t number = 0;
  Value body;  // the reply for the client
  static constexpr auto fields =
      std::tuple(field("body", &ForwardedReply::body), field("number", &ForwardedReply::number));
};

// The client requests that this node has forwarded and not yet answered.
class WaitingClients {
 public:
  // Picks a random starting number. Call it whenever the node starts.
  void begin(Random& rng) { last_ = rng.between(1, std::int64_t{1} << 52); }
  // Remembers a client's request, and returns the number to forward it with.
  std::int64_t add(const Message& client, NodeTime now) {
    clients_.emplace(++last_, std::pair(client, now));
    return last_;
  }
  // Removes and returns the client request forwarded under this number, or nullopt if none waits.
  std::optional<Message> take(std::int64_t number) {
    const auto client = clients_.find(number);
    if (client == clients_.end()) return std::nullopt;
    std::optional<Message> taken = std::move(client->second.first);
    clients_.erase(client);
    return taken;
  }
  bool has(std::int64_t number) const { return clients_.contains(number); }
  // Removes and returns the requests that were added before `time`.
  std::vector<Message> take_expired(NodeTime time) {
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
