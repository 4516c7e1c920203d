#include "live/clients/http.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/system/system_error.hpp>
#include <charconv>
#include <map>
#include <set>

#include "checkers/history/json.hpp"
#include "checkers/history/quoted_integer.hpp"
#include "checkers/strings.hpp"
#include "harness/plan/log_expression.hpp"
#include "live/clients/bank_rows.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/declined_requests.hpp"
#include "live/clients/error_bodies.hpp"
#include "live/clients/html_text.hpp"
#include "live/clients/http_pages.hpp"
#include "live/clients/http_template.hpp"
#include "live/clients/listed_rows.hpp"
#include "live/clients/node_lookup.hpp"
#include "live/clients/outcomes.hpp"
#include "live/clients/raw_requests.hpp"
#include "live/clients/seen_etags.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;

constexpr int accepted_for_later = 202;
constexpr int payment_required = 402;
constexpr std::size_t min_rows_to_compare = 10;
constexpr int partial_content = 206;  // RFC 9110, 15.3.7; we never ask for a part
constexpr int unauthorized = 401;

struct HttpTemplates {
  std::map<std::string, HttpTemplate> requests;  // by the type of the workload's request
  std::map<std::string, std::string> answers;    // for each type, the path to what it returns
  ResponseClassifier outcomes;
  bool lists_202 = false;  // the manifest says what that status means
  std::shared_ptr<PageJoiner> pages = std::make_shared<PageJoiner>();  // of all clients
  std::shared_ptr<CasResponses> cas = std::make_shared<CasResponses>();
  std::shared_ptr<OmittedBalances> balances = std::make_shared<OmittedBalances>();
  std::shared_ptr<OldRowsWithoutField> old_rows = std::make_shared<OldRowsWithoutField>();
  std::shared_ptr<SeenEtags> etags = {};  // only if `cas` uses them
};

HttpTemplates templates_of(const ClientSettings& settings) {
  const Options& options = settings.options;
  HttpTemplates templates{{}, {}, ResponseClassifier(http_outcomes(), options)};
  static constexpr OutcomeRow all_done[] = {{"xxx", ResponseClass::done, ""}};
  templates.lists_202 =
      ResponseClassifier(all_done, options).classify({"202"}) != ResponseClass::done;
  if (settings.sends_raw_requests) {  // they share the headers and the login of this template
    ClientSettings with_request = settings;
    with_request.options.set("read", "GET /");
    templates.requests.try_emplace("read", with_request, "read");
    return templates;
  }
  for (const std::string& type : http_operations()) {
    for (const std::string& key : {type + "_headers", type + "_answer"}) {
      if (!options.has(key) || options.has(type)) continue;
      throw options.error(key,
                          fmt::format("`client.{}` needs the template `client.{}`", key, type));
    }
    if (!options.has(type)) continue;
    templates.answers[type] =
        options.text(type + "_answer", returns_value(type) ? options.text("answer", "") : "");
    if (service_of_template(options.text(type, "")).empty()) {
      templates.requests.try_emplace(type, settings, type);
    }
  }
  if (templates.requests.contains("cas") && templates.requests.at("cas").uses("etag"))
    templates.etags = std::make_shared<SeenEtags>();
  if (templates.etags && !templates.requests.contains("read") && settings.workload == "register") {
    throw options.error("cas", "a `cas` gets its {etag} from a `client.read` of the same service",
                        "name the same service in both templates");
  }
  if (templates.answers.empty()) {
    throw options.error("protocol", "an HTTP client needs request templates",
                        "for example read = \"GET /kv/{key}\", write = \"PUT /kv/{key} {value}\"");
  }
  return templates;
}

// Whether the text cannot be the beginning of a longer value, as a number or plain text can.
bool is_self_delimiting(const std::string& text) {
  try {
    const Value value = parse_json(text);
    return value.is_map() || value.is_list() || value.is_string();
  } catch (const JsonError&) {
    return false;
  }
}

// Returns the digits of a number in a JSON text, which may be more than a double holds.
Value as_written(const Value& number, const std::string& json) {
  for (const std::string_view word : strings::words(json, " \t\r\n:,[]{}")) {
    double parsed = 0;
    const auto result = std::from_chars(word.data(), word.data() + word.size(), parsed);
    if (result.ec == std::errc() && Value(parsed) == number) return {std::string(word)};
  }
  return number;
}

class HttpConversation final : public ProtocolSession {
 public:
  HttpConversation(const ClientContext& place, ClientSettings settings,
                   std::shared_ptr<const HttpTemplates> templates)
      : place_(place),
        settings_(std::move(settings)),
        templates_(std::move(templates)),
        wire_(place, settings_) {}

  asio::awaitable<Value> invoke(const std::string& node, const Value& body) override {
    pages_read_ = 0;
    if (settings_.sends_raw_requests) co_return co_await ask_raw(node, body);
    const std::string type = body.string_or("type", "");
    const auto found = templates_->requests.find(type);
    if (found == templates_->requests.end()) co_return unsupported_response(body);
    if (type != "read") templates_->old_rows->note_update();
    const NodeAddress address = client_address(place_, settings_, node);
    const bool is_conditional = type == "cas" && templates_->etags != nullptr;
    if (is_conditional && !templates_->requests.contains("read"))
      co_return unsupported_response(body);
    std::string etag;
    std::optional<Value> obstacle;
    if (is_conditional) {
      const HttpRequest read = templates_->requests.at("read").request(body);
      co_await wire_.connect(address);
      set_unsent_reason("no response to the read before the conditional write");
      try {
        const HttpResponse current = co_await fetch_value(node, read);
        obstacle = obstacle_to_cas(body, current);
        etag = obstacle ? outdated_etag(body, *obstacle) : current.etag;
        if (obstacle && etag.empty()) co_return *obstacle;
        if (!obstacle) remember_etag(body, body.field_or_nil("from"), etag);
      } catch (const ProtocolError& error) {
        throw ConnectionLost(error.what());  // nothing was written, so the operation has failed
      }
    }
    const HttpRequest request = found->second.request(body, etag);
    co_await wire_.connect(address);
    mark_sent();
    if (type == "read" && reads_whole_list()) co_return co_await read_pages(node, address, request);
    if (!is_conditional && (type == "cas" || type == "write")) {
      co_return co_await update_register(body, request);
    }
    HttpResponse answer;
    if (returns_value(type)) {
      answer = co_await fetch_value(node, request);
    } else {
      answer = co_await exchange(wire_, request);
    }
    // The ETag also changes when the same value is written again, so this says nothing of the
    // value.
    if (is_conditional && meaning_of(answer) == ResponseClass::differs) {
      co_return rejection(obstacle ? ErrorCode::precondition_failed : ErrorCode::txn_conflict,
                          answer);
    }
    Value result = answer_of(type, answer);
    if (type == "read") remember_etag(body, result.field_or_nil("value"), answer.etag);
    co_return result;
  }
  void hang_up() override { wire_.close(); }
  std::string timeout_hint() const override {
    return pages_read_ == 0
               ? ""
               : fmt::format(", at page {} of the list; ask for larger pages", pages_read_ + 1);
  }

 private:
  bool reads_whole_list() const {
    const std::string& workload = settings_.workload;
    return workload == "set" || workload == "exactly_once" || workload == "delivery";
  }

  bool may_find_nothing(const std::string& type) const {
    const std::string& workload = settings_.workload;
    const bool has_keys = workload == "register" || workload == "delete" || workload == "cache";
    return type == "dequeue" || (type == "read" && has_keys);
  }

  asio::awaitable<Value> update_register(const Value& body, const HttpRequest& request) {
    const std::string type = body.string_or("type", "");
    CasResponses& responses = *templates_->cas;
    const CasResponses::Update update = responses.begin(body);
    const HttpResponse answer = co_await exchange(wire_, request);
    Value result = answer_of(type, answer);
    const auto is_acknowledged = [&] { return result.string_or("type", "") != "error"; };
    if (type == "cas" && meaning_of(answer) == ResponseClass::differs) responses.note_refusal();
    if (type == "cas" && is_acknowledged() && templates_->answers.at(type).empty() &&
        !responses.acknowledges(update, answer.body)) {
      result = rejection(ErrorCode::crash, answer);
    }
    responses.end(update, is_acknowledged());
    co_return result;
  }

  // All pages are one operation, with one timeout.
  asio::awaitable<Value> read_pages(const std::string& node, const NodeAddress& address,
                                    const HttpRequest& first) {
    HttpRequest request = first;
    std::vector<Value::List> pages;
    std::vector<std::string> bodies;
    Value::List ids, failed;
    std::set<std::string> visited;
    std::vector<MarkedRow> marked_rows;
    RowCounts counts;
    const std::uint64_t version = templates_->pages->version();
    while (true) {
      HttpResponse answer = co_await fetch_value(node, request);
      answer.body = without_failed_attempts(std::move(answer.body), templates_->answers.at("read"),
                                            &marked_rows);
      const bool follows_empty_page = !pages.empty() && pages.back().empty();
      const bool is_past_end = answer.status == 400 || answer.status == 404 || answer.status == 416;
      // Some servers link to a next page whenever the last one is full.
      const bool has_no_content = !pages.empty() && answer.status == 204;
      if (has_no_content || (follows_empty_page && is_past_end)) break;
      if (is_past_end && !pages.empty()) {
        answer.body =
            fmt::format("(page {}, {}) {}", pages.size() + 1, request.target, answer.body);
      }
      const Value body = answer_of("read", answer);
      const Value* const page = body.find("value");
      if (page == nullptr || !page->is_list()) co_return body;
      const std::string& path = templates_->answers.at("read");
      std::ranges::move(failed_elements(answer.body, path), std::back_inserter(failed));
      settings_.run->max_page_rows = std::max(settings_.run->max_page_rows, page->as_list().size());
      const RowCounts of_page = count_marked_rows(answer.body, path);
      counts = {counts.unfinished + of_page.unfinished, counts.failed + of_page.failed};
      if (!settings_.run->is_keyed_by_element && page->as_list().size() >= min_rows_to_compare)
        settings_.run->is_keyed_by_element = is_keyed_by_element(answer.body, path);
      visited.insert(request.target);
      request.target = next_page_of(answer, request.target);
      const bool has_next = !request.target.empty() && !visited.contains(request.target);
      const bool is_empty = page->as_list().empty();
      if (follows_empty_page && (!is_empty || !has_next))
        templates_->pages->note_end_of_empty_pages();
      const bool is_last = !has_next || (is_empty && !templates_->pages->follows_empty_page());
      if (is_last && pages.empty()) {
        settings_.run->row_counts = counts;
        settings_.run->failed_elements = std::move(failed);
        settings_.run->marked_rows = std::move(marked_rows);
        settings_.run->last_list = {answer.body};
        co_return body;
      }
      pages.push_back(page->as_list());
      const Value::List page_ids = row_ids_in(answer.body, path);
      ids.insert(ids.end(), page_ids.begin(), page_ids.end());
      bodies.push_back(std::move(answer.body));
      if (is_last) break;
      pages_read_ = pages.size();
      co_await wire_.connect(address);
    }
    drop_failed_attempts(bodies, templates_->answers.at("read"), pages, ids, marked_rows);
    settings_.run->row_counts = counts;
    settings_.run->failed_elements = std::move(failed);
    settings_.run->marked_rows = std::move(marked_rows);
    settings_.run->last_list = std::move(bodies);
    const Value elements = templates_->pages->join(std::move(pages), version, ids);
    co_return workload_response(settings_.workload, "read", elements);
  }

  asio::awaitable<Value> ask_raw(const std::string& node, const Value& body) {
    HttpRequest request;
    std::string mistake;
    try {
      request = raw_http_request(body, templates_->requests.at("read").request(Value::map({})));
    } catch (const std::invalid_argument& error) {
      mistake = error.what();
    }
    if (!mistake.empty()) co_return error_response_body(ErrorCode::malformed_request, mistake);
    const NodeAddress address = client_address(place_, settings_, node);
    co_await wire_.connect(address);
    mark_sent();
    const HttpResponse answer = co_await fetch_value(node, request);
    const ResponseClass meaning = meaning_of(answer);
    if (meaning != ResponseClass::done) co_return rejection(error_of(meaning), answer);
    co_return raw_http_response(body, answer);
  }

  ResponseClass meaning_of(const HttpResponse& answer) const {
    return templates_->outcomes.classify({std::to_string(answer.status)});
  }

  // A body without a length looks the same if the server died while sending it: "123" may arrive as
  // "12", or as nothing. Such a body counts only if the server is known to have kept running.
  asio::awaitable<HttpResponse> fetch_value(const std::string& node, const HttpRequest& request) {
    const auto& restarts_of = settings_.run->restarts_of;
    const int restarts = restarts_of ? restarts_of(node) : 0;
    HttpResponse answer = co_await exchange(wire_, request);
    if (!answer.has_no_length || meaning_of(answer) != ResponseClass::done ||
        is_self_delimiting(answer.body)) {
      co_return answer;
    }
    bool has_stopped = false;
    try {
      co_await wire_.expect_running_server();
    } catch (const boost::system::system_error&) {
      has_stopped = true;
    }
    if (has_stopped || (restarts_of && restarts_of(node) != restarts)) {
      throw ConnectionLost("the server stopped during a response without a length");
    }
    co_return answer;
  }

  std::string shown_body(const std::string& body) const {
    const std::string masked = settings_.run->secrets.masked(body);
    const std::optional<std::string> page = text_of_html_page(masked);
    return printable(page ? "[HTML] " + *page : masked);
  }

  // An ETag belongs to a URL, so another node may use the same one for another value.
  Value resource_of(const Value& body) const {
    return Value::list({wire_.node(), body.field_or_nil("key")});
  }

  void remember_etag(const Value& body, const Value& value, const std::string& etag) const {
    if (templates_->etags == nullptr || value.is_nil()) return;
    const Value& key = body.field_or_nil("key");
    const std::optional<Value> other =
        templates_->etags->remember(resource_of(body), unquoted_integer(value), etag);
    if (!other || !settings_.run->reused_etag.empty()) return;
    settings_.run->reused_etag =
        fmt::format("key {} had the ETag {} both with {} and with {}", key.to_string(), etag,
                    other->to_string(), value.to_string());
  }

  // The ETag that the expected value had before it was replaced, or "". A correct server accepts it
  // only if that value has come back.
  std::string outdated_etag(const Value& cas, const Value& obstacle) const {
    const auto code = static_cast<ErrorCode>(obstacle.integer_or("code", 0));
    return code == ErrorCode::precondition_failed
               ? templates_->etags->find(resource_of(cas), cas.field_or_nil("from"))
               : "";
  }

  // Why the conditional write cannot use the ETag of this read. Every such error is definite.
  std::optional<Value> obstacle_to_cas(const Value& body, const HttpResponse& read) const {
    const ResponseClass meaning = meaning_of(read);
    if (meaning != ResponseClass::done || read.status == partial_content) {
      return rejection(meaning == ResponseClass::missing ? error_of(meaning) : ErrorCode::abort,
                       read);
    }
    if (unquoted_integer(value_in(read.body, "read")) != body.field_or_nil("from")) {
      return error_response_body(ErrorCode::precondition_failed, "its read showed another value");
    }
    if (!read.etag.empty() && !read.etag.starts_with("W/")) return std::nullopt;
    const std::string cause =
        read.etag.empty()
            ? "the response to `client.read` has no ETag header"
            : fmt::format("the ETag {} is weak, and If-Match needs a strong one", read.etag);
    settings_.run->note_rejection("cannot compare and set on", wire_.node(), cause,
                                  "have the server send a strong ETag, or remove `client.cas`");
    return error_response_body(ErrorCode::abort, cause);
  }

  Value answer_of(const std::string& type, const HttpResponse& answer) const {
    // These workloads give an accepted request time to take effect.
    const bool is_promise =
        answer.status == accepted_for_later && type == "add" &&
        (settings_.workload == "exactly_once" || settings_.workload == "delivery");
    const ResponseClass meaning =
        is_promise && !templates_->lists_202 ? ResponseClass::done : meaning_of(answer);
    const bool is_part = answer.status == partial_content && (type == "read" || type == "dequeue");
    if (is_part)
      return error_response_body(ErrorCode::crash, "status 206: only a part of the value");
    if (type == "transfer" && answer.status == payment_required &&
        meaning == ResponseClass::unknown) {
      return rejection(ErrorCode::precondition_failed, answer);
    }
    if (meaning == ResponseClass::missing && reports_startup(answer.body)) {
      return rejection(ErrorCode::temporarily_unavailable, answer);
    }
    if (meaning != ResponseClass::done) return rejection(error_of(meaning), answer);
    if (type == "transfer" && reports_lack_of_funds(answer.body)) {
      return rejection(
          may_report_transfer(answer.body) ? ErrorCode::crash : ErrorCode::precondition_failed,
          answer);
    }
    const bool redirects_to_error =
        answer.status / 100 == 3 &&
        strings::contains_any(strings::lower_case(answer.location), {"error", "fail"});
    if (type == "read" && has_rows_beside_errors(answer.body))
      return workload_response(settings_.workload, type, value_in(answer.body, type));
    if (reports_errors(answer.body) || redirects_to_error)
      return rejection(ErrorCode::crash, answer);
    if (type == "acquire" &&
        (reports_taken_lock(answer.body) ||
         (has_sign_of_failure(answer.body) && claims_duplicate(answer.body)))) {
      return rejection(ErrorCode::precondition_failed, answer);
    }
    if ((type == "acquire" || type == "generate") && has_sign_of_failure(answer.body)) {
      return rejection(ErrorCode::crash, answer);
    }
    const bool says_duplicate = !returns_value(type) && claims_duplicate(answer.body);
    if (is_error_text(answer.body) && !says_duplicate) {
      const bool is_missing = may_find_nothing(type) &&
                              strings::contains_any(strings::lower_case(answer.body),
                                                    {"no rows", "key not found", "no such key"});
      return is_missing ? workload_response(settings_.workload, type, Value())
                        : rejection(ErrorCode::crash, answer);
    }
    if (returns_value(type)) {
      if (reports_failed_lookup(answer.body)) return rejection(ErrorCode::crash, answer);
      Value value = value_in(answer.body, type);
      // A server that sends `[]` for an empty list means something else by null.
      bool& has_read_empty_list = settings_.run->has_read_empty_list;
      has_read_empty_list = has_read_empty_list || value == Value::list({});
      if (value.is_nil() && !has_read_empty_list && is_null_list(settings_.workload, answer.body))
        value = Value::list({});
      if (settings_.workload == "delete" &&
          reports_deleted_row(answer.body, templates_->answers.at(type)))
        value = Value();
      if (type == "acquire" && value == Value(-1))
        return rejection(ErrorCode::precondition_failed, answer);
      const bool is_placeholder = value == Value(0) || value == Value(-1) || value == Value("");
      if (is_placeholder && may_find_nothing(type) && reports_no_value(answer.body))
        value = Value();
      return workload_response(settings_.workload, type,
                               type == "acquire" ? unquoted_integer(value) : value);
    }
    if (const std::string& path = templates_->answers.at(type); !path.empty()) {
      const Value sign = value_at_json_path(Value(answer.body), path).value_or(Value());
      // A repeated add or an equal write may change no row, and an offset or an ID may be 0.
      const bool is_conditional = type == "enqueue" || settings_.workload == "fencing";
      const bool has_changed_no_row =
          sign == Value(0) && (type == "cas" || (is_conditional && names_row_count(path)));
      const bool says_no = sign.is_string() &&
                           strings::contains_any(strings::lower_case(sign.as_string()),
                                                 {"declin", "reject", "refus", "denied", "fail",
                                                  "error", "insufficient", "mismatch", "conflict"});
      if (sign.is_nil() || sign == Value(false) || has_changed_no_row || says_no)
        return rejection(ErrorCode::crash, answer);
    } else if (reports_failure(answer.body) ||
               ((type == "cas" || type == "release") && reports_no_change(answer.body))) {
      return rejection(ErrorCode::crash, answer);
    }
    return workload_response(settings_.workload, type, Value());
  }

  // Such a list may be incomplete. That does no harm where the last reads wait for missing rows,
  // unless it has shrunk or its rows may be broken, as in GraphQL. Otherwise this throws.
  bool has_rows_beside_errors(const std::string& body) const {
    const std::string& path = templates_->answers.at("read");
    if (!reads_whole_list() || !strings::contains(path, "*") ||
        !(reports_errors(body) || reports_failed_lookup(body))) {
      return false;
    }
    const Value rows = value_at_json_path(Value(body), path).value_or(Value());
    if (!rows.is_list() || rows.as_list().empty()) return false;
    const bool awaits_rows =
        settings_.workload == "exactly_once" || settings_.workload == "delivery";
    const bool has_shrunk = rows.as_list().size() < settings_.run->max_page_rows;
    if (awaits_rows && !has_shrunk && !path.starts_with("data.")) return true;
    throw ProtocolError(fmt::format(
        "expected field `{}` without errors beside it, since rows may be missing, but got {}", path,
        shown_body(body)));
  }

  Value rejection(ErrorCode code, const HttpResponse& answer) const {
    // `client.refusals` says that these had no effect. They still mean that nobody was served.
    const bool is_unavailable = answer.status >= 500 || answer.status == 429;
    if (is_unavailable && meaning_of(answer) == ResponseClass::refused) {
      code = ErrorCode::temporarily_unavailable;
    }
    if (answer.location.empty()) {
      const std::string text = fmt::format("status {}: {}", answer.status, shown_body(answer.body));
      if (answer.status == unauthorized) {
        settings_.run->note_failed_login(
            wire_.node(), text,
            fmt::format("`{0}.token`, `{0}.user` and `{0}.password`, or `{0}.headers`",
                        settings_.table));
      }
      return error_response_body(code, text);
    }
    Value::Map body =
        error_response_body(code, fmt::format("status {}: redirected to {}, which is not followed",
                                              answer.status, shown_body(answer.location)))
            .as_map();
    const std::string leader = node_at(place_, settings_, answer.location);
    body.emplace_back("leader", leader.empty() ? answer.location : leader);
    return Value(std::move(body));
  }

  // As opposed to a fragment of JSON, or binary data.
  static bool is_page_or_message(std::string_view text) {
    const auto is_control = [](unsigned char c) { return c < '\t' || (c > '\r' && c < ' '); };
    text = strings::trim(text);
    return text.starts_with('<') || !(text.ends_with('}') || strings::contains(text, "\":") ||
                                      std::ranges::any_of(text, is_control));
  }

  // JSON where it is JSON, else the text itself; an empty body is null.
  Value value_in(const std::string& text, const std::string& type) const {
    if (text.empty()) return Value();
    if (text.starts_with("\x1f\x8b")) throw ProtocolError("the response is compressed with gzip");
    const std::string& path = templates_->answers.at(type);
    Value value;
    bool is_damaged = false;
    try {
      value = parse_json(text);
    } catch (const JsonError&) {
      if (!path.empty() && (text.starts_with('{') || text.starts_with('['))) {
        throw ProtocolError(fmt::format("expected valid JSON, but got {}", shown_body(text)));
      }
      value = Value(text);
      is_damaged = !is_page_or_message(text);
    }
    // The IDs "1.1" and "1.10" differ, although they are one number.
    const bool is_number = value.is_integer() || value.kind() == Value::Kind::real;
    const std::string_view bare = strings::trim(text, " \r\n");
    if (type == "generate" && is_number && (!value.is_integer() || value.to_string() != bare))
      value = std::string(bare);
    if (settings_.workload == "bank") value = templates_->balances->fill_in(value, path);
    if (type == "read" && reads_whole_list()) value = templates_->old_rows->fill_in(value, path);
    if (std::optional<Value> picked = value_at_json_path(value, path)) {
      if (type == "generate" && picked->kind() == Value::Kind::real)
        return as_written(*picked, text);
      return settings_.workload == "bank" ? sorted_by_account(*picked, value, path)
                                          : *std::move(picked);
    }
    if (type == "read" && may_find_nothing(type) && has_only_key(text)) return {};
    if (type == "dequeue" && value == Value(false)) return {};  // as PHP fetches no row
    const bool is_absent = path_meets_empty_value(value, path) || reports_no_value(text);
    if (may_find_nothing(type) && is_absent && !reports_failure(text)) return {};
    if (is_damaged)
      throw ProtocolError(fmt::format("expected valid JSON, but got {}", shown_body(text)));
    throw ProtocolError(fmt::format("expected field `{}` in {}", path, shown_body(text)));
  }

  ClientContext place_;
  ClientSettings settings_;
  std::shared_ptr<const HttpTemplates> templates_;
  ClientConnection wire_;
  std::size_t pages_read_ = 0;  // of the request in flight
};

// The operations of each workload, with the placeholders that their requests have.
struct HttpNeed {
  std::string_view workload, operation, fields;
  bool is_optional = false;
};
constexpr HttpNeed http_needs[] = {
    {"register", "read", "{key}"},
    {"register", "write", "{key} {value}", true},
    {"register", "cas", "{key} {from} {to} {etag}", true},
    {"set", "add", "{element}"},
    {"set", "read", ""},
    {"queue", "enqueue", "{value}"},
    {"queue", "dequeue", ""},
    {"unique_ids", "generate", ""},
    {"delete", "read", "{key}"},
    {"delete", "write", "{key} {value}"},
    {"delete", "delete", "{key}"},
    {"counter", "add", "{delta}"},
    {"counter", "read", ""},
    {"bank", "transfer", "{from} {to} {amount}"},
    {"bank", "read", ""},
    {"lock", "acquire", "{key} {owner}"},
    {"lock", "release", "{key} {owner}"},
    {"fencing", "acquire", "{key}"},
    {"fencing", "write", "{key} {token} {value}"},
    {"fencing", "release", "{key} {token}"},
    {"fencing", "read", "{key}"},
    {"exactly_once", "add", "{element}"},
    {"exactly_once", "read", ""},
    {"delivery", "add", "{element}"},
    {"delivery", "read", ""},
    {"cache", "write", "{key} {value}"},
    {"cache", "read", "{key}"},
};

}  // namespace

const std::vector<std::string>& http_operations() {
  static const std::vector<std::string> all = {"read",     "write",   "cas",      "add",
                                               "enqueue",  "dequeue", "generate", "delete",
                                               "transfer", "acquire", "release"};
  return all;
}

void expect_http_templates(const ClientSettings& settings) {
  const Options& options = settings.options;
  for (const HttpNeed& need : http_needs) {
    if (need.workload != settings.workload) continue;
    const std::string operation(need.operation);
    if (!options.has(operation)) {
      if (need.is_optional && (options.has("write") || options.has("cas"))) continue;
      throw options.error("protocol", fmt::format("workload `{}` needs the template `client.{}`",
                                                  need.workload, operation));
    }
    const std::string text = options.text(operation, "");
    std::optional<HttpTemplate> request;
    if (service_of_template(text).empty()) request.emplace(settings, operation);
    static const LogExpression method_and_path(R"(^[^ ]+: +[A-Z]+ +/)");
    const bool is_http = request || method_and_path.matches_line(text);
    for (const std::string_view name : template_fields) {
      const std::string braced = fmt::format("{{{}}}", name);
      const bool is_used =
          request ? request->uses(std::string(name)) : text.find(braced) != text.npos;
      if (!is_used || (name == "run" && is_http) || need.fields.find(braced) != text.npos) continue;
      throw options.error(operation,
                          fmt::format("a `{}` request of workload `{}` has no {{{}}}", operation,
                                      need.workload, name),
                          need.fields.empty() ? "" : fmt::format("it has {}", need.fields));
    }
  }
}

ClientMaker http_client(const ClientSettings& given) {
  const ClientSettings settings = with_login(given);
  expect_user_for_password(settings);
  const auto templates = std::make_shared<const HttpTemplates>(templates_of(settings));
  return session_client(
      [settings, templates](const ClientContext& place) {
        return std::make_shared<HttpConversation>(place, settings, templates);
      },
      settings.run);
}

}  // namespace faultrig::live
