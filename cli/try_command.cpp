#include "cli/try_command.hpp"

#include <fmt/format.h>

#include <CLI/CLI.hpp>
#include <algorithm>
#include <cstdio>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/history/shown_text.hpp"
#include "checkers/models/catalog.hpp"
#include "checkers/strings.hpp"
#include "cli/flag_definitions.hpp"
#include "cli/resolve/merge.hpp"
#include "cli/try_amounts.hpp"
#include "cli/try_locks.hpp"
#include "cli/try_rows.hpp"
#include "experiment/role_proposals.hpp"
#include "harness/backend_traits.hpp"
#include "harness/generators/basics.hpp"
#include "harness/generators/combinators.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/plan.hpp"
#include "harness/run/remaining_rows.hpp"
#include "harness/run/service.hpp"
#include "harness/run/setup_check.hpp"
#include "live/clients/client_run.hpp"
#include "reports/words.hpp"
#include "runner/live_runner.hpp"
#include "workloads/forwarding_codec.hpp"
#include "workloads/parts.hpp"

namespace faultrig {

// A request that `faultrig try` sends, its expected response, and the advice on a mismatch.
struct TryStep {
  OperationSpec operation;
  std::optional<Value> expected = {};  // of a read
  bool must_fail = false;
  int worker = 0;  // any but the first only shows whether its node serves requests
};

// Empty for a workload that has none; its own generator is used then. The first step is harmless to
// repeat. Operations whose weight is 0 are left out.
std::vector<TryStep> try_steps(const RunPlan& plan);

// What is wrong with the outcome of a step and what to do, in sentences; empty if nothing is.
std::string problem_with(const TryStep& step, const Event& outcome, const Options& client);

namespace {

constexpr int value_of_other_key = 23;

std::string advice_on_value(const Value& expected, const Value& read, bool is_http) {
  if (read == Value(value_of_other_key)) {
    return "That is the value of another key. Check the name of the parameter that holds {key}.";
  }
  if (read == Value(expected.to_string())) {
    return "The number came back as a string. Remove any quotes around the placeholder, and have "
           "the system return the JSON value that it was given.";
  }
  const bool has_rows =
      read.is_list() && !read.as_list().empty() && read.as_list().front().is_map();
  if (is_http && (read.is_map() || has_rows)) {
    return "Set `client.answer` to the field that holds the value, such as \"value\", or \"*.id\" "
           "for a list.";
  }
  if (read == Value(17) && expected == Value(18)) {
    return "That is the previous value. Check that the request replaces the value of a key that "
           "exists. If the system applies updates asynchronously, this is a real stale read.";
  }
  if (read == Value(19) && expected == Value(18)) {
    return "That is the value of the `cas` that was declined, so it took effect all the same.";
  }
  if (expected.is_nil()) {
    return fmt::format(
        "Where there is no value, the response must be null or {}. After a delete, check that "
        "request too.",
        is_http ? "status 404" : "error 20");
  }
  if (is_http && read.is_integer() && expected == Value(17)) {  // the first value written
    return "Nobody wrote that value. Check that `client.answer` names the right field, and that "
           "the value is sent in the form that the system expects.";
  }
  if (expected == Value(18)) {
    return "The first write worked, so check the update that sent 18. In `client.cas`, {to} must "
           "be in the field that the system expects.";
  }
  return "Check that both requests address the same data, and that the value is sent in the form "
         "that the system expects. If the system applies writes asynchronously, this is a real "
         "stale read.";
}

constexpr std::chrono::seconds try_warm_up{10};  // as for an election
constexpr std::chrono::milliseconds try_pause{100};
constexpr std::chrono::milliseconds try_time_per_node{500};  // until a request has succeeded
constexpr std::size_t try_requests = 12;                     // of a workload without steps
constexpr int try_refusals = 5;  // a client may need several to find the primary
constexpr int try_write_errors = 20;
constexpr std::chrono::seconds try_worker_timeout{75};  // a worker may run once a minute

bool has_empty_result(const Event& read) {
  return read.value.is_nil() || read.value == Value::list({});
}

// Returns the error of an SQL invariant whose last query failed, or "". A try has no checks after
// healing, so the others are listed too, but without an error.
std::string failed_query(const RunRecord& record) {
  if (!record.rules) return "";
  for (std::string reason : record.rules->not_judged) {
    const std::size_t at = reason.find(final_query_failure);
    if (at != std::string::npos && !reason.ends_with("draining"))
      return reason.replace(at, final_query_failure.size(), "` failed: ");
  }
  return "";
}

struct TriedExchange {
  bool is_request;
  std::string text;
};

// The first node that serves gets all steps, and each of the others gets the first one.
std::vector<TryStep> with_other_nodes(const Experiment& experiment) {
  const RunPlan& plan = experiment.plan;
  std::vector<TryStep> steps = try_steps(plan);
  // A server that does not know the name of the key's parameter may treat all keys as one.
  const Options client =
      live::merged_client_options(experiment.manifest.client, plan.client_options);
  if (!steps.empty() && steps.back().operation.key && client.text("protocol", "") == "http" &&
      client.text("read", "").find("={key}") != std::string::npos &&
      plan.workload_options.integer("keys", 2, 0, INT64_MAX) > 1) {
    const TryStep last_read = steps.back();
    steps.insert(steps.end(), {{{"write", value_of_other_key, Value(1)}}, last_read});
  }
  for (int worker = 1; !steps.empty() && worker < std::min(plan.nodes, plan.clients); ++worker) {
    steps.push_back({.operation = steps.front().operation, .worker = worker});
  }
  return steps;
}

bool reads_rows(const RunPlan& plan) {
  return plan.workload == "exactly_once" || plan.workload == "delivery";
}

// A run reads rarely, because its lists grow long.
void read_rows_more_often(Experiment& experiment) {
  constexpr int read_weight = 33;
  Options& options = experiment.plan.workload_options;
  if (!reads_rows(experiment.plan) || options.has("read_weight")) return;
  options.set("read_weight", read_weight);
  experiment.workload = read_workload(experiment.plan);
}

// Sends one request at a time, so that each response is printed with its own request.
class OneAtATime final : public Generator {
 public:
  explicit OneAtATime(GeneratorPtr inner) : inner_(std::move(inner)) {}
  Offer offer(const GeneratorContext& context) override {
    return is_busy_ ? Offer(Pending{}) : inner_.offer(context);
  }
  void take() override { inner_.take(); }
  void update(const GeneratorContext& context, const GeneratorEvent& event) override {
    is_busy_ = event.event.type == EventType::invoke;
    inner_.update(context, event);
  }
  std::unique_ptr<Generator> clone() const override { return std::make_unique<OneAtATime>(*this); }

 private:
  GeneratorPtr inner_;
  bool is_busy_ = false;
};

// Decides which request comes next, and prints each with its outcome.
class Tryout final : public RunObserver {
 public:
  explicit Tryout(const Experiment& experiment)
      : manifest_(experiment.manifest),
        steps_(with_other_nodes(experiment)),
        workers_(std::min(experiment.plan.nodes, experiment.plan.clients)),
        plan_duration_(experiment.plan.duration),
        is_script_(is_script_name(experiment.plan.workload)),
        is_exactly_once_(experiment.plan.workload == "exactly_once") {
    client_ =
        live::merged_client_options(experiment.manifest.client, experiment.plan.client_options);
    is_http_ = uses_templates(client_);
    if (reads_rows(experiment.plan)) rows_.emplace();
    if (experiment.plan.workload == "counter") counts_.emplace();
    if (!is_http_ || is_script_) return;
    if (experiment.plan.workload == "lock" && experiment.plan.clients > 1) locks_.emplace();
    if (experiment.plan.workload == "bank") {
      balances_.emplace(
          options_of_workload("bank", experiment.plan.workload_options).integer("accounts"));
    }
    clients_->on_http = [this](bool is_request, std::string_view bytes) {
      if (wire_.empty() || is_request || wire_.back().is_request) wire_.push_back({is_request, ""});
      wire_.back().text += bytes;
    };
  }

  const std::shared_ptr<live::ClientRun>& clients() const { return clients_; }
  std::chrono::milliseconds max_duration() const {
    if (!steps_.empty() || manifest_.services.empty()) return plan_duration_;
    return std::max<std::chrono::milliseconds>(plan_duration_, try_worker_timeout);
  }
  void note_request(ProcessId process, const Value& body) {
    decoded_[process] = {{true, body.to_string()}};
  }
  void note_response(ProcessId process, const Value& body) {
    decoded_[process].resize(1);
    decoded_[process].push_back({false, body.to_string()});
  }

  RunHooks attach(RunParts& parts) override {
    if (!steps_.empty()) parts.main = faultrig::clients(from_load(Load{this}));
    if (steps_.empty() && clients_->on_http) parts.main = std::make_unique<OneAtATime>(parts.main);
    parts.final = nullptr;
    setup_ = parts.setup;
    folder_ = parts.folder;
    return {.on_event = true, .has_seen_enough = true};
  }
  Stop has_seen_enough() override {
    return is_done_ || has_timed_out_ ? Stop("it was a try") : Stop();
  }

  void note_in(RunRecord& record) override {
    if (setup_ == nullptr || !problem_.empty()) return;
    if (setup_->error()) {
      problem_ = capital(setup_->error()->object);
    } else if (steps_.empty() && has_success_ && !record.environment_error) {
      problem_ = setup_->what_is_missing();
    }
  }

  ExitCode conclude(const RunRecord& record, const std::string& next_command) const {
    std::fflush(stdout);
    if (record.interrupted.cause == StopCause::signal) return ExitCode::interrupted;
    if (record.environment_error && problem_.empty()) {
      fmt::print(stderr, "error: {}\n", visible(record.environment_error->message));
      for (const std::string& line :
           record.environment_error->last_lines.value_or(LastLines()).lines) {
        fmt::print(stderr, "  | {}\n", shown_safely(line));
      }
      return ExitCode::environment;
    }
    std::string problem = problem_;
    if (problem.empty() && !record.broken_invariants.empty()) {
      const BrokenInvariant& broken = record.broken_invariants.front();
      problem =
          fmt::format("The {} is already broken without faults, so check it: {}",
                      broken.property.starts_with("rule `") ? broken.property
                                                            : "invariant `" + broken.property + "`",
                      broken.what);
    }
    if (problem.empty() && rows_) problem = rows_->row_ids();
    if (problem.empty()) problem = failed_query(record);
    if (problem.empty() && (!has_success_ || !(is_done_ || has_passed_setup_))) {
      problem = "Too few requests succeeded. Check `client.protocol`, the port and the logs.";
    }
    constexpr std::string_view checked_only_in_runs[] = {"append", "txn",        "predicate",
                                                         "kafka",  "word_count", "watch"};
    if (problem.empty()) {
      if (!separate_.empty()) {
        fmt::print(
            "The requests work, but {} did not return what was written through another node.\n"
            "That is fine if replication takes a while. Otherwise, check that the nodes find\n"
            "each other or use the same database.\n",
            visible_line(listed(separate_)));
      } else if (rows_ && !rows_->skipped_row().empty()) {
        fmt::print("{}\n", rows_->skipped_row());
      } else if (balances_ && !balances_->missing_accounts().empty()) {
        fmt::print("{}\n", balances_->missing_accounts());
      } else if (balances_ && !balances_->mismatch().empty()) {
        fmt::print(
            "The requests succeed, but the balances do not fit: {}.\nThat is fine if transfers "
            "take a while. Otherwise, check the fields of `client.transfer`.\n",
            visible_line(balances_->mismatch()));
      } else if (silent_.empty() && strings::is_among(record.plan.workload, checked_only_in_runs)) {
        fmt::print("The requests are answered. Only a run checks whether the answers are right.\n");
      } else if (silent_.empty()) {
        fmt::print("The requests work as expected.\n");
      } else {
        fmt::print(
            "The requests work on one node, but failed on {}.\nThat is fine if only a leader "
            "serves requests. Otherwise, check how the\nnodes find each other.\n",
            visible_line(listed(silent_)));
      }
      for (const std::string& warning : record.warnings) {
        if (warning.starts_with("invariant `"))
          fmt::print("Warning: {}.\n", visible_line(clients_->secrets.masked(warning)));
      }
      fmt::print("{}", clients_->secrets.masked(role_advice(manifest_, record.folder)));
      fmt::print("Now test the system under faults:\n  {}\n", next_command);
      return ExitCode::valid;
    }
    fmt::print("{}\n", visible(clients_->secrets.masked(problem)));
    if (node_with_server_error_) {
      const std::string logged = last_logged_error(record.folder, *node_with_server_error_);
      if (!logged.empty() && problem.find(logged) == problem.npos) {
        fmt::print("The node logged: {}\n", clients_->secrets.masked(logged));
      }
    }
    for (const std::string& warning : record.warnings) {
      fmt::print("Warning: {}.\n", visible_line(clients_->secrets.masked(warning)));
    }
    if (!clients_->has_response && !clients_->likely_cause.empty()) {
      fmt::print("The likely cause: {}.\n", clients_->likely_cause);
    }
    fmt::print("The logs of the nodes are in {}/nodes.\n", visible_line(record.folder));
    return ExitCode::anomaly;
  }

 private:
  struct Load {
    Tryout* tryout;
    Offer next(const GeneratorContext& context) const {
      if (tryout->is_done_) return Exhausted{};
      const TryStep& step = tryout->steps_[tryout->step_];
      const int worker = (tryout->first_worker_ + step.worker) % tryout->workers_;
      if (!context.free.contains(worker)) return Pending{};
      const OperationSpec& spec = step.operation;
      return OfferedOperation{worker, std::max(context.now, tryout->not_before_), spec.f, spec.key,
                              spec.value};
    }
    void see(const GeneratorEvent&) const {}
  };

  // Only a worker that has not shown any work yet gets more than the plan's duration.
  void check_timeout(Time now) {
    if (is_done_ || awaits_worker_ || has_timed_out_ || now < *began_ + plan_duration_ ||
        max_duration() == plan_duration_) {
      return;
    }
    awaits_worker_ = setup_ != nullptr && setup_->only_awaits_worker();
    has_timed_out_ = !awaits_worker_;
    if (has_timed_out_) return;
    fmt::print(
        "No read has shown any work yet. Check `client.read` and the worker's log.\n"
        "{}Waiting for up to {} s in all, in case the worker runs on a schedule.\n\n",
        errors_of_workers(), try_worker_timeout.count());
    std::fflush(stdout);
  }

  std::string errors_of_workers() const {
    std::string text;
    for (const Service& service : manifest_.services) {
      if (folder_ == nullptr || !is_background_worker(manifest_, service)) continue;
      const NodeName node = replica_names(service).front();
      const std::string logged = last_logged_error(folder_->path(), node);
      if (!logged.empty())
        text += fmt::format("{} logged: {}\n", node, clients_->secrets.masked(logged));
    }
    return text;
  }

  void on_event(const Event& event) override {
    if (!began_) began_ = moved_ = event.time;
    check_timeout(event.time);
    if (counts_ && !is_done_) counts_->on_event(event);
    if (balances_ && !is_done_) {
      balances_->on_event(event);
      if (!balances_->problem().empty()) problem_ = balances_->problem();
    }
    if (rows_ && !is_done_) rows_->on_event(event);
    if (locks_ && !is_done_) locks_->on_event(event);
    if (is_done_ || event.type == EventType::invoke) return;
    const std::vector<TriedExchange> wire = std::exchange(wire_, {});
    const std::string word(error_prefix(event.error.value_or("")));
    const bool is_mistake = word.starts_with("malformed") || word == "not-supported";
    has_success_ = has_success_ || event.type == EventType::ok;
    not_before_ = event.time + (event.type == EventType::ok ? Duration() : try_pause);
    if (steps_.empty() && setup_ != nullptr) return see_checked(event, wire, is_mistake);
    // The same request after the update shows whether the path and the field are right.
    const bool may_be_empty =
        event.error.value_or("").find("expected field") != std::string::npos ||
        (event.f == "dequeue" && word == "key-does-not-exist");
    if (may_be_empty && step_ == 0 && !steps_.empty() && event.f != "generate") {
      print(event, wire.empty() ? decoded_[event.process] : wire);
      ++step_;
      return;
    }
    const bool is_starting = !has_success_ && event.time < *began_ + try_warm_up;
    if (is_starting && !is_mistake && word != cut_off_word) {
      // Only the leader may serve, and the others need not name it.
      if (event.time < moved_ + try_time_per_node) return;
      ++first_worker_;
      moved_ = event.time;
      return;
    }
    // A server that answers reads may still be preparing for writes.
    // A rejected value is smaller the second time, if an offset was added to it.
    const auto status = http_status_in(event.error.value_or(""));
    node_with_server_error_ = status / 100 == 5 ? std::optional(event.node) : std::nullopt;
    const bool may_repeat =
        !steps_.empty() && event.f == "write" &&
        (status >= 500 || (write_errors_ == 0 && (status == 400 || status == 422)));
    if (may_repeat && ++write_errors_ < try_write_errors) return;
    print(event, wire.empty() ? decoded_[event.process] : wire);
    if (steps_.empty()) {
      if (is_mistake) problem_ = problem_with({}, event, client_);
      is_done_ = is_mistake || printed_ == try_requests;
      return;
    }
    if (steps_[step_].worker > 0) {
      if (event.type != EventType::ok) silent_.push_back(event.node);
      const bool lacks_value =
          event.type == EventType::ok && event.f == "read" && has_empty_result(event);
      if (lacks_value && has_value_) separate_.push_back(event.node);
      is_done_ = ++step_ == steps_.size();
      return;
    }
    std::string problem = problem_with(steps_[step_], event, client_);
    if (may_be_empty && has_value_ && step_ > 0 && event.f == "read") {
      problem =
          "An earlier read had the value, but this one lacks its field. Check the updates in "
          "between.";
    }
    if (event.f == "read" && event.type == EventType::ok) has_value_ = !has_empty_result(event);
    if (problem.empty() && event.f == "generate" &&
        std::exchange(last_id_, event.value) == event.value) {
      problem =
          "Two requests got the same ID. Check that the response, or the field that "
          "`client.answer` names, is the new ID.";
    }
    const bool may_move = !is_http_ || problem.find("redirected to") != std::string::npos;
    const bool was_refused = event.type == EventType::fail && has_success_ && !is_mistake &&
                             may_move && word != "precondition-failed";
    if (!problem.empty() && was_refused && ++refusals_ < try_refusals) return;
    if (!problem.empty()) problem_ = problem;
    // A wrong value in the first read is better explained once a value has been written.
    const bool goes_on = problem.empty() || (step_ == 0 && event.type == EventType::ok);
    is_done_ = !goes_on || ++step_ == steps_.size();
  }

  // The workload's own requests, until the check of the setup that every run makes has decided.
  // Each kind is printed once with each outcome, and so is the request that completes the check.
  void see_checked(const Event& event, const std::vector<TriedExchange>& wire, bool is_mistake) {
    const std::string_view word = event.error ? error_prefix(*event.error) : "";
    if (word == cut_off_word) return;
    if (is_mistake) problem_ = problem_with({}, event, client_);
    note_server_error(event);
    is_done_ = is_mistake || (setup_->has_passed() && (!counts_ || event.f == "read"));
    if (is_done_ && !is_mistake && locks_) {
      is_done_ = locks_->has_seen_enough();
      if (is_done_) problem_ = locks_->problem();
    }
    if (counts_ && event.f == "read" && event.type == EventType::ok && event.value.is_integer()) {
      const std::int64_t count = event.value.as_integer();
      is_done_ = counts_->is_too_high(count) || (is_done_ && !counts_->is_ambiguous(count));
      if (is_done_) problem_ = counts_->problem(count);
    }
    if (rows_ && !is_mistake) see_rows(*rows_, event);
    if (printed_outcomes_.emplace(event.f, word).second || is_done_) {
      if (unprinted_ > 0)
        fmt::print("({} not shown)\n\n", counted(std::exchange(unprinted_, 0), "similar request"));
      print(event, wire.empty() ? decoded_[event.process] : wire);
    } else {
      ++unprinted_;
    }
  }

  // Keeps the nodes whose last update got a server error, after an update had worked elsewhere.
  void note_server_error(const Event& event) {
    if (event.f == "read") return;
    std::erase(silent_, event.node);
    if (event.type == EventType::ok) updated_node_ = event.node;
    if (!updated_node_.empty() && updated_node_ != event.node &&
        http_status_in(event.error.value_or("")) / 100 == 5) {
      silent_.push_back(event.node);
    }
  }

  void see_rows(const RowComparison& rows, const Event& event) {
    if (is_exactly_once_ && event.f == "read") problem_ = rows.repeated_row();
    has_passed_setup_ = has_passed_setup_ || is_done_;
    is_done_ = !problem_.empty() || (is_done_ && !rows.should_wait(event.time));
  }

  std::string shown_safely(const std::string& line) const {
    return shown(clients_->secrets.masked(line));
  }

  void print(const Event& event, const std::vector<TriedExchange>& exchanges) {
    constexpr int max_lines = 40;
    fmt::print("{}. {} on {}\n", ++printed_, event.f, visible_line(event.node));
    for (const auto& [is_request, text] : exchanges) {
      std::size_t at = 0;
      const std::size_t size = text.find_last_not_of("\r\n") + 1;
      for (int lines = 0; at < size && lines < max_lines; ++lines) {
        const std::size_t end = std::min(text.find('\n', at), size);
        std::string line = text.substr(at, end - at);
        if (line.ends_with('\r')) line.pop_back();
        fmt::print("   {}{}{}\n", is_request ? '>' : '<', line.empty() ? "" : " ",
                   shown_safely(line));
        at = end + 1;
      }
      if (at < size) fmt::print("   ({} more bytes)\n", size - at);
    }
    const char* const outcome = event.type == EventType::ok     ? "ok"
                                : event.type == EventType::fail ? "fail (it had no effect)"
                                                                : "unknown (it may have happened)";
    fmt::print("   {}: {}\n\n", outcome,
               shown_safely(event.error ? std::string(error_for_users(*event.error))
                                        : event.f + " " + event.value.to_string()));
    std::fflush(stdout);
  }

  const std::shared_ptr<live::ClientRun> clients_ = std::make_shared<live::ClientRun>();
  const TargetManifest& manifest_;
  const std::vector<TryStep> steps_;
  const int workers_;  // each has a node of its own
  const std::chrono::milliseconds plan_duration_;
  bool awaits_worker_ = false, has_timed_out_ = false;  // one is set after the plan's duration
  const bool is_script_;
  bool is_exactly_once_;
  std::optional<RowComparison> rows_;
  bool has_passed_setup_ = false;  // the run may end while a skipped row is awaited
  std::optional<LockHandovers> locks_;
  std::optional<BalanceComparison> balances_;
  std::optional<CountComparison> counts_;
  Value last_id_;
  const SetupCheck* setup_ = nullptr;  // valid while the run lasts; may be null
  const RunFolder* folder_ = nullptr;
  std::set<std::pair<std::string, std::string>> printed_outcomes_;
  int first_worker_ = 0;
  Time moved_{};  // to that worker
  Options client_;
  bool is_http_ = false;
  std::vector<TriedExchange> wire_;  // of the request in flight
  std::map<ProcessId, std::vector<TriedExchange>> decoded_;
  std::size_t step_ = 0, printed_ = 0, unprinted_ = 0;
  int refusals_ = 0;
  std::optional<Time> began_;
  Time not_before_{};
  bool has_success_ = false, is_done_ = false;
  std::string problem_;
  int write_errors_ = 0;
  std::optional<NodeName> node_with_server_error_;  // if the last response had a 5xx status
  std::string updated_node_;
  std::vector<std::string> silent_;    // other nodes that did not serve their request
  bool has_value_ = false;             // in the last read on the first node
  std::vector<std::string> separate_;  // other nodes whose read lacked that value
};

class TappedCodec final : public ForwardingCodec {
 public:
  TappedCodec(std::unique_ptr<ClientCodec> inner, Tryout& tryout)
      : ForwardingCodec(std::move(inner)), tryout_(tryout) {}
  Value request(const Invocation& invocation) const override {
    Value body = ForwardingCodec::request(invocation);
    tryout_.note_request(invocation.process, body);
    return body;
  }
  Completion reply(const Invocation& invocation, const Value& body) const override {
    tryout_.note_response(invocation.process, body);
    return ForwardingCodec::reply(invocation, body);
  }

 private:
  Tryout& tryout_;
};

}  // namespace

void add_try_command(CLI::App& app, std::function<ExitCode()>& command) {
  const auto flags = std::make_shared<RunFlags>();
  CLI::App* parser =
      app.add_subcommand("try", "Send a few requests without faults and show each response");
  add(parser, "target", flags->target, "TARGET",
      "A target.toml, a compose file or a bundled target")
      ->required();
  const auto add_field = [&](const std::string& flag, const char* type, const char* help) {
    const auto keep = [flags, flag](const std::string& text) { flags->fields[flag] = text; };
    parser->add_option_function<std::string>(flag == "--workload" ? "-w," + flag : flag, keep, help)
        ->type_name(type);
  };
  add_field("--workload", "NAME", "Workload whose requests are sent (default: the target's first)");
  add_field("--nodes", "N", "Number of nodes");
  add_field("--timeout", "TIME", "How long to wait for each response");
  add_field("--ready", "TIME", "How long to wait for the nodes to start");
  add_field("--backend", "NAME", "Where the nodes run");
  add(parser, "--hosts", flags->hosts, "FILE", "With --backend ssh: the file that lists the hosts");
  add(parser, "--set", flags->settings, "TABLE.KEY=VALUE", "Set an option, as in `faultrig run`");
  add(parser, "--runs", flags->runs_folder, "FOLDER", "Where the folder with the nodes' logs goes",
      "runs");
  parser->callback([&command, flags] { command = [flags] { return try_command(*flags); }; });
}

std::vector<TryStep> try_steps(const RunPlan& plan) {
  const auto is_on = [&](const std::string& operation) {
    return plan.workload_options.integer(operation + "_weight", 1, 0, INT64_MAX) > 0;
  };
  const Value key = 0;
  const auto read = [&](const Value& expected) { return TryStep{{"read", {}, key}, expected}; };
  const std::string& workload = plan.workload;
  if (workload == "set" && !plan.workload_options.has("bodies")) {
    return {{{"read"}}, {{"add", 17}}, {{"read"}, Value::list({17})}};
  }
  if (workload == "queue") {
    std::vector<TryStep> steps = {{{"dequeue"}}, {{"enqueue", 17}}, {{"dequeue"}, 17}};
    const bool may_redeliver = plan.workload_options.boolean("at_least_once", false);
    if (!may_redeliver) steps.push_back({{"dequeue"}, Value()});
    return steps;
  }
  if (workload == "unique_ids") return {{{"generate"}}, {{"generate"}}};
  if ((workload != "register" && workload != "delete") || !is_on("write")) return {};
  std::vector<TryStep> steps = {read({}), {{"write", 17, key}}, read(17)};
  if (workload == "delete") {
    steps.insert(steps.end(), {{{"delete", {}, key}}, read({})});
  } else if (is_on("cas")) {
    steps.insert(steps.end(), {{{"cas", Value::list({17, 18}), key}},
                               {{"cas", Value::list({17, 19}), key}, std::nullopt, true},
                               read(18)});
  } else {
    steps.insert(steps.end(), {{{"write", 18, key}}, read(18)});
  }
  return steps;
}

std::string problem_with(const TryStep& step, const Event& outcome, const Options& client) {
  const bool is_http = uses_templates(client);
  const std::string error = outcome.error.value_or("");
  // If the body says that nothing changed, the next read shows whether that is so.
  const bool is_declined = outcome.type == EventType::fail || http_status_in(error) / 100 == 2 ||
                           error.ends_with("may mean success or failure");
  if (step.must_fail && is_declined) return "";
  if (step.must_fail) {
    return fmt::format(
        "A compare-and-set from a value that is no longer there must fail. Check that the request "
        "carries its condition, and that the system rejects it with {}.",
        is_http
            ? "status 409 or 412, or one in `client.refusals`. If a field of the response tells "
              "whether it succeeded, name that field in `client.cas_answer`. A script or a query "
              "should return 0"
            : "error 22");
  }
  if (outcome.type != EventType::ok) {
    return fmt::format("The `{}` request did not succeed. {}", outcome.f,
                       advice_on_error(error, outcome.f, client));
  }
  if (!step.expected || outcome.value == *step.expected) return "";
  if (outcome.f == "dequeue" && outcome.value == Value(17)) {
    return "The `dequeue` request returned the same item again. It must remove what it returns.";
  }
  return fmt::format("The `{}` request returned {} instead of {}. {}", outcome.f,
                     printable(outcome.value.to_string()), step.expected->to_string(),
                     advice_on_value(*step.expected, outcome.value, is_http));
}

ExitCode try_command(RunFlags flags) {
  flags.faults = "none";
  flags.name = "try";
  Experiment experiment = resolve_experiment(flags, 1);
  if (traits_of(experiment.plan.backend).is_deterministic) {
    throw UsageError("`faultrig try` needs a backend that runs the nodes live", "omit --backend");
  }
  std::string next_command = experiment.command;
  constexpr std::string_view no_faults = " --faults none";
  next_command.erase(std::min(next_command.find(no_faults), next_command.size()), no_faults.size());
  read_rows_more_often(experiment);
  Tryout tryout(experiment);
  experiment.plan.duration = tryout.max_duration();
  experiment.workload = [&tryout, make = experiment.workload] {
    Workload workload = make();
    workload.codec = std::make_unique<TappedCodec>(std::move(workload.codec), tryout);
    workload.online = nullptr;
    return workload;
  };
  return run_unchecked(
      experiment, output_options(flags), {&tryout, tryout.clients()},
      [&](const RunRecord& record) { return tryout.conclude(record, next_command); });
}

}  // namespace faultrig
