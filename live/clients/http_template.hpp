// Builds HTTP requests from the templates in a manifest, and extracts values from the responses:
//
//   write = 'PUT /kv/{key} {"value": {value}}'     write_headers = { X-Durability = "quorum" }
//
// The first word is the method, the second the path, the rest the body. {NAME} is a field of the
// workload's request: URL-encoded in the path, JSON in the body, plain text in a header. {env:NAME}
// is an environment variable, and counts as a secret.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/value.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/http_exchange.hpp"

namespace faultrig::live {

// The placeholders that a template may use.
inline constexpr std::string_view template_fields[] = {
    "key", "value", "from", "to", "element", "delta", "amount", "owner", "token", "run", "etag"};

// Returns whether `name` is a valid method or header name (RFC 9110, 5.6.2).
bool is_http_token(std::string_view name);
// Returns whether users may set this header. Those that frame the message are reserved.
bool may_set_header(std::string_view name);

// Converts `text` to the syntax of substitute(), where {{ and }} stand for single braces. A text
// that is valid in that syntax keeps its meaning. In any other, each brace that does not enclose a
// name stands for itself, so that JSON can be written as it is. Cost: linear.
std::string with_braces_escaped(std::string_view text);

class HttpTemplate {
 public:
  // Reads the template of one operation, with the common headers and the login. Throws UsageError.
  HttpTemplate(const ClientSettings& settings, const std::string& operation);

  bool uses(const std::string& placeholder) const { return used_.contains(placeholder); }
  // Fills in the placeholders from the body of a workload's request.
  HttpRequest request(const Value& body, const std::string& etag = "") const;

 private:
  // Returns `text` in the syntax of substitute(), and records the placeholders and environment
  // variables that it uses.
  std::string read_part(const ClientSettings& settings, const std::string& key,
                        std::string_view text);
  // Adds the headers in the client option `key` to the template, and registers literal credentials
  // among them as secrets. Throws UsageError for an invalid header.
  void read_headers(const ClientSettings& settings, const std::string& key);
  // Sets the Authorization header from `authorization`, the token, or the user and password.
  void read_login(const ClientSettings& settings);

  HttpRequest parts_;  // with placeholders
  std::string run_;
  std::set<std::string> used_;
  std::map<std::string, std::string> environment_;
};

// Returns the part of a value at a path such as "data.items.0.id", or nothing if a field or index
// is missing. A `*` stands for every element of a list or map, and makes the result one flat list.
std::optional<Value> value_at_json_path(const Value& value, std::string_view path);
// Whether the path meets null, an empty list or an empty map before its end, as "items.0.id" does
// in {"items": []}.
bool path_meets_empty_value(const Value& value, std::string_view path);

// Returns whether the response to a request of this type carries a value.
bool returns_value(const std::string& type);
// Wraps `value` in the success response that the workload expects for a request of this type. The
// balances of `bank` may be a list, in the order of the accounts.
Value workload_response(const std::string& workload, const std::string& type, const Value& value);

// The service that a template names before a colon, as in "db: SELECT 1"; empty if it names none.
std::string service_of_template(const std::string& text);

}  // namespace faultrig::live
