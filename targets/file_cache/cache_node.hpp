// Files on one server, and nodes that keep copies of what they have read. A copy comes with a
// lease: while that lasts, the node answers reads alone, and the server changes the file only after
// the node has said that it has forgotten it. If the node does not answer, the server waits until
// the lease is over. So nobody reads what was replaced.
//
// A node uses half of the lease, from the moment at which it asked: clocks may run up to twice as
// fast as others. A server that has started again has forgotten who has copies, and waits for as
// long as a lease lasts before it changes anything.
//
// The methods lie in files by role: cache_node.cpp (copies), server.cpp.
//
// Source: Gray and Cheriton, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File
// Cache Consistency" (1989); Howard et al., "Scale and Performance in a Distributed File System"
// (1988), which has the callbacks.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "targets/file_cache/bugs.hpp"
#include "targets/file_cache/messages.hpp"
#include "targets/file_cache/options.hpp"
#include "targets/kit/registers.hpp"

namespace faultrig::file_cache {

class CacheNode final : public ClusterNode<CacheNode, PeerMessage, Written, Place> {
 public:
  explicit CacheNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place server = 0;
  struct Copy {
    Value answer;
    NodeTime until{};
  };
  struct Job {
    Place asked_by = 0;
    HandedOn request;
  };
  struct File {
    std::int64_t version = 1;
    std::map<Place, NodeTime> leases;  // who has a copy, and until when
    std::deque<Job> jobs;              // in order; the first is under way
    bool is_writing = false;           // it is on its way to the disk
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Written& written, Place asked_by);
  void handle(Place from, const HandedBack& back);
  void handle(Place from, const Grant& grant);
  void handle(Place from, const Recall& recall);
  NodeTime lease_clock() const;

  // server.cpp
  void handle(Place from, const HandedOn& request);
  void handle(Place from, const Forgotten& forgotten);
  void go_on(const Value& name, File& file);
  bool may_write(const Value& name, File& file);

  Config config_;
  BugSet bugs_;
  WaitingClients clients_;
  std::map<std::int64_t, NodeTime> asked_;  // when a read went out
  std::map<Value, Copy> copies_;
  std::map<Value, std::int64_t> recalled_;  // versions that come too late

  RegisterMap contents_;
  std::map<Value, File> files_;
  std::set<std::int64_t> requests_;  // that have come already
  NodeTime begun_{};
};

}  // namespace faultrig::file_cache
