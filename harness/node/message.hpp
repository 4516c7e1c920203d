// A message between nodes, or between a client and a node: the envelope of the Maelstrom protocol.
//
// On the wire one JSON object a line: {"src":"c1","dest":"n1","body":{"type":"read","msg_id":1,
// "key":7}}. `body.type` is required; a reply carries `in_reply_to`; an error is
// {"type":"error","in_reply_to":...,"code":...,"text":...}. Further top-level fields are ignored.
// Source: Maelstrom, doc/protocol.md.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/value.hpp"

namespace faultrig {

// A message body as a target's own C++ type, immutable and shared. A simulation passes it between
// nodes directly, which saves building and parsing JSON. It is converted with `to_value` whenever
// it leaves the process.
class NativeBody {
 public:
  virtual ~NativeBody() = default;
  virtual Value to_value() const = 0;
  // Returns a hash for the digest of a simulated run. Equal bodies hash equally on every host.
  virtual std::uint64_t digest() const = 0;
};

struct Message {
  std::string src;
  std::string dest;
  Value body;  // nil if `native` holds the body
  std::shared_ptr<const NativeBody> native = nullptr;

  // Returns the body as JSON, converted from `native` if that is set.
  Value wire_body() const { return native != nullptr ? native->to_value() : body; }
  std::string type() const { return wire_body().string_or("type", ""); }
  friend bool operator==(const Message&, const Message&) = default;
};

// Error codes of the Maelstrom protocol. A definite one says the operation never took effect.
enum class ErrorCode {
  timeout = 0,
  node_not_found = 1,
  not_supported = 10,
  temporarily_unavailable = 11,
  malformed_request = 12,
  crash = 13,
  abort = 14,
  key_does_not_exist = 20,
  key_already_exists = 21,
  precondition_failed = 22,
  txn_conflict = 30,
};

// Returns whether the code means that the operation certainly did not take effect. Unlisted codes,
// including 1000 and above, are indefinite.
bool is_definite(std::int64_t code);
std::string_view error_name(std::int64_t code);

// Serializes the message as one line of JSON, without the newline.
std::string to_line(const Message& message);
// Parses one line of JSON as a message. Throws JsonError for invalid JSON, or if src, dest or body
// is missing or has the wrong type.
Message message_from_line(std::string_view line);

// Returns a reply with this body. It sets `in_reply_to` if the request has a `msg_id`.
Message reply_to(const Message& request, Value::Map body);
Message error_reply(const Message& request, ErrorCode code, std::string_view text);

}  // namespace faultrig
