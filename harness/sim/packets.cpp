// What travels: messages between nodes, and the clients' connections, requests and answers.
#include <algorithm>
#include <stdexcept>

#include "checkers/history/short_text.hpp"
#include "checkers/history/whole.hpp"
#include "harness/sim/simulation.hpp"

namespace faultrig::sim {
namespace {

// "c17" with prefix 'c' is 17.
std::optional<std::uint64_t> number_after(char prefix, std::string_view name) {
  if (name.size() < 2 || name.front() != prefix) return std::nullopt;
  return whole<std::uint64_t>(name.substr(1));
}

constexpr std::string_view number_field = "msg_id";

// The fields stay in order, which spares their sorting.
Value with_msg_id(Value body, std::int64_t id) {
  Value::Map fields = std::move(body).take_map(1);
  auto at = fields.begin();
  while (at != fields.end() && is_text_before(at->first, number_field)) ++at;
  if (at != fields.end() && at->first == number_field) {
    at->second = id;
  } else {
    fields.emplace(at, number_field, id);
  }
  return Value(std::move(fields));
}

}  // namespace

std::optional<std::size_t> Simulation::node_named(std::string_view name) const {
  const auto number = number_after('n', name);
  if (!number || *number == 0 || *number > machines_.size()) return std::nullopt;
  return *number - 1;
}

// A retired process goes on as its number plus the number of workers (harness/run/interpreter).
std::optional<WorkerId> Simulation::worker_named(std::string_view client) const {
  const auto administrator = number_after('a', client);
  if (administrator && settings_.clients + *administrator <= clients_.size()) {
    return static_cast<WorkerId>(settings_.clients + *administrator - 1);
  }
  const auto number = number_after('c', client);
  if (!number) return std::nullopt;
  return static_cast<WorkerId>(*number % settings_.clients);
}

// --- packets ---

// Connections are made and ended by kernels; what is said is in the other packets.
void Simulation::note_sent(Packet& packet) {
  const bool says_something = packet.kind == PacketKind::peer ||
                              packet.kind == PacketKind::request ||
                              packet.kind == PacketKind::reply;
  if (messages_ == nullptr || !says_something) return;
  const bool is_from_node = packet.from < names_.size();  // and not from a client or a service
  const std::string& from = is_from_node ? names_[packet.from] : packet.message.src;
  packet.seen =
      messages_->sent({from, packet.message.dest, now_, std::nullopt, false, packet.message});
}

[[gnu::noinline]] void Simulation::note_lost(const Packet& packet) {
  if (messages_ != nullptr) messages_->lost(packet.seen);
}

PacketSlot Simulation::new_packet(PacketKind kind, std::size_t from, std::size_t to) {
  if (free_slots_.empty()) {
    free_slots_.push_back(packets_.size());
    packets_.emplace_back();
  }
  const PacketSlot slot = free_slots_.back();
  free_slots_.pop_back();
  static_cast<PacketHead&>(packets_[slot]) = {
      .kind = kind, .from = static_cast<Endpoint>(from), .to = static_cast<Endpoint>(to)};
  return slot;
}

[[gnu::noinline]] void Simulation::send(PacketSlot slot) {
  note_sent(packets_[slot]);
  transmit(slot);
}

// Three of four packets are such: nothing of a message is made until it arrives.
void Simulation::transmit_native(std::size_t from, std::size_t to,
                                 std::shared_ptr<const NativeBody> body) {
  const PacketSlot slot = new_packet(PacketKind::peer, from, to);
  packets_[slot].native = std::move(body);
  if (from != to) return transmit(slot);
  queue_.add(now_, Happening::packet, 0, 0, slot);
}

[[gnu::flatten, gnu::noinline]] void Simulation::transmit(PacketSlot slot) {
  const Network::Transit transit =
      network_.send(packets_[slot].from, packets_[slot].to, slot, now_);
  if (transit.jammed) return;
  if (transit.copies > 0) queue_.add(transit.at[0], Happening::packet, 0, 0, slot);
  if (transit.copies > 1) {
    const PacketSlot twin = new_packet(PacketKind::peer, 0, 0);
    packets_[twin] = packets_[slot];
    packets_[twin].is_copy = true;
    queue_.add(transit.at[1], Happening::packet, 0, 0, twin);
  }
  if (transit.copies > 0) return;
  const PacketHead packet = packets_[slot];
  note_lost(packets_[slot]);
  packets_[slot] = {};
  free_slots_.push_back(slot);
  const bool is_sent = packet.kind == PacketKind::request;
  if (transit.rejected && (packet.kind == PacketKind::connect || is_sent)) {
    if (clients_[static_cast<std::size_t>(packet.worker)].request != packet.request) return;
    fail(packet.worker, is_sent ? TransportFailure::broken : TransportFailure::not_sent,
         "the network refused the packet");
  }
}

void Simulation::on_packet(const Scheduled& event) {
  Packet& stored = packets_[event.which];
  const std::size_t nodes = machines_.size();
  const auto drop = [&] {
    note_lost(stored);
    stored = {};
    free_slots_.push_back(event.which);
  };
  if (stored.from != stored.to && !std::exchange(stored.is_in, true)) {
    if (!network_.lets_in(stored.from, stored.to, stored.is_copy)) return drop();
    // The kernel at either end of a connection filters what came twice.
    if (stored.is_copy && stored.kind != PacketKind::peer) return drop();
  }
  if (stored.to < nodes && machines_[stored.to].state == NodeState::paused &&
      (stored.kind == PacketKind::peer || stored.kind == PacketKind::request)) {
    // Its kernel has it; connections are made by the kernel alone.
    machines_[stored.to].held.push_back(event);
    return;
  }
  if (stored.native != nullptr) return hand_over(event.which);
  if (messages_ != nullptr) {
    const bool is_taken = stored.to >= nodes || machines_[stored.to].node != nullptr;
    if (is_taken) messages_->arrived(stored.seen, now_);
    if (!is_taken) note_lost(stored);
  }
  if (stored.to < nodes) return at_node(event.which);
  if (stored.kind == PacketKind::service) return at_service(event.which);
  const PacketHead head = stored;
  Value body = std::move(stored.message.body);
  free_slots_.push_back(event.which);
  at_client(head, std::move(body));
}

void Simulation::hand_over(PacketSlot slot) {
  Packet& packet = packets_[slot];
  const std::size_t node = packet.to;
  if (listener_ != nullptr) {
    static const Value unread;
    listener_->on_message(now_, packet.from, node,
                          packet.native == nullptr ? packet.message.body : unread);
  }
  if (packet.native == nullptr) {
    auto& heard = std::get<MessageReceived>(machines_[node].heard);
    heard.message = std::move(packet.message);
    free_slots_.push_back(slot);
    return step(node, machines_[node].heard);
  }
  Input& input = machines_[node].received[packet.from];
  auto& native = std::get<MessageReceived>(input).message.native;
  native = std::move(packet.native);
  free_slots_.push_back(slot);
  step(node, input);
  native.reset();
}

void Simulation::at_node(PacketSlot slot) {
  const PacketHead packet = packets_[slot];
  const Machine& machine = machines_[packet.to];
  const bool is_up = machine.node != nullptr;
  if (packet.kind == PacketKind::peer ||
      (packet.kind == PacketKind::request && is_up && packet.life == machine.life)) {
    return hand_over(slot);
  }
  free_slots_.push_back(slot);
  // The machine is there but no process listens; a machine without power says nothing.
  if (!machine.has_power) return;
  const PacketKind kind = packet.kind != PacketKind::connect ? PacketKind::closed
                          : is_up                            ? PacketKind::connected
                                                             : PacketKind::refused;
  const PacketSlot answer = new_packet(kind, packet.to, packet.from);
  packets_[answer].worker = packet.worker;
  packets_[answer].life = machine.life;
  packets_[answer].request = packet.request;
  send(answer);
}

// --- clients ---

[[gnu::flatten, gnu::noinline]] void Simulation::request(WorkerId worker, const std::string& name,
                                                         std::size_t node, Value body) {
  Client& client = clients_.at(static_cast<std::size_t>(worker));
  if (client.in_flight) throw std::logic_error("a simulated client has a request in flight");
  if (client.node != node) client.is_connected = false;
  client.node = node;
  client.in_flight = true;
  client.sent = false;
  ++client.request;
  client.message.src = name;
  client.message.dest = names_[node];
  client.message.body = with_msg_id(std::move(body), ++client.msg_id);
  queue_.add(now_ + settings_.timeout, Happening::deadline, static_cast<std::uint32_t>(worker), 0,
             client.request);
  if (client.is_connected) return send_request(client, worker);
  const PacketSlot connect = new_packet(PacketKind::connect, client.machine, node);
  packets_[connect].worker = worker;
  packets_[connect].request = client.request;
  send(connect);
}

[[gnu::flatten, gnu::noinline]] void Simulation::send_request(Client& client, WorkerId worker) {
  client.sent = true;
  ++message_counts_.clients;
  if (observer_ != nullptr && !is_administrator(worker)) observer_->on_request(client.message);
  const PacketSlot slot = new_packet(PacketKind::request, client.machine, client.node);
  Packet& packet = packets_[slot];
  packet.worker = worker;
  packet.life = client.life;
  packet.request = client.request;
  packet.message = std::move(client.message);
  send(slot);
}

void Simulation::send_to_peer(std::size_t node, PeerSendEffect& send) {
  const auto peer = static_cast<std::size_t>(send.to);
  if (messages_ != nullptr) {
    Message message{names_[node], names_[peer], Value(), std::move(send.body)};
    return send_from_node(node, message);
  }
  ++message_counts_.nodes;
  transmit_native(node, peer, std::move(send.body));
}

[[gnu::flatten, gnu::noinline]] void Simulation::send_from_node(std::size_t node,
                                                                Message& message) {
  const std::optional<std::size_t> peer = node_named(message.dest);
  const bool is_native = message.native != nullptr && message.body.is_nil();
  if (peer && is_native && messages_ == nullptr && message.dest == names_[*peer]) {
    ++message_counts_.nodes;
    return transmit_native(node, *peer, std::move(message.native));
  }
  if (peer) {
    ++message_counts_.nodes;
    const PacketSlot slot = new_packet(PacketKind::peer, node, *peer);
    packets_[slot].message = std::move(message);
    if (*peer != node) return send(slot);
    queue_.add(now_, Happening::packet, 0, 0, slot);
    return;
  }
  if (is_maelstrom_service(message.dest)) {
    ++message_counts_.services;
    const PacketSlot slot = new_packet(PacketKind::service, node, machines_.size());
    packets_[slot].message = std::move(message);
    return send(slot);
  }
  const auto worker = worker_named(message.dest);
  if (!worker) return;  // nobody of that name
  ++message_counts_.clients;
  if (listener_ != nullptr) listener_->on_answer(now_, node, message.body);
  if (observer_ != nullptr && !is_administrator(*worker)) {
    observer_->on_reply(message);
    note_violations(node, true);
  }
  const PacketSlot slot =
      new_packet(PacketKind::reply, node, clients_[static_cast<std::size_t>(*worker)].machine);
  Packet& packet = packets_[slot];
  packet.worker = *worker;
  packet.life = machines_[node].life;
  packet.message = std::move(message);
  send(slot);
}

[[gnu::noinline]] void Simulation::at_service(PacketSlot slot) {
  const PacketHead packet = packets_[slot];
  const Message asked = std::move(packets_[slot].message);
  free_slots_.push_back(slot);
  ++message_counts_.services;
  const PacketSlot answer = new_packet(PacketKind::peer, packet.to, packet.from);
  packets_[answer].message = services_.answer(asked);
  send(answer);
}

[[gnu::flatten, gnu::noinline]] void Simulation::at_client(const PacketHead& packet, Value body) {
  Client& client = clients_[static_cast<std::size_t>(packet.worker)];
  if (client.node != packet.from) return;
  const bool concerns_request = client.in_flight && client.request == packet.request;
  switch (packet.kind) {
    case PacketKind::connected:
      if (!concerns_request || client.sent) return;
      client.is_connected = true;
      client.life = packet.life;
      return send_request(client, packet.worker);
    case PacketKind::refused:
      if (concerns_request && !client.sent) {
        fail(packet.worker, TransportFailure::not_sent, "connection refused");
      }
      return;
    case PacketKind::closed: {
      // Only the present connection counts, not one that the client has given up.
      if (!client.is_connected || client.life > packet.life) return;
      if (packet.request != 0 && packet.request != client.request) return;
      client.is_connected = false;
      if (client.in_flight && client.sent) {
        fail(packet.worker, TransportFailure::broken, "connection closed by the node");
      }
      return;
    }
    case PacketKind::reply: {
      const Value* id = body.find("in_reply_to");
      const bool answers = client.in_flight && client.sent && client.life == packet.life &&
                           id != nullptr && id->is_integer() && id->as_integer() == client.msg_id;
      if (answers) finish(packet.worker, std::move(body));
      return;
    }
    case PacketKind::peer:
    case PacketKind::connect:
    case PacketKind::request:
    case PacketKind::service:
      return;
  }
}

// The kernel of the dead process tells everybody who was connected with it.
void Simulation::tell_clients_closed(std::size_t node) {
  for (std::size_t i = 0; i < clients_.size(); ++i) {
    const Client& client = clients_[i];
    if (!client.is_connected || client.node != node) continue;
    const PacketSlot closed = new_packet(PacketKind::closed, node, client.machine);
    packets_[closed].worker = static_cast<WorkerId>(i);
    packets_[closed].life = machines_[node].life;
    send(closed);
  }
}

void Simulation::finish(WorkerId worker, std::variant<Value, ClientResult::Failure> outcome) {
  clients_[static_cast<std::size_t>(worker)].in_flight = false;
  (is_administrator(worker) ? results_of_administrators_ : results_)
      .push_back({worker, std::move(outcome)});
}

void Simulation::request_as_administrator(std::size_t administrator, std::size_t node, Value body) {
  const std::size_t nodes = machines_.size();
  while (clients_.size() < settings_.clients + nodes) {
    Client another;
    another.machine = static_cast<Endpoint>(nodes + clients_.size() - settings_.clients);
    clients_.push_back(std::move(another));
  }
  request(static_cast<WorkerId>(settings_.clients + administrator),
          "a" + std::to_string(administrator + 1), node, std::move(body));
}

std::optional<ClientResult> Simulation::take_administrators_result(std::size_t administrator) {
  const auto worker = static_cast<WorkerId>(settings_.clients + administrator);
  const auto found = std::ranges::find(results_of_administrators_, worker, &ClientResult::worker);
  if (found == results_of_administrators_.end()) return std::nullopt;
  ClientResult result = std::move(*found);
  results_of_administrators_.erase(found);
  return result;
}

[[gnu::noinline]] void Simulation::fail(WorkerId worker, TransportFailure failure,
                                        const char* detail) {
  Client& client = clients_[static_cast<std::size_t>(worker)];
  if (!client.in_flight) return;
  client.is_connected = false;
  finish(worker, ClientResult::Failure{failure, names_[client.node] + ": " + detail});
}

void Simulation::on_deadline(const Scheduled& event) {
  const Client& client = clients_[event.who];
  if (!client.in_flight || client.request != event.which) return;
  const auto worker = static_cast<WorkerId>(event.who);
  if (client.sent) return fail(worker, TransportFailure::timed_out, "no answer in time");
  fail(worker, TransportFailure::not_sent, "not connected in time");
}

void Simulation::disconnect(WorkerId worker) {
  Client& client = clients_.at(static_cast<std::size_t>(worker));
  client.in_flight = false;
  client.is_connected = false;
  std::erase_if(results_, [&](const ClientResult& result) { return result.worker == worker; });
}

}  // namespace faultrig::sim
