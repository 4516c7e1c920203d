// Transactions over keys that lie on many nodes, in the order of their stamps, which is also the
// order in which they happened. A stamp is a time that has not come yet anywhere, and a transaction
// is done when it has passed everywhere. So whoever begins later gets a later stamp, without asking
// anybody, and reads as of now need no locks.
//
// Those that write lock their keys and commit in two phases. A key that is locked is refused, so
// nobody waits for anybody in a cycle. A node that finds a lock that was left behind asks the
// coordinator; what it does not know was undone.
//
// The methods lie in files by role: spanner_node.cpp (clients and coordinators), shard.cpp.
//
// Source: Corbett et al., "Spanner: Google's Globally-Distributed Database" (2012).
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "targets/kit/true_time.hpp"
#include "targets/spanner/bugs.hpp"
#include "targets/spanner/messages.hpp"
#include "targets/spanner/options.hpp"

namespace faultrig::spanner {

struct Waiting {  // for a record to be safe
  std::optional<PeerMessage> message;
  Place to = 0;
};

class SpannerNode final : public ClusterNode<SpannerNode, PeerMessage, Record, Waiting> {
 public:
  explicit SpannerNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  struct Transaction {  // of a client of this node
    Message client;
    NodeTime since{};
    Accesses accesses;
    std::set<Place> nodes;
    std::set<Place> missing;  // that have not answered
    Stamp stamp = 0;
    bool is_decided = false;
  };
  struct Lock {
    Locked locked;
    NodeTime since{};
  };
  struct Reader {
    Place from = 0;
    Read read;
    NodeTime since{};
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, const Waiting& waiting);
  void handle(Place from, const AskTime& ask);
  void handle(Place from, const TimeAnswer& time);
  void handle(Place from, const Prepared& prepared);
  void handle(Place from, const AskFate& ask);
  void handle(Place from, const Values& values);
  TimeInterval time() const;
  bool knows_time() const { return place() == 0 || true_time_.is_known(); }
  void begin(std::int64_t number);
  void take_values(Transaction& transaction, const Accesses& accesses);
  void answer_client(Transaction& transaction);
  void undo(std::int64_t number, std::string_view why);
  void finish_what_has_passed();

  // shard.cpp
  void handle(Place from, const Prepare& prepare);
  void handle(Place from, const Outcome& outcome);
  void handle(Place from, const Read& read);
  void apply(const Outcome& outcome);
  void answer_readers();
  void ask_for_fates();
  const Value& value_at(const Value& key, Stamp stamp) const;
  Place home_of(const Value& key) const {
    return static_cast<Place>(stable_hash(key) % static_cast<std::uint64_t>(cluster_size()));
  }

  Config config_;
  BugSet bugs_;
  TrueTime true_time_{config_.clock_ratio};
  NodeTime last_sync_{};
  std::int64_t last_number_ = 0;
  std::map<std::int64_t, Transaction> transactions_;
  std::map<std::int64_t, Stamp> decided_;  // that have committed

  std::map<Value, std::map<Stamp, Value>> values_;
  std::map<std::int64_t, Lock> locks_;  // by transaction
  std::map<Value, std::int64_t> locked_;
  std::set<std::int64_t> ended_;  // transactions that had locks here
  std::vector<Reader> readers_;   // who wait for a lock
  Stamp promised_ = 0;
};

}  // namespace faultrig::spanner
