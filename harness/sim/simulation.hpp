// A distributed system in one thread and in virtual time: nodes by the contract of
// harness/node/node.hpp, a network, a disk and two clocks for each, and clients that ask.
//
// One queue of events in the order (time, scheduling) decides everything, and every chance comes
// from streams of one seed, so a seed is a run, bit for bit. The simulated world is a little harder
// than a real one where the node contract allows it: packets may overtake each other, what was in
// flight to a dead process reaches its next life, syncs take their time.
//
// Clients behave like those of live over TCP: a connection is made first and ends with the
// process at its other end; nothing is ever sent twice. Cost: O(log events) an event and what the
// node's step costs.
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

// Another future of the same moment: up to there a run is as without it, and from there on chance
// decides otherwise what becomes of packets.
struct Branch {
  Time at{};
  std::uint64_t number = 0;  // one of as many futures
  friend bool operator==(const Branch&, const Branch&) = default;
};

struct SimulationSettings {
  std::uint64_t seed = 0;
  // From then on every chance is that of another seed.
  struct Turn {
    Time at{};
    std::uint64_t seed = 0;
  };
  std::optional<Turn> turn;
  std::vector<NodeSettings> nodes;  // one a node, n1 first; at least one
  std::size_t clients = 1;          // workers; worker w sits on client machine w mod nodes
  Duration timeout = std::chrono::seconds(1);  // of a request
  NetworkTiming network;
  DiskTiming disk;
  std::vector<Branch> branches;  // ascending in time
  // Trace lines to keep for Cluster::new_trace: those of these events, or all of them.
  std::set<std::string, std::less<>> kept_trace_events;
  bool keeps_all_trace = false;
  RunTrace* recording = nullptr;  // every step and draw, for comparing two runs; borrowed
};

// A broken promise inside the target, when and where it was seen.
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
  // `target` is borrowed. Throws UsageError for settings that the target does not take.
  Simulation(const SimulatedTarget& target, SimulationSettings settings);

  // From now on what is sent and traced goes there as well; borrowed.
  void note_messages(MessageLog& log) { messages_ = &log; }
  // For streams outside of it that are to turn with its own; nullptr: none does.
  DrawLog* chance() { return settings_.turn ? &turn_ : nullptr; }
  // From now on it hears what happens; borrowed.
  void tell(RunListener& listener) { listener_ = &listener; }

  Time now() const { return now_; }
  // Lets time pass until `limit`, or until an instant at which a request ended, whichever is first;
  // everything that happens at that instant has then happened.
  void advance(Time limit);
  // Why nothing happens any more, though time goes on: the nodes did not let it pass (runaway.hpp),
  // or there was no memory left. Empty while all is well. A run that is given up has shown nothing
  // of its end, so it must be stopped and not checked by it.
  const std::string& given_up() const { return given_up_; }
  // Tells the target's observer that the nodes have been left alone for long enough.
  void at_rest();

  // --- nodes, by number ---
  std::size_t size() const { return machines_.size(); }
  const std::vector<NodeName>& names() const { return names_; }
  std::optional<std::size_t> node_named(std::string_view name) const;
  void start(std::size_t node);
  bool kill(std::size_t node);  // false when it did not run
  PowerLoss power_off(std::size_t node);
  bool pause(std::size_t node);
  bool resume(std::size_t node);
  NodeStatus status(std::size_t node) const;
  void set_clock(std::size_t node, const ClockSetting& setting);
  std::chrono::nanoseconds clock_offset(std::size_t node) const {
    return machines_[node].clock.offset(now_);
  }
  Disk& disk(std::size_t node) { return machines_[node].disk; }

  // --- links, by endpoint: nodes first, then client machines ---
  const Network& network() const { return network_; }
  void set_rule(Endpoint from, Endpoint to, const LinkRule& rule);

  // --- clients ---
  // One request a worker at a time. `client` is its name in the message ("c7").
  void request(WorkerId worker, const std::string& client, std::size_t node, Value body);
  // Gives up what the worker has in flight and its connection.
  void disconnect(WorkerId worker);
  // The administrator of a node asks another one, from the client machine of the same number, one
  // request at a time; as clients do, but nobody checks it.
  void request_as_administrator(std::size_t administrator, std::size_t node, Value body);
  // The answer, once there is one, or why there is none.
  std::optional<ClientResult> take_administrators_result(std::size_t administrator);
  bool has_results() const { return !results_.empty(); }
  std::vector<ClientResult> take_results() { return std::exchange(results_, {}); }

  // --- what was seen ---
  std::vector<TraceEvent> take_trace() { return std::exchange(trace_, {}); }
  const std::vector<SeenViolation>& violations() const { return violations_; }
  // Empty when the nodes that run agree, or when the target promises nothing of the kind.
  std::string disagreement() const {
    return observer_ == nullptr ? "" : observer_->disagreement(states_);
  }
  NodeName behind() const { return observer_ == nullptr ? "" : observer_->behind(states_); }
  std::uint64_t steps() const { return steps_; }
  std::uint64_t events() const { return events_; }
  const MessageCounts& messages() const { return message_counts_; }
  const TraceDigest& digest() const { return digest_; }

 private:
  friend class Steering;  // takes the place of chance and time

  struct Timer {
    std::uint64_t setting = 0;  // a queued event of another setting is void
    bool is_set = false;
    NodeTime due{};     // on the node's monotonic clock
    Time queued_for{};  // when its queued event comes
  };
  struct Machine {
    Machine(const NodeName& node_name, Clock node_clock, Disk node_disk)
        : name(node_name), clock(node_clock), disk(std::move(node_disk)), contract(node_name) {}
    NodeName name;
    std::unique_ptr<Node> node;  // null while it is down
    Effects effects;             // of the step in progress; empty between two
    // By hand_over: what came in a node's own form, by its sender, so that only the body changes;
    // and all else.
    std::vector<Input> received;
    Input heard{MessageReceived{}};
    Clock clock;
    Disk disk;
    NodeContract contract;
    NodeState state = NodeState::stopped;
    bool has_power = true;  // a machine without says nothing at all
    std::string how;        // it ended by itself
    EndCause cause = EndCause::unknown;
    std::string output;  // as NodeStatus has it
    std::uint32_t life = 0;
    std::vector<Timer> timers;     // by id
    std::vector<Scheduled> held;   // came while it was paused
    std::int64_t trace_lines = 0;  // in this life
  };
  enum class PacketKind : std::uint8_t {
    peer,       // node to node
    connect,    // client to node
    connected,  // node to client ...
    refused,
    request,
    reply,
    closed,   // the process at the other end is gone
    service,  // node to a service; its answer is as one of a node
  };
  struct PacketHead {
    PacketKind kind = PacketKind::peer;
    bool is_copy = false;
    bool is_in = false;  // let in already: it waits for a paused process
    Endpoint from = 0;
    Endpoint to = 0;
    WorkerId worker = 0;     // of client packets
    std::uint32_t life = 0;  // of the node, as the client knows it
    std::uint64_t request = 0;
    MessageLog::Number seen = 0;  // in messages_
  };
  struct Packet : PacketHead {
    Message message;
    // Instead of a message: what one node says to another, whose names its ends have.
    std::shared_ptr<const NativeBody> native;
  };
  struct Client {
    Endpoint machine = 0;
    std::uint64_t request = 0;  // number of the one in flight, or of the last one
    bool in_flight = false;
    bool sent = false;
    std::int64_t msg_id = 0;
    std::size_t node = 0;  // asked, or connected with
    Message message;
    bool is_connected = false;
    std::uint32_t life = 0;  // of the node it is connected with
  };

  // simulation.cpp
  void carry_on(Time limit);
  void take_branches();
  void dispatch(const Scheduled& event);
  void on_timer(const Scheduled& event);
  void step(std::size_t node, const Input& input);
  void perform(std::size_t node, Effect& effect);  // of which it takes what it needs
  void keep_trace(Machine& machine, const std::string& event, const Value& fields);
  // Whether somebody will look at a line of that event.
  bool keeps_trace(std::string_view event) const {
    return messages_ != nullptr || settings_.keeps_all_trace ||
           settings_.kept_trace_events.contains(event);
  }
  void set_timer(std::size_t node, TimerId id, std::chrono::nanoseconds after);
  void queue_timer(std::size_t node, TimerId id);
  void end_process(std::size_t node);
  void die(std::size_t node, std::string how, EndCause cause = EndCause::unknown,
           std::string output = {});
  void note_violations(std::size_t node, bool is_in_reply = false);
  void breach(std::size_t node, const std::string& what);

  // runaway.cpp
  bool gets_on(const Scheduled& next);
  void note_packets();
  std::string name_of(const Scheduled& event) const;
  std::string name_of(const Packet& packet) const;  // "`append` from n1 to n2"
  void give_up(std::string why);

  // packets.cpp
  // One of that kind, to be filled in and sent. Its message may still say what it said last.
  PacketSlot new_packet(PacketKind kind, std::size_t from, std::size_t to);
  void send(PacketSlot slot);
  void transmit(PacketSlot slot);
  void transmit_native(std::size_t from, std::size_t to, std::shared_ptr<const NativeBody> body);
  void send_to_peer(std::size_t node, PeerSendEffect& send);
  void note_sent(Packet& packet);
  void note_lost(const Packet& packet);
  void on_packet(const Scheduled& event);
  void at_node(PacketSlot slot);
  void hand_over(PacketSlot slot);
  void at_client(const PacketHead& packet, Value body);
  void at_service(PacketSlot slot);
  void send_from_node(std::size_t node, Message& message);
  void tell_clients_closed(std::size_t node);
  void send_request(Client& client, WorkerId worker);
  void finish(WorkerId worker, std::variant<Value, ClientResult::Failure> outcome);
  void fail(WorkerId worker, TransportFailure failure, const char* detail);
  void on_deadline(const Scheduled& event);
  std::optional<WorkerId> worker_named(std::string_view client) const;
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
  std::vector<Client> clients_;  // administrators behind them, once there are any
  std::vector<ClientResult> results_;
  std::vector<ClientResult> results_of_administrators_;
  MaelstromServices services_;  // on the first client machine
  MessageCounts message_counts_;
  std::vector<TraceEvent> trace_;
  std::vector<SeenViolation> violations_;
  std::size_t known_violations_ = 0;  // of the observer's
  TraceDigest digest_;
  std::uint64_t steps_ = 0;
  std::uint64_t events_ = 0;
  Runaway runaway_;
  std::string given_up_;
  MessageLog* messages_ = nullptr;
  RunListener* listener_ = nullptr;
  std::size_t branches_taken_ = 0;
};

}  // namespace faultrig::sim
