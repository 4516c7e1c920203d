// The node contract: a member of a tested system as a deterministic state machine.
//
// A driver (a real process in targets/host, or the simulation in harness/sim) passes one input at a
// time to `step`, and performs the resulting effects in order. The node uses only the clocks and
// the random stream that it is given, and has no threads, files or sockets, so the same inputs give
// the same effects. Messages may be lost, duplicated, reordered and delayed without bound. The
// design follows RawNode in etcd's raft.
//
// Durability: bytes passed to `persist` are durable only when the Persisted input with their id
// arrives, which happens in order. An earlier crash may lose them, or their tail, so the node must
// not acknowledge them before then. A write with `sync` off is never confirmed, and waits in a
// buffer that is lost with the process.
#pragma once

#include <algorithm>
#include <array>
#include <chrono>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "harness/node/message.hpp"
#include "harness/random.hpp"

namespace faultrig {

using NodeName = std::string;     // "n1" ...
using NodeNumber = std::int64_t;  // an index into Start::nodes
inline constexpr NodeNumber no_node = -1;
using NodeTime = std::chrono::nanoseconds;  // a reading of a node's clock; the epoch is arbitrary
// The readings of a node's clocks at one step. Use only the monotonic one to measure durations,
// because the wall clock may jump in either direction.
struct Clocks {
  NodeTime monotonic{};
  NodeTime wall{};
  Clocks(NodeTime both) : monotonic(both), wall(both) {}
  Clocks(NodeTime monotonic_time, NodeTime wall_time)
      : monotonic(monotonic_time), wall(wall_time) {}
};
using TimerId = std::uint32_t;
using PersistId = std::uint64_t;
using DiskImage = std::map<std::string, std::string>;  // file name -> bytes

// The first input of a node, after every start or restart.
struct Start {
  NodeName self;
  std::vector<NodeName> nodes;  // all members including this one, in the same order on every node
  DiskImage disk;               // the files that survived; empty at the first start
  Random random{0};
};
struct MessageReceived {
  Message message;
  NodeNumber from = no_node;  // the sender; if `no_node`, use `message.src`
};
struct TimerFired {
  TimerId timer;
};
// Tells a node that its synced write is now durable.
struct Persisted {
  PersistId id;
};
using Input = std::variant<Start, MessageReceived, TimerFired, Persisted>;

// One write to one of the node's own files (names without a slash).
struct DiskWrite {
  enum class Kind {
    append,   // add to the end; the file is made when it is missing; a crash may tear the tail
    replace,  // the whole file at once; a crash leaves the old or the new content, never a mix
  };
  PersistId id = 0;
  Kind kind = Kind::append;
  std::string file;
  std::string bytes;
  bool sync = true;
};

// Starts a one-shot timer, or reschedules it if it is already running.
struct SetTimerEffect {
  TimerId timer;
  std::chrono::nanoseconds after;
};
struct CancelTimerEffect {
  TimerId timer;
};
// Sends a message to the client, service or node that `message.dest` names.
struct SendEffect {
  Message message;
};
// Writes an event to the node's trace.
struct TraceEffect {
  std::string event;  // "raft.become_leader"
  Value fields;       // a map
};

// A faster SendEffect for messages between nodes, which are most of a simulation's work. It avoids
// strings until the effect is stored or leaves the process.
struct PeerSendEffect {
  NodeNumber from = 0;
  NodeNumber to = 0;
  std::shared_ptr<const NativeBody> body;

  // Converts it to an ordinary message. `nodes` is Start::nodes.
  Message message(const std::vector<NodeName>& nodes) const {
    return {nodes[static_cast<std::size_t>(from)], nodes[static_cast<std::size_t>(to)], Value(),
            body};
  }
};
struct TracedNumber {
  std::string_view name;  // must be a string literal
  std::int64_t number = 0;
};
// A faster TraceEffect for events that have only a few integer fields. It does not allocate.
struct NumbersEffect {
  static constexpr std::size_t max_numbers = 4;
  std::string_view event;  // must be a string literal
  std::array<TracedNumber, max_numbers> numbers;
  std::size_t count = 0;

  Value fields() const {
    Value::Map map;
    map.reserve(count);
    for (std::size_t i = 0; i < count; ++i) map.emplace_back(numbers[i].name, numbers[i].number);
    return Value(std::move(map));
  }
};
using Effect = std::variant<SendEffect, SetTimerEffect, CancelTimerEffect, DiskWrite, TraceEffect,
                            PeerSendEffect, NumbersEffect>;

// Collects the effects of one step, in the order in which the driver must perform them.
class Effects {
 public:
  void send(Message message);
  void send(NodeNumber from, NodeNumber to, std::shared_ptr<const NativeBody> body);
  void set_timer(TimerId timer, std::chrono::nanoseconds after);
  void cancel_timer(TimerId timer);
  // Requests a write, which is not durable until its Persisted input arrives.
  void persist(DiskWrite write);
  void trace(std::string event, Value::Map fields);
  // Traces an event without allocating. `event` and the names must be string literals. Pass at most
  // `NumbersEffect::max_numbers` numbers, sorted by name.
  void trace_numbers(std::string_view event, std::initializer_list<TracedNumber> numbers);
  const std::vector<Effect>& all() const { return effects_; }
  std::vector<Effect>& all() { return effects_; }  // lets the driver move them out
  void clear() { effects_.clear(); }

 private:
  std::vector<Effect> effects_;
};

class Node {
 public:
  virtual ~Node() = default;
  // Handles one input, and appends what the node does to `effects`. The first input, and no other,
  // is Start. An invalid message must not throw: ignore it, or reply with an error.
  virtual void step(const Clocks& clocks, const Input& input, Effects& effects) = 0;
  // Summarizes the state in one line, such as "leader term=3 commit=12".
  virtual std::string describe() const = 0;
  // Returns an independent copy, for simulations.
  virtual std::unique_ptr<Node> clone() const = 0;
};

// If a node starts with only this file on its disk, it joins an existing cluster instead of forming
// a new one.
inline constexpr const char* joining_file = "joining";

// Returns the body of an error reply, for state machines that do not have the request at hand.
// Otherwise, use `error_reply` in message.hpp.
inline Value::Map error_body(ErrorCode code, std::string text) {
  return {{"type", "error"}, {"code", static_cast<std::int64_t>(code)}, {"text", std::move(text)}};
}

}  // namespace faultrig
