#include "targets/calvin/calvin_node.hpp"

namespace faultrig::calvin {
namespace {

// The logic of a transfer, which every node that has a part in it runs on the same input.
bool is_covered(const MoneyOrder& order, const AccountBalances& seen) {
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
  const MoneyOrder& order = *transaction.order;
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
  if (from != place() && !seen_elsewhere_.contains(seen.number)) keep(seen);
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
  if (const std::optional<MoneyOrder>& order = client.transaction.order; !order) {
    if (std::ssize(client.seen) < cluster_size()) return;
    AccountBalances all;
    for (const auto& [node, part] : client.seen) all.insert(part.begin(), part.end());
    reply(client.request, balances_body(all));
  } else if (is_covered(*order, seen.balances)) {
    reply(client.request, {{"type", "transfer_ok"}});
  } else {
    decline(client.request, ErrorCode::precondition_failed, "there is too little money");
  }
  clients_.erase(found);
}

}  // namespace faultrig::calvin
