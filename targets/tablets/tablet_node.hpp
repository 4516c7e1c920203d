// A key-value store whose keys lie in tablets, ranges that split and move between servers. The
// first node is the master, and keeps the log; the others serve tablets.
//
// A server has its tablet in memory and answers from there. A write goes into the log first, which
// takes it only from the present owner; so nothing is lost with a server, and the next owner begins
// with what the log says. Reads need a lease. The master gives a tablet away when the old owner has
// heard that it is none any more, or when its lease is over.
//
// The methods lie in files by role: tablet_node.cpp (clients and servers), master.cpp.
//
// Source: Chang et al., "Bigtable: A Distributed Storage System for Structured Data" (2006).
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "targets/kit/registers.hpp"
#include "targets/tablets/bugs.hpp"
#include "targets/tablets/messages.hpp"
#include "targets/tablets/options.hpp"

namespace faultrig::tablets {

class TabletNode final : public ClusterNode<TabletNode, PeerMessage, Record, Place> {
 public:
  explicit TabletNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place master = 0;
  struct Request {
    Place from = 0;
    Ask ask;
  };
  struct Served {  // a tablet of this server
    bool is_loaded = false;
    RegisterMap registers;
    std::deque<Request> requests;  // in order; the first may be on its way to the log
    std::set<std::int64_t> numbers;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, Place waiting);
  void handle(Place from, const Table& table);
  void handle(Place from, const Ask& ask);
  void handle(Place from, const HandedBack& back);
  void handle(Place from, const Content& content);
  void handle(Place from, const Appended& appended);
  void go_on(std::int64_t epoch);

  // master.cpp
  void handle(Place from, const Beat& beat);
  void handle(Place from, const Load& load);
  void handle(Place from, const Append& append);
  void begin_as_master();
  void look_after_tablets();
  void change_something(std::vector<Tablet>& tablets, std::int64_t last_epoch);
  void give(Tablet& tablet);          // to a server that is there, if any is
  bool has_left(Place server) const;  // it goes by the present table, or has no lease any more

  const Tablet* tablet_of(const Value& key) const;
  const Tablet* tablet_with(std::int64_t epoch) const;

  Config config_;
  BugSet bugs_;
  Random chance_{0};
  Table table_;
  WaitingClients clients_;
  std::map<std::int64_t, Served> served_;  // by epoch, which no two tablets share
  NodeTime lease_until_{};
  std::int64_t life_ = 0;

  // The master.
  bool is_writing_ = false;  // the next table is on its way to the disk
  std::map<Place, NodeTime> granted_;
  std::map<Place, Beat> beats_;            // the last of each server
  std::map<std::int64_t, Place> leaving_;  // old owners, by the first position of the tablet
  NodeTime changed_{};
  RegisterMap log_;                      // what all writes have come to
  std::map<std::int64_t, bool> writes_;  // by number; whether they are on the disk
  std::set<std::int64_t> split_off_;     // first positions of new tablets
};

}  // namespace faultrig::tablets
