// One member of a store whose transactions read snapshots. The first node has the data: it gives
// out snapshots and locks, decides who may commit, and writes the log. Every node takes
// transactions from clients and reads from its own copy of the log.
//
// A transaction's way: its node asks the first one to begin it, which locks the keys to be written,
// or refuses, and names the last commit that is safe: the snapshot. The node waits until its copy
// has got there, reads, and sends the writes. The first node checks the locks and, to be
// serializable, that what was read has not changed; it answers when the disk has the commit.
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

// The options of an mvcc_kv node: the numbers from its manifest, and those that are words.

struct MvccConfig : Config {
  bool is_serializable = true;  // else snapshot isolation: the option `isolation`
};

}  // namespace faultrig::mvcc_kv

// What mvcc_kv nodes say to each other and write to their disks, and what clients ask them for.
//
//   begin -> begun | refused        locks the keys to be written, gives a snapshot
//   commit -> committed | refused   executes the writes, if what was read still holds
//   ask -> feed                     the commits behind a place of the log; feeds also come unasked

namespace faultrig::mvcc_kv {

using Timestamp = std::int64_t;  // of a commit: 1, 2, 3 ...; 0 is before the first

struct Write {
  Timestamp at = 0;  // of its commit
  bool is_append = false;
  bool is_last = false;  // of its commit
  Value key = {};
  Value value = {};
};

enum class Kind { begin, begun, refused, commit, committed, ask, feed };
inline constexpr std::array<std::string_view, 7> kind_names = {
    "begin", "begun", "refused", "commit", "committed", "ask", "feed"};

// One form for all: what a message does not need stays empty.
template <Kind kind>
struct MessageOf {
  static constexpr std::string_view type = kind_names[static_cast<std::size_t>(kind)];
  std::string tx = {};             // of all but ask and feed: one name for each transaction
  std::int64_t life = 0;           // of the first node, which knows nothing of its earlier ones
  Timestamp at = 0;                // begun: the snapshot; feed: the last commit that is safe
  std::size_t place = 0;           // ask, feed: in the log
  std::vector<Value> keys = {};    // begin: to be written; commit: read and not written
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

struct TransactionBody {  // of a request, and of its answer with what was read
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

// All that was committed, in one order for all keys. What a key held at any moment follows from its
// writes up to then, so an old version stays readable for whoever reads a snapshot. The same writes
// are the file on the disk (a record each) and what the copies are fed with.
//
// Cost: a read takes the writes of that key; memory and disk grow with all writes ever made.

// What the key holds after more was appended. What is no list becomes the first element.
inline Value with_appended(const Value& held, const Value::List& elements) {
  Value::List list;
  if (held.is_list()) list = held.as_list();
  if (!held.is_list() && !held.is_nil()) list.push_back(held);
  list.insert(list.end(), elements.begin(), elements.end());
  return Value(std::move(list));
}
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
  // The last commit of which something is here, and the last of which all is.
  Timestamp last() const { return writes_.empty() ? 0 : writes_.back().at; }
  Timestamp whole() const { return whole_; }

  // What the key held after that commit; nil for one that nobody had written.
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
  // The last commit before `end` that wrote the key; 0 for none.
  Timestamp changed(const Value& key, Timestamp end) const {
    return last_that(key, [&](const Write& write) { return write.at < end; });
  }
  // The last commit that wrote this value to the key; 0 for none.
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
  std::map<Value, std::vector<std::size_t>> places_;  // in `writes_`, by key
  Timestamp whole_ = 0;
};

inline constexpr const char* log_file = "commits.log";
inline void append_record_of(std::string& out, const Write& write) {
  append_record(out, [&] { RecordForm<Write>::write(out, write); });
}

struct Recovered {
  CommitLog log;
  std::optional<TornTail> torn;
  std::vector<Write> half;  // the beginning of a commit whose end the disk does not have
};
// Total: any bytes give the longest good beginning.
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

struct Waiter {  // for the disk to have its commit
  std::string tx;
  Place node = 0;
};

// Writes go to the disk together, and with the last one those who wait for them.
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
  struct Transaction {  // of a client of this node
    Message request = {};
    std::vector<Access> accesses = {};  // with what they have read
    NodeTime since{};
    std::optional<Begun> begun = {};  // with its snapshot
    bool is_sent = false;             // to be committed
  };
  using Transactions = std::map<std::string, Transaction>;
  // At the first node: one that was begun with locks. It stays, so that a message that comes again
  // decides nothing a second time.
  struct Holder {
    NodeTime since{};
    Timestamp snapshot = 0;
    bool is_expired = false;
    bool is_decided = false;
  };

  // The last commit that transactions here may see.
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

  // Store
  void recover_log(const DiskImage& disk);
  void handle(Place from, const Begin& message);
  void handle(Place from, const Commit& message);
  void handle(Place from, const Ask& message) { feed(from, message.place); }
  void refuse_commit(Place node, const std::string& tx);
  void unlock(const std::string& tx);
  void expire_locks();
  void write_out();
  void on_safe(const Write& write, const std::optional<std::vector<Waiter>>& waiters);
  void feed(Place node, std::size_t from);

  MvccConfig config_;
  BugSet bugs_;
  std::int64_t life_ = 0;
  CommitLog log_;  // ClusterNode::log_ takes it to the disk

  Transactions transactions_;
  std::uint64_t transactions_taken_ = 0;

  std::map<std::string, Holder> begun_;
  std::map<Value, std::string> locks_;  // by key: the transaction
  std::vector<Waiter> waiters_;         // of commits that are not on their way to the disk
  std::size_t written_ = 0, safe_ = 0;  // so many writes of the log went to the disk, and are there
};

}  // namespace faultrig::mvcc_kv
