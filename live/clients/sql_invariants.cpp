#include "live/clients/sql_invariants.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <deque>
#include <map>
#include <optional>
#include <ranges>
#include <set>
#include <utility>

#include "checkers/strings.hpp"
#include "harness/client.hpp"
#include "harness/faults/fault_catalog.hpp"
#include "harness/node/message.hpp"
#include "harness/plan/log_expression.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/run/remaining_rows.hpp"
#include "live/clients/drain_progress.hpp"
#include "live/clients/filtered_tables.hpp"
#include "live/clients/invariant_mistakes.hpp"
#include "live/clients/raw_requests.hpp"
#include "live/clients/row_age.hpp"
#include "live/clients/service_requests.hpp"

namespace faultrig::live {
namespace {

constexpr std::chrono::milliseconds invariant_interval{500}, invariant_timeout{5'000};
// An application may create its tables at the first request.
constexpr int max_rejections = 4;
// Nobody waits for a worker to start, so its tables may come later still.
constexpr int max_rejections_with_worker = 20;
constexpr int max_failed_view_reads = 3;
constexpr Duration column_sums_interval = std::chrono::seconds(5);
constexpr Duration max_drain_time = std::chrono::minutes(10);

Duration time_to_settle(const RunPlan& plan) {
  return std::max(plan.settle, plan.workload_options.milliseconds("within_ms", {}, {},
                                                                  std::chrono::minutes(10)));
}

bool has_background_worker(const TargetManifest& manifest) {
  return std::ranges::any_of(manifest.services, [&](const Service& service) {
    return is_background_worker(manifest, service);
  });
}

bool names_missing_table(const std::string& error) {
  return (strings::contains(error, "relation ") && strings::contains(error, "does not exist")) ||
         (strings::contains(error, "Table ") && strings::contains(error, "doesn't exist"));
}

// The SQLSTATE classes of errors that the rows cause, such as a subquery that returns two of them,
// or a division by zero. A function may also raise an error of its own about them.
bool is_data_error(std::string_view sqlstate) {
  constexpr std::string_view classes[] = {"21", "22", "45", "P0"};
  return strings::is_among(sqlstate.substr(0, 2), classes);
}

bool states_deadline(const RunPlan& plan) {
  return (states_within(plan) && !is_within_idle_time(plan)) || plan.settle != RunPlan().settle;
}

bool has_faults(const RunPlan& plan) { return !plan.faults.empty() || !plan.fault_script.empty(); }

// See campaign/missing_work.hpp.
bool is_lease_control(const RunPlan& plan) {
  return plan.label == "control" && std::ranges::any_of(plan.fault_script, [](const Options& step) {
           return step.text("fault", "") == "clock-jump";
         });
}

Duration max_idle_time(const RunPlan& plan) {
  if (states_within(plan) && is_within_idle_time(plan)) return time_to_settle(plan);
  return has_faults(plan) ? max_interrupted_job_wait : default_idle_time;
}

// Its rows cannot be told apart.
bool selects_constant(const std::string& sql) {
  static const LogExpression constant(R"(^\s*select\s+(1|true)\b)");
  return constant.matches_line(sql);
}

bool has_alternatives(const std::string& sql) {
  static const LogExpression alternative(R"(\b(or|union)\b)");
  return alternative.matches_line(outer_query(sql));
}

const Value* rows_of(const RpcResult& result) {
  const Value* const answer = std::get_if<Value>(&result);
  return answer == nullptr ? nullptr : answer->find("rows");
}

std::string offending_rows(const Value::List& rows) {
  constexpr std::size_t max_shown = 5;
  std::vector<std::string> shown;
  for (std::size_t i = 0; i < std::min(rows.size(), max_shown); ++i) {
    shown.push_back(printable(rows[i].to_string(), 120));
  }
  if (rows.size() > max_shown) shown.emplace_back("...");
  return fmt::format("{} row{} ({})", rows.size(), rows.size() == 1 ? "" : "s",
                     fmt::join(shown, ", "));
}

class SqlInvariantWatch final : public RunObserver {
 public:
  SqlInvariantWatch(const TargetManifest& manifest, const RunPlan& plan, ClientNetwork& network)
      : settle_(time_to_settle(plan)),
        max_idle_time_(max_idle_time(plan)),
        has_deadline_(states_deadline(plan)),
        has_faults_(has_faults(plan)),
        has_worker_(has_background_worker(manifest)),
        is_lease_control_(is_lease_control(plan)) {
    const auto run = std::make_shared<ClientRun>();
    for (const SqlInvariant& invariant : manifest.invariants) {
      const Service& service = *find_service(manifest, invariant.service);
      const ClientMaker make = raw_service_client(service, run, invariant.place);
      const SqlDialect dialect =
          protocol_of(service) == "mysql" ? SqlDialect::mysql : SqlDialect::postgres;
      const std::string code = code_of(invariant.sql, dialect);
      if (changes_rows(code)) {
        throw invariant.place.error(fmt::format("invariant `{}` changes rows", invariant.name),
                                    "write a SELECT that returns the offending rows");
      }
      queries_.push_back({invariant, replica_names(service).front(),
                          make({loop_, network, 0, invariant_timeout}),
                          AgingRows(invariant.sql, dialect), without_limit(invariant.sql, dialect),
                          code, unmerged_count_query(invariant.sql, dialect), dialect});
      for (const NodeName& node : replica_names(service)) {
        if (node == queries_.back().node) continue;
        replica_queries_.push_back(
            {queries_.back(), node, make({loop_, network, 0, invariant_timeout})});
      }
    }
  }

  RunHooks attach(RunParts& parts) override {
    driver_ = &parts.driver;
    injector_ = &parts.injector;
    return {.on_progress = true,
            .on_tick = true,
            .settle_timeout =
                2 * AgingRows::max_wait + std::max(settle_, max_drain_time) + invariant_timeout};
  }
  void on_progress(const RunProgress& progress) override {
    const RunPhase before = std::exchange(phase_, progress.phase);
    if (before == RunPhase::starting && phase_ == RunPhase::main) check_before_load();
    // Without faults, the run may be a try, which has no checks after healing.
    if (before == RunPhase::main && phase_ == RunPhase::healing && !has_faults_) check_now();
  }
  Stop on_tick() override {
    if (phase_ != RunPhase::starting && phase_ != RunPhase::stopping) send_due_queries();
    loop_.poll();
    return {};
  }
  bool has_settled(Duration) override { return check_after_healing(); }

  void note_in(RunRecord& record) override {
    RulesRecord& rules = record.rules ? *record.rules : record.rules.emplace();
    rules.queries = results_;
    rules.row_spans = row_spans_;
    note_other_replicas(record);
    for (const Query& query : queries_) {
      rules.names.push_back(query.invariant.name);
      if (query.late_rejections > 0) {
        record.warnings.push_back(fmt::format(
            "{} rejected invariant `{}` in {} of its checks, first with: {}", query.node,
            query.invariant.name, query.late_rejections, query.late_rejection));
      }
      if (!query.empty_tables.empty() && query.unseen_tables.empty() && !query.has_returned_rows) {
        record.warnings.push_back(fmt::format(
            "invariant `{}` may have had nothing to check, since {}`{}` had no rows at the end{}",
            query.invariant.name, query.is_eventual ? "it never returned a row and " : "",
            fmt::join(query.empty_tables, "` and `"),
            has_worker_ ? "; if a worker should write them, read its log" : ""));
      }
      if (query.invariant.is_eventual && !query.initial_rows.empty() && !query.violation &&
          !query.has_held_at_end) {
        record.warnings.push_back(fmt::format(
            "invariant `{}` returned {} before the first request; unless the application clears "
            "that backlog, check the query",
            query.invariant.name,
            offending_rows({query.initial_rows.begin(), query.initial_rows.end()})));
      }
      if (query.has_held_at_end && query.aging.has_unknown_limit()) {
        record.warnings.push_back(fmt::format(
            "invariant `{}` depends on the current time, and was checked for {} s after the final "
            "reads; it has not checked rows that it ignores for longer",
            query.invariant.name, AgingRows::default_wait.count()));
      }
      const std::int64_t distant_rows = query.has_held_at_end ? query.aging.distant_rows() : 0;
      const bool has_other_conditions = has_alternatives(query.code);
      if (distant_rows > 0 && has_other_conditions) {
        record.warnings.push_back(fmt::format(
            "invariant `{}` ignores rows for longer than the run lasts, and would return {} later",
            query.invariant.name, distant_rows));
      }
      const bool is_draining =
          query.violation && query.is_eventual && (!is_overdue(query) || query.hides_progress);
      if (query.violation && !is_draining) {
        record.broken_invariants.push_back(*query.violation);
        record.broken_invariants.back().has_partly_drained = query.departed.has_any();
      } else if (!query.has_held_at_end) {
        const SourcePlace& place = query.invariant.place;
        std::string why = is_draining ? "its rows may still have been draining" : query.error;
        if (is_draining && query.hides_progress) {
          why += ", which its result cannot show; select their IDs, or set `workload.within_ms`";
        }
        rules.not_judged.push_back(
            fmt::format("{}:{}: invariant `{}` could not be checked after healing{}{}", place.file,
                        place.line, query.invariant.name, why.empty() ? "" : ": ", why));
      } else if (!query.rows_under_skew.empty()) {
        const SourcePlace& place = query.invariant.place;
        rules.not_judged.push_back(fmt::format(
            "{}:{}: invariant `{}` returned {} for a while, but it depends on the current time and "
            "clocks had been skewed; leave out clock faults, or set `eventually = true`",
            place.file, place.line, query.invariant.name, query.rows_under_skew));
      } else if (!query.data_error.empty()) {
        const SourcePlace& place = query.invariant.place;
        rules.not_judged.push_back(fmt::format("{}:{}: invariant `{}{}{}", place.file, place.line,
                                               query.invariant.name, query_failure_on_data,
                                               query.data_error));
      } else if (query.aging.expired_rows() > 0) {
        const SourcePlace& place = query.invariant.place;
        rules.not_judged.push_back(fmt::format(
            "{}:{}: invariant `{}{}{} of its rows only became too old for it; remove its upper "
            "limit on the age, or compare max() of the time if such rows only have to stop",
            place.file, place.line, query.invariant.name, final_query_failure,
            query.aging.expired_rows()));
      } else if (distant_rows > 0 && !has_other_conditions) {
        const SourcePlace& place = query.invariant.place;
        rules.not_judged.push_back(fmt::format(
            "{}:{}: invariant `{}{}it ignores rows for longer than the run lasts, and would return "
            "{} later; shorten that time, or remove the condition and set `eventually = true`",
            place.file, place.line, query.invariant.name, final_query_failure, distant_rows));
      }
    }
  }

 private:
  struct Query {
    const SqlInvariant& invariant;
    NodeName node;
    std::unique_ptr<NodeClient> client;
    AgingRows aging;
    std::string unlimited_sql;  // shows the whole backlog
    std::string code;           // see code_of
    std::string count_query;    // see unmerged_count_query
    SqlDialect dialect;
    // One that depends on the time becomes eventual if it returns rows after a clock fault.
    bool is_eventual = invariant.is_eventual;
    std::optional<Value> min_count = {};
    Time count_due{};
    std::string rows_under_skew = {};  // describes those
    std::optional<Time> definitions_asked = {};
    Time due{};
    bool is_in_flight = false, has_worked = false, has_held_at_end = false;
    bool has_returned_rows = false;
    bool has_kept_one_row = false;  // every result has had one row, even that before the load
    int rejections = 0;
    int late_rejections = 0;  // after it had worked
    std::size_t repeats = 0;  // how often it had to hold again, because another one drained
    std::string late_rejection = {};
    std::string data_error = {};  // the first that hid the result of one that must always hold
    DrainProgress drain = {};     // of an eventual one, after healing
    DepartedRows departed = {};
    std::optional<Time> last_progress = {};
    bool hides_progress = false;  // no deadline is stated, and no result has shown a backlog's size
    std::multiset<Value> initial_rows = {};
    int failed_view_reads = 0;
    bool knows_views = false;
    std::string sql_with_views = {};             // has the definitions that were read so far
    std::optional<std::string> sums_query = {};  // see column_sums_query
    std::set<Value> sums = {};                   // all its results
    Time sums_due{};
    std::map<Value, std::size_t> spans = {};  // of its current rows, as indexes into `row_spans_`
    std::string error = {};
    std::optional<BrokenInvariant> violation = {};
    // Once it has held at the end, its tables are looked at until one of them has rows.
    std::vector<std::string> unseen_tables = {};
    std::set<std::string> empty_tables = {};
    bool awaits_past = false;  // an eventual one has held, perhaps because its rows became too old

    bool is_decided() const { return has_held_at_end || (violation && !is_eventual); }
  };

  // An invariant on a replica other than the first. A replica may lag, so it gets only those that
  // hold in every committed state: before the load, and once the first replica has passed.
  struct ReplicaQuery {
    const Query& first;
    NodeName node;
    std::unique_ptr<NodeClient> client;
    bool is_in_flight = false, had_initial_rows = false, was_asked_at_end = false;
    std::optional<Value::List> final_rows = {};
    Time checked{};

    bool is_due() const {
      return first.has_held_at_end && !first.is_eventual && !first.aging.depends_on_time() &&
             !had_initial_rows && !was_asked_at_end;
    }
  };

  // When a query was sent, which is what its result describes.
  enum class Moment : std::uint8_t { before_load, during_run, at_end };

  // Work that is still draining may yet break an invariant that must always hold.
  Moment moment_of(const Query& query) const {
    if (is_before_load_) return Moment::before_load;
    const bool is_final =
        query.is_eventual ? final_since_ != std::nullopt : drained_since_ != std::nullopt;
    return is_final ? Moment::at_end : Moment::during_run;
  }

  // Before the end, an eventual invariant runs only until it has returned a row, and has shown that
  // it does not always do so.
  void send_due_queries() {
    for (Query& query : queries_) {
      if (!query.is_in_flight && !query.unseen_tables.empty()) look_for_rows(query);
      if (!query.is_in_flight && query.awaits_past) look_for_expired_rows(query);
      if (!query.is_in_flight && query.has_worked) read_definitions(query);
      if (!query.is_in_flight && query.sums_query != "" && seems_stuck(query, query.sums_due))
        watch_column_sums(query);
      if (!query.is_in_flight && !query.count_query.empty() && seems_stuck(query, query.count_due))
        watch_unmerged_count(query);
      const bool is_early = query.is_eventual && query.has_returned_rows &&
                            !query.has_kept_one_row && !final_since_ && !is_lease_control_;
      if (query.is_in_flight || query.is_decided() || is_early || driver_->now() < query.due) {
        continue;
      }
      send(query, query.is_eventual ? query.unlimited_sql : query.invariant.sql,
           [this, &query, moment = moment_of(query)](const RpcResult& result) {
             query.due = driver_->now() + invariant_interval;
             take_result(query, result, moment);
           });
    }
    for (ReplicaQuery& replica : replica_queries_) {
      if (replica.is_in_flight || !(is_before_load_ || replica.is_due())) continue;
      replica.was_asked_at_end = !is_before_load_;
      send(replica, replica.first.invariant.sql, [this, &replica](const RpcResult& result) {
        const Value* const rows = rows_of(result);
        if (rows == nullptr) return;
        replica.checked = driver_->now();
        if (replica.was_asked_at_end) {
          replica.final_rows = rows->as_list();
        } else {
          replica.had_initial_rows = !rows->as_list().empty();
        }
      });
    }
  }

  void note_other_replicas(RunRecord& record) const {
    for (const Query& query : queries_) {
      const std::string& name = query.invariant.name;
      std::vector<NodeName> unchecked;
      bool is_reported = false;
      for (const ReplicaQuery& replica : replica_queries_) {
        if (&replica.first != &query) continue;
        if (!replica.final_rows) unchecked.push_back(replica.node);
        if (!replica.final_rows || replica.final_rows->empty() || std::exchange(is_reported, true))
          continue;
        record.broken_invariants.push_back(
            {name,
             fmt::format("the query `{}` returned {} on {}, but none on {}", name,
                         offending_rows(*replica.final_rows), replica.node, query.node),
             {},
             replica.checked,
             replica.node});
      }
      if (unchecked.empty() || !query.has_held_at_end) continue;
      record.warnings.push_back(fmt::format("invariant `{}` was checked on {}, but not on {}", name,
                                            query.node, fmt::join(unchecked, ", ")));
    }
  }

  template <typename AnyQuery, typename Take>
  static void send(AnyQuery& query, const std::string& sql, const Take& take) {
    query.is_in_flight = true;
    query.client->call(
        0, query.node,
        Value::map(
            {{"type", "query"}, {"sql", sql}, {must_be_query, true}, {wanted_results, "all"}}),
        [&query, take](const RpcResult& result) {
          query.is_in_flight = false;
          take(result);
        });
  }

  // Its views and functions exist once the query has worked. A failure is retried after a check.
  static void read_definitions(Query& query) {
    const std::string sql = query.aging.definitions_query();
    if (sql.empty() || std::exchange(query.definitions_asked, query.due) == query.due) return;
    send(query, sql, [&query](const RpcResult& result) {
      if (const Value* const rows = rows_of(result)) query.aging.take_definitions(rows->as_list());
    });
  }

  // Its progress may then show in another query, which is next due at `due`.
  bool seems_stuck(const Query& query, Time due) const {
    return !has_deadline_ && query.violation && query.last_progress &&
           driver_->now() >= std::max(due, *query.last_progress + column_sums_interval);
  }

  void watch_unmerged_count(Query& query) {
    query.count_due = driver_->now() + column_sums_interval;
    send(query, query.count_query, [this, &query](const RpcResult& result) {
      const Value* const count = rows_of(result);
      if (count == nullptr || (query.min_count && *query.min_count <= *count)) return;
      if (query.min_count) query.last_progress = driver_->now();
      query.min_count = *count;
    });
  }

  // Each read reaches one more level of nested views.
  void read_views(Query& query) {
    if (query.sql_with_views.empty()) query.sql_with_views = query.unlimited_sql;
    const std::string sql = view_definitions_query(query.sql_with_views);
    send(query, sql, [this, &query, sql](const RpcResult& result) {
      const Value* const rows = rows_of(result);
      if (rows == nullptr && ++query.failed_view_reads < max_failed_view_reads) return;
      if (rows != nullptr)
        query.sql_with_views = with_view_definitions(query.unlimited_sql, rows->as_list());
      query.knows_views = view_definitions_query(query.sql_with_views) == sql;
      query.sums_due = driver_->now();
    });
  }

  void watch_column_sums(Query& query) {
    query.sums_due = driver_->now() + column_sums_interval;
    if (!query.knows_views) return read_views(query);
    const std::string sql = query.sums_query.value_or(watched_columns_query(query.sql_with_views));
    if (sql.empty()) {
      query.sums_query = "";
      return;
    }
    send(query, sql, [this, &query](const RpcResult& result) {
      const Value* const rows = rows_of(result);
      if (rows == nullptr) return;
      if (!query.sums_query) {
        query.sums_query = column_sums_query(query.sql_with_views, rows->as_list(), query.dialect);
        return;
      }
      // A stuck job may go back and forth between two states.
      if (query.sums.insert(*rows).second && query.sums.size() > 1)
        query.last_progress = driver_->now();
    });
  }

  // A row is known by its first field, since the others may count retries.
  void note_spans(Query& query, const Value::List& rows) {
    std::map<Value, std::size_t> current;
    for (const Value& row : rows) {
      const Value id = row.as_list().empty() ? Value() : row.as_list().front();
      if (current.contains(id)) continue;
      const auto known = query.spans.extract(id);
      current[id] = known ? known.mapped() : row_spans_.size();
      if (!known) row_spans_.push_back({driver_->now(), std::nullopt});
    }
    for (const auto& [id, span] : query.spans) row_spans_[span].left = driver_->now();
    query.spans = std::move(current);
  }

  bool has_skewed_clocks() const {
    return std::ranges::count(injector_->records(), to_string(FaultFamily::clock),
                              &FaultRecord::family) > 0;
  }

  void take_result(Query& query, const RpcResult& result, Moment moment) {
    const bool is_final = moment == Moment::at_end, is_initial = moment == Moment::before_load;
    const Value* const rows = rows_of(result);
    if (rows == nullptr) return take_error(query, result);
    const bool is_one_row = rows->as_list().size() == 1;
    if (!query.has_worked && !rows->as_list().empty() &&
        (always_returns_row(query.code) ||
         (is_initial && is_one_row && is_verdict_row(query.code, rows->as_list().front())))) {
      throw query.invariant.place.error(
          fmt::format("invariant `{}` always returns a row", query.invariant.name),
          "an invariant must return no rows; select the offending rows, or add a HAVING clause");
    }
    if (!rows->as_list().empty() &&
        grades_every_row(query.code, rows->as_list().front(), query.invariant.is_eventual)) {
      throw query.invariant.place.error(
          fmt::format("invariant `{}` seems to return true or false for every row",
                      query.invariant.name),
          "select only the offending rows, with WHERE or HAVING; if a view does that already, "
          "select no condition or CASE");
    }
    query.has_worked = true;
    query.has_kept_one_row = is_one_row && (is_initial || query.has_kept_one_row);
    query.has_returned_rows = query.has_returned_rows || !rows->as_list().empty();
    query.error.clear();
    if (query.is_eventual) query.departed.take(rows->as_list());
    if (query.is_eventual && is_lease_control_) note_spans(query, rows->as_list());
    const std::multiset<Value> found(rows->as_list().begin(), rows->as_list().end());
    // Constant rows are alike, so only as many are old as have been there all along.
    if (is_initial || (selects_constant(query.code) && found.size() < query.initial_rows.size())) {
      query.initial_rows = found;
    }
    if (!query.is_eventual && !found.empty() && query.aging.depends_on_time() &&
        has_skewed_clocks()) {
      query.is_eventual = true;
      query.rows_under_skew = offending_rows(rows->as_list());
    }
    if (query.is_eventual && !is_final) return;
    ++results_;
    if (query.is_eventual && query.violation && rows->as_list().empty()) reopen_drained_queries();
    query.violation.reset();
    query.has_held_at_end = is_final && rows->as_list().empty();
    query.awaits_past =
        query.has_held_at_end && query.invariant.is_eventual && !query.aging.past_query().empty();
    if (query.has_held_at_end && !query.has_returned_rows) {
      query.unseen_tables = query.is_eventual ? named_tables(query.invariant.sql)
                                              : filtered_tables(query.invariant.sql);
    }
    if (rows->as_list().empty()) return;
    if (query.is_eventual && query.drain.has_advanced(rows->as_list())) {
      query.hides_progress = !has_deadline_ && (query.hides_progress || !query.last_progress) &&
                             hides_backlog(query.unlimited_sql, rows->as_list());
      query.last_progress = driver_->now();
    }
    const bool is_old =
        is_initial || (query.is_eventual && (query.has_kept_one_row ||
                                             std::ranges::includes(query.initial_rows, found)));
    query.violation = BrokenInvariant{
        query.invariant.name,
        fmt::format(
            "the query `{}` {} {}{}", query.invariant.name,
            query.is_eventual ? "still returned" : "returned", offending_rows(rows->as_list()),
            !is_old      ? ""
            : is_initial ? " before the first request, so check the initial data and the query"
                         : " as before the first request, so check the initial data and the query"),
        {},
        driver_->now(),
        query.node};
  }

  // One stage of a pipeline has drained, perhaps into a later one that was empty until then.
  void reopen_drained_queries() {
    if (has_deadline_ && driver_->now() + 2 * invariant_interval > *final_since_ + settle_) return;
    for (Query& query : queries_) {
      if (!query.invariant.is_eventual || !query.has_held_at_end ||
          query.repeats++ >= queries_.size())
        continue;
      query.has_held_at_end = false;
      query.drain = {};
      query.due = {};
      query.last_progress = driver_->now();
      query.hides_progress = !has_deadline_;  // until a result shows its size
    }
  }

  static void look_for_expired_rows(Query& query) {
    send(query, query.aging.past_query(), [&query](const RpcResult& result) {
      if (const Value* const rows = rows_of(result)) query.aging.take_past(rows->as_list());
      query.awaits_past = false;
    });
  }

  // Asks for a row of the next table. A name that is not a table only gets an error.
  static void look_for_rows(Query& query) {
    const std::string sql = fmt::format("SELECT 1 FROM {} LIMIT 1", query.unseen_tables.back());
    send(query, sql, [&query](const RpcResult& result) {
      const Value* const rows = rows_of(result);
      if (rows != nullptr) query.empty_tables.insert(query.unseen_tables.back());
      query.unseen_tables.pop_back();
      if (!std::holds_alternative<Value>(result) || (rows != nullptr && !rows->as_list().empty())) {
        query.unseen_tables.clear();
        query.empty_tables.clear();
      }
    });
  }

  void take_error(Query& query, const RpcResult& result) const {
    if (query.is_eventual) query.violation.reset();  // it may hold by now
    if (const auto* failure = std::get_if<RpcFailure>(&result)) query.error = failure->detail;
    const Value* const answer = std::get_if<Value>(&result);
    if (answer == nullptr) return;
    const std::string text = answer->string_or("text", "");
    query.error = printable(text.substr(0, text.find('\n')));
    const auto code = static_cast<ErrorCode>(answer->integer_or("code", 0));
    const bool is_rejected = code == ErrorCode::abort || code == ErrorCode::malformed_request;
    if (is_rejected && query.has_worked && query.late_rejections++ == 0) {
      query.late_rejection = query.error;
    }
    if (!query.is_eventual && query.has_worked && query.data_error.empty() &&
        is_data_error(answer->string_or("sqlstate", ""))) {
      query.data_error = query.error;
    }
    const bool may_come = has_worker_ && names_missing_table(query.error);
    if (!is_rejected || query.has_worked ||
        ++query.rejections < (may_come ? max_rejections_with_worker : max_rejections)) {
      return;
    }
    throw query.invariant.place.error(
        fmt::format("{} rejects invariant `{}`: {}", query.node, query.invariant.name, query.error),
        may_come ? "if a worker creates that table, give the worker a `ready.log`" : "");
  }

  bool is_overdue(const Query& query) const {
    if (!query.is_eventual) return drained_since_ && last_check_ >= *drained_since_ + settle_;
    if (has_deadline_ || !query.last_progress) return last_check_ >= *final_since_ + settle_;
    // Its rows may be queued behind those of another invariant.
    return last_check_ >=
           *std::ranges::max(queries_ | std::views::transform(&Query::last_progress)) +
               max_idle_time_;
  }

  void await_results() {
    const Time deadline = driver_->now() + invariant_interval;
    const auto is_waiting = [this] {
      return std::ranges::any_of(queries_, &Query::is_in_flight) ||
             std::ranges::any_of(replica_queries_, &ReplicaQuery::is_in_flight);
    };
    while (is_waiting() && driver_->now() < deadline) {
      loop_.run_one_for(std::chrono::milliseconds(20));
    }
  }

  void check_now() {
    await_results();
    for (Query& query : queries_) query.due = {};
    send_due_queries();
    await_results();
  }

  void check_before_load() {
    is_before_load_ = true;
    check_now();
    is_before_load_ = false;
    for (Query& query : queries_) {
      if (query.is_in_flight || query.aging.forecast_query().empty()) continue;
      send(query, query.aging.forecast_query(), [&query](const RpcResult& result) {
        if (const Value* const rows = rows_of(result))
          query.aging.take_initial_forecast(rows->as_list());
      });
    }
    await_results();
    for (Query& query : queries_) ask_for_distant_rows(query);
    await_results();
    for (Query& query : queries_) {
      if (query.is_in_flight || !query.is_eventual || query.aging.past_query().empty()) continue;
      send(query, query.aging.past_query(), [&query](const RpcResult& result) {
        if (const Value* const rows = rows_of(result))
          query.aging.take_initial_past(rows->as_list());
      });
    }
    await_results();
  }

  static void ask_for_distant_rows(Query& query) {
    if (query.is_in_flight || query.aging.distant_rows_query().empty()) return;
    send(query, query.aging.distant_rows_query(), [&query](const RpcResult& result) {
      const Value* const rows = rows_of(result);
      query.aging.take_distant_rows(rows != nullptr ? rows->as_list() : Value::List());
    });
  }

  void make_progress() {
    send_due_queries();
    loop_.run_one_for(std::chrono::milliseconds(20));
    loop_.poll();
  }

  // Returns whether a query may still get rows that are too young now.
  bool awaits_aging_rows() {
    const auto elapsed = [this] { return driver_->now() - *aging_since_; };
    bool is_waiting = false;
    for (Query& query : queries_) {
      if (query.is_decided() || !query.aging.is_waiting(elapsed())) continue;
      is_waiting = true;
      ask_for_distant_rows(query);
      if (query.is_in_flight || !query.aging.is_forecast_due(elapsed())) continue;
      send(query, query.aging.forecast_query(), [&query, elapsed](const RpcResult& result) {
        const Value* const rows = rows_of(result);
        query.aging.take_forecast(rows != nullptr ? &rows->as_list() : nullptr, elapsed());
      });
    }
    return is_waiting;
  }

  // Work that has only now drained may have left rows that are too young for the other invariants.
  bool awaits_aging_of_drained_work() {
    const auto has_drained = [](const Query& query) { return query.last_progress.has_value(); };
    const auto is_open = [](const Query& query) {
      return query.is_eventual && !query.has_held_at_end;
    };
    if (std::ranges::none_of(queries_, has_drained) || std::ranges::any_of(queries_, is_open))
      return false;
    if (!std::exchange(has_restarted_aging_, true)) {
      aging_since_ = last_check_;
      for (Query& query : queries_) {
        if (!query.is_decided()) query.aging.restart();
      }
    }
    return awaits_aging_rows();
  }

  // Returns whether there is nothing more to wait for.
  bool check_after_healing() {
    last_check_ = driver_->now();
    if (!aging_since_) aging_since_ = last_check_;
    if (!final_since_ && awaits_aging_rows()) {
      make_progress();
      return false;
    }
    if (!final_since_) final_since_ = last_check_;
    const auto is_done = [&](const Query& query) {
      return query.is_decided() || is_overdue(query);
    };
    const auto may_drain = [&](const Query& query) { return query.is_eventual && !is_done(query); };
    // Rows that drain for too long make the run unknown, but the other invariants still count.
    const bool has_waited_enough = last_check_ >= *final_since_ + std::max(settle_, max_drain_time);
    if (!drained_since_ && (has_waited_enough || std::ranges::none_of(queries_, may_drain)) &&
        !awaits_aging_of_drained_work()) {
      drained_since_ = last_check_;
    }
    make_progress();
    const auto is_open = [](const ReplicaQuery& one) { return one.is_in_flight || one.is_due(); };
    if (std::ranges::any_of(replica_queries_, is_open)) return false;
    return std::ranges::all_of(queries_, [&](const Query& query) {
      return is_done(query) && query.unseen_tables.empty() && !query.awaits_past;
    });
  }

  boost::asio::io_context loop_{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_ =
      boost::asio::make_work_guard(loop_);
  std::deque<Query> queries_;
  std::deque<ReplicaQuery> replica_queries_;
  std::uint64_t results_ = 0;
  Duration settle_;
  Duration max_idle_time_;
  bool has_deadline_;  // the user has said how long an eventual invariant may take
  bool has_faults_;
  bool has_worker_;
  bool is_lease_control_;
  std::vector<RowSpan> row_spans_;
  Driver* driver_ = nullptr;
  const FaultInjector* injector_ = nullptr;
  RunPhase phase_ = RunPhase::starting;
  bool is_before_load_ = false;
  bool has_restarted_aging_ = false;
  std::optional<Time> aging_since_;    // the end of the final reads, and later that of the drain
  std::optional<Time> final_since_;    // the end of the wait for young rows
  std::optional<Time> drained_since_;  // the end of the wait for eventual invariants
  Time last_check_{};                  // after healing
};

}  // namespace

std::unique_ptr<RunObserver> watch_sql_invariants(const TargetManifest& manifest,
                                                  const RunPlan& plan, ClientNetwork& network) {
  if (manifest.invariants.empty()) return nullptr;
  return std::make_unique<SqlInvariantWatch>(manifest, plan, network);
}

}  // namespace faultrig::live
