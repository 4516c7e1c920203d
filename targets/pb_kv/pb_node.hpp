// One node of a key-value store with a primary and a backup. The first node is the view service,
// the others are servers: one primary, one backup, the rest in reserve. Every node takes requests
// from clients and hands them on to the primary, again and again until there is an answer; a
// request has one name, so it takes effect once.
//
// The primary gives each operation its place, reads included, and answers when its disk has it and
// the backup has it as well. While a new backup is being fed it answers alone: until it says that
// the backup has everything, nobody else can become primary.
//
// Sources: MIT 6.824 (2015), lab 2; Alsberg and Day (1976).
#pragma once

#include <fmt/format.h>

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <variant>
#include <vector>

#include "harness/errors.hpp"
#include "targets/kit/cluster_node.hpp"
#include "targets/kit/fields.hpp"
#include "targets/kit/registers.hpp"
#include "targets/pb_kv/bugs.hpp"
#include "targets/pb_kv/options.hpp"

namespace faultrig::pb_kv {

// The operations that a server has, in the order of the primary, and what follows from them: the
// registers, and the answer to each operation, for one that is asked for again.
//
// Cost: O(log) an operation; memory and disk grow with all operations ever made.

struct Operation {
  static constexpr std::string_view type = "operation";
  std::int64_t view = 0;  // in which it got its place
  std::string id;         // one name for a request, however often it is sent
  Value body;             // read, write or cas
  static constexpr auto fields =
      std::tuple(field("body", &Operation::body), field("id", &Operation::id),
                 field("view", &Operation::view));
};

class Store {
 public:
  // Gives the answer.
  Value apply(Operation operation) {
    Value::Map answer = carry_out(registers_, operation.body);
    answer.emplace_back("place", size() + 1);
    const Value& kept = answers_[operation.id] = Value(std::move(answer));
    operations_.push_back(std::move(operation));
    return kept;
  }
  const std::vector<Operation>& operations() const { return operations_; }
  std::int64_t size() const { return std::ssize(operations_); }
  // nullptr for a request that was never executed.
  const Value* answer_to(const std::string& id) const {
    const auto answer = answers_.find(id);
    return answer == answers_.end() ? nullptr : &answer->second;
  }
  void forget_answer_to(const std::string& id) { answers_.erase(id); }

 private:
  std::vector<Operation> operations_;
  RegisterMap registers_;
  std::map<std::string, Value> answers_;
};

// Who is the primary and who the backup: the rules of the view service, without I/O.
//
// A view is one pair of servers, with a number. The primary stays until it is dead; then
// its backup takes over, if the primary had said that the backup has everything. So at most one
// server can answer clients at a time: an old primary needs its backup for each answer, and that
// one has moved on. Source: MIT 6.824 (2015), lab 2, after Bressoud and Schneider (1996).

inline constexpr Place nobody = -1;

struct View {
  std::int64_t number = 0;  // 0: there is none yet
  Place primary = nobody;
  Place backup = nobody;
  static constexpr auto fields =
      std::tuple(field("backup", &View::backup, nobody), field("number", &View::number),
                 field("primary", &View::primary, nobody));
  friend bool operator==(const View&, const View&) = default;
};

// What must be remembered.
struct ServiceState {
  static constexpr std::string_view type = "service_state";
  View view;
  bool is_complete = false;             // the primary has said that the backup has everything
  std::map<Place, std::int64_t> lives;  // of the servers
  static constexpr auto fields =
      std::tuple(field("is_complete", &ServiceState::is_complete),
                 field("lives", &ServiceState::lives), field("view", &ServiceState::view));
  friend bool operator==(const ServiceState&, const ServiceState&) = default;
};

class ViewService {
 public:
  struct Defects {
    bool promotes_anybody = false;    // also a backup that does not have everything
    bool overlooks_restarts = false;  // of servers
  };
  ViewService() = default;
  // `state` is that before a restart, from which on servers are given time to be heard.
  ViewService(std::chrono::milliseconds dead_after, Defects defects, ServiceState state = {},
              NodeTime now = {});

  // `complete`: the view of which the server says, as its primary, that the backup has everything.
  void ping(Place server, std::int64_t life, std::int64_t complete, NodeTime now);
  // Replaces whoever has been silent for too long.
  void look(NodeTime now);
  const View& view() const { return state_.view; }
  const ServiceState& state() const { return state_; }

 private:
  bool is_alive(Place server, NodeTime now) const;
  void begin_view(Place primary, Place backup);
  // Somebody who is alive and has no part in the view, or nobody.
  Place spare(NodeTime now) const;

  std::chrono::milliseconds dead_after_{100};
  Defects defects_;
  ServiceState state_;
  std::map<Place, NodeTime> heard_;
};

}  // namespace faultrig::pb_kv

// What pb_kv nodes say to each other and write to their disks.
//
//   ping -> view     a server is alive; who is primary and who backup
//   ask -> answer    a client's request, handed on to the primary
//   append -> have   operations for the backup; how many it has on its disk

namespace faultrig::pb_kv {

struct Ping {
  static constexpr std::string_view type = "ping";
  std::int64_t life = 0;      // of the server
  std::int64_t complete = 0;  // the view whose backup has everything, as its primary knows; or 0
  static constexpr auto fields =
      std::tuple(field("complete", &Ping::complete), field("life", &Ping::life));
};
struct Viewed {
  static constexpr std::string_view type = "view";
  View view;
  std::int64_t life = 0;  // of the server that has asked
  static constexpr auto fields =
      std::tuple(field("life", &Viewed::life), field("view", &Viewed::view));
};
struct Ask {
  static constexpr std::string_view type = "ask";
  std::string id;
  Value body;
  static constexpr auto fields = std::tuple(field("body", &Ask::body), field("id", &Ask::id));
};
struct Answer {
  static constexpr std::string_view type = "answer";
  std::string id;
  Value body;
  static constexpr auto fields = std::tuple(field("body", &Answer::body), field("id", &Answer::id));
};
struct Append {
  static constexpr std::string_view type = "append";
  std::int64_t view = 0;
  std::int64_t place = 0;  // of the first operation, from 0
  std::vector<Operation> operations;
  static constexpr auto fields =
      std::tuple(field("operations", &Append::operations), field("place", &Append::place),
                 field("view", &Append::view));
};
struct Have {
  static constexpr std::string_view type = "have";
  std::int64_t view = 0;
  std::int64_t operations = 0;
  static constexpr auto fields =
      std::tuple(field("operations", &Have::operations), field("view", &Have::view));
};
using PeerMessage = std::variant<Ping, Viewed, Ask, Answer, Append, Have>;

// A server forgets what it had, to be fed as backup.
struct Emptied {
  static constexpr std::string_view type = "emptied";
  std::int64_t view = 0;
  static constexpr auto fields = std::tuple(field("view", &Emptied::view));
};
using Record = std::variant<Operation, Emptied, ServiceState>;

}  // namespace faultrig::pb_kv

namespace faultrig {

template <>
struct RecordForm<pb_kv::Record> {
  static void write(std::string& out, const pb_kv::Record& record) {
    append_value(out, body_of(record));
  }
  static std::optional<pb_kv::Record> read(ByteReader& in) {
    const Value value = in.value();
    if (!value.is_list() || value.as_list().size() != 3) {
      return BodyReader<pb_kv::Record>::read(value);
    }
    // An operation as the first release wrote it.
    const Value::List& parts = value.as_list();
    return BodyReader<pb_kv::Record>::read(Value::map(
        {{"type", "operation"}, {"view", parts[0]}, {"id", parts[1]}, {"body", parts[2]}}));
  }
};

}  // namespace faultrig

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

  // Requests
  void on_request(const Message& message);
  void ask_primary(const std::string& id);
  void handle(Place from, const Answer& message);
  void ask_again(NodeTime asked_before);

  // Server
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
