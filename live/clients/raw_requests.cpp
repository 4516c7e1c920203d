#include "live/clients/raw_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <stdexcept>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/numbers/number.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/whole.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/http_template.hpp"
#include "live/clients/sql_parameters.hpp"
#include "live/clients/sql_statements.hpp"
#include "live/http/message.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {
namespace {

// Lua cannot tell an empty map from an empty list.
Value::Map map_field(const Value& body, const char* name) {
  const Value& given = body.field_or_nil(name);
  if (given.is_map()) return given.as_map();
  if (given.is_nil() || given == Value::list({})) return {};
  throw std::invalid_argument(fmt::format("`{}` must be a table of names and values", name));
}

// The segments of a list are encoded whole. In a string, only what no URL may contain is.
std::string raw_path(const Value& path) {
  std::string target;
  if (path.is_list()) {
    for (const Value& segment : path.as_list()) target += "/" + url_encoded(word_of(segment));
    return target.empty() ? "/" : target;
  }
  if (!path.is_string() || !path.as_string().starts_with('/')) {
    throw std::invalid_argument("`path` must begin with a slash, or be a list of segments");
  }
  for (const char c : path.as_string()) {
    const bool is_allowed =
        c > ' ' && c < 127 && std::string_view("\"#<>\\^`{|}").find(c) == std::string_view::npos;
    target += is_allowed ? std::string(1, c) : url_encoded({&c, 1});
  }
  return target;
}

Value sql_value(const std::string& text, SqlType type) {
  switch (type) {
    case SqlType::null:
      return {};
    case SqlType::boolean:
      return {text == "t"};
    case SqlType::number:  // NaN and Infinity stay text
      return number_from(text).value_or(Value(text));
    case SqlType::json:
      try {
        return parse_json(text);
      } catch (const JsonError&) {
        break;  // it is nested too deeply
      }
    case SqlType::text:
      break;
  }
  return {text};
}

Value type_of_answer(const Value& body) { return body.string_or("type", "") + "_ok"; }

class RawSqlConversation final : public ProtocolSession {
 public:
  RawSqlConversation(const ClientContext& place, ClientSettings settings,
                     std::unique_ptr<SqlSession> session)
      : place_(place), settings_(std::move(settings)), session_(std::move(session)) {}

  boost::asio::awaitable<Value> invoke(const std::string& node, const Value& body) override {
    const Value& parameters = body.field_or_nil("params");
    if (!body.field_or_nil("sql").is_string() || !(parameters.is_nil() || parameters.is_list())) {
      co_return error_response_body(
          ErrorCode::malformed_request,
          "an SQL request needs the string `sql`, and may have the list `params`");
    }
    const bool is_mysql = settings_.options.text("protocol", "") == "mysql";
    const SqlDialect dialect = is_mysql ? SqlDialect::mysql : SqlDialect::postgres;
    std::string bound;
    Value answer;
    const Transcriber& transcriber = settings_.run->transcriber;
    const Transcriber::Requests sent = transcriber.requests_of(place_.worker);
    try {
      const NodeAddress address = client_address(place_, settings_, node);
      set_unsent_reason("not logged in");
      co_await session_->connect(address);
      bound = bind_parameters(body.string_or("sql", ""),
                              parameters.is_list() ? parameters.as_list() : Value::List(), dialect,
                              [this](std::string_view text) { return session_->quoted(text); });
      mark_sent();
      sent->push_back({.sent = transcriber.now(), .request = transcribed(bound)});
      const SqlRows result = co_await session_->run_and_commit(bound);
      answer = answer_with(body, result);
      // An open transaction would show every later check of an invariant the same snapshot.
      if (body.field_or_nil(must_be_query) == Value(true) &&
          SqlStatements(bound, dialect).count() > 1)
        hang_up();
    } catch (const std::invalid_argument& error) {
      answer = error_response_body(ErrorCode::malformed_request, error.what());
    } catch (const SqlRefusal& error) {
      const SqlStatements statements(bound, dialect);
      // A procedure that has no transaction around it may have committed before a conflict or a
      // timeout. Its own errors are meant as refusals.
      const bool may_be_half_done = statements.count() == 1 && statements.ends_with_call() &&
                                    (error.is_conflict || error.state.starts_with('5'));
      // MariaDB commits each part of a compound statement.
      const bool may_have_committed =
          is_mysql ? statements.count() > 1 : statements.may_commit_early();
      if (may_have_committed || may_be_half_done) throw ConnectionLost(error.what());
      // The error may leave a transaction open, which a MySQL procedure would commit next time.
      if (statements.count() > 1 || (is_mysql && statements.ends_with_call())) hang_up();
      answer = error_response_body(!may_have_been_sent() ? ErrorCode::temporarily_unavailable
                                   : error.is_conflict   ? ErrorCode::txn_conflict
                                                         : ErrorCode::abort,
                                   error.what());
      if (body.find(must_be_query) != nullptr) {
        Value::Map fields = answer.as_map();
        fields.emplace_back("sqlstate", error.state);
        answer = Value(std::move(fields));
      }
    }
    if (!sent->empty()) {
      sent->back().answered = transcriber.now();
      sent->back().response = transcribed(summary_of(answer));
    }
    co_return answer;
  }
  void hang_up() override { session_->close(); }

 private:
  std::string transcribed(const std::string& text) const {
    constexpr std::size_t max_length = 400;
    return printable(settings_.run->secrets.masked(text), max_length);
  }

  // Returns the error, the only row, or a count of rows.
  static std::string summary_of(const Value& answer) {
    const Value* const rows = answer.find("rows");
    if (rows == nullptr) return answer.string_or("text", "");
    if (rows->as_list().size() == 1) {
      const Value& row = rows->as_list().front();
      return (row.as_list().size() == 1 ? row.as_list().front() : row).to_string();
    }
    const std::int64_t count =
        rows->as_list().empty() ? answer.integer_or("changed", 0) : std::ssize(rows->as_list());
    return fmt::format("({} row{})", count, count == 1 ? "" : "s");
  }

  static Value answer_with(const Value& body, const SqlRows& result) {
    if (!result.is_query && body.field_or_nil(must_be_query) == Value(true)) {
      return error_response_body(
          ErrorCode::malformed_request,
          "it is not a query; write a SELECT that returns the offending rows");
    }
    Value::List rows;
    rows.reserve(result.rows.size());
    auto type = result.types.begin();
    for (const auto& row : result.rows) {
      Value::List fields;
      for (const std::string& field : row) {
        fields.push_back(sql_value(field, type == result.types.end() ? SqlType::text : *type++));
      }
      rows.emplace_back(std::move(fields));
    }
    if (const Value* const wanted = body.find(wanted_results);
        wanted != nullptr && (!result.results.empty() || result.counts_writes)) {
      Value::List picked;
      for (const SqlRows::Range& range : result.results) {
        if (*wanted == Value("last")) picked.clear();
        for (std::size_t row = range.begin; row < range.end; ++row)
          picked.push_back(std::move(rows[row]));
      }
      rows = std::move(picked);
    }
    return Value::map({{"type", type_of_answer(body)},
                       {"rows", Value(std::move(rows))},
                       {"changed", result.changed}});
  }

  ClientContext place_;
  ClientSettings settings_;
  std::unique_ptr<SqlSession> session_;
};

}  // namespace

Value with_numbers(const Value& value) {
  if (value.is_list()) {
    Value::List items;
    std::ranges::transform(value.as_list(), std::back_inserter(items), with_numbers);
    return {std::move(items)};
  }
  const auto number = value.is_string() ? whole<std::int64_t>(value.as_string()) : std::nullopt;
  return number && std::to_string(*number) == value.as_string() ? Value(*number) : value;
}

HttpRequest raw_http_request(const Value& body, HttpRequest common) {
  HttpRequest request = std::move(common);
  const Value* const json = body.find("json");
  const Value& text_body = body.field_or_nil("body");
  if (json == nullptr && (text_body.is_map() || text_body.is_list()))
    throw std::invalid_argument("`body` must be a string; send a table as `json`");
  if (json == nullptr && text_body.is_nil() && body.is_map()) {
    // A script may keep notes of its own in a request, so only a near miss is refused.
    for (const auto& [name, value] : body.as_map()) {
      if (value.is_map() && !nearest_word(name, {"json"}).empty())
        throw std::invalid_argument(
            fmt::format("`{}` is not sent; did you mean `json`?", printable(name)));
    }
  }
  request.body = json != nullptr ? json->to_string() : body.string_or("body", "");
  request.method = body.string_or("method", request.body.empty() ? "GET" : "POST");
  if (!is_http_token(request.method)) throw std::invalid_argument("`method` is not valid");
  request.target = raw_path(body.field_or_nil("path"));
  for (const auto& [name, value] : map_field(body, "query")) {
    const char separator = request.target.find('?') == std::string::npos ? '?' : '&';
    request.target +=
        fmt::format("{}{}={}", separator, url_encoded(name), url_encoded(word_of(value)));
  }
  for (const auto& [name, value] : map_field(body, "headers")) {
    const std::string text = word_of(value);
    if (!may_set_header(name) || text.find_first_of("\r\n") != std::string::npos) {
      throw std::invalid_argument(fmt::format("the header `{}` is not valid", printable(name)));
    }
    request.set_header(name, text);
  }
  return request;
}

Value raw_http_response(const Value& body, const HttpResponse& answer) {
  Value::Map fields = {{"type", type_of_answer(body)}, {"status", answer.status}};
  try {
    fields.emplace_back("json", parse_json(answer.body));
  } catch (const JsonError&) {
    fields.emplace_back("body", answer.body);
  }
  return {std::move(fields)};
}

std::vector<std::string> raw_redis_command(const Value& body) {
  std::vector<std::string> words;
  const Value& command = body.field_or_nil("redis");
  if (command.is_list())
    std::ranges::transform(command.as_list(), std::back_inserter(words), word_of);
  return words;
}

Value raw_redis_response(const Value& body, const Value& reply) {
  return Value::map({{"type", type_of_answer(body)}, {"value", with_numbers(reply)}});
}

ClientMaker raw_sql_client(const ClientSettings& settings, SqlSessionMaker maker) {
  if (settings.options.boolean("primary", false)) {
    throw settings.options.error(
        "primary", "`client.primary` does not apply to templates, invariants or a Lua workload");
  }
  return session_client(
      [settings, maker = std::move(maker)](const ClientContext& place) {
        return std::make_shared<RawSqlConversation>(place, settings, maker(place));
      },
      settings.run);
}

}  // namespace faultrig::live
