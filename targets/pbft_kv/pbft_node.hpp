// One node of a key-value store that tolerates Byzantine faults: f of 3f + 1 nodes may say
// anything, to everyone something else, or nothing.
//
// The primary of a view gives each request a slot of the log. A node that has heard of it votes to
// prepare it; one that has seen the votes of a quorum votes to commit it; and what a quorum wants
// to commit is executed. Any two quorums share an honest node, so no slot gets two requests. If a
// request is not executed in time, the nodes change to the next view, whose primary takes over what
// was prepared. The node that speaks for a client believes what f + 1 replicas answer.
//
// A node that was away asks for the next view, since it has forgotten its votes in the old one.
//
// Source: Castro and Liskov, "Practical Byzantine Fault Tolerance" (1999).
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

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
  const std::vector<Certified>& entries() const { return entries_; }  // executed, from slot 1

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
    Seals seals;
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
  void handle(Place from, const HandedBack& reply);
  void handle(Place from, const Propose& propose);
  void handle(Place from, const Vote& vote);
  void handle(Place from, const Entries& entries);
  void propose_pending();
  void propose(Slot slot, const Request& request);
  void count(Place from, const Vote& vote);
  void look_at(Slot slot);
  void execute();
  void apply(const Certified& entry);
  void answer_client(const Request& request);
  void repeat_what_is_late();

  // views.cpp
  void handle(Place from, const Status& status);
  void handle(Place from, const Change& change);
  void handle(Place from, const NewView& view);
  void look_at_primary();
  void start_change(std::int64_t view);
  void leave_view(std::int64_t view);
  void begin_if_ready();
  void begin_view();
  std::size_t wanting(std::int64_t view) const;  // nodes that want this view or a later one

  // lies.cpp
  void say(const PeerMessage& message);  // to all others
  void say_two_things(const PeerMessage& message);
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
    return sealed_vote(place(), is_commit, view_, slot, digest_of(request));
  }
  static constexpr Slot window = 200;

  Config config_;
  BugSet bugs_;
  std::int64_t last_number_ = 0;
  std::map<std::int64_t, Client> clients_;  // of this node, by the numbers of their requests

  RegisterMap values_;
  std::vector<Certified> entries_;
  std::map<std::int64_t, Value> answers_;  // to requests that were executed
  std::map<Slot, Certified> committed_;    // and not executed: one before is missing
  std::map<Slot, Certified> prepared_;     // and not executed: the latest of each slot
  std::map<std::int64_t, Pending> pending_;
  Slot executed_last_tick_ = 0, executed_long_ago_ = 0;

  std::int64_t view_ = 0;
  std::int64_t safe_view_ = -1;  // that is on the disk
  bool is_changing_ = true;      // to this view
  std::int64_t changes_in_a_row_ = 0;
  NodeTime since_{};                 // of the view; of a change: since a quorum has wanted it
  std::map<Place, Change> changes_;  // the latest of each node
  std::optional<NewView> new_view_;
  Slot base_ = 0;                 // up to here the log was closed before this view
  std::map<Slot, Digest> bound_;  // what this view took over
  std::map<Slot, Flight> flights_;
  std::set<std::int64_t> proposed_;
  Slot next_ = 1;
};

}  // namespace faultrig::pbft_kv
