#include "live/clients/mysql.hpp"

#include <fmt/format.h>
#include <mariadb/mysql.h>

#include <algorithm>
#include <filesystem>
#include <memory>

#include "live/clients/conversation.hpp"
#include "live/clients/in_client_space.hpp"
#include "live/clients/library_socket.hpp"
#include "live/clients/sql.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;

struct MysqlLogin {
  std::string user, password, database, isolation;
};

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

class MysqlSession final : public SqlSession {
 public:
  MysqlSession(const ClientPlace& place, MysqlLogin login, Outcomes outcomes)
      : place_(place),
        login_(std::move(login)),
        outcomes_(std::move(outcomes)),
        socket_(place.loop) {}
  ~MysqlSession() override { end(); }

  asio::awaitable<void> connect(NodeAddress address) override {
    if (connection_ != nullptr && !socket_.is_hung_up()) co_return;
    end();
    connection_ = ::mysql_init(nullptr);
    if (connection_ == nullptr) throw std::bad_alloc();
    ::mysql_options(connection_, MYSQL_OPT_NONBLOCK, nullptr);
    if (const std::string& plugins = bundled_login_plugins(); !plugins.empty()) {
      ::mysql_options(connection_, MYSQL_PLUGIN_DIR, plugins.c_str());
    }
    const my_bool no = 0;  // later libraries ask for TLS unless they are told
    ::mysql_options(connection_, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &no);
    MYSQL* made = nullptr;
    int status = 0;
    in_client_space(place_, [&] {
      status = ::mysql_real_connect_start(&made, connection_, address.ip.c_str(),
                                          login_.user.c_str(), login_.password.c_str(),
                                          login_.database.c_str(), address.port, nullptr,
                                          CLIENT_FOUND_ROWS);  // counts rows that fit
    });
    while (status != 0) {
      const int seen = co_await wait(status);
      in_client_space(place_,
                      [&] { status = ::mysql_real_connect_cont(&made, connection_, seen); });
    }
    if (made == nullptr) {
      socket_.hang_up();
      throw_error();
    }
    if (login_.isolation.empty()) co_return;
    std::string statement = "SET SESSION TRANSACTION ISOLATION LEVEL " + login_.isolation;
    co_await run(std::move(statement));
  }

  asio::awaitable<SqlRows> run(std::string statement) override {
    int error = 0;
    int status = ::mysql_real_query_start(&error, connection_, statement.data(), statement.size());
    while (status != 0) {
      const int seen = co_await wait(status);
      status = ::mysql_real_query_cont(&error, connection_, seen);
    }
    if (error != 0) throw_error();
    MYSQL_RES* stored = nullptr;
    status = ::mysql_store_result_start(&stored, connection_);
    while (status != 0) {
      const int seen = co_await wait(status);
      status = ::mysql_store_result_cont(&stored, connection_, seen);
    }
    const std::unique_ptr<MYSQL_RES, FreeMysqlResult> result(stored);
    if (result == nullptr && ::mysql_errno(connection_) != 0) throw_error();
    SqlRows told;
    if (result == nullptr) {
      told.changed = ::mysql_affected_rows(connection_);
      co_return told;
    }
    const unsigned columns = ::mysql_num_fields(result.get());
    while (MYSQL_ROW row = ::mysql_fetch_row(result.get())) {
      const unsigned long* lengths = ::mysql_fetch_lengths(result.get());
      std::vector<std::string>& fields = told.rows.emplace_back();
      for (unsigned i = 0; i < columns; ++i) {
        fields.emplace_back(row[i] == nullptr ? "" : std::string(row[i], lengths[i]));
      }
    }
    co_return told;
  }

  void close() override { socket_.hang_up(); }

  std::string quoted(std::string_view text) override {
    std::string escaped(2 * text.size() + 1, '\0');
    escaped.resize(
        ::mysql_real_escape_string(connection_, escaped.data(), text.data(), text.size()));
    return "'" + escaped + "'";
  }
  std::string standby_question() override { return "SELECT @@read_only NOT IN ('0', 'OFF')"; }
  std::string generated_key() override { return "BIGINT AUTO_INCREMENT PRIMARY KEY"; }
  std::string upsert(const std::string& table, const std::string& key,
                     const std::string& value) override {
    return fmt::format("INSERT INTO {0} VALUES ({1}, {2}) ON DUPLICATE KEY UPDATE v = VALUES(v)",
                       table, key, value);
  }
  std::string append(const std::string& table, const std::string& key,
                     const std::string& element) override {
    return fmt::format(
        "INSERT INTO {0} VALUES ({1}, {2}) ON DUPLICATE KEY UPDATE v = CONCAT(v, ',', "
        "VALUES(v))",
        table, key, element);
  }

 private:
  void end() {
    socket_.release();
    if (connection_ != nullptr) ::mysql_close(connection_);
    connection_ = nullptr;
  }

  [[noreturn]] void throw_error() {
    const unsigned number = ::mysql_errno(connection_);
    const std::string text = fmt::format("{} ({})", ::mysql_error(connection_), number);
    const Meaning meaning = outcomes_.of({std::to_string(number), ::mysql_sqlstate(connection_)});
    if (meaning == Meaning::unknown) socket_.hang_up();
    throw_sql_error(meaning, text);
  }

  // Returns which of the events that the library waits for has come.
  asio::awaitable<int> wait(int status) {
    const bool to_read = (status & MYSQL_WAIT_READ) != 0;
    co_await socket_.wait(::mysql_get_socket(connection_), to_read);
    co_return to_read ? MYSQL_WAIT_READ : MYSQL_WAIT_WRITE;
  }

  ClientPlace place_;
  MysqlLogin login_;
  Outcomes outcomes_;
  LibrarySocket socket_;
  MYSQL* connection_ = nullptr;
};

}  // namespace

ClientMaker mysql_client(const ClientSettings& settings) {
  const Options& options = settings.options;
  const MysqlLogin login{options.text("user", "root"), options.text("password", ""),
                         options.text("database", "test"), options.text("isolation", "")};
  constexpr std::string_view levels[] = {"", "read uncommitted", "read committed",
                                         "repeatable read", "serializable"};
  if (std::ranges::count(levels, login.isolation) == 0) {
    throw options.error("isolation", fmt::format("`client.isolation` is \"{}\"", login.isolation),
                        "write read committed, repeatable read or serializable");
  }
  const Outcomes outcomes(mysql_outcomes(), options);
  return sql_client(settings, [login, outcomes](const ClientPlace& place) {
    return std::make_unique<MysqlSession>(place, login, outcomes);
  });
}

}  // namespace faultrig::live
