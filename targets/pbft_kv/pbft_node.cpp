#include "targets/pbft_kv/pbft_node.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace faultrig::pbft_kv {
namespace {

constexpr TimerId tick = 1;
constexpr NodeTime client_patience = std::chrono::seconds(5);

}  // namespace

std::string PbftNode::describe() const {
  return fmt::format("{} view {}, {} executed, {} requests wait",
                     is_changing_ ? "changing to" : "in", view_, executed(), pending_.size());
}

void PbftNode::on_start(const Start& start) {
  bool is_first = true;
  Random chance = recover(start, [&](const Record& record) {
    is_first = false;
    if (const auto* entered = std::get_if<Entered>(&record)) {
      view_ = std::max(view_, entered->view);
      return;
    }
    const auto& certified = std::get<Certified>(record);
    if (!certified.is_commit) {
      if (certified.slot > executed()) prepared_[certified.slot] = certified;
    } else if (certified.slot == executed() + 1) {
      apply(certified);
    }
  });
  last_number_ = chance.between(1, std::int64_t{1} << 52);  // no number of an earlier life
  trace("pbft.recover", {{"executed", executed()}, {"view", view_}});
  set_timer(tick, config_.tick_ms);
  if (!is_first) return start_change(view_ + 1);
  add(Entered{0});
}

void PbftNode::on_safe(const Record& record, const std::optional<PeerMessage>& waiting) {
  if (const auto* entered = std::get_if<Entered>(&record)) safe_view_ = entered->view;
  if (waiting) tell_all(*waiting);
  begin_if_ready();
}

void PbftNode::on_timer(TimerId) {
  set_timer(tick, config_.tick_ms);
  say(Status{is_changing_ && view_ > 0 ? view_ - 1 : view_, executed()});
  executed_long_ago_ = std::exchange(executed_last_tick_, executed());
  repeat_what_is_late();
  look_at_primary();
}

void PbftNode::tell(Place to, const PeerMessage& message) {
  if (to == place() || !is(config_.silent)) ClusterNode::tell(to, message);
}

void PbftNode::tell_all(const PeerMessage& message) {
  say(message);
  tell(place(), message);
}

// --- for clients ---

void PbftNode::on_request(const Message& request) {
  if (const RegisterProblem problem = problem_of_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  const Request sealed = sealed_request(place(), ++last_number_, request.body);
  clients_.emplace(last_number_, Client{request, sealed, now(), {}});
  send_to_all(sealed);
  handle(place(), sealed);
}

// One of f + 1 who say the same is honest.
void PbftNode::handle(Place from, const HandedBack& reply) {
  const auto client = clients_.find(reply.number);
  if (client == clients_.end() || !reply.body.is_map()) return;
  std::map<Place, Value>& answers = client->second.answers;
  answers[from] = reply.body;
  const auto same = std::ranges::count_if(
      answers, [&](const auto& answer) { return answer.second == reply.body; });
  const std::size_t needed = bugs_.has(Bug::pbft_client_one_reply) ? 1 : liars() + 1;
  if (static_cast<std::size_t>(same) < needed) return;
  answer(client->second.message, reply.body.as_map());
  clients_.erase(client);
}

void PbftNode::answer_client(const Request& request) {
  if (request.number == 0 || is(config_.forges)) return;
  tell(request.origin, HandedBack{request.number, answers_[request.number]});
}

// --- the log ---

void PbftNode::handle(Place, const Request& request) {
  if (request.number == 0 || !is_sound(request)) return;
  if (is(config_.forges)) answer_falsely(request);
  if (answers_.contains(request.number)) return answer_client(request);
  pending_.try_emplace(request.number, Pending{request, now()});
  propose_pending();
}

void PbftNode::propose_pending() {
  if (is_changing_ || primary() != place()) return;
  std::vector<Request> next;
  for (const auto& [number, pending] : pending_) {
    if (next_ + std::ssize(next) > std::max(executed(), base_) + window) break;
    if (proposed_.insert(number).second) next.push_back(pending.request);
  }
  for (const Request& request : next) propose(next_++, request);
}

void PbftNode::propose(Slot slot, const Request& request) {
  tell_all(Propose{view_, slot, request, vote(false, slot, request).seal});
}

void PbftNode::handle(Place from, const Propose& propose) {
  const Slot slot = propose.slot;
  if (is_changing_ || propose.view != view_ || from != primary() || !is_open(slot)) return;
  const Vote its_vote = sealed_vote(from, false, view_, slot, digest_of(propose.request));
  if (!is_sound(propose.request) || propose.seal != its_vote.seal) return;
  const auto bound = bound_.find(slot);
  const bool is_taken = bound != bound_.end() && bound->second != its_vote.digest;
  if (is_taken && !bugs_.has(Bug::pbft_trusts_new_primary)) return;
  count(from, its_vote);
  Flight& flight = flights_[slot];
  if (flight.request) return;  // it has voted: for this one, or another from a primary that lies
  flight.request = propose.request;
  if (from == place()) return look_at(slot);
  tell_all(vote(false, slot, propose.request));
}

void PbftNode::handle(Place from, const Vote& vote) {
  if (vote.view != view_ || !is_open(vote.slot)) return;
  if (vote.seal != sealed_vote(from, vote.is_commit, view_, vote.slot, vote.digest).seal) return;
  count(from, vote);
  look_at(vote.slot);
}

void PbftNode::count(Place from, const Vote& vote) {
  Flight& flight = flights_[vote.slot];
  if (flight.since == NodeTime{}) flight.since = now();
  const Digest digest = bugs_.has(Bug::pbft_no_digest_check) ? 0 : vote.digest;
  Tally& tally = flight.tallies[{vote.is_commit, digest}];
  const bool is_new = tally.seals.emplace(from, vote.seal).second;
  if (is_new || bugs_.has(Bug::pbft_duplicate_votes)) ++tally.votes;
}

void PbftNode::look_at(Slot slot) {
  const auto at = flights_.find(slot);
  if (is_changing_ || at == flights_.end() || !at->second.request) return;
  Flight& flight = at->second;
  const Request request = *flight.request;
  const Digest digest = bugs_.has(Bug::pbft_no_digest_check) ? 0 : digest_of(request);
  if (bugs_.has(Bug::pbft_skip_prepare) && !flight.is_prepared) {
    flight.is_prepared = true;
    return tell_all(vote(true, slot, request));
  }
  const Tally& prepares = flight.tallies[{false, digest}];
  if (!flight.is_prepared && prepares.votes >= quorum()) {
    flight.is_prepared = true;
    const Certified prepared{false, view_, slot, request, prepares.seals};
    prepared_[slot] = prepared;
    // A node that votes to commit it must still know it in the next view.
    add(prepared, vote(true, slot, request));
  }
  const Tally& commits = flight.tallies[{true, digest}];
  if (commits.votes < quorum()) return;
  committed_.emplace(slot, Certified{true, view_, slot, request, commits.seals});
  execute();
}

void PbftNode::handle(Place, const Entries& entries) {
  for (const Certified& entry : entries.entries) {
    if (entry.slot <= executed() || committed_.contains(entry.slot)) continue;
    if (entry.is_commit && is_sound(entry, quorum())) committed_.emplace(entry.slot, entry);
  }
  execute();
}

void PbftNode::execute() {
  for (auto next = committed_.find(executed() + 1); next != committed_.end();
       next = committed_.find(executed() + 1)) {
    const Certified entry = std::move(next->second);
    apply(entry);
    add(entry);
    answer_client(entry.request);
    if (entry.view == view_) changes_in_a_row_ = 0;
  }
  propose_pending();
}

void PbftNode::apply(const Certified& entry) {
  const std::int64_t number = entry.request.number;
  if (number != 0 && !answers_.contains(number)) {
    answers_[number] = Value(carry_out(values_, entry.request.body));
  }
  entries_.push_back(entry);
  pending_.erase(number);
  committed_.erase(entry.slot);
  prepared_.erase(entry.slot);
  flights_.erase(entry.slot);
}

// The network may lose anything.
void PbftNode::repeat_what_is_late() {
  const NodeTime late = now() - std::chrono::milliseconds(2 * config_.tick_ms);
  for (auto& [slot, flight] : flights_) {
    if (!flight.request || flight.since > late) continue;
    flight.since = now();
    const Request& request = *flight.request;
    const Vote own = vote(false, slot, request);
    if (primary() == place()) say(Propose{view_, slot, request, own.seal});
    say(own);
    const Tally& commits = flight.tallies[{true, own.digest}];
    if (commits.seals.contains(place())) say(vote(true, slot, request));
  }
  for (const auto& [number, pending] : pending_) {
    if (pending.since < late && primary() != place()) tell(primary(), pending.request);
  }
  std::erase_if(clients_, [&](const auto& entry) {
    const Client& client = entry.second;
    if (client.since < late) send_to_all(client.request);
    return now() - client.since > client_patience;
  });
}

}  // namespace faultrig::pbft_kv
