#include "live/compose/endpoint_probe.hpp"

#include <fmt/format.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <sstream>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "live/compose/compose_syntax.hpp"
#include "live/compose/known_systems.hpp"
#include "live/host/command_words.hpp"
#include "live/ipv4.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

using namespace std::string_view_literals;

constexpr auto exchange_timeout = std::chrono::seconds(1);
constexpr std::size_t max_response_bytes = 256 << 10;

Endpoint endpoint_of(const char* protocol) {
  Endpoint endpoint;
  endpoint.protocol = protocol;
  return endpoint;
}

// MySQL and NATS speak first, so their greetings may be the response to any request.
std::optional<Endpoint> endpoint_of_greeting(std::string_view text) {
  if (text.starts_with("INFO {") && strings::contains(text, "\"client_id\"") &&
      strings::contains(text, "\r\n")) {
    Endpoint nats = endpoint_of("nats");
    if (!strings::contains(text, "\"jetstream\":true")) {
      nats.obstacle = "runs without JetStream; add --jetstream to its command";
    }
    return nats;
  }
  // A short packet with sequence number 0: a handshake of version 10, or an error.
  constexpr std::size_t min_packet = 20;
  if (text.size() < min_packet || text.substr(1, 3) != "\0\0\0"sv) return std::nullopt;
  if (text[4] != '\x0a' && text[4] != '\xff') return std::nullopt;
  Endpoint mysql = endpoint_of("mysql");
  if (text[4] == '\xff') mysql.unready = "refuses connections from the clients' hosts";
  return mysql;
}

// The number of complete replies at the start of `text`, none of which is an array.
std::size_t count_redis_replies(std::string_view text) {
  for (std::size_t count = 0;; ++count) {
    std::size_t end = text.find("\r\n");
    if (end == std::string_view::npos) return count;
    if (text[0] == '$') {
      if (const auto size = whole<std::uint32_t>(text.substr(1, end - 1)))
        end += std::size_t{*size} + 2;
    }
    if (end + 2 > text.size()) return count;
    text.remove_prefix(end + 2);
  }
}

// Nothing if the replies are incomplete.
std::optional<std::string> redis_status(const Exchange& exchange, const ServiceLogin& login) {
  std::vector<std::vector<std::string>> commands = {{"INFO"}, {"CLUSTER", "INFO"}};
  if (!login.password.empty()) {
    commands.insert(commands.begin(), {"AUTH", login.password});
    if (!login.user.empty()) commands[0].insert(commands[0].begin() + 1, login.user);
  }
  std::string request;
  for (const std::vector<std::string>& words : commands) {
    request += fmt::format("*{}\r\n", words.size());
    for (const std::string& word : words)
      request += fmt::format("${}\r\n{}\r\n", word.size(), word);
  }
  const auto is_whole = [&](std::string_view text) {
    return count_redis_replies(text) >= commands.size();
  };
  std::string text = exchange(request, is_whole);
  return is_whole(text) ? std::optional(std::move(text)) : std::nullopt;
}

void read_redis_status(const std::string& status, Endpoint& redis) {
  std::istringstream lines(status);
  for (std::string line; std::getline(lines, line);) {
    if (line.ends_with('\r')) line.pop_back();
    if (line.ends_with("_mode:sentinel")) redis.is_sentinel = true;
    if (line == "cluster_enabled:1") redis.is_cluster = true;
    if (line == "role:master") redis.is_primary = true;
    if (line == "role:slave") redis.is_replica = true;
    if (line == "loading:1") redis.unready = "is still loading its data";
    if (line == "master_link_status:down") redis.unready = "has not connected to its primary";
    if (line == "cluster_state:fail") {
      redis.unready = "is in cluster mode, but no service has formed the cluster";
    }
    // master0:name=main,status=ok,address=10.77.1.1:6379,slaves=1,sentinels=3
    constexpr std::string_view mark = ":name=";
    const std::size_t at = line.find(mark);
    if (!line.starts_with("master") || at == std::string::npos) continue;
    const std::size_t name = at + mark.size();
    redis.monitored.push_back(line.substr(name, line.find(',', name) - name));
    redis.knows_replicas = redis.knows_replicas || !strings::contains(line, ",slaves=0");
  }
}

std::optional<Endpoint> probe_redis(const Exchange& exchange, const ProbeHints& hints) {
  const std::string pong = exchange("*1\r\n$4\r\nPING\r\n", [](std::string_view text) {
    return strings::contains(text, "\r\n") || endpoint_of_greeting(text);
  });
  if (auto greeted = endpoint_of_greeting(pong)) return greeted;
  Endpoint redis = endpoint_of("redis");
  if (pong.starts_with("-DENIED")) {
    redis.obstacle =
        "runs in protected mode and refuses other hosts; give it a password, or add "
        "--protected-mode no to its command";
    return redis;
  }
  constexpr std::string_view replies[] = {"+PONG", "-NOAUTH", "-NOPERM", "-LOADING", "-MASTERDOWN"};
  if (std::ranges::none_of(replies, [&](auto reply) { return pong.starts_with(reply); })) {
    return std::nullopt;
  }
  redis.needs_password = pong.starts_with("-NO");
  for (const ServiceLogin& login :
       redis.needs_password ? hints.redis : std::vector<ServiceLogin>(1)) {
    const std::optional<std::string> status = redis_status(exchange, login);
    if (!status) return std::nullopt;
    if (redis.needs_password && !status->starts_with("+OK")) continue;
    redis.needs_password = false;
    redis.login = login;
    read_redis_status(*status, redis);
    break;
  }
  return redis;
}

std::optional<Endpoint> probe_postgres(const Exchange& exchange, const ProbeHints& hints) {
  const ServiceLogin& login = hints.postgres;
  std::string request("\0\0\0\0\0\3\0\0"sv);  // the length, and version 3.0
  for (const std::string& word :
       {std::string("user"), login.user.empty() ? "postgres" : login.user, std::string("database"),
        login.database.empty() ? "postgres" : login.database, std::string()}) {
    request += word + '\0';
  }
  request[2] = static_cast<char>(request.size() >> 8);
  request[3] = static_cast<char>(request.size());
  // A type and a length, then the method of authentication or the fields of an error.
  constexpr std::size_t header = 9;
  const std::string text = exchange(request, [](std::string_view part) {
    return part.starts_with('E') ? part.size() > header && part.ends_with("\0\0"sv)
                                 : part.size() >= header && !part.starts_with("INFO");
  });
  if (auto greeted = endpoint_of_greeting(text)) return greeted;
  if (text.size() < header || (!text.starts_with("R\0\0"sv) && !text.starts_with("E\0\0"sv))) {
    return std::nullopt;
  }
  Endpoint postgres = endpoint_of("postgres");
  postgres.needs_password = text[0] == 'R' && text[header - 1] != '\0';
  if (strings::contains(text, "C57P03")) postgres.unready = "is still starting";
  return postgres;
}

// Only the client port of etcd has this path. Its peer and metrics ports respond with 404.
std::optional<Endpoint> probe_etcd(const Exchange& exchange, const ProbeHints& /*hints*/) {
  const auto is_etcd = [](std::string_view text) {
    return strings::contains(text, "\"member_id\"") || strings::contains(text, "etcdserver:");
  };
  const std::string text = exchange(
      "POST /v3/maintenance/status HTTP/1.1\r\nHost: etcd\r\nConnection: close\r\n"
      "Content-Length: 2\r\n\r\n{}",
      [](std::string_view part) { return endpoint_of_greeting(part).has_value(); });
  if (auto greeted = endpoint_of_greeting(text)) return greeted;
  if (!text.starts_with("HTTP/1.")) return std::nullopt;
  if (!is_etcd(text)) return endpoint_of("http");
  Endpoint etcd = endpoint_of("etcd");
  if (strings::contains(text, "no leader")) etcd.unready = "has no leader";
  return etcd;
}

}  // namespace

Exchange exchange_with(ClientNetwork& network, const NodeAddress& address) {
  return [&network, address](std::string_view request,
                             const std::function<bool(std::string_view)>& is_whole) {
    const auto deadline = std::chrono::steady_clock::now() + exchange_timeout;
    const Descriptor socket(network.open_client_socket(0));
    const auto await = [&](short events) {
      pollfd source{socket.get(), events, 0};
      const auto left =
          std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
      return left.count() > 0 && ::poll(&source, 1, static_cast<int>(left.count())) == 1;
    };
    std::string text;
    const int result = connect_socket(socket.get(), address.ip, address.port);
    if ((result != 0 && errno != EINPROGRESS) || !await(POLLOUT)) return text;
    if (::send(socket.get(), request.data(), request.size(), MSG_NOSIGNAL) < 0) return text;
    std::array<char, 16 << 10> chunk{};
    while (!is_whole(text) && text.size() < max_response_bytes && await(POLLIN)) {
      const ssize_t size = ::recv(socket.get(), chunk.data(), chunk.size(), 0);
      if (size <= 0) break;
      text.append(chunk.data(), static_cast<std::size_t>(size));
    }
    return text;
  };
}

std::optional<Endpoint> probe_endpoint(const Exchange& exchange, const ProbeHints& hints) {
  // Redis logs an HTTP request as an attack, so that one is sent last unless etcd is likely.
  std::array probes = {probe_redis, probe_postgres, probe_etcd};
  if (hints.likely_protocol == "postgres") std::swap(probes[0], probes[1]);
  if (hints.likely_protocol == "etcd") std::swap(probes[0], probes[2]);
  for (const auto probe : probes) {
    if (auto endpoint = probe(exchange, hints)) return endpoint;
  }
  return std::nullopt;
}

}  // namespace faultrig::live
