// The messages of bank_2pc nodes, and the ledger that they keep on disk.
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

// What bank_2pc nodes say to each other, and the words it is made of; its way to message bodies and
// back follows from the fields (targets/kit/fields.hpp).
//
// Source: presumed abort, Mohan, Lindsay and Obermarck, "Transaction Management in the R*
// Distributed Database Management System" (1986), reads in two rounds after its read-only
// optimisation.

namespace faultrig::bank_2pc {

using Place = std::uint32_t;  // of a node, in the list that is the same for all
using Account = std::int64_t;
using Money = std::int64_t;
// A balance is from 0 to this, so no sum of two overflows.
inline constexpr Money most_money = std::int64_t{1} << 60;
// Beyond any number of a transaction, life or clock. Readers refuse what is larger.
inline constexpr std::int64_t largest_number = std::int64_t{1} << 53;
inline constexpr std::int64_t largest_place = 1000;

// A number is used once: it holds which life of its coordinator began it, so an old message can
// never be about a new transaction. Numbers of one coordinator grow, so "below this number all is
// over" (the mark that travels with every prepare) is all a participant must know to forget.
struct TxId {
  Place node = 0;           // of the coordinator
  std::int64_t number = 0;  // life * 2^32 + count within the life, both from 1
  friend auto operator<=>(const TxId&, const TxId&) = default;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("node", &TxId::node, 0, largest_place),
                                            field("number", &TxId::number, 1, largest_number));
};
// "n2-1.7": the seventh that n2 began in its first life.
std::string to_text(const TxId& id);
constexpr std::int64_t first_number_of_life(std::int64_t life) { return (life << 32) + 1; }

// Who is older in wait-die: the lower clock (Lamport's), then the lower first number. A transaction
// that is tried again keeps its age, so it becomes the oldest in time and gets its locks
// (Rosenkrantz, Stearns and Lewis, "System Level Concurrency Control for Distributed Database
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

// Lamport's clock of a node that hears of another. A far higher one is followed a part of the way:
// a single wrong message could use up all clocks there are. Ages need only differ, so nothing else
// hangs on it.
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
// It may be anything: where a planted bug has spoilt it, that must be seen.
struct Balance {
  Account account = 0;
  Money money = 0;
  static constexpr bool is_row = true;
  static constexpr auto fields = std::tuple(field("account", &Balance::account, 0, largest_number),
                                            field("money", &Balance::money, INT64_MIN, INT64_MAX));
};

// What a participant answers when it is asked to prepare.
enum class Answer : std::uint8_t {
  yes,
  conflict,      // an older transaction holds a lock
  insufficient,  // the account does not hold so much
  overflow,      // the account would hold too much
  repeated,      // the request has taken effect before
  in_progress,   // the request may be taking effect under another number
  refused,       // this participant has promised never to commit it
};

template <typename Items, typename Key = std::identity>
bool is_ascending(const Items& items, Key key = {}) {
  return std::ranges::adjacent_find(items, std::ranges::greater_equal(), key) == items.end();
}

// Coordinator to participant: can you commit this? Locks, checks and writes down.
struct Prepare {
  static constexpr std::string_view type = "prepare";
  TxId tx;
  Age age;
  std::int64_t mark = 0;            // of this coordinator all that is below is over
  std::vector<Place> participants;  // ascending
  std::string request;              // the client's request, by an id of its own
  std::vector<Write> writes;        // of the receiver's accounts, ascending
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
// The decision: by the coordinator, or by a participant that knows it.
struct Decide {
  static constexpr std::string_view type = "decide";
  TxId tx;
  bool commit = false;
  static constexpr auto fields =
      std::tuple(field("tx", &Decide::tx), field("commit", &Decide::commit));
};
// Acknowledges a commit. An abort is not acknowledged: who has forgotten it presumes it.
struct Acknowledge {
  static constexpr std::string_view type = "acknowledge";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &Acknowledge::tx));
};
// From a participant in doubt, to the coordinator or to another participant.
struct Ask {
  static constexpr std::string_view type = "ask";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &Ask::tx));
};

// First round of a read: lock all accounts of the receiver, and tell what is on them.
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
  std::int64_t grant = 0;  // a number of this grant of locks and of no other
  std::vector<Balance> balances;
  static constexpr auto fields =
      std::tuple(field("tx", &ReadValues::tx), field("answer", &ReadValues::answer),
                 field("grant", &ReadValues::grant, 0, largest_number),
                 field("balances", &ReadValues::balances));
  bool is_sound() const { return is_ascending(balances, &Balance::account); }
};
// Second round, once all values are there: did you hold these locks all the time? Ends them.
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
// The read is given up.
struct ReadRelease {
  static constexpr std::string_view type = "read_release";
  TxId tx;
  static constexpr auto fields = std::tuple(field("tx", &ReadRelease::tx));
};

using PeerMessage = std::variant<Prepare, Vote, Decide, Acknowledge, Ask, ReadLock, ReadValues,
                                 ReadConfirm, ReadConfirmed, ReadRelease>;

using PeerBody = StructBody<PeerMessage>;

}  // namespace faultrig::bank_2pc

// With a digest of its own: stored runs have it.
template <>
faultrig::StructBody<faultrig::bank_2pc::PeerMessage>::StructBody(bank_2pc::PeerMessage message);

// By its name.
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

// What a node must not forget, as a state machine of records: the balances it keeps, what it has
// prepared, what it has executed, and as a coordinator what it has decided.
//
// Every change is a record, applied here and written to the node's one file; replaying the file
// gives the same ledger, so a restart is nothing special. What is over is forgotten by marks: each
// prepare says below which number all of its coordinator's transactions are over.

// A new life of the node has begun. Before this is on the disk it begins no transaction.
struct Life {
  std::int64_t life = 0;
  std::int64_t clock = 0;  // Lamport's, at least
  static constexpr auto fields = std::tuple(field("life", &Life::life, 0, largest_number),
                                            field("clock", &Life::clock, 0, largest_number));
};
// In a snapshot only, as are balances: what is over, which request was executed.
struct Mark {
  Place node = 0;
  std::int64_t mark = 0;
  static constexpr auto fields = std::tuple(field("node", &Mark::node, 0, largest_place),
                                            field("mark", &Mark::mark, 0, largest_number));
};
struct Request {
  std::string request;
  static constexpr auto fields = std::tuple(field("request", &Request::request));
};
// As a participant: executed, or never to be. It repeats what the prepare said.
struct Outcome {
  TxId tx;
  bool commit = false;
  std::string request;
  std::vector<Write> writes;
  static constexpr auto fields =
      std::tuple(field("tx", &Outcome::tx), field("commit", &Outcome::commit),
                 field("request", &Outcome::request), field("writes", &Outcome::writes));
};
// As a coordinator: it is committed. An abort has no record: presumed abort.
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
// A prepare is the promise of a participant to commit when told so. The order is that of the kinds
// on the disk.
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
  // Prepares and decisions in all lives: a restart that finds fewer has forgotten one.
  std::int64_t promises() const { return promises_; }
  bool has_done(const std::string& request) const { return requests_.contains(request); }
  // Below the mark: over, and perhaps forgotten.
  bool is_over(const TxId& tx) const {
    const auto at = marks_.find(tx.node);
    return at != marks_.end() && tx.number < at->second;
  }

  // A record that contradicts what is known changes nothing.
  void apply(const Record& record) {
    std::visit([this](const auto& typed) { on(typed); }, record);
  }
  // What an outcome does once; again it is only done by tpc-duplicate-commit-twice.
  void change(const std::vector<Write>& writes) {
    for (const Write& write : writes) {
      const auto at = balances_.find(write.account);
      if (at == balances_.end()) continue;
      // Unsigned, because a planted bug may carry a balance anywhere.
      at->second = static_cast<Money>(static_cast<std::uint64_t>(at->second) +
                                      static_cast<std::uint64_t>(write.delta));
    }
  }
  // The records that lead an empty ledger here.
  std::vector<Record> snapshot() const {
    std::vector<Record> records = {Life{life_, clock_}};
    // Marks before outcomes: one that came after its mark is known all the same. Requests before
    // outcomes, so that the order in which they are forgotten stays.
    for (const auto& [node, mark] : marks_) records.push_back(Mark{node, mark});
    for (const std::string& request : request_order_) records.push_back(Request{request});
    for (const auto& [tx, participants] : decisions_) records.push_back(Decision{tx, participants});
    for (const auto& [tx, prepare] : prepared_) records.push_back(prepare);
    for (const auto& [tx, outcome] : finished_) records.push_back(outcome);
    // Last, for the records before have changed them.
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
  std::deque<std::string> request_order_;  // the oldest first; just those of requests_
};

// storage.cpp: the file is one of records (targets/kit/record_file.hpp).
inline constexpr const char* log_file_name = "bank.log";
void append_record(std::string& out, const Record& record);
// Applies the longest good beginning; total. Gives what is behind it, if anything is.
std::optional<TornTail> replay(std::string_view bytes, Ledger& ledger);

}  // namespace faultrig::bank_2pc
