// Chord: a node finds a key's successor in a few hops, although it knows only its successor list
// and its fingers, which point a half, a quarter, an eighth ... of the way around the ring.
//
// To stabilize, a node periodically asks its successor for its neighbours. It thus learns of nodes
// that have joined in between, and of replacements for a failed successor. It also looks up its own
// id through an arbitrary node now and then, so that rings split by a partition merge again.
//
// Values are immutable. The owner replicates a value to its successors before it replies, and
// transfers it when another node becomes the owner.
//
// Messages:
// - step -> next: one hop of a lookup
// - neighbours -> known: stabilize and notify
// - fetch -> found: reads a key
// - store -> stored: a value for its owner or a replica
// - copies: values for a node that may have joined later
//
// Source: Stoica et al., "Chord: A Scalable Peer-to-peer Lookup Service for Internet Applications"
// (2001); Zave, "Reasoning about Identifier Spaces: How to Make Chord Correct" (2017).
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/chord/bugs.hpp"
#include "targets/chord/options.hpp"
#include "targets/chord/ring.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/option_checks.hpp"

namespace faultrig::chord {

inline constexpr Place nobody = -1;

struct Step {
  static constexpr std::string_view type = "step";
  std::int64_t number = 0;
  Position position = 0;
  static constexpr auto fields =
      std::tuple(field("number", &Step::number), field("position", &Step::position));
};
struct Next {
  static constexpr std::string_view type = "next";
  std::int64_t number = 0;
  Place node = 0;
  bool is_owner = false;  // else it is closer, and knows more
  static constexpr auto fields =
      std::tuple(field("is_owner", &Next::is_owner), field("node", &Next::node),
                 field("number", &Next::number));
};
using Neighbours = NumberMessage<"neighbours">;
struct Known {
  static constexpr std::string_view type = "known";
  Place predecessor = nobody;
  std::vector<Place> successors;
  static constexpr auto fields = std::tuple(field("predecessor", &Known::predecessor, nobody),
                                            field("successors", &Known::successors));
};
struct Fetch {
  static constexpr std::string_view type = "fetch";
  std::int64_t number = 0;
  Value key;
  static constexpr auto fields =
      std::tuple(field("key", &Fetch::key), field("number", &Fetch::number));
};
struct Found {
  static constexpr std::string_view type = "found";
  std::int64_t number = 0;
  Value value;
  static constexpr auto fields =
      std::tuple(field("number", &Found::number), field("value", &Found::value));
};
struct Store {
  static constexpr std::string_view type = "store";
  std::int64_t number = 0;
  Value key, value;
  bool is_copy = false;
  static constexpr auto fields =
      std::tuple(field("is_copy", &Store::is_copy), field("key", &Store::key),
                 field("number", &Store::number), field("value", &Store::value));
};
using Stored = NumberMessage<"stored">;
struct Copies {  // of values that the receiver should have
  static constexpr std::string_view type = "copies";
  std::map<Value, Value> values;
  static constexpr auto fields = std::tuple(field("values", &Copies::values));
};
using PeerMessage =
    std::variant<Step, Next, Neighbours, Known, Fetch, Found, Store, Stored, Copies>;

class ChordNode final : public ClusterNode<ChordNode, PeerMessage, Store, Place> {
 public:
  explicit ChordNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  struct Search {  // for the owner of a position: for a client, a finger, or the own place
    Position position = 0;
    std::optional<Message> client;
    int finger = -1;
    Place asked = 0;
    std::int64_t hops = 0;
    NodeTime since{}, tried{};
    bool is_found = false;
  };
  struct Copying {  // of a value that a client has stored
    Store store;
    Place asked_by = 0;
    std::set<Place> done;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void handle(Place from, const Step& step);
  void handle(Place from, const Next& next);
  void handle(Place from, const Neighbours& question);
  void handle(Place from, const Known& known);
  Position place_on_ring(Place node) const;
  void look_around();
  void drop_dead_successor();
  void adopt(Place successor);
  void search(Position position, std::optional<Message> client, int finger, Place first);
  void ask(std::int64_t number, Place node);
  void try_again();
  std::vector<Place> neighbours() const;  // successors and fingers
  bool lies_between(Position from, Position it, Position to) const;
  std::size_t list_length() const {
    return bugs_.has(Bug::chord_no_successor_list) ? 1 : static_cast<std::size_t>(config_.copies);
  }

  // Storage
  void on_request(const Message& request);
  void on_safe(const Store& store, Place asked_by);
  void handle(Place from, const Fetch& fetch);
  void handle(Place from, const Found& found);
  void handle(Place from, const Store& store);
  void handle(Place from, const Stored& stored);
  void reach_owner(std::int64_t number, Search& search);
  void handle(Place from, const Copies& copies);
  void copy_on(bool sends);
  void hand_over();
  std::vector<Place> copy_holders() const;

  Config config_;
  BugSet bugs_;
  std::vector<Position> positions_;  // of all nodes
  Random rng_{0};
  std::int64_t last_number_ = 0, beats_ = 0;
  std::vector<Place> successors_;
  NodeTime successor_heard_{};
  Place predecessor_ = nobody;
  NodeTime predecessor_heard_{};
  std::map<int, Place> fingers_;
  std::map<std::int64_t, Search> searches_;
  std::map<Value, Value> values_;
  std::map<std::int64_t, Copying> copying_;
};

namespace {

constexpr TimerId tick = 1;
constexpr std::int64_t beats_between_contacts = 5;
constexpr std::int64_t beats_between_copies = 5;
constexpr std::int64_t max_rounds = 3;  // of a search around a ring that is broken
constexpr int own_place = ring_bits;    // in place of a finger

}  // namespace

std::string ChordNode::describe() const {
  return fmt::format("at {}, next {}, {} values", place_on_ring(place()),
                     successors_.empty() ? 0 : successors_.front() + 1, values_.size());
}

Position ChordNode::place_on_ring(Place node) const {
  // A message that makes no sense may name any node.
  const bool is_known = node >= 0 && node < std::ssize(positions_);
  return is_known ? positions_[static_cast<std::size_t>(node)]
                  : position_of(std::string_view(fmt::format("n{}", node + 1)));
}

bool ChordNode::lies_between(Position from, Position it, Position to) const {
  if (bugs_.has(Bug::chord_wraparound)) return from == to || (from < it && it <= to);
  return in_ring_interval(from, it, to);
}

void ChordNode::on_start(const Start& start) {
  rng_ = recover(start, [this](const Store& store) { values_[store.key] = store.value; });
  last_number_ = rng_.between(1, std::int64_t{1} << 52);  // no number of an earlier life
  for (Place node = 0; node < cluster_size(); ++node) positions_.push_back(place_on_ring(node));
  successors_ = {place()};
  trace("chord.recover", {{"values", std::ssize(values_)}});
  set_timer(tick, config_.beat_ms);
}

void ChordNode::on_timer(TimerId) {
  set_timer(tick, config_.beat_ms);
  ++beats_;
  const NodeTime dead = now() - std::chrono::milliseconds(config_.dead_ms);
  if (predecessor_heard_ < dead) predecessor_ = nobody;
  if (successors_.front() != place() && successor_heard_ < dead) drop_dead_successor();
  if (successors_.front() != place()) send(successors_.front(), Neighbours{++last_number_});
  look_around();
  try_again();
  copy_on(true);
  if (beats_ % beats_between_copies == 0) hand_over();
}

// --- the ring ---

void ChordNode::drop_dead_successor() {
  const Place dead = successors_.front();
  std::erase(successors_, dead);
  std::erase_if(fingers_, [&](const auto& finger) { return finger.second == dead; });
  if (successors_.empty()) successors_ = {place()};
  successor_heard_ = now();
}

void ChordNode::adopt(Place successor) {
  const Position own = place_on_ring(place());
  const Position present = place_on_ring(successors_.front());
  if (successor == place() || successor == successors_.front()) return;
  if (!lies_between(own, place_on_ring(successor), present)) return;
  successors_.insert(successors_.begin(), successor);
  successor_heard_ = now();
}

void ChordNode::handle(Place from, const Neighbours&) {
  const bool is_closer =
      predecessor_ == nobody ||
      lies_between(place_on_ring(predecessor_), place_on_ring(from), place_on_ring(place()));
  if (is_closer && !bugs_.has(Bug::chord_predecessor_kept)) predecessor_ = from;
  if (predecessor_ == nobody) predecessor_ = from;
  if (from == predecessor_) predecessor_heard_ = now();
  send(from, Known{predecessor_, successors_});
  if (successors_.front() == place()) adopt(from);  // alone until now
}

void ChordNode::handle(Place from, const Known& known) {
  if (from != successors_.front()) return;
  successor_heard_ = now();
  successors_ = {from};
  for (const Place next : known.successors) {
    const bool is_new = std::ranges::count(successors_, next) == 0 && next != place();
    if (is_new && successors_.size() < list_length()) successors_.push_back(next);
  }
  if (known.predecessor >= 0 && known.predecessor < cluster_size()) adopt(known.predecessor);
}

void ChordNode::look_around() {
  const Position own = place_on_ring(place());
  if (beats_ % beats_between_contacts == 0 && cluster_size() > 1) {
    const Place contact = rng_.between(0, cluster_size() - 1);
    if (contact != place()) search((own + 1) % ring_size, {}, own_place, contact);
  }
  const int finger = static_cast<int>(beats_ % ring_bits);
  search((own + (Position{1} << finger)) % ring_size, {}, finger, place());
}

// --- searches ---

std::vector<Place> ChordNode::neighbours() const {
  if (bugs_.has(Bug::chord_no_fingers)) return {successors_.front()};
  std::vector<Place> known = successors_;
  for (const auto& [finger, node] : fingers_) known.push_back(node);
  return known;
}

void ChordNode::search(Position position, std::optional<Message> client, int finger, Place first) {
  const std::int64_t number = ++last_number_;
  searches_[number] = {position, std::move(client), finger, first, 0, now(), now(), false};
  ask(number, first);
}

void ChordNode::ask(std::int64_t number, Place node) {
  Search& search = searches_.at(number);
  search.asked = node;
  search.tried = now();
  if (node != place()) ++search.hops;
  tell(node, Step{number, search.position});
}

void ChordNode::handle(Place from, const Step& step) {
  const Position own = place_on_ring(place());
  const Place successor = successors_.front();
  if (successor == place() || lies_between(own, step.position, place_on_ring(successor))) {
    return tell(from, Next{step.number, successor, true});
  }
  // The closest one before the position.
  const Position before = (step.position + ring_size - 1) % ring_size;
  Place best = successor;
  for (const Place node : neighbours()) {
    const Position there = place_on_ring(node);
    const bool is_closer = lies_between(place_on_ring(best), there, step.position);
    if (is_closer && lies_between(own, there, before)) best = node;
  }
  tell(from, Next{step.number, best, false});
}

void ChordNode::handle(Place from, const Next& next) {
  const auto at = searches_.find(next.number);
  if (at == searches_.end() || at->second.is_found || at->second.asked != from) return;
  if (next.node < 0 || next.node >= cluster_size()) return;
  Search& search = at->second;
  const bool goes_round = next.node == from || search.hops > max_rounds * cluster_size();
  if (!next.is_owner) return goes_round ? void() : ask(next.number, next.node);
  search.is_found = true;
  search.asked = next.node;
  search.tried = now();
  if (search.client) return reach_owner(next.number, search);
  if (search.finger == own_place) {
    adopt(next.node);
  } else if (next.node != place()) {
    fingers_[search.finger] = next.node;
  }
  searches_.erase(next.number);
}

// A node on the way may be dead: it is forgotten, and the search begins anew.
void ChordNode::try_again() {
  const NodeTime late = now() - std::chrono::milliseconds(config_.dead_ms);
  std::vector<std::int64_t> again;
  std::erase_if(searches_, [&](const auto& entry) {
    const auto& [number, search] = entry;
    if (search.tried > late) return false;
    std::erase_if(fingers_, [&](const auto& one) { return one.second == search.asked; });
    const bool is_over = now() - search.since > std::chrono::milliseconds(config_.request_ms);
    if (search.client && is_over) refuse(*search.client, ErrorCode::timeout, "no owner answers");
    if (search.client && !is_over) again.push_back(number);
    return !search.client || is_over;
  });
  for (const std::int64_t number : again) {
    const auto search = searches_.find(number);
    if (search == searches_.end()) continue;  // another one has led to its end
    search->second.is_found = false;
    ask(number, place());
  }
}

// --- storing and transferring values ---

void ChordNode::on_request(const Message& request) {
  const std::string type = request.body.string_or("type", "");
  const Value* const key = request.body.find("key");
  const bool is_whole = type == "get" || (type == "put" && request.body.find("value") != nullptr);
  if (!is_whole || key == nullptr) {
    return refuse(request, ErrorCode::not_supported, "only put (key, value) and get (key)");
  }
  search(position_of(*key), request, -1, place());
}

void ChordNode::reach_owner(std::int64_t number, Search& search) {
  const Value& body = search.client->body;
  const Value key = *body.find("key");
  if (body.string_or("type", "") == "get") return tell(search.asked, Fetch{number, key});
  tell(search.asked, Store{number, key, *body.find("value")});
}

void ChordNode::handle(Place from, const Fetch& fetch) {
  const auto value = values_.find(fetch.key);
  tell(from, Found{fetch.number, value == values_.end() ? Value() : value->second});
}

void ChordNode::handle(Place, const Found& found) {
  const auto search = searches_.find(found.number);
  if (search == searches_.end() || !search->second.client) return;
  answer(*search->second.client,
         {{"type", "get_ok"}, {"hops", search->second.hops}, {"value", found.value}});
  searches_.erase(search);
}

void ChordNode::handle(Place from, const Store& store) {
  if (values_.contains(store.key)) return on_safe(store, from);
  add(store, from);
}

// A client's value goes on to the next nodes before the client hears of it.
void ChordNode::on_safe(const Store& store, Place asked_by) {
  values_.emplace(store.key, store.value);
  if (!store.is_copy) {
    copying_.try_emplace(store.number, Copying{store, asked_by, {}});
    copy_on(true);
  } else if (store.number != 0) {
    tell(asked_by, Stored{store.number});
  }
}

void ChordNode::handle(Place from, const Stored& stored) {
  if (const auto copying = copying_.find(stored.number); copying != copying_.end()) {
    copying->second.done.insert(from);
    return copy_on(false);
  }
  const auto search = searches_.find(stored.number);
  if (search == searches_.end() || !search->second.client) return;
  accept(*search->second.client);
  searches_.erase(search);
}

std::vector<Place> ChordNode::copy_holders() const {
  std::vector<Place> holders = successors_;
  std::erase(holders, place());
  const auto most = static_cast<std::size_t>(config_.copies - 1);
  if (holders.size() > most) holders.resize(most);
  return holders;
}

// A node that has just started, or is cut off, knows too few others. Its clients wait until it
// does.
void ChordNode::copy_on(bool sends) {
  const std::vector<Place> holders = copy_holders();
  const auto others = static_cast<std::size_t>(std::min(config_.copies, cluster_size()) - 1);
  const std::size_t needed = std::min(others, list_length());
  std::vector<std::pair<Place, std::int64_t>> done;
  for (const auto& [number, copying] : copying_) {
    const Store copy{number, copying.store.key, copying.store.value, true};
    bool is_done = copying.done.size() >= needed;
    for (const Place holder : holders) {
      if (copying.done.contains(holder)) continue;
      is_done = false;
      if (sends) send(holder, copy);
    }
    if (is_done) done.emplace_back(copying.asked_by, number);
  }
  for (const auto& [asked_by, number] : done) {
    copying_.erase(number);
    tell(asked_by, Stored{number});
  }
}

// A node that has come in between becomes the owner of some values, and the next nodes need the
// values of this one.
void ChordNode::hand_over() {
  if (bugs_.has(Bug::chord_no_key_transfer) || predecessor_ == nobody) return;
  Copies own, others;
  for (const auto& [key, value] : values_) {
    const bool is_own =
        lies_between(place_on_ring(predecessor_), position_of(key), place_on_ring(place()));
    (is_own ? own : others).values[key] = value;
  }
  for (const Place holder : copy_holders()) send(holder, own);
  // Where that is not their owner, it is closer to it.
  if (predecessor_ != place()) send(predecessor_, others);
}

void ChordNode::handle(Place from, const Copies& copies) {
  for (const auto& [key, value] : copies.values) {
    if (!values_.contains(key)) handle(from, Store{0, key, value, true});
  }
}

// --- simulation ---

SimulatedTarget simulated_target() {
  SimulatedTarget target = simulated_target_of<ChordNode>("chord", config_options(), bugs_named);
  expect_order<Config>(target, config_options(),
                       {"beat_ms", &Config::beat_ms, "dead_ms", &Config::dead_ms,
                        "a node that is there would count as dead"});
  return target;
}

}  // namespace faultrig::chord
