#include "live/clients/etcd.hpp"

#include <fmt/format.h>

#include <string>
#include <tuple>

#include "checkers/history/json.hpp"
#include "harness/base64.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/etcd_revisions.hpp"
#include "live/clients/http_exchange.hpp"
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
    if (!stored) throw StrangeAnswer("expected base64 in the answer");
    values.push_back(parse_json(*stored));
  }
  return values;
}

Value first_in(const Value& range) {
  const std::vector<Value> values = values_in(range);
  return values.empty() ? Value() : values.front();
}

class EtcdConversation final : public Conversation {
 public:
  EtcdConversation(const ClientPlace& place, ClientSettings settings)
      : place_(place),
        settings_(std::move(settings)),
        is_serializable_(settings_.options.boolean("serializable", false)),
        outcomes_(etcd_outcomes(), settings_.options),
        revisions_(settings_.prefix + "/kv/", is_serializable_),
        wire_(place) {}

  asio::awaitable<Value> ask(const std::string& node, const Value& body) override {
    const std::string type = body.string_or("type", "");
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
      co_return not_served(body);
    }
    HttpRequest message;
    message.target = path;
    message.body = request.to_string();
    const NodeAddress address = client_address(place_, settings_, node);
    co_await wire_.connect(address);
    leaves();
    if (type == "kv_watch") {
      const std::chrono::milliseconds duration(body.integer_or("duration_ms", 0));
      const HttpAnswer stream = co_await exchange_streamed(wire_, message, duration);
      co_return stream.status == 200 ? revisions_.watch_reply(stream.body)
                                     : answer_of(type, body, stream);
    }
    const HttpAnswer answer = co_await exchange(wire_, message);
    co_return answer_of(type, body, answer);
  }
  void hang_up() override { wire_.close(); }

 private:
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
      return refusal(ErrorCode::precondition_failed, "another value is there");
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
      throw StrangeAnswer(fmt::format("expected JSON of etcd's gateway (status {}): {}",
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
        throw StrangeAnswer("expected an answer to every step of the transaction");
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
  Wire wire_;
};

}  // namespace

ClientMaker etcd_client(const ClientSettings& settings) {
  settings.options.boolean("serializable", false);  // refused here, with its place
  const Outcomes readable(etcd_outcomes(), settings.options);
  return talking_client([settings](const ClientPlace& place) {
    return std::make_shared<EtcdConversation>(place, settings);
  });
}

}  // namespace faultrig::live
