// A bank with deterministic transactions, which are ordered first and so need no commit protocol.
// Each node's sequencer collects its clients' requests in one batch per epoch. The batches of an
// epoch, sorted by node, give the global order. A node closes an epoch when it has requests or
// learns that another node has closed it, so an idle cluster is silent.
//
// Each node executes its part of every transaction in that order. The owner of the debited account
// sends what it has read, so the other owner reaches the same outcome. Only a transaction's own
// logic may abort it. Only inputs are logged, and recovery replays them.
//
// Source: Thomson, Diamond, Weng, Ren, Shao, Abadi, "Calvin: Fast Distributed Transactions for
// Partitioned Database Systems" (2012).
#include <algorithm>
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
#include "targets/kit/fields.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::calvin {

using Epoch = std::int64_t;  // from 1

struct Transaction {
  std::int64_t number = 0;
  Place origin = 0;
  std::optional<TransferRequest> order;  // nothing: it reads all accounts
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

  // Sequencer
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

namespace {

constexpr TimerId epoch_timer = 1, resend_timer = 2;
constexpr Epoch max_ahead = 4;  // epochs that a node closes beyond the ordered ones
// No epoch is ordered without this node's batch, so one that is further ahead makes no sense.
constexpr Epoch max_behind = 1'000;
constexpr std::size_t longest_queue = 100;
constexpr std::chrono::milliseconds max_wait(800), short_timeout(100);

// The logic of a transfer, which every node that has a part in it runs on the same input.
bool is_covered(const TransferRequest& order, const AccountBalances& seen) {
  const auto account = seen.find(order.from);
  return account != seen.end() && account->second >= order.amount;
}

}  // namespace

void CalvinNode::execute_ready() {
  while (!queue_.empty() && execute(queue_.front())) {
    queue_.pop_front();
    waits_since_ = now();
  }
}

// False while it waits for what another node has read.
bool CalvinNode::execute(const Transaction& transaction) {
  const std::int64_t number = transaction.number;
  if (!transaction.order) {
    post(transaction.origin, Seen{number, seen_here_[number] = balances_});
    return true;
  }
  const TransferRequest& order = *transaction.order;
  const bool pays = balances_.contains(order.from), gets = balances_.contains(order.to);
  bool is_done = true;
  if (pays) {
    const Seen seen{number, seen_here_[number] = {{order.from, balances_[order.from]}}};
    post(transaction.origin, seen);
    if (!gets && owner_of(order.to) != transaction.origin) post(owner_of(order.to), seen);
    is_done = is_covered(order, seen.balances);
  } else if (gets && !bugs_.has(Bug::det_no_remote_read)) {
    const auto seen = seen_elsewhere_.find(number);
    if (seen == seen_elsewhere_.end()) return false;
    is_done = is_covered(order, seen->second);
  }
  if (is_done && pays) balances_[order.from] -= order.amount;
  if (is_done && gets) balances_[order.to] += order.amount;
  return true;
}

void CalvinNode::handle(Place from, const WantSeen& want) {
  const auto seen = seen_here_.find(want.number);
  if (seen != seen_here_.end()) return post(from, Seen{want.number, seen->second});
  if (bugs_.has(Bug::det_read_outside_order)) post(from, Seen{want.number, balances_});
}

void CalvinNode::handle(Place from, const Seen& seen) {
  tell_client(from, seen);
  if (from != place() && !seen_elsewhere_.contains(seen.number)) log_and_apply(seen);
}

void CalvinNode::apply(const Seen& seen) {
  seen_elsewhere_.emplace(seen.number, seen.balances);
  execute_ready();
}

// The outcome follows from what was read, so the client need not wait for the other owner.
void CalvinNode::tell_client(Place from, const Seen& seen) {
  const auto found = clients_.find(seen.number);
  if (found == clients_.end()) return;
  Client& client = found->second;
  client.seen.emplace(from, seen.balances);
  if (const std::optional<TransferRequest>& order = client.transaction.order; !order) {
    if (std::ssize(client.seen) < cluster_size()) return;
    AccountBalances all;
    for (const auto& [node, part] : client.seen) all.insert(part.begin(), part.end());
    reply(client.request, balances_body(all));
  } else if (is_covered(*order, seen.balances)) {
    reply(client.request, {{"type", "transfer_ok"}});
  } else {
    reply_error(client.request, ErrorCode::precondition_failed, "there is too little money");
  }
  clients_.erase(found);
}

// --- the sequencer ---

void CalvinNode::on_start(const Start& start) {
  balances_ = Accounts::of(config_).initial_balances(place(), cluster_size());
  last_number_ = replay(start).between(1, std::int64_t{1} << 52);
  set_timer(epoch_timer, config_.epoch_ms);
  set_timer(resend_timer, config_.resend_ms);
}

void CalvinNode::on_request(const Message& request) {
  const Transaction transaction{++last_number_, place(),
                                Accounts::of(config_).parse_transfer(request.body)};
  if (!transaction.order && request.body.string_or("type", "") != "read") {
    return refuse(request, ErrorCode::not_supported, "only read, and transfer between accounts");
  }
  if (queue_.size() + collected_.size() >= longest_queue) {
    return refuse(request, ErrorCode::temporarily_unavailable, "too many transactions wait");
  }
  clients_.emplace(transaction.number, Client{request, transaction, now()});
  if (!transaction.order && bugs_.has(Bug::det_read_outside_order)) {
    return post_to_all(WantSeen{transaction.number});
  }
  collected_.push_back(transaction);
}

void CalvinNode::close_up_to(Epoch epoch) {
  if (epoch > std::ssize(own_) + max_behind) return;
  while (std::ssize(own_) < epoch) {
    const Batch batch{std::ssize(own_) + 1, place(), std::exchange(collected_, {})};
    waits_since_ = now();
    log_and_apply(batch, !bugs_.has(Bug::det_batch_not_logged));
    post_to_all(batch);
  }
}

bool CalvinNode::has_batch(Epoch epoch, Place sequencer) const {
  const auto batches = epochs_.find(epoch);
  return epoch <= ordered_ ||
         (batches != epochs_.end() &&
          std::ranges::count(batches->second, sequencer, &Batch::sequencer) > 0);
}

void CalvinNode::handle(Place from, const Batch& batch) {
  if (from == place() || from != batch.sequencer) return;
  if (!has_batch(batch.epoch, from)) log_and_apply(batch);
  close_up_to(batch.epoch);
}

void CalvinNode::handle(Place from, const WantBatch& want) {
  if (want.number >= 1 && want.number <= std::ssize(own_)) {
    return post(from, own_[static_cast<std::size_t>(want.number - 1)]);
  }
  close_up_to(want.number);
}

void CalvinNode::apply(const Batch& batch) {
  if (batch.sequencer == place()) own_.push_back(batch);
  epochs_[batch.epoch].push_back(batch);
  while (std::ssize(epochs_[ordered_ + 1]) == cluster_size()) {
    std::vector<Batch> batches = std::move(epochs_.extract(++ordered_).mapped());
    if (!bugs_.has(Bug::det_order_nondeterministic)) {
      std::ranges::sort(batches, {}, &Batch::sequencer);
    }
    std::uint64_t order = 0;
    for (const Batch& each : batches) {
      queue_.insert(queue_.end(), each.transactions.begin(), each.transactions.end());
      for (const Transaction& one : each.transactions) order = combine(order, field_digest(one));
    }
    trace_when_durable("calvin.order", {{"epoch", ordered_}, {"order", order >> 12}});
  }
  execute_ready();
}

void CalvinNode::on_timer(TimerId timer) {
  if (timer == resend_timer) return ask_again();
  set_timer(epoch_timer, config_.epoch_ms);
  const Epoch next = std::ssize(own_) + 1;
  if (!collected_.empty() && next <= ordered_ + max_ahead) close_up_to(next);
}

void CalvinNode::ask_again() {
  set_timer(resend_timer, config_.resend_ms);
  const bool is_tired = now() - waits_since_ > short_timeout;
  for (Epoch epoch = ordered_ + 1; epoch <= std::ssize(own_); ++epoch) {
    for (Place node = 0; node < cluster_size(); ++node) {
      if (has_batch(epoch, node)) continue;
      post(node, WantBatch{epoch});
      if (is_tired && bugs_.has(Bug::det_skips_late_batch)) log_and_apply(Batch{epoch, node, {}});
    }
  }
  for (const Transaction& waiting : queue_) {
    if (!waiting.order || owner_of(waiting.order->to) != place()) continue;
    if (seen_elsewhere_.contains(waiting.number)) continue;
    post(owner_of(waiting.order->from), WantSeen{waiting.number});
  }
  if (is_tired && !queue_.empty() && bugs_.has(Bug::det_local_abort)) {
    log_and_apply(Seen{queue_.front().number, {}});
  }
  std::erase_if(clients_, [this](const auto& entry) {
    const NodeTime waited = now() - entry.second.since;
    if (waited >= max_wait) reply_error(entry.second.request, ErrorCode::timeout, "a node is away");
    if (waited >= std::chrono::milliseconds(config_.resend_ms)) post_to_all(WantSeen{entry.first});
    return waited >= max_wait;
  });
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<CalvinNode>("calvin", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    check_accounts(Accounts::of(config_from(settings, config_options(), "calvin")), settings,
                   around);
  };
  return target;
}

}  // namespace faultrig::calvin
