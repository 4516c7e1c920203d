#include "live/clients/http_template.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cctype>

#include "checkers/history/json.hpp"
#include "checkers/history/shown_text.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/archives.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/plan/plan.hpp"
#include "live/clients/client_settings.hpp"
#include "live/http/message.hpp"

namespace faultrig::live {
namespace {

// The length of the {name} or {env:name} with which the text begins; 0 if there is none.
std::size_t placeholder_length(std::string_view text) {
  const std::size_t name = text.starts_with("{env:") ? 5 : 1;
  std::size_t end = name;
  while (end < text.size() &&
         (std::isalnum(static_cast<unsigned char>(text[end])) != 0 || text[end] == '_')) {
    ++end;
  }
  return text.starts_with('{') && end > name && text.substr(end).starts_with('}') ? end + 1 : 0;
}

bool has_doubled_braces_only(std::string_view text) {
  while (!text.empty()) {
    std::size_t length = text.starts_with("{{") || text.starts_with("}}") ? 2 : 0;
    if (length == 0) length = placeholder_length(text);
    if (length == 0 && (text.front() == '{' || text.front() == '}')) return false;
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return true;
}

std::string verbatim(std::string_view text) {
  std::string escaped;
  for (const char c : text) escaped.append(c == '{' || c == '}' ? 2 : 1, c);
  return escaped;
}

void expect_one_line(const Options& options, const std::string& key, std::string_view text) {
  if (text.find_first_of("\r\n") == text.npos) return;
  throw options.error(key, fmt::format("`client.{}` would put a line break into a header", key));
}

// Adds what the path names to `found`, and notes whether it has passed a `*`.
bool collect_picked(const Value& value, std::string_view path, Value::List& found, bool& is_list) {
  if (path.empty()) {
    found.push_back(value);
    return true;
  }
  if (value.is_string()) {  // queues and caches hold JSON as text
    try {
      const Value inner = parse_json(value.as_string());
      return (inner.is_map() || inner.is_list()) && collect_picked(inner, path, found, is_list);
    } catch (const JsonError&) {
      return false;
    }
  }
  const std::string_view name = path.substr(0, path.find('.'));
  const std::string_view rest = path.substr(std::min(name.size() + 1, path.size()));
  const auto descend = [&](const Value& part) {
    return collect_picked(part, rest, found, is_list);
  };
  if (const Value* const field = value.find(name)) return descend(*field);
  if (name == "*") {
    is_list = true;
    if (value.is_map()) return std::ranges::all_of(value.as_map(), descend, &Value::Field::second);
    // Go encodes an empty list as null.
    return value.is_nil() || (value.is_list() && std::ranges::all_of(value.as_list(), descend));
  }
  const auto index = whole<std::size_t>(name);
  return value.is_list() && index && *index < value.as_list().size() &&
         descend(value.as_list()[*index]);
}

bool is_binary(std::string_view text) {
  while (!text.empty()) {
    const std::size_t length = first_character(text).length;
    if (length == 0) return true;
    text.remove_prefix(length);
  }
  return false;
}

}  // namespace

bool is_http_token(std::string_view name) {
  return !name.empty() && std::ranges::all_of(name, [](char c) {
    return std::isalnum(static_cast<unsigned char>(c)) != 0 ||
           std::string_view("!#$%&'*+-.^_`|~").find(c) != std::string_view::npos;
  });
}

bool may_set_header(std::string_view name) {
  const std::string lower = strings::lower_case(name);
  return is_http_token(name) && lower != "content-length" && lower != "transfer-encoding";
}

std::string with_braces_escaped(std::string_view text) {
  // No JSON begins with two braces, so such a text has a mistake that substitute() will name.
  if (text.starts_with("{{") || has_doubled_braces_only(text)) return std::string(text);
  std::string escaped;
  while (!text.empty()) {
    const std::size_t length = placeholder_length(text);
    escaped += length > 0 ? std::string(text.substr(0, length)) : verbatim(text.substr(0, 1));
    text.remove_prefix(std::max<std::size_t>(length, 1));
  }
  return escaped;
}

HttpTemplate::HttpTemplate(const ClientSettings& settings, const std::string& operation)
    : run_(settings.prefix) {
  const Options& options = settings.options;
  const std::string text = options.text(operation, "");
  const std::size_t path = std::min(text.find(' '), text.size());
  const std::size_t body = std::min(text.find(' ', path + 1), text.size());
  if (text.compare(path, 2, " /") != 0 || text.find_first_of("\r\n") < body) {
    throw options.error(
        operation, fmt::format("`client.{}` is not a valid request template", operation),
        R"(write a method, a path and an optional body, as in 'PUT /kv/{key} {"v": {value}}')");
  }
  parts_.method = text.substr(0, path);
  parts_.target = read_part(settings, operation, text.substr(path + 1, body - path - 1));
  parts_.body = read_part(settings, operation, text.substr(std::min(body + 1, text.size())));
  if (!parts_.body.empty() && options.has("content_type")) {
    expect_one_line(options, "content_type", options.text("content_type", ""));
    parts_.set_header("Content-Type", verbatim(options.text("content_type", "")));
  }
  read_login(settings);
  read_headers(settings, "headers");
  read_headers(settings, operation + "_headers");
}

std::string HttpTemplate::read_part(const ClientSettings& settings, const std::string& key,
                                    std::string_view text) {
  std::string part = with_braces_escaped(text);
  std::map<std::string, std::string> marks;
  for (const std::string_view name : template_fields) {
    marks.emplace(name, fmt::format("\1{}\1", name));
  }
  std::vector<std::string> variables;
  const FormedValue variable = [&](const std::string& kind, const std::string& name) {
    if (kind != "env") return std::optional<std::string>();
    variables.push_back(name);
    return std::optional<std::string>("");
  };
  try {
    const std::string marked = substitute(part, marks, variable);
    for (const auto& [name, mark] : marks) {
      if (marked.find(mark) != std::string::npos) used_.insert(name);
    }
  } catch (const UsageError& error) {
    throw settings.options.error(key, error.message, error.hint);
  }
  for (const std::string& name : variables) {
    const std::string& value = environment_[name] = secret_variable(settings.options, key, name);
    expect_one_line(settings.options, key, value);
    settings.run->secrets.add(value);
  }
  return part;
}

void HttpTemplate::read_login(const ClientSettings& settings) {
  std::string login = client_secret(settings, "authorization").value_or("");
  expect_one_line(settings.options, "authorization", login);
  if (!login.empty() && !(settings.user.empty() && settings.token.empty())) {
    throw settings.options.error("authorization",
                                 "give only one of `authorization`, `token` and `user`");
  }
  if (!settings.token.empty()) login = "Bearer " + settings.token;
  if (!settings.user.empty()) login = "Basic " + to_base64(settings.user + ":" + settings.password);
  if (login.empty()) return;
  settings.run->secrets.add(login.substr(login.find(' ') + 1));
  parts_.set_header("Authorization", verbatim(login));
}

void HttpTemplate::read_headers(const ClientSettings& settings, const std::string& key) {
  const Options& options = settings.options;
  if (!options.has(key)) return;
  const Value& table = options.entries().at(key).value;
  if (!table.is_map()) {
    throw options.error(
        key, fmt::format("`client.{}` must be a table", key),
        fmt::format(R"(for example {} = {{ Accept = "application/json" }}, or JSON after --set)",
                    key));
  }
  for (const auto& [name, value] : table.as_map()) {
    if (!may_set_header(name)) {
      throw options.error(key,
                          fmt::format("`client.{}` cannot set a header named `{}`", key, name));
    }
    if (!value.is_string()) {
      throw options.error(key, fmt::format("the header `{}` must be a string", name));
    }
    const std::string& text = value.as_string();
    expect_one_line(options, key, text);
    if (is_secret_header(name) && text.find('{') == text.npos) {
      settings.run->secrets.add(text.substr(text.find(' ') + 1));
    }
    parts_.set_header(name, read_part(settings, key, text));
  }
}

HttpRequest HttpTemplate::request(const Value& body, const std::string& etag) const {
  enum class Place { path, content, header };
  const auto filled = [&](const std::string& part, Place place) {
    const auto written = [&](const std::string& text) {
      return place == Place::path ? url_encoded(text) : text;
    };
    std::map<std::string, std::string> fields = {{"run", run_}};
    fields["etag"] = place == Place::content ? Value(etag).to_string() : written(etag);
    for (const auto& [name, value] : body.as_map()) {
      const bool is_bare = value.is_string() && place != Place::content;
      fields[name] = written(is_bare ? value.as_string() : value.to_string());
    }
    return substitute(part, fields, [&](const std::string&, const std::string& name) {
      return std::optional(written(environment_.at(name)));
    });
  };
  HttpRequest request = parts_;
  request.target = filled(request.target, Place::path);
  request.body = filled(request.body, Place::content);
  for (auto& [name, value] : request.headers) value = filled(value, Place::header);
  return request;
}

std::optional<Value> value_at_json_path(const Value& value, std::string_view path) {
  Value::List found;
  bool is_list = false;
  if (!collect_picked(value, path, found, is_list)) return std::nullopt;
  return is_list ? Value(std::move(found)) : found.front();
}

bool path_meets_empty_value(const Value& value, std::string_view path) {
  for (std::size_t end = 0; end != path.npos; end = path.find('.', end + 1)) {
    const std::optional<Value> part = value_at_json_path(value, path.substr(0, end));
    if (!part) return false;
    if (part->is_nil() || *part == Value::list({}) || *part == Value::map({})) return true;
  }
  return false;
}

bool returns_value(const std::string& type) {
  return type == "read" || type == "dequeue" || type == "generate" || type == "acquire";
}

Value workload_response(const std::string& workload, const std::string& type, const Value& value) {
  Value::Map body = {{"type", type + "_ok"}};
  if (type == "read" && workload == "bank") {
    Value::Map balances;
    for (const Value& balance : value.is_list() ? value.as_list() : Value::List()) {
      balances.emplace_back(std::to_string(balances.size()), balance);
    }
    body.emplace_back("balances", value.is_list() ? Value(std::move(balances)) : value);
  } else if (type == "generate" && value.is_string() && is_binary(value.as_string())) {
    // A history holds only UTF-8, in which different binary IDs would look alike.
    const std::vector<unsigned char> bytes(value.as_string().begin(), value.as_string().end());
    body.emplace_back("id", fmt::format("0x{:02x}", fmt::join(bytes, "")));
  } else if (returns_value(type)) {
    body.emplace_back(type == "generate" ? "id" : type == "acquire" ? "token" : "value", value);
  }
  return {std::move(body)};
}

std::string service_of_template(const std::string& text) {
  const std::size_t colon = text.find(": ");
  return colon != text.npos && is_run_name(text.substr(0, colon)) ? text.substr(0, colon) : "";
}

}  // namespace faultrig::live
