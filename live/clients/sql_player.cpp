#include "live/clients/sql_player.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "live/clients/conversation.hpp"
#include "live/clients/sql_forms.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;
using std::chrono::milliseconds;

// Mistaking a slow statement for a blocked one costs only a play.
constexpr milliseconds blocked_in_search{300}, blocked_in_script{3'000}, setup_timeout{20'000};

// Returns names and values. The settings of replication are left out, since they may hold a
// password.
std::string settings_query(SqlDialect dialect) {
  if (dialect == SqlDialect::postgres) {
    return "SELECT name, current_setting(name) FROM pg_settings WHERE setting <> boot_val "
           "AND source NOT IN ('default', 'override', 'client', 'session') AND category ~ "
           "'Query Tuning|Lock Management|Compatibility|Statement Behavior|Developer|Log / "
           "Settings'";
  }
  return "SHOW VARIABLES WHERE Variable_name IN "
         "('innodb_snapshot_isolation', 'wsrep_sync_wait', 'group_replication_consistency')";
}

// How far a play has come with one transaction.
struct PlayedTransaction {
  const ScheduledTransaction* plan;
  SqlSession* session = nullptr;  // null until it begins
  Value::List done = {};
  std::optional<SqlStep> step = {};
  std::size_t statements = 0;  // that the current step has sent
  std::set<Value> locked = {};
  bool has_ended = false;

  const ScheduledStep* next_step() const {
    return done.size() < plan->steps.size() ? &plan->steps[done.size()] : nullptr;
  }
  std::tuple<ScheduledTransaction::Role, Time> turn() const {
    const ScheduledStep* next = next_step();
    if (next == nullptr) return {plan->role, plan->commit.at};
    return {plan->role, next->turns.at(std::min(statements, next->turns.size() - 1)).at};
  }
  // The key that its next step locks, if any.
  std::optional<Value> wanted_lock() const {
    const ScheduledStep* next = next_step();
    if (next == nullptr || !takes_row_lock(next->access, {next->form})) return std::nullopt;
    return next->access.as_list().at(1);
  }
};

class SqlPlayer {
 public:
  SqlPlayer(std::shared_ptr<const SqlAccess> access, ClientNetwork& network)
      : access_(std::move(access)),
        isolation_(access_->settings.options.text("isolation", "")),
        place_{loop_, network, 0, setup_timeout},
        layout_(access_->dialect, access_->settings) {}

  SqlReplayResult play(const SqlSchedule& schedule, bool recreate) {
    play_ = {};
    transactions_.clear();
    for (const ScheduledTransaction& each : schedule.transactions) {
      for (const ScheduledStep& step : each.steps) {
        if (!is_sql_step(step.access)) return {};
      }
      transactions_.push_back({&each});
    }
    if (transactions_.empty()) return {};
    prepare_tables(schedule, recreate);
    if (!settings_) settings_ = read_settings();
    play_.settings = *settings_;
    timeout_ = recreate ? blocked_in_script : blocked_in_search;
    play_.is_complete = why_failed([&] {
                          while (PlayedTransaction* next = next_transaction()) advance(*next);
                        }).empty();
    return std::move(play_);
  }

 private:
  // Empty if it succeeded. Otherwise all sessions are closed, which ends their transactions.
  std::string why_failed(const std::function<void()>& work) {
    std::string why;
    try {
      work();
      return "";
    } catch (const EnvironmentError&) {
      throw;
    } catch (const std::runtime_error& error) {  // of the server or of the connection to it
      why = error.what();
    }
    sessions_.clear();
    return why.empty() ? "it failed" : why;
  }

  // Runs the event loop until `work` is done. Throws ConnectionLost after the timeout.
  void await(SqlSession& session, asio::awaitable<void> work, milliseconds timeout) {
    std::optional<std::exception_ptr> outcome;
    asio::co_spawn(loop_, std::move(work),
                   [&](const std::exception_ptr& error) { outcome = error; });
    loop_.restart();
    loop_.run_for(timeout);
    has_timed_out_ = !outcome;
    if (has_timed_out_) {
      session.close();
      loop_.run();
      throw ConnectionLost("no response");
    }
    if (*outcome) std::rethrow_exception(*outcome);
  }

  static asio::awaitable<void> store(asio::awaitable<SqlRows> running, SqlRows& rows) {
    rows = co_await std::move(running);
  }
  SqlRows run(SqlSession& session, const std::string& statement, milliseconds timeout) {
    SqlRows rows;
    await(session, store(session.run(statement), rows), timeout);
    return rows;
  }

  SqlSession& session_on(const std::string& node, std::size_t index) {
    std::unique_ptr<SqlSession>& session = sessions_[{node, index}];
    if (session == nullptr) session = access_->maker(place_);
    await(*session, session->connect(client_address(place_, access_->settings, node)),
          setup_timeout);
    return *session;
  }

  // The cluster is a new one, so its primary need not be that of the original run.
  std::string find_primary() {
    for (const std::string& node : access_->settings.nodes) {
      SqlSession& session = session_on(node, 0);
      const SqlRows told = run(session, session.standby_query(), setup_timeout);
      if (!told.rows.empty() && told.rows.front().at(0) == "0") return node;
    }
    throw ConnectionLost("there is no primary");
  }

  void prepare_tables(const SqlSchedule& schedule, bool recreate) {
    constexpr int max_attempts = 50;
    layout_.has_index = schedule.has_index;
    layout_.has_several_tables = schedule.has_several_tables;
    play_.tables = layout_.tables();
    play_.schema = layout_.schema();
    std::vector<std::string> statements;
    recreate = recreate || created_ != play_.schema;
    for (const std::string& table : play_.tables) {
      statements.push_back((recreate ? "DROP TABLE IF EXISTS " : "DELETE FROM ") + table);
    }
    if (recreate) statements.insert(statements.end(), play_.schema.begin(), play_.schema.end());
    // The server may still be electing a primary, or rolling back the last play.
    std::string why;
    for (int attempt = 0; attempt < max_attempts; ++attempt) {
      why = why_failed([&] {
        if (primary_.empty() && access_->settings.options.boolean("primary", false)) {
          primary_ = find_primary();
        }
        SqlSession& session = session_on(node_of(transactions_.front()), 0);
        for (const std::string& statement : statements) run(session, statement, setup_timeout);
      });
      if (why.empty()) created_ = play_.schema;
      if (why.empty()) return;
      if (has_timed_out_) break;
      asio::steady_timer(loop_, milliseconds(200)).wait();
    }
    throw EnvironmentError("cannot set up", "the table " + layout_.name, 0,
                           printable(access_->settings.run->secrets.masked(why)));
  }

  // Empty if the server rejects the query, as one that only imitates the protocol may.
  std::vector<std::string> read_settings() {
    std::vector<std::string> settings;
    why_failed([&] {
      SqlSession& session = session_on(node_of(transactions_.front()), 0);
      const SqlRows shown = run(session, settings_query(access_->dialect), setup_timeout);
      for (const auto& row : shown.rows) {
        settings.push_back(
            access_->settings.run->secrets.masked(fmt::format("{}", fmt::join(row, "="))));
      }
    });
    return settings;
  }

  const std::string& node_of(const PlayedTransaction& transaction) const {
    return primary_.empty() ? transaction.plan->node : primary_;
  }

  bool would_wait(const PlayedTransaction& transaction) const {
    const std::optional<Value> key = transaction.wanted_lock();
    return key && std::ranges::any_of(transactions_, [&](const PlayedTransaction& other) {
             return &other != &transaction && !other.has_ended && other.locked.contains(*key) &&
                    node_of(other) == node_of(transaction);
           });
  }

  // Null when all have ended.
  PlayedTransaction* next_transaction() {
    PlayedTransaction* next = nullptr;
    const auto rank = [&](const PlayedTransaction& each) {
      const auto [role, time] = each.turn();
      return std::tuple(role, locks_block_ && would_wait(each), time);
    };
    for (PlayedTransaction& each : transactions_) {
      if (!each.has_ended && (next == nullptr || rank(each) < rank(*next))) next = &each;
    }
    if (next == nullptr) return nullptr;
    if (std::get<1>(rank(*next))) throw ConnectionLost("a deadlock");
    const auto is_put_off = [&](const PlayedTransaction& each) {
      return !each.has_ended && each.turn() < next->turn();
    };
    if (std::ranges::any_of(transactions_, is_put_off)) play_.has_avoided_wait = true;
    return next;
  }

  std::size_t index_of(const PlayedTransaction& transaction) const {
    return static_cast<std::size_t>(&transaction - transactions_.data());
  }

  void note_event(const PlayedTransaction& transaction, EventType type) {
    Value::List requested;
    for (const ScheduledStep& step : transaction.plan->steps) requested.push_back(step.access);
    Event& event = play_.history.emplace_back();
    event.index = std::ssize(play_.history) - 1;
    event.time = milliseconds(event.index);
    event.process = static_cast<ProcessId>(index_of(transaction));
    event.type = type;
    event.f = "txn";
    event.value = type == EventType::ok ? transaction.done : requested;
  }

  // Notes the statement and its outcome in the play. Throws what the session throws.
  SqlRows send(const PlayedTransaction& transaction, const std::string& statement) {
    using Kind = ReplayedStatement::Kind;
    ReplayedStatement& played = play_.statements.emplace_back();
    played.transaction = index_of(transaction);
    played.text = statement;
    try {
      SqlRows rows = run(*transaction.session, statement, timeout_);
      if (statement.starts_with("SELECT")) played.kind = Kind::query;
      if (statement.starts_with("UPDATE") || statement.starts_with("DELETE")) {
        played.kind = Kind::update;
      }
      for (const auto& row : rows.rows)
        played.rows.push_back(fmt::format("{}", fmt::join(row, "|")));
      played.changed = rows.changed;
      played.result = sql_result_text(statement, rows);
      return rows;
    } catch (const SqlRefusal& error) {
      const std::string text = access_->settings.run->secrets.masked(error.what());
      played.kind = Kind::error;
      played.result = text.substr(0, text.find('\n'));
      throw;
    }
  }

  void begin(PlayedTransaction& transaction) {
    transaction.session = &session_on(node_of(transaction), index_of(transaction));
    note_event(transaction, EventType::invoke);
    if (access_->dialect == SqlDialect::mysql && !isolation_.empty()) {
      send(transaction, "SET TRANSACTION ISOLATION LEVEL " + isolation_);
    }
    send(transaction, begin_statement(access_->dialect, isolation_));
  }

  // Sends the next statement of the transaction.
  void advance(PlayedTransaction& transaction) {
    if (transaction.session == nullptr) begin(transaction);
    EventType outcome = EventType::ok;
    try {
      if (transaction.next_step() != nullptr) return advance_step(transaction);
      send(transaction, "COMMIT");
    } catch (const SqlRefusal&) {
      send(transaction, "ROLLBACK");
      outcome = EventType::fail;
    }
    transaction.has_ended = true;
    note_event(transaction, outcome);
  }

  void advance_step(PlayedTransaction& transaction) {
    const ScheduledStep& plan = *transaction.next_step();
    std::optional<SqlStep>& step = transaction.step;
    if (!step) {
      step.emplace(layout_, plan.access, SqlForm{plan.form, plan.by_index && layout_.has_index},
                   [&](std::string_view text) { return transaction.session->quoted(text); });
    }
    ++transaction.statements;
    SqlRows rows;
    try {
      rows = send(transaction, step->statement());
    } catch (const SqlRefusal& error) {
      if (step->recovers_from(error)) return;
      throw;
    } catch (const ConnectionLost&) {
      locks_block_ = locks_block_ || (has_timed_out_ && would_wait(transaction));
      throw;
    }
    step->take(rows);
    if (!step->is_done()) return;
    const std::optional<Value> key = transaction.wanted_lock();
    if (key && rows.changed + rows.rows.size() > 0) transaction.locked.insert(*key);
    transaction.done.push_back(step->result());
    transaction.statements = 0;
    step.reset();
  }

  std::shared_ptr<const SqlAccess> access_;
  std::string isolation_;
  asio::io_context loop_{1};
  ClientContext place_;
  SqlLayout layout_;
  std::map<std::pair<std::string, std::size_t>, std::unique_ptr<SqlSession>> sessions_;
  std::vector<std::string> created_;  // the schema that the server has now
  std::string primary_;               // empty unless the clients look for one
  std::optional<std::vector<std::string>> settings_;
  bool locks_block_ = false;
  bool has_timed_out_ = false;  // the last statement
  // The current play:
  milliseconds timeout_{};
  std::vector<PlayedTransaction> transactions_;
  SqlReplayResult play_;
};

}  // namespace

SqlReplayFunction sql_player(const ClientRun& run, ClientNetwork& network) {
  std::shared_ptr<const SqlAccess> access = run.sql.lock();
  if (access == nullptr) {
    throw EnvironmentError("cannot replay", "the transactions", 0,
                           "the target no longer has a built-in SQL client");
  }
  return
      [player = std::make_shared<SqlPlayer>(std::move(access), network)](
          const SqlSchedule& schedule, bool recreate) { return player->play(schedule, recreate); };
}

}  // namespace faultrig::live
