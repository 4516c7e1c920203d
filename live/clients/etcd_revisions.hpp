// Translates the requests of the workload `watch` into those of etcd's JSON gateway, and its
// responses back. The gateway writes bytes in base64 and 64-bit integers as strings, and leaves out
// every field that is zero.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "checkers/history/value.hpp"

namespace faultrig::live {

class EtcdRevisions {
 public:
  // `prefix` goes before every key.
  EtcdRevisions(std::string prefix, bool is_serializable)
      : prefix_(std::move(prefix)), is_serializable_(is_serializable) {}

  // The path and the body.
  std::pair<std::string, Value> request(const Value& body) const;
  // These throw StrangeAnswer and JsonError.
  Value reply(const Value& body, const Value& response) const;
  // The stream has one message on each line, and may end inside the last one.
  Value watch_reply(std::string_view stream) const;

 private:
  Value::Map arguments(std::string_view kind, const Value& input) const;
  Value branch(const Value& steps) const;
  Value::Map key_value(const Value& stored) const;
  Value::Map result(std::string_view kind, const Value& response) const;
  Value event(const Value& change) const;

  std::string prefix_;
  bool is_serializable_;
};

}  // namespace faultrig::live
