#include "live/clients/client_keys.hpp"

#include <fmt/format.h>

#include "live/clients/http.hpp"

namespace faultrig::declared {
namespace {

// A secret may also come from the environment or from a file.
Keys secret_keys(const std::string& name, std::string_view summary) {
  return {text(name, "", summary),
          text(name + "_env", "", fmt::format("An environment variable that holds `{}`.", name)),
          text(name + "_file", "", fmt::format("A file that holds `{}`.", name))};
}

Keys token_keys() { return secret_keys("token", "A token, in place of `user` and `password`."); }

Key outcome_codes(std::string_view name, std::string_view summary) {
  return list(name, summary, one_of("", "", {an_integer(INT64_MIN, INT64_MAX), a_text()}));
}

Key header_table(std::string_view name, std::string_view summary) {
  return map(name, summary, any("", ""));
}

Keys sql_client_keys(std::string_view database, std::vector<std::string> levels) {
  levels.insert(levels.end(), {"read committed", "repeatable read", "serializable", ""});
  return {
      choice("isolation", "", std::move(levels), "The isolation level of the transactions.")
          .default_is("the server's"),
      text("database", database, "The database to use."),
      boolean("primary", false, "Whether clients look for the primary among the nodes."),
      choice("read_from", "primary", {"primary", "replica", "any"},
             "Where read-only requests go; anything but the default needs `primary = true`."),
      texts("forms", "The forms of SQL statements to use.").default_is("a random half"),
      boolean("schema_changes", false, "Whether clients sometimes add or drop a column or index.")};
}

}  // namespace

Keys address_keys() {
  return {integer("port", no_default, 1, 65'535, "The port to which clients connect.")
              .default_is("`node.port`"),
          map("ports", "That port for single nodes, as in `{ n1 = 7001 }`.", an_integer(1, 65'535)),
          map("hosts", "The nodes that host names in responses stand for.", a_text())};
}

Keys client_program_keys() {
  return {
      texts("command", "A program of your own that acts as the client, in place of `protocol`.")};
}

Keys protocol_keys() {
  Key protocol = text("protocol", "json", "The built-in client to use.");
  protocol.definition = "protocol_name";
  return {protocol};
}

Keys tls_keys() {
  return {boolean("tls", false, "Whether to use TLS, by default with this host's CAs.")
              .default_is("`true` with any other TLS key"),
          text("ca_file", "", "The CA to trust, root or intermediate."),
          text("cert_file", "", "The client's certificate (PEM)."),
          text("key_file", "", "The client's unencrypted key (PEM)."),
          text("server_name", "", "The name to verify.").default_is("the node's name or address"),
          boolean("tls_verify", true, "Whether to verify the server's certificate.")};
}

Keys outcome_keys() {
  return {outcome_codes("refusals", "Statuses or error codes after which a request had no effect."),
          outcome_codes("unknown", "Statuses or error codes after which its outcome is unknown.")};
}

Keys user_keys() {
  const Key user = text("user", "", "The user to log in as.");
  return joined({{user.default_is("`postgres` or `root` in SQL, else none")},
                 secret_keys("password", "That user's password.")});
}

Keys connection_keys() { return joined({tls_keys(), user_keys(), token_keys()}); }

Keys etcd_keys() {
  return joined(
      {{boolean("serializable", false, "Whether to send serializable reads, which may be stale."),
        integer("lease_seconds", 0, 0, 86'400,
                "The lease of a lock, which is never renewed; 0 means none.")},
       token_keys()});
}

Keys redis_keys() {
  const Key port = an_integer(1, 65'535);
  Key sentinel_port = one_of("sentinel_port", "The Sentinels' port, or a table of each node's.",
                             {port, map("", "", port)});
  sentinel_port.default_value = 26'379;
  return joined(
      {{text("sentinel", "", "The name under which Sentinel knows the primary."), sentinel_port,
        text("sentinel_user", "", "The user for Sentinel.").default_is("`user`"),
        boolean("cluster", false, "Whether the nodes form a Redis Cluster.")},
       secret_keys("sentinel_password", "The password for Sentinel, if it differs.")});
}

Keys postgres_keys() { return sql_client_keys("postgres", {}); }

Keys mysql_keys() { return sql_client_keys("test", {"read uncommitted"}); }

Keys nats_keys() {
  return joined({{integer("replicas", 1, 1, 5, "The replicas of the stream.")}, token_keys()});
}

Keys http_keys() {
  Keys keys = {
      text("answer", "", "The field of a response that holds the value, such as `data.id`.")
          .default_is("the whole body"),
      text("content_type", "", "The `Content-Type` of all requests."),
      header_table("headers", "Headers of all requests."),
      outcome_codes("done", "Further statuses that acknowledge a request.")};
  for (const std::string& name : live::http_operations()) {
    keys.push_back(text(name, "", fmt::format("The request template for `{}`.", name)));
    keys.push_back(header_table(name + "_headers", fmt::format("Headers of `{}` alone.", name)));
    keys.push_back(
        text(name + "_answer", "",
             fmt::format("The field that holds the result of `{}`, or shows its success.", name)));
  }
  return joined(
      {keys, token_keys(), secret_keys("authorization", "The whole `Authorization` header.")});
}

const Key& client() {
  static const Key key =
      table("client", "How clients talk to the system.",
            merged(joined({protocol_keys(), client_program_keys(), address_keys(), tls_keys(),
                           outcome_keys(), user_keys(), http_keys(), etcd_keys(), redis_keys(),
                           postgres_keys(), mysql_keys(), nats_keys()})));
  return key;
}

}  // namespace faultrig::declared
