// One node of a key-value store whose servers stand in a chain. The head orders the writes and
// hands them on; each server passes on what is on its disk; and the tail answers. What the tail
// has, all have, so it also answers reads, alone, once the master has said that it still is the
// tail.
//
// With `craq` every server of the chain answers reads of keys whose last write it knows to be done.
//
// The first node is the master. Any node takes requests and hands them on. The methods lie in files
// by role: chain_node.cpp (for clients, and the master), server.cpp.
//
// Source: van Renesse and Schneider, "Chain Replication for Supporting High Throughput and
// Availability" (2004); Terrace and Freedman, "Object Storage on CRAQ" (2009).
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "targets/chain_kv/bugs.hpp"
#include "targets/chain_kv/master.hpp"
#include "targets/chain_kv/options.hpp"
#include "targets/kit/registers.hpp"

namespace faultrig::chain_kv {

// The life of a log in which a record was written: after it was emptied, older ones do not count.
struct Written {
  std::int64_t log = 0;
};

class ChainNode final : public ClusterNode<ChainNode, PeerMessage, Record, Written> {
 public:
  explicit ChainNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place master_place = 0;
  struct Request {  // of a client of this node
    Message message;
    NodeTime since{};
  };
  struct Read {
    Place asked_by = 0;
    Ask ask;
    std::int64_t check = 0;  // that has to be answered first
  };
  struct Waiter {  // for the first so many entries to be safe everywhere
    std::int64_t entries = 0;
    Place asked_by = 0;
    Answered answer;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, const Written& written);
  void handle(Place from, const Ping& ping);
  void handle(Place from, const Viewed& viewed);
  void handle(Place from, const Ask& ask);
  void handle(Place from, const Answered& answered);
  void handle(Place from, const Check& check);
  void handle(Place from, const Complete& complete);
  void change_view(View view);

  // server.cpp
  void handle(Place from, const Updates& updates);
  void handle(Place from, const Got& got);
  void handle(Place from, const Checked& checked);
  void handle(Place from, const Committed& committed);
  void take(Entry entry);
  void note(const Entry& entry);
  void read_if_clean(const Ask& ask);
  void recover_entry(const Entry& entry);
  void empty();
  void feed();
  void read(Place asked_by, const Ask& ask);
  void answer_waiters();
  bool is_head() const { return !view_.chain.empty() && view_.chain.front() == place(); }
  bool is_tail() const { return !view_.chain.empty() && view_.chain.back() == place(); }
  Place before() const;  // from whom entries come; nobody: this one is the head, or outside
  Place behind() const;  // to whom they go
  std::int64_t size() const { return static_cast<std::int64_t>(entries_.size()); }

  Config config_;
  BugSet bugs_;
  View view_;
  Master master_;
  bool is_changing_ = false;  // a view is on its way to the disk of the master
  std::map<std::string, Request> requests_;
  std::string life_;
  std::int64_t last_id_ = 0;

  std::vector<Entry> entries_;
  std::set<std::string> ids_;
  RegisterMap values_;
  std::map<Value, std::int64_t> last_writes_;  // the number of the entry, by key
  std::int64_t committed_ = 0;                 // so many entries are done, as the tail has said
  std::int64_t log_ = 0;                       // grows when it is emptied
  std::int64_t emptied_ = 0;                   // for the joining that began in this view
  std::int64_t safe_ = 0;                      // so many entries are on the disk
  std::int64_t given_ = 0;                     // ... were sent to the next server
  std::int64_t there_ = -1;                    // ... are on its disk; -1: it has not said
  bool is_fed_ = false;  // the server that joins has everything, and must go on having it
  std::deque<Waiter> waiters_;
  std::vector<Read> reads_;
  std::int64_t last_check_ = 0, answered_check_ = 0;
};

}  // namespace faultrig::chain_kv
