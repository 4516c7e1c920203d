#include "live/clients/http.hpp"

#include <fmt/format.h>

#include <map>

#include "checkers/history/json.hpp"
#include "harness/plan/manifest.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/http_exchange.hpp"
#include "live/clients/node_lookup.hpp"
#include "live/clients/outcomes/outcomes.hpp"
#include "live/url_text.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;

constexpr int partial_content = 206;  // RFC 9110, 15.3.7; we never ask for a part

struct HttpTemplate {
  std::string method, path, body;
};

struct HttpTemplates {
  std::map<std::string, HttpTemplate> requests;  // by the type of the workload's request
  std::string content_type, authorization;
  std::vector<std::string> answer;  // the fields that lead to what was read
  Outcomes outcomes;
};

std::vector<std::string> parts_of(std::string_view text, char separator, std::size_t most) {
  std::vector<std::string> parts;
  while (parts.size() + 1 < most && text.find(separator) != std::string_view::npos) {
    parts.emplace_back(text.substr(0, text.find(separator)));
    text.remove_prefix(text.find(separator) + 1);
  }
  parts.emplace_back(text);
  return parts;
}

HttpTemplate template_of(const Options& options, const std::string& type) {
  const std::string text = options.text(type, "");
  const std::vector<std::string> parts = parts_of(text, ' ', 3);
  if (parts.size() < 2 || !parts[1].starts_with('/')) {
    throw options.error(type, fmt::format("`client.{}` is \"{}\"", type, text),
                        "write a method, a path and perhaps a body: \"PUT /kv/{key} {value}\"");
  }
  const std::map<std::string, std::string> known = {{"key", ""}, {"value", ""},   {"from", ""},
                                                    {"to", ""},  {"element", ""}, {"delta", ""},
                                                    {"run", ""}};
  HttpTemplate made{parts[0], parts[1], parts.size() > 2 ? parts[2] : ""};
  for (const std::string& part : {made.path, made.body}) {
    try {
      substitute(part, known);
    } catch (const UsageError& error) {
      throw options.error(type, error.message, error.hint);
    }
  }
  return made;
}

HttpTemplates templates_of(const Options& options) {
  HttpTemplates templates{{}, "", "", {}, Outcomes(http_outcomes(), options)};
  for (const char* type :
       {"read", "write", "cas", "add", "enqueue", "dequeue", "generate", "delete"}) {
    if (options.has(type)) templates.requests[type] = template_of(options, type);
  }
  if (templates.requests.empty()) {
    throw options.error("protocol", "an http client needs to know its requests",
                        "for example read = \"GET /kv/{key}\", write = \"PUT /kv/{key} {value}\"");
  }
  templates.content_type = options.text("content_type", "application/json");
  templates.authorization = options.text("authorization", "");
  const std::string answer = options.text("answer", "");
  if (!answer.empty()) templates.answer = parts_of(answer, '.', SIZE_MAX);
  return templates;
}

// The fields of the request, as they stand in a path or in a body.
std::map<std::string, std::string> fields_of(const Value& body, const std::string& run,
                                             bool in_path) {
  std::map<std::string, std::string> fields = {{"run", run}};
  for (const auto& [name, value] : body.as_map()) {
    if (!in_path) {
      fields[name] = value.to_string();
    } else {
      fields[name] = url_encoded(value.is_string() ? value.as_string() : value.to_string());
    }
  }
  return fields;
}

class HttpConversation final : public Conversation {
 public:
  HttpConversation(const ClientPlace& place, const ClientSettings& settings,
                   std::shared_ptr<const HttpTemplates> templates)
      : place_(place), settings_(settings), templates_(std::move(templates)), wire_(place) {}

  asio::awaitable<Value> ask(const std::string& node, const Value& body) override {
    const std::string type = body.string_or("type", "");
    const auto found = templates_->requests.find(type);
    if (found == templates_->requests.end()) co_return not_served(body);
    HttpRequest request;
    request.method = found->second.method;
    request.target = substitute(found->second.path, fields_of(body, settings_.prefix, true));
    request.body = substitute(found->second.body, fields_of(body, settings_.prefix, false));
    request.content_type = templates_->content_type;
    request.authorization = templates_->authorization;
    const NodeAddress address = client_address(place_, settings_, node);
    co_await wire_.connect(address);
    leaves();
    const HttpAnswer answer = co_await exchange(wire_, request);
    co_return answer_of(type, answer);
  }
  void hang_up() override { wire_.close(); }

 private:
  Value answer_of(const std::string& type, const HttpAnswer& answer) const {
    const Meaning meaning = templates_->outcomes.of({std::to_string(answer.status)});
    const bool is_part = answer.status == partial_content && (type == "read" || type == "dequeue");
    if (is_part) return refusal(ErrorCode::crash, "status 206: a part of the value");
    if (meaning == Meaning::done) return yes(type, answer);
    std::string text = fmt::format("status {}: {}", answer.status, printable(answer.body));
    if (!answer.location.empty()) {
      text = fmt::format("status {}: redirected to {}, which is not followed", answer.status,
                         printable(answer.location));
    }
    Value::Map body = refusal(error_of(meaning), text).as_map();
    if (!answer.location.empty()) {
      const std::string leader = node_at(place_, settings_, answer.location);
      body.emplace_back("leader", leader.empty() ? answer.location : leader);
    }
    return Value(std::move(body));
  }

  Value yes(const std::string& type, const HttpAnswer& answer) const {
    Value::Map body = {{"type", type + "_ok"}};
    if (type == "read" || type == "dequeue") body.emplace_back("value", value_in(answer.body));
    if (type == "generate") body.emplace_back("id", value_in(answer.body));
    return Value(std::move(body));
  }

  // JSON where it is JSON, else the text itself; nothing is no value.
  Value value_in(const std::string& text) const {
    if (text.empty()) return Value();
    Value value;
    try {
      value = parse_json(text);
    } catch (const JsonError&) {
      value = Value(text);
    }
    for (const std::string& name : templates_->answer) {
      const Value* inner = value.find(name);
      if (inner == nullptr) {
        throw StrangeAnswer(fmt::format("expected field `{}` in {}", name, printable(text)));
      }
      value = Value(*inner);
    }
    return value;
  }

  ClientPlace place_;
  ClientSettings settings_;
  std::shared_ptr<const HttpTemplates> templates_;
  Wire wire_;
};

}  // namespace

ClientMaker http_client(const ClientSettings& settings) {
  const auto templates = std::make_shared<const HttpTemplates>(templates_of(settings.options));
  return talking_client([settings, templates](const ClientPlace& place) {
    return std::make_shared<HttpConversation>(place, settings, templates);
  });
}

}  // namespace faultrig::live
