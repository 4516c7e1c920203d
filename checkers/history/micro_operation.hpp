// What a transaction is made of: reads and writes of single registers, written as a list of
// ["r", key, value] and ["w", key, value] (also "read" and "write"), as Jepsen, Elle and Maelstrom
// do. The request leaves the values of its reads open (nil, or nothing), the answer repeats the
// request and fills them in.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/operation.hpp"
#include "checkers/history/value.hpp"

namespace faultrig {

// Points into the value it was read from.
struct MicroOperation {
  bool is_write = false;
  const Value* key = nullptr;
  const Value* value = nullptr;
};

// Nothing for what is no such thing.
std::optional<MicroOperation> micro_operation_from(const Value& text);

// The name of a register: text, since maps of registers have text for keys. 7, "7" and :7 are one.
std::string register_name(const Value& key);

// What a transaction was asked to do. Some clients tell only in the end what they have done: then
// an answer is the request as well.
const Value& request_of(const Operation& transaction);

// What is wrong with an answer that is none to this request; empty when it is one. It must have as
// many reads and writes, of the same kinds and registers, in the same order. A write repeats its
// value or tells it, where the request or the answer leaves it open (nil). Requires that the
// request is a list. A nil is an answer to writes only.
std::string why_no_answer(const Value& request, const Value& answer);

// A step of Jepsen's Kafka workload: ["send", key, message] or ["poll", ...], as `name` says.
bool is_kafka_step(const Value& step, std::string_view name);
// A list of such steps.
bool is_kafka_transaction(const Value& value);

}  // namespace faultrig
