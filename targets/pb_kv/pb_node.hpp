// One node of a primary-backup key-value store, with its store, view service and messages. The
// first node is the view service. The others are servers: one primary, one backup, and the rest
// idle. Every node forwards client requests to the primary and retries until it gets a reply. Each
// request has a unique id, so it takes effect once.
//
// The primary orders all operations, including reads, and replies once an operation is durable on
// itself and on the backup. During the state transfer to a new backup it replies alone. That is
// safe because no other server can become primary until it reports that the transfer is complete.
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

// An entry of a server's log.
struct Operation {
  static constexpr std::string_view type = "operation";
  std::int64_t view = 0;  // the view in which the primary ordered it
  std::string id;         // the request's id, which retries share
  Value body;             // read, write or cas
  static constexpr auto fields =
      std::tuple(field("body", &Operation::body), field("id", &Operation::id),
                 field("view", &Operation::view));
};

// A server's log, the registers that result from it, and the cached replies for duplicate requests.
// Cost: O(log n) per operation. Memory and disk grow with all operations ever made.
class Store {
 public:
  // Appends and executes the operation, and returns its reply.
  Value apply(Operation operation) {
    Value::Map answer = execute_register_request(registers_, operation.body);
    answer.emplace_back("place", size() + 1);
    const Value& kept = answers_[operation.id] = Value(std::move(answer));
    operations_.push_back(std::move(operation));
    return kept;
  }
  const std::vector<Operation>& operations() const { return operations_; }
  // Returns the number of operations in the log.
  std::int64_t size() const { return std::ssize(operations_); }
  // Returns the cached reply, or null if the request was never executed.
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

inline constexpr Place nobody = -1;

// A numbered choice of primary and backup.
struct View {
  std::int64_t number = 0;  // 0: there is none yet
  Place primary = nobody;
  Place backup = nobody;
  static constexpr auto fields =
      std::tuple(field("backup", &View::backup, nobody), field("number", &View::number),
                 field("primary", &View::primary, nobody));
  friend bool operator==(const View&, const View&) = default;
};

// The durable state of the view service.
struct ServiceState {
  static constexpr std::string_view type = "service_state";
  View view;
  bool is_complete = false;             // the primary has reported that the backup is up to date
  std::map<Place, std::int64_t> lives;  // each server's last known incarnation
  static constexpr auto fields =
      std::tuple(field("is_complete", &ServiceState::is_complete),
                 field("lives", &ServiceState::lives), field("view", &ServiceState::view));
  friend bool operator==(const ServiceState&, const ServiceState&) = default;
};

// Chooses the primary and the backup, without I/O. The primary stays until it is declared dead. Its
// backup then takes over, provided that the primary had reported it up to date. So at most one
// server can answer clients at a time: an old primary needs its backup for each reply, and the
// backup has moved to the new view. Source: MIT 6.824 (2015), lab 2, after Bressoud and Schneider
// (1996).
class ViewService {
 public:
  struct Defects {
    bool promotes_anybody = false;    // promotes a backup that is not up to date
    bool overlooks_restarts = false;  // ignores that a server has restarted
  };
  ViewService() = default;
  // `state` is the recovered state. Its servers are treated as having pinged at `now`.
  ViewService(std::chrono::milliseconds dead_after, Defects defects, ServiceState state = {},
              NodeTime now = {});

  // Records a heartbeat from incarnation `life` of a server. `complete` is the view in which it is
  // the primary with an up-to-date backup, or 0. The very first ping, or a restart of the primary
  // or backup, starts a new view.
  void ping(Place server, std::int64_t life, std::int64_t complete, NodeTime now);
  // Starts a new view if a dead server can be replaced, or an idle one can become the backup.
  void tick(NodeTime now);
  const View& view() const { return state_.view; }
  const ServiceState& state() const { return state_; }

 private:
  bool is_alive(Place server, NodeTime now) const;
  void begin_view(Place primary, Place backup);
  // Returns a live server that is neither primary nor backup, or `nobody`.
  Place idle_server(NodeTime now) const;

  std::chrono::milliseconds dead_after_{100};
  Defects defects_;
  ServiceState state_;
  std::map<Place, NodeTime> heard_;
};

}  // namespace faultrig::pb_kv

namespace faultrig::pb_kv {

// A server's heartbeat to the view service, which replies with the current view.
struct Ping {
  static constexpr std::string_view type = "ping";
  std::int64_t life = 0;      // the server's incarnation
  std::int64_t complete = 0;  // the view in which it is primary and its backup is up to date, or 0
  static constexpr auto fields =
      std::tuple(field("complete", &Ping::complete), field("life", &Ping::life));
};
struct PingReply {
  static constexpr std::string_view type = "view";
  View view;
  std::int64_t life = 0;  // copied from the Ping
  static constexpr auto fields =
      std::tuple(field("life", &PingReply::life), field("view", &PingReply::view));
};
// A client's request, forwarded to the primary.
struct PrimaryRequest {
  static constexpr std::string_view type = "ask";
  std::string id;
  Value body;
  static constexpr auto fields =
      std::tuple(field("body", &PrimaryRequest::body), field("id", &PrimaryRequest::id));
};
struct PrimaryReply {
  static constexpr std::string_view type = "answer";
  std::string id;
  Value body;
  static constexpr auto fields =
      std::tuple(field("body", &PrimaryReply::body), field("id", &PrimaryReply::id));
};
// Operations that the primary sends to the backup.
struct Append {
  static constexpr std::string_view type = "append";
  std::int64_t view = 0;
  std::int64_t place = 0;  // the log index of the first operation, from 0
  std::vector<Operation> operations;
  static constexpr auto fields =
      std::tuple(field("operations", &Append::operations), field("place", &Append::place),
                 field("view", &Append::view));
};
// The backup's reply to Append: how many operations it has on disk.
struct AppendAck {
  static constexpr std::string_view type = "have";
  std::int64_t view = 0;
  std::int64_t operations = 0;
  static constexpr auto fields =
      std::tuple(field("operations", &AppendAck::operations), field("view", &AppendAck::view));
};
using PeerMessage = std::variant<Ping, PingReply, PrimaryRequest, PrimaryReply, Append, AppendAck>;

// A log record: the server discarded its store to receive a state transfer as this view's backup.
struct StoreReset {
  static constexpr std::string_view type = "emptied";
  std::int64_t view = 0;
  static constexpr auto fields = std::tuple(field("view", &StoreReset::view));
};
using Record = std::variant<Operation, StoreReset, ServiceState>;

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

struct WriteContext {              // the context of an operation that is being logged
  std::int64_t transfer_view = 0;  // the node's `transfer_view_` at that time
  std::int64_t operations = 0;     // the log's length, including this operation
  bool is_last = true;             // whether it ends its batch
};

class PbNode final : public ClusterNode<PbNode, PeerMessage, Record, WriteContext> {
 public:
  // Creates a node. Throws UsageError unless the failure timeout is longer than the ping interval.
  explicit PbNode(Config config = {}, BugSet bugs = {})
      : ClusterNode(true, operations_file), config_(config), bugs_(bugs) {
    if (config.dead_ms > config.ping_ms) return;
    throw UsageError(
        fmt::format("--dead-ms {} is not above --ping-ms {}", config.dead_ms, config.ping_ms),
        "a server must be heard several times before it can be missed");
  }
  // Returns a one-line summary of the node's current state.
  std::string describe() const override;

  // For invariants and tests.
  const View& view() const { return view_; }  // the latest known; view 0 after a start
  const Store& store() const { return store_; }
  bool is_primary() const { return view_.primary == place(); }
  bool is_backup() const { return view_.backup == place(); }
  // Returns whether this node has begun to receive the state transfer for the current view.
  bool has_begun_transfer() const { return transfer_view_ == view_.number; }

 private:
  friend ClusterNode;
  static constexpr Place service = 0;
  struct Request {  // a pending request from one of this node's clients
    Message message;
    NodeTime since{};
    NodeTime asked{};  // when it was last forwarded to the primary
    bool was_asked = false;
  };
  struct Waiter {            // a reply that waits for its operation to be durable and replicated
    std::int64_t place = 0;  // the log length that it waits for
    Place node = 0;
    std::string id;
    Value answer;
  };

  // Recovers the store and the view service's state from disk, and runs the first timer tick.
  void on_start(const Start& start);
  // On the view service, replaces dead servers. On a server, pings the view service and resends
  // what the backup lacks. Both also retry pending client requests.
  void on_timer(TimerId timer);
  // Records that a log record is durable. After the last operation of a batch, a backup
  // acknowledges it, and a primary sends the replies that are ready.
  void on_safe(const Record& record, const WriteContext& written);
  // On the view service, records a server's heartbeat, and replies with the view if that is
  // durable.
  void handle(Place from, const Ping& message);
  // Adopts a newer view and retries pending requests. Its primary starts the state transfer.
  void handle(Place from, const PingReply& message);
  // Logs the view service's state if it has changed.
  void persist_view();

  // Requests
  // Validates a client's request, gives it a unique id and forwards it to the primary.
  void on_request(const Message& message);
  void forward_to_primary(const std::string& id);
  // Relays the primary's reply to the client, if that still waits.
  void handle(Place from, const PrimaryReply& message);
  // Fails the expired requests, and forwards again those last sent at or before `asked_before`.
  void retry_requests(NodeTime asked_before);

  // Server
  // Queues the operation for the disk, executes it at once and returns its reply. `is_last` marks
  // the end of a batch, which is acknowledged as a whole.
  Value log_and_execute(const Operation& operation, bool is_last);
  // Sends the held replies whose operations are durable here and, if required, on the backup.
  void answer_waiters();
  // Returns whether the operation is durable here and, after the state transfer, on the backup.
  bool is_safe(const Waiter& waiter) const;
  // Sends the backup a batch of operations, starting at log index `place`.
  void send_to_backup(std::int64_t place);
  // On the primary, executes and replicates a forwarded request, and replies once it is durable. A
  // duplicate gets the cached reply.
  void handle(Place from, const PrimaryRequest& message);
  // On the backup, logs and executes the primary's operations, and acknowledges them once durable.
  // The first batch of a view discards the existing store.
  void handle(Place from, const Append& message);
  // On the primary, records the backup's progress, continues the state transfer, and sends the
  // replies that waited for the backup.
  void handle(Place from, const AppendAck& message);

  Config config_;
  BugSet bugs_;
  std::int64_t incarnation_ = 0;
  View view_;

  std::map<std::string, Request> requests_;
  std::uint64_t requests_taken_ = 0;

  Store store_;
  std::int64_t safe_ = 0;           // how many operations are durable
  std::int64_t transfer_view_ = 0;  // as backup: the view of the latest state transfer
  std::int64_t at_backup_ = 0;      // as primary: how many operations are durable on the backup
  std::int64_t size_at_view_start_ = 0;  // as primary: the log's length when the view began
  bool has_complete_backup_ = false;
  std::deque<Waiter> waiters_;

  ViewService service_;
  ServiceState written_;        // the last state submitted to the disk
  std::int64_t unwritten_ = 0;  // how many submitted states are not yet durable
};

}  // namespace faultrig::pb_kv
