// One node of a bank whose accounts are partitioned across the nodes. It coordinates its clients'
// transactions, and participates in those that touch its accounts. Each message has one handler,
// and each phase of the protocol has one source file.
//
// Source: two-phase commit with presumed abort and cooperative termination (Bernstein, Hadzilacos
// and Goodman, "Concurrency Control and Recovery in Database Systems", 1987, chapter 7; Mohan,
// Lindsay and Obermarck 1986), strict two-phase locking with wait-die. Membership is fixed.
//
// A vote, decision or acknowledgement is not sent until its log record is durable; see
// persistence.cpp.
#pragma once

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
#include <vector>

#include "harness/node/node.hpp"
#include "targets/bank_2pc/bugs.hpp"
#include "targets/bank_2pc/ledger.hpp"
#include "targets/bank_2pc/lock_table.hpp"
#include "targets/bank_2pc/messages.hpp"
#include "targets/bank_2pc/options.hpp"

namespace faultrig::bank_2pc {

inline constexpr TimerId tick_timer = 1;   // checks deadlines and resends messages
inline constexpr TimerId retry_timer = 2;  // retries transactions that died in a lock conflict

// A protocol event of one transaction, exposed to the invariants and written to the trace. An event
// that other nodes rely on is reported only when its record is durable and its message is sent.
struct Deed {
  enum class Kind : std::uint8_t {
    voted_yes,        // a participant sent its yes vote
    decided_commit,   // the coordinator announced the commit
    decided_abort,    // the coordinator aborted
    presumed_abort,   // the coordinator has no record, and answers abort
    ended,            // all have acknowledged the commit, and the coordinator forgets it
    committed,        // a participant committed; after a crash it may be in doubt again
    aborted,          // a participant that had voted yes aborted; it too may be in doubt again
    refused,          // a participant that had not voted aborted unilaterally, and announced it
    committed_again,  // executed a second time
  };
  Kind kind = Kind::voted_yes;
  TxId tx;
  std::vector<Place> participants = {};  // set for voted_yes and decided_commit
  // The id of the client's request. For voted_yes it comes from the Prepare. For decided_commit it
  // comes from `name_of`, and is empty if no client is waiting.
  std::string request = {};
};
// The trace event for one `Deed::Kind`, with the fields that the rules in target.toml check. Empty
// and zero fields are left out of the trace.
struct DeedLine {
  std::string_view event;
  std::string_view outcome = {};  // the outcome that others rely on from then on
  std::string_view answer = {};   // the participant's vote
  std::int64_t times = 0;         // how often the transaction has been executed on this node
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

// Returns the id for a request that has no `request_id`, such as "c1#4".
inline std::string name_of(const std::string& client, std::int64_t msg_id) {
  return client + '#' + std::to_string(msg_id);
}

class BankNode final : public Node {
 public:
  explicit BankNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}

  // Handles one input (the start, a message, a timer or a completed disk write), and appends the
  // resulting messages, timers and disk writes to `effects`.
  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  // Returns a one-line summary of the node's current state.
  std::string describe() const override;
  std::unique_ptr<Node> clone() const override { return std::make_unique<BankNode>(*this); }

  // For invariants and tests.
  const std::vector<NodeName>& nodes() const { return nodes_; }
  // Returns this node's index in `nodes()`.
  Place place() const { return self_; }
  const NodeName& name() const { return nodes_[self_]; }
  const Ledger& ledger() const { return ledger_; }
  const LockTable& locks() const { return locks_; }
  // Returns the protocol events of the last step, in order.
  const std::vector<Deed>& deeds() const { return deeds_; }
  // Returns whether the node's last step was its start or restart.
  bool has_just_started() const { return has_just_started_; }
  // Returns how long a prepared transaction has been in doubt, at most since the last restart.
  NodeTime in_doubt_for(const TxId& tx) const { return now_ - doubts_.at(tx).since; }
  // Returns whether `tx` is a read that holds shared locks here.
  bool has_grant(const TxId& tx) const { return grants_.contains(tx); }

 private:
  // A client's request, with the state that is kept across retries.
  struct Task {
    Message asked;
    std::string request;        // the request's id, used to detect duplicates
    std::vector<Write> writes;  // empty for a read of all balances
    NodeTime deadline{0};
    std::int64_t tries_left = 0;
    Age age = {};
    bool may_be_done = false;  // it may run under another TxId, so a failure is indefinite
  };
  // A write goes through the first three stages. A read has the last two: it collects values, then
  // confirmations.
  enum class Stage : std::uint8_t { voting, deciding, committed, locking, confirming };
  // One transaction of this coordinator.
  struct Attempt {
    Task task;
    std::vector<Place> participants;  // ascending
    std::set<Place> missing;          // participants that have not replied in this stage
    Stage stage = Stage::voting;
    NodeTime resend_at{0};
    std::map<Place, std::int64_t> grants = {};  // reads only: each participant's grant number
    std::map<Account, Money> balances = {};     // reads only: the balances received so far
  };
  // A participant's volatile state for a transaction that is in doubt (prepared but not decided).
  struct Doubt {
    NodeTime since{0};
    NodeTime ask_at{0};  // when to ask for the decision next
    std::int64_t asks = 0;
    std::uint64_t record = 0;  // the log position of the prepare record
  };
  struct Grant {  // the shared locks of a read, which expire at `until`
    std::int64_t number = 0;
    NodeTime until{0};
  };
  // A message that is held back until the log record at `position` is durable.
  struct Held {
    std::uint64_t position = 0;
    Place dest = 0;
    PeerMessage message;
    // The event to report when it is sent; decided_commit sends it to all participants. This is set
    // in advance, because the ledger may have forgotten the transaction by the time its refusal is
    // durable.
    std::optional<Deed::Kind> deed = {};
  };

  static constexpr std::chrono::milliseconds tick{20};  // short compared with all timeouts

  // Starts the node: recovers its state from disk and sets the periodic timer.
  void on(const Start& start);
  // Passes a peer's message to its handler, and treats any other message as a client's request.
  void on(const MessageReceived& received);
  // On the retry timer, starts the retries that are due. On the periodic timer, aborts late
  // transactions, resends messages, expires read locks and asks for overdue decisions.
  void on(const TimerFired& fired);
  // Marks a completed disk write as durable, and sends the messages that waited for it.
  void on(const Persisted& persisted);
  // Sends the message. One to this node itself skips the network and is handled later in this step.
  void send(Place dest, PeerMessage message);
  // Writes a protocol event, such as a vote or a commit, to the trace, and adds it to `deeds()` for
  // the invariant checks.
  void note(Deed deed);
  // Returns the node that stores the account.
  Place home_of(Account account) const { return static_cast<Place>(account % std::ssize(nodes_)); }
  // Returns the time `ms` milliseconds from now.
  NodeTime after(std::int64_t ms) const { return now_ + std::chrono::milliseconds(ms); }

  // client_requests.cpp
  // Starts a transaction for a client's request. Replies with an error if the request is invalid or
  // the node is still starting.
  void on_request(const Message& message);
  void answer_ok(const Task& task);
  // Sends the client the error for an abort with reason `why`, where `Answer::yes` means that the
  // votes timed out. For `Answer::repeated` it sends a success, as the request took effect earlier.
  void answer_refused(const Task& task, Answer why);

  // coordinator.cpp
  // Starts one attempt at the request under a new TxId, and sends its first messages.
  void begin(Task task);
  // Builds the Prepare message for one participant, with only the writes to its accounts.
  Prepare prepare_for(Place participant, const TxId& tx, const Attempt& attempt) const;
  // Sends the current stage's message to the participants that have not replied.
  void send_missing(const TxId& tx, Attempt& attempt);
  // Sends a durable commit decision to the client and the participants.
  void announce(const TxId& tx);
  // Aborts the transaction, or releases a read's locks. Returns the request, for a retry or reply.
  Task give_up(TxId tx);
  // Schedules a retry after a conflict if tries and time are left, and otherwise replies at once.
  void try_again_or_refuse(Task task, Answer why);
  void set_retry_timer();
  void on_retry_timer();
  // Aborts the undecided transactions that are past their deadlines.
  void give_up_late(std::map<TxId, Attempt>& attempts);
  // Resends the unanswered messages of each transaction whose resend interval has passed.
  void send_again(std::map<TxId, Attempt>& attempts);
  // Returns whether the attempt is past its deadline and still undecided.
  bool is_late(const Attempt& attempt) const;
  // Records a participant's reply and returns its transaction, or null if no reply was expected.
  Attempt* take_answer(Place from, const TxId& tx, Stage stage);
  // Counts a participant's vote. A no aborts the attempt; the last yes logs the commit decision,
  // which is announced once it is durable.
  void handle(Place from, const Vote& message);
  // Counts a participant's acknowledgement of a commit, and forgets the transaction after the last.
  void handle(Place from, const Acknowledge& message);

  // participant.cpp
  // Returns a request for exclusive locks on the accounts that the Prepare writes.
  static LockRequest locks_of(const Prepare& prepare);
  // Requests the locks for a Prepare, or for a read if `prepare` is empty. The transaction
  // continues in `on_turn` when they are granted or denied, which may be at once.
  void lock(LockRequest request, std::optional<Prepare> prepare);
  // Continues a prepare (or a read, if `prepare` is empty) whose locks were granted or denied.
  void on_turn(const TxId& tx, const std::optional<Prepare>& prepare, bool is_granted);
  // Resumes each waiting transaction that can now get its locks, or must abort under wait-die.
  void serve_waiters();
  // Releases the transaction's locks, and resumes the transactions that waited for them.
  void release(const TxId& tx);
  // With the locks held, checks the balances, then votes no or logs the Prepare and votes yes.
  void prepare(const Prepare& message);
  // Votes no, and remembers the vote so that a duplicate Prepare gets the same one.
  void turn_down(const TxId& tx, Answer why);
  // Commits or aborts a transaction that is in doubt, and releases its locks.
  void carry_out(const TxId& tx, bool commit);
  // Locks the accounts and votes on the transaction. A duplicate Prepare is not executed again.
  void handle(Place from, const Prepare& message);
  // Commits or aborts the transaction as decided, and acknowledges a commit once it is durable.
  void handle(Place from, const Decide& message);

  // reads.cpp
  // Sends the local balances to a read that has got its locks, and sets when they expire.
  void grant_read(const TxId& tx);
  // Releases the shared locks of reads that have held them past their time limit.
  void expire_grants();
  // Takes shared locks on all local accounts for a read, and replies with the balances or a
  // conflict.
  void handle(Place from, const ReadLock& message);
  // Collects a participant's balances for a read. Once all have arrived, asks the participants to
  // confirm their locks. A conflict aborts the attempt.
  void handle(Place from, const ReadValues& message);
  // Tells the coordinator whether the read still holds its original locks, and if so releases them.
  void handle(Place from, const ReadConfirm& message);
  // Counts a participant's confirmation of its read locks, and sends the client the balances after
  // the last. A lost lock aborts the attempt.
  void handle(Place from, const ReadConfirmed& message);
  // Releases the locks of an abandoned read, or cancels its wait for them.
  void handle(Place from, const ReadRelease& message);

  // termination.cpp
  // Asks the coordinator for the outcome of each prepared transaction whose decision is overdue.
  // After several tries it asks the other participants too.
  void look_after_doubts();
  // After a restart, takes the locks of the prepared transactions again, and schedules a request
  // for their outcomes.
  void recover_in_doubt();
  // Tells a participant that is in doubt the transaction's outcome, if there is one yet. A
  // coordinator without a record of it answers abort.
  void handle(Place from, const Ask& message);
  // Tells a peer the outcome if it is known. If this node has not voted yes, it aborts first.
  void answer_as_participant(Place to, const TxId& tx);

  // persistence.cpp
  // Replays the log into the ledger, starts a new incarnation and resumes unfinished transactions.
  // It also rewrites the log file as a snapshot.
  void recover(const DiskImage& disk);
  // Applies the record, buffers it for the disk and returns its log position. With `is_kept` false
  // (a planted bug), it only applies the record and returns 0.
  std::uint64_t write(const Record& record, bool is_kept = true);
  // Sends the message once its log record is durable, which may be at once.
  void when_durable(Held held);
  // Sends a held message whose record is now durable.
  void let_go(const Held& held);
  // Writes the buffered records, or a snapshot, if someone waits for them and no write is in
  // flight.
  void flush();
  // Replaces the log file with a snapshot of the ledger.
  void replace_file();
  // Returns whether this incarnation's number is durable, so that the node may serve requests.
  bool is_open() const { return durable_ > 0; }

  Config config_;
  BugSet bugs_;
  Place self_ = 0;
  std::vector<NodeName> nodes_ = {""};
  Random random_{0};
  Ledger ledger_;

  // As a coordinator.
  std::int64_t clock_ = 0;  // Lamport clock
  std::int64_t next_number_ = 0;
  std::map<TxId, Attempt> attempts_;
  std::map<TxId, Attempt> reads_;
  std::multimap<NodeTime, Task> retries_;

  // As a participant.
  LockTable locks_;
  std::map<TxId, std::optional<Prepare>> waiting_;  // lock waiters; nullopt for a read
  std::map<TxId, Doubt> doubts_;                    // exactly the ledger's prepared transactions
  std::map<TxId, Answer> turned_down_;              // the no votes, which are not logged
  std::map<TxId, std::uint64_t> outcomes_;          // log positions; 0 or absent once durable
  std::map<TxId, Grant> grants_;
  std::int64_t next_grant_ = 0;

  // Persistence.
  std::string buffer_;           // records for the next write
  std::uint64_t position_ = 0;   // the log position of the last record
  std::uint64_t wanted_ = 0;     // the highest position that someone waits for
  std::uint64_t in_flight_ = 0;  // the end of the disk write in progress; 0 if there is none
  std::uint64_t durable_ = 0;
  std::int64_t promises_in_flight_ = 0, durable_promises_ = 0;  // Ledger::promises
  std::int64_t file_records_ = 0;
  PersistId next_write_ = 1;
  std::deque<Held> held_;

  NodeTime now_{0};  // the time of the last step
  bool has_just_started_ = false;
  // Valid during a step only.
  Effects* effects_ = nullptr;
  std::deque<PeerMessage> own_;  // messages to this node itself
  std::vector<Deed> deeds_;      // kept until the next step
};

}  // namespace faultrig::bank_2pc
