// One member of a bank whose accounts are spread over its nodes: coordinator of the transactions
// that its clients ask for, and participant in those that touch its accounts. One method a message;
// the methods live in files by phase.
//
// Source: two-phase commit with presumed abort and cooperative termination (Bernstein, Hadzilacos
// and Goodman, "Concurrency Control and Recovery in Database Systems", 1987, chapter 7; Mohan,
// Lindsay and Obermarck 1986), strict two-phase locking with wait-die. Membership is fixed.
//
// Persist before promise: a vote, a decision, an acknowledgement is held until the disk has its
// record; see persistence.cpp.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/bank_2pc/bugs.hpp"
#include "targets/bank_2pc/messages.hpp"
#include "targets/bank_2pc/options.hpp"

namespace faultrig::bank_2pc {

// The locks of one participant: shared or exclusive on accounts, a transaction's all at once.
//
// Wait-die keeps it free of deadlocks, also across participants: a transaction waits only for
// younger ones, and dies where an older one is in its way; so nobody waits in a cycle. A newcomer
// also dies for an older one that waits, or a stream of readers would starve a writer. Source:
// Rosenkrantz, Stearns and Lewis 1978. Cost: linear in the transactions that hold or wait, times
// the accounts they name; a handful of each.

enum class LockMode : std::uint8_t { shared, exclusive };
enum class LockResult : std::uint8_t { granted, waits, dies };

struct LockRequest {
  TxId tx;
  Age age;
  LockMode mode = LockMode::exclusive;
  std::vector<Account> accounts;
  bool has(Account account) const { return std::ranges::find(accounts, account) != accounts.end(); }
};

class LockTable {
 public:
  // A transaction asks once, and again only when it has released.
  LockResult acquire(LockRequest request) {
    const bool is_behind = std::ranges::any_of(waiting_, [&](const LockRequest& waiter) {
      return waiter.age <= request.age && is_in_the_way(request, waiter);
    });
    const LockResult result = is_behind ? LockResult::dies : look(request);
    if (result == LockResult::granted) {
      holding_.push_back(std::move(request));
    } else if (result == LockResult::waits) {
      const auto place = std::ranges::upper_bound(waiting_, request.age, {}, &LockRequest::age);
      waiting_.insert(place, std::move(request));
    }
    return result;
  }
  // Holds, whoever else does: what a restarted participant finds prepared.
  void hold(LockRequest request) { holding_.push_back(std::move(request)); }

  // Gives up what the transaction holds or waits for; false when that is nothing.
  bool release(const TxId& tx) {
    const auto is_it = [&](const LockRequest& request) { return request.tx == tx; };
    return std::erase_if(waiting_, is_it) + std::erase_if(holding_, is_it) > 0;
  }

  struct Turn {
    TxId tx;
    bool granted = false;  // else it died
  };
  // The transactions that no longer wait, the oldest first. To be asked after every lock that was
  // granted, for it may stand in the way of a younger one that waits for another, and after every
  // release.
  std::vector<Turn> turns() {
    std::vector<Turn> turns;
    // By age: who is granted now may be the death of a younger one.
    for (auto waiter = waiting_.begin(); waiter != waiting_.end();) {
      const LockResult result = look(*waiter);
      if (result == LockResult::waits) {
        ++waiter;
        continue;
      }
      turns.push_back({waiter->tx, result == LockResult::granted});
      if (result == LockResult::granted) holding_.push_back(std::move(*waiter));
      waiter = waiting_.erase(waiter);
    }
    return turns;
  }

  const std::vector<LockRequest>& holding() const { return holding_; }
  const std::vector<LockRequest>& waiting() const { return waiting_; }

 private:
  static bool is_in_the_way(const LockRequest& a, const LockRequest& b) {
    if (a.mode == LockMode::shared && b.mode == LockMode::shared) return false;
    return std::ranges::any_of(a.accounts, [&](Account account) { return b.has(account); });
  }
  // What the holders in the way of the request mean for it.
  LockResult look(const LockRequest& request) const {
    LockResult result = LockResult::granted;
    for (const LockRequest& holder : holding_) {
      if (!is_in_the_way(request, holder)) continue;
      if (holder.age <= request.age) return LockResult::dies;
      result = LockResult::waits;
    }
    return result;
  }

  std::vector<LockRequest> holding_;
  std::vector<LockRequest> waiting_;  // the oldest first
};

inline constexpr TimerId tick_timer = 1;   // looks for what is late
inline constexpr TimerId retry_timer = 2;  // of transactions that lost a lock

// What a step did to a transaction, for invariants: seen from outside, as the trace is. What is a
// promise is told when its record is durable and others hear of it, never earlier.
struct Deed {
  enum class Kind : std::uint8_t {
    voted_yes,        // the vote leaves
    decided_commit,   // the coordinator's decision is announced
    decided_abort,    // the coordinator's
    presumed_abort,   // the coordinator knows nothing and says abort
    ended,            // all have acknowledged the commit, and the coordinator forgets it
    committed,        // a participant carried it out; a crash may forget that: then it is in doubt
    aborted,          // a participant that had voted yes; likewise
    refused,          // a participant that had not voted never will, and others hear of it
    committed_again,  // executed a second time
  };
  Kind kind = Kind::voted_yes;
  TxId tx;
  std::vector<Place> participants = {};  // of voted_yes and decided_commit
  // For voted_yes, the request of the prepare. For decided_commit, name_of the request where a
  // client waits.
  std::string request = {};
};
// The trace line of each, and what it says of the transaction, by which rules judge it
// (target.toml).
struct DeedLine {
  std::string_view event;
  std::string_view outcome = {};  // that somebody relies on, from then on
  std::string_view answer = {};   // to the coordinator
  std::int64_t times = 0;         // that it was executed here
};
inline constexpr std::array<DeedLine, 9> deed_lines = {{{"txn.vote", "", "yes"},
                                                        {"txn.decide_commit", "commit"},
                                                        {"txn.decide_abort", "abort"},
                                                        {"txn.presume_abort"},
                                                        {"txn.end"},
                                                        {"txn.commit", "commit", "", 1},
                                                        {"txn.abort", "abort"},
                                                        {"txn.refuse", "abort", "no"},
                                                        {"txn.commit_again", "", "", 2}}};

// What names a client's request that does not name itself: "c1#4".
inline std::string name_of(const std::string& client, std::int64_t msg_id) {
  return client + '#' + std::to_string(msg_id);
}

class BankNode final : public Node {
 public:
  explicit BankNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}

  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  std::string describe() const override;
  std::unique_ptr<Node> clone() const override { return std::make_unique<BankNode>(*this); }

  // For invariants and tests.
  const std::vector<NodeName>& nodes() const { return nodes_; }
  Place place() const { return self_; }
  const NodeName& name() const { return nodes_[self_]; }
  const Ledger& ledger() const { return ledger_; }
  const LockTable& locks() const { return locks_; }
  // The deeds of the last step, in order.
  const std::vector<Deed>& deeds() const { return deeds_; }
  bool has_just_started() const { return has_just_started_; }
  // How long it has been in doubt about a transaction that it has prepared, in this life.
  NodeTime in_doubt_for(const TxId& tx) const { return now_ - doubts_.at(tx).since; }
  // Whether its locks are those of a read that is under way.
  bool has_grant(const TxId& tx) const { return grants_.contains(tx); }

 private:
  // What a client asked for, over all attempts to do it.
  struct Task {
    Message asked;
    std::string request;        // what names it
    std::vector<Write> writes;  // none: a read of all balances
    NodeTime deadline{0};
    std::int64_t tries_left = 0;
    Age age = {};
    bool may_be_done = false;  // under another number: then a failure is not certain
  };
  // A read has the last two stages: it collects values, then confirmations.
  enum class Stage : std::uint8_t { voting, deciding, committed, locking, confirming };
  // One transaction of this coordinator.
  struct Attempt {
    Task task;
    std::vector<Place> participants;  // ascending
    std::set<Place> missing;          // whose answer is awaited in this stage
    Stage stage = Stage::voting;
    NodeTime resend_at{0};
    std::map<Place, std::int64_t> grants = {};  // of a read, as are the balances
    std::map<Account, Money> balances = {};
  };
  // As a participant: what is prepared, beyond what the ledger has.
  struct Doubt {
    NodeTime since{0};
    NodeTime ask_at{0};
    std::int64_t asks = 0;
    std::uint64_t record = 0;  // the position of the promise
  };
  struct Grant {  // shared locks of a read
    std::int64_t number = 0;
    NodeTime until{0};
  };
  // What others hear of once the record at `position` is on the disk.
  struct Held {
    std::uint64_t position = 0;
    Place dest = 0;
    PeerMessage message;
    // Noted when it leaves; a decision to commit goes to all participants. Known from the start: by
    // the time the disk has a refusal, the ledger may have forgotten the transaction.
    std::optional<Deed::Kind> deed = {};
  };

  static constexpr std::chrono::milliseconds tick{20};  // fine enough beside all lengths

  void on(const Start& start);
  void on(const MessageReceived& received);
  void on(const TimerFired& fired);
  void on(const Persisted& persisted);
  void send(Place dest, PeerMessage message);
  void note(Deed deed);
  // Account k lies on node k mod n.
  Place home_of(Account account) const { return static_cast<Place>(account % std::ssize(nodes_)); }
  NodeTime after(std::int64_t ms) const { return now_ + std::chrono::milliseconds(ms); }

  // client_requests.cpp
  void on_request(const Message& message);
  void answer_ok(const Task& task);
  void answer_refused(const Task& task, Answer why);

  // coordinator.cpp
  void begin(Task task);
  Prepare prepare_for(Place participant, const TxId& tx, const Attempt& attempt) const;
  void send_missing(const TxId& tx, Attempt& attempt);
  void announce(const TxId& tx);
  Task give_up(TxId tx);
  void try_again_or_refuse(Task task, Answer why);
  void set_retry_timer();
  void on_retry_timer();
  void give_up_late(std::map<TxId, Attempt>& attempts);
  void send_again(std::map<TxId, Attempt>& attempts);
  bool is_late(const Attempt& attempt) const;
  Attempt* take_answer(Place from, const TxId& tx, Stage stage);
  void handle(Place from, const Vote& message);
  void handle(Place from, const Acknowledge& message);

  // participant.cpp
  static LockRequest locks_of(const Prepare& prepare);
  void lock(LockRequest request, std::optional<Prepare> prepare);
  void on_turn(const TxId& tx, const std::optional<Prepare>& prepare, bool is_granted);
  void serve_waiters();
  void release(const TxId& tx);
  void prepare(const Prepare& message);
  void turn_down(const TxId& tx, Answer why);
  void carry_out(const TxId& tx, bool commit);
  void handle(Place from, const Prepare& message);
  void handle(Place from, const Decide& message);

  // reads.cpp
  void grant_read(const TxId& tx);
  void expire_grants();
  void handle(Place from, const ReadLock& message);
  void handle(Place from, const ReadValues& message);
  void handle(Place from, const ReadConfirm& message);
  void handle(Place from, const ReadConfirmed& message);
  void handle(Place from, const ReadRelease& message);

  // termination.cpp
  void look_after_doubts();
  void recover_in_doubt();
  void handle(Place from, const Ask& message);
  void answer_as_participant(Place to, const TxId& tx);

  // persistence.cpp
  void recover(const DiskImage& disk);
  std::uint64_t write(const Record& record, bool is_kept = true);
  void when_durable(Held held);
  void let_go(const Held& held);
  void flush();
  void replace_file();
  // Whether this life is written down.
  bool is_open() const { return durable_ > 0; }

  Config config_;
  BugSet bugs_;
  Place self_ = 0;
  std::vector<NodeName> nodes_ = {""};
  Random random_{0};
  Ledger ledger_;

  // As a coordinator.
  std::int64_t clock_ = 0;  // Lamport's
  std::int64_t next_number_ = 0;
  std::map<TxId, Attempt> attempts_;
  std::map<TxId, Attempt> reads_;
  std::multimap<NodeTime, Task> retries_;

  // As a participant.
  LockTable locks_;
  std::map<TxId, std::optional<Prepare>> waiting_;  // for locks; a read has no prepare
  std::map<TxId, Doubt> doubts_;                    // just those that the ledger has prepared
  std::map<TxId, Answer> turned_down_;              // refusals that are not written down
  std::map<TxId, std::uint64_t> outcomes_;          // where they stand; 0 once they are durable
  std::map<TxId, Grant> grants_;
  std::int64_t next_grant_ = 0;

  // Persistence.
  std::string buffer_;           // records for the next write
  std::uint64_t position_ = 0;   // of the last record
  std::uint64_t wanted_ = 0;     // up to here somebody waits for the disk
  std::uint64_t in_flight_ = 0;  // up to here the write under way; 0 when there is none
  std::uint64_t durable_ = 0;
  std::int64_t promises_in_flight_ = 0, durable_promises_ = 0;  // Ledger::promises
  std::int64_t file_records_ = 0;
  PersistId next_write_ = 1;
  std::deque<Held> held_;

  NodeTime now_{0};  // of the last step
  bool has_just_started_ = false;
  // Valid during a step only.
  Effects* effects_ = nullptr;
  std::deque<PeerMessage> own_;  // messages to this node itself
  std::vector<Deed> deeds_;      // until the next step
};

}  // namespace faultrig::bank_2pc
