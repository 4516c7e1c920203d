#include "harness/run/setup_check.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <iterator>
#include <utility>

#include "checkers/history/micro_operation.hpp"
#include "checkers/strings.hpp"
#include "harness/client.hpp"
#include "harness/node/message.hpp"
#include "harness/plan/clock_speed.hpp"
#include "harness/plan/manifest_services.hpp"
#include "harness/plan/wrapped_commands.hpp"
#include "harness/run/service.hpp"

namespace faultrig {
namespace {

constexpr Duration setup_poll_interval = std::chrono::milliseconds(50);
constexpr Duration evident_mistake_timeout = std::chrono::seconds(5);
constexpr int min_rejections = 3;
// By then a node that would accept the request has very probably been asked.
constexpr int rejections_of_any_node = 30;
constexpr int min_adds_to_read_back = 5;
constexpr int min_matching_reads = 5;  // of a cache, in a row
constexpr std::size_t worker_log_lines = 5;

enum class FailureKind {
  declined,     // a regular answer, such as a compare-and-set that met another value
  unavailable,  // no response, or one that asks the client to try again
  rejected,     // any other error; a system that is still starting may respond so
  refused,      // the system says that the request itself is wrong
  unreadable,   // the response is not what the client expects
};

bool has_error_code(std::string_view error, std::initializer_list<ErrorCode> codes) {
  return std::ranges::any_of(codes, [&](ErrorCode code) {
    return error_prefix(error) == error_name(static_cast<std::int64_t>(code));
  });
}

bool says_starting(const std::string& error) {
  return strings::contains_any(strings::lower_case(error),
                               {"warming", "starting", "initializing", "loading", "not ready",
                                "read-only", "read only", "migrat"});
}

FailureKind kind_of_failure(const Event& event) {
  using enum ErrorCode;
  const std::string error = event.error.value_or("");
  const int status = http_status_in(error);
  const bool needs_no_key = event.f == "read" || event.f == "write" || event.f == "add" ||
                            event.f == "enqueue" || event.f == "generate";
  // One 404 may be right for these, but a path that is right also gives something else.
  const bool may_lack_path = status == 404 && (event.f == "dequeue" || event.f == "delete" ||
                                               event.f == "release" || event.f == "transfer");
  if (has_error_code(error, {precondition_failed, txn_conflict, key_already_exists}) ||
      (has_error_code(error, {key_does_not_exist}) && !needs_no_key && !may_lack_path)) {
    return FailureKind::declined;
  }
  if (transport_failure_of(error) || has_error_code(error, {timeout, temporarily_unavailable}) ||
      status == 408 || status == 429 || (status >= 502 && status <= 504)) {
    return FailureKind::unavailable;
  }
  if (status / 100 == 4 || has_error_code(error, {not_supported, malformed_request})) {
    return says_starting(error) ? FailureKind::rejected : FailureKind::refused;
  }
  return is_unreadable_response(error) ? FailureKind::unreadable : FailureKind::rejected;
}

// The last lines. If they begin within a stack, they are preceded by the exception above it.
std::vector<std::string> end_of_log(const std::filesystem::path& path) {
  constexpr std::size_t max_stack_lines = 200;
  std::vector<std::string> lines = last_lines(path, max_stack_lines);
  if (lines.size() <= worker_log_lines) return lines;
  const auto tail = lines.end() - worker_log_lines;
  auto head = tail;
  while (head != lines.begin() && (head->starts_with(' ') || head->starts_with('\t'))) --head;
  std::vector<std::string> end(tail, lines.end());
  if (head != tail && !head->starts_with("Traceback")) end.insert(end.begin(), *head);
  return end;
}

bool sends_credentials(const Options& client) {
  return std::ranges::any_of(client.entries(), [](const auto& entry) {
    return entry.first.ends_with("headers") &&
           strings::contains_any(strings::lower_case(entry.second.value.to_string()),
                                 {"auth", "cookie", "token", "session", "api-key", "apikey"});
  });
}

// No start or migration makes such a request work.
bool is_invalid_statement(const Event& event) {
  const std::string error = event.error.value_or("");
  return http_status_in(error) == 0 &&
         strings::contains_any(error, {"lacks RETURNING", "unknown command", "unknown subcommand",
                                       "wrong number of arguments", "syntax error",
                                       "error in your SQL syntax", "Error compiling script"});
}

// Unlike other rejections, this one does not come from a server that is still starting.
bool has_moved(const Event& event) {
  const std::string error = event.error.value_or("");
  const int status = http_status_in(error);
  return (status == 301 || status == 308) && strings::contains(error, "redirected to /");
}

// A read of the path that writes use finds nothing until one has been accepted, and has spread.
bool is_unwritten_key(const Event& event, const Options& client) {
  const auto path_of = [&](const char* request) {
    const std::string text = client.text(request, "");
    const std::size_t begin = std::min(text.find('/'), text.size());
    return text.substr(begin, text.find_first_of(" ?", begin) - begin);
  };
  return event.f == "read" && http_status_in(event.error.value_or("")) == 404 &&
         path_of("read") == path_of("write");
}

bool is_clear_mistake(const Event& event) {
  return kind_of_failure(event) >= FailureKind::refused || is_invalid_statement(event);
}

}  // namespace

std::string last_logged_error(const std::filesystem::path& run_folder, const NodeName& node) {
  constexpr std::size_t max_lines = 60;
  const std::vector<std::string> lines =
      last_lines(run_folder / "nodes" / node / "log.txt", max_lines);
  const auto line = std::ranges::find_if(lines.rbegin(), lines.rend(), [](const std::string& one) {
    return strings::contains_any(one, {"rror:", "ERROR", "Exception", "onnection refused"});
  });
  return line == lines.rend() ? "" : printable(*line);
}

bool has_user_setup(const RunPlan& plan, const TargetManifest& manifest) {
  if (!behind_stdio(manifest.command).empty()) return false;
  return plan.has_own_manifest() || !manifest.services.empty() ||
         !plan.client_options.entries().empty();
}

bool has_user_script(const RunPlan& plan) {
  return !plan.fault_script.empty() && !plan.nemesis_options.boolean("generated", false);
}

namespace {

std::string general_advice(const std::string& error, const std::string& operation, bool is_http) {
  const auto says = [&](std::string_view words) { return error.find(words) != std::string::npos; };
  if (says("expected a number")) return "Set `client.answer` to the field that holds the value.";
  if (says("initial balances")) {
    return "Number the accounts from 0, and set `workload.accounts` and `workload.total` to what "
           "the bank starts with. A query must return the balances as its first column, ordered by "
           "account.";
  }
  if (says("for each account")) {
    return "Return the balances as a list or by account. Over HTTP, `client.answer` can select "
           "them, as in \"*.balance\".";
  }
  if (says("from another path")) return "Check that both requests address the same data.";
  if (says("lacks `in_reply_to`"))
    return "Copy the request's `msg_id` into that field of the response.";
  if (operation == "count" && error_prefix(error) == "malformed reply")
    return "Return the counts in a field `counts`.";
  if (says("expected an HTTP response"))
    return "That port does not speak plain HTTP. Check the port, `client.protocol` and TLS.";
  if (says("compressed with")) {
    return "Add `Accept-Encoding = \"identity\"` to `client.headers`, or turn compression off.";
  }
  if (says("in place of nulls")) {
    return "Check the field that holds {element} in `client.add`, and the one that is read.";
  }
  if (says("with a token") || (operation == "acquire" && says("expected field"))) {
    return "Set `client.acquire_answer` to a whole number that increases, and stays below 2^63.";
  }
  if (says("no changed row")) {
    return "Check its condition. If a PostgreSQL trigger stores the row elsewhere, end the request "
           "with `; SELECT true`.";
  }
  if (says("lacks RETURNING"))
    return "Have the statement return the value. In MySQL, call a procedure that selects it.";
  if (says("expected one row")) return "Select the column itself, without an aggregate.";
  if (says("out of range") && (operation == "write" || operation == "cas") && !says("ndex")) {
    return "If keys have a value before their first write, clients send values up to 15 million. "
           "Allow those, or return null for such keys.";
  }
  if (says("row IDs")) {
    return "Have `client.read` and `client.answer` return the column or field that holds "
           "{element}.";
  }
  if (says("expected field") && says(R"("error":")") && !says(R"("error":"")")) {
    return "The response reports an error instead, so check the request.";
  }
  if (says("expected field") && !says("malformed")) {
    return fmt::format("Set `client.{}_answer` to the field that holds the value.", operation);
  }
  if (says("expected field `") && says("*.") && operation == "read") {
    return "Set `client.answer` to the field of the rows that holds the value. If they have none, "
           "the system has not stored it: check the body and `content_type` of the update.";
  }
  if (says("expected field")) {
    return "Set `client.answer` to the field that holds the value, or remove it if the whole body "
           "is the value. If reads have a key, one that does not exist must give null in that "
           "field, or status 404.";
  }
  if (is_http && says("expected generate_ok")) {
    return "The body must hold the ID. Name its field in `client.answer`, or use a client program "
           "if it is in a header.";
  }
  if (is_http && error_prefix(error) == "malformed reply") {
    return "Set `client.answer` to the part of the response that the workload expects, such as "
           "\"orders.*.number\" for a list whose rows have {element} in that field.";
  }
  if (says("redirected to") && (says("status 301") || says("status 307") || says("status 308"))) {
    return fmt::format(
        "If that is another path, such as one with a final slash, use it in `client.{}`. If it is "
        "another node, list the status in `client.refusals`.",
        operation);
  }
  if (says("redirected to")) {
    return "If this redirect means success, as after a form, list its status in `client.done`. If "
           "the request has no effect, list it in `client.refusals`.";
  }
  if (error_prefix(error) == "not-supported" || (operation == "cas" && says("unknown command"))) {
    return fmt::format("Add `unsupported = [\"{}\"]` at the top of the manifest.", operation);
  }
  if (says("Unknown database") || (says("database \"") && says("does not exist")))
    return "Check `client.database`, or create that database in the setup.";
  if (says(std::strerror(ECONNREFUSED))) {
    return http_status_in(error) != 0 ? "Check the addresses that this node is given."
                                      : "Check the port that the clients use.";
  }
  if (transport_failure_of(error) == TransportFailure::timed_out) {
    return "Check `client.protocol` and the port, or allow more time with --timeout.";
  }
  if (http_status_in(error) == 202) {
    return "If this status means that the request has taken effect, add it to `client.done`.";
  }
  if (http_status_in(error) >= 500 && (says("connection refused") || says("ECONNREFUSED"))) {
    return "The server cannot reach something that it depends on. Check the address that it was "
           "given.";
  }
  if (const int status = http_status_in(error); status >= 502 && status <= 504) {
    return "Check the server's log, and the addresses and ports of what it depends on.";
  }
  if (is_http && says("status ")) {
    return fmt::format("Check the method, the path, the headers and the body of `client.{}`{}.",
                       operation,
                       http_status_in(error) == 500 ? ", and the server's log and settings" : "");
  }
  if (is_http && !transport_failure_of(error)) {
    return fmt::format("Check `client.{}` and the node's log.", operation);
  }
  if (says("malformed reply: expected") && says("_ok\"")) {
    return "Give the response the type and the fields that the workload expects, such as `value` "
           "for a read; workloads.md lists them.";
  }
  return "Check `client.protocol`, the port and the node's log.";
}

constexpr const char* own_host_advice =
    "`client.command` names the client's own host, where no node runs; use {address} instead.";

// Whether the client program is given a loopback address, and none of a node.
bool aims_at_own_host(const Options& client) {
  const std::string command = fmt::format("{}", fmt::join(client.texts("command", {}), " "));
  return strings::contains_any(command, {"127.0.0.1", "localhost"}) &&
         !strings::contains_any(command, {"address}", "{peers", "{others", "{node}", "url}"});
}

}  // namespace

bool uses_templates(const Options& client) {
  return client.text("protocol", "") == "http" && !client.has("command");
}

std::string advice_on_error(const std::string& error, const std::string& operation,
                            const Options& client) {
  if (aims_at_own_host(client) && strings::contains(strings::lower_case(error), "refused"))
    return own_host_advice;
  const bool is_http = uses_templates(client);
  std::string advice = general_advice(error, operation, is_http);
  if (client.has("command"))
    advice = strings::replace_all(advice, "`client.protocol`", "the client program");
  const std::string text = is_http ? client.text(operation, "") : "";
  const bool goes_to_service = text.find(':') < text.find(' ');  // as in "db: SELECT ..."
  constexpr std::string_view general_key = "client.answer";
  if (const std::size_t at = advice.find(general_key);
      at != advice.npos && (client.has(operation + "_answer") || goes_to_service)) {
    advice.replace(at, general_key.size(), fmt::format("client.{}_answer", operation));
  }
  return advice;
}

Duration max_setup_wait(const RunPlan& plan) {
  return std::min<Duration>(std::chrono::seconds(10), plan.duration / 3);
}

SetupCheck::SetupCheck(const RunPlan& plan, const TargetManifest& manifest,
                       const std::vector<std::string>& kinds, Cluster& cluster,
                       const RunFolder* folder)
    : cluster_(cluster),
      folder_(folder),
      client_(manifest.client),
      max_wait_(max_setup_wait(plan)),
      short_timeout_(evident_mistake_timeout * clock_speed(plan)),
      long_timeout_(std::max(plan.settle, plan.ready) * clock_speed(plan)),
      can_confirm_(plan.duration > short_timeout_),
      workload_(plan.workload) {
  client_.take(plan.client_options);
  for (const std::string& kind : kinds) kinds_[kind];
  for (const Service& service : manifest.services) {
    if (!service.node.ready_when_port_accepts && service.recipe.empty()) {
      for (NodeName& name : replica_names(service)) workers_.push_back({std::move(name)});
    } else if (is_background_worker(manifest, service)) {
      std::ranges::move(replica_names(service), std::back_inserter(listening_workers_));
    }
  }
}

void SetupCheck::see(const Event& event, bool has_faults) {
  if (!began_) began_ = event.time;
  if (event.type == EventType::invoke) {
    asked_nodes_.insert(event.node);
    in_flight_[event.process] = event;
    if (!has_read_back_ && event.f != "read") written_.insert(as_written(event));
    return;
  }
  const auto request = in_flight_.extract(event.process);
  if (request.empty() || error_prefix(event.error.value_or("")) == cut_off_word) return;
  unreadable_kind_ = is_unreadable_response(event.error.value_or("")) ? event.f : "";
  if (const int status = http_status_in(event.error.value_or("")); status != 0) {
    ends_forbidden_ = status == 403;
  }
  if (event.error.value_or("").ends_with(std::strerror(ECONNREFUSED))) {
    refusals_.count += has_faults ? 0 : 1;
    refusals_by_kind_[event.f] += has_faults ? 0 : 1;
    refusals_.last = event;
  } else if (transport_failure_of(event.error.value_or("")) != TransportFailure::not_sent) {
    has_connected_ = true;
  }
  if (event.type == EventType::ok || kind_of_failure(event) == FailureKind::declined) {
    note_success(event, request.mapped());
  } else {
    note_failure(event, request.mapped(), has_faults);
  }
}

void SetupCheck::note_success(const Event& event, const Event& request) {
  if (!first_success_) first_success_ = event.time;
  Kind& kind = kinds_[request.f];
  // The release of a free lock may succeed whatever it sends as the owner.
  if (workload_ == "lock" && event.type == EventType::ok && kinds_.contains("release") &&
      !kinds_.at("release").has_worked) {
    if (request.f == "acquire") grants_.emplace(request.key, request.value);
    if (!grants_.contains({request.key, request.value})) return;
  }
  kind.has_succeeded = true;
  for (auto& [name, other] : kinds_) {
    other.is_suspect = other.is_suspect || (other.has_failed && !other.has_succeeded);
  }
  if (event.type == EventType::ok && event.f != "read" && ++updates_ == min_adds_to_read_back) {
    read_back_from_ = event.time;
  }
  has_update_ = has_update_ || (event.type == EventType::ok && event.f != "read");
  const Value& value = event.value;
  // These two workloads keep existing rows in their reads.
  const bool has_only_old_rows = (workload_ == "exactly_once" || workload_ == "delivery") &&
                                 !has_read_back_ && !shows_update(event);
  const bool is_empty =
      has_only_old_rows || value.is_nil() || (value.is_list() && value.as_list().empty());
  const bool shows_nothing = event.f == "acquire" || event.f == "release"
                                 ? event.type != EventType::ok
                                 : (event.f == "read" || event.f == "dequeue") && is_empty;
  kind.has_worked = kind.has_worked || !shows_nothing;
  if (kind.rejections.count > 0 &&
      kind_of_failure(kind.rejections.last) != FailureKind::unreadable) {
    kind.rejections = {};
  }
  if (event.f != "read" || is_empty || has_read_back_) return;
  // A counter reads as 0 from the start, and a single add of 1 does not show a misnamed amount.
  if (workload_ == "counter" && (request.time < read_back_from_ || value == Value(0))) return;
  has_read_back_ = shows_update(event);
  if (has_read_back_) written_.clear();
}

// A cache's values are small numbers, which a wrong field may hold by chance.
Value SetupCheck::as_written(const Event& event) const {
  if (workload_ != "cache") return event.value;
  return Value::list({event.key.value_or(Value()), event.value});
}

bool SetupCheck::shows_update(const Event& read) {
  if (workload_ == "cache") {
    matching_reads_ = written_.contains(as_written(read)) ? matching_reads_ + 1 : 0;
    return matching_reads_ >= min_matching_reads;
  }
  if (workload_ == "bank") {
    if (first_balances_.is_nil()) first_balances_ = read.value;
    return read.value != first_balances_;
  }
  const auto was_written = [&](const Value& element) {
    const auto access = workload_ == "long_fork" ? micro_operation_from(element) : std::nullopt;
    return access ? !access->value->is_nil() : written_.contains(element);
  };
  return !read.value.is_list() || std::ranges::any_of(read.value.as_list(), was_written);
}

void SetupCheck::note_failure(const Event& event, const Event& request, bool has_faults) {
  Kind& kind = kinds_[request.f];
  kind.has_failed = true;
  if (!kind.has_succeeded) kind.last_failure = event;
  last_failed_kind_ = request.f;
  const FailureKind failure = kind_of_failure(event);
  if (!has_faults && failure == FailureKind::unavailable &&
      http_status_in(event.error.value_or("")) >= 500) {
    Rejections& errors = kind.gateway_errors;
    ++errors.count;
    errors.last = event;
  }
  if (!is_timeout(event.error.value_or(""))) has_program_responded_ = true;
  const bool is_misdirected = !first_success_ && aims_at_own_host(client_);
  if (kind.has_worked || (failure == FailureKind::unavailable && !is_misdirected)) return;
  if (workload_ == "fencing" && is_unwritten_key(event, client_)) return;
  // A read that has returned an empty list has the right path and credentials.
  if (kind.has_succeeded && failure == FailureKind::refused) return;
  kind.is_suspect = true;
  if (failure == FailureKind::unreadable) kind.has_succeeded = false;
  Rejections& rejections = kind.rejections;
  if (has_faults) {
    // A short run need not wait for a recovery if its responses were unreadable from the start.
    if (failure == FailureKind::unreadable && is_always_rejected(kind) &&
        kind_of_failure(rejections.last) == failure &&
        event.time - rejections.first >= short_timeout_) {
      reject_request(rejections);
    }
    return;
  }
  if (rejections.count++ == 0) rejections.first = event.time;
  rejections.nodes.insert(request.node);
  // A grant that could not be read leaves the lock taken, so the refusals only follow from it.
  // A follower's redirect says less than the leader's response, too.
  const std::string error = event.error.value_or("");
  const bool says_less = (event.f == "acquire" && is_lock_refusal(error)) || defers_request(error);
  if (!says_less || !is_unreadable_response(rejections.last.error.value_or("")))
    rejections.last = event;
  rejections.last.time = event.time;
  if (!is_always_rejected(kind)) return;
  const bool is_unimplemented = http_status_in(event.error.value_or("")) == 501;
  const bool has_timed_out =
      event.time - rejections.first >=
          (is_invalid_statement(event) || has_moved(event) ? short_timeout_ : long_timeout_) ||
      ((is_evident(kind) || is_unimplemented) &&
       event.time - std::max(rejections.first, first_success_.value_or(event.time)) >=
           short_timeout_);
  if (has_timed_out) reject_request(rejections);
}

// In many systems only the leader accepts a request.
bool SetupCheck::is_always_rejected(const Kind& kind) const {
  const Rejections& rejections = kind.rejections;
  return !kind.has_worked && rejections.count >= min_rejections &&
         (rejections.nodes == asked_nodes_ || rejections.count >= rejections_of_any_node);
}

// Whether a slow start cannot explain the rejections. A system that accepts updates has started.
bool SetupCheck::is_evident(const Kind& kind) const {
  const Event& last = kind.rejections.last;
  const int status = http_status_in(last.error.value_or(""));
  const bool is_redirect = has_moved(last) || ((status == 302 || status == 303) && first_success_);
  return is_clear_mistake(last) || is_redirect || (has_update_ && last.f == "read");
}

void SetupCheck::poll(Time now, bool has_faults) {
  if (has_faults) return note_worker_errors();
  if (now < next_poll_) return;
  next_poll_ = now + setup_poll_interval;
  for (Worker& worker : workers_) {
    const NodeStatus status = cluster_.status(worker.name);
    if (status.state != NodeState::exited || status.how == "exit 0") continue;
    worker.first_exit = worker.first_exit.value_or(now);
    worker.how = status.how;
    if (awaits_read_back() && now >= *worker.first_exit + short_timeout_) reject_worker(worker);
  }
}

bool SetupCheck::has_passed() const {
  return first_success_ && !awaits_read_back() &&
         std::ranges::all_of(kinds_, [](const auto& kind) { return kind.second.has_worked; });
}

std::string SetupCheck::what_is_missing() const {
  for (const auto& [name, kind] : kinds_) {
    if (kind.has_succeeded) continue;
    const Event& last = kind.last_failure;
    const std::string logged =
        folder_ == nullptr || !last.error ? "" : last_logged_error(folder_->path(), last.node);
    return fmt::format(
        "No `{}` request succeeded{}. Check the request, the logs and the addresses that services "
        "are given.{}",
        name, last.error ? "; the last ended with " + printable(error_for_users(*last.error)) : "",
        logged.empty() ? "" : fmt::format(" {} logged: {}", last.node, logged));
  }
  if (!awaits_read_back()) return "";
  const bool has_workers = !workers_.empty() || !listening_workers_.empty();
  return fmt::format(
      "No read returned anything that was written. Check the names of the fields that the update "
      "sends, {}that `client.read` and `client.answer` lead to the same data{}. If the work only "
      "takes longer than this, go on with `faultrig run`, which waits for it.",
      has_workers ? "" : "and ", has_workers ? ", and that every worker runs" : "");
}

bool SetupCheck::holds_faults(Time now) const {
  if (has_passed()) return false;
  // A suspicion is confirmed or dropped within these times.
  const auto is_rejected = [&](const auto& entry) {
    const Kind& kind = entry.second;
    return !kind.has_worked && kind.rejections.count > 0 &&
           now < kind.rejections.first + long_timeout_;
  };
  const auto has_exited = [&](const Worker& worker) {
    return awaits_read_back() && worker.first_exit && now < *worker.first_exit + 2 * short_timeout_;
  };
  const Time began = first_success_.value_or(began_.value_or(now));
  return now < began + max_wait_ || (can_confirm_ && std::ranges::any_of(kinds_, is_rejected)) ||
         std::ranges::any_of(workers_, has_exited);
}

bool SetupCheck::has_running_worker() const {
  const auto is_running = [&](const NodeName& name) {
    return cluster_.status(name).state == NodeState::running;
  };
  return std::ranges::any_of(workers_, is_running, &Worker::name) ||
         std::ranges::any_of(listening_workers_, is_running);
}

bool SetupCheck::only_awaits_worker() const {
  return awaits_read_back() && has_running_worker() &&
         std::ranges::all_of(kinds_, [](const auto& kind) { return kind.second.has_succeeded; });
}

void SetupCheck::conclude(RunRecord& record) {
  if (!has_connected_ && refusals_.count >= min_rejections) {
    Rejections of_last_kind = refusals_;
    of_last_kind.count = refusals_by_kind_[refusals_.last.f];
    reject_request(of_last_kind);
  }
  for (const auto& [name, kind] : kinds_) {
    const Rejections& rejections = kind.rejections;
    const bool has_lasted = rejections.last.time - rejections.first >= short_timeout_;
    if (is_always_rejected(kind) && (is_evident(kind) || has_lasted)) reject_request(rejections);
    // With fast clocks, the whole run may be over before a server has warmed up.
    const int min_errors = first_success_ ? rejections_of_any_node : min_rejections;
    if (!kind.has_succeeded && kind.gateway_errors.count >= min_errors &&
        clock_speed(record.plan) == 1) {
      reject_request(kind.gateway_errors);
    }
    if (record.recovery && name == last_failed_kind_ && kind.is_suspect && !kind.has_succeeded) {
      record.recovery->setup_doubt = fmt::format(
          "no `{}` request has worked in this run, so the setup may be wrong; check it with "
          "faultrig try",
          name);
    }
  }
  if (record.recovery && record.recovery->setup_doubt.empty() && !unreadable_kind_.empty() &&
      client_.text("protocol", "") == "http") {
    record.recovery->setup_doubt = fmt::format(
        "the system responds to `{}`, but the client cannot read the response; either "
        "`client.answer` does not fit it, or the data is damaged",
        unreadable_kind_);
  }
  if (record.recovery && record.recovery->setup_doubt.empty() && ends_forbidden_ &&
      sends_credentials(client_)) {
    record.recovery->setup_doubt =
        "requests get status 403, so the system may no longer accept the clients' credentials; "
        "give them some that outlast a restart";
  }
  for (Worker& worker : workers_) {
    const bool never_worked = worker.first_exit && awaits_read_back();
    if (never_worked && record.crashes) {
      std::erase_if(record.crashes->distinct,
                    [&](const Crash& crash) { return crash.node == worker.name; });
    }
    bool never_starts = false;
    if (record.recovery && (worker.first_exit || awaits_read_back())) {
      std::vector<FailedStart>& failed = record.recovery->failed_starts;
      const auto start = std::ranges::find(failed, worker.name, &FailedStart::node);
      never_starts = start != failed.end();
      if (never_starts) worker.how = start->exit;
      if (never_starts) failed.erase(start);
    }
    if (never_worked || never_starts) reject_worker(worker);
  }
  if (!error_ && began_ && !first_success_ && !has_program_responded_ && client_.has("command")) {
    record.warnings.emplace_back(
        "no request succeeded; check that the client program flushes each response");
  }
  if (error_ || !awaits_read_back()) return;
  for (const Worker& worker : workers_) {
    if (worker.logged_error.empty()) continue;
    record.warnings.push_back(
        fmt::format("no work was seen, and {} logged: {}", worker.name, worker.logged_error));
  }
}

// Only once, since faults cause errors too.
void SetupCheck::note_worker_errors() {
  if (std::exchange(has_read_logs_, true) || !awaits_read_back() || folder_ == nullptr) return;
  for (Worker& worker : workers_)
    worker.logged_error = last_logged_error(folder_->path(), worker.name);
}

void SetupCheck::reject_request(const Rejections& rejections) {
  if (error_) return;
  const Event& last = rejections.last;
  const std::string error = last.error.value_or("");
  const std::string text = uses_templates(client_) ? client_.text(last.f, "") : "";
  std::string advice = advice_on_error(error, last.f, client_);
  if (folder_ != nullptr && http_status_in(error) / 100 == 5) {
    const std::string logged = last_logged_error(folder_->path(), last.node);
    if (!logged.empty()) advice += fmt::format(" The node logged: {}.", logged);
  }
  if (!first_success_ && aims_at_own_host(client_)) {
    advice = own_host_advice;
  } else if (!is_evident(kinds_.at(last.f))) {
    advice += " If the system was still starting, raise --ready.";
  }
  // The client has escaped the response's line breaks.
  std::string response = strings::replace_all(error_for_users(error), "\\n", " ");
  response.erase(response.find_last_not_of(": ") + 1);  // as after a status without a body
  error_.emplace(
      "setup error:",
      fmt::format("the `{}` request{} failed {} times before any fault, and never worked. The last "
                  "attempt, on {}, ended with: {}. {}",
                  last.f, text.empty() ? "" : fmt::format(" ({})", printable(text)),
                  rejections.count, last.node, fmt::join(strings::words(response), " "), advice),
      0);
}

void SetupCheck::reject_worker(const Worker& worker) {
  if (error_) return;
  const std::string log = fmt::format("nodes/{}/log.txt", worker.name);
  std::vector<std::string> lines;
  if (folder_ != nullptr) lines = end_of_log(folder_->file(log));
  lines.erase(std::unique(lines.begin(), lines.end()), lines.end());
  for (std::string& line : lines) line = printable(line);
  error_.emplace(
      "setup error:",
      fmt::format("{} ended with {}{}, and was never seen to work. Check its `command`, "
                  "`directory` and `environment`. Its log {} {}{}",
                  worker.name, worker.how, worker.first_exit ? " before any fault" : "", log,
                  lines.empty() ? "is empty" : "ends with: ", fmt::join(lines, " | ")),
      0);
}

}  // namespace faultrig
