#include "live/clients/sql.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <cctype>
#include <map>
#include <utility>

#include "checkers/history/json.hpp"
#include "live/clients/client_keys.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/raw_requests.hpp"
#include "live/clients/sql_forms.hpp"

// Coroutines take their arguments by value: they go on when the caller's are gone.
// NOLINTBEGIN(performance-unnecessary-value-param)
namespace faultrig::live {
namespace {

namespace asio = boost::asio;

Value ok(const std::string& type) { return Value::map({{"type", type + "_ok"}}); }

Value first_value(const SqlRows& told) {
  return told.rows.empty() ? Value() : parse_json(told.rows.front().at(0));
}

std::int64_t whole_number(const SqlRows& told) {
  const Value value = first_value(told);
  if (!value.is_integer()) throw ProtocolError("expected a number from the database");
  return value.as_integer();
}

enum class ReadFrom { primary, replica, any };

ReadFrom read_from_option(const Options& options) {
  const std::string name = declared::client().at("read_from").text(options);
  if (name == "primary") return ReadFrom::primary;
  if (name != "replica" && name != "any") {
    throw options.error("read_from",
                        fmt::format("unknown value \"{}\" in `client.read_from`", name),
                        "write primary, replica or any");
  }
  if (!options.boolean("primary", false)) {
    throw options.error("read_from", "`client.read_from` needs clients that find the primary",
                        "set `client.primary = true`");
  }
  return name == "any" ? ReadFrom::any : ReadFrom::replica;
}

bool is_read_only_request(const Value& body) {
  const Value& steps = body.field_or_nil("txn");
  if (!steps.is_list()) return body.string_or("type", "") == "read";
  return std::ranges::all_of(
      steps.as_list(), [](const Value& step) { return is_sql_step(step) && is_sql_read(step); });
}

// What the clients of a run know beyond one conversation.
struct SqlKnowledge : SqlAccess {
  explicit SqlKnowledge(SqlAccess access)
      : SqlAccess(std::move(access)),
        forms(dialect, settings),
        layout(dialect, settings),
        read_from(read_from_option(settings.options)),
        isolation(settings.options.text("isolation", "")),
        rng(Random(settings.seed.value_or(0)).fork("sql steps")) {
    layout.has_index = forms.has("secondary-index");
    layout.has_several_tables = forms.has("tables");
  }

  SqlFormMix forms;
  SqlLayout layout;
  ReadFrom read_from;
  std::string isolation;
  Random rng;
  std::uint64_t schema_changes = 0;  // that were sent
  bool has_tables = false;           // some client has found or made them
  bool is_described = false;         // some client has asked for the server's version
  struct Search {
    std::size_t steps = 0;   // from the client's own node to the one that it asks
    bool is_futile = false;  // that one was asked, and has not shown to have the role
  };
  std::map<std::pair<int, bool>, Search> searches;  // by worker, and whether it is for a standby
};

class SqlConversation final : public ProtocolSession {
 public:
  SqlConversation(const ClientContext& place, std::shared_ptr<SqlKnowledge> known)
      : place_(place),
        known_(std::move(known)),
        settings_(known_->settings),
        transcriber_(settings_.run->transcriber),
        seeks_primary_(settings_.options.boolean("primary", false)),
        pause_(place.loop) {}

  asio::awaitable<Value> invoke(const std::string& node, const Value& body) override {
    choose_session(body);
    step_ = 0;
    form_ = {};
    sent_ = transcriber_.requests_of(place_.worker);
    std::string refused;
    ErrorCode code = ErrorCode::abort;
    try {
      const std::string server = seeks_primary_ ? next_server(node) : node;
      const NodeAddress address = client_address(place_, settings_, server);
      set_unsent_reason("not logged in");
      co_await session_->connect(address);
      if (seeks_primary_) co_await expect_role();
      set_unsent_reason("no tables yet");
      co_await expect_tables();
      co_await describe_server();
      set_unsent_reason("not committed");
      Value answer = co_await serve(body);
      co_return answer;
    } catch (const SqlRefusal& error) {
      refused = error.what();
      if (error.is_conflict) code = ErrorCode::txn_conflict;
    }
    // A transaction that was refused is over on some databases and waits for its end on others.
    // Conflicts are frequent, and a new connection for each would cost more than the load.
    if (in_transaction_ && code == ErrorCode::txn_conflict && !may_have_been_sent()) {
      try {
        co_await roll_back();
      } catch (const SqlRefusal&) {
        session_->close();
      }
    }
    if (std::exchange(in_transaction_, false)) session_->close();
    co_return error_response_body(code, refused);
  }
  // An isolated primary may keep its role and block all writes, so the search goes on.
  void hang_up() override {
    pause_.cancel();
    for (const Connection& connection : connections_) {
      if (connection.session != nullptr) connection.session->close();
    }
    if (seeks_primary_) search().is_futile = true;
  }
  // Making tables takes longer than a request on a busy machine.
  std::chrono::milliseconds extra_time() const override {
    return std::chrono::seconds(known_->has_tables ? 0 : 10);
  }

 private:
  struct Connection {
    std::unique_ptr<SqlSession> session;
    bool has_tables = false;
  };

  void choose_session(const Value& body) {
    const ReadFrom from = known_->read_from;
    wants_standby_ = from != ReadFrom::primary && is_read_only_request(body) &&
                     (from == ReadFrom::replica || known_->rng.chance({1, 2}));
    if (connection().session == nullptr) connection().session = known_->maker(place_);
    session_ = connection().session.get();
  }
  Connection& connection() { return connections_.at(wants_standby_ ? 1 : 0); }
  SqlKnowledge::Search& search() { return known_->searches[{place_.worker, wants_standby_}]; }

  std::string next_server(const std::string& own) {
    const std::vector<std::string>& nodes = settings_.nodes;
    if (search().is_futile) {
      ++search().steps;
      session_->close();
    }
    search().is_futile = true;
    const auto first = static_cast<std::size_t>(std::ranges::find(nodes, own) - nodes.begin());
    set_server(nodes.at((first + search().steps) % nodes.size()));
    return server();
  }

  // Asked before every request: a connection may have been made anew, or the server demoted.
  asio::awaitable<void> expect_role() {
    std::string question = session_->standby_query();
    const SqlRows told = co_await session_->run(std::move(question));
    if ((whole_number(told) != 0) != wants_standby_) {
      throw SqlRefusal(wants_standby_ ? "this node is the primary" : "this node is a standby",
                       false);
    }
    search().is_futile = false;
  }

  asio::awaitable<void> describe_server() {
    if (std::exchange(known_->is_described, true)) co_return;
    SqlSetup& setup = transcriber_.sql;
    setup.protocol = known_->dialect == SqlDialect::postgres ? "postgres" : "mysql";
    setup.isolation = known_->isolation;
    setup.schema = schema();
    setup.forms = known_->forms.names();
    if (!transcriber_.is_on()) co_return;
    const SqlRows told = co_await session_->run("SELECT version()");
    if (!told.rows.empty())
      setup.server = printable(settings_.run->secrets.masked(told.rows[0].at(0)));
  }

  // --- statements that go into the transcript ---

  // Awaits `running`, which sends the statement.
  asio::awaitable<SqlRows> transcribe(std::string statement, asio::awaitable<SqlRows> running) {
    const Transcriber::Requests sent = sent_;
    const std::size_t index = sent->size();
    sent->push_back({transcriber_.now(), std::nullopt, printable(statement, 400), "", step_,
                     form_.name, form_.by_index});
    const auto answer = [&](std::string response) {
      sent->at(index).answered = transcriber_.now();
      sent->at(index).response = std::move(response);
    };
    try {
      SqlRows told = co_await std::move(running);
      if (transcriber_.is_on()) answer(sql_result_text(statement, told));
      co_return told;
    } catch (const SqlRefusal& error) {
      const std::string_view text = error.what();
      answer(std::string(text.substr(0, text.find('\n'))));
      throw;
    }
  }
  asio::awaitable<SqlRows> send(const std::string& statement) {
    return transcribe(statement, session_->run(statement));
  }

  std::string table(std::string_view name) const {
    return fmt::format("{}_{}", settings_.prefix, name);
  }

  asio::awaitable<Value> serve(const Value& body) {
    const std::string type = body.string_or("type", "");
    if (settings_.workload == "bank") co_return co_await serve_bank(type, body);
    if (settings_.workload == "set") co_return co_await serve_set(type, body);
    if (settings_.workload == "counter") co_return co_await serve_counter(type, body);
    if (type == "txn") co_return co_await serve_transaction(body);
    co_return co_await serve_register(type, body);
  }

  // The statement by which the operation happens.
  asio::awaitable<SqlRows> decide(const std::string& statement) {
    mark_sent();
    return transcribe(statement, session_->run_and_commit(statement));
  }

  std::string key_of(const Value& key) const { return session_->quoted(key.to_string()); }
  std::string text_of(const Value& value) const { return session_->quoted(value.to_string()); }

  asio::awaitable<Value> serve_register(std::string type, const Value& body) {
    const std::string key = key_of(body.field_or_nil("key"));
    if (type == "read") {
      const SqlRows told =
          co_await decide(fmt::format("SELECT v FROM {} WHERE k = {}", table("register"), key));
      co_return Value::map({{"type", "read_ok"}, {"value", first_value(told)}});
    }
    std::string statement;
    if (type == "write")
      statement = session_->upsert(table("register"), key, text_of(body.field_or_nil("value")));
    if (type == "delete")
      statement = fmt::format("DELETE FROM {} WHERE k = {}", table("register"), key);
    if (type == "cas") {
      statement =
          fmt::format("UPDATE {} SET v = {} WHERE k = {} AND v = {}", table("register"),
                      text_of(body.field_or_nil("to")), key, text_of(body.field_or_nil("from")));
    }
    if (statement.empty()) co_return unsupported_response(body);
    const SqlRows told = co_await decide(statement);
    if (type == "cas" && told.changed == 0) {
      co_return error_response_body(ErrorCode::precondition_failed,
                                    "the current value is different");
    }
    co_return ok(type);
  }

  asio::awaitable<Value> serve_set(std::string type, const Value& body) {
    if (type == "add") {
      const std::string element = text_of(body.field_or_nil("element"));
      co_await decide(fmt::format("INSERT INTO {} (e) VALUES ({})", table("set"), element));
      co_return ok(type);
    }
    if (type != "read") co_return unsupported_response(body);
    const SqlRows told = co_await decide("SELECT e FROM " + table("set"));
    Value::List elements;
    for (const auto& row : told.rows) elements.push_back(parse_json(row.at(0)));
    co_return Value::map({{"type", "read_ok"}, {"value", Value(std::move(elements))}});
  }

  asio::awaitable<Value> serve_counter(std::string type, const Value& body) {
    if (type == "add") {
      const std::int64_t delta = body.field_or_nil("delta").as_integer();
      co_await decide(fmt::format("UPDATE {} SET sum = sum + ({})", table("counter"), delta));
      co_return ok(type);
    }
    if (type != "read") co_return unsupported_response(body);
    const SqlRows told = co_await decide("SELECT sum FROM " + table("counter"));
    co_return Value::map({{"type", "read_ok"}, {"value", whole_number(told)}});
  }

  // Until the COMMIT is sent nothing can have happened.
  asio::awaitable<void> begin_transaction() {
    in_transaction_ = true;
    const std::string statement = begin_statement(known_->dialect, known_->isolation);
    co_await transcribe(statement, begin_session());
  }
  asio::awaitable<SqlRows> begin_session() {
    co_await session_->begin();
    co_return SqlRows();
  }
  asio::awaitable<void> end_transaction(std::string statement) {
    step_ = 0;
    form_ = {};
    co_await send(statement);
    in_transaction_ = false;
  }
  asio::awaitable<void> commit() {
    mark_sent();
    return end_transaction("COMMIT");
  }
  asio::awaitable<void> roll_back() { return end_transaction("ROLLBACK"); }

  asio::awaitable<std::int64_t> balance_of(std::int64_t account) {
    const SqlRows told = co_await send(
        fmt::format("SELECT balance FROM {} WHERE account = {}", table("bank"), account));
    co_return whole_number(told);
  }
  asio::awaitable<void> set_balance(std::int64_t account, std::int64_t balance) {
    co_await send(fmt::format("UPDATE {} SET balance = {} WHERE account = {}", table("bank"),
                              balance, account));
  }

  asio::awaitable<Value> serve_bank(std::string type, const Value& body) {
    if (type == "read") {
      const SqlRows told = co_await decide("SELECT account, balance FROM " + table("bank"));
      Value::Map balances;
      for (const auto& row : told.rows) balances.emplace_back(row.at(0), parse_json(row.at(1)));
      co_return Value::map({{"type", "read_ok"}, {"balances", Value(std::move(balances))}});
    }
    if (type != "transfer") co_return unsupported_response(body);
    const std::int64_t from = body.field_or_nil("from").as_integer(),
                       to = body.field_or_nil("to").as_integer(),
                       amount = body.field_or_nil("amount").as_integer();
    co_await begin_transaction();
    const std::int64_t has = co_await balance_of(from);
    const std::int64_t gets = co_await balance_of(to);
    if (has < amount) {
      co_await roll_back();
      co_return error_response_body(ErrorCode::precondition_failed, "insufficient funds");
    }
    co_await set_balance(from, has - amount);
    co_await set_balance(to, gets + amount);
    co_await commit();
    co_return ok(type);
  }

  asio::awaitable<Value> serve_transaction(const Value& body) {
    const Value::List& steps = body.field_or_nil("txn").as_list();
    if (!std::ranges::all_of(steps, is_sql_step)) co_return unsupported_response(body);
    const bool is_read_only = is_read_only_request(body);
    if (!is_read_only && known_->forms.has("schema-changes") && known_->rng.chance({1, 50})) {
      co_await change_schema();
    }
    Value::List done;
    co_await begin_transaction();
    for (const Value& access : steps) {
      step_ = done.size();
      form_ = known_->forms.draw(access, is_read_only, known_->rng);
      SqlStep step(known_->layout, access, form_,
                   [this](std::string_view text) { return session_->quoted(text); });
      while (!step.is_done()) co_await advance(step);
      done.push_back(step.result());
      if (known_->forms.has("pauses") && known_->rng.chance({1, 4})) co_await pause(steps.size());
    }
    co_await commit();
    co_return Value::map({{"type", "txn_ok"}, {"txn", Value(std::move(done))}});
  }

  asio::awaitable<void> advance(SqlStep& step) {
    SqlRows told;
    try {
      told = co_await send(step.statement());
    } catch (const SqlRefusal& error) {
      if (step.recovers_from(error)) co_return;
      drop_if_unsupported(form_.name, error);
      throw;
    }
    step.take(told);
  }

  bool drop_if_unsupported(const std::string& form, const SqlRefusal& error) {
    if (!is_unsupported_sql(error)) return false;
    const std::string text = settings_.run->secrets.masked(error.what());
    if (known_->forms.drop(form)) {
      transcriber_.sql.dropped[form] = printable(text.substr(0, text.find('\n')));
    }
    return true;
  }

  // All pauses of a transaction together stay far below the timeout.
  asio::awaitable<void> pause(std::size_t steps) {
    const Duration max = std::min<Duration>(std::chrono::milliseconds(20),
                                            Duration(place_.timeout) / (4 * std::int64_t(steps)));
    pause_.expires_after(known_->rng.between(Duration(), max));
    co_await pause_.async_wait(asio::use_awaitable);
  }

  // One may fail because the one before it did. The transaction goes on in any case.
  asio::awaitable<void> change_schema() {
    const std::string statement = known_->layout.schema_change(known_->schema_changes++);
    try {
      co_await send(statement);
      ++transcriber_.sql.schema_changes;
    } catch (const SqlRefusal&) {
      co_return;
    }
  }

  // --- tables ---

  asio::awaitable<void> expect_tables() {
    if (connection().has_tables) co_return;
    const bool there = co_await has_tables();
    if (!there) co_await make_tables();
    connection().has_tables = known_->has_tables = true;
  }

  asio::awaitable<bool> has_tables() {
    try {
      // The last one that is made.
      const SqlRows told = co_await session_->run("SELECT count(*) FROM " + table("ready"));
      co_return whole_number(told) > 0;
    } catch (const SqlRefusal&) {
      co_return false;
    }
  }

  std::vector<std::string> schema() {
    const auto create = [&](const char* name, const std::string& columns) {
      return std::vector{fmt::format("CREATE TABLE IF NOT EXISTS {} ({})", table(name), columns)};
    };
    const std::string& workload = settings_.workload;
    // Some servers require a primary key. It is not the element, which may arrive twice.
    if (workload == "set") return create("set", "id " + session_->generated_key() + ", e TEXT");
    if (workload == "counter") return create("counter", "id INT PRIMARY KEY, sum BIGINT");
    if (workload == "bank") return create("bank", "account INT PRIMARY KEY, balance BIGINT");
    return known_->layout.schema();
  }

  // When several clients make them at once, one succeeds. The others are refused, and look again
  // with their next request.
  asio::awaitable<void> make_tables() {
    std::vector<std::string> statements = schema();
    statements.insert(
        statements.end(),
        {fmt::format("CREATE TABLE IF NOT EXISTS {} (id INT PRIMARY KEY)", table("ready")), "BEGIN",
         fmt::format("INSERT INTO {} VALUES (1)", table("ready"))});
    if (settings_.workload == "counter") {
      statements.push_back(fmt::format("INSERT INTO {} VALUES (1, 0)", table("counter")));
    }
    for (int account = 0; settings_.workload == "bank" && account < settings_.accounts; ++account) {
      statements.push_back(fmt::format("INSERT INTO {} VALUES ({}, {})", table("bank"), account,
                                       account == 0 ? settings_.total : 0));
    }
    statements.emplace_back("COMMIT");
    for (const std::string& statement : statements) {
      try {
        co_await session_->run(statement);
      } catch (const SqlRefusal& error) {
        if (statement.starts_with("CREATE INDEX") &&
            drop_if_unsupported("secondary-index", error)) {
          continue;
        }
        session_->close();
        throw;
      }
    }
  }

  ClientContext place_;
  std::shared_ptr<SqlKnowledge> known_;
  const ClientSettings& settings_;
  Transcriber& transcriber_;
  bool seeks_primary_;
  asio::steady_timer pause_;
  std::array<Connection, 2> connections_;  // the second is to a standby
  // The request in flight:
  bool wants_standby_ = false;
  SqlSession* session_ = nullptr;
  Transcriber::Requests sent_;
  std::size_t step_ = 0;
  SqlForm form_;
  bool in_transaction_ = false;
};

}  // namespace

void throw_sql_error(ResponseClass meaning, const std::string& text, std::string state) {
  if (meaning == ResponseClass::unknown) throw ConnectionLost(text);
  throw SqlRefusal(text, meaning == ResponseClass::conflict, std::move(state));
}

void expect_isolation(const std::string& node, const std::string& wanted, std::string reported) {
  for (char& letter : reported) {
    letter =
        letter == '-' ? ' ' : static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  }
  if (reported == wanted) return;
  throw EnvironmentError(
      "cannot set the isolation level on",
      fmt::format("{}: the clients asked for {}, but the session reports \"{}\"", node, wanted,
                  printable(reported)),
      0, "set `client.isolation` to a level that the server, and any proxy before it, supports");
}

asio::awaitable<void> SqlSession::begin() { co_await run("BEGIN"); }

bool has_sql_transactions(std::string_view workload) {
  return workload == "append" || workload == "txn" || workload == "long_fork" ||
         workload == "predicate";
}

ClientMaker sql_client(const ClientSettings& settings, SqlDialect dialect, SqlSessionMaker maker) {
  if (settings.sends_raw_requests) return raw_sql_client(settings, std::move(maker));
  settings.options.boolean("primary", false);  // refused here, with its place
  const auto known = std::make_shared<SqlKnowledge>(SqlAccess{settings, dialect, std::move(maker)});
  settings.run->sql = known;
  return session_client(
      [known](const ClientContext& place) {
        return std::make_shared<SqlConversation>(place, known);
      },
      settings.run);
}

}  // namespace faultrig::live
// NOLINTEND(performance-unnecessary-value-param)
