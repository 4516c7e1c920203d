// Persist before promise: what is written when, and what waits for it.
//
// One write is under way at a time; records that come meanwhile share the next one and its sync. A
// record that nobody waits for (an abort, the end of a transaction) rides along with the next that
// somebody does: losing it costs a question after the restart, and no promise.
#include <algorithm>

#include "targets/bank_2pc/bank_node.hpp"
#include "targets/kit/accounts.hpp"

namespace faultrig::bank_2pc {
namespace {

Value texts_of(const auto& transactions) {
  Value::List texts;
  for (const auto& [tx, about] : transactions) texts.emplace_back(to_text(tx));
  return Value(std::move(texts));
}

}  // namespace

// The file is written afresh at every start: nothing can be appended behind a torn record, and this
// life must be on the disk before its first transaction has a number.
void BankNode::recover(const DiskImage& disk) {
  ledger_ = Ledger(static_cast<std::size_t>(config_.remembered_requests));
  for (Account account = 0; account < config_.accounts; ++account) {
    if (home_of(account) != self_) continue;
    ledger_.apply(Balance{account, Accounts::of(config_).first_balance(account)});
  }
  const auto file = disk.find(log_file_name);
  const auto torn = replay(file == disk.end() ? std::string_view() : file->second, ledger_);
  ledger_.apply(Life{ledger_.life() + 1, ledger_.clock()});
  clock_ = ledger_.clock();
  next_number_ = next_grant_ = first_number_of_life(ledger_.life());
  effects_->trace("txn.recover", {{"decided", texts_of(ledger_.decisions())},
                                  {"life", ledger_.life()},
                                  {"prepared", texts_of(ledger_.prepared())},
                                  {"promises", ledger_.promises()}});
  durable_promises_ = ledger_.promises();
  if (torn) effects_->trace("txn.torn_tail", {{"at", torn->at}, {"why", torn->why}});
  for (const auto& [tx, participants] : ledger_.decisions()) {
    attempts_[tx] = {
        {}, participants, {participants.begin(), participants.end()}, Stage::committed, now_};
    // Its record may have reached the disk without anybody having been told of it.
    note({Deed::Kind::decided_commit, tx, participants});
  }
  replace_file();
  recover_in_doubt();
}

// Gives the position that must be durable before anybody is told. `is_kept` off: it is not written
// down.
std::uint64_t BankNode::write(const Record& record, bool is_kept) {
  ledger_.apply(record);
  if (!is_kept) return 0;
  append_record(buffer_, record);
  ++file_records_;
  return ++position_;
}

void BankNode::flush() {
  if (in_flight_ != 0 || wanted_ <= durable_) return;
  if (file_records_ >= config_.snapshot_records) return replace_file();
  in_flight_ = position_;
  promises_in_flight_ = ledger_.promises();
  effects_->persist({next_write_++, DiskWrite::Kind::append, log_file_name, std::move(buffer_)});
  buffer_.clear();
}

// What waits in the buffer is in the ledger already, so the snapshot has it.
void BankNode::replace_file() {
  std::string bytes;
  for (const Record& record : ledger_.snapshot()) append_record(bytes, record);
  buffer_.clear();
  file_records_ = 0;
  in_flight_ = wanted_ = ++position_;
  promises_in_flight_ = ledger_.promises();
  effects_->persist({next_write_++, DiskWrite::Kind::replace, log_file_name, std::move(bytes)});
}

void BankNode::on(const Persisted& persisted) {
  if (in_flight_ == 0 || persisted.id + 1 != next_write_) return;
  durable_ = std::exchange(in_flight_, 0);
  durable_promises_ = promises_in_flight_;
  std::erase_if(outcomes_, [&](const auto& entry) { return entry.second <= durable_; });
  while (!held_.empty() && held_.front().position <= durable_) {
    const Held held = std::move(held_.front());
    held_.pop_front();
    let_go(held);
  }
}

void BankNode::when_durable(Held held) {
  if (held.position <= durable_) return let_go(held);
  wanted_ = std::max(wanted_, held.position);
  held_.push_back(std::move(held));
}

void BankNode::let_go(const Held& held) {
  const TxId tx = std::visit([](const auto& message) { return message.tx; }, held.message);
  if (held.deed == Deed::Kind::decided_commit) return announce(tx);
  if (held.deed == Deed::Kind::refused) note({Deed::Kind::refused, tx});
  if (held.deed == Deed::Kind::voted_yes) {
    const auto prepared = ledger_.prepared().find(tx);
    if (prepared == ledger_.prepared().end()) return;  // decided meanwhile
    note({Deed::Kind::voted_yes, tx, prepared->second.participants, prepared->second.request});
  }
  send(held.dest, held.message);
}

}  // namespace faultrig::bank_2pc
