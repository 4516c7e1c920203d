// One member of a Dynamo-style key-value store: any node serves any client, coordinates its request
// with the N owners of the key and answers when R have answered or W have stored. The methods live
// in files by phase.
//
// Source: DeCandia et al., "Dynamo: Amazon's Highly Available Key-value Store" (SOSP 2007).
//
// A node talks to itself as to the others (a Fetch, a Store), so that there is one way for all;
// what it says to itself is heard before the step ends. Answers tell only what the disk has.
#pragma once

#include <algorithm>
#include <chrono>
#include <deque>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/node/node.hpp"
#include "targets/dynamo/bugs.hpp"
#include "targets/dynamo/messages.hpp"
#include "targets/dynamo/options.hpp"
#include "targets/dynamo/storage.hpp"
#include "targets/dynamo/versions.hpp"
#include "targets/kit/option_checks.hpp"

namespace faultrig::dynamo {

// The options of a dynamo node: the numbers from its manifest, and those that are words.

// Who may stand for an owner of a key that cannot be reached.
enum class Quorum {
  sloppy,  // the next nodes of the ring, with a hint for whom they keep the
           // write
  strict,  // nobody: R and W owners, or no answer
};

struct DynamoConfig : Config {
  Conflict conflict = Conflict::lww;
  Quorum quorum = Quorum::sloppy;
};

// False when it is no option that is a word. Throws UsageError for a word that it does not know.
inline bool set_word(DynamoConfig& to, const std::string& name, const Value& word) {
  if (name == "conflict") choose(to.conflict, "conflict rule", word, {"siblings", "lww", "merge"});
  if (name == "quorum") choose(to.quorum, "kind of quorum", word, {"sloppy", "strict"});
  return name == "conflict" || name == "quorum";
}

// One request of a client, from its arrival at the node that coordinates it until nothing more is
// to be done for it. A read asks the owners and answers from what they have; a write (put, add or
// delete) first asks them what there is, where the client has not said what it has seen, and then
// has its version stored.

enum class Kind { read, put, add, erase };

struct Operation {
  enum class Phase {
    fetching,
    storing,  // a version is on its way to the owners
    closing,  // the client has its answer; the others are still brought up to
              // date
  };

  std::int64_t id = 0;
  Kind kind = Kind::read;
  Message request;
  Value key;
  Phase phase = Phase::fetching;
  std::vector<NodeIndex> owners;  // by the ring at its beginning
  std::vector<NodeIndex> others;  // in the order in which they stand in
  NodeTime next_look{};           // then whoever was silent is asked again, or replaced
  NodeTime give_up{};
  int looks = 0;  // so often that was done

  // What the nodes have said that they have, and all of it together.
  std::map<NodeIndex, Versions> answers;
  Versions result;

  Stamp hint_stamp = 0;  // of this node's newest hint of the key when it began; only if traced

  Context seen;  // by whoever writes: the client, or the nodes that have answered

  // What is to be stored, by a write or by a read that found nodes behind.
  Versions outgoing;
  std::set<NodeIndex> stored;    // who has it, safe
  std::set<NodeIndex> hinted;    // owners for whom this node keeps a hint
  std::set<NodeIndex> repaired;  // to whom a read has sent what they lacked
  std::size_t stand_ins = 0;     // so many of the others were asked to keep a hint

  bool is_owner(NodeIndex node) const { return std::ranges::find(owners, node) != owners.end(); }
  // Owners that `known`, a set or a map, does not have.
  template <typename Known>
  std::vector<NodeIndex> owners_without(const Known& known) const {
    std::vector<NodeIndex> rest = owners;
    std::erase_if(rest, [&](NodeIndex node) { return known.contains(node); });
    return rest;
  }
};

using std::chrono::milliseconds;

inline constexpr TimerId sync_timer = 1;
inline constexpr TimerId handoff_timer = 2;
inline constexpr TimerId look_timer = 3;  // after requests that wait

// What a node did in its last step.
struct Deeds {
  bool has_started = false;
  std::vector<Value> changed;       // keys of which the disk has something else now
  std::vector<Message> begun;       // requests
  std::vector<Operation> made;      // that made a version
  std::vector<Operation> answered;  // with success
};

class DynamoNode final : public Node {
 public:
  explicit DynamoNode(DynamoConfig config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}

  void step(const Clocks& clocks, const Input& input, Effects& effects) override;
  std::string describe() const override;
  std::unique_ptr<Node> clone() const override { return std::make_unique<DynamoNode>(*this); }

  // For invariants and tests.
  const NodeName& name() const { return nodes_[self_]; }
  NodeIndex index() const { return self_; }
  const std::vector<NodeName>& nodes() const { return nodes_; }
  const Kept& kept() const { return kept_; }
  // The owners by the ring as this node knows it.
  std::vector<NodeIndex> owners_of(const Value& key) const;
  // Everybody is one while nobody is a member: what a node has stays there until somebody joins.
  bool is_owner(NodeIndex node, const Value& key) const;
  const Deeds& deeds() const { return deeds_; }

 private:
  struct Waiter {  // for a write of the disk
    PersistId batch = 0;
    NodeIndex to = 0;
    PeerMessage message;
  };
  // A tombstone on its way to be forgotten: everybody is asked twice, a grace period apart.
  struct Grave {
    std::uint64_t digest = 0;
    NodeTime due{};  // when the next round of questions begins
    int rounds = 0;  // that are over
    std::set<NodeIndex> confirmed = {};
    std::int64_t asked = 0;  // id of the questions of this round; 0 before it
  };

  void on_start(const Start& start);
  void begin_life();
  void use_ring();
  void on_message(const MessageReceived& received);
  void send(NodeIndex to, PeerMessage message);
  bool is_sloppy() const { return config_.quorum == Quorum::sloppy; }

  // client_requests.cpp
  void on_client_request(const Message& request);
  std::string problem_of(const Value& body, const std::string& type) const;
  // Nothing when there is one that is wrong.
  static std::optional<Context> context_in(const Value& body);
  void change_members(const Message& request, bool joins);
  void answer(Operation& operation);
  Value::Map read_answer(const Operation& operation) const;
  void refuse(const Message& request, ErrorCode code, std::string_view why);

  // coordination.cpp
  void begin(Kind kind, const Message& request);
  // Those that have not answered.
  void ask(const Operation& operation, const std::vector<NodeIndex>& nodes);
  void handle(NodeIndex from, const Fetched& message);
  void on_fetched(Operation& operation);
  void repair(Operation& operation, NodeIndex node);
  void store_new(Operation& operation, const Context& seen);
  void store(const Operation& operation, const std::vector<NodeIndex>& nodes);
  void handle(NodeIndex from, const Stored& message);
  bool has_read_quorum(const Operation& operation) const;
  bool has_write_quorum(const Operation& operation) const;

  // state_trace.cpp
  Stamp traced_hint_stamp(const Value& key) const;
  void trace_version(const Operation& write, const Version& version);
  void trace_read(const Operation& read);

  // patience.cpp
  void on_look_timer();
  void set_look_timer();
  void look_again(Operation& operation);
  void replace_silent_owners(Operation& operation);
  bool is_over(const Operation& operation) const;

  // replica.cpp
  void handle(NodeIndex from, const Fetch& message);
  void handle(NodeIndex from, const Store& message);
  // Merges into what this node has; gives the write of the disk after which it is safe.
  PersistId take_in(const Value& key, const Versions& versions, NodeIndex from);
  PersistId merge_into(const Slot& slot, const Versions& versions);
  Versions merged(const Versions& one, const Versions& other) const;
  Versions without_remains(const Value& key, const Versions& versions, NodeIndex from);
  PersistId set(const Slot& slot, Versions versions);
  // Everything that was changed so far is safe with this write.
  PersistId all_safe_with() const { return dirty_.empty() ? written_ : written_ + 1; }
  void send_when_safe(PersistId batch, NodeIndex to, PeerMessage message);
  void write_out();
  std::string records(bool all) const;
  void on_persisted(PersistId id);

  // handoff.cpp
  void on_handoff_timer();
  void on_delivered(const std::pair<Slot, std::uint64_t>& delivery);
  void handle(NodeIndex from, const MembersAre& message);
  void move_misplaced();
  void hand_over(const Value& key, const Versions& versions);

  // anti_entropy.cpp
  void on_sync_timer();
  void handle(NodeIndex from, const TreeHashes& message);
  void handle(NodeIndex from, const LeafEntries& message);
  std::map<Value, Versions> entries_of(const std::set<std::size_t>& leaves, NodeIndex peer) const;
  void update_trees(const Value& key, const Versions& before, const Versions& after);

  // tombstones.cpp
  void watch_grave(const Value& key, const Versions& versions);
  void visit_graves();
  void ask_about(const Value& key, Grave& grave);
  void handle(NodeIndex from, const Entomb& message);
  void handle(NodeIndex from, const Entombed& message);
  void handle(NodeIndex from, const Collected& message);
  void forget(const Value& key, const Versions& tombstone);
  bool is_busy_with(const Value& key) const;

  DynamoConfig config_;
  BugSet bugs_;
  NodeIndex self_ = 0;
  std::vector<NodeName> nodes_;
  Kept kept_;
  Ring ring_;
  std::int64_t last_id_ = 0;           // ids of this life begin far above those of the last
  std::map<Value, Counter> counters_;  // versions that this life has made of each key

  std::map<std::int64_t, Operation> operations_;
  // Hints that were sent since the handoff timer last fired, with their digests.
  std::map<std::int64_t, std::pair<Slot, std::uint64_t>> deliveries_;
  std::vector<MerkleTree> trees_;  // by peer: the keys that both own
  std::map<Value, Grave> graves_;
  std::map<std::int64_t, Value> grave_questions_;
  std::map<Value, std::pair<Versions, NodeTime>> remains_;  // forgotten tombstones, until when
  NodeIndex turn_ = 0;

  // The disk.
  PersistId written_ = 0;  // the last write handed to it
  PersistId safe_ = 0;     // and done
  std::set<Slot> dirty_;
  bool are_members_dirty_ = false;
  bool must_rewrite_ = false;
  std::map<Slot, Versions> in_flight_;
  std::deque<Waiter> waiters_;

  Deeds deeds_;

  // Valid during a step only.
  Clocks clocks_{NodeTime{}};
  Effects* effects_ = nullptr;
  std::deque<PeerMessage> to_itself_;
};

}  // namespace faultrig::dynamo
