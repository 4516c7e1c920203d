// Distributed mutual exclusion without a lock server. An option selects one of three algorithms.
//
// Ricart-Agrawala: a node asks all others, and holds the lock once all have replied. A node with an
// earlier request, by Lamport timestamp, defers its reply until it has released the lock. So locks
// are granted in timestamp order, and the timestamps are the clients' fencing tokens.
//
// Lamport: every node acknowledges a request at once and queues it. A node holds the lock when its
// request is the earliest and it has since heard from every node. The paper needs FIFO channels.
// Here each message carries its sender's whole request state, and the highest timestamp wins.
//
// Token: a node broadcasts its request, and an idle holder passes the token to the next requester
// in ring order, so none starves. The token counts its hops, so it can be resent and old copies are
// ignored. This is Suzuki and Kasami, "A Distributed Mutual Exclusion Algorithm" (1985), with a
// ring instead of the token's queue.
//
// The price is that a failed node blocks the others. Grants, held locks and the clock are durable,
// so a node may crash at any time. Lost messages are resent.
//
// Messages:
// - want -> grant: a timestamped request to all other nodes
// - free -> freed: a client releases a lock; the reply says whether that node held it
// - standing: the acknowledgement and the release of Lamport's algorithm
// - token: passes a lock's token
//
// Source: Ricart and Agrawala, "An Optimal Algorithm for Mutual Exclusion in Computer Networks"
// (1981); Lamport, "Time, Clocks, and the Ordering of Events" (1978).
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <variant>

#include "harness/errors.hpp"
#include "harness/node/simulated_target.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/mutex/bugs.hpp"
#include "targets/mutex/options.hpp"

namespace faultrig::mutex {

struct Want {
  static constexpr std::string_view type = "want";
  Value key;
  std::int64_t stamp = 0;
  static constexpr auto fields = std::tuple(field("key", &Want::key), field("stamp", &Want::stamp));
};
struct Grant {
  static constexpr std::string_view type = "grant";
  Value key;
  std::int64_t stamp = 0;  // of the request that it answers
  static constexpr auto fields =
      std::tuple(field("key", &Grant::key), field("stamp", &Grant::stamp));
};
struct Free {
  static constexpr std::string_view type = "free";
  std::int64_t id = 0;
  Value key, owner;
  static constexpr auto fields =
      std::tuple(field("id", &Free::id), field("key", &Free::key), field("owner", &Free::owner));
};
struct Freed {
  static constexpr std::string_view type = "freed";
  std::int64_t id = 0;
  bool was_held = false;
  static constexpr auto fields =
      std::tuple(field("id", &Freed::id), field("was_held", &Freed::was_held));
};
struct Standing {  // what its sender wanted when its clock showed that
  static constexpr std::string_view type = "standing";
  Value key;
  std::int64_t clock = 0;
  std::int64_t stamp = 0;  // 0: nothing
  static constexpr auto fields =
      std::tuple(field("clock", &Standing::clock), field("key", &Standing::key),
                 field("stamp", &Standing::stamp));
};
struct Token {  // also the record of who gives it and of who gets it
  static constexpr std::string_view type = "token";
  Value key;
  std::int64_t hops = 0;
  Place at = 0;
  std::int64_t clock = 0;
  static constexpr auto fields = std::tuple(field("at", &Token::at), field("clock", &Token::clock),
                                            field("hops", &Token::hops), field("key", &Token::key));
};
using PeerMessage = std::variant<Want, Grant, Free, Freed, Standing, Token>;

struct Ticked {  // the clock has come so far
  static constexpr std::string_view type = "ticked";
  std::int64_t clock = 0;
  static constexpr auto fields = std::tuple(field("clock", &Ticked::clock));
};
struct Taken {
  static constexpr std::string_view type = "taken";
  Value key, owner;
  std::int64_t stamp = 0;
  static constexpr auto fields = std::tuple(
      field("key", &Taken::key), field("owner", &Taken::owner), field("stamp", &Taken::stamp));
};
struct Left {
  static constexpr std::string_view type = "left";
  Value key;
  std::int64_t id = 0;  // of the release, so that the network may repeat it
  static constexpr auto fields = std::tuple(field("id", &Left::id), field("key", &Left::key));
};
using Record = std::variant<Ticked, Taken, Left, Token>;

// What waits for a record to be safe: a message to a node, or an answer to a client.
struct Waiting {
  std::optional<PeerMessage> message;
  std::optional<Place> to;  // nothing: all others
  std::optional<Message> client;
};

class MutexNode final : public ClusterNode<MutexNode, PeerMessage, Record, Waiting> {
 public:
  explicit MutexNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  struct Client {
    Message message;
    NodeTime since{};
  };
  struct Lock {
    std::optional<Value> owner;  // who has it, at this node
    std::int64_t stamp = 0;  // of the request under way, or of the one by which it is had; 0: none
    std::set<Place> granted;
    std::map<Place, std::int64_t> deferred;  // stamps of those who get their answer later
    std::deque<Client> clients;
  };
  struct Release {
    Client client;
    std::set<Place> missing;  // who has not said whether it was held there
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, const Waiting& waiting);
  void handle(Place from, const Want& want);
  void handle(Place from, const Grant& grant);
  void handle(Place from, const Free& free);
  void handle(Place from, const Freed& freed);

  void ask_for(const Value& key, Lock& lock);
  void enter_if_granted(const Value& key, Lock& lock);
  void let_go(const Value& key, Lock& lock);
  bool comes_first(const Lock& lock, Place other, std::int64_t stamp) const;
  void see(std::int64_t stamp) { clock_ = std::max(clock_, stamp); }

  // Lamport
  void handle(Place from, const Standing& standing);
  void tell_standing(const Value& key, std::optional<Place> to);
  void look_at_queue(const Value& key, Lock& lock);

  // Token
  void handle(Place from, const Token& token);
  bool has_token(const Value& key) { return tokens_[key].at == place(); }
  void serve_with_token(const Value& key, Lock& lock);
  void pass_token(const Value& key, Lock& lock);
  void miss_token(const Value& key);

  Config config_;
  BugSet bugs_;
  std::int64_t clock_ = 0;
  std::map<Value, Lock> locks_;
  std::map<std::int64_t, Release> releases_;
  std::set<std::int64_t> freed_;  // releases that took effect here
  std::int64_t last_release_ = 0;
  std::map<Value, std::map<Place, Standing>> queues_;  // the latest word of each other node
  std::map<Value, Token> tokens_;  // as last seen here; each begins at the first node
};

namespace {

constexpr TimerId tick = 1;
constexpr std::int64_t max_nodes = 128;  // stamps of two nodes may be equal, tokens may not

}  // namespace

std::string MutexNode::describe() const {
  const auto held = std::ranges::count_if(
      locks_, [](const auto& entry) { return entry.second.owner.has_value(); });
  return fmt::format("clock {}, {} locks held", clock_, held);
}

void MutexNode::on_start(const Start& start) {
  Random rng = recover(start, [this](const Record& record) {
    if (const auto* ticked = std::get_if<Ticked>(&record)) {
      if (!bugs_.has(Bug::ra_clock_forgotten)) see(ticked->clock);
    } else if (const auto* taken = std::get_if<Taken>(&record)) {
      if (bugs_.has(Bug::ra_holder_forgotten)) return;
      locks_[taken->key].owner = taken->owner;
      locks_[taken->key].stamp = taken->stamp;
    } else if (const auto* token = std::get_if<Token>(&record)) {
      tokens_[token->key] = *token;
      see(token->clock);
    } else {
      locks_.erase(std::get<Left>(record).key);
      freed_.insert(std::get<Left>(record).id);
    }
  });
  last_release_ = rng.between(1, std::int64_t{1} << 52);
  trace("mutex.recover", {{"clock", clock_}});
  set_timer(tick, config_.resend_ms);
}

// --- for clients ---

void MutexNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  const Value* const key = request.body.find("key");
  const Value* const owner = request.body.find("owner");
  if ((type != "acquire" && type != "release") || key == nullptr || owner == nullptr) {
    return refuse(request, ErrorCode::not_supported,
                  "only acquire and release, with a key and an owner");
  }
  if (type == "acquire") {
    Lock& lock = locks_[*key];
    if (lock.owner) {
      return refuse(request, ErrorCode::precondition_failed, "somebody holds the lock");
    }
    lock.clients.push_back({request, now()});
    if (lock.stamp == 0) return ask_for(*key, lock);
    return enter_if_granted(*key, lock);
  }
  // A client may give the lock back at another node than the one where it is held.
  const std::int64_t id = ++last_release_;
  Release& release = releases_[id];
  release.client = {request, now()};
  for (Place node = 0; node < cluster_size(); ++node) release.missing.insert(node);
  const Free free{id, *key, *owner};
  send_to_all(free);
  handle(place(), free);
}

void MutexNode::handle(Place from, const Free& free) {
  if (freed_.contains(free.id)) return;
  const auto lock = locks_.find(free.key);
  const bool is_held = lock != locks_.end() && lock->second.owner == free.owner;
  const Freed freed{free.id, is_held};
  if (!is_held) {
    if (from == place()) return handle(from, freed);
    return send(from, freed);
  }
  freed_.insert(free.id);
  add(Left{free.key, free.id}, {freed, from, {}});
  let_go(free.key, lock->second);
}

void MutexNode::handle(Place from, const Freed& freed) {
  const auto release = releases_.find(freed.id);
  if (release == releases_.end()) return;
  release->second.missing.erase(from);
  if (!freed.was_held && !release->second.missing.empty()) return;
  const Message& client = release->second.client.message;
  if (freed.was_held) {
    accept(client);
  } else {
    refuse(client, ErrorCode::precondition_failed, "this owner does not hold the lock");
  }
  releases_.erase(release);
}

// --- among nodes ---

void MutexNode::ask_for(const Value& key, Lock& lock) {
  lock.stamp = ++clock_;
  lock.granted.clear();
  add(Ticked{clock_}, {Want{key, lock.stamp}, {}, {}});
  enter_if_granted(key, lock);  // alone in the cluster
}

// Whether the own request, or the lock that is had, comes before the other's.
bool MutexNode::comes_first(const Lock& lock, Place other, std::int64_t stamp) const {
  if (lock.owner) return !bugs_.has(Bug::ra_grants_while_held);
  if (lock.stamp == 0) return false;
  if (bugs_.has(Bug::ra_compares_clock)) return clock_ < stamp;
  if (bugs_.has(Bug::ra_no_tie_break)) return lock.stamp < stamp;
  return std::pair(lock.stamp, place()) < std::pair(stamp, other);
}

void MutexNode::handle(Place from, const Want& want) {
  if (config_.lamport != 0) {
    handle(from, Standing{want.key, want.stamp, want.stamp});
    return tell_standing(want.key, from);
  }
  Lock& lock = locks_[want.key];
  if (config_.token != 0) {
    lock.deferred[from] = want.stamp;
    return serve_with_token(want.key, lock);
  }
  const auto noted = lock.deferred.find(from);
  const bool is_noted = noted != lock.deferred.end() && noted->second == want.stamp;
  if (is_noted && bugs_.has(Bug::ra_deferred_forgotten)) return;
  const bool is_deferred = comes_first(lock, from, want.stamp);
  see(want.stamp);
  if (is_deferred) {
    lock.deferred[from] = want.stamp;
  } else {
    // A later request of this node must not look earlier, not even after a crash.
    add(Ticked{clock_}, {Grant{want.key, want.stamp}, from, {}});
  }
}

void MutexNode::handle(Place from, const Grant& grant) {
  const auto lock = locks_.find(grant.key);
  if (lock == locks_.end() || lock->second.owner || lock->second.stamp != grant.stamp) return;
  lock->second.granted.insert(from);
  enter_if_granted(grant.key, lock->second);
}

void MutexNode::enter_if_granted(const Value& key, Lock& lock) {
  const Place needed =
      bugs_.has(Bug::ra_majority_is_enough) ? cluster_size() / 2 : cluster_size() - 1;
  if (config_.lamport != 0) look_at_queue(key, lock);
  const bool may_enter = config_.token != 0 ? has_token(key) : std::ssize(lock.granted) >= needed;
  if (!may_enter || lock.clients.empty()) return;
  // The token has brought the clock of the last holder.
  if (config_.token != 0) add(Ticked{lock.stamp = ++clock_});
  const Message client = lock.clients.front().message;
  lock.clients.pop_front();
  lock.owner = client.body.find("owner") == nullptr ? Value() : *client.body.find("owner");
  for (const Client& other : lock.clients) {
    refuse(other.message, ErrorCode::precondition_failed, "somebody holds the lock");
  }
  lock.clients.clear();
  add(Taken{key, *lock.owner, lock.stamp}, {{}, {}, client});
}

// The lock is given back, or the request for it withdrawn: those who have waited get their answers.
void MutexNode::let_go(const Value& key, Lock& lock) {
  lock.owner.reset();
  lock.stamp = 0;
  lock.granted.clear();
  if (config_.lamport != 0) return tell_standing(key, std::nullopt);
  if (config_.token != 0) return pass_token(key, lock);
  if (bugs_.has(Bug::ra_deferred_forgotten)) return;
  for (const auto& [other, stamp] : std::exchange(lock.deferred, {})) {
    add(Ticked{clock_}, {Grant{key, stamp}, other, {}});
  }
}

void MutexNode::on_safe(const Record& record, const Waiting& waiting) {
  if (waiting.client) {
    const std::int64_t stamp = std::get<Taken>(record).stamp;
    answer(*waiting.client, {{"type", "acquire_ok"}, {"token", stamp * max_nodes + place()}});
  }
  if (!waiting.message) return;
  if (!waiting.to) return send_to_all(*waiting.message);
  if (*waiting.to != place()) return send(*waiting.to, *waiting.message);
  std::visit([this](const auto& message) { handle(place(), message); }, *waiting.message);
}

void MutexNode::on_timer(TimerId) {
  set_timer(tick, config_.resend_ms);
  const NodeTime timeout = std::chrono::milliseconds(config_.patience_ms);
  for (auto at = locks_.begin(); at != locks_.end();) {
    auto& [key, lock] = *at;
    while (!lock.clients.empty() && now() - lock.clients.front().since > timeout) {
      refuse(lock.clients.front().message, ErrorCode::precondition_failed,
             "somebody holds the lock, or a node is away");
      lock.clients.pop_front();
      if (config_.token != 0) miss_token(key);
    }
    if (!lock.owner && lock.stamp != 0) {
      if (lock.clients.empty()) let_go(key, lock);
      for (Place node = 0; node < cluster_size() && lock.stamp != 0; ++node) {
        if (node == place() || lock.granted.contains(node)) continue;
        const Want want{key, lock.stamp};
        // In a queue a request also says that the one before is over, so it waits for the disk.
        config_.lamport != 0 ? add(Ticked{clock_}, {want, node, {}}) : send(node, want);
      }
    }
    const bool is_idle = !lock.owner && lock.stamp == 0 && lock.deferred.empty();
    at = is_idle ? locks_.erase(at) : std::next(at);
  }
  // Their clients have given up, and may find the lock freed or not.
  std::erase_if(releases_, [&](const auto& entry) {
    return now() - entry.second.client.since > 10 * timeout;
  });
}

// --- Lamport's algorithm ---

void MutexNode::tell_standing(const Value& key, std::optional<Place> to) {
  const auto lock = locks_.find(key);
  const Standing standing{key, ++clock_, lock == locks_.end() ? 0 : lock->second.stamp};
  add(Ticked{clock_}, {standing, to, {}});
}

void MutexNode::handle(Place from, const Standing& standing) {
  see(standing.clock);
  Standing& known = queues_[standing.key][from];
  if (standing.clock > known.clock) known = standing;
  if (bugs_.has(Bug::lamport_mutex_needs_fifo)) known.stamp = standing.stamp;
  const auto lock = locks_.find(standing.key);
  if (lock == locks_.end() || lock->second.owner || lock->second.stamp == 0) return;
  enter_if_granted(standing.key, lock->second);
}

// Those who are known not to come first count as having agreed.
void MutexNode::look_at_queue(const Value& key, Lock& lock) {
  lock.granted.clear();
  for (Place other = 0; other < cluster_size(); ++other) {
    const Standing& known = queues_[key][other];
    const bool has_answered = known.clock > lock.stamp || bugs_.has(Bug::lamport_mutex_no_ack_wait);
    const bool wins_tie = place() < other || bugs_.has(Bug::lamport_mutex_no_tiebreak);
    const bool is_later =
        known.stamp == 0 || known.stamp > lock.stamp || (known.stamp == lock.stamp && wins_tie);
    if (other != place() && has_answered && is_later) lock.granted.insert(other);
  }
}

// --- the token algorithm ---

// Somebody has asked for it.
void MutexNode::serve_with_token(const Value& key, Lock& lock) {
  if (has_token(key)) return pass_token(key, lock);
  // It may have been lost on its way from here.
  const Token& last = tokens_[key];
  if (last.hops > 0) add(Ticked{clock_}, {last, last.at, {}});
}

void MutexNode::pass_token(const Value& key, Lock& lock) {
  if (!has_token(key) || lock.owner || lock.deferred.empty()) return;
  auto next = lock.deferred.upper_bound(place());
  if (next == lock.deferred.end() || bugs_.has(Bug::token_lowest_first))
    next = lock.deferred.begin();
  const Token token = tokens_[key] = {key, tokens_[key].hops + 1, next->first, clock_};
  lock.deferred.erase(next);
  const bool is_written = !bugs_.has(Bug::token_pass_forgotten);
  add(is_written ? Record(token) : Record(Ticked{clock_}), {token, token.at, {}});
}

void MutexNode::handle(Place, const Token& token) {
  const bool is_new = token.hops > tokens_[token.key].hops ||
                      (!has_token(token.key) && bugs_.has(Bug::token_old_copy_counts));
  if (token.at != place() || !is_new) return;
  tokens_[token.key] = token;
  see(token.clock);
  add(token);
  Lock& lock = locks_[token.key];
  if (!lock.owner) enter_if_granted(token.key, lock);
  pass_token(token.key, lock);
}

// A client has waited in vain.
void MutexNode::miss_token(const Value& key) {
  if (bugs_.has(Bug::token_duplicated)) tokens_[key].at = place();
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<MutexNode>("mutex", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings&) {
    const Config config = config_from(settings, config_options(), "mutex");
    if (config.lamport == 0 || config.token == 0) return;
    throw UsageError("`lamport` and `token` are both set",
                     "choose one: a lock is had by the order of all requests, or by its token");
  };
  return target;
}

}  // namespace faultrig::mutex
