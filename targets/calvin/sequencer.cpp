// The order of transactions. A node closes an epoch when it has requests, or hears that another
// has closed it; so an idle bank is silent.
#include <algorithm>

#include "targets/calvin/calvin_node.hpp"

namespace faultrig::calvin {
namespace {

constexpr TimerId epoch_timer = 1, resend_timer = 2;
constexpr Epoch most_ahead = 4;  // epochs that a node closes beyond the ordered ones
// No epoch is ordered without this node's batch, so one that is further ahead makes no sense.
constexpr Epoch most_behind = 1'000;
constexpr std::size_t longest_queue = 100;
constexpr std::chrono::milliseconds patience(800), short_patience(100);

}  // namespace

void CalvinNode::on_start(const Start& start) {
  balances_ = Accounts::of(config_).first_balances(place(), cluster_size());
  last_number_ = replay(start).between(1, std::int64_t{1} << 52);
  set_timer(epoch_timer, config_.epoch_ms);
  set_timer(resend_timer, config_.resend_ms);
}

void CalvinNode::on_request(const Message& request) {
  const Transaction transaction{++last_number_, place(),
                                Accounts::of(config_).order_in(request.body)};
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
  if (epoch > std::ssize(own_) + most_behind) return;
  while (std::ssize(own_) < epoch) {
    const Batch batch{std::ssize(own_) + 1, place(), std::exchange(collected_, {})};
    waits_since_ = now();
    keep(batch, !bugs_.has(Bug::det_batch_not_logged));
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
  if (!has_batch(batch.epoch, from)) keep(batch);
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
    announce("calvin.order", {{"epoch", ordered_}, {"order", order >> 12}});
  }
  execute_ready();
}

void CalvinNode::on_timer(TimerId timer) {
  if (timer == resend_timer) return ask_again();
  set_timer(epoch_timer, config_.epoch_ms);
  const Epoch next = std::ssize(own_) + 1;
  if (!collected_.empty() && next <= ordered_ + most_ahead) close_up_to(next);
}

void CalvinNode::ask_again() {
  set_timer(resend_timer, config_.resend_ms);
  const bool is_tired = now() - waits_since_ > short_patience;
  for (Epoch epoch = ordered_ + 1; epoch <= std::ssize(own_); ++epoch) {
    for (Place node = 0; node < cluster_size(); ++node) {
      if (has_batch(epoch, node)) continue;
      post(node, WantBatch{epoch});
      if (is_tired && bugs_.has(Bug::det_skips_late_batch)) keep(Batch{epoch, node, {}});
    }
  }
  for (const Transaction& waiting : queue_) {
    if (!waiting.order || owner_of(waiting.order->to) != place()) continue;
    if (seen_elsewhere_.contains(waiting.number)) continue;
    post(owner_of(waiting.order->from), WantSeen{waiting.number});
  }
  if (is_tired && !queue_.empty() && bugs_.has(Bug::det_local_abort)) {
    keep(Seen{queue_.front().number, {}});
  }
  std::erase_if(clients_, [this](const auto& entry) {
    const NodeTime waited = now() - entry.second.since;
    if (waited >= patience) decline(entry.second.request, ErrorCode::timeout, "a node is away");
    if (waited >= std::chrono::milliseconds(config_.resend_ms)) post_to_all(WantSeen{entry.first});
    return waited >= patience;
  });
}

}  // namespace faultrig::calvin
