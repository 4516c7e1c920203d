// The port that drives an interpreter: real sockets and a real clock (live), or virtual
// time (harness/sim). It carries client operations, performs nemesis operations through the fault
// injector, and gives completions back.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/client.hpp"
#include "harness/faults/fault_injector.hpp"
#include "harness/run/interpreter.hpp"
#include "harness/run/run_record.hpp"

namespace faultrig {

class Driver {
 public:
  virtual ~Driver() = default;
  // Time since the driver was made.
  virtual Time now() = 0;
  // Before the first operation: has clients that start slowly answer a request of type `hello`,
  // which nobody serves. Client i asks node i modulo their number.
  virtual void greet(int clients, const std::vector<std::string>& nodes) {
    static_cast<void>(clients), static_cast<void>(nodes);
  }
  // Whether it tells the interpreter which leader an error reply names.
  virtual bool reports_leader_hints() const { return false; }
  // Runs the interpreter until it is done. Returns early when `should_stop` (asked at least every
  // 100 ms and after every event) says why: operations in flight are then abandoned. Returns that
  // reason, or none if the interpreter finished.
  virtual Stop drive(Interpreter& interpreter, const ClientCodec& codec, FaultInjector& injector,
                     const std::function<Stop()>& should_stop) = 0;
};

}  // namespace faultrig
