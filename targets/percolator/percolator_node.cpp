// A partitioned bank with Percolator's snapshot isolation, which survives the loss of a
// coordinator. A transaction locks the accounts that it changes (prewrite), gets a commit
// timestamp, and commits its primary lock, which is the commit point. A node that finds a stale
// lock looks up the outcome at the primary.
//
// A lock holds the new balance. It blocks readers that started after its transaction, which may
// still commit below their timestamp. Any node runs transactions, and the first is also the
// timestamp oracle.
//
// Messages:
// - draw -> drawn: a new timestamp from the oracle
// - get -> value: a balance as of a timestamp
// - lock -> locked: the prewrite of one account
// - commit -> committed: the commit of one account
// - undo: rolls a transaction back
// - ask_fate -> fate: the outcome of a stale lock's transaction
//
// Source: Peng and Dabek, "Large-scale Incremental Processing Using Distributed Transactions and
// Notifications" (2010), section 2.2.
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/accounts.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/percolator/bugs.hpp"
#include "targets/percolator/options.hpp"

namespace faultrig::percolator {

using Account = std::int64_t;
using Stamp = std::int64_t;

struct Draw {
  static constexpr std::string_view type = "draw";
  std::string id;           // of the transaction
  bool for_commit = false;  // else it is where the transaction begins
  static constexpr auto fields =
      std::tuple(field("for_commit", &Draw::for_commit), field("id", &Draw::id));
};
struct Drawn {
  static constexpr std::string_view type = "drawn";
  std::string id;
  bool for_commit = false;
  Stamp stamp = 0;
  static constexpr auto fields = std::tuple(field("for_commit", &Drawn::for_commit),
                                            field("id", &Drawn::id), field("stamp", &Drawn::stamp));
};
struct Get {
  static constexpr std::string_view type = "get";
  std::string id;
  Account account = 0;
  Stamp stamp = 0;
  static constexpr auto fields = std::tuple(field("account", &Get::account), field("id", &Get::id),
                                            field("stamp", &Get::stamp));
};
struct Got {
  static constexpr std::string_view type = "value";
  std::string id;
  Account account = 0;
  std::int64_t balance = 0;
  static constexpr auto fields = std::tuple(field("account", &Got::account),
                                            field("balance", &Got::balance), field("id", &Got::id));
};
struct Lock {
  static constexpr std::string_view type = "lock";
  std::string id;
  Account account = 0, primary = 0;  // the fate of `primary` is that of the transaction
  Stamp start = 0;
  std::int64_t balance = 0;
  static constexpr auto fields = std::tuple(
      field("account", &Lock::account), field("balance", &Lock::balance), field("id", &Lock::id),
      field("primary", &Lock::primary), field("start", &Lock::start));
};
struct Locked {
  static constexpr std::string_view type = "locked";
  std::string id;
  Account account = 0;
  bool is_done = false;  // false: another transaction was there
  static constexpr auto fields =
      std::tuple(field("account", &Locked::account), field("id", &Locked::id),
                 field("is_done", &Locked::is_done));
};
struct Commit {
  static constexpr std::string_view type = "commit";
  std::string id;
  Account account = 0;
  Stamp start = 0, stamp = 0;
  static constexpr auto fields =
      std::tuple(field("account", &Commit::account), field("id", &Commit::id),
                 field("stamp", &Commit::stamp), field("start", &Commit::start));
};
struct Committed {
  static constexpr std::string_view type = "committed";
  std::string id;
  Account account = 0;
  bool is_done = false;  // false: it was undone meanwhile
  static constexpr auto fields =
      std::tuple(field("account", &Committed::account), field("id", &Committed::id),
                 field("is_done", &Committed::is_done));
};
struct Undo {
  static constexpr std::string_view type = "undo";
  Account account = 0;
  Stamp start = 0;
  static constexpr auto fields =
      std::tuple(field("account", &Undo::account), field("start", &Undo::start));
};
struct AskFate {
  static constexpr std::string_view type = "ask_fate";
  Account primary = 0, account = 0;  // `account` has the lock
  Stamp start = 0;
  static constexpr auto fields =
      std::tuple(field("account", &AskFate::account), field("primary", &AskFate::primary),
                 field("start", &AskFate::start));
};
struct Fate {
  static constexpr std::string_view type = "fate";
  Account account = 0;
  Stamp start = 0;
  Stamp stamp = 0;  // at which it was committed; 0: it was undone
  static constexpr auto fields = std::tuple(
      field("account", &Fate::account), field("stamp", &Fate::stamp), field("start", &Fate::start));
};
using PeerMessage =
    std::variant<Draw, Drawn, Get, Got, Lock, Locked, Commit, Committed, Undo, AskFate, Fate>;

struct Reserved {  // stamps up to here may have been given out
  static constexpr std::string_view type = "reserved";
  Stamp up_to = 0;
  static constexpr auto fields = std::tuple(field("up_to", &Reserved::up_to));
};
using Record = std::variant<Lock, Commit, Undo, Reserved>;

// --- the store of versions and locks, without I/O ---

struct Defects {
  bool reads_through_locks = false;
  bool overlooks_conflicts = false;
  bool reads_latest = false;
};

class Store {
 public:
  Store() = default;
  explicit Store(Defects defects) : defects_(defects) {}

  void open(Account account, std::int64_t balance) { rows_[account].versions[0] = balance; }
  bool has(Account account) const { return rows_.contains(account); }
  // The lock that is in the way; nullptr: none is.
  const Lock* obstacle(Account account, Stamp stamp) const;
  std::int64_t read(Account account, Stamp stamp) const;
  // Whether the lock may be taken. Taking it again is possible.
  bool may_lock(const Lock& lock) const;
  void lock(const Lock& lock) { rows_[lock.account].lock = lock; }
  // Whether the transaction still has its lock there, or has committed already.
  bool may_commit(const Commit& commit) const;
  void commit(const Commit& commit);
  void undo(const Undo& undo);
  // The fate of a transaction, by one of its accounts: its stamp, 0 when it was undone, nothing
  // while it has its lock.
  std::optional<Stamp> fate(Account account, Stamp start) const;
  void forget_locks();  // a planted bug
  const std::optional<Lock>& lock_of(Account account) const { return rows_.at(account).lock; }

 private:
  struct Row {
    std::map<Stamp, std::int64_t> versions;  // balances by the stamps of their transactions
    std::map<Stamp, Stamp> committed;        // those stamps by the stamps at which they began
    std::set<Stamp> undone;
    std::optional<Lock> lock;
  };
  std::map<Account, Row> rows_;
  Defects defects_;
};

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

  // Transactions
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

namespace {

constexpr TimerId tick = 1;
constexpr std::int64_t tick_ms = 20;
constexpr Stamp reserved_at_once = 1'000;

}  // namespace

const Lock* Store::obstacle(Account account, Stamp stamp) const {
  const std::optional<Lock>& lock = rows_.at(account).lock;
  return lock && lock->start <= stamp && !defects_.reads_through_locks ? &*lock : nullptr;
}

std::int64_t Store::read(Account account, Stamp stamp) const {
  const std::map<Stamp, std::int64_t>& versions = rows_.at(account).versions;
  return std::prev(defects_.reads_latest ? versions.end() : versions.upper_bound(stamp))->second;
}

bool Store::may_lock(const Lock& lock) const {
  const Row& row = rows_.at(lock.account);
  if (row.lock) return row.lock->start == lock.start;
  if (row.undone.contains(lock.start)) return false;
  const Stamp latest = row.versions.rbegin()->first;
  return latest <= lock.start || defects_.overlooks_conflicts;
}

bool Store::may_commit(const Commit& commit) const {
  const Row& row = rows_.at(commit.account);
  return (row.lock && row.lock->start == commit.start) || row.committed.contains(commit.start);
}

void Store::commit(const Commit& commit) {
  Row& row = rows_.at(commit.account);
  if (!row.lock || row.lock->start != commit.start) return;
  row.versions[commit.stamp] = row.lock->balance;
  row.committed[commit.start] = commit.stamp;
  row.lock.reset();
}

void Store::undo(const Undo& undo) {
  Row& row = rows_.at(undo.account);
  if (row.committed.contains(undo.start)) return;
  if (row.lock && row.lock->start == undo.start) row.lock.reset();
  row.undone.insert(undo.start);
}

void Store::forget_locks() {
  for (auto& [account, row] : rows_) row.lock.reset();
}

std::optional<Stamp> Store::fate(Account account, Stamp start) const {
  const Row& row = rows_.at(account);
  if (const auto found = row.committed.find(start); found != row.committed.end()) {
    return found->second;
  }
  if (row.lock && row.lock->start == start) return std::nullopt;
  return 0;
}

std::string PercolatorNode::describe() const {
  return fmt::format("{} transactions under way, {} readers wait, last stamp {}",
                     transactions_.size(), readers_.size(), last_);
}

void PercolatorNode::on_start(const Start& start) {
  for (Account account = place(); account < config_.accounts; account += cluster_size()) {
    store_.open(account, Accounts::of(config_).first_balance(account));
  }
  Random rng = recover(start, [this](const Record& record) { apply(record); });
  // What was reserved may have been given out.
  last_ = usable_ = reserved_;
  if (bugs_.has(Bug::perc_locks_volatile)) store_.forget_locks();
  life_ = fmt::format("{}-{}", name(), rng.between(1, std::int64_t{1} << 52));
  trace("percolator.recover", {{"stamp", last_}});
  set_timer(tick, tick_ms);
}

void PercolatorNode::on_timer(TimerId) {
  set_timer(tick, tick_ms);
  give_up_late_ones();
  ask_for_fates();
}

// --- the oracle ---

void PercolatorNode::handle(Place from, const Draw& draw) {
  if (place() != oracle) return;
  draws_.emplace_back(from, draw);
  give_out_stamps();
}

void PercolatorNode::give_out_stamps() {
  while (!draws_.empty() && last_ < usable_) {
    const auto [from, draw] = draws_.front();
    draws_.pop_front();
    tell(from, Drawn{draw.id, draw.for_commit, ++last_});
  }
  if (draws_.empty() || is_reserving_) return;
  is_reserving_ = true;
  write(Reserved{usable_ + reserved_at_once});
}

// --- accounts ---

void PercolatorNode::apply(const Record& record) {
  if (const auto* lock = std::get_if<Lock>(&record)) {
    if (!store_.has(lock->account)) return;
    store_.lock(*lock);
    locked_at_[lock->account] = now();
  } else if (const auto* commit = std::get_if<Commit>(&record)) {
    if (store_.has(commit->account)) store_.commit(*commit);
  } else if (const auto* undo = std::get_if<Undo>(&record)) {
    if (store_.has(undo->account)) store_.undo(*undo);
  } else {
    reserved_ = std::get<Reserved>(record).up_to;
  }
}

void PercolatorNode::write(Record record, Waiting waiting) {
  apply(record);
  ++written_;
  add(std::move(record), std::move(waiting));
}

void PercolatorNode::on_safe(const Record& record, const Waiting& waiting) {
  ++safe_;
  if (const auto* reserved = std::get_if<Reserved>(&record)) {
    usable_ = reserved->up_to;
    is_reserving_ = false;
    give_out_stamps();
  }
  if (waiting.message) tell(waiting.to, *waiting.message);
  while (!later_.empty() && later_.front().records <= safe_) {
    const Later one = std::move(later_.front());
    later_.pop_front();
    tell(one.to, one.message);
  }
}

// What a crash could take back is not told.
void PercolatorNode::tell_when_safe(Place to, PeerMessage message) {
  if (safe_ == written_) return tell(to, std::move(message));
  later_.push_back({written_, to, std::move(message)});
}

void PercolatorNode::handle(Place from, const Get& get) {
  if (!store_.has(get.account)) return;
  if (store_.obstacle(get.account, get.stamp) != nullptr) {
    readers_.push_back({from, get});
    return;
  }
  tell_when_safe(from, Got{get.id, get.account, store_.read(get.account, get.stamp)});
}

void PercolatorNode::answer_readers() {
  std::vector<Reader> readers;
  readers.swap(readers_);
  for (const Reader& reader : readers) handle(reader.from, reader.get);
}

void PercolatorNode::handle(Place from, const Lock& lock) {
  if (!store_.has(lock.account)) return;
  if (!store_.may_lock(lock)) return tell_when_safe(from, Locked{lock.id, lock.account, false});
  write(lock, {Locked{lock.id, lock.account, true}, from});
}

void PercolatorNode::handle(Place from, const Commit& commit) {
  if (!store_.has(commit.account)) return;
  if (!store_.may_commit(commit)) {
    return tell_when_safe(from, Committed{commit.id, commit.account, false});
  }
  write(commit, {Committed{commit.id, commit.account, true}, from});
  answer_readers();
}

void PercolatorNode::handle(Place, const Undo& undo) {
  if (!store_.has(undo.account)) return;
  write(undo);
  answer_readers();
}

// --- locks that were left behind ---

void PercolatorNode::ask_for_fates() {
  const NodeTime max_wait = std::chrono::milliseconds(config_.lock_ms);
  std::set<Account> accounts;
  for (const Reader& reader : readers_) accounts.insert(reader.get.account);
  for (const Account account : accounts) {
    const std::optional<Lock> lock = store_.lock_of(account);
    if (!lock || now() - locked_at_[account] < max_wait) continue;
    if (bugs_.has(Bug::perc_guesses_fate)) {
      handle(place(), Undo{account, lock->start});
    } else {
      tell(home_of(lock->primary), AskFate{lock->primary, account, lock->start});
    }
  }
}

// The asker has waited long enough: a transaction that still has its lock is undone.
void PercolatorNode::handle(Place from, const AskFate& ask) {
  if (!store_.has(ask.primary)) return;
  const std::optional<Stamp> stamp = store_.fate(ask.primary, ask.start);
  if (stamp.value_or(0) > 0) return tell_when_safe(from, Fate{ask.account, ask.start, *stamp});
  write(Undo{ask.primary, ask.start}, {Fate{ask.account, ask.start, 0}, from});
  answer_readers();
}

void PercolatorNode::handle(Place from, const Fate& fate) {
  if (fate.stamp == 0) return handle(from, Undo{fate.account, fate.start});
  if (!store_.has(fate.account)) return;
  write(Commit{"", fate.account, fate.start, fate.stamp});
  answer_readers();
}

// --- client transactions ---

void PercolatorNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  Transaction transaction;
  transaction.client = request;
  transaction.since = now();
  transaction.is_transfer = type == "transfer";
  transaction.from = request.body.integer_or("from", -1);
  transaction.to = request.body.integer_or("to", -1);
  transaction.amount = request.body.integer_or("amount", 0);
  const auto is_account = [&](Account one) { return one >= 0 && one < config_.accounts; };
  const bool is_possible = is_account(transaction.from) && is_account(transaction.to) &&
                           transaction.from != transaction.to && transaction.amount > 0;
  if (type != "read" && !(transaction.is_transfer && is_possible)) {
    return refuse(request, ErrorCode::not_supported, "only read, and transfer between accounts");
  }
  const std::string id = fmt::format("{}-{}", life_, ++last_id_);
  transactions_.emplace(id, std::move(transaction));
  tell(oracle, Draw{id, false});
}

void PercolatorNode::handle(Place, const Drawn& drawn) {
  const auto found = transactions_.find(drawn.id);
  if (found == transactions_.end()) return;
  Transaction& transaction = found->second;
  if (drawn.for_commit) {
    if (transaction.stage != Stage::stamping) return;
    transaction.stage = Stage::committing;
    transaction.stamp = drawn.stamp;
    const bool is_wrong_way = bugs_.has(Bug::perc_primary_last);
    return commit(drawn.id, transaction, is_wrong_way ? transaction.to : transaction.from);
  }
  if (transaction.stage != Stage::beginning) return;
  transaction.stage = Stage::reading;
  transaction.start = drawn.stamp;
  if (transaction.is_transfer) {
    transaction.missing = {transaction.from, transaction.to};
  } else {
    for (Account account = 0; account < config_.accounts; ++account) {
      transaction.missing.insert(transaction.missing.end(), account);
    }
  }
  const std::set<Account> wanted = transaction.missing;  // an answer may come at once
  for (const Account account : wanted) {
    tell(home_of(account), Get{drawn.id, account, drawn.stamp});
  }
}

void PercolatorNode::handle(Place, const Got& got) {
  const auto found = transactions_.find(got.id);
  if (found == transactions_.end() || found->second.missing.erase(got.account) == 0) return;
  Transaction& transaction = found->second;
  transaction.balances[got.account] = got.balance;
  if (!transaction.missing.empty()) return;
  if (transaction.is_transfer) return begin_transfer(got.id, transaction);
  Value::Map balances;
  for (const auto& [account, balance] : transaction.balances) {
    balances.emplace_back(std::to_string(account), balance);
  }
  answer(transaction.client, {{"type", "read_ok"}, {"balances", Value(std::move(balances))}});
  transactions_.erase(found);
}

void PercolatorNode::begin_transfer(const std::string& id, Transaction& transaction) {
  if (transaction.balances[transaction.from] < transaction.amount) {
    refuse(transaction.client, ErrorCode::precondition_failed, "there is too little money");
    transactions_.erase(id);
    return;
  }
  transaction.balances[transaction.from] -= transaction.amount;
  transaction.balances[transaction.to] += transaction.amount;
  transaction.stage = Stage::locking;
  lock(id, transaction, transaction.from);
}

void PercolatorNode::lock(const std::string& id, const Transaction& transaction, Account account) {
  tell(home_of(account),
       Lock{id, account, transaction.from, transaction.start, transaction.balances.at(account)});
}

void PercolatorNode::commit(const std::string& id, const Transaction& transaction,
                            Account account) {
  tell(home_of(account), Commit{id, account, transaction.start, transaction.stamp});
}

// The primary first, so that nobody finds a lock whose primary nobody has.
void PercolatorNode::handle(Place, const Locked& locked) {
  const auto found = transactions_.find(locked.id);
  if (found == transactions_.end() || found->second.stage != Stage::locking) return;
  if (!locked.is_done) {
    return give_up(found, ErrorCode::txn_conflict, "another transaction was there first");
  }
  if (locked.account == found->second.from) return lock(locked.id, found->second, found->second.to);
  found->second.stage = Stage::stamping;
  tell(oracle, Draw{locked.id, true});
}

void PercolatorNode::handle(Place, const Committed& committed) {
  const auto found = transactions_.find(committed.id);
  if (found == transactions_.end() || found->second.stage != Stage::committing) return;
  if (!committed.is_done) {
    return give_up(found, ErrorCode::txn_conflict, "the transaction took too long");
  }
  const Transaction transaction = std::move(found->second);
  transactions_.erase(found);
  accept(transaction.client);
  const bool is_primary = committed.account == transaction.from;
  commit("", transaction, is_primary ? transaction.to : transaction.from);
}

// Requires that the commit of no account was sent, or that the primary's was refused.
void PercolatorNode::give_up(Transactions::iterator transaction, ErrorCode code,
                             const std::string& why) {
  const Transaction one = std::move(transaction->second);
  transactions_.erase(transaction);
  refuse(one.client, code, why);
  if (!one.is_transfer || one.stage < Stage::locking) return;
  for (const Account account : {one.from, one.to}) tell(home_of(account), Undo{account, one.start});
}

void PercolatorNode::give_up_late_ones() {
  const NodeTime max_wait = std::chrono::milliseconds(config_.request_ms);
  for (auto at = transactions_.begin(); at != transactions_.end();) {
    const auto one = at++;
    if (now() - one->second.since < max_wait) continue;
    if (one->second.stage == Stage::committing) {
      refuse(one->second.client, ErrorCode::timeout, "nobody said whether it was committed");
      transactions_.erase(one);
    } else {
      give_up(one, ErrorCode::temporarily_unavailable, "an account or the oracle is away");
    }
  }
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<PercolatorNode>("percolator", config_options(), bugs_named);
}

}  // namespace faultrig::percolator
