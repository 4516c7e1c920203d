#include "live/clients/service_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <functional>
#include <map>
#include <utility>

#include "checkers/strings.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/plan.hpp"
#include "live/clients/catalog.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/declined_statements.hpp"
#include "live/clients/http.hpp"
#include "live/clients/http_template.hpp"
#include "live/clients/raw_requests.hpp"
#include "live/clients/redis_words.hpp"
#include "live/clients/secrets.hpp"
#include "live/clients/sql_parameters.hpp"
#include "live/clients/sql_statements.hpp"
#include "live/node_commands.hpp"

namespace faultrig::live {
namespace {

struct ServiceRoute {
  std::string node;
  ClientMaker clients;
  // Both are empty where the client takes and returns the workload's own bodies.
  std::function<Value(const Value& request)> encode = {};
  std::function<Value(const Value& answer)> decode = {};
  std::vector<std::string> own_nodes = {};  // a client of one of these uses it instead of `node`
};

struct ServiceRoutes {
  ClientMaker main;
  bool is_raw = false;  // the routes are for services and protocols, not for types of request
  std::map<std::string, ServiceRoute> routes;
  std::shared_ptr<ZeroResults> zeros = std::make_shared<ZeroResults>();
};

ClientSettings settings_of_service(const Service& service, std::shared_ptr<ClientRun> run) {
  ClientSettings settings;
  settings.options = service.node.client;
  settings.port = static_cast<std::uint16_t>(service.node.port);
  settings.nodes = replica_names(service);
  settings.folder = std::filesystem::absolute(service.place.file).parent_path();
  settings.run = std::move(run);
  settings.run->secrets.add_all_in(settings.options);
  return settings;
}

// The field that marks a raw request in the protocol; empty if it has none.
std::string raw_field_of(const std::string& protocol) {
  if (protocol == "postgres" || protocol == "mysql") return "sql";
  return protocol == "redis" ? "redis" : protocol == "http" ? "path" : "";
}

// The fields of the request that the template uses, as in {key}.
std::vector<std::string> fields_in_template(const std::string& text) {
  std::vector<std::string> names;
  for (const std::string_view name : template_fields) {
    if (text.find(fmt::format("{{{}}}", name)) != std::string::npos) names.emplace_back(name);
  }
  return names;
}

bool reads_list(const std::string& workload, const std::string& type) {
  return type == "read" && (workload == "set" || workload == "exactly_once" ||
                            workload == "delivery" || workload == "bank");
}

// Turns what a database returned into the workload's answer, using `client.OPERATION_answer`.
std::function<Value(const Value&)> answer_picker(const ClientSettings& settings,
                                                 const std::string& type) {
  const std::string path = returns_value(type) ? settings.options.text(type + "_answer", "") : "";
  return [workload = settings.workload, type, path](const Value& value) {
    // Redis returns an empty array where there is no item, as from ZPOPMIN.
    const bool is_empty = value == Value::list({}) && type == "dequeue";
    if (is_empty) return workload_response(workload, type, Value());
    const std::optional<Value> picked = value.is_nil() ? value : value_at_json_path(value, path);
    if (picked) return workload_response(workload, type, *picked);
    return error_response_body(ErrorCode::crash, fmt::format("expected field `{}` in {}", path,
                                                             printable(value.to_string())));
  };
}

// Returns whether `path` names the field that shows an update's success, and the result is an
// object or a list that lacks it or has it unset.
bool lacks_sign_of_success(const std::string& type, const Value& result, const std::string& path) {
  if (returns_value(type) || path.empty()) return false;
  const std::optional<Value> sign = value_at_json_path(result, path);
  if (!sign) return result.is_map() || (result.is_string() && result.as_string().starts_with('{'));
  return sign->is_nil() || *sign == Value(false);
}

Value unacknowledged(const Value& result, const std::string& path) {
  return error_response_body(ErrorCode::crash, fmt::format("the field `{}` shows no success in {}",
                                                           path, printable(result.to_string())));
}

void expect_unquoted(const std::string& sql, const std::vector<std::string>& names,
                     SqlDialect dialect) {
  try {
    bind_parameters(sql, Value::List(names.size()), dialect, nullptr);
  } catch (const UnusedParameter& unused) {
    throw UsageError(
        fmt::format("{{{}}} must not stand in quotes or in a comment", names.at(unused.index)),
        fmt::format("for a text, write CONCAT('order-', {{{}}})", names.at(unused.index)));
  }
}

// A read returns the first column, or its first row if the workload expects one value.
void translate_to_sql(const std::string& text, const ClientSettings& settings,
                      const std::string& type, SqlDialect dialect, ServiceRoute& route) {
  const std::vector<std::string> names = fields_in_template(text);
  std::map<std::string, std::string> numbers;
  for (const std::string& name : names)
    numbers.emplace(name, fmt::format("${}", numbers.size() + 1));
  const std::string sql = substitute(with_braces_escaped(text), numbers);
  expect_unquoted(sql, names, dialect);
  const bool is_list = reads_list(settings.workload, type);
  const SqlStatements statements(sql, dialect);
  if (dialect == SqlDialect::mysql && statements.count() > 1 && !statements.is_compound()) {
    throw UsageError("a request to MySQL must be one statement",
                     "put the statements into a procedure, and CALL it");
  }
  // An acquire may look at its row before it takes the lock.
  const bool reads_all =
      returns_value(type) && !(type == "acquire" && statements.ends_with_returning());
  route.encode = [sql, names, type, reads_all](const Value& request) {
    Value::List values;
    for (const std::string& name : names) values.push_back(request.field_or_nil(name));
    return Value::map({{"type", type},
                       {"sql", sql},
                       {"params", std::move(values)},
                       {wanted_results, reads_all ? "all" : "last"}});
  };
  const bool may_aggregate =
      is_list && !settings.options.has(type + "_answer") &&
      strings::contains_any(strings::lower_case(text), {"agg(", "group_concat(", "array("});
  // A procedure has no row count in PostgreSQL, nor in MySQL if it ends with COMMIT.
  const auto lacks_row_count = std::make_shared<std::atomic<bool>>(statements.ends_with_call());
  // Otherwise a row may be that of an earlier statement.
  const bool is_single = statements.count() == 1;
  route.decode = [type, is_list, may_aggregate, lacks_row_count, is_single,
                  is_write = statements.is_single_write(),
                  flags = std::make_shared<TransferFlags>(), is_bank = settings.workload == "bank",
                  path = settings.options.text(type + "_answer", ""),
                  picker = answer_picker(settings, type)](const Value& answer) {
    const bool has_changed = answer.integer_or("changed", 0) > 0;
    const Value fields = value_at_json_path(answer, "rows.*.0").value_or(Value::list({}));
    if (is_write && fields.as_list().empty()) {
      if (!has_changed && (type == "acquire" || type == "release" || type == "cas")) {
        return error_response_body(ErrorCode::precondition_failed, "the statement changed no row");
      }
      if (has_changed && returns_value(type)) {
        return error_response_body(ErrorCode::crash,
                                   "expected one row, but the statement lacks RETURNING");
      }
    }
    if (fields.as_list().size() == 1) {
      const Value& field = fields.as_list().front();
      const Value result = value_at_json_path(field, path).value_or(field);
      // RETURNING usually gives a column of the changed row, and not the outcome.
      const bool may_be_outcome = !is_write || (type == "cas" && result == Value(false));
      if (may_be_outcome && is_declining_result(type, result)) return declined_with(result);
      if (may_be_outcome && type == "transfer" && flags->declines(result))
        return declined_with(result);
      if (lacks_sign_of_success(type, field, path)) return unacknowledged(field, path);
    }
    if (!is_write && type == "acquire" && !has_changed && fields.as_list().empty())
      return declined_with(fields);
    if (has_changed) *lacks_row_count = false;
    const bool has_returned =
        (is_single && !fields.as_list().empty()) || (*lacks_row_count && type != "cas");
    if (!returns_value(type) && !has_changed && !has_returned) {
      return error_response_body(ErrorCode::crash, "the statement reported no changed row");
    }
    if (may_aggregate && fields.as_list().size() == 1) {
      const Value& all = fields.as_list().front();
      if (all.is_nil() || all.is_list() || (is_bank && all.is_map())) {
        return picker(all.is_nil() ? Value::list({}) : with_numbers(all));
      }
      // A server may cut such a text short without an error.
      if (all.is_string()) {
        return error_response_body(
            ErrorCode::crash,
            "expected one row for each element, but they are joined into one text");
      }
    }
    // The workloads write integers, which an application may store in a text column.
    const Value column = with_numbers(fields);
    return picker(is_list ? column : value_at_json_path(column, "0").value_or(Value()));
  };
}

void translate_to_redis(const std::string& text, const ClientSettings& settings,
                        const std::string& type, ServiceRoute& route) {
  const std::vector<std::string> names = fields_in_template(text);
  std::vector<std::string> words = redis_words(text);
  for (std::string& word : words) word = with_braces_escaped(word);
  route.encode = [words, names, type](const Value& request) {
    std::map<std::string, std::string> values;
    for (const std::string& name : names) values[name] = word_of(request.field_or_nil(name));
    Value::List command;
    for (const std::string& word : words) command.emplace_back(substitute(word, values));
    return Value::map({{"type", type}, {"redis", std::move(command)}});
  };
  route.encode(Value());  // refuses unknown placeholders
  const std::string path = settings.options.text(type + "_answer", "");
  route.decode = [words, type, path, flags = std::make_shared<TransferFlags>(),
                  picker = answer_picker(settings, type)](const Value& answer) {
    const Value& reply = answer.field_or_nil("value");
    const Value result = value_at_json_path(reply, path).value_or(reply);
    if (is_redis_refusal(words, type, result)) return declined_with(result);
    if (type == "transfer" && flags->declines(result)) return declined_with(result);
    return lacks_sign_of_success(type, reply, path) ? unacknowledged(reply, path) : picker(reply);
  };
}

std::string without_service(std::string text) {
  return text.erase(0, text.find_first_not_of(' ', service_of_template(text).size() + 1));
}

// A client for all the templates that name this service. One that is under test gets all of
// [client]. Another one does not get the login and the headers, which are not meant for it.
ClientMaker http_template_client(const Service& service, const ClientSettings& main) {
  ClientSettings settings = settings_of_service(service, main.run);
  settings.workload = main.workload;
  const auto copy = [&](const std::string& key) {
    if (!main.options.has(key)) return;
    const Options::Entry& entry = main.options.entries().at(key);
    settings.options.set(key, entry.value, entry.line, entry.column);
  };
  if (service.gets_clients) {
    settings = main;
    settings.options = with_service_options(main.options, service);
  }
  if (!service.gets_clients) settings.table = fmt::format("services.{}.client", service.name);
  for (const char* key : {"done", "content_type", "answer"}) {
    if (!settings.options.has(key)) copy(key);
  }
  for (const std::string& type : http_operations()) {
    const std::string text = main.options.text(type, "");
    if (service_of_template(text) != service.name) continue;
    const Options::Entry& entry = main.options.entries().at(type);
    settings.options.set(type, without_service(text), entry.line, entry.column);
    copy(type + "_headers");
    copy(type + "_answer");
  }
  return http_client(settings);
}

// Beside templates that go to every replica, an update that names the service is meant for its
// first replica, such as a primary.
bool is_for_every_replica(const std::string& type, const Options& options) {
  const auto names_no_service = [&](const std::string& other) {
    return options.has(other) && service_of_template(options.text(other, "")).empty();
  };
  return type == "read" || std::ranges::none_of(http_operations(), names_no_service);
}

// The lists under [client] also apply to another service, unless it has its own.
Service with_outcome_lists(Service service, const ClientSettings& main) {
  Options& own = service.node.client;
  if (own.has("refusals") || own.has("unknown")) return service;
  for (const char* key : {"refusals", "unknown"}) {
    if (!main.options.has(key)) continue;
    const Options::Entry& entry = main.options.entries().at(key);
    own.set(key, entry.value, entry.line, entry.column);
  }
  return service;
}

ServiceRoute route_of_template(const ClientSettings& settings, const TargetManifest& manifest,
                               const std::string& type,
                               std::map<std::string, ClientMaker>& http_clients) {
  const SourcePlace place = settings.options.place(type);
  const std::string whole_text = settings.options.text(type, "");
  const Service service =
      with_outcome_lists(named_service(manifest, service_of_template(whole_text), place), settings);
  const std::string text = without_service(whole_text), protocol = protocol_of(service);
  ServiceRoute route{replica_names(service).front(),
                     raw_service_client(service, settings.run, place)};
  if (protocol == "http") {
    ClientMaker& clients = http_clients[service.name];
    if (!clients) clients = http_template_client(service, settings);
    route.clients = clients;
    if (service.gets_clients && is_for_every_replica(type, settings.options))
      route.own_nodes = replica_names(service);
    return route;
  }
  try {
    if (protocol == "redis") {
      translate_to_redis(text, settings, type, route);
    } else {
      const SqlDialect dialect = protocol == "mysql" ? SqlDialect::mysql : SqlDialect::postgres;
      translate_to_sql(text, settings, type, dialect, route);
    }
  } catch (const UsageError& error) {
    throw place.error(error.message, error.hint);
  } catch (const std::invalid_argument& error) {
    throw place.error(fmt::format("`client.{}` is not valid: {}", type, error.what()));
  }
  return route;
}

void add_raw_routes(const ClientSettings& settings, const TargetManifest& manifest,
                    std::map<std::string, ServiceRoute>& routes) {
  const std::string own_field = raw_field_of(settings.options.text("protocol", ""));
  for (const Service& service : manifest.services) {
    const std::string raw_field = raw_field_of(protocol_of(service));
    if (raw_field.empty() || service.node.command.empty()) continue;
    const ServiceRoute route{replica_names(service).front(),
                             raw_service_client(service, settings.run, service.place)};
    routes.emplace("service " + service.name, route);
    const auto speaks_it = [&](const Service& other) {
      return raw_field_of(protocol_of(other)) == raw_field;
    };
    if (raw_field != own_field && raw_field != "path" &&
        std::ranges::count_if(manifest.services, speaks_it) == 1) {
      routes.emplace(raw_field, route);
    }
  }
}

class RoutingClient final : public NodeClient {
 public:
  RoutingClient(const ClientContext& place, std::shared_ptr<const ServiceRoutes> routes)
      : place_(place), routes_(std::move(routes)), main_(routes_->main(place)) {}

  void call(ProcessId process, const std::string& node, const Value& body, Done done) override {
    const std::string name = route_name(body);
    if (!routes_->is_raw) {
      done = [routes = routes_, correct = routes_->zeros->begin(body),
              next = std::move(done)](const RpcResult& result) {
        const Value* const response = std::get_if<Value>(&result);
        next(response != nullptr ? RpcResult(correct(*response)) : result);
      };
    }
    const auto found = routes_->routes.find(name);
    routed_to_.clear();
    if (found == routes_->routes.end() && name.starts_with("service ")) {
      return done(error_response_body(ErrorCode::node_not_found,
                                      "cannot send requests to " + printable(name)));
    }
    if (found == routes_->routes.end()) return main_->call(process, node, body, std::move(done));
    const ServiceRoute& route = found->second;
    std::unique_ptr<NodeClient>& client = others_[name];
    if (client == nullptr) client = route.clients(place_);
    routed_to_ = std::ranges::count(route.own_nodes, node) > 0 ? node : route.node;
    client->call(process, routed_to_, route.encode ? route.encode(body) : body,
                 [&route, done = std::move(done)](const RpcResult& result) {
                   const Value* const answer = std::get_if<Value>(&result);
                   const bool is_ok = answer != nullptr && answer->string_or("type", "") != "error";
                   done(is_ok && route.decode ? RpcResult(route.decode(*answer)) : result);
                 });
  }
  void disconnect() override {
    main_->disconnect();
    for (const auto& [name, client] : others_) client->disconnect();
  }
  std::string server() const override { return routed_to_.empty() ? main_->server() : routed_to_; }
  bool starts_slowly() const override { return main_->starts_slowly(); }

 private:
  std::string route_name(const Value& body) const {
    if (!routes_->is_raw) return body.string_or("type", "");
    if (const Value* service = body.find("service")) return "service " + word_of(*service);
    return body.find("sql") != nullptr ? "sql" : body.find("redis") != nullptr ? "redis" : "";
  }

  ClientContext place_;
  std::shared_ptr<const ServiceRoutes> routes_;
  std::unique_ptr<NodeClient> main_;
  std::map<std::string, std::unique_ptr<NodeClient>> others_;
  std::string routed_to_;  // the node of the last request; empty if `main_` sent it
};

}  // namespace

ClientMaker raw_service_client(const Service& service, std::shared_ptr<ClientRun> run,
                               const SourcePlace& place) {
  const std::string name = protocol_of(service);
  const auto protocol = std::ranges::find(client_protocols(), name, &ClientProtocol::name);
  if (raw_field_of(name).empty() || service.node.command.empty()) {
    throw place.error(fmt::format("cannot send such a request to service `{}`", service.name),
                      "that needs a service of a manifest that speaks HTTP, SQL or Redis");
  }
  if (protocol->make == nullptr) {
    throw place.error(fmt::format("this build of faultrig has no {} client", name),
                      fmt::format("install {} and build again", protocol->package));
  }
  ClientSettings settings = settings_of_service(service, std::move(run));
  settings.sends_raw_requests = true;
  return protocol->make(settings);
}

Options with_service_options(const Options& client, const Service& service) {
  const Options& own = service.node.client;
  const bool has_login = without_login(own).entries().size() < own.entries().size();
  Options options = has_login ? without_login(client) : client;
  options.take(own);
  if (!client.has("headers") || !own.has("headers")) return options;
  const Value& defaults = client.entries().at("headers").value;
  const Options::Entry& own_headers = own.entries().at("headers");
  if (!defaults.is_map() || !own_headers.value.is_map()) return options;
  Value::Map headers = own_headers.value.as_map();
  for (const Value::Field& header : defaults.as_map()) {
    if (std::ranges::count(headers, header.first, &Value::Field::first) == 0)
      headers.push_back(header);
  }
  options.set("headers", Value(std::move(headers)), own_headers.line, own_headers.column);
  return options;
}

ClientMaker with_service_requests(ClientMaker main, const ClientSettings& settings,
                                  const TargetManifest& manifest) {
  const auto all = std::make_shared<ServiceRoutes>();
  all->is_raw = settings.sends_raw_requests;
  if (all->is_raw) add_raw_routes(settings, manifest, all->routes);
  std::map<std::string, ClientMaker> http_clients;  // by service; they share what they learn
  for (const std::string& type : http_operations()) {
    if (all->is_raw || service_of_template(settings.options.text(type, "")).empty()) continue;
    all->routes.emplace(type, route_of_template(settings, manifest, type, http_clients));
  }
  if (all->routes.empty()) return main;
  all->main = std::move(main);
  return [all](const ClientContext& place) { return std::make_unique<RoutingClient>(place, all); };
}

}  // namespace faultrig::live
