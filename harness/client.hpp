// The client side of a workload, without I/O. A codec turns an operation into a request, and a
// reply into an outcome. The transport (sockets or the simulated network) delivers the request, and
// never sends it twice.
//
// Outcomes follow Jepsen's rules. A definite error is `fail`, and any other error is `info`. A
// request that was never sent, as when the connection is refused, is `fail`. A timeout, or a
// connection lost after sending, is `info`. A read has no effect, so a codec may have a read with a
// lost reply recorded as `fail`; see `is_idempotent`.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/event.hpp"
#include "checkers/history/operation.hpp"
#include "harness/node/message.hpp"

namespace faultrig {

using WorkerId = int;
// The nemesis is a worker of its own in generators and in the interpreter.
inline constexpr WorkerId nemesis_worker = -1;

// An operation that a worker has started.
struct Invocation {
  WorkerId worker = 0;
  ProcessId process = 0;
  std::string f;  // the operation's function, such as "read"
  std::optional<Value> key;
  Value value;
  std::string node;  // the node that gets the request: worker modulo node count

  friend bool operator==(const Invocation&, const Invocation&) = default;
};

// How an operation ended.
struct Completion {
  Outcome outcome = Outcome::info;
  Value value;
  std::optional<std::string> error;

  friend bool operator==(const Completion&, const Completion&) = default;
};

// Why a request got no reply.
enum class TransportFailure {
  not_sent,   // refused, unreachable or not connected in time: the request never left
  timed_out,  // sent, no answer within the time limit
  broken,     // sent, then the connection ended
};
// Returns the prefix of the failure's error text in a history, such as "timed-out".
std::string_view word_of(TransportFailure failure);

// Translates between the operations of one workload and message bodies.
class ClientCodec {
 public:
  virtual ~ClientCodec() = default;
  // Returns the body of the request, without the `msg_id` that the transport adds.
  virtual Value request(const Invocation& invocation) const = 0;
  // Interprets a reply. A malformed body gives `info`, with an error that shows what was expected
  // and what was received.
  virtual Completion reply(const Invocation& invocation, const Value& body) const = 0;
  // Returns true if it makes no difference whether the operation took effect, as for a read.
  virtual bool is_idempotent(const Invocation& invocation) const = 0;
};

// Makes text from the system under test safe for a history and a terminal, as `shown` in
// checkers/history/shown_text.hpp does. Text much longer than `longest` bytes is cut in the middle.
std::string printable(std::string_view text, std::size_t longest = 200);

// Turns an `error` body into `fail` if its code is definite or the operation is idempotent, and
// otherwise into `info`. The completion's error contains the body's `code` and printable `text`.
Completion completion_of_error(const ClientCodec& codec, const Invocation& invocation,
                               const Value& body);
// Turns a missing reply into `fail` if the request was never sent or the operation is idempotent,
// and otherwise into `info`.
Completion completion_of_failure(const ClientCodec& codec, const Invocation& invocation,
                                 TransportFailure failure, std::string_view detail);

}  // namespace faultrig
