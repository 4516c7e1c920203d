// Requests that are written in a protocol itself, by a Lua workload, a template or an invariant:
//
//   {type, method, path, query, headers, json or body}   ->  {status, json or body}
//   {type, sql, params}                                  ->  {rows, changed}
//   {type, redis = ["INCR", "visits"]}                   ->  {value}
//
// Errors mean what they mean to the protocol's other clients. SQL results keep their types, and
// integers in Redis replies become numbers.
#pragma once

#include <string>
#include <vector>

#include "live/clients/client_settings.hpp"
#include "live/clients/http_exchange.hpp"
#include "live/clients/sql.hpp"

namespace faultrig::live {

// With this field, an SQL request is malformed unless its statement has a result set.
inline constexpr const char* must_be_query = "must_be_query";
// A field of an SQL request. With "all", the rows come from all statements that return data, which
// a call such as pg_notify() does not. With "last", they come from the last of those.
inline constexpr const char* wanted_results = "wanted results";

// Turns strings that are integers into numbers, also within lists.
Value with_numbers(const Value& value);

// Builds the HTTP request that `body` describes. `common` has the headers of all requests. Throws
// std::invalid_argument.
HttpRequest raw_http_request(const Value& body, HttpRequest common);
// Converts `answer` into the workload's response to the request `body`: its status, and its content
// as `json` if it parses, else as `body`.
Value raw_http_response(const Value& body, const HttpResponse& answer);

// Returns the arguments in the body's list `redis`, or none if it has no such list.
std::vector<std::string> raw_redis_command(const Value& body);
// Wraps `reply` as the `value` of the workload's response to the request `body`.
Value raw_redis_response(const Value& body, const Value& reply);

// Returns a factory of clients that execute the SQL statement given in each request. Each request
// is a transaction of its own. An error of the statement is ErrorCode::abort, unless it is a
// conflict, and a rejected login is ErrorCode::temporarily_unavailable.
ClientMaker raw_sql_client(const ClientSettings& settings, SqlSessionMaker maker);

}  // namespace faultrig::live
