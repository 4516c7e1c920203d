// A bank whose accounts lie on many nodes. Money travels between them in letters, and a read shows
// all accounts as they were in one consistent cut, though nobody stands still for it: who begins a
// snapshot records its own accounts and sends a marker along every channel; who gets its first
// marker does the same; and what comes over a channel before its marker was on its way and belongs
// to the snapshot.
//
// Source: Chandy and Lamport, "Distributed Snapshots" (1985).
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "targets/snapshot/bugs.hpp"
#include "targets/snapshot/links.hpp"
#include "targets/snapshot/options.hpp"

namespace faultrig::snapshot {

// Who waits for a record to be safe.
struct Waiting {
  Place asked_by = 0;
  bool is_transfer = false;  // whose node is then told
  Cut cut = {};              // what was recorded, and for whom
  Place cut_for = 0;
};

class SnapshotNode final : public ClusterNode<SnapshotNode, PeerMessage, Record, Waiting> {
 public:
  explicit SnapshotNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

  // For invariants: money in the accounts of this node and on its way from it.
  const Balances& balances() const { return balances_; }

 private:
  friend ClusterNode;
  struct Recording {
    std::map<std::string, Place> snapshots;  // for which it is: one, and who has begun it
    Balances balances;
    std::set<Place> open;  // channels whose marker has not come
    NodeTime since{};
  };
  struct Transfer {
    Message message;
    NodeTime since{};
  };
  struct Reading {  // a snapshot that this node has begun for its clients
    std::vector<Message> readers;
    Balances balances;
    std::set<Place> missing;
    NodeTime since{};
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, const Waiting& waiting);
  void handle(Place from, const Ask& ask);
  void handle(Place from, const Told& told);
  void handle(Place from, const Letter& letter);
  void handle(Place from, const Have& have);
  void handle(Place from, const Cut& cut);

  // snapshots.cpp
  void begin_snapshot();
  void record(const std::string& snapshot, Place begun_by);
  void send_markers(const std::string& snapshot, Place begun_by);
  void take_marker(Place from, const Letter& marker);
  void record_money(Place from, const Letter& letter);
  void close_if_complete(const std::string& snapshot);
  void give_up_late_ones();

  // Under which the recording of a snapshot is kept.
  std::string place_of(const std::string& snapshot) const {
    return bugs_.has(Bug::snap_mixes_snapshots) ? "" : snapshot;
  }
  void apply(const Record& record);
  void post(Place to, Letter letter, std::int64_t from_account, const Ask& ask, Place asked_by);
  Place home_of(std::int64_t account) const { return account % cluster_size(); }

  Config config_;
  BugSet bugs_;
  Balances balances_;
  Links links_;
  std::set<std::string> done_;                 // transfers, by their ids
  std::map<std::string, Transfer> transfers_;  // of clients of this node
  std::vector<Message> readers_;               // who wait for the next snapshot
  std::map<std::string, Reading> readings_;
  std::map<std::string, Recording> recordings_;
  std::set<std::string> seen_;  // snapshots for which it has sent markers, over restarts
  std::vector<std::pair<std::string, Place>> late_markers_;  // of a planted bug
  std::string life_;                                         // in front of ids
  std::int64_t last_id_ = 0;
};

}  // namespace faultrig::snapshot
