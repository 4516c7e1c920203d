// One node of a multi-version transactional store. The first node is the primary: it hands out
// snapshots and locks, certifies commits and writes the log. Every node accepts transactions from
// clients and reads from its own replica of the log.
//
// To begin a transaction, a node asks the primary to lock the write set. The primary refuses, or
// returns its last durable commit as the snapshot. The node waits for its replica to reach the
// snapshot, reads, and sends the writes. The primary checks the locks and, for serializability,
// that the read set has not changed. It replies once the commit is durable.
//
// Sources: snapshot isolation with locks instead of first committer wins, Berenson et al. (1995);
// snapshots at copies, Elnikety, Pedone, Zwaenepoel, "Database Replication Using Generalized
// Snapshot Isolation" (2005); checking reads at the commit, Kung and Robinson (1981).
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/durable_log.hpp"
#include "targets/kit/fields.hpp"
#include "targets/mvcc_kv/bugs.hpp"
#include "targets/mvcc_kv/commit_log.hpp"
#include "targets/mvcc_kv/messages.hpp"
#include "targets/mvcc_kv/options.hpp"

namespace faultrig::mvcc_kv {

// The manifest's numeric options, plus the isolation level.
struct MvccConfig : Config {
  bool is_serializable = true;  // the option `isolation`; false means snapshot isolation
};

inline constexpr TimerId tick_timer = 1;

struct Waiter {  // a transaction that waits for its commit to be durable
  std::string tx;
  Place node = 0;
};

// Writes are logged in batches. The last write's context lists the batch's waiting transactions.
class MvccNode final
    : public ClusterNode<MvccNode, PeerMessage, Write, std::optional<std::vector<Waiter>>> {
 public:
  explicit MvccNode(MvccConfig config = {}, BugSet bugs = {})
      : ClusterNode(!bugs.has(Bug::mvcc_lost_commit), log_file), config_(config), bugs_(bugs) {}
  // Returns a one-line summary of the node's current state.
  std::string describe() const override;

  // For invariants and tests.
  const CommitLog& log() const { return log_; }
  bool is_serializable() const { return config_.is_serializable; }

 private:
  friend ClusterNode;
  static constexpr Place first = 0;
  struct Transaction {  // a transaction from one of this node's clients
    Message request = {};
    std::vector<Access> accesses = {};  // reads are filled in as they execute
    NodeTime since{};
    std::optional<Begun> begun = {};  // the primary's reply, with the snapshot
    bool is_sent = false;             // whether Commit has been sent
  };
  using Transactions = std::map<std::string, Transaction>;
  // The primary's record of a transaction that asked for locks. It is never erased, so a duplicate
  // message cannot decide it twice.
  struct LockHolder {
    NodeTime since{};
    Timestamp snapshot = 0;
    bool is_expired = false;
    bool is_decided = false;
  };

  // Returns the last commit that transactions on this node may see.
  Timestamp last_visible() const;
  // Picks a new incarnation id and starts the timer. Only the primary recovers its log from disk.
  void on_start(const Start& start);
  // Expires old transactions and locks, and fetches the log if a transaction waits for its
  // snapshot.
  void on_timer(TimerId timer);
  // Sends the message, or handles it at once if `to` is this node.
  void tell(Place to, PeerMessage message);
  // Asks the primary for the writes that follow the end of this node's log.
  void fetch_log() { tell(first, FetchLog{.log_index = log_.size()}); }
  // Appends the primary's writes to the local replica, fetches more if it still lags, and runs the
  // transactions whose snapshots have arrived.
  void handle(Place from, const LogBatch& message);
  // Validates a client's transaction, and asks the primary for a snapshot and its write locks.
  void on_request(const Message& request);
  // Records the snapshot that the primary assigned, and runs the transaction if the replica has it.
  void handle(Place from, const Begun& message);
  // Tells the client that the primary has aborted its transaction.
  void handle(Place, const Refused& message) {
    on_decision(message.tx, message.incarnation, false);
  }
  // Tells the client that its transaction has committed.
  void handle(Place, const Committed& message) {
    on_decision(message.tx, message.incarnation, true);
  }
  // Replies to the client, unless the decision is from another incarnation than the snapshot.
  void on_decision(const std::string& tx, std::int64_t life, bool commits);
  // Once the replica has the snapshot, runs the accesses and sends Commit, or replies if none
  // writes.
  void read_snapshot(Transactions::iterator at);
  // Returns the key's value in the snapshot of `reader`, without that transaction's own writes.
  Value read(const Value& key, const Transactions::value_type& reader) const;
  // Fails the transactions that have timed out. The error is indefinite if Commit was already sent.
  void expire_transactions();

  // The primary's side.
  void recover_log(const DiskImage& disk);
  // On the primary, locks the write set and replies with a snapshot, or refuses if a key is locked.
  void handle(Place from, const Begin& message);
  // On the primary, logs the writes and replies once they are durable. It refuses if the locks have
  // expired or, under serializability, a key that was read has changed.
  void handle(Place from, const Commit& message);
  void handle(Place from, const FetchLog& message) { send_log(from, message.log_index); }
  void refuse_commit(Place node, const std::string& tx);
  void unlock(const std::string& tx);
  void expire_locks();
  // Logs the new writes as one batch, unless the previous batch is not durable yet.
  void write_out();
  // When the last write of a batch is durable, ships the batch to the replicas, releases the locks
  // of `waiters` and reports their commits. For other writes `waiters` is nullopt.
  void on_safe(const Write& write, const std::optional<std::vector<Waiter>>& waiters);
  // Sends `node` a batch of durable writes, starting at log index `from`.
  void send_log(Place node, std::size_t from);

  MvccConfig config_;
  BugSet bugs_;
  std::int64_t incarnation_ = 0;
  CommitLog log_;  // in memory; ClusterNode::log_ persists it

  Transactions transactions_;
  std::uint64_t transactions_taken_ = 0;

  std::map<std::string, LockHolder> begun_;
  std::map<Value, std::string> locks_;  // each locked key's holder
  std::vector<Waiter> waiters_;         // commits not yet submitted to the disk
  std::size_t written_ = 0, safe_ = 0;  // how many writes were submitted, and are durable
};

}  // namespace faultrig::mvcc_kv
