// A store of events, and views of it. A command names the version of the stream that it was decided
// on, and is refused when there is a newer one. The first node has the events; every node makes a
// view of its own of them, which it saves together with the position that it has come to. So a view
// may be behind, but it is always what the stream was at some version.
//
// A client that has seen a version asks for one that is at least as new, and waits for it.
//
// The methods lie in files by role: event_node.cpp (clients and the store), projection.cpp.
//
// Source: Young, "CQRS Documents" (2010); Helland, "Immutability Changes Everything" (2015).
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "targets/events/bugs.hpp"
#include "targets/events/messages.hpp"
#include "targets/events/options.hpp"

namespace faultrig::events {

class EventNode final : public ClusterNode<EventNode, PeerMessage, Record, Place> {
 public:
  explicit EventNode(Config config = {}, BugSet bugs = {})
      : ClusterNode(!bugs.has(Bug::es_ack_before_store)), config_(config), bugs_(bugs) {}
  std::string describe() const override;

 private:
  friend ClusterNode;
  static constexpr Place store = 0;
  struct Reader {  // who waits for a version that the view does not have yet
    Message message;
    std::string stream;
    std::int64_t version = 0;
    NodeTime since{};
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_request(const Message& request);
  void on_safe(const Record& record, Place asked_by);
  void handle(Place from, const HandedOn& command);
  void handle(Place from, const HandedBack& back);
  void handle(Place from, const Fetch& fetch);

  // projection.cpp
  void handle(Place from, const Feed& feed);
  void project();
  void save(std::int64_t position);
  void answer_readers();

  Config config_;
  BugSet bugs_;
  WaitingClients clients_;

  // The store.
  std::vector<Event> events_;                     // that are on the disk
  std::map<std::string, std::int64_t> versions_;  // of streams, with what is on its way there
  std::set<std::int64_t> commands_;               // that came already
  std::int64_t last_position_ = 0;

  // The view.
  std::map<std::string, Row> rows_;
  std::int64_t applied_ = 0;  // position
  std::int64_t fetched_ = 0;
  std::int64_t count_ = 0;  // of events in the rows
  std::deque<Event> queue_;
  std::vector<Reader> readers_;
};

}  // namespace faultrig::events
