// A partitioned bank whose reads are Chandy-Lamport snapshots. Money moves between nodes in
// messages, and a read returns a consistent cut without pausing any node. The initiator records its
// accounts and sends a marker on every channel, and every other node does the same on its first
// marker. Money that then arrives on a channel before its marker is recorded as the channel's
// state.
//
// Messages:
// - ask -> told: a transfer, forwarded to the owner of the debited account
// - letter -> have: money or a marker on a FIFO channel, and a cumulative acknowledgement
// - cut: a node's recorded state, for the initiator
//
// Source: Chandy and Lamport, "Distributed Snapshots" (1985).
#include <fmt/format.h>

#include <deque>
#include <map>
#include <numeric>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/simulated_target.hpp"
#include "targets/kit/accounts.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/snapshot/bugs.hpp"
#include "targets/snapshot/options.hpp"

namespace faultrig::snapshot {

using Balances = std::map<std::int64_t, std::int64_t>;  // by account

struct Ask {
  static constexpr std::string_view type = "ask";
  std::string id;
  std::int64_t from = 0, to = 0, amount = 0;
  static constexpr auto fields =
      std::tuple(field("amount", &Ask::amount), field("from", &Ask::from), field("id", &Ask::id),
                 field("to", &Ask::to));
};
struct Told {
  static constexpr std::string_view type = "told";
  std::string id;
  bool is_done = false;  // false: there was too little money
  static constexpr auto fields =
      std::tuple(field("id", &Told::id), field("is_done", &Told::is_done));
};
// One of a numbered series from one node to another.
struct Letter {
  static constexpr std::string_view type = "letter";
  std::int64_t number = 0;
  std::int64_t account = 0, amount = 0;  // money for that account; or, where `snapshot` is not ...
  std::string snapshot;  // ... empty, a marker, and the account is the node that has begun it
  static constexpr auto fields =
      std::tuple(field("account", &Letter::account), field("amount", &Letter::amount),
                 field("number", &Letter::number), field("snapshot", &Letter::snapshot));
};
struct Have {
  static constexpr std::string_view type = "have";
  std::int64_t letters = 0;
  static constexpr auto fields = std::tuple(field("letters", &Have::letters));
};
struct Cut {
  static constexpr std::string_view type = "cut";
  std::string snapshot;
  Balances balances;  // with what was on its way to these accounts
  static constexpr auto fields =
      std::tuple(field("balances", &Cut::balances), field("snapshot", &Cut::snapshot));
};
using PeerMessage = std::variant<Ask, Told, Letter, Have, Cut>;

// What a node must not forget: what left it, what came, and what moved within it.
struct Sent {
  static constexpr std::string_view type = "sent";
  Place to = 0;
  Letter letter;
  std::int64_t from = 0;  // the account that the money left
  std::string id;         // of the transfer
  static constexpr auto fields = std::tuple(field("from", &Sent::from), field("id", &Sent::id),
                                            field("letter", &Sent::letter), field("to", &Sent::to));
};
struct Got {
  static constexpr std::string_view type = "got";
  Place from = 0;
  Letter letter;
  static constexpr auto fields =
      std::tuple(field("from", &Got::from), field("letter", &Got::letter));
};
struct Moved {
  static constexpr std::string_view type = "moved";
  std::string id;
  std::int64_t from = 0, to = 0, amount = 0;
  static constexpr auto fields =
      std::tuple(field("amount", &Moved::amount), field("from", &Moved::from),
                 field("id", &Moved::id), field("to", &Moved::to));
};
// Nothing of its own: what was recorded may be told when all records before it are safe.
struct Recorded {
  static constexpr std::string_view type = "recorded";
  std::string snapshot;
  static constexpr auto fields = std::tuple(field("snapshot", &Recorded::snapshot));
};
using Record = std::variant<Sent, Got, Moved, Recorded>;

// The reliable FIFO channels that Chandy and Lamport assume. They deliver each message once and in
// order, despite loss, duplication, reordering and restarts. Both ends log their messages, and
// unacknowledged ones are resent. This class does no I/O; the node sends and writes for it.
class Links {
 public:
  // The number of the next letter for that node.
  std::int64_t next(Place to) { return ++written_[to]; }
  // It is on the disk, and may be sent.
  void keep(Place to, Letter letter) {
    written_[to] = std::max(written_[to], letter.number);
    unanswered_[to].push_back(std::move(letter));
  }
  void answered(Place to, std::int64_t letters) {
    std::deque<Letter>& waiting = unanswered_[to];
    while (!waiting.empty() && waiting.front().number <= letters) waiting.pop_front();
  }
  const std::map<Place, std::deque<Letter>>& unanswered() const { return unanswered_; }

  // Whether it is the next one from there; then it counts as come.
  bool takes(Place from, std::int64_t number) {
    std::int64_t& come = come_[from];
    if (number != come + 1) return false;
    come = number;
    return true;
  }
  std::int64_t come(Place from) { return come_[from]; }
  // It is on the disk. Only that is answered: the other end forgets the letter then.
  void is_safe(Place from, std::int64_t number) { safe_[from] = std::max(safe_[from], number); }
  std::int64_t safe(Place from) { return safe_[from]; }

 private:
  std::map<Place, std::int64_t> written_, come_, safe_;  // numbers, by the other end
  std::map<Place, std::deque<Letter>> unanswered_;
};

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

  // Snapshots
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

namespace {

constexpr TimerId tick = 1;
constexpr std::size_t max_resent = 50;  // letters a tick and node

std::int64_t sum_of(const Balances& balances) {
  return std::accumulate(balances.begin(), balances.end(), std::int64_t{0},
                         [](std::int64_t sum, const auto& entry) { return sum + entry.second; });
}

}  // namespace

std::string SnapshotNode::describe() const {
  return fmt::format("{} in {} accounts, {} snapshots recorded", sum_of(balances_),
                     balances_.size(), recordings_.size());
}

void SnapshotNode::on_start(const Start& start) {
  for (std::int64_t account = place(); account < config_.accounts; account += cluster_size()) {
    balances_[account] = Accounts::of(config_).first_balance(account);
  }
  Random rng = recover(start, [this](const Record& record) {
    apply(record);
    if (const auto* sent = std::get_if<Sent>(&record)) links_.keep(sent->to, sent->letter);
    if (const auto* got = std::get_if<Got>(&record)) {
      links_.takes(got->from, got->letter.number);
      links_.is_safe(got->from, got->letter.number);
    }
  });
  life_ = fmt::format("{}-{}", name(), rng.between(1, std::int64_t{1} << 52));
  trace("snapshot.recover", {{"balance", sum_of(balances_)}});
  set_timer(tick, config_.resend_ms);
}

// Before it is safe already: the next request must find what is left.
void SnapshotNode::apply(const Record& record) {
  if (const auto* sent = std::get_if<Sent>(&record)) {
    if (sent->letter.snapshot.empty()) {
      balances_[sent->from] -= sent->letter.amount;
      done_.insert(sent->id);
    } else {
      seen_.insert(sent->letter.snapshot);
    }
  } else if (const auto* got = std::get_if<Got>(&record)) {
    if (got->letter.snapshot.empty()) balances_[got->letter.account] += got->letter.amount;
  } else if (const auto* moved = std::get_if<Moved>(&record)) {
    balances_[moved->from] -= moved->amount;
    balances_[moved->to] += moved->amount;
    done_.insert(moved->id);
  }
}

// --- for clients ---

void SnapshotNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  if (type == "read") {
    readers_.push_back(request);
    if (readings_.empty()) begin_snapshot();
    return;
  }
  Ask ask{fmt::format("{}-{}", life_, ++last_id_), request.body.integer_or("from", -1),
          request.body.integer_or("to", -1), request.body.integer_or("amount", 0)};
  const auto is_account = [&](std::int64_t one) { return one >= 0 && one < config_.accounts; };
  if (type != "transfer" || !is_account(ask.from) || !is_account(ask.to) || ask.amount <= 0) {
    return refuse(request, ErrorCode::not_supported, "only read, and transfer between accounts");
  }
  transfers_.emplace(ask.id, Transfer{request, now()});
  tell(home_of(ask.from), ask);
}

void SnapshotNode::handle(Place from, const Ask& ask) {
  if (done_.contains(ask.id)) return;  // the network has repeated it
  const auto account = balances_.find(ask.from);
  if (account == balances_.end()) return;
  if (account->second < ask.amount) return tell(from, Told{ask.id, false});
  const Place to = home_of(ask.to);
  if (to != place()) return post(to, {0, ask.to, ask.amount, ""}, ask.from, ask, from);
  const Record record = Moved{ask.id, ask.from, ask.to, ask.amount};
  apply(record);
  add(record, {from, true});
}

void SnapshotNode::handle(Place, const Told& told) {
  const auto client = transfers_.find(told.id);
  if (client == transfers_.end()) return;
  if (told.is_done) {
    accept(client->second.message);
  } else {
    refuse(client->second.message, ErrorCode::precondition_failed, "there is too little money");
  }
  transfers_.erase(client);
}

// --- letters ---

void SnapshotNode::post(Place to, Letter letter, std::int64_t from_account, const Ask& ask,
                        Place asked_by) {
  letter.number = links_.next(to);
  const Record record = Sent{to, std::move(letter), from_account, ask.id};
  apply(record);
  add(record, {asked_by, !ask.id.empty()});
}

void SnapshotNode::handle(Place from, const Letter& letter) {
  if (!links_.takes(from, letter.number)) {
    if (letter.number > links_.come(from)) return;  // one before it is missing
    if (!bugs_.has(Bug::snap_letter_twice) || !letter.snapshot.empty()) {
      return tell(from, Have{links_.safe(from)});
    }
    balances_[letter.account] += letter.amount;
    return;
  }
  const Record record = Got{from, letter};
  if (letter.snapshot.empty()) {
    record_money(from, letter);
    apply(record);
  } else {
    take_marker(from, letter);
  }
  add(record);
}

void SnapshotNode::handle(Place from, const Have& have) { links_.answered(from, have.letters); }

void SnapshotNode::on_safe(const Record& record, const Waiting& waiting) {
  if (const auto* sent = std::get_if<Sent>(&record)) {
    links_.keep(sent->to, sent->letter);
    send(sent->to, sent->letter);
    if (waiting.is_transfer) tell(waiting.asked_by, Told{sent->id, true});
  } else if (const auto* got = std::get_if<Got>(&record)) {
    links_.is_safe(got->from, got->letter.number);
    send(got->from, Have{got->letter.number});
  } else if (const auto* moved = std::get_if<Moved>(&record)) {
    tell(waiting.asked_by, Told{moved->id, true});
  } else {
    tell(waiting.cut_for, waiting.cut);
  }
}

void SnapshotNode::on_timer(TimerId) {
  set_timer(tick, config_.resend_ms);
  for (const auto& [snapshot, begun_by] : std::exchange(late_markers_, {})) {
    send_markers(snapshot, begun_by);
  }
  for (const auto& [to, letters] : links_.unanswered()) {
    for (std::size_t i = 0; i < letters.size() && i < max_resent; ++i) send(to, letters[i]);
  }
  give_up_late_ones();
}

// --- markers and recording ---

// One for all who wait: it begins after each of them has asked.
void SnapshotNode::begin_snapshot() {
  const std::string snapshot = fmt::format("{}-{}", life_, ++last_id_);
  Reading& reading = readings_[snapshot];
  reading.readers.swap(readers_);
  reading.since = now();
  for (Place node = 0; node < cluster_size(); ++node) reading.missing.insert(node);
  record(snapshot, place());
  close_if_complete(snapshot);
}

void SnapshotNode::record(const std::string& snapshot, Place begun_by) {
  seen_.insert(snapshot);
  Recording& recording = recordings_[place_of(snapshot)];
  const bool is_shared = !recording.open.empty();
  recording.snapshots.emplace(snapshot, begun_by);
  if (!is_shared) recording.balances = balances_;
  recording.since = now();
  for (Place node = 0; node < cluster_size(); ++node) {
    if (node != place()) recording.open.insert(node);
  }
  // Nothing else may go out between the recording and the markers.
  if (bugs_.has(Bug::snap_marker_late)) {
    late_markers_.emplace_back(snapshot, begun_by);
  } else {
    send_markers(snapshot, begun_by);
  }
}

void SnapshotNode::send_markers(const std::string& snapshot, Place begun_by) {
  for (Place node = 0; node < cluster_size(); ++node) {
    if (node != place()) post(node, {0, begun_by, 0, snapshot}, 0, {}, 0);
  }
}

void SnapshotNode::take_marker(Place from, const Letter& marker) {
  const std::string& snapshot = marker.snapshot;
  if (seen_.insert(snapshot).second) record(snapshot, marker.account);
  const auto recording = recordings_.find(place_of(snapshot));
  if (recording == recordings_.end()) return;  // forgotten by a restart, or given up
  recording->second.open.erase(from);
  if (bugs_.has(Bug::snap_one_marker_closes_all)) recording->second.open.clear();
  close_if_complete(snapshot);
}

// What comes before the marker of its channel was on its way when the cut was made.
void SnapshotNode::record_money(Place from, const Letter& letter) {
  if (bugs_.has(Bug::snap_forgets_channels)) return;
  for (auto& [snapshot, recording] : recordings_) {
    const bool is_on_its_way =
        recording.open.contains(from) || bugs_.has(Bug::snap_records_after_marker);
    if (is_on_its_way) recording.balances[letter.account] += letter.amount;
  }
}

void SnapshotNode::close_if_complete(const std::string& snapshot) {
  const auto recording = recordings_.find(place_of(snapshot));
  if (recording == recordings_.end() || !recording->second.open.empty()) return;
  for (const auto& [name, begun_by] : recording->second.snapshots) {
    add(Recorded{name}, {0, false, Cut{name, recording->second.balances}, begun_by});
  }
  recordings_.erase(recording);
}

void SnapshotNode::handle(Place from, const Cut& cut) {
  const auto reading = readings_.find(cut.snapshot);
  if (reading == readings_.end() || reading->second.missing.erase(from) == 0) return;
  for (const auto& [account, balance] : cut.balances) reading->second.balances[account] = balance;
  if (!reading->second.missing.empty()) return;
  Value::Map balances;
  for (const auto& [account, balance] : reading->second.balances) {
    balances.emplace_back(std::to_string(account), balance);
  }
  for (const Message& reader : reading->second.readers) {
    answer(reader, {{"type", "read_ok"}, {"balances", Value(balances)}});
  }
  readings_.erase(reading);
  if (readings_.empty() && !readers_.empty()) begin_snapshot();
}

// A node that has restarted has forgotten what it recorded, so its snapshots never end.
void SnapshotNode::give_up_late_ones() {
  const NodeTime timeout = std::chrono::milliseconds(config_.patience_ms);
  std::erase_if(readings_, [&](const auto& entry) {
    if (now() - entry.second.since < timeout) return false;
    for (const Message& reader : entry.second.readers) {
      refuse(reader, ErrorCode::temporarily_unavailable, "the snapshot did not come to its end");
    }
    return true;
  });
  const auto is_old = [&](const auto& entry) { return now() - entry.second.since > 3 * timeout; };
  std::erase_if(recordings_, is_old);
  std::erase_if(transfers_, is_old);  // their clients have given up
  if (readings_.empty() && !readers_.empty()) begin_snapshot();
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<SnapshotNode>("snapshot", config_options(), bugs_named);
}

}  // namespace faultrig::snapshot
