// A bank over many nodes with snapshot isolation and no coordinator that has to live. A transaction
// locks the accounts that it changes, draws a later stamp, and commits one of them, its primary:
// from then on it has happened. A node that finds a lock that was left behind asks the primary what
// became of it.
//
// Any node carries out transactions for clients; the first one gives out the stamps as well. The
// methods lie in files by role: transactions.cpp, percolator_node.cpp (accounts, and the oracle).
//
// Source: Peng and Dabek, "Large-scale Incremental Processing Using Distributed Transactions and
// Notifications" (2010), section 2.2.
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "targets/percolator/bugs.hpp"
#include "targets/percolator/options.hpp"
#include "targets/percolator/store.hpp"

namespace faultrig::percolator {

// Told to a node once a record is safe.
struct Waiting {
  std::optional<PeerMessage> message;
  Place to = 0;
};

class PercolatorNode final : public ClusterNode<PercolatorNode, PeerMessage, Record, Waiting> {
 public:
  explicit PercolatorNode(Config config = {}, BugSet bugs = {})
      : config_(config),
        bugs_(bugs),
        store_({bugs.has(Bug::perc_reads_through_locks), bugs.has(Bug::perc_no_conflicts),
                bugs.has(Bug::perc_reads_latest)}) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place oracle = 0;
  enum class Stage { beginning, reading, locking, stamping, committing };
  struct Transaction {  // of a client of this node
    Message client;
    NodeTime since{};
    Stage stage = Stage::beginning;
    Stamp start = 0, stamp = 0;
    std::set<Account> missing;  // balances that have not come
    std::map<Account, std::int64_t> balances;
    bool is_transfer = false;
    Account from = 0, to = 0;
    std::int64_t amount = 0;
  };
  using Transactions = std::map<std::string, Transaction>;
  struct Reader {
    Place from = 0;
    Get get;
  };
  struct Later {  // what may be told when so many records are safe
    std::int64_t records = 0;
    Place to = 0;
    PeerMessage message;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_safe(const Record& record, const Waiting& waiting);

  // The oracle.
  void handle(Place from, const Draw& draw);
  void give_out_stamps();

  // Accounts.
  void handle(Place from, const Get& get);
  void handle(Place from, const Lock& lock);
  void handle(Place from, const Commit& commit);
  void handle(Place from, const Undo& undo);
  void handle(Place from, const AskFate& ask);
  void handle(Place from, const Fate& fate);
  void answer_readers();
  void ask_for_fates();
  void apply(const Record& record);
  void write(Record record, Waiting waiting = {});
  void tell_when_safe(Place to, PeerMessage message);
  Place home_of(Account account) const { return account % cluster_size(); }

  // transactions.cpp
  void on_request(const Message& request);
  void handle(Place from, const Drawn& drawn);
  void handle(Place from, const Got& got);
  void handle(Place from, const Locked& locked);
  void handle(Place from, const Committed& committed);
  void begin_transfer(const std::string& id, Transaction& transaction);
  void lock(const std::string& id, const Transaction& transaction, Account account);
  void commit(const std::string& id, const Transaction& transaction, Account account);
  void give_up(Transactions::iterator transaction, ErrorCode code, const std::string& why);
  void give_up_late_ones();

  Config config_;
  BugSet bugs_;
  Store store_;
  std::map<Account, NodeTime> locked_at_;
  std::vector<Reader> readers_;  // behind a lock
  std::int64_t written_ = 0, safe_ = 0;
  std::deque<Later> later_;

  Stamp last_ = 0, reserved_ = 0, usable_ = 0;
  bool is_reserving_ = false;
  std::deque<std::pair<Place, Draw>> draws_;

  Transactions transactions_;
  std::string life_;
  std::int64_t last_id_ = 0;
};

}  // namespace faultrig::percolator
