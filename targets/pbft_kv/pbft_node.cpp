// A key-value store on PBFT, which tolerates f Byzantine replicas out of 3f + 1.
//
// The primary of a view assigns each request a sequence number (pre-prepare). A replica that
// receives it sends a prepare, sends a commit after a quorum of prepares, and executes after a
// quorum of commits. Any two quorums share a correct replica, so no sequence number gets two
// requests. If a request is not executed in time, a view change passes the prepared requests to the
// next primary. The node that acts for a client accepts f + 1 matching replies.
//
// A restarted replica asks for the next view, since it has forgotten its votes in the old one.
//
// Source: Castro and Liskov, "Practical Byzantine Fault Tolerance" (1999).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "targets/kit/observers.hpp"
#include "targets/kit/option_checks.hpp"
#include "targets/kit/registers.hpp"
#include "targets/pbft_kv/bugs.hpp"
#include "targets/pbft_kv/options.hpp"
#include "targets/pbft_kv/proofs.hpp"

namespace faultrig::pbft_kv {

class PbftNode final
    : public ClusterNode<PbftNode, PeerMessage, Record, std::optional<PeerMessage>> {
 public:
  explicit PbftNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

  // For observers.
  bool lies() const { return is(config_.silent) || is(config_.equivocates) || is(config_.forges); }
  const std::vector<Certificate>& entries() const { return entries_; }  // executed, from slot 1

 private:
  friend ClusterNode;
  struct Client {
    Message message;
    Request request;
    NodeTime since{};
    std::map<Place, Value> answers;
  };
  struct Pending {  // a request that was not executed yet
    Request request;
    NodeTime since{};
  };
  struct Tally {
    ReplicaSignatures seals;
    std::size_t votes = 0;
  };
  struct Flight {  // a slot in this view
    std::optional<Request> request;
    std::map<std::pair<bool, Digest>, Tally> tallies;  // votes to prepare and to commit
    bool is_prepared = false;
    NodeTime since{};
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, const std::optional<PeerMessage>& waiting);
  void handle(Place from, const Request& request);
  void handle(Place from, const ForwardedReply& reply);
  void handle(Place from, const PrePrepare& propose);
  void handle(Place from, const Vote& vote);
  void handle(Place from, const Entries& entries);
  void propose_pending();
  void propose(Slot slot, const Request& request);
  void count(Place from, const Vote& vote);
  void look_at(Slot slot);
  void execute();
  void apply(const Certificate& entry);
  void answer_client(const Request& request);
  void repeat_what_is_late();

  // Views
  void handle(Place from, const Status& status);
  void handle(Place from, const ViewChange& change);
  void handle(Place from, const NewView& view);
  void look_at_primary();
  void start_change(std::int64_t view);
  void leave_view(std::int64_t view);
  void begin_if_ready();
  void begin_view();
  std::size_t wanting(std::int64_t view) const;  // nodes that want this view or a later one

  // Lies
  void say(const PeerMessage& message);  // to all others
  void equivocate(const PeerMessage& message);
  void answer_falsely(const Request& request);

  void tell(Place to, const PeerMessage& message);  // also itself
  void tell_all(const PeerMessage& message);        // also itself
  bool is(std::int64_t number) const { return number == place() + 1; }
  std::size_t liars() const { return static_cast<std::size_t>(cluster_size() - 1) / 3; }
  std::size_t quorum() const {
    if (bugs_.has(Bug::pbft_quorum_too_small)) return liars() + 1;
    return (static_cast<std::size_t>(cluster_size()) + liars()) / 2 + 1;
  }
  Place primary() const { return view_ % cluster_size(); }
  Slot executed() const { return static_cast<Slot>(entries_.size()); }
  bool is_open(Slot slot) const {
    const Slot last = std::max(executed(), base_);
    return slot > last && slot <= last + window;
  }
  Vote vote(bool is_commit, Slot slot, const Request& request) const {
    return signed_vote(place(), is_commit, view_, slot, digest_of(request));
  }
  static constexpr Slot window = 200;

  Config config_;
  BugSet bugs_;
  std::int64_t last_number_ = 0;
  std::map<std::int64_t, Client> clients_;  // of this node, by the numbers of their requests

  RegisterMap values_;
  std::vector<Certificate> entries_;
  std::map<std::int64_t, Value> answers_;  // to requests that were executed
  std::map<Slot, Certificate> committed_;  // and not executed: one before is missing
  std::map<Slot, Certificate> prepared_;   // and not executed: the latest of each slot
  std::map<std::int64_t, Pending> pending_;
  Slot executed_last_tick_ = 0, executed_long_ago_ = 0;

  std::int64_t view_ = 0;
  std::int64_t safe_view_ = -1;  // that is on the disk
  bool is_changing_ = true;      // to this view
  std::int64_t changes_in_a_row_ = 0;
  NodeTime since_{};                     // of the view; of a change: since a quorum has wanted it
  std::map<Place, ViewChange> changes_;  // the latest of each node
  std::optional<NewView> new_view_;
  Slot base_ = 0;                 // up to here the log was closed before this view
  std::map<Slot, Digest> bound_;  // what this view took over
  std::map<Slot, Flight> flights_;
  std::set<std::int64_t> proposed_;
  Slot next_ = 1;
};

namespace {

constexpr Slot max_entries = 200;  // in one message

constexpr TimerId tick = 1;
constexpr NodeTime client_timeout = std::chrono::seconds(5);

}  // namespace

std::string PbftNode::describe() const {
  return fmt::format("{} view {}, {} executed, {} requests wait",
                     is_changing_ ? "changing to" : "in", view_, executed(), pending_.size());
}

void PbftNode::on_start(const Start& start) {
  bool is_first = true;
  Random rng = recover(start, [&](const Record& record) {
    is_first = false;
    if (const auto* entered = std::get_if<ViewEntered>(&record)) {
      view_ = std::max(view_, entered->view);
      return;
    }
    const auto& certified = std::get<Certificate>(record);
    if (!certified.is_commit) {
      if (certified.slot > executed()) prepared_[certified.slot] = certified;
    } else if (certified.slot == executed() + 1) {
      apply(certified);
    }
  });
  last_number_ = rng.between(1, std::int64_t{1} << 52);  // no number of an earlier life
  trace("pbft.recover", {{"executed", executed()}, {"view", view_}});
  set_timer(tick, config_.tick_ms);
  if (!is_first) return start_change(view_ + 1);
  add(ViewEntered{0});
}

void PbftNode::on_safe(const Record& record, const std::optional<PeerMessage>& waiting) {
  if (const auto* entered = std::get_if<ViewEntered>(&record)) safe_view_ = entered->view;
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
  if (const RegisterProblem problem = validate_register_request(request.body);
      !problem.text.empty()) {
    return refuse(request, problem.code, problem.text);
  }
  const Request sealed = signed_request(place(), ++last_number_, request.body);
  clients_.emplace(last_number_, Client{request, sealed, now(), {}});
  send_to_all(sealed);
  handle(place(), sealed);
}

// One of f + 1 who say the same is honest.
void PbftNode::handle(Place from, const ForwardedReply& reply) {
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
  tell(request.origin, ForwardedReply{request.number, answers_[request.number]});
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
  tell_all(PrePrepare{view_, slot, request, vote(false, slot, request).seal});
}

void PbftNode::handle(Place from, const PrePrepare& propose) {
  const Slot slot = propose.slot;
  if (is_changing_ || propose.view != view_ || from != primary() || !is_open(slot)) return;
  const Vote its_vote = signed_vote(from, false, view_, slot, digest_of(propose.request));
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
  if (vote.seal != signed_vote(from, vote.is_commit, view_, vote.slot, vote.digest).seal) return;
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
    const Certificate prepared{false, view_, slot, request, prepares.seals};
    prepared_[slot] = prepared;
    // A node that votes to commit it must still know it in the next view.
    add(prepared, vote(true, slot, request));
  }
  const Tally& commits = flight.tallies[{true, digest}];
  if (commits.votes < quorum()) return;
  committed_.emplace(slot, Certificate{true, view_, slot, request, commits.seals});
  execute();
}

void PbftNode::handle(Place, const Entries& entries) {
  for (const Certificate& entry : entries.entries) {
    if (entry.slot <= executed() || committed_.contains(entry.slot)) continue;
    if (entry.is_commit && is_sound(entry, quorum())) committed_.emplace(entry.slot, entry);
  }
  execute();
}

void PbftNode::execute() {
  for (auto next = committed_.find(executed() + 1); next != committed_.end();
       next = committed_.find(executed() + 1)) {
    const Certificate entry = std::move(next->second);
    apply(entry);
    add(entry);
    answer_client(entry.request);
    if (entry.view == view_) changes_in_a_row_ = 0;
  }
  propose_pending();
}

void PbftNode::apply(const Certificate& entry) {
  const std::int64_t number = entry.request.number;
  if (number != 0 && !answers_.contains(number)) {
    answers_[number] = Value(execute_register_request(values_, entry.request.body));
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
    if (primary() == place()) say(PrePrepare{view_, slot, request, own.seal});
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
    return now() - client.since > client_timeout;
  });
}

// --- Byzantine behavior; the part that stands in for the client library stays correct ---

void PbftNode::say(const PeerMessage& message) {
  if (is(config_.silent)) return;
  if (is(config_.equivocates)) return equivocate(message);
  send_to_all(message);
}

// In the first view one node hears everything, so it commits what others have only prepared, and
// another one hears of another request for the slot. A new view is told of nothing, and helped to
// put something else there. Votes come twice.
void PbftNode::equivocate(const PeerMessage& message) {
  const Place favoured = place() == 0 ? 1 : 0;
  const Place deceived = cluster_size() - (place() == cluster_size() - 1 ? 2 : 1);
  if (const auto* vote_said = std::get_if<Vote>(&message)) {
    if (vote_said->is_commit && view_ == 0) return send(favoured, message);
  }
  const auto* truth = std::get_if<PrePrepare>(&message);
  if (truth == nullptr) return send_to_all(message);

  Request other;
  for (const auto& [number, pending] : pending_) {
    if (number != truth->request.number) other = pending.request;
  }
  for (Place peer = 0; peer < cluster_size(); ++peer) {
    const bool is_deceived = view_ == 0 ? peer == deceived : peer != favoured;
    if (!is_deceived && peer != place()) send(peer, *truth);
    if (!is_deceived || peer == place()) continue;
    send(peer, PrePrepare{view_, truth->slot, other, vote(false, truth->slot, other).seal});
    for (const bool is_commit : {false, false, true, true}) {
      send(peer, vote(is_commit, truth->slot, other));
    }
  }
}

void PbftNode::answer_falsely(const Request& request) {
  const std::string type = request.body.string_or("type", "");
  Value::Map answer = {{"type", type + "_ok"}};
  if (type == "read") answer.emplace_back("value", -1);
  tell(request.origin, ForwardedReply{request.number, Value(std::move(answer))});
}

// --- view changes and catching up ---

void PbftNode::handle(Place from, const Status& status) {
  if (is(config_.equivocates)) return;  // it helps nobody
  // What was executed just now is on its way to the other node as well.
  if (status.executed < executed_long_ago_) {
    const auto first = entries_.begin() + status.executed;
    const Slot count = std::min(max_entries, executed() - status.executed);
    tell(from, Entries{std::vector<Certificate>(first, first + count)});
  }
  if (status.view < view_ && !is_changing_ && new_view_) tell(from, *new_view_);
}

std::size_t PbftNode::wanting(std::int64_t view) const {
  return static_cast<std::size_t>(std::ranges::count_if(
      changes_, [&](const auto& entry) { return entry.second.view >= view; }));
}

void PbftNode::look_at_primary() {
  // Each view gets twice the time of the one before.
  const NodeTime timeout =
      std::chrono::milliseconds(config_.view_ms << std::min<std::int64_t>(changes_in_a_row_, 5));
  if (!is_changing_) {
    const bool is_late = std::ranges::any_of(pending_, [&](const auto& entry) {
      return now() - std::max(entry.second.since, since_) > timeout;
    });
    if (is_late) start_change(view_ + 1);
    return;
  }
  const auto own = changes_.find(place());
  if (own != changes_.end()) say(own->second);
  // Alone it gets nowhere, and would run away from the others.
  if (wanting(view_) < quorum()) {
    since_ = now();
  } else if (now() - since_ > timeout) {
    start_change(view_ + 1);
  }
}

void PbftNode::leave_view(std::int64_t view) {
  view_ = view;
  is_changing_ = true;
  since_ = now();
  new_view_.reset();
  flights_.clear();
  proposed_.clear();
}

void PbftNode::start_change(std::int64_t view) {
  leave_view(view);
  ++changes_in_a_row_;
  ViewChange change{view_, place(), {}, {}, 0};
  if (!is(config_.equivocates)) {
    if (!entries_.empty()) change.last = entries_.back();
    for (const auto& [slot, prepared] : prepared_) change.prepared.push_back(prepared);
  }
  add(ViewEntered{view_}, signed_view_change(std::move(change)));
}

void PbftNode::handle(Place from, const ViewChange& change) {
  const auto known = changes_.find(from);
  const bool is_old = known != changes_.end() && known->second.view > change.view;
  if (from != change.node || is_old || !is_sound(change, quorum())) return;
  changes_[from] = change;
  // One of f + 1 who want to go on is honest.
  if (wanting(view_ + 1) > liars()) {
    std::int64_t next = change.view;
    for (const auto& [node, one] : changes_) {
      if (one.view > view_) next = std::min(next, one.view);
    }
    if (next > view_) return start_change(next);
  }
  if (!is_changing_ || new_view_ || safe_view_ != view_ || primary() != place()) return;
  NewView view{view_, {}};
  for (const auto& [node, one] : changes_) {
    if (one.view == view_) view.changes.push_back(one);
  }
  if (view.changes.size() >= quorum()) tell_all(view);
}

void PbftNode::handle(Place, const NewView& view) {
  if (view.view < view_ || (view.view == view_ && !is_changing_)) return;
  if (view.view == 0 || !is_sound(view, quorum())) return;
  if (view.view > view_) {
    leave_view(view.view);
    add(ViewEntered{view_});
  }
  new_view_ = view;
  begin_if_ready();
}

// A vote must not be forgotten, so the view is on the disk before the first one.
void PbftNode::begin_if_ready() {
  if (is_changing_ && safe_view_ == view_ && (view_ == 0 || new_view_)) begin_view();
}

void PbftNode::begin_view() {
  is_changing_ = false;
  since_ = now();
  trace("pbft.view", {{"view", view_}});
  NewViewLog beginning = new_view_ ? new_view_log(new_view_->changes) : NewViewLog{};
  if (bugs_.has(Bug::pbft_viewchange_drops_prepared)) beginning.requests.clear();
  base_ = beginning.base;
  bound_.clear();
  for (const auto& [slot, request] : beginning.requests) bound_[slot] = digest_of(request);
  next_ = std::max(executed(), bound_.empty() ? base_ : bound_.rbegin()->first) + 1;
  if (primary() != place()) return;
  for (const auto& [slot, request] : beginning.requests) {
    proposed_.insert(request.number);
    propose(slot, request);
  }
  propose_pending();
}

// --- simulation, with the invariant that correct replicas execute the same requests ---

namespace {

class HonestWatch final : public StepObserver {
 public:
  void after_step(std::size_t stepped, std::span<const Node* const> nodes) override {
    const auto* node = static_cast<const PbftNode*>(nodes[stepped]);
    if (node == nullptr || node->lies()) return;
    std::size_t& seen = seen_[stepped];
    seen = std::min(seen, node->entries().size());  // it may have started again
    for (; seen < node->entries().size(); ++seen) {
      const Digest digest = digest_of(node->entries()[seen].request);
      if (seen == first_.size()) first_.emplace_back(digest, stepped);
      if (first_[seen].first == digest) continue;
      findings_.report("one-request",
                       fmt::format("n{} and n{} have executed different requests in slot {}",
                                   first_[seen].second + 1, stepped + 1, seen + 1));
    }
  }

 private:
  std::vector<std::pair<Digest, std::size_t>> first_;  // of each slot, and who came first
  std::map<std::size_t, std::size_t> seen_;
};

}  // namespace

SimulatedTarget simulated_target() {
  SimulatedTarget target =
      simulated_target_of<PbftNode, HonestWatch>("pbft_kv", config_options(), bugs_named);
  target.check = [](const NodeSettings& settings, const Surroundings& around) {
    const Config config = config_from(settings, config_options(), "pbft_kv");
    check_byzantine_nodes({config.silent, config.equivocates, config.forges}, around.nodes,
                          "`silent`, `equivocates` and `forges`");
  };
  return target;
}

}  // namespace faultrig::pbft_kv
