// One member of a cluster that keeps a causally consistent key-value map: every node serves reads
// and writes from what it has, and hands its writes on to the others, who take each after all that
// it comes after. The methods live in files by phase: client_requests, broadcast, anti_entropy.
//
// Source: causal broadcast by vector clocks, Birman, Schiper and Stephenson, "Lightweight Causal
// and Atomic Group Multicast" (1991), section 5.1; causal memory, Ahamad et al., "Causal Memory:
// Definitions, Implementation, and Programming" (1995); anti-entropy, Demers et al., "Epidemic
// Algorithms for Replicated Database Maintenance" (1987). Membership is fixed.
//
// A write's way: it is taken into the log (own ones with the next number, delivered ones when their
// turn has come), written to the disk, and only then shown to clients, acknowledged and sent on.
// What a client has seen therefore survives a crash, and no number leaves the node that a later
// life could give to another write.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "targets/causal_kv/bugs.hpp"
#include "targets/causal_kv/options.hpp"
#include "targets/causal_kv/store.hpp"
#include "targets/causal_kv/write.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/read_subject.hpp"

namespace faultrig::causal_kv {

// What causal_kv nodes say to each other.
//
// An exchange (anti-entropy, Demers et al., "Epidemic Algorithms for Replicated Database
// Maintenance", 1987: push and pull): Digest goes out, Missing comes back, and a Missing that
// nobody asked for follows where the peer's clock shows that it lacks something as well.

// A write of the sender's own, at once to everybody.
struct NewWrite {
  static constexpr std::string_view type = "new_write";
  SharedWrite write;
  static constexpr auto fields = std::tuple(field("write", &NewWrite::write));
};
// What the sender has; the answer is what it lacks.
struct Digest {
  static constexpr std::string_view type = "digest";
  VectorClock clock;
  std::int64_t round = 0;  // of the sender with this peer, from 1
  static constexpr auto fields =
      std::tuple(field("clock", &Digest::clock), field("round", &Digest::round, 1, largest_number));
};
struct Missing {
  static constexpr std::string_view type = "missing";
  std::int64_t round = 0;  // of the digest that it answers; 0: it answers none
  VectorClock clock;       // what the sender has safe
  bool more = false;       // the receiver lacks others, which did not fit
  std::vector<SharedWrite> writes;
  static constexpr auto fields = std::tuple(
      field("clock", &Missing::clock), field("more", &Missing::more),
      field("round", &Missing::round, 0, largest_number), field("writes", &Missing::writes));
};

using PeerMessage = std::variant<NewWrite, Digest, Missing>;

inline constexpr TimerId sync_timer = 1;

// An exchange that came to its end: this node has all that the peer had safe when it answered.
struct Exchange {
  NodeIndex peer = 0;
  VectorClock clock;  // the peer's
};

// The log on the disk is that of the writes; with an own one waits the client that asked for it.
class CausalNode final
    : public ClusterNode<CausalNode, PeerMessage, SharedWrite, std::optional<Message>> {
 public:
  explicit CausalNode(Config config = {}, BugSet bugs = {})
      : ClusterNode(!bugs.has(Bug::bcast_ack_before_store), "causal.log"),
        config_(std::move(config)),
        bugs_(bugs) {}
  std::string describe() const override;

  // For invariants and tests.
  NodeIndex index() const { return static_cast<NodeIndex>(place()); }
  const std::vector<NodeName>& nodes() const { return nodes_; }
  const WriteLog& log() const { return log_; }
  // So many writes, from the beginning of the log, are shown to clients and, as this node believes,
  // safe on its disk.
  std::size_t shown() const { return shown_; }
  const Store& store() const { return store_; }
  std::size_t buffered() const { return buffered_.size(); }
  // Exchanges that ended in this life, and the last of them.
  std::uint64_t exchanges() const { return exchanges_; }
  const Exchange& last_exchange() const { return last_exchange_; }
  // No two lives of a node have the same number.
  std::int64_t life() const { return life_; }

 private:
  friend ClusterNode;
  void on_start(const Start& start);
  void on_safe(const SharedWrite& write, const std::optional<Message>& request);
  void append(const SharedWrite& write, std::optional<Message> request = std::nullopt);
  void show(std::size_t end);

  // client_requests.cpp
  void on_request(const Message& request);
  void read(const Message& request, const Value& body);
  void write(const Message& request, Change change);
  void acknowledge(const Message& request, const Write& write);
  VectorClock dependencies() const;
  Stamp next_stamp() const;
  void answer_session(const Message& request, Value::Map body);

  // broadcast.cpp
  void handle(NodeIndex from, const NewWrite& message);
  void receive(const SharedWrite& write);
  bool is_next(const Write& write) const;
  bool is_deliverable(const Write& write) const;
  void deliver(const SharedWrite& write);
  void deliver_buffered();

  // anti_entropy.cpp
  void on_timer(TimerId timer);
  void send_digest(NodeIndex peer);
  void handle(NodeIndex from, const Digest& message);
  void handle(NodeIndex from, const Missing& message);
  MissingWrites missing_at(const VectorClock& clock) const;

  Config config_;
  BugSet bugs_;
  std::vector<NodeName> nodes_;

  WriteLog log_;
  Sequence own_ = 0;       // the number of the last own write
  VectorClock forgotten_;  // what new writes do not say that they come after; nothing
  std::map<std::pair<NodeIndex, Sequence>, SharedWrite> buffered_;

  // Beginnings of the log.
  std::size_t safe_ = 0;  // on the disk
  VectorClock safe_clock_;
  std::size_t shown_ = 0;
  VectorClock shown_clock_;
  Store store_;

  // Exchanges. Rounds begin far apart in each life, so that an answer to an earlier one is known.
  std::int64_t life_ = 0;
  std::int64_t round_ = 0;
  std::vector<std::int64_t> asked_;  // the last round with each peer
  std::size_t turn_ = 0;
  std::uint64_t exchanges_ = 0;
  Exchange last_exchange_;
};

}  // namespace faultrig::causal_kv
