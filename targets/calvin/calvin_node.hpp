// A bank whose transactions get their order first, so that they need no agreement on a commit. Each
// node collects the requests of its clients in a batch for each epoch. The batches of an epoch, by
// the numbers of their nodes, are the order for all.
//
// Each node then executes its part of every transaction in that order. The owner of the paying
// account tells what it has read; with that the other owner comes to the same outcome, and nothing
// but the transaction's own logic may abort it. The disk has inputs only, and a restart executes
// them again. The methods lie in files by role: sequencer.cpp, calvin_node.cpp (execution).
//
// Source: Thomson, Diamond, Weng, Ren, Shao, Abadi, "Calvin: Fast Distributed Transactions for
// Partitioned Database Systems" (2012).
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/calvin/bugs.hpp"
#include "targets/calvin/options.hpp"
#include "targets/kit/accounts.hpp"
#include "targets/kit/small_structs.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::calvin {

using Epoch = std::int64_t;  // from 1

struct Transaction {
  std::int64_t number = 0;
  Place origin = 0;
  std::optional<MoneyOrder> order;  // nothing: it reads all accounts
  static constexpr auto fields =
      std::tuple(field("number", &Transaction::number), field("order", &Transaction::order),
                 field("origin", &Transaction::origin));
};
struct Batch {
  static constexpr std::string_view type = "batch";
  Epoch epoch = 0;
  Place sequencer = 0;
  std::vector<Transaction> transactions;
  static constexpr auto fields =
      std::tuple(field("epoch", &Batch::epoch, 1), field("sequencer", &Batch::sequencer),
                 field("transactions", &Batch::transactions));
};
struct Seen {  // what a transaction has read on one node
  static constexpr std::string_view type = "seen";
  std::int64_t number = 0;
  AccountBalances balances;
  static constexpr auto fields = std::tuple(field("balances", &Seen::balances, -largest_field),
                                            field("number", &Seen::number));
};
using WantBatch = NumberMessage<"want_batch">;  // of this epoch
using WantSeen = NumberMessage<"want_seen">;    // of this transaction
using PeerMessage = std::variant<Batch, Seen, WantBatch, WantSeen>;
using Record = std::variant<Batch, Seen>;

class CalvinNode final : public WriteAheadNode<CalvinNode, PeerMessage, Record> {
 public:
  explicit CalvinNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return "epoch " + std::to_string(ordered_); }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  struct Client {
    Message request;
    Transaction transaction;
    NodeTime since{};
    std::map<Place, AccountBalances> seen = {};
  };

  // sequencer.cpp
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void handle(Place from, const Batch& batch);
  void handle(Place from, const WantBatch& want);
  void apply(const Batch& batch);
  void close_up_to(Epoch epoch);
  void ask_again();
  bool has_batch(Epoch epoch, Place sequencer) const;

  void handle(Place from, const Seen& seen);
  void handle(Place from, const WantSeen& want);
  void apply(const Seen& seen);
  void execute_ready();
  bool execute(const Transaction& transaction);
  void tell_client(Place from, const Seen& seen);
  Place owner_of(std::int64_t account) const { return account % cluster_size(); }

  Config config_;
  BugSet bugs_;
  std::int64_t last_number_ = 0;
  std::map<std::int64_t, Client> clients_;
  std::vector<Transaction> collected_;
  std::vector<Batch> own_;                      // by epoch
  std::map<Epoch, std::vector<Batch>> epochs_;  // that are not ordered yet; as they came
  Epoch ordered_ = 0;
  std::deque<Transaction> queue_;  // ordered and not executed
  NodeTime waits_since_{};         // when an epoch was closed or a transaction executed
  AccountBalances balances_;
  std::map<std::int64_t, AccountBalances> seen_here_, seen_elsewhere_;  // by transaction
};

}  // namespace faultrig::calvin
