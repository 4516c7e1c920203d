#include "live/clients/postgres.hpp"

#include <fmt/format.h>
#include <libpq-fe.h>

#include <memory>

#include "live/clients/conversation.hpp"
#include "live/clients/in_client_space.hpp"
#include "live/clients/library_socket.hpp"
#include "live/clients/sql.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;

struct FreeResult {
  void operator()(PGresult* result) const { ::PQclear(result); }
};
using PostgresResult = std::unique_ptr<PGresult, FreeResult>;

std::string one_line(std::string text) {
  while (!text.empty() && text.back() == '\n') text.pop_back();
  return text;
}

// The first line says what happened, the others what it may mean.
[[noreturn]] void lose_postgres(const PGconn* connection) {
  const std::string why = ::PQerrorMessage(connection);
  throw LostPeer(why.empty() ? "the connection is lost" : why.substr(0, why.find('\n')));
}

class PostgresSession final : public SqlSession {
 public:
  PostgresSession(const ClientPlace& place, std::string login, Outcomes outcomes)
      : place_(place),
        login_(std::move(login)),
        outcomes_(std::move(outcomes)),
        socket_(place.loop) {}
  ~PostgresSession() override { end(); }

  asio::awaitable<void> connect(NodeAddress address) override {
    const bool is_there = connection_ != nullptr && ::PQstatus(connection_) == CONNECTION_OK;
    if (is_there && !socket_.is_hung_up()) co_return;
    end();
    const std::string words =
        fmt::format("{} hostaddr={} port={} sslmode=disable gssencmode=disable", login_, address.ip,
                    address.port);
    in_client_space(place_, [&] { connection_ = ::PQconnectStart(words.c_str()); });
    if (connection_ == nullptr) throw std::bad_alloc();
    PostgresPollingStatusType state = PGRES_POLLING_WRITING;
    while (state != PGRES_POLLING_OK) {
      // libpq may have another socket at every step.
      if (state == PGRES_POLLING_FAILED || ::PQstatus(connection_) == CONNECTION_BAD)
        refuse_login();
      co_await socket_.wait(::PQsocket(connection_), state == PGRES_POLLING_READING);
      in_client_space(place_, [&] { state = ::PQconnectPoll(connection_); });
    }
    ::PQsetnonblocking(connection_, 1);
    ::PQsetNoticeProcessor(
        connection_, [](void*, const char*) {}, nullptr);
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
    const Meaning meaning = outcomes_.of({code});
    if (meaning == Meaning::unknown) socket_.hang_up();
    throw_sql_error(meaning, refused);
  }

  void close() override { socket_.hang_up(); }

  std::string quoted(std::string_view text) override {
    char* made = ::PQescapeLiteral(connection_, text.data(), text.size());
    if (made == nullptr) throw SqlRefusal(::PQerrorMessage(connection_), false);
    std::string literal(made);
    ::PQfreemem(made);
    return literal;
  }
  std::string standby_question() override { return "SELECT pg_is_in_recovery()::int"; }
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
  std::string append(const std::string& table, const std::string& key,
                     const std::string& element) override {
    return fmt::format(
        "INSERT INTO {0} VALUES ({1}, {2}) ON CONFLICT (k) DO UPDATE SET v = "
        "{0}.v || ',' || excluded.v",
        table, key, element);
  }

 private:
  void end() {
    socket_.release();
    if (connection_ != nullptr) ::PQfinish(connection_);
    connection_ = nullptr;
  }

  // A server that says why it lets nobody in was reached; else there is no connection.
  void refuse_login() {
    const std::string why = one_line(::PQerrorMessage(connection_));
    if (why.find("FATAL") != std::string::npos) {
      socket_.hang_up();
      throw SqlRefusal(why, false);
    }
    lose_postgres(connection_);
  }

  // An error that ends the connection may come after the commit.
  void take(const PGresult& result, SqlRows& told, std::string& refused, std::string& code) {
    const ExecStatusType status = ::PQresultStatus(&result);
    if (status == PGRES_FATAL_ERROR || status == PGRES_BAD_RESPONSE) {
      const char* severity = ::PQresultErrorField(&result, PG_DIAG_SEVERITY_NONLOCALIZED);
      if (severity == nullptr || std::string_view(severity) != "ERROR") {
        socket_.hang_up();
        throw LostPeer(one_line(::PQresultErrorMessage(&result)));
      }
      refused = one_line(::PQresultErrorMessage(&result));
      const char* state = ::PQresultErrorField(&result, PG_DIAG_SQLSTATE);
      code = state == nullptr ? "" : state;
      return;
    }
    const std::string_view changed = ::PQcmdTuples(const_cast<PGresult*>(&result));
    told.changed = 0;
    for (const char digit : changed) {
      told.changed = told.changed * 10 + static_cast<std::uint64_t>(digit - '0');
    }
    for (int row = 0; row < ::PQntuples(&result); ++row) {
      std::vector<std::string>& fields = told.rows.emplace_back();
      for (int column = 0; column < ::PQnfields(&result); ++column) {
        fields.emplace_back(::PQgetvalue(&result, row, column),
                            static_cast<std::size_t>(::PQgetlength(&result, row, column)));
      }
    }
  }

  ClientPlace place_;
  std::string login_;
  Outcomes outcomes_;
  LibrarySocket socket_;
  PGconn* connection_ = nullptr;
};

std::string as_postgres_word(std::string_view text) {
  std::string word = "'";
  for (const char c : text) {
    if (c == '\'' || c == '\\') word += '\\';
    word += c;
  }
  return word + "'";
}

}  // namespace

ClientMaker postgres_client(const ClientSettings& settings) {
  const Options& options = settings.options;
  std::string isolation = options.text("isolation", "");
  if (!isolation.empty() && isolation != "read committed" && isolation != "repeatable read" &&
      isolation != "serializable") {
    throw options.error("isolation", fmt::format("`client.isolation` is \"{}\"", isolation),
                        "write read committed, repeatable read or serializable");
  }
  for (std::size_t at = 0; (at = isolation.find(' ', at)) != std::string::npos; at += 2) {
    isolation.insert(at, 1, '\\');
  }
  std::string login =
      fmt::format("user={} dbname={}", as_postgres_word(options.text("user", "postgres")),
                  as_postgres_word(options.text("database", "postgres")));
  if (options.has("password"))
    login += " password=" + as_postgres_word(options.text("password", ""));
  if (!isolation.empty()) {
    login += " options=" + as_postgres_word("-c default_transaction_isolation=" + isolation);
  }
  const Outcomes outcomes(postgres_outcomes(), options);
  return sql_client(settings, [login, outcomes](const ClientPlace& place) {
    return std::make_unique<PostgresSession>(place, login, outcomes);
  });
}

}  // namespace faultrig::live
