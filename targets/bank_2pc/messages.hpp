// The messages between bank_2pc nodes. Their field lists define their encoding
// (targets/kit/fields.hpp).
//
// Source: presumed abort, from Mohan, Lindsay and Obermarck, "Transaction Management in the R*
// Distributed Database Management System" (1986). Reads take two rounds, following its read-only
// optimisation.
#pragma once

#include <algorithm>
#include <array>
#include <compare>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/fields.hpp"
#include "targets/kit/record_file.hpp"

namespace faultrig::bank_2pc {

using Place = std::uint32_t;  // an index into the cluster's list of nodes
using Account = std::int64_t;
using Money = std::int64_t;
// The maximum balance. The sum of two balances cannot overflow.
inline constexpr Money most_money = std::int64_t{1} << 60;
// The upper bound for transaction numbers, incarnations and clocks. Decoding rejects larger values.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;
inline constexpr std::int64_t largest_place = 1000;

// A unique transaction id. It includes the coordinator's incarnation, so an old message can never
// refer to a new transaction. A coordinator's numbers only grow, so a participant may forget
// everything below the low-water mark that each Prepare carries.
struct TxId {
  Place node = 0;           // the coordinator
  std::int64_t number = 0;  // incarnation * 2^32 + count within it, both from 1
  friend auto operator<=>(const TxId&, const TxId&) = default;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("node", &TxId::node, 0, largest_place),
                                            field("number", &TxId::number, 1, largest_number));
};
// Formats an id. "n2-1.7" is the seventh transaction of n2's first incarnation.
std::string to_text(const TxId& id);
constexpr std::int64_t first_number_of_life(std::int64_t life) { return (life << 32) + 1; }

// A transaction's timestamp for wait-die: its Lamport clock, then the id of its first attempt.
// Lower is older. A retry keeps the timestamp, so it eventually becomes the oldest and gets its
// locks (Rosenkrantz, Stearns and Lewis, "System Level Concurrency Control for Distributed Database
// Systems", 1978).
struct Age {
  std::int64_t clock = 0;
  Place node = 0;
  std::int64_t number = 0;
  friend auto operator<=>(const Age&, const Age&) = default;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("clock", &Age::clock, 0, largest_number),
                                            field("node", &Age::node, 0, largest_place),
                                            field("number", &Age::number, 1, largest_number));
};

// Returns a node's Lamport clock after it receives the clock `heard`. The jump is capped, or one
// corrupt message could exhaust the range. That is safe because ages only need to be distinct.
constexpr std::int64_t clock_after(std::int64_t own, std::int64_t heard) {
  constexpr std::int64_t longest_leap = std::int64_t{1} << 40;
  return std::clamp(heard, own, std::min(own + longest_leap, largest_number));
}

// A change of one account by one transaction.
struct Write {
  Account account = 0;
  Money delta = 0;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("account", &Write::account, 0, largest_number),
                                            field("delta", &Write::delta, -most_money, most_money));
};
// An account's balance. Decoding accepts any amount, so that a planted bug's damage stays visible.
struct Balance {
  Account account = 0;
  Money money = 0;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("account", &Balance::account, 0, largest_number),
                                            field("money", &Balance::money, INT64_MIN, INT64_MAX));
};

// A participant's vote: yes, or the reason for no.
enum class Answer : std::uint8_t {
  yes,
  conflict,      // an older transaction holds a lock
  insufficient,  // the balance is too low
  overflow,      // the account would hold too much
  repeated,      // the request has taken effect before
  in_progress,   // the request is prepared under another TxId
  refused,       // this participant has promised never to commit it
};

template <typename Items, typename Key = std::identity>
bool is_ascending(const Items& items, Key key = {}) {
  return std::ranges::adjacent_find(items, std::ranges::greater_equal(), key) == items.end();
}

// The coordinator's vote request. The participant locks, checks the balances, logs and votes.
struct Prepare {
  static constexpr std::string_view type = "prepare";
  TxId tx;
  Age age;
  std::int64_t mark = 0;            // all of the coordinator's transactions below this have ended
  std::vector<Place> participants;  // ascending
  std::string request;              // the id of the client's request
  std::vector<Write> writes;        // only the receiver's accounts, ascending
  static constexpr auto fields =
      std::tuple(field("tx", &Prepare::tx), field("age", &Prepare::age),
                 field("mark", &Prepare::mark, 0, largest_number),
                 field("participants", &Prepare::participants, 0, largest_place),
                 field("request", &Prepare::request), field("writes", &Prepare::writes));
  bool is_sound() const {
    return !participants.empty() && is_ascending(participants) && !writes.empty() &&
           is_ascending(writes, &Write::account);
  }
};
struct Vote {
  static constexpr std::string_view type = "vote";
  TxId tx;
  Answer answer = Answer::yes;
  static constexpr auto fields = std::tuple(field("tx", &Vote::tx), field("answer", &Vote::answer));
};
// The decision, sent by the coordinator or by a participant that knows it.
struct Decide {
  static constexpr std::string_view type = "decide";
  TxId tx;
  bool commit = false;
  static constexpr auto fields =
      std::tuple(field("tx", &Decide::tx), field("commit", &Decide::commit));
};
// Acknowledges a commit. Under presumed abort, aborts are not acknowledged.
struct Acknowledge {
  static constexpr std::string_view type = "acknowledge";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &Acknowledge::tx));
};
// A decision request from a participant in doubt, to the coordinator or another participant.
struct Ask {
  static constexpr std::string_view type = "ask";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &Ask::tx));
};

// The first round of a read: the receiver locks all its accounts and returns their balances.
struct ReadLock {
  static constexpr std::string_view type = "read_lock";
  TxId tx;
  Age age;
  static constexpr auto fields =
      std::tuple(field("tx", &ReadLock::tx), field("age", &ReadLock::age));
};
struct ReadValues {
  static constexpr std::string_view type = "read_values";
  TxId tx;
  Answer answer = Answer::yes;
  std::int64_t grant = 0;  // uniquely identifies this grant of locks
  std::vector<Balance> balances;
  static constexpr auto fields =
      std::tuple(field("tx", &ReadValues::tx), field("answer", &ReadValues::answer),
                 field("grant", &ReadValues::grant, 0, largest_number),
                 field("balances", &ReadValues::balances));
  bool is_sound() const { return is_ascending(balances, &Balance::account); }
};
// The second round, sent once all values have arrived: the receiver confirms that it has held the
// locks throughout, and releases them.
struct ReadConfirm {
  static constexpr std::string_view type = "read_confirm";
  TxId tx;
  std::int64_t grant = 0;
  static constexpr auto fields = std::tuple(field("tx", &ReadConfirm::tx),
                                            field("grant", &ReadConfirm::grant, 0, largest_number));
};
struct ReadConfirmed {
  static constexpr std::string_view type = "read_confirmed";
  TxId tx;
  bool held = false;
  static constexpr auto fields =
      std::tuple(field("tx", &ReadConfirmed::tx), field("held", &ReadConfirmed::held));
};
// Releases the locks of an abandoned read.
struct ReadRelease {
  static constexpr std::string_view type = "read_release";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &ReadRelease::tx));
};

using PeerMessage = std::variant<Prepare, Vote, Decide, Acknowledge, Ask, ReadLock, ReadValues,
                                 ReadConfirm, ReadConfirmed, ReadRelease>;

using PeerBody = StructBody<PeerMessage>;

}  // namespace faultrig::bank_2pc

// Specialised to compute the digest that stored runs contain.
template <>
faultrig::StructBody<faultrig::bank_2pc::PeerMessage>::StructBody(bank_2pc::PeerMessage message);

// Encodes a vote by its name.
template <>
struct faultrig::FieldForm<faultrig::bank_2pc::Answer> {
  using Answer = bank_2pc::Answer;
  static constexpr std::array<std::string_view, 7> names = {
      "yes", "conflict", "insufficient", "overflow", "repeated", "in-progress", "refused"};
  static Value to(Answer answer) { return names.at(static_cast<std::size_t>(answer)); }
  static std::optional<Answer> from(const Value& value, std::int64_t, std::int64_t) {
    const auto at = std::ranges::find(names, value.is_string() ? value.as_string() : "");
    if (at == names.end()) return std::nullopt;
    return static_cast<Answer>(at - names.begin());
  }
};

namespace faultrig::bank_2pc {

// A node's durable state: its balances, the transactions that it has prepared and finished, and its
// decisions as a coordinator.
//
// Every change is a record, which is applied here and appended to the node's log file, so recovery
// simply replays the file. Finished transactions are forgotten once they fall below their
// coordinator's low-water mark.

// Starts a new incarnation of the node, which begins no transaction until this is durable.
struct Life {
  std::int64_t life = 0;
  std::int64_t clock = 0;  // a lower bound for the Lamport clock
  static constexpr auto fields = std::tuple(field("life", &Life::life, 0, largest_number),
                                            field("clock", &Life::clock, 0, largest_number));
};
// A coordinator's low-water mark. Like Balance and Request, it appears only in snapshots.
struct Mark {
  Place node = 0;
  std::int64_t mark = 0;
  static constexpr auto fields = std::tuple(field("node", &Mark::node, 0, largest_place),
                                            field("mark", &Mark::mark, 0, largest_number));
};
// The id of a client request that has been executed.
struct Request {
  std::string request;
  static constexpr auto fields = std::tuple(field("request", &Request::request));
};
// A participant's commit or abort record. It repeats the request and writes of the Prepare.
struct Outcome {
  TxId tx;
  bool commit = false;
  std::string request;
  std::vector<Write> writes;
  static constexpr auto fields =
      std::tuple(field("tx", &Outcome::tx), field("commit", &Outcome::commit),
                 field("request", &Outcome::request), field("writes", &Outcome::writes));
};
// A coordinator's commit record. Under presumed abort, an abort has no record.
struct Decision {
  TxId tx;
  std::vector<Place> participants;
  static constexpr auto fields = std::tuple(
      field("tx", &Decision::tx), field("participants", &Decision::participants, 0, largest_place));
};
// All participants have acknowledged.
struct End {
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &End::tx));
};
// In a snapshot only: how many prepares and decisions there were.
struct Promises {
  std::int64_t count = 0;
  static constexpr auto fields = std::tuple(field("count", &Promises::count, 0, largest_number));
};
// A log record. A logged Prepare binds the participant to commit on request. The order of the
// alternatives is part of the disk format.
using Record =
    std::variant<Life, Balance, Mark, Request, Prepare, Outcome, Decision, End, Promises>;

class Ledger {
 public:
  explicit Ledger(std::size_t max_requests = 4096) : max_requests_(max_requests) {}

  std::int64_t life() const { return life_; }
  std::int64_t clock() const { return clock_; }
  const std::map<Account, Money>& balances() const { return balances_; }
  const std::map<TxId, Prepare>& prepared() const { return prepared_; }
  const std::map<TxId, Outcome>& finished() const { return finished_; }
  const std::map<TxId, std::vector<Place>>& decisions() const { return decisions_; }
  // Returns how many prepares and decisions were ever applied. If a restart finds fewer, one was
  // lost.
  std::int64_t promises() const { return promises_; }
  bool has_done(const std::string& request) const { return requests_.contains(request); }
  // Returns whether `tx` is below its coordinator's low-water mark, and so may be forgotten.
  bool is_over(const TxId& tx) const {
    const auto at = marks_.find(tx.node);
    return at != marks_.end() && tx.number < at->second;
  }

  // A record that contradicts what is known changes nothing.
  void apply(const Record& record) {
    std::visit([this](const auto& typed) { on(typed); }, record);
  }
  // Applies the writes to the balances. It is public only for the bug tpc-duplicate-commit-twice.
  void change(const std::vector<Write>& writes) {
    for (const Write& write : writes) {
      const auto at = balances_.find(write.account);
      if (at == balances_.end()) continue;
      // Unsigned arithmetic, because a planted bug may make a balance overflow.
      at->second = static_cast<Money>(static_cast<std::uint64_t>(at->second) +
                                      static_cast<std::uint64_t>(write.delta));
    }
  }
  // Returns records that rebuild this state when applied to an empty ledger.
  std::vector<Record> snapshot() const {
    std::vector<Record> records = {Life{life_, clock_}};
    // Marks precede outcomes, so that an outcome that arrived after its mark is kept. Requests
    // precede outcomes, so that their eviction order is kept.
    for (const auto& [node, mark] : marks_) records.push_back(Mark{node, mark});
    for (const std::string& request : request_order_) records.push_back(Request{request});
    for (const auto& [tx, participants] : decisions_) records.push_back(Decision{tx, participants});
    for (const auto& [tx, prepare] : prepared_) records.push_back(prepare);
    for (const auto& [tx, outcome] : finished_) records.push_back(outcome);
    // These come last, because replaying the records above changes them.
    for (const auto& [account, money] : balances_) records.push_back(Balance{account, money});
    records.push_back(Promises{promises_});
    return records;
  }

 private:
  void on(const Life& record) {
    life_ = std::max(life_, record.life);
    clock_ = std::max(clock_, record.clock);
  }
  void on(const Balance& record) { balances_[record.account] = record.money; }
  void on(const Mark& record) {
    std::int64_t& known = marks_[record.node];
    if (record.mark <= known) return;
    known = record.mark;
    finished_.erase(finished_.lower_bound(TxId{record.node, 0}),
                    finished_.lower_bound(TxId{record.node, record.mark}));
  }
  void on(const Request& record) {
    if (max_requests_ == 0 || !requests_.insert(record.request).second) return;
    request_order_.push_back(record.request);
    if (request_order_.size() <= max_requests_) return;
    requests_.erase(request_order_.front());
    request_order_.pop_front();
  }
  void on(const Prepare& record) {
    ++promises_;
    on(Mark{record.tx.node, record.mark});
    clock_ = clock_after(clock_, record.age.clock);
    if (!finished_.contains(record.tx)) prepared_.try_emplace(record.tx, record);
  }
  void on(const Outcome& record) {
    prepared_.erase(record.tx);
    if (!finished_.try_emplace(record.tx, record).second || !record.commit) return;
    change(record.writes);
    on(Request{record.request});
  }
  void on(const Decision& record) {
    ++promises_;
    decisions_[record.tx] = record.participants;
  }
  void on(const Promises& record) { promises_ = record.count; }
  void on(const End& record) { decisions_.erase(record.tx); }

  std::size_t max_requests_;
  std::int64_t life_ = 0;
  std::int64_t clock_ = 0;
  std::int64_t promises_ = 0;
  std::map<Account, Money> balances_;
  std::map<Place, std::int64_t> marks_;
  std::map<TxId, Prepare> prepared_;
  std::map<TxId, Outcome> finished_;
  std::map<TxId, std::vector<Place>> decisions_;
  std::set<std::string> requests_;
  std::deque<std::string> request_order_;  // the elements of requests_, oldest first
};

// The log is a record file (targets/kit/record_file.hpp); see storage.cpp.
inline constexpr const char* log_file_name = "bank.log";
void append_record(std::string& out, const Record& record);
// Applies the longest valid prefix of any bytes to `ledger`. Returns the torn tail, if any.
std::optional<TornTail> replay(std::string_view bytes, Ledger& ledger);

}  // namespace faultrig::bank_2pc
