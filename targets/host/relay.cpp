#include "targets/host/relay.hpp"

#include <algorithm>
#include <utility>

#include "harness/node/host_wire.hpp"
#include "harness/node/maelstrom_services.hpp"

namespace faultrig::host {
namespace {

constexpr const char* envelope_type = "faultrig_relay";

// Clients are called c1, c2 and so on. The name is expected near the top of a body.
bool names_client(const Value& value, int depth) {
  if (value.is_string()) {
    const std::string& text = value.as_string();
    return text.size() > 1 && text[0] == 'c' &&
           text.find_first_not_of("0123456789", 1) == text.npos;
  }
  const auto is_inside = [&](const Value& inner) { return names_client(inner, depth - 1); };
  if (depth == 0) return false;
  if (value.is_list()) return !value.as_list().empty() && is_inside(value.as_list().front());
  return value.is_map() &&
         std::ranges::any_of(value.as_map(), is_inside, &Value::Map::value_type::second);
}

}  // namespace

Relay::Relay(std::string self, std::set<std::string> nodes)
    : self_(std::move(self)), nodes_(std::move(nodes)) {}

bool Relay::is_client(const std::string& name) const {
  return !nodes_.contains(name) && !is_maelstrom_service(name) && name != runner_name;
}

const Relay::Request* Relay::request_of(const Message& reply) const {
  const auto found = requests_.find(reply.dest);
  const bool matches =
      found != requests_.end() && found->second.id == reply.body.field_or_nil("in_reply_to");
  return matches ? &found->second : nullptr;
}

Message Relay::envelope(const std::string& node, const std::string& origin,
                        const Message& message) const {
  return {self_, node,
          Value::map({{"type", envelope_type},
                      {"origin", origin},
                      {"src", message.src},
                      {"dest", message.dest},
                      {"body", message.body}})};
}

std::vector<Message> Relay::outgoing(Message message) {
  std::vector<Message> all;
  if (const auto passed = requests_.find(message.src);
      passed != requests_.end() && nodes_.contains(message.dest)) {
    return {envelope(message.dest, passed->second.origin, message)};
  }
  if (is_client(message.dest)) {
    const Request* const request = request_of(message);
    if (request != nullptr && request->origin != self_)
      return {envelope(request->origin, request->origin, message)};
    // The program has forwarded the request in its own way, so any node may have the client.
    if (request == nullptr && has_heard_of_clients_) {
      for (const std::string& node : nodes_) {
        if (node != self_) all.push_back(envelope(node, node, message));
      }
    }
  }
  all.push_back(std::move(message));
  return all;
}

std::optional<Message> Relay::for_own_client(Message reply) const {
  const Request* const request = request_of(reply);
  if (request == nullptr || request->origin != self_) return std::nullopt;
  reply.src = self_;
  return reply;
}

std::optional<Message> Relay::incoming(Message message) {
  std::string origin = self_;
  if (nodes_.contains(message.src) && message.type() == envelope_type) {
    const Value outer = std::move(message.body);
    origin = outer.string_or("origin", "");
    message = {outer.string_or("src", ""), outer.string_or("dest", ""), outer.field_or_nil("body")};
    if (message.dest != self_) return for_own_client(std::move(message));
  }
  if (is_client(message.src)) {
    requests_[message.src] = {message.body.field_or_nil("msg_id"), origin};
  } else if (nodes_.contains(message.src) && !has_heard_of_clients_) {
    constexpr int max_depth = 4;
    has_heard_of_clients_ = names_client(message.body, max_depth);
  }
  return message;
}

}  // namespace faultrig::host
