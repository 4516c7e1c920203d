// Externally consistent transactions over partitioned keys. A commit timestamp is no earlier than
// TT.now().latest, and commit wait delays the result until it has passed on every node. So a
// transaction that starts later gets a later timestamp without any communication, and read-only
// transactions need no locks.
//
// Read-write transactions lock their keys and use two-phase commit. A lock conflict aborts at once,
// so there are no deadlocks. A node that finds a stale lock asks the coordinator, which presumes
// abort for a transaction that it does not know.
//
// Messages:
// - ask_time -> time: polls the first node's clock
// - prepare -> prepared: locks keys, and returns the values read and the prepare timestamp
// - ask_fate, outcome: a transaction's commit timestamp, or 0 if it aborted
// - read -> values: a lock-free snapshot read
//
// Source: Corbett et al., "Spanner: Google's Globally-Distributed Database" (2012).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/true_time.hpp"
#include "targets/spanner/bugs.hpp"
#include "targets/spanner/options.hpp"

namespace faultrig::spanner {

using Stamp = std::int64_t;  // nanoseconds of the first node's clock

struct Access {
  static constexpr bool is_row = true;
  std::int64_t place = 0;  // in the transaction
  bool is_write = false;
  Value key, value;
  static constexpr auto fields =
      std::tuple(field("place", &Access::place), field("is_write", &Access::is_write),
                 field("key", &Access::key), field("value", &Access::value));
};
using Accesses = std::vector<Access>;

struct Prepare {
  static constexpr std::string_view type = "prepare";
  std::int64_t transaction = 0;
  Accesses accesses;
  static constexpr auto fields = std::tuple(field("accesses", &Prepare::accesses),
                                            field("transaction", &Prepare::transaction));
};
struct Prepared {
  static constexpr std::string_view type = "prepared";
  std::int64_t transaction = 0;
  Stamp stamp = 0;  // 0: a key is locked
  Accesses accesses;
  static constexpr auto fields =
      std::tuple(field("accesses", &Prepared::accesses), field("stamp", &Prepared::stamp),
                 field("transaction", &Prepared::transaction));
};
struct AskFate {
  static constexpr std::string_view type = "ask_fate";
  std::int64_t transaction = 0;
  static constexpr auto fields = std::tuple(field("transaction", &AskFate::transaction));
};
struct Outcome {
  static constexpr std::string_view type = "outcome";
  std::int64_t transaction = 0;
  Stamp stamp = 0;
  static constexpr auto fields =
      std::tuple(field("stamp", &Outcome::stamp), field("transaction", &Outcome::transaction));
};
struct Read {
  static constexpr std::string_view type = "read";
  std::int64_t transaction = 0;
  Stamp stamp = 0;
  Accesses accesses;
  static constexpr auto fields =
      std::tuple(field("accesses", &Read::accesses), field("stamp", &Read::stamp),
                 field("transaction", &Read::transaction));
};
struct Values {
  static constexpr std::string_view type = "values";
  std::int64_t transaction = 0;
  Accesses accesses;
  static constexpr auto fields =
      std::tuple(field("accesses", &Values::accesses), field("transaction", &Values::transaction));
};
using PeerMessage =
    std::variant<TimeRequest, TimeAnswer, Prepare, Prepared, AskFate, Outcome, Read, Values>;

struct Locked {
  static constexpr std::string_view type = "locked";
  Place coordinator = 0;
  Prepared prepared;
  static constexpr auto fields =
      std::tuple(field("coordinator", &Locked::coordinator), field("prepared", &Locked::prepared));
};
struct Decided {  // by the coordinator
  static constexpr std::string_view type = "decided";
  Outcome outcome;
  static constexpr auto fields = std::tuple(field("outcome", &Decided::outcome));
};
struct Promised {  // nothing here will commit up to this stamp
  static constexpr std::string_view type = "promised";
  Stamp stamp = 0;
  static constexpr auto fields = std::tuple(field("stamp", &Promised::stamp));
};
using Record = std::variant<Locked, Outcome, Decided, Promised>;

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
  void handle(Place from, const TimeRequest& ask);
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

  // Shard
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

namespace {

constexpr TimerId tick = 1;

}  // namespace

std::string SpannerNode::describe() const {
  return fmt::format("{} transactions, {} with locks, {} keys", transactions_.size(), locks_.size(),
                     values_.size());
}

void SpannerNode::on_start(const Start& start) {
  Random rng = recover(start, [this](const Record& record) {
    if (const auto* locked = std::get_if<Locked>(&record)) {
      const std::int64_t number = locked->prepared.transaction;
      locks_[number] = {*locked, now()};
      for (const Access& access : locked->prepared.accesses) locked_[access.key] = number;
      promised_ = std::max(promised_, locked->prepared.stamp);
    } else if (const auto* outcome = std::get_if<Outcome>(&record)) {
      apply(*outcome);
    } else if (const auto* decided = std::get_if<Decided>(&record)) {
      decided_[decided->outcome.transaction] = decided->outcome.stamp;
    } else {
      promised_ = std::max(promised_, std::get<Promised>(record).stamp);
    }
  });
  last_number_ = rng.between(1, std::int64_t{1} << 52);  // no number of an earlier life
  trace("spanner.recover", {{"keys", std::ssize(values_)}});
  set_timer(tick, config_.tick_ms);
}

void SpannerNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  if (place() != 0 && now() - last_sync_ >= std::chrono::milliseconds(config_.sync_ms)) {
    last_sync_ = now();
    send(0, TimeRequest{now().count()});
  }
  std::vector<std::int64_t> late;
  for (const auto& [number, transaction] : transactions_) {
    const bool is_late = now() - transaction.since > std::chrono::milliseconds(config_.request_ms);
    if (is_late && !transaction.is_decided) late.push_back(number);
  }
  for (const std::int64_t number : late) undo(number, "a node does not answer");
  finish_what_has_passed();
  ask_for_fates();
  answer_readers();
}

void SpannerNode::on_safe(const Record& record, const Waiting& waiting) {
  if (const auto* decided = std::get_if<Decided>(&record)) {
    decided_[decided->outcome.transaction] = decided->outcome.stamp;
    finish_what_has_passed();
  }
  if (waiting.message) tell(waiting.to, *waiting.message);
}

// --- time ---

void SpannerNode::handle(Place from, const TimeRequest& ask) {
  if (place() == 0) send(from, TimeAnswer{ask.asked, now().count()});
}

void SpannerNode::handle(Place, const TimeAnswer& time) {
  if (time.asked <= now().count()) true_time_.synchronize(time.asked, now().count(), time.time);
}

TimeInterval SpannerNode::time() const {
  if (bugs_.has(Bug::spanner_wall_clock)) return {wall().count(), wall().count()};
  if (place() == 0) return {now().count(), now().count()};
  const TimeInterval interval = true_time_.now(now().count());
  if (bugs_.has(Bug::spanner_no_uncertainty)) return {interval.latest, interval.latest};
  return interval;
}

// --- clients and coordinators ---

void SpannerNode::on_request(const Message& request) {
  const Value* const steps = request.body.find("txn");
  Accesses accesses;
  for (const Value& step :
       steps != nullptr && steps->is_list() ? steps->as_list() : Value::List()) {
    const bool is_whole = step.is_list() && step.as_list().size() == 3;
    const Value kind = is_whole ? step.as_list()[0] : Value();
    if (kind != Value("r") && kind != Value("w")) {
      accesses.clear();
      break;
    }
    const bool is_write = kind == Value("w");
    const Value value = is_write ? step.as_list()[2] : Value();
    accesses.push_back({std::ssize(accesses), is_write, step.as_list()[1], value});
  }
  if (accesses.empty()) {
    return refuse(request, ErrorCode::not_supported, "only txn, of reads and writes of registers");
  }
  if (!knows_time()) {
    return refuse(request, ErrorCode::temporarily_unavailable,
                  "this node does not know the time yet");
  }
  Transaction& transaction = transactions_[++last_number_];
  transaction = {request, now(), accesses, {}, {}, 0, false};
  begin(last_number_);
}

void SpannerNode::begin(std::int64_t number) {
  Transaction& transaction = transactions_.at(number);
  const bool writes = std::ranges::any_of(transaction.accesses, &Access::is_write);
  std::map<Place, Accesses> parts;
  for (const Access& access : transaction.accesses) parts[home_of(access.key)].push_back(access);
  for (const auto& [node, part] : parts) transaction.nodes.insert(node);
  transaction.missing = transaction.nodes;
  const Stamp as_of = bugs_.has(Bug::spanner_reads_too_early) ? time().earliest : time().latest;
  for (const auto& [node, part] : parts) {
    if (writes) {
      tell(node, Prepare{number, part});
    } else {
      tell(node, Read{number, as_of, part});
    }
  }
}

void SpannerNode::take_values(Transaction& transaction, const Accesses& accesses) {
  for (const Access& access : accesses) {
    if (access.place >= std::ssize(transaction.accesses)) continue;
    transaction.accesses[static_cast<std::size_t>(access.place)].value = access.value;
  }
}

void SpannerNode::handle(Place from, const Values& values) {
  const auto at = transactions_.find(values.transaction);
  if (at == transactions_.end() || at->second.missing.erase(from) == 0) return;
  take_values(at->second, values.accesses);
  if (!at->second.missing.empty()) return;
  answer_client(at->second);
  transactions_.erase(at);
}

void SpannerNode::handle(Place from, const Prepared& prepared) {
  const std::int64_t number = prepared.transaction;
  const auto at = transactions_.find(number);
  if (at == transactions_.end()) return handle(from, AskFate{number});
  Transaction& transaction = at->second;
  if (prepared.stamp == 0) return undo(number, "somebody else has locked a key");
  if (transaction.missing.erase(from) == 0) return;
  take_values(transaction, prepared.accesses);
  transaction.stamp = std::max(transaction.stamp, prepared.stamp);
  if (!transaction.missing.empty()) return;
  transaction.stamp = std::max(transaction.stamp, time().latest);
  transaction.is_decided = true;
  add(Decided{{number, transaction.stamp}});
}

// A decision that is on the disk, or none: then there will be none.
void SpannerNode::handle(Place from, const AskFate& ask) {
  if (transactions_.contains(ask.transaction)) return;
  const auto decided = decided_.find(ask.transaction);
  const Stamp stamp = decided == decided_.end() ? 0 : decided->second;
  const bool is_over = knows_time() && time().earliest > stamp;
  if (is_over) tell(from, Outcome{ask.transaction, stamp});
}

void SpannerNode::undo(std::int64_t number, std::string_view why) {
  const Transaction transaction = std::move(transactions_.at(number));
  transactions_.erase(number);
  refuse(transaction.client, ErrorCode::txn_conflict, why);
  for (const Place node : transaction.nodes) tell(node, Outcome{number, 0});
}

// Nobody hears of a commit before its stamp is in the past everywhere.
void SpannerNode::finish_what_has_passed() {
  std::vector<std::int64_t> passed;
  for (const auto& [number, transaction] : transactions_) {
    const bool is_over = bugs_.has(Bug::spanner_no_commit_wait) ||
                         (knows_time() && time().earliest > transaction.stamp);
    if (is_over && decided_.contains(number)) passed.push_back(number);
  }
  for (const std::int64_t number : passed) {
    Transaction transaction = std::move(transactions_.at(number));
    transactions_.erase(number);
    answer_client(transaction);
    for (const Place node : transaction.nodes) tell(node, Outcome{number, transaction.stamp});
  }
}

void SpannerNode::answer_client(Transaction& transaction) {
  Value::List steps;
  for (const Access& access : transaction.accesses) {
    steps.push_back(Value::list({access.is_write ? "w" : "r", access.key, access.value}));
  }
  answer(transaction.client, {{"type", "txn_ok"}, {"txn", Value(std::move(steps))}});
}

// --- a shard: keys, locks and versions ---

const Value& SpannerNode::value_at(const Value& key, Stamp stamp) const {
  static const Value none;
  const auto versions = values_.find(key);
  if (versions == values_.end()) return none;
  const auto next = versions->second.upper_bound(stamp);
  return next == versions->second.begin() ? none : std::prev(next)->second;
}

void SpannerNode::handle(Place from, const Prepare& prepare) {
  const std::int64_t number = prepare.transaction;
  if (ended_.contains(number) || locks_.contains(number)) return;  // the network repeats itself
  const auto is_taken = [&](const Access& access) { return locked_.contains(access.key); };
  if (!knows_time() || std::ranges::any_of(prepare.accesses, is_taken)) {
    ended_.insert(number);
    return tell(from, Prepared{number, 0, {}});
  }
  Prepared prepared{number, std::max(promised_ + 1, time().latest), prepare.accesses};
  promised_ = prepared.stamp;
  std::map<Value, Value> written;
  for (Access& access : prepared.accesses) {
    locked_[access.key] = number;
    if (access.is_write) {
      written[access.key] = access.value;
    } else {
      const auto own = written.find(access.key);
      access.value = own == written.end() ? value_at(access.key, largest_field) : own->second;
    }
  }
  const Locked locked{from, prepared};
  locks_[number] = {locked, now()};
  add(locked, {prepared, from});
}

void SpannerNode::apply(const Outcome& outcome) {
  ended_.insert(outcome.transaction);
  const auto lock = locks_.find(outcome.transaction);
  if (lock == locks_.end()) return;
  for (const Access& access : lock->second.locked.prepared.accesses) {
    locked_.erase(access.key);
    if (access.is_write && outcome.stamp > 0) values_[access.key][outcome.stamp] = access.value;
  }
  locks_.erase(lock);
}

void SpannerNode::handle(Place, const Outcome& outcome) {
  if (!locks_.contains(outcome.transaction)) {
    ended_.insert(outcome.transaction);  // it may come before the question
    return;
  }
  apply(outcome);
  add(outcome);
  answer_readers();
}

void SpannerNode::ask_for_fates() {
  std::vector<std::pair<Place, std::int64_t>> left_behind;
  for (auto& [number, lock] : locks_) {
    if (now() - lock.since < std::chrono::milliseconds(config_.request_ms) / 4) continue;
    lock.since = now();
    left_behind.emplace_back(lock.locked.coordinator, number);
  }
  for (const auto& [coordinator, number] : left_behind) tell(coordinator, AskFate{number});
}

void SpannerNode::handle(Place from, const Read& read) {
  readers_.push_back({from, read, now()});
  answer_readers();
}

// A transaction that is prepared may commit before the stamp of a read, and then belongs to it.
void SpannerNode::answer_readers() {
  std::vector<Reader> readers;
  readers.swap(readers_);
  for (Reader& reader : readers) {
    const Stamp stamp = reader.read.stamp;
    const auto may_change = [&](const Access& access) {
      const auto lock = locked_.find(access.key);
      return lock != locked_.end() && locks_.at(lock->second).locked.prepared.stamp <= stamp;
    };
    const bool waits = std::ranges::any_of(reader.read.accesses, may_change);
    if (waits && !bugs_.has(Bug::spanner_reads_past_locks)) {
      if (now() - reader.since < std::chrono::seconds(2)) readers_.push_back(std::move(reader));
      continue;
    }
    Values values{reader.read.transaction, reader.read.accesses};
    for (Access& access : values.accesses) access.value = value_at(access.key, stamp);
    // What commits from now on gets a later stamp, also after a restart.
    promised_ = std::max(promised_, stamp);
    add(Promised{promised_}, {values, reader.from});
  }
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<SpannerNode>("spanner", config_options(), bugs_named);
}

}  // namespace faultrig::spanner
