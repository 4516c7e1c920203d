#include "targets/bank_3pc/three_phase_node.hpp"

#include <algorithm>

namespace faultrig::bank_3pc {

void ThreePhaseNode::on_start(const Start& start) {
  balances_ = Accounts::of(config_).first_balances(place(), cluster_size());
  chance_ = replay(start);
  last_number_ = chance_.between(1, std::int64_t{1} << 52);
  set_timer(tick, tick_ms);
}

void ThreePhaseNode::on_request(const Message& request) {
  if (request.body.string_or("type", "") == "read") return begin_read({request, now()});
  const std::optional<MoneyOrder> order = Accounts::of(config_).order_in(request.body);
  if (!order) {
    return refuse(request, ErrorCode::not_supported, "only read, and transfer between accounts");
  }
  const TxId tx = ++last_number_;
  clients_.emplace(tx, request);
  rounds_[tx].began = now();
  post_to_all(Ask{tx, *order});
}

// --- the participant ---

void ThreePhaseNode::handle(Place from, const Ask& ask) {
  if (!outcomes_.contains(ask.tx) && !doubts_.contains(ask.tx)) {
    const auto account = balances_.find(ask.order.from);
    std::int64_t left = account == balances_.end() ? ask.order.amount : account->second;
    for (const auto& [tx, doubt] : doubts_) {
      if (account != balances_.end() && doubt.order.from == account->first) {
        left -= doubt.order.amount;
      }
    }
    if (left >= ask.order.amount) keep(ask);
  }
  if (doubt_for(from, ask.tx) != nullptr) post(from, Voted{ask.tx});
}

// Nothing when the outcome is known, which the other is told. A node that has not voted yes never
// will.
const ThreePhaseNode::Doubt* ThreePhaseNode::doubt_for(Place from, TxId tx) {
  if (const auto doubt = doubts_.find(tx); doubt != doubts_.end()) return &doubt->second;
  handle(place(), Decided{tx, 0, outcomes_.contains(tx) && outcomes_.at(tx)});
  post(from, Decided{tx, 0, outcomes_.at(tx)});
  return nullptr;
}

void ThreePhaseNode::handle(Place from, const Lean& lean) {
  const Doubt* doubt = doubt_for(from, lean.tx);
  if (doubt == nullptr) return;
  if (lean.attempt < doubt->promised && !bugs_.has(Bug::tpc3_old_coordinator_obeyed)) return;
  keep(lean, !bugs_.has(Bug::tpc3_precommit_volatile));
  post(from, Leaned{lean.tx, lean.attempt});
}

void ThreePhaseNode::apply(const Lean& lean) {
  Doubt& doubt = doubts_[lean.tx];
  doubt.promised = std::max(doubt.promised, lean.attempt);
  doubt.last = lean;
}

void ThreePhaseNode::handle(Place from, const Elect& elect) {
  const Doubt* doubt = doubt_for(from, elect.tx);
  if (doubt == nullptr || elect.attempt < doubt->promised) return;
  if (elect.attempt > doubt->promised) keep(elect);
  post(from, Elected{elect, doubt->last});
}

void ThreePhaseNode::handle(Place, const Decided& decided) {
  if (outcomes_.contains(decided.tx)) return;
  keep(decided);
  announce("three.decide", {{"outcome", decided.commits ? "commit" : "abort"}, {"tx", decided.tx}});
  const auto client = clients_.extract(decided.tx);
  if (client && decided.commits) reply(client.mapped(), {{"type", "transfer_ok"}});
  if (client && !decided.commits) {
    decline(client.mapped(), ErrorCode::abort, "there is too little money, or a node is away");
  }
}

void ThreePhaseNode::apply(const Decided& decided) {
  outcomes_[decided.tx] = decided.commits;
  rounds_.erase(decided.tx);
  const auto doubt = doubts_.extract(decided.tx);
  if (!doubt || !decided.commits) return;
  const MoneyOrder& order = doubt.mapped().order;
  if (balances_.contains(order.from)) balances_[order.from] -= order.amount;
  if (balances_.contains(order.to)) balances_[order.to] += order.amount;
  commits_ ^= static_cast<std::int64_t>(mix64(static_cast<std::uint64_t>(decided.tx)) >> 12);
}

// --- reads ---

void ThreePhaseNode::begin_read(Read read) {
  read.parts.clear();
  reads_.emplace(++last_number_, std::move(read));
  post_to_all(Look{last_number_});
}

void ThreePhaseNode::handle(Place from, const Look& look) {
  post(from, Looked{look.number, balances_, commits_});
}

void ThreePhaseNode::handle(Place from, const Looked& looked) {
  const auto found = reads_.find(looked.number);
  if (found == reads_.end()) return;
  found->second.parts.emplace(from, looked);
  if (std::ssize(found->second.parts) < cluster_size()) return;
  Read read = std::move(reads_.extract(found).mapped());
  AccountBalances all;
  for (const auto& [node, part] : read.parts) {
    if (part.commits != looked.commits) return begin_read(std::move(read));
    all.insert(part.balances.begin(), part.balances.end());
  }
  reply(read.client, balances_body(all));
}

}  // namespace faultrig::bank_3pc
