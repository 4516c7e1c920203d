// A server in the chain, or on its way into it.
#include <algorithm>

#include "targets/chain_kv/chain_node.hpp"

namespace faultrig::chain_kv {
namespace {

constexpr std::int64_t most_at_once = 200;  // entries in a message

}  // namespace

Place ChainNode::before() const {
  if (view_.joining == place()) return view_.chain.empty() ? nobody : view_.chain.back();
  const auto here = std::ranges::find(view_.chain, place());
  return here == view_.chain.end() || here == view_.chain.begin() ? nobody : *(here - 1);
}

Place ChainNode::behind() const {
  const auto here = std::ranges::find(view_.chain, place());
  if (here == view_.chain.end()) return nobody;
  return here + 1 == view_.chain.end() ? view_.joining : *(here + 1);
}

void ChainNode::handle(Place, const Viewed& viewed) {
  if (viewed.view.number <= view_.number || place() == master_place) return;
  view_ = viewed.view;
  there_ = -1;
  given_ = 0;
  is_fed_ = false;
  if (!is_tail()) {
    waiters_.clear();  // somebody else has them, or nobody ever will
    reads_.clear();
  }
  // What it had may never have come to the others.
  const bool is_new = view_.joining == place() && emptied_ != view_.since;
  if (is_new && !bugs_.has(Bug::chain_join_keeps_log)) {
    empty();
    emptied_ = view_.since;
    add(Emptied{emptied_});
  }
  feed();
  answer_waiters();
}

void ChainNode::empty() {
  entries_.clear();  // and keeps ids_: a request that comes again was not refused the first time
  values_.clear();
  last_writes_.clear();
  committed_ = 0;
  safe_ = 0;
  ++log_;
}

void ChainNode::note(const Entry& entry) {
  entries_.push_back(entry);
  ids_.insert(entry.id);
  const Value* key = entry.body.find("key");
  if (config_.craq != 0 && key != nullptr) last_writes_[*key] = size();
}

void ChainNode::recover_entry(const Entry& entry) {
  note(entry);
  carry_out(values_, entry.body);
}

void ChainNode::take(Entry entry) {
  note(entry);
  Answered answer{entry.id, Value(carry_out(values_, entry.body))};
  const bool answers = is_tail() || (is_head() && bugs_.has(Bug::chain_head_acks));
  if (answers) waiters_.push_back({size(), entry.asked_by, std::move(answer)});
  add(std::move(entry), {log_});
}

// What is on the disk goes on to the next server, which first says how much it has.
void ChainNode::feed() {
  const Place next = behind();
  if (next == nobody) return;
  if (is_tail() && bugs_.has(Bug::chain_tail_before_sync)) {
    send(master_place, Complete{view_.number});
  }
  if (there_ < 0) return send(next, Updates{view_.number, safe_ + 1, {}});
  given_ = std::max(given_, there_);
  const std::int64_t end = std::min(safe_, given_ + most_at_once);
  if (given_ < end) {
    send(next,
         Updates{view_.number, given_ + 1, {entries_.begin() + given_, entries_.begin() + end}});
    given_ = end;
  }
  if (!is_tail()) return;
  if (there_ == size() && safe_ == size()) is_fed_ = true;
  if (is_fed_) send(master_place, Complete{view_.number});
}

void ChainNode::handle(Place from, const Updates& updates) {
  if (updates.view != view_.number || from != before()) return;
  std::int64_t number = updates.first;
  for (const Entry& entry : updates.entries) {
    if (number++ == size() + 1 || bugs_.has(Bug::chain_any_order)) take(entry);
  }
  send(from, Got{view_.number, safe_});
}

void ChainNode::handle(Place from, const Got& got) {
  if (got.view != view_.number || from != behind()) return;
  there_ = std::min(std::max(there_, got.entries), size());
  if (bugs_.has(Bug::craq_clean_at_next)) committed_ = std::max(committed_, there_);
  feed();
  answer_waiters();
}

// --- the tail ---

void ChainNode::read(Place asked_by, const Ask& ask) {
  if (bugs_.has(Bug::chain_no_epoch)) {
    return tell(asked_by, Answered{ask.id, Value(carry_out(values_, ask.body))});
  }
  // A check that was on its way before says nothing of the time in which this one came.
  reads_.push_back({asked_by, ask, last_check_ + 1});
  if (reads_.size() == 1) send(master_place, Check{++last_check_, view_.number});
}

void ChainNode::handle(Place, const Checked& checked) {
  // Each answer counts once, or a network that repeats them would have ever more questions asked.
  // One of an earlier life of this node has a number of another range.
  const bool is_due = checked.number > answered_check_ && checked.number <= last_check_;
  if ((!is_tail() && config_.craq == 0) || !is_due) return;
  answered_check_ = checked.number;
  std::vector<Read> later;
  for (Read& read : reads_) {
    if (read.check > checked.number) {
      later.push_back(std::move(read));
      continue;
    }
    if (!is_tail()) {
      read_if_clean(read.ask);
      continue;
    }
    waiters_.push_back(
        {size(), read.asked_by, {read.ask.id, Value(carry_out(values_, read.ask.body))}});
  }
  reads_.swap(later);
  if (!reads_.empty()) send(master_place, Check{++last_check_, view_.number});
  answer_waiters();
}

// Once the server that joins has everything it may become the tail at any moment, so from then on
// nobody is told what it does not have.
void ChainNode::answer_waiters() {
  const std::int64_t everywhere =
      is_fed_ ? std::min(safe_, std::max<std::int64_t>(there_, 0)) : safe_;
  while (!waiters_.empty() && waiters_.front().entries <= everywhere) {
    const Waiter waiter = std::move(waiters_.front());
    waiters_.pop_front();
    tell(waiter.asked_by, waiter.answer);
  }
  if (config_.craq != 0 && is_tail() && everywhere > committed_) {
    committed_ = everywhere;
    send_to_all(Committed{view_.number, committed_});
  }
}

// --- reads at the other servers ---

void ChainNode::handle(Place, const Committed& committed) {
  if (committed.view != view_.number || view_.joining == place()) return;
  committed_ = std::max(committed_, std::min(committed.entries, size()));
}

// The master has said that this server is in the chain, so no write is done without it. A later
// one may be here and not done; then only the tail knows which value counts.
void ChainNode::read_if_clean(const Ask& ask) {
  const auto last = last_writes_.find(*ask.body.find("key"));
  const bool is_dirty = last != last_writes_.end() && last->second > committed_;
  if (is_dirty && !bugs_.has(Bug::craq_serve_dirty)) return send(view_.chain.back(), ask);
  trace("chain.clean_read", {});
  tell(place(), Answered{ask.id, Value(carry_out(values_, ask.body))});
}

}  // namespace faultrig::chain_kv
