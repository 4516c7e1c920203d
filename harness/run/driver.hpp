// A driver executes the commands of an Interpreter, either with real sockets and a real clock
// (live/) or in virtual time (harness/sim). It sends client operations to the nodes, passes nemesis
// operations to the fault injector, and reports their completions.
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
  // Returns the time since the driver was created. This is the run's clock.
  virtual Time now() = 0;
  // Warms up clients that start slowly, before the first operation. Each gets a `hello` request,
  // whose result is awaited and ignored. Client i uses `nodes[i % nodes.size()]`.
  virtual void greet(int clients, const std::vector<std::string>& nodes) {
    static_cast<void>(clients), static_cast<void>(nodes);
  }
  // Returns whether the driver tells the interpreter which leader an error response names.
  virtual bool reports_leader_hints() const { return false; }
  // Runs the interpreter until it is done, and returns an empty Stop. Calls `should_stop` after
  // every event and at least every 100 ms. If that returns a reason, abandons the operations in
  // flight and returns the reason.
  virtual Stop drive(Interpreter& interpreter, const ClientCodec& codec, FaultInjector& injector,
                     const std::function<Stop()>& should_stop) = 0;
};

}  // namespace faultrig
