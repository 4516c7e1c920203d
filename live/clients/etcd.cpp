#include "live/clients/etcd.hpp"

#include <fmt/format.h>

#include <map>
#include <string>
#include <tuple>

#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/archives.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/etcd_revisions.hpp"
#include "live/clients/etcd_transactions.hpp"
#include "live/clients/http_exchange.hpp"
#include "live/clients/login.hpp"
#include "live/clients/outcomes/outcomes.hpp"

namespace faultrig::live {
namespace {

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
  const Value& found = field(range, "kvs");
  if (!found.is_list()) return values;
  for (const Value& entry : found.as_list()) {
    const std::optional<std::string> stored = from_base64(entry.string_or("value", ""));
    if (!stored) throw StrangeAnswer("expected base64 in the response");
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

bool is_about_token(const HttpAnswer& answer) {
  const auto says = [&](const char* text) { return answer.body.find(text) != std::string::npos; };
  return answer.status != 200 && (says("invalid auth token") || says("user name is empty") ||
                                  says("revision of auth store is old"));
}

std::int64_t lease_seconds(const ClientSettings& settings) {
  return settings.options.integer("lease_seconds", 0, 0, 86'400);
}

class EtcdConversation final : public Conversation {
 public:
  EtcdConversation(const ClientPlace& place, ClientSettings settings,
                   std::shared_ptr<EtcdTokens> tokens)
      : place_(place),
        settings_(std::move(settings)),
        is_serializable_(settings_.options.boolean("serializable", false)),
        outcomes_(etcd_outcomes(), settings_.options),
        revisions_(settings_.prefix + "/kv/", is_serializable_),
        tokens_(std::move(tokens)),
        wire_(place, settings_, Wire::MissingTls::is_noted) {}

  asio::awaitable<Value> ask(const std::string& node, const Value& body) override {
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
      request = put(register_key(field(body, "key")), field(body, "value"));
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
      co_return not_served(body);
    }
    co_await connect(node);
    const HttpRequest message = post(path, request);
    leaves();
    if (type == "kv_watch") {
      const std::chrono::milliseconds duration(body.integer_or("duration_ms", 0));
      const HttpAnswer stream = co_await exchange_streamed(wire_, message, duration);
      note_rejected_token(node, stream);
      co_return stream.status == 200 ? revisions_.watch_reply(stream.body)
                                     : answer_of(type, body, stream);
    }
    const HttpAnswer answer = co_await exchange(wire_, message);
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
    if (takes_effect) leaves();
    const HttpAnswer answer = co_await exchange(wire_, message);
    note_rejected_token(node, answer);
    if (answer.status == 200) co_return json_of(answer);
    const Value error = answer_of("", request, answer);
    co_return takes_effect ? error : refusal(ErrorCode::abort, error.string_or("text", ""));
  }
  static bool is_error(const Value& told) { return told.string_or("type", "") == "error"; }

  asio::awaitable<Value> transact(std::string node, const Value& body) {
    const std::string prefix = settings_.prefix + "/key/";
    const Value& steps = field(body, "txn");
    Value request = etcd_snapshot_request(prefix, steps, is_serializable_);
    lacks("no response to the reads");
    Value told = co_await call(node, "/v3/kv/txn", request, false);
    if (is_error(told)) co_return told;
    const EtcdCommit commit = etcd_commit(prefix, steps, told);
    if (!commit.request.is_nil()) {
      told = co_await call(node, "/v3/kv/txn", commit.request, true);
      if (is_error(told)) co_return told;
      if (field(told, "succeeded") != Value(true)) {
        co_return refusal(ErrorCode::txn_conflict, "a key has changed since it was read");
      }
    }
    co_return Value::map({{"type", "txn_ok"}, {"txn", commit.steps}});
  }

  // Nobody renews a lease, as if its holder were paused. The token is the revision.
  asio::awaitable<Value> lock_or_unlock(std::string node, const Value& body) {
    const std::string type = body.string_or("type", "");
    const std::string key = settings_.prefix + "/lock/" + field(body, "key").to_string();
    const Value& owner = field(body, "owner");
    Value lease;
    if (const std::int64_t seconds = lease_seconds(settings_); type == "acquire" && seconds > 0) {
      const Value grant = Value::map({{"TTL", seconds}});
      lacks("no lease");
      Value granted = co_await call(node, "/v3/lease/grant", grant, false);
      if (is_error(granted)) co_return granted;
      lease = field(granted, "ID");
    }
    const Value request = type == "acquire" ? etcd_acquire_request(key, owner, lease)
                                            : etcd_release_request(key, owner);
    Value told = co_await call(node, "/v3/kv/txn", request, true);
    if (is_error(told)) co_return told;
    if (field(told, "succeeded") != Value(true)) {
      co_return refusal(ErrorCode::precondition_failed, type == "acquire"
                                                            ? "the lock is held"
                                                            : "this owner does not hold the lock");
    }
    const auto revision = whole<std::int64_t>(field(told, "header").string_or("revision", ""));
    if (!revision) throw StrangeAnswer("expected a revision in the response");
    co_return Value::map({{"type", type + "_ok"}, {"token", *revision}});
  }

  // A node may have lost its tokens in a restart. So a new connection tries the token with a local
  // read, and the request is not spent on finding that out.
  asio::awaitable<void> connect(std::string node) {
    const NodeAddress address = client_address(place_, settings_, node);
    const bool is_new = co_await wire_.connect(address);
    token_ = settings_.token;
    if (settings_.user.empty()) co_return;
    lacks("not logged in");
    if (const auto known = tokens_->find(node); known != tokens_->end()) {
      token_ = known->second;
      if (!is_new) co_return;
      const Value key = to_base64(settings_.prefix + "/login");
      const HttpRequest trial =
          post("/v3/kv/range", Value::map({{"key", key}, {"serializable", true}}));
      const HttpAnswer answer = co_await exchange(wire_, trial);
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
    const HttpAnswer answer = co_await exchange(wire_, request);
    note_rejected_certificate(node, answer);
    const Value told = json_of(answer);
    const std::string message = told.string_or("message", told.string_or("error", ""));
    if (answer.status != 200 && !message.ends_with("authentication is not enabled")) {
      if (message.find("authentication failed") != std::string::npos) {
        settings_.run->note_failed_login(node, message);
      }
      throw LostPeer("cannot log in: " + printable(message));
    }
    token_ = (*tokens_)[node] = told.string_or("token", "");
    settings_.run->secrets.add(token_);
  }

  void note_rejected_certificate(const std::string& node, const HttpAnswer& answer) const {
    if (answer.status == 200 || !answer.body.starts_with("CommonName of client")) return;
    settings_.run->note_rejection(
        "cannot log in to", node, answer.body,
        "with authentication enabled, etcd's gateway needs a `client.cert_file` without a common "
        "name, and `client.user` and `client.password`");
  }

  // etcd checks the token before it proposes a request, so this one has failed. It is not sent
  // again; the next one logs in first.
  void note_rejected_token(const std::string& node, const HttpAnswer& answer) {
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
    const std::string key = register_key(field(body, "key"));
    return Value::map(
        {{"compare",
          Value::list({Value::map({{"key", key},
                                   {"target", "VALUE"},
                                   {"result", "EQUAL"},
                                   {"value", to_base64(field(body, "from").to_string())}})})},
         {"success", Value::list({Value::map({{"requestPut", put(key, field(body, "to"))}})})}});
  }

  Value transaction(const Value& body) const {
    Value::List steps;
    for (const Value& step : field(body, "txn").as_list()) {
      const Value::List& parts = step.as_list();
      const std::string key = register_key(parts.at(1));
      const bool reads = parts.at(0) == Value("r");
      steps.push_back(reads ? Value::map({{"requestRange", range(key, "")}})
                            : Value::map({{"requestPut", put(key, parts.at(2))}}));
    }
    return Value::map({{"success", Value(std::move(steps))}});
  }

  Value answer_of(const std::string& type, const Value& body, const HttpAnswer& answer) const {
    const Value told = json_of(answer);
    if (answer.status != 200) {
      const std::string message = told.string_or("message", told.string_or("error", answer.body));
      const std::string code = std::to_string(told.integer_or("code", -1));
      return refusal(error_of(outcomes_.of({message, code})), message);
    }
    if (type.starts_with("kv_")) return revisions_.reply(body, told);
    if (type == "read" && body.find("key") != nullptr) {
      return Value::map({{"type", "read_ok"}, {"value", first_in(told)}});
    }
    if (type == "read") {
      return Value::map({{"type", "read_ok"}, {"value", Value(values_in(told))}});
    }
    if (type == "cas" && field(told, "succeeded") != Value(true)) {
      return refusal(ErrorCode::precondition_failed, "the current value is different");
    }
    // Every change of the store has a revision of its own.
    if (type == "generate") {
      return Value::map(
          {{"type", "generate_ok"}, {"id", field(field(told, "header"), "revision")}});
    }
    if (type == "txn") return Value::map({{"type", "txn_ok"}, {"txn", read_by(body, told)}});
    return Value::map({{"type", type + "_ok"}});
  }

  static Value json_of(const HttpAnswer& answer) {
    try {
      return parse_json(answer.body);
    } catch (const JsonError& error) {
      throw StrangeAnswer(fmt::format("expected JSON from etcd's gateway (status {}): {}",
                                      answer.status, printable(answer.body)));
    }
  }

  // The steps as they were asked, with what was read.
  static Value read_by(const Value& body, const Value& told) {
    const Value& responses = field(told, "responses");
    Value::List steps;
    for (const Value& step : field(body, "txn").as_list()) {
      const Value::List& parts = step.as_list();
      if (parts.at(0) != Value("r")) {
        steps.push_back(step);
        continue;
      }
      if (!responses.is_list() || responses.as_list().size() <= steps.size()) {
        throw StrangeAnswer("expected a response to every step of the transaction");
      }
      const Value& response = responses.as_list()[steps.size()];
      steps.push_back(
          Value::list({parts[0], parts[1], first_in(field(response, "response_range"))}));
    }
    return Value(std::move(steps));
  }

  ClientPlace place_;
  ClientSettings settings_;
  bool is_serializable_;
  Outcomes outcomes_;
  EtcdRevisions revisions_;
  std::shared_ptr<EtcdTokens> tokens_;
  std::string token_;  // of the request in flight
  Wire wire_;
};

}  // namespace

ClientMaker etcd_client(const ClientSettings& given) {
  const ClientSettings settings = with_login(given);
  expect_user_for_password(settings);
  const auto tokens = std::make_shared<EtcdTokens>();
  settings.options.boolean("serializable", false);  // refused here, with its place
  lease_seconds(settings);
  const Outcomes readable(etcd_outcomes(), settings.options);
  return talking_client(
      [settings, tokens](const ClientPlace& place) {
        return std::make_shared<EtcdConversation>(place, settings, tokens);
      },
      settings.run);
}

}  // namespace faultrig::live
