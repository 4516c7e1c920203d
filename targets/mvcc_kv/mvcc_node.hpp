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

#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"
#include "targets/kit/durable_log.hpp"
#include "targets/kit/fields.hpp"
#include "targets/mvcc_kv/bugs.hpp"
#include "targets/mvcc_kv/options.hpp"

namespace faultrig::mvcc_kv {

// The manifest's numeric options, plus the isolation level.
struct MvccConfig : Config {
  bool is_serializable = true;  // the option `isolation`; false means snapshot isolation
};

}  // namespace faultrig::mvcc_kv

// The messages, log records and client requests of mvcc_kv.
//
// - begin -> begun | refused: locks the write set and returns a snapshot
// - commit -> committed | refused: validates the read set and applies the writes
// - ask -> feed: fetches the log from an index on; the primary also pushes feeds

namespace faultrig::mvcc_kv {

using Timestamp = std::int64_t;  // numbers commits from 1; 0 is before the first

struct Write {
  Timestamp at = 0;  // the commit timestamp
  bool is_append = false;
  bool is_last = false;  // whether it is the last write of its commit
  Value key = {};
  Value value = {};
};

enum class Kind { begin, begun, refused, commit, committed, ask, feed };
inline constexpr std::array<std::string_view, 7> kind_names = {
    "begin", "begun", "refused", "commit", "committed", "ask", "feed"};

// The layout that all messages share. Fields that a message does not need stay empty.
template <Kind kind>
struct MessageOf {
  static constexpr std::string_view type = kind_names[static_cast<std::size_t>(kind)];
  std::string tx = {};             // the transaction's id; not in ask and feed
  std::int64_t life = 0;           // the primary's incarnation; a restart forgets open transactions
  Timestamp at = 0;                // begun: the snapshot; feed: the last durable commit
  std::size_t place = 0;           // ask, feed: an index into the log
  std::vector<Value> keys = {};    // begin: the write set; commit: keys that were only read
  std::vector<Write> writes = {};  // commit, feed
  static constexpr auto fields =
      std::tuple(field("at", &MessageOf::at), field("keys", &MessageOf::keys),
                 field("life", &MessageOf::life), field("place", &MessageOf::place),
                 field("tx", &MessageOf::tx), field("writes", &MessageOf::writes));
};
using Begin = MessageOf<Kind::begin>;
using Begun = MessageOf<Kind::begun>;
using Refused = MessageOf<Kind::refused>;
using Commit = MessageOf<Kind::commit>;
using Committed = MessageOf<Kind::committed>;
using Ask = MessageOf<Kind::ask>;
using Feed = MessageOf<Kind::feed>;
using PeerMessage = std::variant<Begin, Begun, Refused, Commit, Committed, Ask, Feed>;

// One access of a client's transaction: ["r", key, null], ["w", key, value] or ["append", key,
// element].
struct Access {
  std::string word;
  Value key;
  Value value;
  bool is_read() const { return word == "r"; }
  Write write() const { return {.is_append = word == "append", .key = key, .value = value}; }
};

struct TransactionBody {  // the body of a request, or of its reply with the reads filled in
  std::vector<Access> txn;
  static constexpr auto fields = std::tuple(field("txn", &TransactionBody::txn));
};

}  // namespace faultrig::mvcc_kv

namespace faultrig {

// On the disk and in messages: [at, is_append, is_last, key, value].
template <>
struct FieldForm<mvcc_kv::Write> {
  static Value to(const mvcc_kv::Write& write) {
    return Value::list({write.at, write.is_append, write.is_last, write.key, write.value});
  }
  static std::optional<mvcc_kv::Write> from(const Value& value, std::int64_t, std::int64_t) {
    if (!value.is_list() || value.as_list().size() != 5) return std::nullopt;
    const Value::List& parts = value.as_list();
    const auto at = field_from<mvcc_kv::Timestamp>(parts[0]);
    const auto is_append = field_from<bool>(parts[1]);
    const auto is_last = field_from<bool>(parts[2]);
    if (!at || !is_append || !is_last) return std::nullopt;
    return mvcc_kv::Write{*at, *is_append, *is_last, parts[3], parts[4]};
  }
};

template <>
struct FieldForm<mvcc_kv::Access> {
  static Value to(const mvcc_kv::Access& access) {
    return Value::list({access.word, access.key, access.value});
  }
  static std::optional<mvcc_kv::Access> from(const Value& value, std::int64_t, std::int64_t) {
    if (!value.is_list() || value.as_list().size() != 3) return std::nullopt;
    const Value::List& parts = value.as_list();
    const auto word = field_from<std::string>(parts[0]);
    if (word != "r" && word != "w" && word != "append") return std::nullopt;
    return mvcc_kv::Access{*word, parts[1], parts[2]};
  }
};

}  // namespace faultrig

namespace faultrig::mvcc_kv {

// The log of all committed writes, in one order for all keys. A key's value at any timestamp
// follows from its writes up to then, so old snapshots stay readable. The same writes are stored on
// disk, one per record, and shipped to the replicas.
//
// Cost: a read scans the writes to its key. Memory and disk grow with all writes ever made.

// Returns `held` with `elements` appended. A value that is neither a list nor nil becomes the first
// element.
inline Value with_appended(const Value& held, const Value::List& elements) {
  Value::List list;
  if (held.is_list()) list = held.as_list();
  if (!held.is_list() && !held.is_nil()) list.push_back(held);
  list.insert(list.end(), elements.begin(), elements.end());
  return Value(std::move(list));
}
// Returns the value of a key that held `held` before the write.
inline Value after(const Value& held, const Write& write) {
  return write.is_append ? with_appended(held, {write.value}) : write.value;
}

class CommitLog {
 public:
  void add(Write write) {
    places_[write.key].push_back(writes_.size());
    if (write.is_last) whole_ = write.at;
    writes_.push_back(std::move(write));
  }
  const std::vector<Write>& writes() const { return writes_; }
  std::size_t size() const { return writes_.size(); }
  // Returns the last commit with at least one write in the log.
  Timestamp last() const { return writes_.empty() ? 0 : writes_.back().at; }
  // Returns the last commit with all its writes in the log.
  Timestamp whole() const { return whole_; }

  // Returns the key's value as of commit `at`, or nil if it had not been written.
  Value read(const Value& key, Timestamp at) const {
    const auto places = places_.find(key);
    if (places == places_.end()) return {};
    Value held;
    Value::List appended;
    for (const std::size_t place : places->second) {
      const Write& write = writes_[place];
      if (write.at > at) break;
      if (write.is_append) {
        appended.push_back(write.value);
      } else {
        held = write.value;
        appended.clear();
      }
    }
    return appended.empty() ? held : with_appended(held, appended);
  }
  // Returns the last commit before `end` that wrote the key, or 0.
  Timestamp changed(const Value& key, Timestamp end) const {
    return last_that(key, [&](const Write& write) { return write.at < end; });
  }
  // Returns the last commit that wrote this value to the key, or 0.
  Timestamp writer_of(const Value& key, const Value& value) const {
    return last_that(key, [&](const Write& write) { return write.value == value; });
  }

 private:
  template <typename Condition>
  Timestamp last_that(const Value& key, Condition holds) const {
    const auto places = places_.find(key);
    if (places == places_.end()) return 0;
    for (auto place = places->second.rbegin(); place != places->second.rend(); ++place) {
      if (holds(writes_[*place])) return writes_[*place].at;
    }
    return 0;
  }

  std::vector<Write> writes_;
  std::map<Value, std::vector<std::size_t>> places_;  // indexes into `writes_`, by key
  Timestamp whole_ = 0;
};

inline constexpr const char* log_file = "commits.log";
inline void append_record_of(std::string& out, const Write& write) {
  append_record(out, [&] { RecordForm<Write>::write(out, write); });
}

struct Recovered {
  CommitLog log;
  std::optional<TornTail> torn;
  std::vector<Write> half;  // the writes of a final commit that is only partly on disk
};
// Rebuilds the log from the longest valid prefix of any bytes.
inline Recovered recover(std::string_view bytes) {
  Recovered result;
  result.torn = read_records(bytes, [&](std::string_view payload) -> std::string {
    ByteReader in(payload);
    std::optional<Write> write = RecordForm<Write>::read(in);
    if (!in.is_done() || !write) return "a record that is no write";
    if (write->at != result.log.whole() + 1) return "a commit that is not the next one";
    result.half.push_back(*std::move(write));
    if (!result.half.back().is_last) return "";
    for (Write& each : std::exchange(result.half, {})) result.log.add(std::move(each));
    return "";
  });
  return result;
}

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
  struct Holder {
    NodeTime since{};
    Timestamp snapshot = 0;
    bool is_expired = false;
    bool is_decided = false;
  };

  // Returns the last commit that transactions on this node may see.
  Timestamp shown() const;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void tell(Place to, PeerMessage message);
  void ask_for_more() { tell(first, Ask{.place = log_.size()}); }
  void handle(Place from, const Feed& message);
  void on_request(const Message& request);
  void handle(Place from, const Begun& message);
  void handle(Place, const Refused& message) { on_decision(message.tx, message.life, false); }
  void handle(Place, const Committed& message) { on_decision(message.tx, message.life, true); }
  void on_decision(const std::string& tx, std::int64_t life, bool commits);
  void read_snapshot(Transactions::iterator at);
  Value read(const Value& key, const Transactions::value_type& reader) const;
  void give_up_late_ones();

  // The primary's side.
  void recover_log(const DiskImage& disk);
  void handle(Place from, const Begin& message);
  void handle(Place from, const Commit& message);
  void handle(Place from, const Ask& message) { feed(from, message.place); }
  void refuse_commit(Place node, const std::string& tx);
  void unlock(const std::string& tx);
  void expire_locks();
  void write_out();
  void on_safe(const Write& write, const std::optional<std::vector<Waiter>>& waiters);
  // Sends `node` a batch of durable writes, starting at log index `from`.
  void feed(Place node, std::size_t from);

  MvccConfig config_;
  BugSet bugs_;
  std::int64_t life_ = 0;
  CommitLog log_;  // in memory; ClusterNode::log_ persists it

  Transactions transactions_;
  std::uint64_t transactions_taken_ = 0;

  std::map<std::string, Holder> begun_;
  std::map<Value, std::string> locks_;  // each locked key's holder
  std::vector<Waiter> waiters_;         // commits not yet submitted to the disk
  std::size_t written_ = 0, safe_ = 0;  // how many writes were submitted, and are durable
};

}  // namespace faultrig::mvcc_kv
