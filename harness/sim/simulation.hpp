// Simulates a distributed system in one thread and in virtual time: nodes that follow
// harness/node/node.hpp, each with a disk and two clocks, a network, and clients.
//
// A single event queue orders everything, and all randomness derives from one seed, so a seed
// reproduces a run exactly. Where the node contract allows it, the simulation is a little harsher
// than reality: packets may be reordered, a message to a dead process may reach it after its
// restart, and syncs are slow.
//
// Clients behave like live TCP clients: they connect first, lose the connection when the node's
// process ends, and never resend. Cost: O(log events) for each event, plus the node's step.
#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "harness/client.hpp"
#include "harness/cluster.hpp"
#include "harness/node/host_wire.hpp"
#include "harness/node/maelstrom_services.hpp"
#include "harness/node/simulated_target.hpp"
#include "harness/node/trace_event.hpp"
#include "harness/rng_reseeding.hpp"
#include "harness/run/message_log.hpp"
#include "harness/sim/devices.hpp"
#include "harness/sim/event_queue.hpp"
#include "harness/sim/network.hpp"
#include "harness/sim/node_contract.hpp"
#include "harness/sim/run_listener.hpp"
#include "harness/sim/runaway.hpp"
#include "harness/sim/trace_digest.hpp"

namespace faultrig::sim {

// A point at which the network is reseeded. The run is unchanged until then, and afterwards its
// packets get different delays and losses.
struct Branch {
  Time at{};
  std::uint64_t number = 0;  // the seed that selects the branch
  friend bool operator==(const Branch&, const Branch&) = default;
};

struct SimulationSettings {
  std::uint64_t seed = 0;
  // A point at which all random streams are reseeded.
  struct Turn {
    Time at{};
    std::uint64_t seed = 0;
  };
  std::optional<Turn> turn;
  std::vector<NodeSettings> nodes;             // one for each node, n1 first; never empty
  std::size_t clients = 1;                     // worker w runs on client host w mod nodes
  Duration timeout = std::chrono::seconds(1);  // of a request
  NetworkTiming network;
  DiskTiming disk;
  std::vector<Branch> branches;  // ascending in time
  // Trace lines to keep for Cluster::new_trace: those of these events, or all of them.
  std::set<std::string, std::less<>> kept_trace_events;
  bool keeps_all_trace = false;
  RunTrace* recording = nullptr;  // if not null, records every step and draw; not owned
};

// An invariant violation, with when and where it was detected.
struct SeenViolation {
  Violation violation;
  Time at{};
  NodeName node;
  std::uint64_t step = 0;
};

// How a request ended.
struct ClientResult {
  WorkerId worker = 0;
  struct Failure {
    TransportFailure failure;
    std::string detail;
  };
  std::variant<Value, Failure> outcome;
};

class Simulation {
 public:
  // `target` must outlive this. Throws UsageError if the target rejects the settings.
  Simulation(const SimulatedTarget& target, SimulationSettings settings);

  // Records all further messages and trace events in `log`, which must outlive this.
  void note_messages(MessageLog& log) { messages_ = &log; }
  // Returns the DrawLog through which outside random streams are reseeded together with the
  // simulation's, or nullptr if this run is never reseeded.
  DrawLog* chance() { return settings_.turn ? &turn_ : nullptr; }
  // Reports all further events to `listener`, which must outlive this.
  void tell(RunListener& listener) { listener_ = &listener; }

  Time now() const { return now_; }
  // Advances virtual time to `limit`, or until a request completes if that is earlier. All events
  // at the final instant are processed.
  void advance(Time limit);
  // Returns why the simulation has stopped processing events, which is a runaway (runaway.hpp) or a
  // lack of memory, or "" if it has not. Time still passes, so the caller must stop such a run and
  // must not check its final state.
  const std::string& given_up() const { return given_up_; }
  // Tells the target's observer that the nodes have been left alone for long enough.
  void at_rest();

  // --- nodes, by number ---
  std::size_t size() const { return machines_.size(); }
  const std::vector<NodeName>& names() const { return names_; }
  std::optional<std::size_t> node_named(std::string_view name) const;
  void start(std::size_t node);
  bool kill(std::size_t node);  // returns false if the node was not running
  PowerLoss power_off(std::size_t node);
  bool pause(std::size_t node);   // returns false if the node was not running
  bool resume(std::size_t node);  // returns false if the node was not paused
  NodeStatus status(std::size_t node) const;
  void set_clock(std::size_t node, const ClockSetting& setting);
  std::chrono::nanoseconds clock_offset(std::size_t node) const {
    return machines_[node].clock.offset(now_);
  }
  Disk& disk(std::size_t node) { return machines_[node].disk; }

  // --- links, by endpoint: nodes first, then client hosts ---
  const Network& network() const { return network_; }
  // Sets the faults of one directed link, and schedules the packets that the end of a jam releases.
  void set_rule(Endpoint from, Endpoint to, const LinkRule& rule);

  // --- clients ---
  // Sends a request to a node. A worker may have only one in flight. `client` is the sender's name
  // in the message, such as "c7".
  void request(WorkerId worker, const std::string& client, std::size_t node, Value body);
  // Abandons the worker's request in flight, and closes its connection.
  void disconnect(WorkerId worker);
  // Sends an administrative request to `node` on behalf of the node `administrator`, from the
  // client host with that index. It works like a client's request, one at a time, but is not
  // checked.
  void request_as_administrator(std::size_t administrator, std::size_t node, Value body);
  // Returns the reply or failure of that request, or nullopt while it is in flight.
  std::optional<ClientResult> take_administrators_result(std::size_t administrator);
  bool has_results() const { return !results_.empty(); }
  // Removes and returns the results of the client requests that have ended since the last call.
  std::vector<ClientResult> take_results() { return std::exchange(results_, {}); }

  // Removes and returns the trace events that were recorded since the last call.
  std::vector<TraceEvent> take_trace() { return std::exchange(trace_, {}); }
  const std::vector<SeenViolation>& violations() const { return violations_; }
  // Describes how the running nodes differ. Returns "" if they agree, or if the target does not
  // guarantee convergence.
  std::string disagreement() const {
    return observer_ == nullptr ? "" : observer_->disagreement(states_);
  }
  // Returns a node that lags behind another, or "" if that is unknown.
  NodeName lagging_node() const {
    return observer_ == nullptr ? "" : observer_->lagging_node(states_);
  }
  std::uint64_t steps() const { return steps_; }
  std::uint64_t events() const { return events_; }
  const MessageCounts& messages() const { return message_counts_; }
  const TraceDigest& digest() const { return digest_; }

 private:
  friend class Steering;  // overrides the order and timing of events

  struct Timer {
    std::uint64_t setting = 0;  // a generation number; queued events with another one are stale
    bool is_set = false;
    NodeTime due{};     // on the node's monotonic clock
    Time queued_for{};  // the time of its queued event
  };
  // A node together with its simulated host.
  struct Machine {
    Machine(const NodeName& node_name, Clock node_clock, Disk node_disk)
        : name(node_name), clock(node_clock), disk(std::move(node_disk)), contract(node_name) {}
    NodeName name;
    std::unique_ptr<Node> node;  // null while it is down
    Effects effects;             // those of the current step; empty between steps
    // Inputs that `hand_over` reuses. `received` has one for each sender of native messages, so
    // that only the body changes. `heard` is for all other messages.
    std::vector<Input> received;
    Input heard{MessageReceived{}};
    Clock clock;
    Disk disk;
    NodeContract contract;
    NodeState state = NodeState::stopped;
    bool has_power = true;  // a host without power sends no packets at all
    std::string how;        // how the process ended, if it exited by itself
    EndCause cause = EndCause::unknown;
    std::string output;            // as NodeStatus has it
    std::uint32_t life = 0;        // the incarnation of the process
    std::vector<Timer> timers;     // by id
    std::vector<Scheduled> held;   // events that arrived while it was paused
    std::int64_t trace_lines = 0;  // since the last start
  };
  enum class PacketKind : std::uint8_t {
    peer,       // node to node
    connect,    // client to node
    connected,  // node to client ...
    refused,
    request,
    reply,
    closed,   // the process at the other end is gone
    service,  // node to a service, whose reply is a `peer` packet
  };
  struct PacketHead {
    PacketKind kind = PacketKind::peer;
    bool is_copy = false;  // the second copy of a duplicated packet
    bool is_in = false;    // it has arrived, and is waiting for a paused process
    Endpoint from = 0;
    Endpoint to = 0;
    WorkerId worker = 0;     // for packets from and to clients
    std::uint32_t life = 0;  // the node's incarnation, as the client knows it
    std::uint64_t request = 0;
    MessageLog::Number seen = 0;  // its entry in `messages_`
  };
  struct Packet : PacketHead {
    Message message;
    // Replaces `message` for a native message between the nodes `from` and `to`.
    std::shared_ptr<const NativeBody> native;
  };
  struct Client {
    Endpoint machine = 0;
    std::uint64_t request = 0;  // number of the one in flight, or of the last one
    bool in_flight = false;
    bool sent = false;
    std::int64_t msg_id = 0;
    std::size_t node = 0;  // the node that it is calling or connected to
    Message message;
    bool is_connected = false;
    std::uint32_t life = 0;  // that node's incarnation when it connected
  };

  // simulation.cpp
  // The event loop behind `advance`.
  void carry_on(Time limit);
  // Reseeds the network for each Branch whose time has come.
  void take_branches();
  // Handles one due event: a packet's arrival, a timer, a completed sync or a client's timeout.
  void dispatch(const Scheduled& event);
  // Fires a node's timer, unless the event is stale. It is deferred if the node is paused or its
  // clock has not reached the due time.
  void on_timer(const Scheduled& event);
  // Runs the node on one input, checks the contract and the invariants, and performs its effects.
  // The node dies if it throws or breaks the contract.
  void step(std::size_t node, const Input& input);
  void perform(std::size_t node, Effect& effect);  // may move from `effect`
  void keep_trace(Machine& machine, const std::string& event, const Value& fields);
  // Returns whether trace events with this name need to be recorded.
  bool keeps_trace(std::string_view event) const {
    return messages_ != nullptr || settings_.keeps_all_trace ||
           settings_.kept_trace_events.contains(event);
  }
  void set_timer(std::size_t node, TimerId id, std::chrono::nanoseconds after);
  // Schedules an event for the timer's due time, which makes any event already queued for it stale.
  void queue_timer(std::size_t node, TimerId id);
  // Discards the node's memory, timers and held events. It leaves the disk and clients to the
  // caller.
  void end_process(std::size_t node);
  // Ends a node's process because it failed by itself.
  void die(std::size_t node, std::string how, EndCause cause = EndCause::unknown,
           std::string output = {});
  // Copies the observer's new violations, and attributes them to this node and the current step.
  void note_violations(std::size_t node, bool is_in_reply = false);
  // Reports that the node has broken the node contract.
  void breach(std::size_t node, const std::string& what);

  // runaway.cpp
  // Checks for a runaway before the next event. Returns false if the simulation has given up.
  bool gets_on(const Scheduled& next);
  // Fills the runaway sample from the packets in flight, if there are enough of them.
  void note_packets();
  // Describes the event for the report of a runaway simulation, as in "timer 2 of n1".
  std::string name_of(const Scheduled& event) const;
  std::string name_of(const Packet& packet) const;  // "`append` from n1 to n2"
  // Frees all events, packets and nodes, and sets `given_up`.
  void give_up(std::string why);

  // packets.cpp
  // Allocates a packet for the caller to fill in and send. A reused slot may still have its old
  // message.
  PacketSlot new_packet(PacketKind kind, std::size_t from, std::size_t to);
  void send(PacketSlot slot);  // adds the packet to the message log, and transmits it
  // Passes the packet to the network, and schedules its arrival unless it is dropped or jammed.
  void transmit(PacketSlot slot);
  // Sends a message between nodes without converting it to JSON. One that a node sends to itself
  // bypasses the network.
  void transmit_native(std::size_t from, std::size_t to, std::shared_ptr<const NativeBody> body);
  void send_to_peer(std::size_t node, PeerSendEffect& send);
  // Adds a peer message, request or reply to the message log, if there is one.
  void note_sent(Packet& packet);
  void note_lost(const Packet& packet);
  // Delivers an arriving packet to its node, service or client. It is dropped if its link has been
  // cut, and a message for a paused node is held.
  void on_packet(const Scheduled& event);
  // Handles a packet that has reached a node's host: passes a message to the node, or tells the
  // client that its connection is accepted, refused or closed.
  void at_node(PacketSlot slot);
  // Passes the packet's message to its node as an input, and frees the slot.
  void hand_over(PacketSlot slot);
  // Handles a packet at its client, which sends its request once connected, or ends the request.
  void at_client(const PacketHead& packet, Value body);
  // Has a Maelstrom service such as lin-kv answer the packet, and sends the reply to the node.
  void at_service(PacketSlot slot);
  // Routes a message to the node, service or client that it names, or drops it if there is none.
  void send_from_node(std::size_t node, Message& message);
  // Sends a packet that closes the connection to every client that is connected to the node.
  void tell_clients_closed(std::size_t node);
  void send_request(Client& client, WorkerId worker);
  // Ends the worker's request, and queues its result.
  void finish(WorkerId worker, std::variant<Value, ClientResult::Failure> outcome);
  // Ends the worker's request with a failure and closes its connection, if a request is in flight.
  void fail(WorkerId worker, TransportFailure failure, const char* detail);
  // Ends a client's request at its timeout, if it is still in flight. It counts as not sent if the
  // client never connected.
  void on_deadline(const Scheduled& event);
  // Returns the worker behind a client's name such as "c7" or an administrator's such as "a1", or
  // nullopt for any other name.
  std::optional<WorkerId> worker_named(std::string_view client) const;
  // Returns whether the worker sends membership requests rather than the workload's operations.
  bool is_administrator(WorkerId worker) const {
    return static_cast<std::size_t>(worker) >= settings_.clients;
  }

  const SimulatedTarget& target_;
  SimulationSettings settings_;
  Time now_{};
  RngReseeding turn_;
  Random random_;
  std::vector<NodeName> names_;
  std::vector<Machine> machines_;
  std::vector<const Node*> states_;  // for the observer: nullptr while down
  std::unique_ptr<ClusterObserver> observer_;
  Network network_;
  EventQueue queue_;
  std::vector<Packet> packets_;
  std::vector<PacketSlot> free_slots_;
  std::vector<Client> clients_;  // workers first, then any administrators
  std::vector<ClientResult> results_;
  std::vector<ClientResult> results_of_administrators_;
  MaelstromServices services_;  // they run on the first client host
  MessageCounts message_counts_;
  std::vector<TraceEvent> trace_;
  std::vector<SeenViolation> violations_;
  std::size_t known_violations_ = 0;  // how many of the observer's have been recorded
  TraceDigest digest_;
  std::uint64_t steps_ = 0;
  std::uint64_t events_ = 0;
  RunawayDetector runaway_;
  std::string given_up_;
  MessageLog* messages_ = nullptr;
  RunListener* listener_ = nullptr;
  std::size_t branches_taken_ = 0;
};

}  // namespace faultrig::sim
