// Multi-Paxos: a group agrees on a log of commands, and every member applies it to a state machine.
//
// Source: Lamport, "Paxos Made Simple" (2001); van Renesse and Altinbuken, "Paxos Made Moderately
// Complex" (2015); flexible quorums: Howard, Malkhi, Spiegelman, "Flexible Paxos" (2016).
//
// A leader holds promises for its ballot from a phase 1 quorum. It proposes each command once, and
// the command is chosen when a phase 2 quorum has durably accepted it. A node that hears from no
// leader starts phase 1 itself, and random timeouts separate duelling proposers. A new leader
// re-proposes the accepted commands that it finds, and fills gaps with no-ops. Slots that all
// members have executed and logged are forgotten.
//
// Machine is the replicated state machine, a struct with a field list (fields.hpp):
//
//   struct Machine {
//     using Config = ...;  // with election_ms and heartbeat_ms; the quorums are optional
//     using Bugs = ...;
//     Machine(const Config& config, Bugs bugs);
//     static Faults faults(Bugs bugs);                      // bugs planted in the protocol
//     static std::string problem_of(const Value& request);  // empty if the request is valid
//     // Returns the reply, which may be an `error`. Deterministic; the time never goes back.
//     Value::Map execute(const Value& request, std::int64_t milliseconds);
//   };
#pragma once

#include <fmt/format.h>

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/kit/cluster_node.hpp"

namespace faultrig::paxos {

using Slot = std::int64_t;                      // a log position, from 1
using Ballot = std::pair<std::int64_t, Place>;  // round and proposer; (0, 0): none yet

// A client's request, with the node on which the client waits. A nil body is a no-op.
struct Command {
  Value body;
  Place origin = 0;
  std::int64_t life = 0;    // the origin's incarnation
  std::int64_t number = 0;  // the sequence number within that incarnation
  std::int64_t time = 0;    // the proposer's wall clock, in milliseconds
  static constexpr auto fields =
      std::tuple(field("body", &Command::body), field("life", &Command::life),
                 field("number", &Command::number), field("origin", &Command::origin),
                 field("time", &Command::time, -largest_field));
};

struct Forward {  // passes a command to the leader
  static constexpr std::string_view type = "forward";
  Command command;
  static constexpr auto fields = std::tuple(field("command", &Forward::command));
};
struct Declined {  // the reply to Forward from a node that is not the leader
  static constexpr std::string_view type = "declined";
  std::int64_t number = 0;
  static constexpr auto fields = std::tuple(field("number", &Declined::number));
};
struct Prepare {
  static constexpr std::string_view type = "prepare";
  Ballot ballot;
  Slot from = 1;
  static constexpr auto fields =
      std::tuple(field("ballot", &Prepare::ballot), field("from", &Prepare::from));
};
struct Accept {
  static constexpr std::string_view type = "accept";
  Ballot ballot;
  Slot slot = 0;
  Command command;
  static constexpr auto fields =
      std::tuple(field("ballot", &Accept::ballot), field("command", &Accept::command),
                 field("slot", &Accept::slot, 1));
};
struct Promise {
  static constexpr std::string_view type = "promise";
  Ballot ballot;
  std::vector<Accept> accepted;  // from Prepare::from on; chosen ones have the ballot `certain`
  static constexpr auto fields =
      std::tuple(field("accepted", &Promise::accepted), field("ballot", &Promise::ballot));
};
struct Accepted {
  static constexpr std::string_view type = "accepted";
  Ballot ballot;
  Slot slot = 0;
  static constexpr auto fields =
      std::tuple(field("ballot", &Accepted::ballot), field("slot", &Accepted::slot, 1));
};
struct Reject {  // the receiver's ballot is too low
  static constexpr std::string_view type = "reject";
  Ballot promised;
  static constexpr auto fields = std::tuple(field("promised", &Reject::promised));
};
struct Chosen {  // the command proposed for this slot in this ballot is chosen
  static constexpr std::string_view type = "chosen";
  Ballot ballot;
  Slot slot = 0;
  static constexpr auto fields =
      std::tuple(field("ballot", &Chosen::ballot), field("slot", &Chosen::slot, 1));
};
struct Heartbeat {
  static constexpr std::string_view type = "heartbeat";
  Ballot ballot;
  Slot executed = 0;            // the last slot that the leader has executed
  Slot durable_everywhere = 0;  // slots up to here are durable on all members, and may be forgotten
  static constexpr auto fields = std::tuple(field("ballot", &Heartbeat::ballot),
                                            field("everywhere", &Heartbeat::durable_everywhere),
                                            field("executed", &Heartbeat::executed));
};
struct Progress {  // answers a heartbeat
  static constexpr std::string_view type = "progress";
  Slot safe = 0;      // the last executed slot that is durable
  Slot executed = 0;  // the last executed slot; the leader sends any later ones
  static constexpr auto fields =
      std::tuple(field("executed", &Progress::executed), field("safe", &Progress::safe));
};
struct Entries {  // consecutive chosen commands, for a member that lags
  static constexpr std::string_view type = "entries";
  Slot from = 1;
  std::vector<Command> commands;
  static constexpr auto fields =
      std::tuple(field("commands", &Entries::commands), field("from", &Entries::from, 1));
};

using Message = std::variant<Forward, Declined, Prepare, Promise, Accept, Accepted, Reject, Chosen,
                             Heartbeat, Progress, Entries>;

// The log records: a promise, an accepted proposal (Accept) and an executed command.
struct Promised {
  static constexpr std::string_view type = "promised";
  Ballot ballot;
  static constexpr auto fields = std::tuple(field("ballot", &Promised::ballot));
};
struct Executed {
  static constexpr std::string_view type = "executed";
  Slot slot = 0;
  Command command;
  static constexpr auto fields =
      std::tuple(field("command", &Executed::command), field("slot", &Executed::slot, 1));
};
using Record = std::variant<Promised, Accept, Executed>;

// Switches for the bugs that can be planted in the protocol.
struct Faults {
  bool accepts_below_promise = false;
  bool proposes_own_value = false;
  bool adopts_any_value = false;
  bool shares_ballots = false;
  bool forgets_promises = false;
  bool counts_votes_twice = false;
  bool learns_from_one = false;
  bool repeats_commands = false;
};

// The reply to send once a record is durable: Promise for `proposer`, or Accepted for `voter`.
struct PendingReply {
  enum class For { nobody, proposer, voter } who = For::nobody;
  Place to = 0;
  Ballot ballot{};
  Slot slot = 0;  // the accepted slot, or the first slot that the promise covers
};

template <typename Machine>
class PaxosNode final : public ClusterNode<PaxosNode<Machine>, Message, Record, PendingReply> {
  using Base = ClusterNode<PaxosNode<Machine>, Message, Record, PendingReply>;

 public:
  explicit PaxosNode(typename Machine::Config config = {}, typename Machine::Bugs bugs = {})
      : PaxosNode(config, bugs, Machine(config, bugs)) {}
  // `machine` is the initial state, which must be the same on all members.
  PaxosNode(typename Machine::Config config, typename Machine::Bugs bugs, Machine machine)
      : Base(!Machine::faults(bugs).forgets_promises),
        config_(config),
        faults_(Machine::faults(bugs)),
        machine_(std::move(machine)) {}

  // Returns a one-line summary of the node's current state.
  std::string describe() const override {
    return fmt::format("{} ballot={}.{} executed={}", leads_ ? "leader" : "member", promised_.first,
                       promised_.second + 1, executed_);
  }

  // Returns the replicated state machine, with all executed commands applied.
  const Machine& machine() const { return machine_; }
  // Returns the last slot that this node has executed.
  Slot executed() const { return executed_; }
  bool leads() const { return leads_; }
  // Returns the executed commands by slot, without those that all members are known to have.
  const std::map<Slot, Command>& log() const { return log_; }

 private:
  friend Base;
  static constexpr TimerId election = 1, heartbeat = 2;
  static constexpr std::size_t max_waiting = 1'000, max_sent = 200;
  static constexpr Ballot certain{largest_field, 0};  // outranks every real ballot

  // Returns how many promises (phase 1) or accepts (phase 2) make a quorum; by default a majority.
  std::size_t quorum(int phase) const {
    std::int64_t chosen = 0;
    if constexpr (requires { config_.first_quorum; }) {
      chosen = phase == 1 ? config_.first_quorum : config_.second_quorum;
    }
    return static_cast<std::size_t>(chosen > 0 ? chosen : this->cluster_size() / 2 + 1);
  }
  void reset_election_timer() {
    this->set_timer(election, rng_.between(config_.election_ms, 2 * config_.election_ms));
  }

  // Recovers promises, accepted proposals and executed commands from disk, and sets the election
  // timer.
  void on_start(const Start& start) {
    rng_ = this->recover(start, [&](Record record) {
      if (const auto* promise = std::get_if<Promised>(&record)) {
        promised_ = std::max(promised_, promise->ballot);
      } else if (const auto* accept = std::get_if<Accept>(&record)) {
        promised_ = std::max(promised_, accept->ballot);
        accepted_[accept->slot] = *accept;
      } else {
        learn(std::get<Executed>(record).slot, std::get<Executed>(record).command);
      }
    });
    safe_ = executed_;
    life_ = rng_.between(1, std::int64_t{1} << 52);
    this->trace("paxos.recover", {{"executed", executed_}});
    reset_election_timer();
  }

  // On the election timer, starts phase 1 unless this node leads. On the heartbeat timer, a leader
  // sends heartbeats, resends open proposals and drops the slots that all members have.
  void on_timer(TimerId timer) {
    if (timer == election) return campaign();
    if (!leads_) return;
    // A member does not hear its own messages.
    progress_[this->place()] = safe_;
    Slot everywhere = progress_.size() < nodes() ? 0 : safe_;
    for (const auto& [place, safe] : progress_) everywhere = std::min(everywhere, safe);
    this->send_to_all(Heartbeat{ballot_, executed_, everywhere});
    // Resend proposals that are still not chosen. They were probably lost, and block later slots.
    for (Slot slot = executed_ + 1; slot < resend_below_; ++slot) {
      if (!learned_.contains(slot)) this->send_to_all(accepted_.at(slot));
    }
    resend_below_ = next_;
    forget(everywhere);
    this->set_timer(heartbeat, config_.heartbeat_ms);
  }
  // Returns the number of nodes in the group.
  std::size_t nodes() const { return static_cast<std::size_t>(this->cluster_size()); }

  // --- clients ---

  // Proposes a client's request, or forwards it to the leader. Replies with an error if it is
  // invalid or no leader is known.
  void on_request(const faultrig::Message& request) {
    if (const std::string problem = Machine::problem_of(request.body); !problem.empty()) {
      return this->refuse(request, ErrorCode::not_supported, problem);
    }
    if (!leads_ && !leader_) {
      return this->refuse(request, ErrorCode::temporarily_unavailable, "no leader is known");
    }
    Command command{request.body, this->place(), life_, ++last_number_, 0};
    requests_.emplace(command.number, request);
    if (requests_.size() > max_waiting) requests_.erase(requests_.begin());
    if (leads_) return propose(next_++, std::move(command));
    this->send(*leader_, Forward{std::move(command)});
  }
  // Proposes a forwarded command if this node leads, and otherwise replies with Declined.
  void handle(Place from, const Forward& message) {
    if (leads_) return propose(next_++, message.command);
    this->send(from, Declined{message.command.number});
  }
  // Sends an indefinite error to the client whose command was forwarded to a node that does not
  // lead.
  void handle(Place, const Declined& message) {
    const auto waiting = requests_.find(message.number);
    if (waiting == requests_.end()) return;
    // A duplicate of the command may have been proposed, so the error is indefinite.
    this->refuse(waiting->second, ErrorCode::timeout, "the leader has changed");
    requests_.erase(waiting);
  }

  // --- phase 1 ---

  // Starts phase 1 with a higher ballot, unless this node leads. Prepare is sent once it is
  // durable.
  void campaign() {
    reset_election_timer();
    if (leads_) return;
    leader_.reset();
    const std::int64_t round = std::max(promised_.first, highest_round_) + 1;
    ballot_ = {round, faults_.shares_ballots ? 0 : this->place()};
    promised_ = ballot_;
    promises_.clear();
    found_.clear();
    this->add(Promised{ballot_},
              {PendingReply::For::proposer, this->place(), ballot_, executed_ + 1});
  }
  // Promises the ballot if it is the highest so far, and replies once that is durable. Otherwise it
  // replies with Reject.
  void handle(Place from, const Prepare& message) {
    // Reject the ballot unless it is higher than every one promised so far.
    const bool is_above =
        message.ballot > promised_ || (faults_.shares_ballots && message.ballot == promised_);
    if (!is_above) return this->send(from, Reject{promised_});
    follow(message.ballot);
    this->add(Promised{message.ballot},
              {PendingReply::For::proposer, from, message.ballot, message.from});
    reset_election_timer();
  }
  // Builds the reply to a Prepare, with the commands accepted or executed from `asked.slot` on.
  Promise promise(const PendingReply& asked) const {
    Promise promise{asked.ballot, {}};
    for (auto at = accepted_.lower_bound(asked.slot); at != accepted_.end(); ++at) {
      if (!log_.contains(at->first)) promise.accepted.push_back(at->second);
    }
    for (auto at = log_.lower_bound(asked.slot); at != log_.end(); ++at) {
      promise.accepted.push_back({certain, at->first, at->second});
    }
    return promise;
  }
  // Counts a promise for this node's ballot, and keeps each slot's highest-ballot proposal. With a
  // quorum, this node becomes the leader.
  void handle(Place from, const Promise& message) {
    if (leads_ || message.ballot != ballot_ || promised_ != ballot_) return;
    if (!promises_.insert(from).second) return;
    for (const Accept& accept : message.accepted) {
      const auto [known, is_new] = found_.emplace(accept.slot, accept);
      const bool is_higher = known->second.ballot < accept.ballot && !faults_.adopts_any_value;
      if (!is_new && is_higher) known->second = accept;
    }
    if (promises_.size() >= quorum(1)) lead();
  }
  // Becomes the leader, re-proposes the commands found in the promises, and fills gaps with no-ops.
  void lead() {
    leads_ = true;
    leader_ = this->place();
    votes_.clear();
    progress_.clear();
    if (faults_.proposes_own_value) found_.clear();
    this->trace("paxos.lead", {{"ballot", ballot_.first}});
    next_ = std::max(executed_, found_.empty() ? 0 : found_.rbegin()->first) + 1;
    for (Slot slot = executed_ + 1; slot < next_; ++slot) {
      const auto known = found_.find(slot);
      propose(slot, known == found_.end() ? Command{} : known->second.command);
    }
    resend_below_ = 0;
    this->set_timer(heartbeat, 0);
  }
  // Adopts another proposer's ballot and steps down. With the bug accepts_below_promise, an old
  // leader keeps leading.
  void follow(const Ballot& ballot) {
    leads_ = leads_ && (ballot == ballot_ || faults_.accepts_below_promise);
    promised_ = std::max(promised_, ballot);
  }
  // Remembers the round that an acceptor has promised, and steps down if its ballot is higher.
  void handle(Place, const Reject& message) {
    highest_round_ = std::max(highest_round_, message.promised.first);
    if (message.promised > ballot_) leads_ = false;
  }

  // --- phase 2 ---

  // Starts phase 2 for the slot: logs this node's own acceptance, and sends Accept to all others.
  void propose(Slot slot, Command command) {
    if (command.time == 0) {
      command.time = std::chrono::duration_cast<std::chrono::milliseconds>(this->wall()).count();
    }
    const Accept accept{ballot_, slot, std::move(command)};
    accepted_[slot] = accept;
    this->add(accept, {PendingReply::For::voter, this->place(), ballot_, slot});
    this->send_to_all(accept);
  }
  // Accepts the proposal and replies once it is durable, or rejects it if a higher ballot is
  // promised.
  void handle(Place from, const Accept& message) {
    if (message.ballot < promised_ && !faults_.accepts_below_promise) {
      return this->send(from, Reject{promised_});
    }
    follow(message.ballot);
    leader_ = from;
    reset_election_timer();
    accepted_[message.slot] = message;
    this->add(message, {PendingReply::For::voter, from, message.ballot, message.slot});
  }
  // Counts an acceptor's vote. With a quorum, learns the command and announces it as chosen.
  void handle(Place from, const Accepted& message) {
    if (!leads_ || message.ballot != ballot_ || message.slot <= executed_) return;
    std::multiset<Place>& votes = votes_[message.slot];
    if (votes.contains(from) && !faults_.counts_votes_twice) return;
    votes.insert(from);
    if (votes.size() < (faults_.learns_from_one ? 1 : quorum(2))) return;
    votes_.erase(message.slot);
    learn(message.slot, accepted_.at(message.slot).command);
    this->send_to_all(Chosen{ballot_, message.slot});
  }

  // Sends the Promise or Accepted that waited for this record to be durable. For this node's own
  // new ballot, it also broadcasts Prepare.
  void on_safe(const Record& record, const PendingReply& waiting) {
    if (const auto* executed = std::get_if<Executed>(&record)) safe_ = executed->slot;
    if (waiting.who == PendingReply::For::proposer) {
      // A ballot is announced only once it is durable, so that a restart cannot reuse it.
      const bool is_own = waiting.to == this->place() && waiting.ballot == promised_;
      if (is_own) this->send_to_all(Prepare{waiting.ballot, waiting.slot});
      tell(waiting.to, promise(waiting));
    } else if (waiting.who == PendingReply::For::voter) {
      tell(waiting.to, Accepted{waiting.ballot, waiting.slot});
    }
  }
  // Sends the message, or handles it at once if `to` is this node.
  template <typename T>
  void tell(Place to, T message) {
    if (to == this->place()) return handle(to, message);
    this->send(to, std::move(message));
  }

  // --- learning ---

  // Learns the slot's command if this node accepted it in the ballot that was chosen.
  void handle(Place from, const Chosen& message) {
    const auto accepted = accepted_.find(message.slot);
    const bool is_it = accepted != accepted_.end() && accepted->second.ballot == message.ballot;
    if (is_it && message.slot > executed_) learn(message.slot, accepted->second.command);
    if (message.ballot >= promised_) leader_ = from;
  }
  // Records a chosen command, and executes all that no longer follow a gap.
  void learn(Slot slot, const Command& command) {
    learned_.emplace(slot, command);
    for (auto at = learned_.begin(); at != learned_.end() && at->first <= executed_ + 1;
         at = learned_.erase(at)) {
      if (at->first == executed_ + 1) execute(at->second);
    }
  }
  // Records the command and returns whether it is new. Duplicated messages can put one command in
  // two slots. A command older than the remembered ones counts as executed or abandoned.
  bool is_first(const Command& command) {
    std::set<std::int64_t>& done = done_[{command.origin, command.life}];
    const bool is_old = done.size() == max_waiting && command.number < *done.begin();
    if (is_old || !done.insert(command.number).second) return faults_.repeats_commands;
    if (done.size() > max_waiting) done.erase(done.begin());
    return true;
  }
  // Logs the next slot's command, applies it to the state machine and replies if its client waits
  // on this node. A no-op or a duplicate only uses up the slot.
  void execute(const Command& command) {
    log_.emplace(++executed_, command);
    time_ = std::max(time_, command.time);
    Value::Map reply;
    const bool is_done = command.body.is_nil() || !is_first(command);
    if (!is_done) reply = machine_.execute(command.body, time_);
    if (life_ == 0) return;  // recovery is replaying the log
    this->add(Executed{executed_, command});
    if (is_done) return;
    const auto waiting = requests_.find(command.number);
    if (command.origin != this->place() || command.life != life_ || waiting == requests_.end()) {
      return;
    }
    this->answer(waiting->second, std::move(reply));
    requests_.erase(waiting);
  }
  // Follows the leader, resets the election timer and replies with this node's progress. An
  // outdated ballot is rejected.
  void handle(Place from, const Heartbeat& message) {
    if (message.ballot < promised_) return this->send(from, Reject{promised_});
    follow(message.ballot);
    leader_ = from;
    reset_election_timer();
    forget(message.durable_everywhere);
    this->send(from, Progress{safe_, executed_});
  }
  // Records how far a member's log is durable, and sends it a batch of the commands that it lacks.
  void handle(Place from, const Progress& message) {
    progress_[from] = std::max(progress_[from], message.safe);
    Entries missing{message.executed + 1, {}};
    for (auto at = log_.lower_bound(missing.from); at != log_.end(); ++at) {
      if (missing.commands.size() == max_sent) break;
      missing.commands.push_back(at->second);
    }
    const bool is_behind = !missing.commands.empty() && log_.begin()->first <= missing.from;
    if (is_behind) this->send(from, std::move(missing));
  }
  // Catches up by learning and executing the chosen commands that the leader has sent.
  void handle(Place, const Entries& message) {
    Slot slot = message.from;
    for (const Command& command : message.commands) learn(slot++, command);
  }
  // Drops the slots up to `everywhere` from memory, as far as they are durable here.
  void forget(Slot everywhere) {
    log_.erase(log_.begin(), log_.upper_bound(std::min(everywhere, safe_)));
    accepted_.erase(accepted_.begin(), accepted_.upper_bound(std::min(everywhere, safe_)));
  }

  typename Machine::Config config_;
  Faults faults_;
  Machine machine_;
  Random rng_{0};
  std::int64_t life_ = 0;  // the incarnation id; 0 during recovery

  // As an acceptor.
  Ballot promised_{};
  std::map<Slot, Accept> accepted_;
  // As a learner.
  Slot executed_ = 0;
  Slot safe_ = 0;
  std::int64_t time_ = 0;
  // by origin and incarnation
  std::map<std::pair<Place, std::int64_t>, std::set<std::int64_t>> done_;
  std::map<Slot, Command> learned_;  // chosen, but after a gap
  std::map<Slot, Command> log_;      // executed and not forgotten
  // As a proposer.
  bool leads_ = false;
  std::optional<Place> leader_;
  Ballot ballot_{};
  std::int64_t highest_round_ = 0;  // the highest round seen in a Reject
  std::set<Place> promises_;
  std::map<Slot, Accept> found_;  // each slot's highest-ballot proposal among the promises
  Slot next_ = 1;
  Slot resend_below_ = 0;  // lower slots were proposed before the last heartbeat
  std::map<Slot, std::multiset<Place>> votes_;
  std::map<Place, Slot> progress_;
  // For its clients.
  std::int64_t last_number_ = 0;
  std::map<std::int64_t, faultrig::Message> requests_;
};

}  // namespace faultrig::paxos
