#include "targets/kit/registers.hpp"

#include <utility>

#include "harness/node/node.hpp"

namespace faultrig {

RegisterProblem validate_register_request(const Value& request) {
  const std::string type = request.string_or("type", "");
  const auto has = [&](const char* name) { return request.find(name) != nullptr; };
  if (type == "read" && has("key")) return {};
  if (type == "write" && has("key") && has("value")) return {};
  if (type == "cas" && has("key") && has("from") && has("to")) return {};
  const bool is_known = type == "read" || type == "write" || type == "cas";
  return {is_known ? ErrorCode::malformed_request : ErrorCode::not_supported,
          "only read (key), write (key, value) and cas (key, from, to)"};
}

Value::Map execute_register_request(RegisterMap& registers, const Value& request) {
  if (RegisterProblem problem = validate_register_request(request); !problem.text.empty()) {
    return error_body(problem.code, std::move(problem.text));
  }
  const std::string type = request.string_or("type", "");
  const Value& key = *request.find("key");
  if (type == "write") {
    registers[key] = *request.find("value");
    return {{"type", "write_ok"}};
  }
  const auto held = registers.find(key);
  if (held == registers.end()) {
    return error_body(ErrorCode::key_does_not_exist, "no key " + key.to_string());
  }
  if (type == "read") return {{"type", "read_ok"}, {"value", held->second}};
  if (held->second != *request.find("from")) {
    return error_body(ErrorCode::precondition_failed, "the value is " + held->second.to_string());
  }
  held->second = *request.find("to");
  return {{"type", "cas_ok"}};
}

}  // namespace faultrig
