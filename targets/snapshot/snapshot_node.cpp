#include "targets/snapshot/snapshot_node.hpp"

#include <fmt/format.h>

#include <numeric>

#include "targets/kit/accounts.hpp"

namespace faultrig::snapshot {
namespace {

constexpr TimerId tick = 1;
constexpr std::size_t most_resent = 50;  // letters a tick and node

std::int64_t sum_of(const Balances& balances) {
  return std::accumulate(balances.begin(), balances.end(), std::int64_t{0},
                         [](std::int64_t sum, const auto& entry) { return sum + entry.second; });
}

}  // namespace

std::string SnapshotNode::describe() const {
  return fmt::format("{} in {} accounts, {} snapshots recorded", sum_of(balances_),
                     balances_.size(), recordings_.size());
}

void SnapshotNode::on_start(const Start& start) {
  for (std::int64_t account = place(); account < config_.accounts; account += cluster_size()) {
    balances_[account] = Accounts::of(config_).first_balance(account);
  }
  Random chance = recover(start, [this](const Record& record) {
    apply(record);
    if (const auto* sent = std::get_if<Sent>(&record)) links_.keep(sent->to, sent->letter);
    if (const auto* got = std::get_if<Got>(&record)) {
      links_.takes(got->from, got->letter.number);
      links_.is_safe(got->from, got->letter.number);
    }
  });
  life_ = fmt::format("{}-{}", name(), chance.between(1, std::int64_t{1} << 52));
  trace("snapshot.recover", {{"balance", sum_of(balances_)}});
  set_timer(tick, config_.resend_ms);
}

// Before it is safe already: the next request must find what is left.
void SnapshotNode::apply(const Record& record) {
  if (const auto* sent = std::get_if<Sent>(&record)) {
    if (sent->letter.snapshot.empty()) {
      balances_[sent->from] -= sent->letter.amount;
      done_.insert(sent->id);
    } else {
      seen_.insert(sent->letter.snapshot);
    }
  } else if (const auto* got = std::get_if<Got>(&record)) {
    if (got->letter.snapshot.empty()) balances_[got->letter.account] += got->letter.amount;
  } else if (const auto* moved = std::get_if<Moved>(&record)) {
    balances_[moved->from] -= moved->amount;
    balances_[moved->to] += moved->amount;
    done_.insert(moved->id);
  }
}

// --- for clients ---

void SnapshotNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  if (type == "read") {
    readers_.push_back(request);
    if (readings_.empty()) begin_snapshot();
    return;
  }
  Ask ask{fmt::format("{}-{}", life_, ++last_id_), request.body.integer_or("from", -1),
          request.body.integer_or("to", -1), request.body.integer_or("amount", 0)};
  const auto is_account = [&](std::int64_t one) { return one >= 0 && one < config_.accounts; };
  if (type != "transfer" || !is_account(ask.from) || !is_account(ask.to) || ask.amount <= 0) {
    return refuse(request, ErrorCode::not_supported, "only read, and transfer between accounts");
  }
  transfers_.emplace(ask.id, Transfer{request, now()});
  tell(home_of(ask.from), ask);
}

void SnapshotNode::handle(Place from, const Ask& ask) {
  if (done_.contains(ask.id)) return;  // the network has repeated it
  const auto account = balances_.find(ask.from);
  if (account == balances_.end()) return;
  if (account->second < ask.amount) return tell(from, Told{ask.id, false});
  const Place to = home_of(ask.to);
  if (to != place()) return post(to, {0, ask.to, ask.amount, ""}, ask.from, ask, from);
  const Record record = Moved{ask.id, ask.from, ask.to, ask.amount};
  apply(record);
  add(record, {from, true});
}

void SnapshotNode::handle(Place, const Told& told) {
  const auto client = transfers_.find(told.id);
  if (client == transfers_.end()) return;
  if (told.is_done) {
    accept(client->second.message);
  } else {
    refuse(client->second.message, ErrorCode::precondition_failed, "there is too little money");
  }
  transfers_.erase(client);
}

// --- letters ---

void SnapshotNode::post(Place to, Letter letter, std::int64_t from_account, const Ask& ask,
                        Place asked_by) {
  letter.number = links_.next(to);
  const Record record = Sent{to, std::move(letter), from_account, ask.id};
  apply(record);
  add(record, {asked_by, !ask.id.empty()});
}

void SnapshotNode::handle(Place from, const Letter& letter) {
  if (!links_.takes(from, letter.number)) {
    if (letter.number > links_.come(from)) return;  // one before it is missing
    if (!bugs_.has(Bug::snap_letter_twice) || !letter.snapshot.empty()) {
      return tell(from, Have{links_.safe(from)});
    }
    balances_[letter.account] += letter.amount;
    return;
  }
  const Record record = Got{from, letter};
  if (letter.snapshot.empty()) {
    record_money(from, letter);
    apply(record);
  } else {
    take_marker(from, letter);
  }
  add(record);
}

void SnapshotNode::handle(Place from, const Have& have) { links_.answered(from, have.letters); }

void SnapshotNode::on_safe(const Record& record, const Waiting& waiting) {
  if (const auto* sent = std::get_if<Sent>(&record)) {
    links_.keep(sent->to, sent->letter);
    send(sent->to, sent->letter);
    if (waiting.is_transfer) tell(waiting.asked_by, Told{sent->id, true});
  } else if (const auto* got = std::get_if<Got>(&record)) {
    links_.is_safe(got->from, got->letter.number);
    send(got->from, Have{got->letter.number});
  } else if (const auto* moved = std::get_if<Moved>(&record)) {
    tell(waiting.asked_by, Told{moved->id, true});
  } else {
    tell(waiting.cut_for, waiting.cut);
  }
}

void SnapshotNode::on_timer(TimerId) {
  set_timer(tick, config_.resend_ms);
  for (const auto& [snapshot, begun_by] : std::exchange(late_markers_, {})) {
    send_markers(snapshot, begun_by);
  }
  for (const auto& [to, letters] : links_.unanswered()) {
    for (std::size_t i = 0; i < letters.size() && i < most_resent; ++i) send(to, letters[i]);
  }
  give_up_late_ones();
}

}  // namespace faultrig::snapshot
