// A key-value store in which clients also find keys by their value. Rows lie on nodes by their key,
// and the entries of the index by their value, so a search asks one node and a write changes three.
//
// The node of a row writes the row down, and with it what the index has to learn. It tells the
// index until that is confirmed, also after a restart, and only then answers the client. Versions
// order what comes late or twice; an entry that is gone stays as a tombstone.
//
// Source: Kleppmann, "Designing Data-Intensive Applications" (2017), chapter 6.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/indexed_kv/bugs.hpp"
#include "targets/indexed_kv/options.hpp"
#include "targets/kit/handed_on.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::indexed_kv {

struct Row {
  static constexpr std::string_view type = "row";
  Value key, value;
  std::int64_t version = 0;  // which the client chooses
  static constexpr auto fields = std::tuple(field("key", &Row::key), field("value", &Row::value),
                                            field("version", &Row::version, 1));
  friend auto operator<=>(const Row&, const Row&) = default;
};
struct Entry {  // from that version on the key has that value, or no longer
  static constexpr std::string_view type = "entry";
  Row row;
  bool is_there = false;
  static constexpr auto fields =
      std::tuple(field("is_there", &Entry::is_there), field("row", &Entry::row));
  friend auto operator<=>(const Entry&, const Entry&) = default;
};
struct Entered {
  static constexpr std::string_view type = "entered";
  Entry entry;
  static constexpr auto fields = std::tuple(field("entry", &Entered::entry));
};
using PeerMessage = std::variant<HandedOn, HandedBack, Entry, Entered>;
using Record = std::variant<Row, Entry, Entered>;

class IndexNode final : public WriteAheadNode<IndexNode, PeerMessage, Record> {
 public:
  explicit IndexNode(Config config = {}, BugSet bugs = {}) : config_(config), bugs_(bugs) {}
  std::string describe() const override { return std::to_string(rows_.size()) + " rows"; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  struct Kept {
    Row row;
    std::set<Entry> owed;                  // to the index
    std::map<std::int64_t, Place> askers;  // of the latest version, by the number of the request
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void handle(Place from, const HandedOn& request);
  void handle(Place from, const HandedBack& back);
  void handle(Place from, const Entry& entry);
  void handle(Place from, const Entered& entered);
  void apply(const Row& row);
  void apply(const Entry& entry);
  void apply(const Entered& entered);

  void answer_if_indexed(Kept& kept);
  Place home_of(const Value& thing) const {
    return static_cast<Place>(stable_hash(thing) % static_cast<std::uint64_t>(cluster_size()));
  }

  Config config_;
  BugSet bugs_;
  WaitingClients clients_;
  std::map<Value, Kept> rows_;                     // by key
  std::map<Value, std::map<Value, Entry>> index_;  // by value and key
};

}  // namespace faultrig::indexed_kv
