// A hash ring on which nodes find the owner of a key in few steps, though each knows few others:
// the next ones on the ring, and fingers to nodes at half of the ring, a quarter, an eighth ...
//
// Again and again a node asks its successor who is around it. So it learns of nodes that have come
// in between, and of those behind when the successor dies. Now and then it looks for its own place
// through any other node, so rings that a partition has made grow together again.
//
// A value never changes. Its owner gives copies to the next nodes before it answers, and hands it
// on when another node has become the owner.
//
// The methods lie in files by role: chord_node.cpp (the ring), storage.cpp (values, clients).
//
// Source: Stoica et al., "Chord: A Scalable Peer-to-peer Lookup Service for Internet Applications"
// (2001); Zave, "Reasoning about Identifier Spaces: How to Make Chord Correct" (2017).
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "targets/chord/bugs.hpp"
#include "targets/chord/messages.hpp"
#include "targets/chord/options.hpp"

namespace faultrig::chord {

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

  // storage.cpp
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
  Random chance_{0};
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

}  // namespace faultrig::chord
