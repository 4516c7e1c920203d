#include "live/clients/etcd.hpp"

#include <fmt/format.h>

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "checkers/history/json.hpp"
#include "checkers/history/value.hpp"
#include "checkers/history/whole.hpp"
#include "harness/archives.hpp"
#include "live/clients/client_keys.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/http_exchange.hpp"
#include "live/clients/outcomes.hpp"

namespace faultrig::live {

// Translates the requests of the workload `watch` into those of etcd's JSON gateway, and its
// responses back. The gateway writes bytes in base64 and 64-bit integers as strings, and leaves out
// every field that is zero.
class EtcdRevisions {
 public:
  // `prefix` goes before every key.
  EtcdRevisions(std::string prefix, bool is_serializable)
      : prefix_(std::move(prefix)), is_serializable_(is_serializable) {}

  // The path and the body.
  std::pair<std::string, Value> request(const Value& body) const;
  // These throw ProtocolError and JsonError.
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

// Returns the `txn` request that reads the keys of the steps. Keys in etcd begin with `prefix`.
//
// etcd can neither append nor write a key twice in one request. So a transaction that writes first
// reads all of its keys, and then writes the results if none of these keys has changed.
Value etcd_snapshot_request(const std::string& prefix, const Value& steps, bool is_serializable);

struct EtcdCommit {
  Value steps;    // with their reads filled in
  Value request;  // nil if there is nothing to write
};
// `snapshot` is the response to that request. Throws ProtocolError and JsonError.
EtcdCommit etcd_commit(const std::string& prefix, const Value& steps, const Value& snapshot);

// The `txn` requests for the `lock` workload. `lease` is its ID, or nil.
Value etcd_acquire_request(const std::string& key, const Value& owner, const Value& lease);
Value etcd_release_request(const std::string& key, const Value& owner);

namespace {

std::int64_t gateway_integer(const Value& map, std::string_view name) {
  const auto number = whole<std::int64_t>(map.string_or(name, "0"));
  if (!number) throw ProtocolError("expected an integer as " + std::string(name));
  return *number;
}

std::string gateway_bytes(const Value& map, std::string_view name) {
  auto bytes = from_base64(map.string_or(name, ""));
  if (!bytes) throw ProtocolError("expected base64 as " + std::string(name));
  return std::move(*bytes);
}

std::set<Value> keys_of_steps(const Value& steps) {
  std::set<Value> keys;
  for (const Value& step : steps.as_list()) keys.insert(step.as_list().at(1));
  return keys;
}

Value etcd_comparison(const std::string& key, const char* target, const char* name, Value value) {
  return Value::map(
      {{"key", to_base64(key)}, {"target", target}, {"result", "EQUAL"}, {name, std::move(value)}});
}

Value etcd_put(const std::string& key, const Value& value, const Value& lease = {}) {
  Value::Map put = {{"key", to_base64(key)}, {"value", to_base64(value.to_string())}};
  if (!lease.is_nil()) put.emplace_back("lease", lease);
  return Value::map({{"requestPut", std::move(put)}});
}

Value etcd_guarded(Value::List comparisons, Value::List requests) {
  return Value::map({{"compare", std::move(comparisons)}, {"success", std::move(requests)}});
}

namespace asio = boost::asio;

// The first key that does not begin so.
std::string end_of_range(std::string_view prefix) {
  std::string end(prefix);
  ++end.back();
  return to_base64(end);
}

Value put(const std::string& key, const Value& value) {
  return Value::map({{"key", key}, {"value", to_base64(value.to_string())}});
}

// The values of the keys that a range found.
std::vector<Value> values_in(const Value& range) {
  std::vector<Value> values;
  const Value& found = range.field_or_nil("kvs");
  if (!found.is_list()) return values;
  for (const Value& entry : found.as_list()) {
    const std::optional<std::string> stored = from_base64(entry.string_or("value", ""));
    if (!stored) throw ProtocolError("expected base64 in the response");
    values.push_back(parse_json(*stored));
  }
  return values;
}

Value first_in(const Value& range) {
  const std::vector<Value> values = values_in(range);
  return values.empty() ? Value() : values.front();
}

// By node, shared by the clients of a run: a login costs the server a bcrypt hash and a round of
// Raft, which a node that is cut off could not complete. An empty token: authentication is off.
using EtcdTokens = std::map<std::string, std::string>;

bool is_about_token(const HttpResponse& answer) {
  const auto says = [&](const char* text) { return answer.body.find(text) != std::string::npos; };
  return answer.status != 200 && (says("invalid auth token") || says("user name is empty") ||
                                  says("revision of auth store is old"));
}

std::int64_t lease_seconds(const ClientSettings& settings) {
  return declared::client().at("lease_seconds").integer(settings.options);
}

class EtcdConversation final : public ProtocolSession {
 public:
  EtcdConversation(const ClientContext& place, ClientSettings settings,
                   std::shared_ptr<EtcdTokens> tokens)
      : place_(place),
        settings_(std::move(settings)),
        is_serializable_(settings_.options.boolean("serializable", false)),
        outcomes_(etcd_outcomes(), settings_.options),
        revisions_(settings_.prefix + "/kv/", is_serializable_),
        tokens_(std::move(tokens)),
        wire_(place, settings_, ClientConnection::MissingTls::is_noted) {}

  asio::awaitable<Value> invoke(const std::string& node, const Value& body) override {
    const std::string type = body.string_or("type", "");
    if (type == "txn" && settings_.workload != "long_fork") co_return co_await transact(node, body);
    if (type == "acquire" || type == "release") co_return co_await lock_or_unlock(node, body);
    const std::string elements = settings_.prefix + "/set/";
    std::string path = "/v3/kv/range";
    Value request;
    if (type == "read" && body.find("key") == nullptr) {
      request = range(to_base64(elements), end_of_range(elements));
    } else if (type == "read") {
      request = range(register_key(*body.find("key")), "");
    } else if (type == "write") {
      path = "/v3/kv/put";
      request = put(register_key(body.field_or_nil("key")), body.field_or_nil("value"));
    } else if (type == "add" && body.find("element") != nullptr) {
      const Value& element = *body.find("element");
      path = "/v3/kv/put";
      request = put(to_base64(elements + element.to_string()), element);
    } else if (type == "generate") {
      path = "/v3/kv/put";
      request = put(to_base64(settings_.prefix + "/id"), 1);
    } else if (type.starts_with("kv_")) {
      std::tie(path, request) = revisions_.request(body);
    } else if (type == "cas" || type == "txn") {
      path = "/v3/kv/txn";
      request = type == "cas" ? compare_and_set(body) : transaction(body);
    } else {
      if (type == "hello") co_await connect(node);
      co_return unsupported_response(body);
    }
    co_await connect(node);
    const HttpRequest message = post(path, request);
    mark_sent();
    if (type == "kv_watch") {
      const std::chrono::milliseconds duration(body.integer_or("duration_ms", 0));
      const HttpResponse stream = co_await exchange_streamed(wire_, message, duration);
      note_rejected_token(node, stream);
      co_return stream.status == 200 ? revisions_.watch_reply(stream.body)
                                     : answer_of(type, body, stream);
    }
    const HttpResponse answer = co_await exchange(wire_, message);
    note_rejected_token(node, answer);
    co_return answer_of(type, body, answer);
  }
  void hang_up() override { wire_.close(); }

  std::chrono::milliseconds extra_time() const override {
    return std::chrono::seconds(!settings_.user.empty() && tokens_->empty() ? 10 : 0);
  }

 private:
  HttpRequest post(const std::string& path, const Value& body) const {
    HttpRequest request;
    request.target = path;
    request.body = body.to_string();
    if (!token_.empty()) request.set_header("Authorization", token_);
    return request;
  }

  // Sends one request. The result is its response, or an `error` body.
  asio::awaitable<Value> call(std::string node, std::string path, Value request,
                              bool takes_effect) {
    co_await connect(node);
    const HttpRequest message = post(path, request);
    if (takes_effect) mark_sent();
    const HttpResponse answer = co_await exchange(wire_, message);
    note_rejected_token(node, answer);
    if (answer.status == 200) co_return json_of(answer);
    const Value error = answer_of("", request, answer);
    co_return takes_effect ? error
                           : error_response_body(ErrorCode::abort, error.string_or("text", ""));
  }
  static bool is_error(const Value& told) { return told.string_or("type", "") == "error"; }

  asio::awaitable<Value> transact(std::string node, const Value& body) {
    const std::string prefix = settings_.prefix + "/key/";
    const Value& steps = body.field_or_nil("txn");
    Value request = etcd_snapshot_request(prefix, steps, is_serializable_);
    set_unsent_reason("no response to the reads");
    Value told = co_await call(node, "/v3/kv/txn", request, false);
    if (is_error(told)) co_return told;
    const EtcdCommit commit = etcd_commit(prefix, steps, told);
    if (!commit.request.is_nil()) {
      told = co_await call(node, "/v3/kv/txn", commit.request, true);
      if (is_error(told)) co_return told;
      if (told.field_or_nil("succeeded") != Value(true)) {
        co_return error_response_body(ErrorCode::txn_conflict,
                                      "a key has changed since it was read");
      }
    }
    co_return Value::map({{"type", "txn_ok"}, {"txn", commit.steps}});
  }

  // Nobody renews a lease, as if its holder were paused. The token is the revision.
  asio::awaitable<Value> lock_or_unlock(std::string node, const Value& body) {
    const std::string type = body.string_or("type", "");
    const std::string key = settings_.prefix + "/lock/" + body.field_or_nil("key").to_string();
    const Value& owner = body.field_or_nil("owner");
    Value lease;
    if (const std::int64_t seconds = lease_seconds(settings_); type == "acquire" && seconds > 0) {
      const Value grant = Value::map({{"TTL", seconds}});
      set_unsent_reason("no lease");
      Value granted = co_await call(node, "/v3/lease/grant", grant, false);
      if (is_error(granted)) co_return granted;
      lease = granted.field_or_nil("ID");
    }
    const Value request = type == "acquire" ? etcd_acquire_request(key, owner, lease)
                                            : etcd_release_request(key, owner);
    Value told = co_await call(node, "/v3/kv/txn", request, true);
    if (is_error(told)) co_return told;
    if (told.field_or_nil("succeeded") != Value(true)) {
      co_return error_response_body(
          ErrorCode::precondition_failed,
          type == "acquire" ? "the lock is held" : "this owner does not hold the lock");
    }
    const auto revision =
        whole<std::int64_t>(told.field_or_nil("header").string_or("revision", ""));
    if (!revision) throw ProtocolError("expected a revision in the response");
    co_return Value::map({{"type", type + "_ok"}, {"token", *revision}});
  }

  // A node may have lost its tokens in a restart. So a new connection tries the token with a local
  // read, and the request is not spent on finding that out.
  asio::awaitable<void> connect(std::string node) {
    const NodeAddress address = client_address(place_, settings_, node);
    const bool is_new = co_await wire_.connect(address);
    token_ = settings_.token;
    if (settings_.user.empty()) co_return;
    set_unsent_reason("not logged in");
    if (const auto known = tokens_->find(node); known != tokens_->end()) {
      token_ = known->second;
      if (!is_new) co_return;
      const Value key = to_base64(settings_.prefix + "/login");
      const HttpRequest trial =
          post("/v3/kv/range", Value::map({{"key", key}, {"serializable", true}}));
      const HttpResponse answer = co_await exchange(wire_, trial);
      co_await wire_.connect(address);
      if (!is_about_token(answer)) co_return;
    }
    co_await log_in(node);
    co_await wire_.connect(address);
  }

  asio::awaitable<void> log_in(std::string node) {
    token_.clear();
    const HttpRequest request =
        post("/v3/auth/authenticate",
             Value::map({{"name", settings_.user}, {"password", settings_.password}}));
    const HttpResponse answer = co_await exchange(wire_, request);
    note_rejected_certificate(node, answer);
    const Value told = json_of(answer);
    const std::string message = told.string_or("message", told.string_or("error", ""));
    if (answer.status != 200 && !message.ends_with("authentication is not enabled")) {
      if (message.find("authentication failed") != std::string::npos) {
        settings_.run->note_failed_login(node, message);
      }
      throw ConnectionLost("cannot log in: " + printable(message));
    }
    token_ = (*tokens_)[node] = told.string_or("token", "");
    settings_.run->secrets.add(token_);
  }

  void note_rejected_certificate(const std::string& node, const HttpResponse& answer) const {
    if (answer.status == 200 || !answer.body.starts_with("CommonName of client")) return;
    settings_.run->note_rejection(
        "cannot log in to", node, answer.body,
        "with authentication enabled, etcd's gateway needs a `client.cert_file` without a common "
        "name, and `client.user` and `client.password`");
  }

  // etcd checks the token before it proposes a request, so this one has failed. It is not sent
  // again; the next one logs in first.
  void note_rejected_token(const std::string& node, const HttpResponse& answer) {
    note_rejected_certificate(node, answer);
    if (answer.status != 200 && answer.body.find("permission denied") != std::string::npos) {
      settings_.run->note_rejection(
          "cannot use the keys on", node, "permission denied",
          fmt::format(
              "check `client.user`, and that its role may read and write keys that begin with {}",
              settings_.prefix));
    }
    if (!is_about_token(answer)) return;
    if (settings_.user.empty()) {
      settings_.run->note_failed_login(node, json_of(answer).string_or("message", answer.body),
                                       "`client.user` and `client.password`, or `client.token`");
    } else if (const auto known = tokens_->find(node);
               known != tokens_->end() && known->second == token_) {
      tokens_->erase(known);
    }
  }

  std::string register_key(const Value& key) const {
    return to_base64(settings_.prefix + "/key/" + key.to_string());
  }

  Value range(const std::string& key, const std::string& end) const {
    Value::Map request = {{"key", key}, {"serializable", is_serializable_}};
    if (!end.empty()) request.emplace_back("range_end", end);
    return Value(std::move(request));
  }

  Value compare_and_set(const Value& body) const {
    const std::string key = register_key(body.field_or_nil("key"));
    return Value::map(
        {{"compare",
          Value::list({Value::map({{"key", key},
                                   {"target", "VALUE"},
                                   {"result", "EQUAL"},
                                   {"value", to_base64(body.field_or_nil("from").to_string())}})})},
         {"success",
          Value::list({Value::map({{"requestPut", put(key, body.field_or_nil("to"))}})})}});
  }

  Value transaction(const Value& body) const {
    Value::List steps;
    for (const Value& step : body.field_or_nil("txn").as_list()) {
      const Value::List& parts = step.as_list();
      const std::string key = register_key(parts.at(1));
      const bool reads = parts.at(0) == Value("r");
      steps.push_back(reads ? Value::map({{"requestRange", range(key, "")}})
                            : Value::map({{"requestPut", put(key, parts.at(2))}}));
    }
    return Value::map({{"success", Value(std::move(steps))}});
  }

  Value answer_of(const std::string& type, const Value& body, const HttpResponse& answer) const {
    const Value told = json_of(answer);
    if (answer.status != 200) {
      const std::string message = told.string_or("message", told.string_or("error", answer.body));
      const std::string code = std::to_string(told.integer_or("code", -1));
      return error_response_body(error_of(outcomes_.classify({message, code})), message);
    }
    if (type.starts_with("kv_")) return revisions_.reply(body, told);
    if (type == "read" && body.find("key") != nullptr) {
      return Value::map({{"type", "read_ok"}, {"value", first_in(told)}});
    }
    if (type == "read") {
      return Value::map({{"type", "read_ok"}, {"value", Value(values_in(told))}});
    }
    if (type == "cas" && told.field_or_nil("succeeded") != Value(true)) {
      return error_response_body(ErrorCode::precondition_failed, "the current value is different");
    }
    // Every change of the store has a revision of its own.
    if (type == "generate") {
      return Value::map(
          {{"type", "generate_ok"}, {"id", told.field_or_nil("header").field_or_nil("revision")}});
    }
    if (type == "txn") return Value::map({{"type", "txn_ok"}, {"txn", read_by(body, told)}});
    return Value::map({{"type", type + "_ok"}});
  }

  static Value json_of(const HttpResponse& answer) {
    try {
      return parse_json(answer.body);
    } catch (const JsonError& error) {
      throw ProtocolError(fmt::format("expected JSON from etcd's gateway (status {}): {}",
                                      answer.status, printable(answer.body)));
    }
  }

  // The steps as they were asked, with what was read.
  static Value read_by(const Value& body, const Value& told) {
    const Value& responses = told.field_or_nil("responses");
    Value::List steps;
    for (const Value& step : body.field_or_nil("txn").as_list()) {
      const Value::List& parts = step.as_list();
      if (parts.at(0) != Value("r")) {
        steps.push_back(step);
        continue;
      }
      if (!responses.is_list() || responses.as_list().size() <= steps.size()) {
        throw ProtocolError("expected a response to every step of the transaction");
      }
      const Value& response = responses.as_list()[steps.size()];
      steps.push_back(
          Value::list({parts[0], parts[1], first_in(response.field_or_nil("response_range"))}));
    }
    return Value(std::move(steps));
  }

  ClientContext place_;
  ClientSettings settings_;
  bool is_serializable_;
  ResponseClassifier outcomes_;
  EtcdRevisions revisions_;
  std::shared_ptr<EtcdTokens> tokens_;
  std::string token_;  // of the request in flight
  ClientConnection wire_;
};

}  // namespace

Value::Map EtcdRevisions::arguments(std::string_view kind, const Value& input) const {
  Value::Map fields = {{"key", to_base64(prefix_ + input.string_or("key", ""))}};
  if (const Value* end = input.find("end")) {
    fields.emplace_back("range_end", to_base64(prefix_ + end->as_string()));
  }
  if (kind == "put")
    fields.emplace_back("value", to_base64(input.field_or_nil("value").to_string()));
  if (kind == "range") {
    fields.insert(fields.end(), {{"limit", input.integer_or("limit", 0)},
                                 {"revision", input.integer_or("revision", 0)},
                                 {"serializable", is_serializable_}});
  }
  if (kind == "watch") {
    fields.insert(fields.end(),
                  {{"start_revision", input.integer_or("revision", 0)}, {"prev_kv", true}});
  }
  return fields;
}

Value EtcdRevisions::branch(const Value& steps) const {
  Value::List requests;
  for (const Value& step : steps.as_list()) {
    const auto& [kind, input] = step.as_map().at(0);
    const char* name = kind == "put"     ? "requestPut"
                       : kind == "range" ? "requestRange"
                                         : "requestDeleteRange";
    requests.push_back(Value::map({{name, Value(arguments(kind, input))}}));
  }
  return Value(std::move(requests));
}

std::pair<std::string, Value> EtcdRevisions::request(const Value& body) const {
  const std::string kind = body.string_or("type", "").substr(3);
  if (kind == "compact") {
    return {"/v3/kv/compaction", Value::map({{"revision", body.field_or_nil("revision")}})};
  }
  if (kind == "watch") {
    return {"/v3/watch", Value::map({{"create_request", Value(arguments(kind, body))}})};
  }
  if (kind != "txn") {
    return {"/v3/kv/" + (kind == "delete" ? "deleterange" : kind), Value(arguments(kind, body))};
  }
  Value::List comparisons;
  for (const Value& condition : body.list_or_empty("if")) {
    Value::Map fields = arguments("if", condition);
    fields.insert(fields.end(), {{"target", "MOD"},
                                 {"result", "EQUAL"},
                                 {"mod_revision", condition.field_or_nil("revision")}});
    comparisons.emplace_back(std::move(fields));
  }
  return {"/v3/kv/txn", Value::map({{"compare", Value(std::move(comparisons))},
                                    {"success", branch(body.field_or_nil("then"))},
                                    {"failure", branch(body.field_or_nil("else"))}})};
}

Value::Map EtcdRevisions::key_value(const Value& stored) const {
  const std::string key = gateway_bytes(stored, "key");
  if (!key.starts_with(prefix_)) throw ProtocolError("expected a key that begins with " + prefix_);
  Value::Map fields = {{"key", key.substr(prefix_.size())},
                       {"revision", gateway_integer(stored, "mod_revision")}};
  if (stored.find("value") != nullptr) {
    fields.insert(fields.end(), {{"value", parse_json(gateway_bytes(stored, "value"))},
                                 {"version", gateway_integer(stored, "version")}});
  }
  return fields;
}

Value::Map EtcdRevisions::result(std::string_view kind, const Value& response) const {
  if (kind == "delete") return {{"deleted", gateway_integer(response, "deleted")}};
  if (kind == "range") {
    Value::List found;
    for (const Value& stored : response.list_or_empty("kvs")) found.emplace_back(key_value(stored));
    return {{"count", gateway_integer(response, "count")}, {"kvs", Value(std::move(found))}};
  }
  if (kind != "txn") return {};
  Value::List results;
  for (const Value& step : response.list_or_empty("responses")) {
    const Value* range = step.find("response_range");
    const Value* deletion = step.find("response_delete_range");
    results.emplace_back(range != nullptr      ? result("range", *range)
                         : deletion != nullptr ? result("delete", *deletion)
                                               : Value::Map());
  }
  return {{"succeeded", response.field_or_nil("succeeded") == Value(true)},
          {"results", Value(std::move(results))}};
}

Value EtcdRevisions::reply(const Value& body, const Value& response) const {
  const std::string type = body.string_or("type", "");
  Value::Map fields = result(type.substr(3), response);
  if (type != "kv_compact") {
    fields.emplace_back("revision", gateway_integer(response.field_or_nil("header"), "revision"));
  }
  return Value::map({{"type", type + "_ok"}, {"result", Value(std::move(fields))}});
}

Value EtcdRevisions::event(const Value& change) const {
  const Value& stored = change.field_or_nil("kv");
  Value::Map fields = key_value(stored);
  std::erase_if(fields, [](const Value::Field& one) { return one.first == "version"; });
  if (change.string_or("type", "PUT") == "PUT") {
    fields.emplace_back(
        "created", stored.field_or_nil("create_revision") == stored.field_or_nil("mod_revision"));
  }
  if (const Value* previous = change.find("prev_kv")) {
    fields.emplace_back("previous", Value(key_value(*previous)));
  }
  return Value(std::move(fields));
}

Value EtcdRevisions::watch_reply(std::string_view stream) const {
  Value::List responses;
  for (std::size_t end = 0; (end = stream.find('\n')) != stream.npos;
       stream.remove_prefix(end + 1)) {
    const Value message = parse_json(stream.substr(0, end));
    Value::List events;
    for (const Value& change : message.field_or_nil("result").list_or_empty("events")) {
      events.push_back(event(change));
    }
    if (!events.empty()) responses.push_back(Value::map({{"events", Value(std::move(events))}}));
  }
  return Value::map({{"type", "kv_watch_ok"}, {"result", Value(std::move(responses))}});
}

Value etcd_snapshot_request(const std::string& prefix, const Value& steps, bool is_serializable) {
  Value::List ranges;
  for (const Value& key : keys_of_steps(steps)) {
    const Value range = Value::map(
        {{"key", to_base64(prefix + key.to_string())}, {"serializable", is_serializable}});
    ranges.push_back(Value::map({{"requestRange", range}}));
  }
  return etcd_guarded({}, std::move(ranges));
}

EtcdCommit etcd_commit(const std::string& prefix, const Value& steps, const Value& snapshot) {
  const std::set<Value> keys = keys_of_steps(steps);
  const Value& responses = snapshot.field_or_nil("responses");
  if (!keys.empty() && (!responses.is_list() || responses.as_list().size() != keys.size())) {
    throw ProtocolError("expected a response for every key of the transaction");
  }
  std::map<Value, Value> values;
  Value::List unchanged;
  for (const Value& key : keys) {
    const Value& found =
        responses.as_list()[unchanged.size()].field_or_nil("response_range").field_or_nil("kvs");
    Value revision = 0;  // of a key that does not exist
    if (found.is_list() && !found.as_list().empty()) {
      const auto stored = from_base64(found.as_list().front().string_or("value", ""));
      if (!stored) throw ProtocolError("expected base64 in the response");
      values[key] = parse_json(*stored);
      revision = found.as_list().front().field_or_nil("mod_revision");
    }
    unchanged.push_back(etcd_comparison(prefix + key.to_string(), "MOD", "mod_revision", revision));
  }
  Value::List done, puts;
  std::set<Value> written;
  for (const Value& step : steps.as_list()) {
    const Value::List& parts = step.as_list();
    Value& value = values[parts.at(1)];
    if (parts[0] == Value("r")) {
      done.push_back(Value::list({parts[0], parts[1], value}));
      continue;
    }
    if (parts[0] == Value("append")) {
      if (!value.is_nil() && !value.is_list()) throw ProtocolError("expected a list");
      Value::List list = value.is_nil() ? Value::List() : value.as_list();
      list.push_back(parts.at(2));
      value = std::move(list);
    } else {
      value = parts.at(2);
    }
    written.insert(parts[1]);
    done.push_back(step);
  }
  for (const Value& key : written) puts.push_back(etcd_put(prefix + key.to_string(), values[key]));
  return {std::move(done),
          puts.empty() ? Value() : etcd_guarded(std::move(unchanged), std::move(puts))};
}

Value etcd_acquire_request(const std::string& key, const Value& owner, const Value& lease) {
  return etcd_guarded({etcd_comparison(key, "CREATE", "create_revision", 0)},
                      {etcd_put(key, owner, lease)});
}

Value etcd_release_request(const std::string& key, const Value& owner) {
  return etcd_guarded(
      {etcd_comparison(key, "VALUE", "value", to_base64(owner.to_string()))},
      {Value::map({{"requestDeleteRange", Value::map({{"key", to_base64(key)}})}})});
}

ClientMaker etcd_client(const ClientSettings& given) {
  const ClientSettings settings = with_login(given);
  expect_user_for_password(settings);
  const auto tokens = std::make_shared<EtcdTokens>();
  settings.options.boolean("serializable", false);  // refused here, with its place
  lease_seconds(settings);
  const ResponseClassifier readable(etcd_outcomes(), settings.options);
  return session_client(
      [settings, tokens](const ClientContext& place) {
        return std::make_shared<EtcdConversation>(place, settings, tokens);
      },
      settings.run);
}

}  // namespace faultrig::live
