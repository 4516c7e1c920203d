// One node of a key-value store with a primary and a backup. The first node is the view service,
// the others are servers: one primary, one backup, the rest in reserve. Every node takes requests
// from clients and hands them on to the primary, again and again until there is an answer; a
// request has one name, so it takes effect once.
//
// The primary gives each operation its place, reads included, and answers when its disk has it and
// the backup has it as well. While a new backup is being fed it answers alone: until it says that
// the backup has everything, nobody else can become primary.
//
// The methods lie in files by role: pb_node.cpp (all nodes, and the view service), requests.cpp
// (for clients), server.cpp. Sources: MIT 6.824 (2015), lab 2; Alsberg and Day (1976).
#pragma once

#include <fmt/format.h>

#include <deque>
#include <map>
#include <string>

#include "harness/errors.hpp"
#include "targets/pb_kv/bugs.hpp"
#include "targets/pb_kv/messages.hpp"
#include "targets/pb_kv/options.hpp"

namespace faultrig::pb_kv {

inline constexpr TimerId tick_timer = 1;
inline constexpr const char* operations_file = "operations.log";

struct Written {                // an operation on its way to the disk
  std::int64_t fed_in = 0;      // as the node's own when it was written
  std::int64_t operations = 0;  // so many there are with it
  bool is_last = true;          // of those that came together
};

class PbNode final : public ClusterNode<PbNode, PeerMessage, Record, Written> {
 public:
  // Throws UsageError when the values contradict each other.
  explicit PbNode(Config config = {}, BugSet bugs = {})
      : ClusterNode(true, operations_file), config_(config), bugs_(bugs) {
    if (config.dead_ms > config.ping_ms) return;
    throw UsageError(
        fmt::format("--dead-ms {} is not above --ping-ms {}", config.dead_ms, config.ping_ms),
        "a server must be heard several times before it can be missed");
  }
  std::string describe() const override;

  // For invariants and tests.
  const View& view() const { return view_; }  // the last one it has heard of; 0 after a start
  const Store& store() const { return store_; }
  bool is_primary() const { return view_.primary == place(); }
  bool is_backup() const { return view_.backup == place(); }
  bool is_fed() const { return fed_in_ == view_.number; }  // as backup of this view

 private:
  friend ClusterNode;
  static constexpr Place service = 0;
  struct Request {  // of a client of this node
    Message message;
    NodeTime since{};
    NodeTime asked{};  // the primary, for the last time
    bool was_asked = false;
  };
  struct Waiter {            // for an operation to be where it must be
    std::int64_t place = 0;  // so many operations
    Place node = 0;
    std::string id;
    Value answer;
  };

  void on_start(const Start& start);
  void on_timer(TimerId timer);
  void on_safe(const Record& record, const Written& written);
  void handle(Place from, const Ping& message);
  void handle(Place from, const Viewed& message);
  void remember_views();

  // requests.cpp
  void on_request(const Message& message);
  void ask_primary(const std::string& id);
  void handle(Place from, const Answer& message);
  void ask_again(NodeTime asked_before);

  // server.cpp
  Value take(const Operation& operation, bool is_last);
  void answer_waiters();
  bool is_safe(const Waiter& waiter) const;
  void feed_backup(std::int64_t place);
  void handle(Place from, const Ask& message);
  void handle(Place from, const Append& message);
  void handle(Place from, const Have& message);

  Config config_;
  BugSet bugs_;
  std::int64_t life_ = 0;
  View view_;

  std::map<std::string, Request> requests_;
  std::uint64_t requests_taken_ = 0;

  Store store_;
  std::int64_t safe_ = 0;        // so many of its operations are on the disk
  std::int64_t fed_in_ = 0;      // as backup: the view in which it began to get all operations
  std::int64_t at_backup_ = 0;   // as primary: so many are on the disk of the backup
  std::int64_t when_begun_ = 0;  // ... and so many there were when the view began
  bool has_complete_backup_ = false;
  std::deque<Waiter> waiters_;

  ViewService service_;
  ServiceState written_;        // the last that went to the disk ...
  std::int64_t unwritten_ = 0;  // ... and so many are on their way
};

}  // namespace faultrig::pb_kv
