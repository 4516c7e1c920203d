// One copy of a text that everybody edits, cut off or not. An edit goes to the disk, then to the
// client and to all other nodes. A node takes the edits of each author in their order, and only
// when it has the word that they name. What it misses it gets from the others, which it asks in
// turn.
#pragma once

#include <string>
#include <tuple>
#include <variant>
#include <vector>

#include "targets/crdt_text/options.hpp"
#include "targets/crdt_text/sequence.hpp"
#include "targets/kit/write_ahead_node.hpp"

namespace faultrig::crdt_text {

struct Have {
  static constexpr std::string_view type = "have";
  std::vector<std::int64_t> edits;  // so many of each author
  static constexpr auto fields = std::tuple(field("edits", &Have::edits));
};
struct Edits {
  static constexpr std::string_view type = "edits";
  std::vector<Edit> edits;
  static constexpr auto fields = std::tuple(field("edits", &Edits::edits));
};
using PeerMessage = std::variant<Have, Edits>;
using Record = std::variant<Edit>;

class TextNode final : public WriteAheadNode<TextNode, PeerMessage, Record> {
 public:
  explicit TextNode(Config config = {}, BugSet bugs = {})
      : config_(config), bugs_(bugs), sequence_(bugs) {}
  std::string describe() const override { return std::to_string(history_.size()) + " edits"; }

 private:
  friend ClusterNode;
  friend WriteAheadNode;
  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void apply(const Edit& edit);
  void handle(Place from, const Have& have);
  void handle(Place from, const Edits& news);
  void make(Edit edit);
  std::vector<std::int64_t> version() const;

  Config config_;
  BugSet bugs_;
  Sequence sequence_;
  std::int64_t clock_ = 0;
  std::vector<Edit> history_;                     // as they were applied
  std::vector<std::vector<std::size_t>> places_;  // there, of the edits of each author
  Place asked_ = 0;
};

}  // namespace faultrig::crdt_text
