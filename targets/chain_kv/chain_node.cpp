#include "targets/chain_kv/chain_node.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "harness/node/node.hpp"

namespace faultrig::chain_kv {
namespace {

constexpr TimerId tick = 1;

NodeTime milliseconds(std::int64_t count) { return std::chrono::milliseconds(count); }

}  // namespace

std::string ChainNode::describe() const {
  return fmt::format("view {} of {} servers, {} entries, {} keys", view_.number, view_.chain.size(),
                     entries_.size(), values_.size());
}

void ChainNode::on_start(const Start& start) {
  View known;
  Random chance = recover(start, [&](const Record& record) {
    if (const auto* entry = std::get_if<Entry>(&record)) {
      recover_entry(*entry);
    } else if (const auto* emptied = std::get_if<Emptied>(&record)) {
      empty();
      emptied_ = emptied->since;
    } else {
      known = std::get<View>(record);
    }
  });
  safe_ = size();
  life_ = fmt::format("{}-{}", name(), chance.between(1, std::int64_t{1} << 52));
  last_check_ = answered_check_ = chance.between(1, std::int64_t{1} << 52);
  set_timer(tick, config_.ping_ms);
  trace("chain.recover", {{"entries", size()}});
  if (place() != master_place) return;
  if (known.number == 0) {
    known.number = 1;
    for (Place server = 1; server < cluster_size(); ++server) known.chain.push_back(server);
    add(known);
    is_changing_ = true;
  } else {
    view_ = known;
  }
  master_.begin(known, cluster_size() - 1, now());
}

// --- the master ---

void ChainNode::handle(Place from, const Ping&) {
  if (place() != master_place) return;
  master_.heard(from, now());
  if (view_.number > 0) send(from, Viewed{view_});
}

void ChainNode::handle(Place from, const Complete& complete) {
  const bool is_from_tail = !view_.chain.empty() && view_.chain.back() == from;
  if (is_changing_ || complete.view != view_.number || !is_from_tail || view_.joining == nobody) {
    return;
  }
  change_view(Master::with_new_tail(view_));
}

void ChainNode::handle(Place from, const Check& check) {
  if (!is_changing_ && check.view == view_.number) send(from, Checked{check.number});
}

// Nobody hears of a view before it is on the disk.
void ChainNode::change_view(View view) {
  is_changing_ = true;
  add(std::move(view));
}

void ChainNode::on_timer(TimerId) {
  set_timer(tick, config_.ping_ms);
  std::erase_if(requests_, [&](const auto& entry) {
    if (now() - entry.second.since < milliseconds(config_.request_ms)) return false;
    refuse(entry.second.message, ErrorCode::timeout, "the chain did not answer");
    return true;
  });
  if (place() != master_place) {
    send(master_place, Ping{view_.number});
    given_ = std::max<std::int64_t>(there_, 0);
    feed();
    if (!reads_.empty()) send(master_place, Check{++last_check_, view_.number});
    return;
  }
  if (is_changing_) return;
  if (auto next = master_.next(view_, now(), milliseconds(config_.dead_ms))) {
    change_view(std::move(*next));
  }
}

// --- for clients ---

void ChainNode::on_request(const Message& request) {
  if (const RegisterProblem problem = problem_of_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  const bool is_read = request.body.string_or("type", "") == "read";
  if (is_read && bugs_.has(Bug::chain_read_any) && place() != master_place) {
    return answer(request, carry_out(values_, request.body));
  }
  if (view_.chain.empty()) {
    return refuse(request, ErrorCode::temporarily_unavailable, "the chain is not known yet");
  }
  const Ask ask{fmt::format("{}-{}", life_, ++last_id_), request.body, view_.number};
  requests_.emplace(ask.id, Request{request, now()});
  const bool is_server = std::ranges::count(view_.chain, place()) > 0;
  if (is_read && config_.craq != 0 && is_server) return read(place(), ask);
  tell(is_read ? view_.chain.back() : view_.chain.front(), ask);
}

void ChainNode::handle(Place from, const Ask& ask) {
  const bool is_read = ask.body.string_or("type", "") == "read";
  // The network may repeat a request, over changes of the chain and restarts: what was refused is
  // never done, and what was done is not refused.
  if (ids_.contains(ask.id) || ask.view > view_.number) return;
  if (ask.view < view_.number || (is_read ? !is_tail() : !is_head())) {
    return tell(from, Answered{ask.id, error_body(ErrorCode::temporarily_unavailable,
                                                  "the chain has changed")});
  }
  if (is_read) return read(from, ask);
  take({ask.id, ask.body, from});
}

void ChainNode::handle(Place, const Answered& answered) {
  const auto client = requests_.find(answered.id);
  if (client == requests_.end() || !answered.body.is_map()) return;
  answer(client->second.message, answered.body.as_map());
  requests_.erase(client);
}

void ChainNode::on_safe(const Record& record, const Written& written) {
  if (const auto* view = std::get_if<View>(&record)) {
    is_changing_ = false;
    view_ = *view;
    trace("chain.view", {{"number", view_.number}, {"servers", std::ssize(view_.chain)}});
    return send_to_all(Viewed{view_});
  }
  if (!std::holds_alternative<Entry>(record) || written.log != log_) return;
  ++safe_;
  if (before() != nobody) send(before(), Got{view_.number, safe_});
  feed();
  answer_waiters();
}

}  // namespace faultrig::chain_kv
