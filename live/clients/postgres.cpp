#include "live/clients/postgres.hpp"

#include <fmt/format.h>
#include <libpq-fe.h>
#include <sys/socket.h>

#include <algorithm>
#include <memory>

#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/lazy_library.hpp"
#include "live/clients/client_keys.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/library_environment.hpp"
#include "live/clients/library_socket.hpp"
#include "live/clients/node_lookup.hpp"
#include "live/clients/sql.hpp"
#include "live/clients/tls.hpp"

#define PQclear FAULTRIG_LAZY(pq, PQclear)
#define PQcmdStatus FAULTRIG_LAZY(pq, PQcmdStatus)
#define PQcmdTuples FAULTRIG_LAZY(pq, PQcmdTuples)
#define PQconnectPoll FAULTRIG_LAZY(pq, PQconnectPoll)
#define PQconnectStart FAULTRIG_LAZY(pq, PQconnectStart)
#define PQconnectionNeedsPassword FAULTRIG_LAZY(pq, PQconnectionNeedsPassword)
#define PQconsumeInput FAULTRIG_LAZY(pq, PQconsumeInput)
#define PQerrorMessage FAULTRIG_LAZY(pq, PQerrorMessage)
#define PQescapeLiteral FAULTRIG_LAZY(pq, PQescapeLiteral)
#define PQfinish FAULTRIG_LAZY(pq, PQfinish)
#define PQflush FAULTRIG_LAZY(pq, PQflush)
#define PQfreemem FAULTRIG_LAZY(pq, PQfreemem)
#define PQfname FAULTRIG_LAZY(pq, PQfname)
#define PQftable FAULTRIG_LAZY(pq, PQftable)
#define PQftype FAULTRIG_LAZY(pq, PQftype)
#define PQgetResult FAULTRIG_LAZY(pq, PQgetResult)
#define PQgetisnull FAULTRIG_LAZY(pq, PQgetisnull)
#define PQgetlength FAULTRIG_LAZY(pq, PQgetlength)
#define PQgetvalue FAULTRIG_LAZY(pq, PQgetvalue)
#define PQisBusy FAULTRIG_LAZY(pq, PQisBusy)
#define PQnfields FAULTRIG_LAZY(pq, PQnfields)
#define PQntuples FAULTRIG_LAZY(pq, PQntuples)
#define PQresultErrorField FAULTRIG_LAZY(pq, PQresultErrorField)
#define PQresultErrorMessage FAULTRIG_LAZY(pq, PQresultErrorMessage)
#define PQresultStatus FAULTRIG_LAZY(pq, PQresultStatus)
#define PQsendQuery FAULTRIG_LAZY(pq, PQsendQuery)
#define PQsetErrorVerbosity FAULTRIG_LAZY(pq, PQsetErrorVerbosity)
#define PQsetNoticeProcessor FAULTRIG_LAZY(pq, PQsetNoticeProcessor)
#define PQsetnonblocking FAULTRIG_LAZY(pq, PQsetnonblocking)
#define PQsocket FAULTRIG_LAZY(pq, PQsocket)
#define PQsslStruct FAULTRIG_LAZY(pq, PQsslStruct)
#define PQstatus FAULTRIG_LAZY(pq, PQstatus)
#define PQtransactionStatus FAULTRIG_LAZY(pq, PQtransactionStatus)

namespace faultrig::live {
namespace {

namespace asio = boost::asio;

struct FreeResult {
  void operator()(PGresult* result) const { ::PQclear(result); }
};
using PostgresResult = std::unique_ptr<PGresult, FreeResult>;

// The first line says what happened, the others what it may mean.
[[noreturn]] void lose_postgres(const PGconn* connection) {
  const std::string why = ::PQerrorMessage(connection);
  throw ConnectionLost(why.empty() ? "the connection was lost" : why.substr(0, why.find('\n')));
}

std::string as_postgres_word(std::string_view text) {
  std::string word = "'";
  for (const char c : text) {
    if (c == '\'' || c == '\\') word += '\\';
    word += c;
  }
  return word + "'";
}

// The ids of the built-in types are fixed (src/include/catalog/pg_type.dat).
SqlType postgres_type(Oid type) {
  constexpr Oid boolean = 16, json = 114, jsonb = 3802;
  // int8, int2, int4, oid, xid, float4, float8, numeric and xid8
  constexpr Oid numbers[] = {20, 21, 23, 26, 28, 700, 701, 1700, 5069};
  if (type == boolean) return SqlType::boolean;
  if (type == json || type == jsonb) return SqlType::json;
  return std::ranges::count(numbers, type) > 0 ? SqlType::number : SqlType::text;
}

class PostgresSession final : public SqlSession {
 public:
  PostgresSession(const ClientContext& place, ClientSettings settings, std::string login,
                  ResponseClassifier outcomes)
      : place_(place),
        settings_(std::move(settings)),
        login_(std::move(login)),
        isolation_(settings_.options.text("isolation", "")),
        outcomes_(std::move(outcomes)),
        socket_(place.loop) {}
  ~PostgresSession() override { end(); }

  asio::awaitable<void> connect(NodeAddress address) override {
    const bool is_there = connection_ != nullptr && ::PQstatus(connection_) == CONNECTION_OK;
    if (is_there && !socket_.is_hung_up()) co_return;
    end();
    std::string words =
        fmt::format("{} hostaddr={} port={} gssencmode=disable", login_, address.ip, address.port);
    bool is_verified = settings_.tls == nullptr;
    if (!is_verified) {
      words += " host=" + as_postgres_word(certificate_names(place_, settings_, address).front());
    }
    connection_step([&] { connection_ = ::PQconnectStart(words.c_str()); });
    if (connection_ == nullptr) throw std::bad_alloc();
    ::PQsetErrorVerbosity(connection_, PQERRORS_VERBOSE);  // the only way to a login's SQLSTATE
    PostgresPollingStatusType state = PGRES_POLLING_WRITING;
    while (state != PGRES_POLLING_OK) {
      if (state == PGRES_POLLING_FAILED || ::PQstatus(connection_) == CONNECTION_BAD) {
        refuse_login(address);
      }
      co_await socket_.wait(::PQsocket(connection_), state == PGRES_POLLING_READING);
      socket_.release();  // libpq may replace its socket at every step, under the same number
      connection_step([&] { state = ::PQconnectPoll(connection_); });
      // It returns between the handshake and the startup message.
      if (!is_verified) is_verified = verify_server(address);
    }
    if (!is_verified) refuse_tls(address, TlsError("this libpq does not use OpenSSL", ""));
    ::PQsetErrorVerbosity(connection_, PQERRORS_DEFAULT);
    ::PQsetnonblocking(connection_, 1);
    ::PQsetNoticeProcessor(
        connection_, [](void*, const char*) {}, nullptr);
    if (isolation_.empty()) co_return;
    node_ = name_of_server(place_, settings_, address);
    try {
      std::string question = "SHOW transaction_isolation";
      const SqlRows level = co_await run_and_commit(std::move(question));
      expect_level(level);
    } catch (const SqlRefusal&) {
      close();
      throw;
    }
  }

  // Each transaction names its level. A pooler may drop the options of a login, and may give every
  // transaction another session, where a session's setting would also affect its other users.
  asio::awaitable<void> begin() override {
    if (isolation_.empty()) co_return co_await SqlSession::begin();
    std::string statements =
        fmt::format("BEGIN ISOLATION LEVEL {}; SHOW transaction_isolation", isolation_);
    const SqlRows level = co_await run(std::move(statements));
    expect_level(level);
  }

  // The statements of one message are one transaction.
  asio::awaitable<SqlRows> run_and_commit(std::string statement) override {
    if (isolation_.empty()) return run(std::move(statement));
    return run(fmt::format("SET TRANSACTION ISOLATION LEVEL {}; {}", isolation_, statement));
  }

  asio::awaitable<SqlRows> run(std::string statement) override {
    if (::PQsendQuery(connection_, statement.c_str()) == 0) lose_postgres(connection_);
    while (true) {
      const int left = ::PQflush(connection_);
      if (left < 0) lose_postgres(connection_);
      if (left == 0) break;
      // A server that waits for us to read takes nothing more.
      co_await socket_.wait_for_either(::PQsocket(connection_));
      if (::PQconsumeInput(connection_) == 0) lose_postgres(connection_);
    }
    SqlRows told;
    std::string refused, code;
    while (true) {
      while (::PQisBusy(connection_) != 0) {
        co_await socket_.wait(::PQsocket(connection_), true);
        if (::PQconsumeInput(connection_) == 0) lose_postgres(connection_);
      }
      const PostgresResult result(::PQgetResult(connection_));
      if (result == nullptr) break;
      take(*result, told, refused, code);
    }
    if (refused.empty()) co_return told;
    const ResponseClass meaning = outcomes_.classify({code});
    if (meaning == ResponseClass::unknown) socket_.hang_up();
    throw_sql_error(meaning, refused, code);
  }

  // libpq closes the socket only at the next request, and a transaction keeps its locks until then.
  void close() override {
    socket_.hang_up();
    if (connection_ == nullptr) return;
    const PGTransactionStatusType status = ::PQtransactionStatus(connection_);
    if (status == PQTRANS_INTRANS || status == PQTRANS_INERROR)
      ::shutdown(::PQsocket(connection_), SHUT_RDWR);
  }

  std::string quoted(std::string_view text) override {
    char* made = ::PQescapeLiteral(connection_, text.data(), text.size());
    if (made == nullptr) throw SqlRefusal(::PQerrorMessage(connection_), false);
    std::string literal(made);
    ::PQfreemem(made);
    return literal;
  }
  std::string standby_query() override { return "SELECT pg_is_in_recovery()::int"; }
  // Logical replication does not copy sequences, so serial keys would collide between writers.
  std::string generated_key() override {
    return "TEXT PRIMARY KEY DEFAULT md5(random()::text || clock_timestamp()::text)";
  }
  std::string upsert(const std::string& table, const std::string& key,
                     const std::string& value) override {
    return fmt::format(
        "INSERT INTO {0} VALUES ({1}, {2}) ON CONFLICT (k) DO UPDATE SET v = "
        "excluded.v",
        table, key, value);
  }

 private:
  void connection_step(const std::function<void()>& step) const {
    const HiddenDatabaseVariables hidden;
    in_client_namespace(place_, step);
  }

  void end() {
    socket_.release();
    if (connection_ != nullptr) ::PQfinish(connection_);
    connection_ = nullptr;
  }

  void expect_level(const SqlRows& shown) const {
    const bool has_level = !shown.rows.empty() && !shown.rows.front().empty();
    expect_isolation(node_, isolation_, has_level ? shown.rows.front().front() : "");
  }

  bool verify_server(const NodeAddress& address) {
    try {
      return settings_.tls->verify(static_cast<ssl_st*>(::PQsslStruct(connection_, "OpenSSL")),
                                   certificate_names(place_, settings_, address));
    } catch (const TlsError& error) {
      refuse_tls(address, error);
    }
  }

  [[noreturn]] void refuse_tls(const NodeAddress& address, const TlsError& error) {
    socket_.hang_up();
    settings_.run->note_rejection("cannot establish TLS with",
                                  name_of_server(place_, settings_, address), error.what(),
                                  error.hint);
    throw ConnectionLost(fmt::format("TLS: {}", error.what()));
  }

  // A server that says why it rejects us was reached; otherwise there is no connection.
  void refuse_login(const NodeAddress& address) {
    const std::string all = ::PQerrorMessage(connection_);
    const auto line_from = [&](std::string_view words) {
      const std::size_t at = std::min(all.find(words), all.size());
      return all.substr(at, all.find('\n', at) - at);
    };
    const std::string node = name_of_server(place_, settings_, address);
    const std::string fatal = line_from("FATAL");
    if (fatal.starts_with("FATAL:  28000")) {  // pg_hba.conf, a missing role or certificate
      settings_.run->note_failed_login(node, fatal, "`client.user` and the TLS options");
    } else if (fatal.starts_with("FATAL:  28")) {
      settings_.run->note_failed_login(node, fatal);
    } else if (::PQconnectionNeedsPassword(connection_) != 0) {
      settings_.run->note_failed_login(node, "it requires a password");
    } else if (const std::string reply = line_from("received invalid response"); !reply.empty()) {
      settings_.run->note_rejection("cannot connect to", node, reply,
                                    "check `client.protocol` and the port");
    }
    if (!fatal.empty()) {
      socket_.hang_up();
      throw SqlRefusal(fatal, false);
    }
    for (const char* words : {"server does not support SSL", "SSL error", "private key file"}) {
      const std::string cause = line_from(words);
      // OpenSSL 3 reports a connection that was cut as an error of its own.
      if (cause.empty() || cause.find("eof") != cause.npos || settings_.tls == nullptr) continue;
      refuse_tls(address, TlsError(cause, tls_hint(cause)));
    }
    lose_postgres(connection_);
  }

  // An error that ends the connection may come after the commit.
  void take(const PGresult& result, SqlRows& told, std::string& refused, std::string& code) {
    const ExecStatusType status = ::PQresultStatus(&result);
    if (status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE) {
      const char* severity = ::PQresultErrorField(&result, PG_DIAG_SEVERITY_NONLOCALIZED);
      // PostgreSQL before 9.6, and some servers that imitate it, send only the older field.
      if (severity == nullptr) severity = ::PQresultErrorField(&result, PG_DIAG_SEVERITY);
      if (severity == nullptr || std::string_view(severity) != "ERROR") {
        socket_.hang_up();
        throw ConnectionLost(std::string(strings::trim_end(::PQresultErrorMessage(&result), "\n")));
      }
      refused = std::string(strings::trim_end(::PQresultErrorMessage(&result), "\n"));
      const char* state = ::PQresultErrorField(&result, PG_DIAG_SQLSTATE);
      code = state == nullptr ? "" : state;
      return;
    }
    const std::string_view command = ::PQcmdStatus(const_cast<PGresult*>(&result));
    const std::string_view name = ::PQnfields(&result) > 0 ? ::PQfname(&result, 0) : "";
    const bool is_auxiliary = (name.starts_with("pg_") || name == "set_config") &&
                              ::PQftable(&result, 0) == InvalidOid;  // a call, not a column
    // A COMMIT keeps the count of the statement before it, and a notification or a setting that
    // of a write.
    const bool has_no_count =
        is_auxiliary || command == "NOTIFY" || command == "SET" || command == "LOCK TABLE";
    if (command != "COMMIT" && !(told.counts_writes && has_no_count)) {
      told.changed =
          whole<std::uint64_t>(::PQcmdTuples(const_cast<PGresult*>(&result))).value_or(0);
      told.counts_writes = command.starts_with("INSERT") || command.starts_with("UPDATE") ||
                           command.starts_with("DELETE") || command.starts_with("MERGE");
    }
    told.is_query = told.is_query || status == PGRES_TUPLES_OK;
    if (::PQnfields(&result) > 0 && !is_auxiliary) {
      const std::size_t begin = told.rows.size();
      told.results.push_back({begin, begin + static_cast<std::size_t>(::PQntuples(&result))});
    }
    for (int row = 0; row < ::PQntuples(&result); ++row) {
      std::vector<std::string>& fields = told.rows.emplace_back();
      for (int column = 0; column < ::PQnfields(&result); ++column) {
        fields.emplace_back(::PQgetvalue(&result, row, column),
                            static_cast<std::size_t>(::PQgetlength(&result, row, column)));
        told.types.push_back(::PQgetisnull(&result, row, column) != 0
                                 ? SqlType::null
                                 : postgres_type(::PQftype(&result, column)));
      }
    }
  }

  ClientContext place_;
  ClientSettings settings_;
  std::string login_;
  std::string isolation_;  // empty: the server's default
  std::string node_;
  ResponseClassifier outcomes_;
  LibrarySocket socket_;
  PGconn* connection_ = nullptr;
};

}  // namespace

ClientMaker postgres_client(const ClientSettings& given) {
  const ClientSettings settings = with_login(given);
  const Options& options = settings.options;
  const Key keys = declared::table("client", "", declared::postgres_keys());
  const std::string isolation = keys.at("isolation").text(options);
  if (std::ranges::count(keys.at("isolation").choices, isolation) == 0) {
    throw options.error(
        "isolation", fmt::format("unknown isolation level \"{}\" in `client.isolation`", isolation),
        "write read committed, repeatable read or serializable");
  }
  std::string login =
      fmt::format("user={} dbname={}", as_postgres_word(options.text("user", "postgres")),
                  as_postgres_word(keys.at("database").text(options)));
  if (!settings.password.empty()) login += " password=" + as_postgres_word(settings.password);
  if (settings.tls != nullptr) {
    // We verify the server ourselves. A file that cannot exist keeps libpq from doing so as well.
    login += " sslmode=require sslrootcert=/dev/null/none";
    if (!settings.tls->cert_file().empty()) {
      login += fmt::format(" sslcert={} sslkey={}", as_postgres_word(settings.tls->cert_file()),
                           as_postgres_word(settings.tls->key_file()));
    }
  } else if (options.has("tls")) {
    login += " sslmode=disable";
  }
  const ResponseClassifier outcomes(postgres_outcomes(), options);
  return sql_client(settings, SqlDialect::postgres,
                    [settings, login, outcomes](const ClientContext& place) {
                      return std::make_unique<PostgresSession>(place, settings, login, outcomes);
                    });
}

}  // namespace faultrig::live
