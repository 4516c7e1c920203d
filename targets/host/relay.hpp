// In Maelstrom, any node may answer a client, and a node may pass a request on under the client's
// name. Here a client is connected only to the node that it asked, so such messages travel between
// the nodes in an envelope. Cost: one entry for each client.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "harness/node/message.hpp"

namespace faultrig::host {

class Relay {
 public:
  // `nodes` includes `self`.
  Relay(std::string self, std::set<std::string> nodes);

  // Returns what to send for a message that the program has printed.
  std::vector<Message> outgoing(Message message);
  // Returns a message that has arrived, or what its envelope holds. That is for the program if its
  // `dest` is this node, and otherwise for a client of this node. Returns nothing for a reply that
  // no client awaits here.
  std::optional<Message> incoming(Message message);
  // Whether another node has named a client, which the program may then answer.
  bool has_heard_of_clients() const { return has_heard_of_clients_; }

 private:
  struct Request {
    Value id;
    std::string origin;  // the node that the client asked
  };
  bool is_client(const std::string& name) const;
  // Returns the request that the reply answers, or nullptr.
  const Request* request_of(const Message& reply) const;
  Message envelope(const std::string& node, const std::string& origin,
                   const Message& message) const;
  std::optional<Message> for_own_client(Message reply) const;

  std::string self_;
  std::set<std::string> nodes_;
  std::map<std::string, Request> requests_;  // the last of each client
  bool has_heard_of_clients_ = false;
};

}  // namespace faultrig::host
