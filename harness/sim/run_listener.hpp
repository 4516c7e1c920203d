// Callbacks for the events of a running simulation, for code that summarizes a run's behavior.
//
// A listener must not influence the run. It must be fast, because it is called for every message
// and trace event, about ten thousand times in a run. Times never decrease.
#pragma once

#include <cstddef>

#include "checkers/history/event.hpp"
#include "checkers/history/value.hpp"
#include "harness/node/node.hpp"

namespace faultrig::sim {

class RunListener {
 public:
  virtual ~RunListener() = default;
  // A node receives a message. `from` is an endpoint index: nodes first, then client hosts. `body`
  // is nil if the message has a NativeBody.
  virtual void on_message(Time now, std::size_t from, std::size_t node, const Value& body) = 0;
  // A node answers a client.
  virtual void on_answer(Time now, std::size_t node, const Value& body) = 0;
  // A node traces an event.
  virtual void on_trace(Time now, std::size_t node, const TraceEffect& said) = 0;
  virtual void on_trace(Time now, std::size_t node, const NumbersEffect& said) = 0;
  // A node's process starts (`begins` is true), or ends for any reason.
  virtual void on_life(Time now, std::size_t node, bool begins) = 0;
};

}  // namespace faultrig::sim
