// A node's durable state: its balances, the transactions that it has prepared and finished, and its
// decisions as a coordinator.
//
// Every change is a record, which is applied here and appended to the node's log file, so recovery
// simply replays the file. Finished transactions are forgotten once they fall below their
// coordinator's low-water mark.
#pragma once

#include <algorithm>
#include <cstddef>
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

#include "targets/bank_2pc/messages.hpp"
#include "targets/kit/record_file.hpp"

namespace faultrig::bank_2pc {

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
  static constexpr auto fields = std::tuple(field("node", &Mark::node, 0, max_node_index),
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
  static constexpr auto fields =
      std::tuple(field("tx", &Decision::tx),
                 field("participants", &Decision::participants, 0, max_node_index));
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

  // Returns the node's incarnation number, which grows with every start.
  std::int64_t life() const { return life_; }
  // Returns the logged lower bound for the node's Lamport clock.
  std::int64_t clock() const { return clock_; }
  const std::map<Account, Money>& balances() const { return balances_; }
  const std::map<TxId, Prepare>& prepared() const { return prepared_; }
  const std::map<TxId, Outcome>& finished() const { return finished_; }
  // Returns this coordinator's commit decisions that not all participants have acknowledged, each
  // with its participants.
  const std::map<TxId, std::vector<Place>>& decisions() const { return decisions_; }
  // Returns how many prepares and decisions were ever applied. If a restart finds fewer, one was
  // lost.
  std::int64_t promises() const { return promises_; }
  // Returns whether the client request with this id is among those recently committed here.
  bool has_done(const std::string& request) const { return requests_.contains(request); }
  // Returns whether `tx` is below its coordinator's low-water mark, and so may be forgotten.
  bool is_over(const TxId& tx) const {
    const auto at = marks_.find(tx.node);
    return at != marks_.end() && tx.number < at->second;
  }

  // Applies a log record to the state in memory. A record that contradicts that state, such as a
  // second outcome of a transaction, is ignored.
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
  // Raises the incarnation number and the Lamport clock to those in the record.
  void on(const Life& record) {
    life_ = std::max(life_, record.life);
    clock_ = std::max(clock_, record.clock);
  }
  void on(const Balance& record) { balances_[record.account] = record.money; }
  // Raises a coordinator's low-water mark, and forgets its finished transactions below the mark.
  void on(const Mark& record) {
    std::int64_t& known = marks_[record.node];
    if (record.mark <= known) return;
    known = record.mark;
    finished_.erase(finished_.lower_bound(TxId{record.node, 0}),
                    finished_.lower_bound(TxId{record.node, record.mark}));
  }
  // Remembers the id of a committed request to detect duplicates, and evicts the oldest at the
  // limit.
  void on(const Request& record) {
    if (max_requests_ == 0 || !requests_.insert(record.request).second) return;
    request_order_.push_back(record.request);
    if (request_order_.size() <= max_requests_) return;
    requests_.erase(request_order_.front());
    request_order_.pop_front();
  }
  // Marks the transaction as prepared unless it has finished, and advances the Lamport clock and
  // its coordinator's low-water mark.
  void on(const Prepare& record) {
    ++promises_;
    on(Mark{record.tx.node, record.mark});
    clock_ = clock_after(clock_, record.age.clock);
    if (!finished_.contains(record.tx)) prepared_.try_emplace(record.tx, record);
  }
  // Marks the transaction as finished and, for a commit, applies its writes to the balances once.
  void on(const Outcome& record) {
    prepared_.erase(record.tx);
    if (!finished_.try_emplace(record.tx, record).second || !record.commit) return;
    change(record.writes);
    on(Request{record.request});
  }
  // Keeps a coordinator's commit decision until its End record.
  void on(const Decision& record) {
    ++promises_;
    decisions_[record.tx] = record.participants;
  }
  // Restores the count of prepares and decisions from a snapshot.
  void on(const Promises& record) { promises_ = record.count; }
  // Forgets a commit decision that all participants have acknowledged.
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
