#include "targets/bank_2pc/bank_node.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig::bank_2pc {

void BankNode::step(const Clocks& clocks, const Input& input, Effects& effects) {
  now_ = clocks.monotonic;
  effects_ = &effects;
  deeds_.clear();
  has_just_started_ = std::holds_alternative<Start>(input);
  std::visit([this](const auto& typed) { on(typed); }, input);
  // A node talks to itself without a network; after what it was doing, as it would with one.
  for (; !own_.empty(); own_.pop_front()) {
    std::visit([this](const auto& typed) { handle(self_, typed); }, own_.front());
  }
  flush();
  effects_ = nullptr;
}

std::string BankNode::describe() const {
  return fmt::format("life={} coordinates={} reads={} prepared={} waiting={}", ledger_.life(),
                     attempts_.size(), reads_.size(), ledger_.prepared().size(), waiting_.size());
}

void BankNode::on(const Start& start) {
  nodes_ = start.nodes;
  self_ = static_cast<Place>(std::ranges::find(nodes_, start.self) - nodes_.begin());
  random_ = start.random.fork("retry");
  recover(start.disk);
  effects_->set_timer(tick_timer, tick);
}

void BankNode::on(const MessageReceived& received) {
  const Message& message = received.message;
  const auto from = received.from != no_node
                        ? received.from
                        : std::ranges::find(nodes_, message.src) - nodes_.begin();
  if (from == std::ssize(nodes_)) return on_request(message);
  handle_message<PeerMessage>(message,
                              [&](const auto& typed) { handle(static_cast<Place>(from), typed); });
}

void BankNode::on(const TimerFired& fired) {
  if (fired.timer == retry_timer) return on_retry_timer();
  give_up_late(attempts_);
  send_again(attempts_);
  send_again(reads_);
  give_up_late(reads_);
  expire_grants();
  look_after_doubts();
  effects_->set_timer(tick_timer, tick);
}

void BankNode::send(Place dest, PeerMessage message) {
  if (dest == self_) {
    own_.push_back(std::move(message));
  } else if (dest < nodes_.size()) {  // else a number from a message; no node has it
    effects_->send(self_, dest, std::make_shared<const PeerBody>(std::move(message)));
  }
}

// One trace line a deed.
void BankNode::note(Deed deed) {
  const DeedLine& line = deed_lines.at(static_cast<std::size_t>(deed.kind));
  Value::Map fields{{"tx", to_text(deed.tx)}};
  if (!line.outcome.empty()) fields.emplace_back("outcome", line.outcome);
  if (!line.answer.empty()) fields.emplace_back("answer", line.answer);
  if (line.times > 0) fields.emplace_back("times", line.times);
  const bool is_promise =
      deed.kind == Deed::Kind::voted_yes || deed.kind == Deed::Kind::decided_commit;
  if (is_promise) fields.emplace_back("promises", durable_promises_);
  Value::List names;
  for (const Place place : deed.participants) {
    if (place < nodes_.size()) names.emplace_back(nodes_[place]);  // else a number from a message
  }
  if (!deed.participants.empty()) fields.emplace_back("participants", std::move(names));
  effects_->trace(std::string(line.event), std::move(fields));
  if (config_.trace_state != 0 && deed.kind == Deed::Kind::decided_commit &&
      !deed.request.empty()) {
    effects_->trace("txn.request_committed", {{"request", deed.request}, {"tx", to_text(deed.tx)}});
  }
  deeds_.push_back(std::move(deed));
}

}  // namespace faultrig::bank_2pc
