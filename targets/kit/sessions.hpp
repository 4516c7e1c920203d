// Client sessions, for replicated state: a request that arrives twice (a client library's retry, a
// message that the network repeated) takes effect once and gets the same answer.
//
//   return sessions.reply_once(client, id, fingerprint, [&] { return execute(...); });
//
// Source: Ongaro's dissertation on Raft (2014), section 6.3. A session is identified by the
// client's name (`src`), and a request by its msg_id, which a client must not reuse. A fingerprint
// of the request detects reuse anyway, as happens when people type requests by hand. Eviction is
// deterministic, so all replicas agree, and snapshots include the sessions.
//
// The last `max_replies` replies are kept, across all clients. Evicting one raises its client's
// floor to that msg_id. An unknown request at or below the floor may have taken effect, so it gets
// an indefinite error. The `max_clients` most recent clients are kept. Evicting a client loses its
// floor, so a duplicate that arrives after that is executed again.
//
// Cost: O(log n) per request, or O(1) if a client's ids increase. A new client beyond the limit
// costs one pass over the clients, and to_value sorts them.
#pragma once

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <limits>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include "checkers/history/short_text.hpp"
#include "harness/node/node.hpp"
#include "targets/kit/fields.hpp"

namespace faultrig {

struct SessionLimits {
  std::size_t max_replies = 4096;
  std::size_t max_clients = 10000;
  bool answers_repeats = true;  // false is a planted bug: duplicates are not detected
};

class Sessions {
 public:
  explicit Sessions(SessionLimits limits) : limits_(limits) {}
  const SessionLimits& limits() const { return limits_; }

  // Returns the cached reply to a duplicate, an error if the request is too old to tell, or nullopt
  // if it should be executed.
  std::optional<Value> reply_to(const std::string& client, std::int64_t id,
                                std::uint64_t fingerprint) const {
    const auto at = clients_.find(client);
    return at == clients_.end() ? std::nullopt : reply_in(*at, id, fingerprint);
  }
  // Caches the reply, which must be a map.
  void remember(const std::string& client, std::int64_t id, std::uint64_t fingerprint,
                Value reply) {
    remember(session_of(client), {id, fingerprint, 0, std::move(reply)});
  }
  // Calls `execute` for a new request, and caches and returns its reply. A duplicate gets the
  // cached reply instead, and a request that is too old to tell gets an indefinite error.
  template <typename Execute>
  Value reply_once(const std::string& client, std::int64_t id, std::uint64_t fingerprint,
                   const Execute& execute) {
    const std::size_t known = clients_.size();
    NamedClient& session = session_of(client);
    const bool is_new = clients_.size() > known;
    std::optional<Value> reply = is_new ? std::nullopt : reply_in(session, id, fingerprint);
    if (!reply) remember(session, {id, fingerprint, 0, reply.emplace(execute())});
    return *std::move(reply);
  }

  // Returns a hash of the contents, in O(1). Equal contents have equal digests.
  std::uint64_t digest() const { return combine(digest_, next_order_); }
  // Returns the number of cached replies, across all clients.
  std::size_t replies() const { return replies_; }
  std::size_t clients() const { return clients_.size(); }

  Value to_value() const {
    std::vector<StoredClient> stored;
    for (const auto& [name, client] : clients_) {
      std::vector<StoredReply> replies;
      for (const Reply& reply : client.replies) {
        replies.emplace_back(reply.id, reply.fingerprint, reply.order, reply.body);
      }
      stored.emplace_back(name, client.floor, client.last_order, std::move(replies));
    }
    std::ranges::sort(
        stored, {}, [](const StoredClient& client) -> auto& { return std::get<0>(client); });
    return Value::map({{"next", next_order_}, {"clients", field_value(stored)}});
  }
  // Returns nullopt if the value is not from to_value, or holds a reply that is not a map. Evicts
  // the oldest entries beyond `limits`. Cost: O(n log n).
  static std::optional<Sessions> from_value(const Value& value, SessionLimits limits) {
    const Value* next = value.find("next");
    const Value* clients = value.find("clients");
    if (next == nullptr || !next->is_integer() || clients == nullptr) return std::nullopt;
    using Bounds = std::numeric_limits<std::int64_t>;
    const auto stored =
        field_from<std::vector<StoredClient>>(*clients, Bounds::min(), Bounds::max());
    if (!stored) return std::nullopt;
    std::vector<std::uint64_t> reply_orders;
    std::vector<std::uint64_t> client_orders;
    for (const auto& [name, floor, last_order, replies] : *stored) {
      if (!are_replies(replies)) return std::nullopt;
      client_orders.push_back(last_order);
      for (const StoredReply& reply : replies) reply_orders.push_back(std::get<2>(reply));
    }
    std::ranges::sort(reply_orders, std::greater());
    if (std::ranges::adjacent_find(reply_orders) != reply_orders.end()) return std::nullopt;
    std::ranges::sort(client_orders, std::greater());
    const std::uint64_t first_reply = first_kept(reply_orders, limits.max_replies);
    const std::uint64_t first_client = first_kept(client_orders, limits.max_clients);

    Sessions result(limits);
    result.next_order_ = static_cast<std::uint64_t>(next->as_integer());
    std::unordered_set<std::string_view> names;
    for (const auto& [name, floor, last_order, replies] : *stored) {
      if (!names.insert(name).second) return std::nullopt;
      if (last_order < first_client) continue;
      std::int64_t highest_forgotten = floor;
      for (const auto& [id, fingerprint, order, body] : replies) {
        if (order < first_reply) {
          highest_forgotten = std::max(highest_forgotten, id);
        } else {
          result.put(result.session_of(name), {id, fingerprint, order, body});
        }
      }
      result.set_bounds(result.session_of(name).second, highest_forgotten, last_order);
    }
    return result;
  }

 private:
  // The snapshot format. Fingerprints and orders are stored as signed integers with the same bits.
  using StoredReply = std::tuple<std::int64_t, std::uint64_t, std::uint64_t, Value>;
  using StoredClient =
      std::tuple<std::string, std::int64_t, std::uint64_t, std::vector<StoredReply>>;
  // Whether these can be one client's replies: their ids rise, and each has a body.
  static bool are_replies(const std::vector<StoredReply>& replies) {
    const auto id = [](const StoredReply& reply) { return std::get<0>(reply); };
    const auto is_body = [](const StoredReply& reply) { return std::get<3>(reply).is_map(); };
    return std::ranges::adjacent_find(replies, std::greater_equal(), id) == replies.end() &&
           std::ranges::all_of(replies, is_body);
  }
  // Returns the lowest order to keep so that at most `most` remain. `orders` is descending.
  static std::uint64_t first_kept(const std::vector<std::uint64_t>& orders, std::size_t most) {
    return orders.size() > most ? orders[most] + 1 : 0;
  }
  struct Reply {
    std::int64_t id = 0;
    std::uint64_t fingerprint = 0;
    std::uint64_t order = 0;  // a sequence number across all clients
    Value body;
    std::uint64_t digest = 0;
  };
  struct Client {
    std::int64_t floor = -1;  // the highest msg_id whose reply was evicted
    std::uint64_t last_order = 0;
    std::uint64_t name_hash = 0;
    std::uint64_t digest = 0;   // without the replies
    std::deque<Reply> replies;  // by id
  };
  // Identifies a reply in the eviction queue.
  struct EvictionEntry {
    std::uint64_t order = 0;
    std::string client;
    std::int64_t id = 0;
  };

  // Returns the lower bound of `id` in a client's replies. The common case is a new highest id.
  template <typename Replies>
  static std::ranges::iterator_t<Replies> reply_lower_bound(Replies& replies, std::int64_t id) {
    if (replies.empty() || replies.back().id < id) return replies.end();
    return std::ranges::lower_bound(replies, id, {}, &Reply::id);
  }
  using NamedClient = std::pair<const std::string, Client>;
  // Returns the client's session, and creates it if there is none.
  NamedClient& session_of(const std::string& name) {
    const auto [at, is_first] = clients_.try_emplace(name);
    if (is_first) at->second.name_hash = stable_hash(std::string_view(name));
    return *at;
  }
  // Returns the session's cached reply to a duplicate, an indefinite error if the request is too
  // old to tell, or nullopt if it should be executed.
  std::optional<Value> reply_in(const NamedClient& session, std::int64_t id,
                                std::uint64_t fingerprint) const {
    const auto& [name, client] = session;
    if (!limits_.answers_repeats) return std::nullopt;
    const auto reply = reply_lower_bound(client.replies, id);
    if (reply != client.replies.end() && reply->id == id) {
      return reply->fingerprint == fingerprint ? std::optional(reply->body) : std::nullopt;
    }
    if (id > client.floor) return std::nullopt;
    return Value(error_body(
        ErrorCode::timeout,
        fmt::format("request {} of {} is older than its session remembers; whether it took effect "
                    "is not known",
                    id, name)));
  }
  // Stores the reply as the newest one, and evicts whatever exceeds the limits.
  void remember(NamedClient& session, Reply reply) {
    reply.order = next_order_++;
    put(session, std::move(reply));
    if (order_.size() > 2 * replies_ + 16) {
      std::erase_if(order_, [&](const EvictionEntry& place) { return is_outdated(place); });
    }
    while (replies_ > limits_.max_replies) forget_oldest_reply();
    while (clients_.size() > limits_.max_clients) forget_oldest_client();
  }
  // Caches the reply in the session, replacing one with the same id, and updates the digest. It
  // evicts nothing.
  void put(NamedClient& session, Reply reply) {
    auto& [name, client] = session;
    const std::uint64_t who = combine(client.name_hash, static_cast<std::uint64_t>(reply.id));
    // Most replies are the same as the one before.
    if (reply.body != last_body_) {
      last_body_ = reply.body;
      last_hash_ = stable_hash(last_body_);
    }
    reply.digest = combine(combine(combine(who, reply.fingerprint), reply.order), last_hash_);
    digest_ += reply.digest;
    if (is_order_kept_) order_.push_back({reply.order, name, reply.id});
    set_bounds(client, client.floor, reply.order);
    const auto place = reply_lower_bound(client.replies, reply.id);
    if (place != client.replies.end() && place->id == reply.id) {
      digest_ -= place->digest;
      *place = std::move(reply);
      return;
    }
    ++replies_;
    if (place == client.replies.end()) {
      client.replies.push_back(std::move(reply));
    } else {
      client.replies.insert(place, std::move(reply));
    }
  }
  // Sets the client's highest evicted msg_id (`floor`) and the sequence number of its latest reply,
  // and updates the digest.
  void set_bounds(Client& client, std::int64_t floor, std::uint64_t last_order) {
    client.floor = floor;
    client.last_order = last_order;
    digest_ -= client.digest;
    client.digest =
        combine(combine(client.name_hash, static_cast<std::uint64_t>(floor)), last_order);
    digest_ += client.digest;
  }
  // Returns whether the reply has been evicted or replaced since it was queued.
  bool is_outdated(const EvictionEntry& place) const {
    const auto client = clients_.find(place.client);
    if (client == clients_.end()) return true;
    const auto reply = reply_lower_bound(client->second.replies, place.id);
    return reply == client->second.replies.end() || reply->order != place.order;
  }
  void build_eviction_queue() {
    for (const auto& [name, client] : clients_) {
      for (const Reply& reply : client.replies) order_.push_back({reply.order, name, reply.id});
    }
    std::ranges::sort(order_, {}, &EvictionEntry::order);
    is_order_kept_ = true;
  }
  void forget_oldest_reply() {
    if (!is_order_kept_) build_eviction_queue();
    while (is_outdated(order_.front())) order_.pop_front();
    const EvictionEntry& oldest = order_.front();
    Client& client = clients_.at(oldest.client);
    const auto reply = reply_lower_bound(client.replies, oldest.id);
    digest_ -= reply->digest;
    client.replies.erase(reply);
    --replies_;
    set_bounds(client, std::max(client.floor, oldest.id), client.last_order);
    order_.pop_front();
  }
  void forget_oldest_client() {
    const auto oldest = std::ranges::min_element(
        clients_, {}, [](const auto& session) { return session.second.last_order; });
    for (const Reply& reply : oldest->second.replies) digest_ -= reply.digest;
    replies_ -= oldest->second.replies.size();
    digest_ -= oldest->second.digest;
    clients_.erase(oldest);
  }

  SessionLimits limits_;
  std::unordered_map<std::string, Client, NameHash, SameName> clients_;
  // The eviction queue, oldest first. It has every cached reply and some outdated entries. It can
  // be rebuilt from the replies, so snapshots omit it, and it stays empty until the first eviction.
  std::deque<EvictionEntry> order_;
  bool is_order_kept_ = false;
  std::size_t replies_ = 0;
  std::uint64_t next_order_ = 1;
  std::uint64_t digest_ = 0;  // the sum over clients and replies
  Value last_body_;           // the last reply stored; last_hash_ caches its hash
  std::uint64_t last_hash_ = stable_hash(Value());
};

}  // namespace faultrig
