// The micro-operations of a transaction: ["r", key, value] and ["w", key, value] (also "read" and
// "write"), as in Jepsen, Elle and Maelstrom. In the request, the values of reads are nil or
// missing. The response repeats the request and fills them in.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/operation.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

// A read or write of one register. It points into the Value that it was parsed from.
struct MicroOperation {
  bool is_write = false;
  const Value* key = nullptr;
  const Value* value = nullptr;
};

// Parses a micro-operation. Returns nullopt if the value is not one.
std::optional<MicroOperation> micro_operation_from(const Value& text);

// Returns a key as a string, as maps of registers store it. 7, "7" and :7 are the same register.
std::string register_name(const Value& key);

// Returns the micro-operations that a transaction requested: its input, or its output if the client
// recorded them only on completion.
const Value& request_of(const Operation& transaction);

// Returns why the response does not match the request, which must be a list; empty if it matches.
// It must have the same reads and writes, of the same registers, in the same order. Written values
// must be equal unless one is nil. A nil response matches only a request without reads.
std::string why_no_answer(const Value& request, const Value& answer);

// Returns whether `step` is the micro-operation `name` of Jepsen's Kafka workload: ["send", key,
// message] or ["poll", ...].
bool is_kafka_step(const Value& step, std::string_view name);
// Returns whether the value is a list of Kafka sends and polls.
bool is_kafka_transaction(const Value& value);

}  // namespace faultrig
