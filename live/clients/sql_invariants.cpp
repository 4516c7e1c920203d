#include "live/clients/sql_invariants.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <deque>
#include <optional>

#include "harness/client.hpp"
#include "harness/node/message.hpp"
#include "harness/plan/manifest_services.hpp"
#include "live/clients/raw_requests.hpp"
#include "live/clients/service_requests.hpp"

namespace faultrig::live {
namespace {

constexpr std::chrono::milliseconds invariant_interval{500}, invariant_timeout{5'000};
// An application may create its tables at the first request.
constexpr int max_rejections = 4;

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
      : settle_(plan.settle) {
    const auto run = std::make_shared<ClientRun>();
    for (const SqlInvariant& invariant : manifest.invariants) {
      const Service& service = *find_service(manifest, invariant.service);
      const ClientMaker make = raw_service_client(service, run, invariant.place);
      queries_.push_back({invariant, replica_names(service).front(),
                          make({loop_, network, 0, invariant_timeout})});
    }
  }

  void follow(RunParts& parts, RunCallbacks& callbacks) override {
    driver_ = &parts.driver;
    callbacks.progress.join([this](const RunProgress& progress) { phase_ = progress.phase; });
    callbacks.should_stop.join([this] {
      if (phase_ == RunPhase::main) send_due_queries();
      loop_.poll();
      return std::string();
    });
    parts.at_rest.join([this] { check_after_healing(); });
  }

  void note_in(RunRecord& record) override {
    RulesRecord& rules = record.rules ? *record.rules : record.rules.emplace();
    for (const Query& query : queries_) {
      rules.names.push_back(query.invariant.name);
      if (query.violation) {
        record.broken_invariants.push_back(*query.violation);
      } else if (!query.has_held_at_end) {
        const SourcePlace& place = query.invariant.place;
        rules.not_judged.push_back(fmt::format(
            "{}:{}: invariant `{}` could not be checked after healing{}{}", place.file, place.line,
            query.invariant.name, query.error.empty() ? "" : ": ", query.error));
      }
    }
  }

 private:
  struct Query {
    const SqlInvariant& invariant;
    NodeName node;
    std::unique_ptr<NodeClient> client;
    Time due{};
    bool is_in_flight = false, has_worked = false, has_held_at_end = false;
    int rejections = 0;
    std::string error = {};
    std::optional<BrokenInvariant> violation = {};

    bool is_decided() const { return has_held_at_end || (violation && !invariant.is_eventual); }
  };

  // An eventual invariant runs during the main phase only until its SQL has proved valid.
  void send_due_queries() {
    for (Query& query : queries_) {
      const bool is_early = query.invariant.is_eventual && query.has_worked && !is_final_;
      if (query.is_in_flight || query.is_decided() || is_early || driver_->now() < query.due) {
        continue;
      }
      query.is_in_flight = true;
      query.client->call(
          0, query.node,
          Value::map({{"type", "query"}, {"sql", query.invariant.sql}, {must_be_query, true}}),
          [this, &query, is_final = is_final_](const RpcResult& result) {
            query.is_in_flight = false;
            query.due = driver_->now() + invariant_interval;
            take_result(query, result, is_final);
          });
    }
  }

  void take_result(Query& query, const RpcResult& result, bool is_final) {
    const Value* const answer = std::get_if<Value>(&result);
    const Value* const rows = answer == nullptr ? nullptr : answer->find("rows");
    if (rows == nullptr) return take_error(query, result);
    query.has_worked = true;
    if (query.invariant.is_eventual && !is_final) return;
    query.violation.reset();
    query.has_held_at_end = is_final && rows->as_list().empty();
    if (rows->as_list().empty()) return;
    query.violation =
        BrokenInvariant{query.invariant.name,
                        fmt::format("the query `{}` {} {}", query.invariant.name,
                                    query.invariant.is_eventual ? "still returned" : "returned",
                                    offending_rows(rows->as_list())),
                        {},
                        driver_->now(),
                        query.node};
  }

  static void take_error(Query& query, const RpcResult& result) {
    if (query.invariant.is_eventual) query.violation.reset();  // it may hold by now
    if (const auto* failure = std::get_if<RpcFailure>(&result)) query.error = failure->detail;
    const Value* const answer = std::get_if<Value>(&result);
    if (answer == nullptr) return;
    const std::string text = answer->string_or("text", "");
    query.error = printable(text.substr(0, text.find('\n')));
    const auto code = static_cast<ErrorCode>(answer->integer_or("code", 0));
    const bool is_rejected = code == ErrorCode::abort || code == ErrorCode::malformed_request;
    if (!is_rejected || query.has_worked || ++query.rejections < max_rejections) return;
    throw query.invariant.place.error(fmt::format("{} rejects invariant `{}`: {}", query.node,
                                                  query.invariant.name, query.error));
  }

  void check_after_healing() {
    is_final_ = true;
    const Time deadline = driver_->now() + settle_;
    while (!std::ranges::all_of(queries_, &Query::is_decided) && driver_->now() < deadline) {
      send_due_queries();
      loop_.run_one_for(std::chrono::milliseconds(20));
    }
  }

  boost::asio::io_context loop_{1};
  boost::asio::executor_work_guard<boost::asio::io_context::executor_type> work_ =
      boost::asio::make_work_guard(loop_);
  std::deque<Query> queries_;
  Duration settle_;
  Driver* driver_ = nullptr;
  RunPhase phase_ = RunPhase::starting;
  bool is_final_ = false;
};

}  // namespace

std::unique_ptr<RunObserver> watch_sql_invariants(const TargetManifest& manifest,
                                                  const RunPlan& plan, ClientNetwork& network) {
  if (manifest.invariants.empty()) return nullptr;
  return std::make_unique<SqlInvariantWatch>(manifest, plan, network);
}

}  // namespace faultrig::live
