#include "live/clients/trial/trial.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/history/value.hpp"
#include "harness/errors.hpp"
#include "live/clients/conversation.hpp"
#include "live/clients/trial/known_store.hpp"
#include "live/clients/trial/relay.hpp"

namespace faultrig::live {

// The requests with which a workload writes a value and reads it back.
struct TrialWords {
  std::string workload;
  bool takes_text = false;  // values may be anything
  Value (*write)(std::int64_t key, const Value& value) = nullptr;
  Value (*read)(std::int64_t key) = nullptr;
  // In the answer to `read`.
  bool (*shows)(const Value& answer, const Value& value) = nullptr;
};
const std::vector<TrialWords>& trial_words();

namespace {

bool contains(const Value& list, const Value& value) {
  return list.is_list() && std::ranges::count(list.as_list(), value) > 0;
}

Value write_register(std::int64_t key, const Value& value) {
  return Value::map({{"type", "write"}, {"key", key}, {"value", value}});
}
Value read_register(std::int64_t key) { return Value::map({{"type", "read"}, {"key", key}}); }
bool register_shows(const Value& answer, const Value& value) {
  return answer.field_or_nil("value") == value;
}

Value add_element(std::int64_t, const Value& value) {
  return Value::map({{"type", "add"}, {"element", value}});
}
Value read_set(std::int64_t) { return Value::map({{"type", "read"}}); }
bool set_shows(const Value& answer, const Value& value) {
  return contains(answer.field_or_nil("value"), value);
}

Value one_step(const char* what, std::int64_t key, const Value& value) {
  const Value step = Value::list({what, key, value});
  return Value::map({{"type", "txn"}, {"txn", Value::list({step})}});
}
Value append_element(std::int64_t key, const Value& value) {
  return one_step("append", key, value);
}
Value read_list(std::int64_t key) { return one_step("r", key, Value()); }
bool list_shows(const Value& answer, const Value& value) {
  const Value& steps = answer.field_or_nil("txn");
  if (!steps.is_list() || steps.as_list().empty()) return false;
  const Value& step = steps.as_list().front();
  return step.is_list() && step.as_list().size() == 3 && contains(step.as_list()[2], value);
}

namespace asio = boost::asio;
using asio::ip::tcp;
using Result = ClientTestStep::Result;

constexpr std::size_t long_text = 100'000;  // more than usual buffers of lines hold

struct OneNode final : ClientNetwork {
  int open_client_socket(int) override {
    return ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  }
  NodeAddress address_of(const std::string&) const override { return node; }
  NodeAddress node;
};

// A port that refuses connections for as long as this lives.
class ClosedPort {
 public:
  explicit ClosedPort(asio::io_context& loop) : holder_(loop, tcp::v4()) {
    holder_.bind(tcp::endpoint(asio::ip::address_v4::loopback(), 0));
  }
  NodeAddress address() const { return {"127.0.0.1", holder_.local_endpoint().port()}; }

 private:
  tcp::acceptor holder_;
};

bool is_error(const Value& answer) { return answer.string_or("type", "") == "error"; }
bool says_done(const RpcResult& result) {
  const auto* answer = std::get_if<Value>(&result);
  return answer != nullptr && !is_error(*answer);
}
bool says_not_done(const RpcResult& result) {
  if (const auto* failure = std::get_if<RpcFailure>(&result)) {
    return failure->failure == TransportFailure::not_sent;
  }
  const auto* answer = std::get_if<Value>(&result);
  return answer != nullptr && is_error(*answer) && is_definite(answer->integer_or("code", 0));
}

std::int64_t milliseconds_now() {
  const auto now = std::chrono::system_clock::now().time_since_epoch();
  return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
}

std::string told(const RpcResult& result) {
  if (const auto* answer = std::get_if<Value>(&result)) {
    return "it responded with " + printable(answer->to_string());
  }
  if (const auto* strange = std::get_if<RpcMalformed>(&result)) return strange->what;
  const bool is_late = std::get<RpcFailure>(result).failure == TransportFailure::timed_out;
  return is_late ? "it did not respond in time" : "it exited without a response";
}

NodeAddress read_address(const std::string& text) {
  const std::size_t colon = text.rfind(':');
  boost::system::error_code error;
  const auto ip = asio::ip::make_address_v4(text.substr(0, colon), error);
  int port = 0;
  if (colon != std::string::npos) port = std::atoi(text.c_str() + colon + 1);
  if (error || port < 1 || port > 65'535) {
    throw UsageError(fmt::format("`{}` is not a valid server address", text),
                     "for example 127.0.0.1:5432");
  }
  return {ip.to_string(), static_cast<std::uint16_t>(port)};
}

class Trier {
 public:
  explicit Trier(const ClientTestConfig& trial)
      : trial_(trial),
        store_(loop_),
        relay_(loop_, trial.server.empty() ? store_.address() : read_address(trial.server)) {
    here_.node = relay_.address();
    client_ = trial_.maker(here_.node)({loop_, here_, 0, trial_.timeout});
  }

  bool run() {
    refuse_the_unknown();
    if (!find_words() || !serve()) return false;
    if (words_->takes_text) read_what_nobody_wrote();
    if (words_->takes_text) keep_long_text();
    find_no_server();
    suffer("the connection breaks before the request arrives", RelayFault::lose_request);
    suffer("the connection breaks before the response arrives", RelayFault::lose_answer);
    suffer("the response is late", RelayFault::hold_answer);
    return !has_failed_;
  }

 private:
  void tell(const ClientTestStep& step) {
    has_failed_ = has_failed_ || step.result == Result::failed;
    if (trial_.on_step) trial_.on_step(step);
  }
  void pass(const std::string& name) { tell({name, Result::passed, "", ""}); }
  void fail(const std::string& name, const std::string& found, const std::string& advice) {
    tell({name, Result::failed, found, advice});
  }

  // Nothing: `enough` said so before there was an answer, and nobody waits for it any more.
  std::optional<RpcResult> ask_until(NodeClient& client, const Value& body,
                                     const std::function<bool()>& enough) {
    std::optional<RpcResult> result;
    client.call(0, "n1", body, [&](const RpcResult& got) { result = got; });
    while (!result && !enough()) loop_.run_one();
    if (!result) client.disconnect();
    return result;
  }
  RpcResult ask(const Value& body) {
    return *ask_until(*client_, body, [] { return false; });
  }

  Value fresh_value() { return Value(last_value_ += 7); }
  // An error may be the first that it hears of a connection that is gone: then it is asked again.
  bool is_there(std::int64_t key, const Value& value) {
    RpcResult result = ask(words_->read(key));
    if (!says_done(result)) result = ask(words_->read(key));
    return says_done(result) && words_->shows(std::get<Value>(result), value);
  }

  // --- the steps ---

  void refuse_the_unknown() {
    const std::string name = "an unknown request type";
    const RpcResult result = ask(Value::map({{"type", "hello"}}));
    const auto* answer = std::get_if<Value>(&result);
    if (answer != nullptr && is_error(*answer)) return pass(name);
    fail(name, told(result),
         "respond with {\"type\":\"error\",\"code\":10,\"text\":\"not supported\"}; standard "
         "output is "
         "reserved for responses");
  }

  bool find_words() {
    for (const TrialWords& words : trial_words()) {
      if (!trial_.workload.empty() && words.workload != trial_.workload) continue;
      words_ = &words;
      const RpcResult result = ask(words.write(++key_, fresh_value()));
      const auto* answer = std::get_if<Value>(&result);
      const bool is_unknown =
          answer != nullptr && is_error(*answer) &&
          answer->integer_or("code", 0) == static_cast<std::int64_t>(ErrorCode::not_supported);
      if (!is_unknown) return true;
    }
    fail("the requests of a workload", "it rejects all of them as not supported",
         fmt::format("implement the requests of workload {}",
                     trial_.workload.empty()
                         ? fmt::format("{}", fmt::join(client_test_workloads(), " or "))
                         : trial_.workload));
    return false;
  }

  bool serve() {
    const std::string name = fmt::format("write and read, as in workload {}", words_->workload);
    const Value value = fresh_value();
    known_key_ = ++key_;
    known_value_ = value;
    relay_.expect(value.to_string());
    const RpcResult written = ask(words_->write(known_key_, value));
    normal_copies_ = relay_.copies();
    normal_turns_ = relay_.turns();
    if (relay_.connections() == 0) {
      fail(name, fmt::format("it never connected to {}:{}", here_.node.ip, here_.node.port),
           "pass it the address: put {address}:{port} into its command");
    } else if (store_.saw_unknown_protocol()) {
      fail(name, "it speaks a protocol that the built-in store does not support",
           "start your own server and pass its address, as in --server 127.0.0.1:5432");
    } else if (!says_done(written)) {
      fail(name, told(written), "make a plain write succeed first");
    } else if (!is_there(known_key_, value)) {
      fail(name, fmt::format("{} was written, but a read did not return it", value.to_string()),
           "return the server's value unchanged, and numbers as numbers");
    } else {
      pass(name);
      return true;
    }
    return false;
  }

  void read_what_nobody_wrote() {
    const std::string name = "a key that was never written";
    const RpcResult result = ask(words_->read(++key_));
    const auto* answer = std::get_if<Value>(&result);
    const bool is_right =
        answer != nullptr && (is_error(*answer) || words_->shows(*answer, Value()));
    if (is_right) return pass(name);
    fail(name, told(result), "respond with the value null, or with error 20");
  }

  void keep_long_text() {
    const std::string name = fmt::format("a value of {} characters", long_text);
    const Value value(std::string(long_text, 'x'));
    const RpcResult written = ask(words_->write(++key_, value));
    const bool is_refused = says_not_done(written);
    if (is_refused || (says_done(written) && is_there(key_, value))) return pass(name);
    fail(name,
         says_done(written) ? "it was written, but a read returned something else" : told(written),
         "read whole lines of any length, and write each response in one piece");
  }

  void find_no_server() {
    const std::string name = "no server is listening";
    const ClosedPort port(loop_);
    OneNode nowhere;
    nowhere.node = port.address();
    const std::unique_ptr<NodeClient> client =
        trial_.maker(nowhere.node)({loop_, nowhere, 0, trial_.timeout});
    const auto result =
        ask_until(*client, words_->write(++key_, fresh_value()), [] { return false; });
    if (!says_done(*result)) return pass(name);
    fail(name, "it acknowledged the write",
         "wait for the server's response, even if the driver queues requests");
  }

  void suffer(const std::string& name, RelayFault trouble) {
    if (normal_copies_ == 0) {
      return tell({name, Result::left_out, "the value is not recognizable in what it sends", ""});
    }
    const Value value = fresh_value();
    const std::int64_t key = ++key_;
    relay_.expect(value.to_string(), trouble, normal_turns_);
    const std::optional<RpcResult> result = ask_patiently(words_->write(key, value), trouble);
    const bool has_injected = relay_.has_injected();
    relay_.release();
    // An answer that is taken for that of the next request shows here.
    const bool goes_on = is_there(known_key_, known_value_);
    const bool has_happened = is_there(key, value);
    if (relay_.copies() > normal_copies_) {
      fail(name, "it sent the request again",
           "disable retries in the driver: a late copy of an old write makes a correct system "
           "look wrong");
    } else if (!has_injected) {
      tell({name, Result::left_out, "the request took a different path than the first one", ""});
    } else if (result && says_done(*result) && !has_happened) {
      fail(name, "it acknowledged the write, but a read did not return it",
           "wait for the server's response");
    } else if (result && says_not_done(*result) && has_happened) {
      fail(name,
           fmt::format("{}, which means that nothing happened, but the server has the value",
                       told(*result)),
           "respond with error 13 whenever the request may have been sent");
    } else if (!goes_on) {
      fail(name, "later reads do not return earlier writes",
           "reconnect after an error, and never mistake a late response for that of the next "
           "request");
    } else {
      pass(name);
    }
  }

  // A client that gets no answer may ask again after a time limit of its own: it gets some time.
  std::optional<RpcResult> ask_patiently(const Value& body, RelayFault trouble) {
    asio::steady_timer timer(loop_);
    const auto is_over = std::make_shared<bool>(false);
    bool is_waiting = false;
    return ask_until(*client_, body, [&] {
      if (trouble == RelayFault::hold_answer && relay_.has_injected() && !is_waiting) {
        is_waiting = true;
        timer.expires_after(trial_.withhold_for);
        timer.async_wait([is_over](boost::system::error_code) { *is_over = true; });
      }
      return *is_over || relay_.copies() > normal_copies_;
    });
  }

  const ClientTestConfig& trial_;
  asio::io_context loop_;
  StoreServer store_;
  Relay relay_;
  OneNode here_;
  std::unique_ptr<NodeClient> client_;
  const TrialWords* words_ = nullptr;
  // Ten digits that nothing else has, nor an earlier trial with the same server.
  std::int64_t last_value_ = 1'000'000'000 + milliseconds_now() % 1'000'000'000;
  std::int64_t key_ = last_value_;
  std::int64_t known_key_ = 0;
  Value known_value_;
  int normal_copies_ = 0, normal_turns_ = 0;
  bool has_failed_ = false;
};

}  // namespace

const std::vector<TrialWords>& trial_words() {
  static const std::vector<TrialWords> all = {
      {"register", true, write_register, read_register, register_shows},
      {"set", false, add_element, read_set, set_shows},
      {"append", false, append_element, read_list, list_shows},
  };
  return all;
}

const std::vector<std::string>& client_test_workloads() {
  static const std::vector<std::string> names = [] {
    std::vector<std::string> all;
    for (const TrialWords& words : trial_words()) all.push_back(words.workload);
    return all;
  }();
  return names;
}

bool run_client_test(const ClientTestConfig& trial) {
  const std::vector<std::string>& known = client_test_workloads();
  if (!trial.workload.empty() && std::ranges::count(known, trial.workload) == 0) {
    throw UsageError(fmt::format("clients cannot be tested with workload `{}`", trial.workload),
                     did_you_mean(trial.workload, known));
  }
  return Trier(trial).run();
}

}  // namespace faultrig::live
