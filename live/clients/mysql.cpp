#include "live/clients/mysql.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <mariadb/mysql.h>
#include <sys/socket.h>

#include <algorithm>
#include <condition_variable>
#include <filesystem>
#include <map>
#include <memory>
#include <thread>

#include "checkers/history/whole.hpp"
#include "harness/lazy_library.hpp"
#include "live/clients/client_keys.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/library_environment.hpp"
#include "live/clients/library_socket.hpp"
#include "live/clients/node_lookup.hpp"
#include "live/clients/sql.hpp"
#include "live/clients/wire.hpp"

#define mysql_affected_rows FAULTRIG_LAZY(mariadb, mysql_affected_rows)
#define mysql_close FAULTRIG_LAZY(mariadb, mysql_close)
#define mysql_errno FAULTRIG_LAZY(mariadb, mysql_errno)
#define mysql_error FAULTRIG_LAZY(mariadb, mysql_error)
#define mysql_fetch_fields FAULTRIG_LAZY(mariadb, mysql_fetch_fields)
#define mysql_fetch_lengths FAULTRIG_LAZY(mariadb, mysql_fetch_lengths)
#define mysql_fetch_row FAULTRIG_LAZY(mariadb, mysql_fetch_row)
#define mysql_free_result FAULTRIG_LAZY(mariadb, mysql_free_result)
#define mysql_get_socket FAULTRIG_LAZY(mariadb, mysql_get_socket)
#define mysql_init FAULTRIG_LAZY(mariadb, mysql_init)
#define mysql_more_results FAULTRIG_LAZY(mariadb, mysql_more_results)
#define mysql_next_result_cont FAULTRIG_LAZY(mariadb, mysql_next_result_cont)
#define mysql_next_result_start FAULTRIG_LAZY(mariadb, mysql_next_result_start)
#define mysql_num_fields FAULTRIG_LAZY(mariadb, mysql_num_fields)
#define mysql_options FAULTRIG_LAZY(mariadb, mysql_options)
#define mysql_real_connect_cont FAULTRIG_LAZY(mariadb, mysql_real_connect_cont)
#define mysql_real_connect_start FAULTRIG_LAZY(mariadb, mysql_real_connect_start)
#define mysql_real_escape_string FAULTRIG_LAZY(mariadb, mysql_real_escape_string)
#define mysql_real_query_cont FAULTRIG_LAZY(mariadb, mysql_real_query_cont)
#define mysql_real_query_start FAULTRIG_LAZY(mariadb, mysql_real_query_start)
#define mysql_sqlstate FAULTRIG_LAZY(mariadb, mysql_sqlstate)
#define mysql_store_result_cont FAULTRIG_LAZY(mariadb, mysql_store_result_cont)
#define mysql_store_result_start FAULTRIG_LAZY(mariadb, mysql_store_result_start)

namespace faultrig::live {
namespace {

namespace asio = boost::asio;

struct MysqlLogin {
  std::string user, password, database, isolation;
  bool may_create_database;  // the default one, which current servers do not come with
};

using MysqlVariables = std::map<std::string, std::string>;

constexpr std::int64_t max_mysql_rows = 1'000'000'000;

// Whether a COMMIT also begins a transaction, or ends the connection.
bool chains_transactions(const MysqlVariables& variables) {
  const auto found = variables.find("completion_type");
  return found != variables.end() && found->second != "NO_CHAIN" && found->second != "0";
}

// Throws EnvironmentError for a setting under which a correct server would seem to lose writes.
void expect_mysql_session(const std::string& node, const MysqlVariables& variables,
                          const std::string& isolation) {
  for (const auto& [name, value] : variables) {
    const bool is_wrong = (name == "autocommit" && value != "ON" && value != "1") ||
                          (name == "sql_select_limit" &&
                           whole<std::int64_t>(value).value_or(max_mysql_rows) < max_mysql_rows) ||
                          (name == "completion_type" && chains_transactions(variables));
    if (is_wrong) {
      throw EnvironmentError("cannot set up a session on",
                             fmt::format("{}: {} is still {} after the clients have set it", node,
                                         name, printable(value)),
                             0, "have any proxy before the server pass SET statements on");
    }
    if (isolation.empty()) continue;
    if (name == "transaction_isolation" || name == "tx_isolation") {
      expect_isolation(node, isolation, value);
    }
    if (name == "default_storage_engine" &&
        (value == "MyISAM" || value == "Aria" || value == "MEMORY")) {
      throw EnvironmentError(
          "cannot set the isolation level on",
          fmt::format("{}: its default storage engine, {}, has no transactions", node, value), 0,
          "set the server's default_storage_engine to InnoDB, or remove `client.isolation`");
    }
  }
}

// MySQL has no Boolean type: TRUE is 1.
SqlType mysql_type(enum_field_types type) {
  constexpr enum_field_types numbers[] = {
      MYSQL_TYPE_TINY,       MYSQL_TYPE_SHORT, MYSQL_TYPE_INT24,  MYSQL_TYPE_LONG,
      MYSQL_TYPE_LONGLONG,   MYSQL_TYPE_FLOAT, MYSQL_TYPE_DOUBLE, MYSQL_TYPE_DECIMAL,
      MYSQL_TYPE_NEWDECIMAL, MYSQL_TYPE_YEAR};
  if (type == MYSQL_TYPE_JSON) return SqlType::json;
  return std::ranges::count(numbers, type) > 0 ? SqlType::number : SqlType::text;
}

struct FreeMysqlResult {
  void operator()(MYSQL_RES* result) const { ::mysql_free_result(result); }
};

// The login plugins that the relocatable archive brings along; empty in other installations.
const std::string& bundled_login_plugins() {
  static const std::string folder = [] {
    std::error_code missing;
    const auto path =
        std::filesystem::read_symlink("/proc/self/exe", missing).parent_path() / "lib/mariadb";
    return std::filesystem::exists(path, missing) ? path.string() : "";
  }();
  return folder;
}

// libmariadb accepts a certificate only for the address that it connects to. So we verify it on a
// connection of our own, and have the library insist on its fingerprint. This is the beginning of
// the connection phase of MySQL's protocol: Handshake, then SSLRequest.
asio::awaitable<std::string> verified_fingerprint(ClientConnection& wire, NodeAddress address,
                                                  bool awaits_alert = false) {
  constexpr std::size_t header = 4, version_to_flags = 14, request_size = 32;
  constexpr char has_tls = 0x08;  // CLIENT_SSL, in the second byte of the flags
  wire.close();
  co_await wire.connect_without_tls(std::move(address));
  std::string greeting;
  while (greeting.size() <= header ||
         greeting.size() < header + static_cast<unsigned char>(greeting[0])) {
    const std::string_view more = co_await wire.read();
    greeting += more;
  }
  if (greeting[header] == '\xff') throw ConnectionLost(printable(greeting.substr(header + 1)));
  const std::size_t flags =
      std::min(greeting.find('\0', header), greeting.size()) + version_to_flags;
  if (flags + 1 >= greeting.size() || (greeting[flags + 1] & has_tls) == 0) {
    wire.refuse_tls(TlsError("it does not offer TLS", tls_hint("")));
  }
  // Length and sequence number; flags for protocol 4.1 and TLS; 16 MiB packets; UTF-8.
  std::string request("\x20\0\0\x01\x01\x8a\0\0\0\0\0\x01\x21", 13);
  request.resize(header + request_size);
  co_await wire.write(request);
  co_await wire.start_tls();
  if (awaits_alert) {  // an empty packet makes a server that accepts the certificate respond, too
    const std::string empty_packet("\0\0\0\x02", header);
    co_await wire.write(empty_packet);
    co_await wire.read();
  }
  wire.close();
  co_return certificate_fingerprint(wire.tls());
}

// libmariadb blocks during its TLS handshake, even in non-blocking mode. A node that is paused just
// then would stop all clients and the nemesis, so this ends the connection after `limit`.
std::jthread handshake_watchdog(MYSQL* connection, std::chrono::milliseconds limit) {
  return std::jthread([connection, limit](const std::stop_token& stop) {
    std::mutex mutex;
    std::unique_lock lock(mutex);
    std::condition_variable_any().wait_for(lock, stop, limit, [] { return false; });
    if (!stop.stop_requested()) ::shutdown(::mysql_get_socket(connection), SHUT_RDWR);
  });
}

class MysqlSession final : public SqlSession {
 public:
  MysqlSession(const ClientContext& place, ClientSettings settings, MysqlLogin login,
               ResponseClassifier outcomes)
      : place_(place),
        settings_(std::move(settings)),
        login_(std::move(login)),
        outcomes_(std::move(outcomes)),
        socket_(place.loop),
        probe_(place, settings_) {}
  ~MysqlSession() override { end(); }

  asio::awaitable<void> connect(NodeAddress address) override {
    if (connection_ != nullptr && !socket_.is_hung_up()) co_return;
    const bool has_database = co_await log_in(address, login_.database.c_str());
    if (!has_database) co_await log_in(address, nullptr);
    try {
      if (!has_database) {
        std::string create = "CREATE DATABASE IF NOT EXISTS " + login_.database;
        co_await run(std::move(create));
        std::string use = "USE " + login_.database;
        co_await run(std::move(use));
      }
      co_await set_up_session(name_of_server(place_, settings_, address));
    } catch (...) {
      close();  // the next request must not find a session that is half set up
      throw;
    }
  }

  // The server's configuration may give a session other defaults, and a proxy may ignore a SET.
  asio::awaitable<void> set_up_session(std::string node) {
    std::vector<std::string> statements = {
        "SET autocommit = 1", fmt::format("SET sql_select_limit = {}", max_mysql_rows)};
    if (!login_.isolation.empty()) {
      statements.push_back("SET SESSION TRANSACTION ISOLATION LEVEL " + login_.isolation);
    }
    for (const std::string& statement : statements) co_await run(statement);
    MysqlVariables variables = co_await read_variables();
    if (chains_transactions(variables)) {  // not every server has this setting
      co_await run("SET completion_type = 0");
      variables = co_await read_variables();
    }
    expect_mysql_session(node, variables, login_.isolation);
    if (const auto found = variables.find("innodb_snapshot_isolation"); found != variables.end()) {
      settings_.run->has_snapshot_isolation = found->second == "ON";
    }
  }

  asio::awaitable<MysqlVariables> read_variables() {
    const SqlRows shown = co_await run(
        "SHOW SESSION VARIABLES WHERE Variable_name IN ('autocommit', 'completion_type', "
        "'default_storage_engine', 'innodb_snapshot_isolation', 'sql_select_limit', "
        "'transaction_isolation', 'tx_isolation')");
    MysqlVariables variables;
    for (const std::vector<std::string>& row : shown.rows) {
      if (row.size() == 2) variables[row[0]] = row[1];
    }
    co_return variables;
  }

  // Returns false if the database does not exist and may be created.
  asio::awaitable<bool> log_in(NodeAddress address, const char* database) {
    end();
    std::string fingerprint;
    if (settings_.tls != nullptr) fingerprint = co_await verified_fingerprint(probe_, address);
    {
      const HiddenDatabaseVariables hidden;
      connection_ = ::mysql_init(nullptr);
    }
    if (connection_ == nullptr) throw std::bad_alloc();
    ::mysql_options(connection_, MYSQL_OPT_NONBLOCK, nullptr);
    ::mysql_options(connection_, MYSQL_SET_CHARSET_NAME, "utf8mb4");
    if (const std::string& plugins = bundled_login_plugins(); !plugins.empty()) {
      ::mysql_options(connection_, MYSQL_PLUGIN_DIR, plugins.c_str());
    }
    const my_bool no = 0;  // later libraries ask for TLS unless they are told
    ::mysql_options(connection_, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &no);
    if (settings_.tls != nullptr) require_tls(fingerprint);
    MYSQL* made = nullptr;
    int status = 0;
    login_step([&] {
      status =
          ::mysql_real_connect_start(&made, connection_, address.ip.c_str(), login_.user.c_str(),
                                     login_.password.c_str(), database, address.port, nullptr,
                                     CLIENT_FOUND_ROWS);  // counts rows that fit
    });
    while (status != 0) {
      const int seen = co_await wait(status);
      login_step([&] { status = ::mysql_real_connect_cont(&made, connection_, seen); });
    }
    if (made != nullptr) {
      // The TLS handshake leaves the socket blocking, so a paused server would stop the whole run.
      const int socket = ::mysql_get_socket(connection_);
      ::fcntl(socket, F_SETFL, ::fcntl(socket, F_GETFL) | O_NONBLOCK);
      co_return true;
    }
    socket_.hang_up();
    constexpr unsigned unknown_database = 1049, lost_connection = 2013;
    if (login_.may_create_database && database != nullptr &&
        ::mysql_errno(connection_) == unknown_database)
      co_return false;
    // libmariadb does not report the alert with which TLS 1.3 rejects the client's certificate.
    if (settings_.tls != nullptr && ::mysql_errno(connection_) == lost_connection &&
        settings_.run->suspects_setup()) {
      co_await verified_fingerprint(probe_, address, true);
    }
    note_failed_login(name_of_server(place_, settings_, address));
    throw_error();
  }

  asio::awaitable<SqlRows> run(std::string statement) override {
    int error = 0;
    int status = ::mysql_real_query_start(&error, connection_, statement.data(), statement.size());
    while (status != 0) {
      const int seen = co_await wait(status);
      status = ::mysql_real_query_cont(&error, connection_, seen);
    }
    if (error != 0) throw_error();
    SqlRows rows;
    co_await read_result(rows);
    // A procedure sends each of its result sets, and then its own outcome.
    while (::mysql_more_results(connection_) != 0) {
      status = ::mysql_next_result_start(&error, connection_);
      while (status != 0) {
        const int seen = co_await wait(status);
        status = ::mysql_next_result_cont(&error, connection_, seen);
      }
      if (error > 0) throw_error();
      co_await read_result(rows);
    }
    co_return rows;
  }

  asio::awaitable<void> read_result(SqlRows& told) {
    MYSQL_RES* stored = nullptr;
    int status = ::mysql_store_result_start(&stored, connection_);
    while (status != 0) {
      const int seen = co_await wait(status);
      status = ::mysql_store_result_cont(&stored, connection_, seen);
    }
    const std::unique_ptr<MYSQL_RES, FreeMysqlResult> result(stored);
    if (result == nullptr && ::mysql_errno(connection_) != 0) throw_error();
    if (result == nullptr) {
      if (!told.is_query) told.changed = ::mysql_affected_rows(connection_);
      co_return;
    }
    const std::size_t begin = told.rows.size();
    const unsigned columns = ::mysql_num_fields(result.get());
    const MYSQL_FIELD* const described = ::mysql_fetch_fields(result.get());
    told.is_query = true;
    while (MYSQL_ROW row = ::mysql_fetch_row(result.get())) {
      const unsigned long* lengths = ::mysql_fetch_lengths(result.get());
      std::vector<std::string>& fields = told.rows.emplace_back();
      for (unsigned i = 0; i < columns; ++i) {
        fields.emplace_back(row[i] == nullptr ? "" : std::string(row[i], lengths[i]));
        told.types.push_back(row[i] == nullptr ? SqlType::null : mysql_type(described[i].type));
      }
    }
    told.results.push_back({begin, told.rows.size()});
  }

  // The library closes the socket only at the next request, and a transaction keeps its locks until
  // then.
  void close() override {
    const bool is_open = connection_ != nullptr && !socket_.is_hung_up();
    socket_.hang_up();
    probe_.close();
    if (is_open && (connection_->server_status & SERVER_STATUS_IN_TRANS) != 0)
      ::shutdown(::mysql_get_socket(connection_), SHUT_RDWR);
  }

  std::string quoted(std::string_view text) override {
    std::string escaped(2 * text.size() + 1, '\0');
    escaped.resize(
        ::mysql_real_escape_string(connection_, escaped.data(), text.data(), text.size()));
    return "'" + escaped + "'";
  }
  std::string standby_query() override { return "SELECT @@read_only NOT IN ('0', 'OFF')"; }
  std::string generated_key() override { return "BIGINT AUTO_INCREMENT PRIMARY KEY"; }
  std::string upsert(const std::string& table, const std::string& key,
                     const std::string& value) override {
    return fmt::format("INSERT INTO {0} VALUES ({1}, {2}) ON DUPLICATE KEY UPDATE v = VALUES(v)",
                       table, key, value);
  }

 private:
  void end() {
    socket_.release();
    if (connection_ != nullptr) ::mysql_close(connection_);
    connection_ = nullptr;
  }

  void require_tls(const std::string& fingerprint) {
    const my_bool yes = 1;
    ::mysql_options(connection_, MYSQL_OPT_SSL_ENFORCE, &yes);
    ::mysql_options(connection_, MARIADB_OPT_TLS_PEER_FP, fingerprint.c_str());
    if (settings_.tls->cert_file().empty()) return;
    ::mysql_options(connection_, MYSQL_OPT_SSL_CERT, settings_.tls->cert_file().c_str());
    ::mysql_options(connection_, MYSQL_OPT_SSL_KEY, settings_.tls->key_file().c_str());
  }

  void login_step(const std::function<void()>& step) {
    std::jthread watchdog;
    if (settings_.tls != nullptr) watchdog = handshake_watchdog(connection_, place_.timeout);
    const HiddenDatabaseVariables hidden;
    in_client_namespace(place_, step);
  }

  void note_failed_login(const std::string& node) const {
    constexpr unsigned denied[] = {1044, 1045, 1698}, insecure_transport = 3159, host_denied = 1130;
    const unsigned number = ::mysql_errno(connection_);
    const std::string text = ::mysql_error(connection_);
    if (number == insecure_transport) {
      settings_.run->note_rejection("cannot connect to", node, text, how_to_enable_tls);
    } else if (number == host_denied) {
      settings_.run->note_failed_login(node, text, "that a user may connect from any host ('%')");
    } else if (std::ranges::count(denied, number) > 0) {
      settings_.run->note_failed_login(
          node, text, "`client.user`, `client.password`, and whether the server requires TLS");
    } else if (text.find(" alert ") != std::string::npos) {
      settings_.run->note_rejection("cannot establish TLS with", node, text, tls_hint(text));
    }
  }

  [[noreturn]] void throw_error() {
    const unsigned number = ::mysql_errno(connection_);
    const std::string text = fmt::format("{} ({})", ::mysql_error(connection_), number);
    const ResponseClass meaning =
        outcomes_.classify({std::to_string(number), ::mysql_sqlstate(connection_)});
    if (meaning == ResponseClass::unknown) socket_.hang_up();
    throw_sql_error(meaning, text, ::mysql_sqlstate(connection_));
  }

  // Returns which of the events that the library waits for has come.
  asio::awaitable<int> wait(int status) {
    const bool to_read = (status & MYSQL_WAIT_READ) != 0;
    co_await socket_.wait(::mysql_get_socket(connection_), to_read);
    co_return to_read ? MYSQL_WAIT_READ : MYSQL_WAIT_WRITE;
  }

  ClientContext place_;
  ClientSettings settings_;
  MysqlLogin login_;
  ResponseClassifier outcomes_;
  LibrarySocket socket_;
  ClientConnection probe_;
  MYSQL* connection_ = nullptr;
};

}  // namespace

ClientMaker mysql_client(const ClientSettings& given) {
  const ClientSettings settings = with_login(given);
  const Options& options = settings.options;
  const Key keys = declared::table("client", "", declared::mysql_keys());
  const MysqlLogin login{options.text("user", "root"), settings.password,
                         keys.at("database").text(options), options.text("isolation", ""),
                         !options.has("database")};
  if (std::ranges::count(keys.at("isolation").choices, login.isolation) == 0) {
    throw options.error(
        "isolation",
        fmt::format("unknown isolation level \"{}\" in `client.isolation`", login.isolation),
        "write read committed, repeatable read or serializable");
  }
  const ResponseClassifier outcomes(mysql_outcomes(), options);
  return sql_client(settings, SqlDialect::mysql,
                    [settings, login, outcomes](const ClientContext& place) {
                      return std::make_unique<MysqlSession>(place, settings, login, outcomes);
                    });
}

}  // namespace faultrig::live
