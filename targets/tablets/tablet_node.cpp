// A key-value store that is partitioned into tablets: key ranges that split and move between
// servers. The first node is the master and keeps the commit log. The others are tablet servers.
//
// A server serves its tablet from memory. A write first goes to the log, which accepts it only from
// the current owner, so a failed server loses nothing, and the next owner recovers from the log.
// Reads need a lease. The master reassigns a tablet once the old owner has learned that it lost the
// tablet, or its lease has expired.
//
// Messages:
// - beat -> table: a heartbeat, answered with the tablet assignment and a lease for owners
// - ask -> handed_back: a client's request, forwarded to the key's owner
// - load -> content: a new owner loads a tablet
// - append -> appended: logs a write before it becomes visible
//
// Source: Chang et al., "Bigtable: A Distributed Storage System for Structured Data" (2006).
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/errors.hpp"
#include "harness/node/node.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/handed_on.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/kit/registers.hpp"
#include "targets/tablets/bugs.hpp"
#include "targets/tablets/options.hpp"

namespace faultrig::tablets {

inline constexpr Place nobody = -1;
inline constexpr std::int64_t positions = 65'536;  // of keys, by their hashes

struct Tablet {  // from its first position to that of the next one
  static constexpr bool is_row = true;
  std::int64_t first = 0;
  std::int64_t epoch = 0;  // grows with every change of it
  Place owner = nobody;
  std::int64_t life = 0;  // of the owner: what it had in memory ends with that
  static constexpr auto fields =
      std::tuple(field("first", &Tablet::first), field("epoch", &Tablet::epoch),
                 field("owner", &Tablet::owner, nobody), field("life", &Tablet::life));
};
struct Beat {
  static constexpr std::string_view type = "beat";
  std::int64_t asked = 0;  // by the clock of the sender
  std::int64_t life = 0;
  std::int64_t version = 0;  // of the table that it goes by
  static constexpr auto fields = std::tuple(
      field("asked", &Beat::asked), field("life", &Beat::life), field("version", &Beat::version));
};
struct Table {
  static constexpr std::string_view type = "table";
  std::int64_t asked = 0;
  std::int64_t version = 0;
  std::vector<Tablet> tablets;
  static constexpr auto fields =
      std::tuple(field("asked", &Table::asked), field("tablets", &Table::tablets),
                 field("version", &Table::version));
};
struct Ask {
  static constexpr std::string_view type = "ask";
  std::int64_t number = 0, epoch = 0;
  Value body;
  static constexpr auto fields = std::tuple(field("body", &Ask::body), field("epoch", &Ask::epoch),
                                            field("number", &Ask::number));
};
struct Load {
  static constexpr std::string_view type = "load";
  std::int64_t epoch = 0;
  static constexpr auto fields = std::tuple(field("epoch", &Load::epoch));
};
struct Content {
  static constexpr std::string_view type = "content";
  std::int64_t epoch = 0;
  std::map<Value, Value> registers;
  static constexpr auto fields =
      std::tuple(field("epoch", &Content::epoch), field("registers", &Content::registers));
};
struct Append {
  static constexpr std::string_view type = "append";
  std::int64_t epoch = 0, number = 0;
  Value body;
  static constexpr auto fields =
      std::tuple(field("body", &Append::body), field("epoch", &Append::epoch),
                 field("number", &Append::number));
};
struct Appended {
  static constexpr std::string_view type = "appended";
  std::int64_t epoch = 0, number = 0;
  static constexpr auto fields =
      std::tuple(field("epoch", &Appended::epoch), field("number", &Appended::number));
};
using PeerMessage = std::variant<Beat, Table, Ask, ForwardedReply, Load, Content, Append, Appended>;
using Record = std::variant<Table, Append>;

class TabletNode final : public ClusterNode<TabletNode, PeerMessage, Record, Place> {
 public:
  explicit TabletNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place master = 0;
  struct Request {
    Place from = 0;
    Ask ask;
  };
  struct Served {  // a tablet of this server
    bool is_loaded = false;
    RegisterMap registers;
    std::deque<Request> requests;  // in order; the first may be on its way to the log
    std::set<std::int64_t> numbers;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, Place waiting);
  void handle(Place from, const Table& table);
  void handle(Place from, const Ask& ask);
  void handle(Place from, const ForwardedReply& back);
  void handle(Place from, const Content& content);
  void handle(Place from, const Appended& appended);
  void go_on(std::int64_t epoch);

  // Master
  void handle(Place from, const Beat& beat);
  void handle(Place from, const Load& load);
  void handle(Place from, const Append& append);
  void begin_as_master();
  void look_after_tablets();
  void change_something(std::vector<Tablet>& tablets, std::int64_t last_epoch);
  void give(Tablet& tablet);          // to a server that is there, if any is
  bool has_left(Place server) const;  // it goes by the present table, or has no lease any more

  const Tablet* tablet_of(const Value& key) const;
  const Tablet* tablet_with(std::int64_t epoch) const;

  Config config_;
  BugSet bugs_;
  Random rng_{0};
  Table table_;
  WaitingClients clients_;
  std::map<std::int64_t, Served> served_;  // by epoch, which no two tablets share
  NodeTime lease_until_{};
  std::int64_t life_ = 0;

  // The master.
  bool is_writing_ = false;  // the next table is on its way to the disk
  std::map<Place, NodeTime> granted_;
  std::map<Place, Beat> beats_;            // the last of each server
  std::map<std::int64_t, Place> leaving_;  // old owners, by the first position of the tablet
  NodeTime changed_{};
  RegisterMap log_;                      // what all writes have come to
  std::map<std::int64_t, bool> writes_;  // by number; whether they are on the disk
  std::set<std::int64_t> split_off_;     // first positions of new tablets
};

namespace {

constexpr TimerId tick = 1;
constexpr NodeTime client_timeout = std::chrono::milliseconds(900);

}  // namespace

std::string TabletNode::describe() const {
  return fmt::format("table {} of {} tablets, serves {}", table_.version, table_.tablets.size(),
                     served_.size());
}

void TabletNode::on_start(const Start& start) {
  rng_ = recover(start, [this](const Record& record) {
    if (const auto* table = std::get_if<Table>(&record)) {
      table_ = *table;
      return;
    }
    const auto& append = std::get<Append>(record);
    execute_register_request(log_, append.body);
    writes_[append.number] = true;
  });
  clients_.begin(rng_);
  life_ = rng_.between(1, std::int64_t{1} << 52);
  trace("tablets.recover", {{"version", table_.version}, {"writes", std::ssize(writes_)}});
  set_timer(tick, config_.beat_ms);
  if (place() == master) begin_as_master();
}

void TabletNode::on_timer(TimerId) {
  set_timer(tick, config_.beat_ms);
  for (const Message& late : clients_.take_expired(now() - client_timeout)) {
    refuse(late, ErrorCode::timeout, "the owner of the tablet does not answer");
  }
  if (place() == master) return look_after_tablets();
  send(master, Beat{now().count(), life_, table_.version});
  std::vector<std::int64_t> epochs;
  for (const auto& [epoch, tablet] : served_) epochs.push_back(epoch);
  for (const std::int64_t epoch : epochs) go_on(epoch);
}

const Tablet* TabletNode::tablet_of(const Value& key) const {
  const auto position = static_cast<std::int64_t>(stable_hash(key) % positions);
  const Tablet* found = nullptr;
  for (const Tablet& tablet : table_.tablets) {
    if (tablet.first <= position) found = &tablet;
  }
  return found;
}

const Tablet* TabletNode::tablet_with(std::int64_t epoch) const {
  const auto tablet = std::ranges::find(table_.tablets, epoch, &Tablet::epoch);
  return tablet == table_.tablets.end() ? nullptr : &*tablet;
}

// --- clients ---

void TabletNode::on_request(const Message& request) {
  if (const RegisterProblem problem = validate_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  const Tablet* const tablet = tablet_of(*request.body.find("key"));
  if (tablet == nullptr || tablet->owner == nobody) {
    return refuse(request, ErrorCode::temporarily_unavailable, "the tablet is on its way");
  }
  tell(tablet->owner, Ask{clients_.add(request, now()), tablet->epoch, request.body});
}

void TabletNode::handle(Place, const ForwardedReply& back) {
  const std::optional<Message> client = clients_.take(back.number);
  if (client && back.body.is_map()) answer(*client, back.body.as_map());
}

// --- servers ---

void TabletNode::handle(Place from, const Table& table) {
  if (place() == master || from != master || table.version < table_.version) return;
  const NodeTime lease = std::chrono::milliseconds(config_.lease_ms / config_.clock_ratio);
  lease_until_ = std::max(lease_until_, NodeTime(table.asked) + lease);
  if (table.version == table_.version) return;
  table_ = table;
  std::erase_if(served_, [&](const auto& entry) {
    const Tablet* const tablet = tablet_with(entry.first);
    return tablet == nullptr || tablet->owner != place();
  });
  for (const Tablet& tablet : table_.tablets) {
    const bool is_own = tablet.owner == place() && tablet.life == life_;
    if (is_own && served_.try_emplace(tablet.epoch).second) go_on(tablet.epoch);
  }
}

void TabletNode::handle(Place from, const Ask& ask) {
  const auto tablet = served_.find(ask.epoch);
  if (tablet != served_.end()) {
    if (!tablet->second.numbers.insert(ask.number).second) return;  // the network repeats itself
    tablet->second.requests.push_back({from, ask});
    return go_on(ask.epoch);
  }
  // An earlier copy of the request may have been executed while the tablet was here.
  tell(from,
       ForwardedReply{ask.number, Value(error_body(ErrorCode::timeout, "the tablet is not here"))});
}

void TabletNode::handle(Place, const Content& content) {
  const auto tablet = served_.find(content.epoch);
  if (tablet == served_.end() || std::exchange(tablet->second.is_loaded, true)) return;
  if (!bugs_.has(Bug::tablet_log_not_replayed)) tablet->second.registers = content.registers;
  go_on(content.epoch);
}

// One request after the other. What is sent may be lost, and is sent again with the next tick.
void TabletNode::go_on(std::int64_t epoch) {
  const auto at = served_.find(epoch);
  if (at == served_.end()) return;
  Served& tablet = at->second;
  if (!tablet.is_loaded) return send(master, Load{epoch});
  while (!tablet.requests.empty()) {
    const auto [from, ask] = tablet.requests.front();
    RegisterMap after = tablet.registers;
    const Value result(execute_register_request(after, ask.body));
    const bool is_read = ask.body.string_or("type", "") == "read";
    if (!is_read && result.string_or("type", "") != "error") {
      send(master, Append{epoch, ask.number, ask.body});
      if (!bugs_.has(Bug::tablet_answers_before_log)) return;
      tablet.registers = after;
    } else if (now() >= lease_until_ && !bugs_.has(Bug::tablet_lease_ignored)) {
      return;  // somebody else may have written
    }
    tablet.requests.pop_front();
    tell(from, ForwardedReply{ask.number, result});
  }
}

void TabletNode::handle(Place, const Appended& appended) {
  const auto at = served_.find(appended.epoch);
  if (at == served_.end() || at->second.requests.empty()) return;
  Served& tablet = at->second;
  const auto [from, ask] = tablet.requests.front();
  if (ask.number != appended.number) return;
  tablet.requests.pop_front();
  tell(from,
       ForwardedReply{ask.number, Value(execute_register_request(tablet.registers, ask.body))});
  go_on(appended.epoch);
}

// --- the master ---

void TabletNode::begin_as_master() {
  // Leases from before a restart may last.
  for (Place server = 1; server < cluster_size(); ++server) granted_[server] = now();
  changed_ = now();
  if (!table_.tablets.empty()) return;
  is_writing_ = true;
  add(Table{0, 1, {{0, 1, nobody}}});
}

void TabletNode::on_safe(const Record& record, Place asked_by) {
  if (const auto* table = std::get_if<Table>(&record)) {
    table_ = *table;
    is_writing_ = false;
    return;
  }
  const auto& append = std::get<Append>(record);
  execute_register_request(log_, append.body);
  writes_[append.number] = true;
  tell(asked_by, Appended{append.epoch, append.number});
}

void TabletNode::handle(Place from, const Beat& beat) {
  if (place() != master || table_.tablets.empty() || is_writing_) return;
  granted_[from] = now();
  beats_[from] = beat;
  send(from, Table{beat.asked, table_.version, table_.tablets});
}

bool TabletNode::has_left(Place server) const {
  const auto beat = beats_.find(server);
  if (beat != beats_.end() && beat->second.version >= table_.version) return true;
  const auto granted = granted_.find(server);
  const NodeTime lease = std::chrono::milliseconds(config_.lease_ms);
  return granted == granted_.end() || now() - granted->second > lease;
}

void TabletNode::give(Tablet& tablet) {
  std::vector<Place> alive;
  for (const auto& [server, beat] : beats_) {
    const NodeTime silent = now() - granted_[server];
    if (silent < std::chrono::milliseconds(config_.lease_ms) / 2) alive.push_back(server);
  }
  if (alive.empty()) return;
  tablet.owner = rng_.pick(alive);
  tablet.life = beats_[tablet.owner].life;
}

void TabletNode::look_after_tablets() {
  if (is_writing_ || table_.tablets.empty()) return;
  std::vector<Tablet> tablets = table_.tablets;
  std::int64_t last = 0;
  for (const Tablet& tablet : tablets) last = std::max(last, tablet.epoch);
  const std::int64_t before = last;
  for (Tablet& tablet : tablets) {
    if (tablet.owner != nobody) {
      const auto beat = beats_.find(tablet.owner);
      const bool has_restarted = beat != beats_.end() && beat->second.life != tablet.life;
      const NodeTime silent = now() - granted_[tablet.owner];
      if (!has_restarted && silent <= std::chrono::milliseconds(config_.lease_ms)) continue;
      tablet.owner = nobody;
    } else {
      const auto old = leaving_.find(tablet.first);
      if (old != leaving_.end() && !has_left(old->second)) continue;
      give(tablet);
      if (tablet.owner == nobody) continue;
      leaving_.erase(tablet.first);
    }
    tablet.epoch = ++last;
  }
  const NodeTime pause = std::chrono::milliseconds(config_.change_ms);
  if (last == before && now() - changed_ < pause) return;
  if (last == before) change_something(tablets, last);
  is_writing_ = true;
  add(Table{0, table_.version + 1, std::move(tablets)});
}

// Some tablet is taken from its owner, and split where there are few.
void TabletNode::change_something(std::vector<Tablet>& tablets, std::int64_t last_epoch) {
  changed_ = now();
  const std::size_t chosen = rng_.below(tablets.size());
  Tablet& tablet = tablets[chosen];
  const bool is_last = chosen + 1 == tablets.size();
  const std::int64_t middle =
      (tablet.first + (is_last ? positions : tablets[chosen + 1].first)) / 2;
  const bool splits = std::ssize(tablets) < config_.most_tablets && middle > tablet.first;
  for (const std::int64_t first : {tablet.first, middle}) {
    if (tablet.owner != nobody && (first == tablet.first || splits)) leaving_[first] = tablet.owner;
  }
  tablet.owner = nobody;
  tablet.epoch = last_epoch + 1;
  if (bugs_.has(Bug::tablet_double_assign)) give(tablet);
  if (!splits) return;
  split_off_.insert(middle);
  const Tablet upper{middle, last_epoch + 2, tablet.owner, tablet.life};
  tablets.insert(tablets.begin() + static_cast<std::ptrdiff_t>(chosen) + 1, upper);
}

// --- the log ---

void TabletNode::handle(Place from, const Load& load) {
  const Tablet* const tablet = tablet_with(load.epoch);
  if (place() != master || is_writing_ || tablet == nullptr || tablet->owner != from) return;
  Content content{load.epoch, {}};
  for (const auto& [key, value] : log_) {
    if (tablet_of(key) == tablet) content.registers[key] = value;
  }
  const bool is_new = split_off_.erase(tablet->first) > 0;
  if (is_new && bugs_.has(Bug::tablet_split_loses_half)) content.registers.clear();
  send(from, content);
}

// The former owner may not know yet that it owns the tablet no more.
void TabletNode::handle(Place from, const Append& append) {
  if (place() != master || is_writing_) return;
  const auto known = writes_.find(append.number);
  if (known != writes_.end()) {
    if (known->second) send(from, Appended{append.epoch, append.number});
    return;
  }
  const Tablet* const tablet = tablet_with(append.epoch);
  const bool is_owner = tablet != nullptr && tablet->owner == from;
  if (!is_owner && !bugs_.has(Bug::tablet_no_fence)) return;
  writes_[append.number] = false;
  add(append, from);
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<TabletNode>("tablets", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"beat_ms", &Config::beat_ms, "lease_ms", &Config::lease_ms,
                        "a server that is there would lose its tablets"});
  target.check = [order = target.check](const NodeSettings& settings, const Surroundings& around) {
    order(settings, around);
    if (around.nodes > 1) return;
    throw UsageError("one node serves no tablets",
                     "the first node is the master: --nodes 2 at least");
  };
  return target;
}

}  // namespace faultrig::tablets
