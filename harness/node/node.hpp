// The node contract: a member of a tested system as a deterministic state machine.
//
// step(clocks, input, effects): the driver (a real process in targets/host, a simulation in
// harness/sim) hands in one input at a time and performs the effects in order. The node has no
// clock but the one handed in, no randomness but what Start hands in, no thread, no file, no
// socket; the same inputs give the same effects. Messages may be lost, repeated, reordered and
// delayed without bound. Modelled on etcd raft's RawNode.
//
// Durability: `persist` hands bytes to the disk; they are safe only when the Persisted input with
// that id comes back (in order). A crash before it may lose them, or the tail of them. Nothing that
// promises durability may be sent earlier. A persist with `sync` off is never acknowledged and sits
// in a buffer that dies with the process.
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
using NodeNumber = std::int64_t;  // of a node in Start::nodes, from 0
inline constexpr NodeNumber no_node = -1;
using NodeTime = std::chrono::nanoseconds;  // monotonic, of this node, epoch arbitrary
// What the clocks of a node show at a step. Only the monotonic one measures lengths of time; the
// wall clock is what people and time servers set, so it may jump, also backwards.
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

struct Start {
  NodeName self;
  std::vector<NodeName> nodes;  // all members, self included, in one order for all
  DiskImage disk;               // what survived; empty at the first start
  Random random{0};
};
struct MessageReceived {
  Message message;
  NodeNumber from = no_node;  // whose it is, where the driver knows; else its `src` says it
};
struct TimerFired {
  TimerId timer;
};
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

// What a node does, in order. Timers are one-shot; setting one that runs moves it.
struct SetTimerEffect {
  TimerId timer;
  std::chrono::nanoseconds after;
};
struct CancelTimerEffect {
  TimerId timer;
};
// To a client, a service, or a node by its name.
struct SendEffect {
  Message message;
};
struct TraceEffect {
  std::string event;  // "raft.become_leader"
  Value fields;       // a map
};

// Most of what nodes do is to talk to each other and to trace numbers. A simulation needs no texts
// for that; `message` and `fields` make them when an effect is stored or leaves the process.
struct PeerSendEffect {
  NodeNumber from = 0;
  NodeNumber to = 0;
  std::shared_ptr<const NativeBody> body;

  // `nodes` are Start::nodes.
  Message message(const std::vector<NodeName>& nodes) const {
    return {nodes[static_cast<std::size_t>(from)], nodes[static_cast<std::size_t>(to)], Value(),
            body};
  }
};
struct TracedNumber {
  std::string_view name;  // a literal
  std::int64_t number = 0;
};
struct NumbersEffect {
  static constexpr std::size_t most = 4;
  std::string_view event;  // a literal
  std::array<TracedNumber, most> numbers;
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

class Effects {
 public:
  void send(Message message);
  void send(NodeNumber from, NodeNumber to, std::shared_ptr<const NativeBody> body);
  void set_timer(TimerId timer, std::chrono::nanoseconds after);
  void cancel_timer(TimerId timer);
  void persist(DiskWrite write);
  void trace(std::string event, Value::Map fields);
  // `event` and the names are literals; at most NumbersEffect::most numbers, in the order of their
  // names.
  void trace_numbers(std::string_view event, std::initializer_list<TracedNumber> numbers);
  const std::vector<Effect>& all() const { return effects_; }
  std::vector<Effect>& all() { return effects_; }  // so that a shell can move them out
  void clear() { effects_.clear(); }

 private:
  std::vector<Effect> effects_;
};

class Node {
 public:
  virtual ~Node() = default;
  // The first input is Start, and only the first. Never throws for what a message says: a message
  // that makes no sense is ignored or answered with an error body.
  virtual void step(const Clocks& clocks, const Input& input, Effects& effects) = 0;
  // One line of state for people: "leader term=3 commit=12".
  virtual std::string describe() const = 0;
  // A copy that goes on independently, for simulation.
  virtual std::unique_ptr<Node> clone() const = 0;
};

// How a node knows that it joins a system which is there already, in place of beginning one with
// the others: its disk has nothing but this file when it starts.

inline constexpr const char* joining_file = "joining";

// The body of an answer that says why not, for replicated state that answers without knowing the
// message: error_reply (message.hpp) is for whoever has it.

inline Value::Map error_body(ErrorCode code, std::string text) {
  return {{"type", "error"}, {"code", static_cast<std::int64_t>(code)}, {"text", std::move(text)}};
}

}  // namespace faultrig
