#include "live/clients/nats.hpp"

#include <fmt/format.h>

#include <charconv>
#include <utility>
#include <vector>

#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "checkers/strings.hpp"
#include "harness/client.hpp"
#include "live/clients/client_keys.hpp"
#include "live/clients/client_settings.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/outcomes.hpp"
#include "live/clients/wire.hpp"

// Coroutines take their arguments by value: they go on when the caller's are gone.
// NOLINTBEGIN(performance-unnecessary-value-param)
namespace faultrig::live {
namespace {

namespace asio = boost::asio;

constexpr int no_responders = 503;  // nobody listens to the subject: the stream has no leader
constexpr int max_elements = 1'000'000;

// The server said no, with a code of its own where it has one.
struct NatsRefusal : std::runtime_error {
  explicit NatsRefusal(const std::string& text, std::int64_t number = 0)
      : std::runtime_error(text), code(std::to_string(number)) {}
  std::string code;
};

class NatsWire {
 public:
  NatsWire(const ClientContext& place, const ClientSettings& settings)
      : settings_(settings),
        wire_(place, settings),
        inboxes_(fmt::format("_INBOX.{}.", fmt::ptr(this))) {}

  // Whether the connection is new.
  asio::awaitable<bool> connect(NodeAddress address) {
    const bool is_new = co_await wire_.connect_without_tls(address);
    if (!is_new) co_return false;
    reader_ = NatsReader();
    co_await negotiate_tls();
    const std::string hello =
        fmt::format("CONNECT {}\r\nSUB {}* 1\r\nPING\r\n", connect_options(), inboxes_);
    co_await wire_.write(hello);
    while (true) {
      const NatsMessage message = co_await next();
      if (message.kind == "PONG") co_return true;
    }
  }

  asio::awaitable<void> publish(std::string subject, std::string data) {
    inbox_ = fmt::format("{}{}", inboxes_, ++questions_);
    const std::string line =
        fmt::format("PUB {} {} {}\r\n{}\r\n", subject, inbox_, data.size(), data);
    co_await wire_.write(line);
  }
  asio::awaitable<NatsMessage> answer() {
    while (true) {
      NatsMessage message = co_await next();
      if (message.subject == inbox_) co_return message;
    }
  }
  asio::awaitable<NatsMessage> ask(std::string subject, std::string data) {
    co_await publish(std::move(subject), std::move(data));
    co_return co_await answer();
  }

  asio::awaitable<NatsMessage> next() {
    while (true) {
      while (std::optional<NatsMessage> message = reader_.next()) {
        if (message->kind == "-ERR") refuse(message->subject);
        if (message->kind != "PING") co_return std::move(*message);
        co_await wire_.write("PONG\r\n");
      }
      const std::string_view more = co_await wire_.read();
      reader_.feed(more);
    }
  }
  void close() { wire_.close(); }

 private:
  [[noreturn]] void refuse(const std::string& error) const {
    if (error.starts_with("'Authorization Violation")) {
      settings_.run->note_failed_login(wire_.node(), error,
                                       "`client.user` and `client.password`, or `client.token`");
    }
    throw NatsRefusal(error);
  }

  // The server speaks first, in plain text, and says whether it offers TLS.
  asio::awaitable<void> negotiate_tls() {
    const NatsMessage greeting = co_await next();
    if (greeting.kind != "INFO") throw ConnectionLost("the server did not begin with INFO");
    const Value info = parse_json(greeting.subject);
    const bool is_required = info.field_or_nil("tls_required") == Value(true);
    if (settings_.tls == nullptr) {
      if (is_required) wire_.refuse_missing_tls();
      co_return;
    }
    if (!is_required && info.field_or_nil("tls_available") != Value(true)) {
      wire_.refuse_tls(TlsError("it does not offer TLS", tls_hint("")));
    }
    reader_ = NatsReader();  // nothing that came in plain text is to be trusted
    co_await wire_.start_tls();
  }

  std::string connect_options() const {
    Value::Map options = {{"verbose", false},      {"pedantic", false},  {"headers", true},
                          {"no_responders", true}, {"name", "faultrig"}, {"lang", "c++"},
                          {"version", "1"}};
    if (!settings_.token.empty()) options.emplace_back("auth_token", settings_.token);
    if (!settings_.user.empty()) {
      options.insert(options.end(), {{"user", settings_.user}, {"pass", settings_.password}});
    }
    return Value(std::move(options)).to_string();
  }

  const ClientSettings& settings_;
  ClientConnection wire_;
  NatsReader reader_;
  std::string inboxes_;  // what those of this connection begin with
  std::string inbox_;    // where the answer to the last question goes
  std::uint64_t questions_ = 0;
};

class NatsConversation final : public ProtocolSession {
 public:
  NatsConversation(const ClientContext& place, ClientSettings settings)
      : place_(place),
        settings_(std::move(settings)),
        outcomes_(nats_outcomes(), settings_.options),
        wire_(place, settings_) {}

  asio::awaitable<Value> invoke(const std::string& node, const Value& body) override {
    const std::string type = body.string_or("type", "");
    const bool is_known = type == "add" || type == "read" || type == "generate";
    if (!is_known) co_return unsupported_response(body);
    std::string refused;
    ErrorCode code = ErrorCode::temporarily_unavailable;
    bool is_answer = false;  // after which the connection can go on
    try {
      const NodeAddress address = client_address(place_, settings_, node);
      co_await wire_.connect(address);
      co_await expect_stream();
      if (type == "read") co_return co_await read_all();
      co_return co_await publish(type, body);
    } catch (const NatsRefusal& error) {
      refused = error.what();
      const bool is_certain =
          !may_have_been_sent() || outcomes_.classify({error.code}) == ResponseClass::refused;
      if (!is_certain) code = ErrorCode::crash;
      is_answer = error.code == std::to_string(no_responders);
    }
    has_stream_ = false;
    if (!is_answer) wire_.close();
    co_return error_response_body(code, refused);
  }
  void hang_up() override { wire_.close(); }

 private:
  std::string subject() const { return settings_.prefix + "." + settings_.workload; }

  // An answer of JetStream; throws what it says instead.
  static Value heard(const NatsMessage& message) {
    if (message.status == no_responders) {
      throw NatsRefusal("no server responds for the stream", no_responders);
    }
    Value told = parse_json(message.data);
    const Value& error = told.field_or_nil("error");
    if (error.is_map()) {
      throw NatsRefusal(error.string_or("description", "refused"), error.integer_or("err_code", 0));
    }
    return told;
  }

  // To make it again changes nothing.
  asio::awaitable<void> expect_stream() {
    if (has_stream_) co_return;
    const std::string wanted =
        fmt::format(R"({{"name":"{0}","subjects":["{0}.>"],"storage":"file","num_replicas":{1}}})",
                    settings_.prefix, declared::client().at("replicas").integer(settings_.options));
    const std::string order = "$JS.API.STREAM.CREATE." + settings_.prefix;
    const NatsMessage message = co_await wire_.ask(order, wanted);
    heard(message);
    has_stream_ = true;
  }

  asio::awaitable<Value> publish(std::string type, const Value& body) {
    const std::string data = type == "add" ? body.field_or_nil("element").to_string() : "null";
    mark_sent();
    const NatsMessage message = co_await wire_.ask(subject(), data);
    const Value told = heard(message);
    const Value& number = told.field_or_nil("seq");
    if (!number.is_integer()) throw ProtocolError("expected the acknowledgement of a stream");
    if (type == "add") co_return Value::map({{"type", "add_ok"}});
    co_return Value::map({{"type", "generate_ok"}, {"id", number}});
  }

  // By a consumer that the server forgets by itself.
  asio::awaitable<Value> read_all() {
    const std::string wanted =
        fmt::format(R"({{"stream_name":"{}","config":{{"deliver_policy":"all","ack_policy":"none",)"
                    R"("mem_storage":true,"filter_subject":"{}"}}}})",
                    settings_.prefix, subject());
    const std::string order = "$JS.API.CONSUMER.CREATE." + settings_.prefix;
    const NatsMessage message = co_await wire_.ask(order, wanted);
    const Value consumer = heard(message);
    const std::string next = fmt::format("$JS.API.CONSUMER.MSG.NEXT.{}.{}", settings_.prefix,
                                         consumer.string_or("name", ""));
    const std::string batch = fmt::format(R"({{"batch":{},"no_wait":true}})", max_elements);
    co_await wire_.publish(next, batch);
    Value::List elements;
    while (true) {
      const NatsMessage one = co_await wire_.next();
      if (one.subject == subject()) {
        elements.push_back(parse_json(one.data));
        continue;
      }
      if (one.status == no_responders) throw NatsRefusal("no server responds for the stream");
      if (one.status != 0) break;  // all was sent
    }
    if (std::int64_t pending = consumer.integer_or("num_pending", 0);
        pending > static_cast<std::int64_t>(elements.size())) {
      throw NatsRefusal(fmt::format("only {} of {} messages arrived", elements.size(), pending));
    }
    co_return Value::map({{"type", "read_ok"}, {"value", Value(std::move(elements))}});
  }

  ClientContext place_;
  ClientSettings settings_;
  ResponseClassifier outcomes_;
  NatsWire wire_;
  bool has_stream_ = false;
};

}  // namespace

ClientMaker nats_client(const ClientSettings& given) {
  const ClientSettings settings = with_login(given);
  expect_user_for_password(settings);
  declared::client().at("replicas").integer(settings.options);  // refused here, with its place
  const ResponseClassifier readable(nats_outcomes(), settings.options);
  return session_client(
      [settings](const ClientContext& place) {
        return std::make_shared<NatsConversation>(place, settings);
      },
      settings.run);
}

}  // namespace faultrig::live
// NOLINTEND(performance-unnecessary-value-param)

namespace faultrig::live {
namespace {

constexpr std::size_t longest_line = 65'536;
constexpr std::size_t longest_message = std::size_t{64} << 20;

std::size_t nats_size(std::string_view digits) {
  const auto size = whole<std::size_t>(digits);
  if (!size || *size > longest_message) {
    throw ProtocolError(
        fmt::format("expected the size of a NATS message, got {}", printable(digits)));
  }
  return *size;
}

// "NATS/1.0 503 ...": the status of a message that the server made itself.
int status_in(std::string_view header) {
  constexpr std::string_view version = "NATS/1.0 ";
  int status = 0;
  if (!header.starts_with(version)) return status;
  header.remove_prefix(version.size());
  std::from_chars(header.data(), header.data() + header.size(), status);
  return status;
}

}  // namespace

std::optional<NatsMessage> NatsReader::next() {
  const std::string_view rest = std::string_view(received_).substr(at_);
  const std::size_t end = rest.find("\r\n");
  if (end == std::string_view::npos || end > longest_line) {
    if (rest.size() > longest_line) throw ProtocolError("a NATS protocol line does not end");
    received_.erase(0, at_);
    at_ = 0;
    return std::nullopt;
  }
  const std::string_view line = rest.substr(0, end);
  const std::vector<std::string_view> words = strings::words(line, " \t");
  if (words.empty()) throw ProtocolError("a NATS protocol line is empty");
  NatsMessage message{std::string(words[0]), "", 0, ""};
  const bool has_header = message.kind == "HMSG";
  if (message.kind != "MSG" && !has_header) {
    message.subject = line.substr(std::min(line.size(), words[0].size() + 1));
    at_ += end + 2;
    return message;
  }
  if (words.size() < (has_header ? 5U : 4U)) {
    throw ProtocolError(fmt::format("expected a NATS message, got {}", printable(line)));
  }
  const std::size_t size = nats_size(words.back());
  const std::size_t header = has_header ? nats_size(words[words.size() - 2]) : 0;
  if (header > size) throw ProtocolError("a NATS header is longer than its message");
  if (rest.size() < end + 2 + size + 2) return std::nullopt;
  message.subject = words[1];
  message.status = status_in(rest.substr(end + 2, header));
  message.data = rest.substr(end + 2 + header, size - header);
  at_ += end + 2 + size + 2;
  return message;
}

}  // namespace faultrig::live
