// Whom a node knows, as rules without I/O. The distance of two ids is their exclusive or. For each
// length of a distance there is a bucket with up to k contacts, so a node knows its neighbours
// well and some of each half of the world. A full bucket keeps its old contacts while they answer.
// Cost: linear in the contacts, of which there are k log n.
#pragma once

#include <algorithm>
#include <bit>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include "targets/kit/cluster_node.hpp"

namespace faultrig::kademlia {

using Id = std::int64_t;

inline Id id_of_key(const Value& key) { return static_cast<Id>(stable_hash(key) >> 32); }
inline Id id_of_node(Place node) { return id_of_key(Value::list({"node", node})); }

class RoutingTable {
 public:
  struct Contact {
    Place node = 0;
    bool is_silent = false;  // it has missed its last question
  };

  RoutingTable(Id own, std::size_t k, bool evicts_live)
      : own_(own), k_(k), evicts_live_(evicts_live) {}

  // Gives the contact that has made room for it.
  std::optional<Contact> heard(Place node) {
    std::vector<Contact>& bucket = bucket_of(node);
    std::erase_if(bucket, [&](const Contact& contact) { return contact.node == node; });
    std::optional<Contact> evicted;
    if (bucket.size() >= k_) {
      const auto old =
          evicts_live_ ? bucket.begin() : std::ranges::find(bucket, true, &Contact::is_silent);
      if (old == bucket.end()) return std::nullopt;
      evicted = *old;
      bucket.erase(old);
    }
    bucket.push_back({node});
    return evicted;
  }
  // It stays until somebody takes its place: this node may be the one that is cut off.
  void missed(Place node) {
    for (Contact& contact : bucket_of(node)) contact.is_silent |= contact.node == node;
  }

  std::vector<Place> contacts() const {
    std::vector<Place> all;
    for (const auto& [length, bucket] : buckets_) {
      for (const Contact& contact : bucket) all.push_back(contact.node);
    }
    return all;
  }

 private:
  std::vector<Contact>& bucket_of(Place node) {
    return buckets_[std::bit_width(static_cast<std::uint64_t>(own_ ^ id_of_node(node)))];
  }

  Id own_;
  std::size_t k_;
  bool evicts_live_;
  std::map<std::uint64_t, std::vector<Contact>> buckets_;  // heard longest ago first
};

}  // namespace faultrig::kademlia
