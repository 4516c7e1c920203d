// A key-value store with chain replication. The head orders the updates, each server forwards them
// once they are durable, and the tail replies. Every server has what the tail has, so the tail also
// answers queries, after the master has confirmed that it is still the tail. With `craq`, every
// server answers queries for keys whose latest version is clean.
//
// The first node is the master. Any node accepts requests and forwards them.
//
// Messages:
// - ping -> viewed: a server's heartbeat, and the current chain
// - ask -> answered: a client's request, forwarded to the head or the tail
// - updates -> got: entries for the successor, and how many it has on disk
// - check -> checked: whether the tail is still the tail
// - complete: the joining server has caught up
// - committed: with `craq`, the tail announces how many entries are committed
//
// Source: van Renesse and Schneider, "Chain Replication for Supporting High Throughput and
// Availability" (2004); Terrace and Freedman, "Object Storage on CRAQ" (2009).
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "harness/node/node.hpp"
#include "harness/node/simulated_target.hpp"
#include "targets/chain_kv/bugs.hpp"
#include "targets/chain_kv/options.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/registers.hpp"

namespace faultrig::chain_kv {

inline constexpr Place nobody = -1;

struct View {
  static constexpr std::string_view type = "view";
  std::int64_t number = 0;  // 0: there is none yet
  std::vector<Place> chain;
  Place joining = nobody;  // is fed by the tail
  std::int64_t since = 0;  // the view in which it began to join
  static constexpr auto fields =
      std::tuple(field("chain", &View::chain), field("joining", &View::joining, nobody),
                 field("number", &View::number), field("since", &View::since));
  friend bool operator==(const View&, const View&) = default;
};

struct Ping {
  static constexpr std::string_view type = "ping";
  std::int64_t view = 0;  // that the server knows
  static constexpr auto fields = std::tuple(field("view", &Ping::view));
};
struct Viewed {
  static constexpr std::string_view type = "viewed";
  View view;
  static constexpr auto fields = std::tuple(field("view", &Viewed::view));
};
struct Ask {
  static constexpr std::string_view type = "ask";
  std::string id;
  Value body;
  std::int64_t view = 0;  // in which the other is head or tail
  static constexpr auto fields =
      std::tuple(field("body", &Ask::body), field("id", &Ask::id), field("view", &Ask::view));
};
struct Answered {
  static constexpr std::string_view type = "answered";
  std::string id;
  Value body;
  static constexpr auto fields =
      std::tuple(field("body", &Answered::body), field("id", &Answered::id));
};

struct Entry {
  static constexpr std::string_view type = "entry";
  std::string id;
  Value body;
  Place asked_by = 0;
  static constexpr auto fields = std::tuple(field("asked_by", &Entry::asked_by),
                                            field("body", &Entry::body), field("id", &Entry::id));
};
struct Updates {
  static constexpr std::string_view type = "updates";
  std::int64_t view = 0;
  std::int64_t first = 1;  // the number of the first entry
  std::vector<Entry> entries;
  static constexpr auto fields =
      std::tuple(field("entries", &Updates::entries), field("first", &Updates::first),
                 field("view", &Updates::view));
};
struct Got {
  static constexpr std::string_view type = "got";
  std::int64_t view = 0;
  std::int64_t entries = 0;
  static constexpr auto fields =
      std::tuple(field("entries", &Got::entries), field("view", &Got::view));
};
struct Check {
  static constexpr std::string_view type = "check";
  std::int64_t number = 0;
  std::int64_t view = 0;
  static constexpr auto fields =
      std::tuple(field("number", &Check::number), field("view", &Check::view));
};
struct Checked {
  static constexpr std::string_view type = "checked";
  std::int64_t number = 0;
  static constexpr auto fields = std::tuple(field("number", &Checked::number));
};
struct Complete {
  static constexpr std::string_view type = "complete";
  std::int64_t view = 0;
  static constexpr auto fields = std::tuple(field("view", &Complete::view));
};
struct Committed {
  static constexpr std::string_view type = "committed";
  std::int64_t view = 0;
  std::int64_t entries = 0;
  static constexpr auto fields =
      std::tuple(field("entries", &Committed::entries), field("view", &Committed::view));
};
using PeerMessage =
    std::variant<Ping, Viewed, Ask, Answered, Updates, Got, Check, Checked, Complete, Committed>;

// A server forgets what it had, to be fed anew.
struct Emptied {
  static constexpr std::string_view type = "emptied";
  std::int64_t since = 0;
  static constexpr auto fields = std::tuple(field("since", &Emptied::since));
};
using Record = std::variant<Entry, Emptied, View>;

// Manages the chain's membership, without I/O. Each server has everything that its successors have,
// so failed servers are simply removed, and any survivor can continue alone. A recovered server
// joins after the tail once it has caught up.
class Master {
 public:
  // After a restart everybody gets time to be heard.
  void begin(const View& view, Place servers, NodeTime now);
  void heard(Place server, NodeTime now) { heard_[server] = now; }
  // The view that has to follow, where one has.
  std::optional<View> next(const View& view, NodeTime now, NodeTime dead_after) const;
  // The server that joins has become the tail.
  static View with_new_tail(View view);

 private:
  std::map<Place, NodeTime> heard_;
};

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

  // Server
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

namespace {

constexpr std::int64_t max_at_once = 200;  // entries in a message

constexpr TimerId tick = 1;

NodeTime milliseconds(std::int64_t count) { return std::chrono::milliseconds(count); }

}  // namespace

void Master::begin(const View& view, Place servers, NodeTime now) {
  for (Place server = 1; server <= servers; ++server) heard_[server] = now;
  for (const Place server : view.chain) heard_[server] = now;
}

std::optional<View> Master::next(const View& view, NodeTime now, NodeTime dead_after) const {
  const auto is_alive = [&](Place server) {
    const auto last = heard_.find(server);
    return last != heard_.end() && now - last->second <= dead_after;
  };
  View wanted = view;
  // The last ones have the data, dead or not.
  if (std::ranges::any_of(view.chain, is_alive)) {
    std::erase_if(wanted.chain, [&](Place server) { return !is_alive(server); });
  }
  if (wanted.joining != nobody && !is_alive(wanted.joining)) wanted.joining = nobody;
  if (wanted.joining == nobody) {
    for (const auto& [server, last] : heard_) {
      if (!is_alive(server) || std::ranges::count(wanted.chain, server) > 0) continue;
      wanted.joining = server;
      wanted.since = view.number + 1;
      break;
    }
  }
  if (wanted == view) return std::nullopt;
  ++wanted.number;
  return wanted;
}

View Master::with_new_tail(View view) {
  view.chain.push_back(view.joining);
  view.joining = nobody;
  ++view.number;
  return view;
}

std::string ChainNode::describe() const {
  return fmt::format("view {} of {} servers, {} entries, {} keys", view_.number, view_.chain.size(),
                     entries_.size(), values_.size());
}

void ChainNode::on_start(const Start& start) {
  View known;
  Random rng = recover(start, [&](const Record& record) {
    if (const auto* entry = std::get_if<Entry>(&record)) {
      recover_entry(*entry);
    } else if (const auto* emptied = std::get_if<Emptied>(&record)) {
      empty();
      emptied_ = emptied->since;
    } else {
      known = std::get<View>(record);
    }
  });
  safe_ = size();
  life_ = fmt::format("{}-{}", name(), rng.between(1, std::int64_t{1} << 52));
  last_check_ = answered_check_ = rng.between(1, std::int64_t{1} << 52);
  set_timer(tick, config_.ping_ms);
  trace("chain.recover", {{"entries", size()}});
  if (place() != master_place) return;
  if (known.number == 0) {
    known.number = 1;
    for (Place server = 1; server < cluster_size(); ++server) known.chain.push_back(server);
    add(known);
    is_changing_ = true;
  } else {
    view_ = known;
  }
  master_.begin(known, cluster_size() - 1, now());
}

// --- the master ---

void ChainNode::handle(Place from, const Ping&) {
  if (place() != master_place) return;
  master_.heard(from, now());
  if (view_.number > 0) send(from, Viewed{view_});
}

void ChainNode::handle(Place from, const Complete& complete) {
  const bool is_from_tail = !view_.chain.empty() && view_.chain.back() == from;
  if (is_changing_ || complete.view != view_.number || !is_from_tail || view_.joining == nobody) {
    return;
  }
  change_view(Master::with_new_tail(view_));
}

void ChainNode::handle(Place from, const Check& check) {
  if (!is_changing_ && check.view == view_.number) send(from, Checked{check.number});
}

// Nobody hears of a view before it is on the disk.
void ChainNode::change_view(View view) {
  is_changing_ = true;
  add(std::move(view));
}

void ChainNode::on_timer(TimerId) {
  set_timer(tick, config_.ping_ms);
  std::erase_if(requests_, [&](const auto& entry) {
    if (now() - entry.second.since < milliseconds(config_.request_ms)) return false;
    refuse(entry.second.message, ErrorCode::timeout, "the chain did not answer");
    return true;
  });
  if (place() != master_place) {
    send(master_place, Ping{view_.number});
    given_ = std::max<std::int64_t>(there_, 0);
    feed();
    if (!reads_.empty()) send(master_place, Check{++last_check_, view_.number});
    return;
  }
  if (is_changing_) return;
  if (auto next = master_.next(view_, now(), milliseconds(config_.dead_ms))) {
    change_view(std::move(*next));
  }
}

// --- for clients ---

void ChainNode::on_request(const Message& request) {
  if (const RegisterProblem problem = validate_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  const bool is_read = request.body.string_or("type", "") == "read";
  if (is_read && bugs_.has(Bug::chain_read_any) && place() != master_place) {
    return answer(request, execute_register_request(values_, request.body));
  }
  if (view_.chain.empty()) {
    return refuse(request, ErrorCode::temporarily_unavailable, "the chain is not known yet");
  }
  const Ask ask{fmt::format("{}-{}", life_, ++last_id_), request.body, view_.number};
  requests_.emplace(ask.id, Request{request, now()});
  const bool is_server = std::ranges::count(view_.chain, place()) > 0;
  if (is_read && config_.craq != 0 && is_server) return read(place(), ask);
  tell(is_read ? view_.chain.back() : view_.chain.front(), ask);
}

void ChainNode::handle(Place from, const Ask& ask) {
  const bool is_read = ask.body.string_or("type", "") == "read";
  // The network may repeat a request, over changes of the chain and restarts: what was refused is
  // never done, and what was done is not refused.
  if (ids_.contains(ask.id) || ask.view > view_.number) return;
  if (ask.view < view_.number || (is_read ? !is_tail() : !is_head())) {
    return tell(from, Answered{ask.id, error_body(ErrorCode::temporarily_unavailable,
                                                  "the chain has changed")});
  }
  if (is_read) return read(from, ask);
  take({ask.id, ask.body, from});
}

void ChainNode::handle(Place, const Answered& answered) {
  const auto client = requests_.find(answered.id);
  if (client == requests_.end() || !answered.body.is_map()) return;
  answer(client->second.message, answered.body.as_map());
  requests_.erase(client);
}

void ChainNode::on_safe(const Record& record, const Written& written) {
  if (const auto* view = std::get_if<View>(&record)) {
    is_changing_ = false;
    view_ = *view;
    trace("chain.view", {{"number", view_.number}, {"servers", std::ssize(view_.chain)}});
    return send_to_all(Viewed{view_});
  }
  if (!std::holds_alternative<Entry>(record) || written.log != log_) return;
  ++safe_;
  if (before() != nobody) send(before(), Got{view_.number, safe_});
  feed();
  answer_waiters();
}

// --- a server that is in the chain or joining it ---

Place ChainNode::before() const {
  if (view_.joining == place()) return view_.chain.empty() ? nobody : view_.chain.back();
  const auto here = std::ranges::find(view_.chain, place());
  return here == view_.chain.end() || here == view_.chain.begin() ? nobody : *(here - 1);
}

Place ChainNode::behind() const {
  const auto here = std::ranges::find(view_.chain, place());
  if (here == view_.chain.end()) return nobody;
  return here + 1 == view_.chain.end() ? view_.joining : *(here + 1);
}

void ChainNode::handle(Place, const Viewed& viewed) {
  if (viewed.view.number <= view_.number || place() == master_place) return;
  view_ = viewed.view;
  there_ = -1;
  given_ = 0;
  is_fed_ = false;
  if (!is_tail()) {
    waiters_.clear();  // somebody else has them, or nobody ever will
    reads_.clear();
  }
  // What it had may never have come to the others.
  const bool is_new = view_.joining == place() && emptied_ != view_.since;
  if (is_new && !bugs_.has(Bug::chain_join_keeps_log)) {
    empty();
    emptied_ = view_.since;
    add(Emptied{emptied_});
  }
  feed();
  answer_waiters();
}

void ChainNode::empty() {
  entries_.clear();  // and keeps ids_: a request that comes again was not refused the first time
  values_.clear();
  last_writes_.clear();
  committed_ = 0;
  safe_ = 0;
  ++log_;
}

void ChainNode::note(const Entry& entry) {
  entries_.push_back(entry);
  ids_.insert(entry.id);
  const Value* key = entry.body.find("key");
  if (config_.craq != 0 && key != nullptr) last_writes_[*key] = size();
}

void ChainNode::recover_entry(const Entry& entry) {
  note(entry);
  execute_register_request(values_, entry.body);
}

void ChainNode::take(Entry entry) {
  note(entry);
  Answered answer{entry.id, Value(execute_register_request(values_, entry.body))};
  const bool answers = is_tail() || (is_head() && bugs_.has(Bug::chain_head_acks));
  if (answers) waiters_.push_back({size(), entry.asked_by, std::move(answer)});
  add(std::move(entry), {log_});
}

// What is on the disk goes on to the next server, which first says how much it has.
void ChainNode::feed() {
  const Place next = behind();
  if (next == nobody) return;
  if (is_tail() && bugs_.has(Bug::chain_tail_before_sync)) {
    send(master_place, Complete{view_.number});
  }
  if (there_ < 0) return send(next, Updates{view_.number, safe_ + 1, {}});
  given_ = std::max(given_, there_);
  const std::int64_t end = std::min(safe_, given_ + max_at_once);
  if (given_ < end) {
    send(next,
         Updates{view_.number, given_ + 1, {entries_.begin() + given_, entries_.begin() + end}});
    given_ = end;
  }
  if (!is_tail()) return;
  if (there_ == size() && safe_ == size()) is_fed_ = true;
  if (is_fed_) send(master_place, Complete{view_.number});
}

void ChainNode::handle(Place from, const Updates& updates) {
  if (updates.view != view_.number || from != before()) return;
  std::int64_t number = updates.first;
  for (const Entry& entry : updates.entries) {
    if (number++ == size() + 1 || bugs_.has(Bug::chain_any_order)) take(entry);
  }
  send(from, Got{view_.number, safe_});
}

void ChainNode::handle(Place from, const Got& got) {
  if (got.view != view_.number || from != behind()) return;
  there_ = std::min(std::max(there_, got.entries), size());
  if (bugs_.has(Bug::craq_clean_at_next)) committed_ = std::max(committed_, there_);
  feed();
  answer_waiters();
}

// --- the tail ---

void ChainNode::read(Place asked_by, const Ask& ask) {
  if (bugs_.has(Bug::chain_no_epoch)) {
    return tell(asked_by, Answered{ask.id, Value(execute_register_request(values_, ask.body))});
  }
  // A check that was on its way before says nothing of the time in which this one came.
  reads_.push_back({asked_by, ask, last_check_ + 1});
  if (reads_.size() == 1) send(master_place, Check{++last_check_, view_.number});
}

void ChainNode::handle(Place, const Checked& checked) {
  // Each answer counts once, or a network that repeats them would have ever more questions asked.
  // One of an earlier life of this node has a number of another range.
  const bool is_due = checked.number > answered_check_ && checked.number <= last_check_;
  if ((!is_tail() && config_.craq == 0) || !is_due) return;
  answered_check_ = checked.number;
  std::vector<Read> later;
  for (Read& read : reads_) {
    if (read.check > checked.number) {
      later.push_back(std::move(read));
      continue;
    }
    if (!is_tail()) {
      read_if_clean(read.ask);
      continue;
    }
    waiters_.push_back({size(),
                        read.asked_by,
                        {read.ask.id, Value(execute_register_request(values_, read.ask.body))}});
  }
  reads_.swap(later);
  if (!reads_.empty()) send(master_place, Check{++last_check_, view_.number});
  answer_waiters();
}

// Once the server that joins has everything it may become the tail at any moment, so from then on
// nobody is told what it does not have.
void ChainNode::answer_waiters() {
  const std::int64_t everywhere =
      is_fed_ ? std::min(safe_, std::max<std::int64_t>(there_, 0)) : safe_;
  while (!waiters_.empty() && waiters_.front().entries <= everywhere) {
    const Waiter waiter = std::move(waiters_.front());
    waiters_.pop_front();
    tell(waiter.asked_by, waiter.answer);
  }
  if (config_.craq != 0 && is_tail() && everywhere > committed_) {
    committed_ = everywhere;
    send_to_all(Committed{view_.number, committed_});
  }
}

// --- reads at the other servers ---

void ChainNode::handle(Place, const Committed& committed) {
  if (committed.view != view_.number || view_.joining == place()) return;
  committed_ = std::max(committed_, std::min(committed.entries, size()));
}

// The master has said that this server is in the chain, so no write is done without it. A later
// one may be here and not done; then only the tail knows which value counts.
void ChainNode::read_if_clean(const Ask& ask) {
  const auto last = last_writes_.find(*ask.body.find("key"));
  const bool is_dirty = last != last_writes_.end() && last->second > committed_;
  if (is_dirty && !bugs_.has(Bug::craq_serve_dirty)) return send(view_.chain.back(), ask);
  trace("chain.clean_read", {});
  tell(place(), Answered{ask.id, Value(execute_register_request(values_, ask.body))});
}

// --- simulation ---

SimulatedTarget simulated_target() {
  return simulated_target_of<ChainNode>("chain_kv", config_options(), bugs_named);
}

}  // namespace faultrig::chain_kv
