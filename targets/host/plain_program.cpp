#include "targets/host/plain_program.hpp"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio.hpp>
#include <chrono>
#include <csignal>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/node/maelstrom_services.hpp"
#include "harness/node/message.hpp"
#include "targets/host/mail.hpp"
#include "targets/host/relay.hpp"
#include "targets/host/trace_file.hpp"

namespace faultrig::host {

// Checks that the `in_reply_to` of a program's replies matches its clients' requests. A problem is
// reported only once, since a program that has it repeats it. Cost: a few numbers per client.
class AnsweredRequests {
 public:
  // A client's request, as it is handed to the program.
  void on_request(const Message& request);
  // What the program sends to a client. What is wrong with it; empty when nothing is.
  // `may_be_forwarded` says that the client may have asked another node.
  std::string on_answer(const Message& answer, bool may_be_forwarded = false);
  bool has_asked(const std::string& client) const { return asked_.contains(client); }
  // Returns the problem, unless one has been reported before.
  std::string once(std::string problem) {
    return std::exchange(has_complained_, true) ? "" : std::move(problem);
  }
  // Called once a second. What to say of a program that never answers; empty when it may yet.
  std::string on_second();

 private:
  struct Request {
    std::int64_t number = 0;
    int second = 0;  // when it came
  };

  std::map<std::string, std::deque<Request>> asked_;  // by client: its latest
  std::uint64_t requests_ = 0;
  int seconds_ = 0;       // since the first of them
  int first_answer_ = 0;  // how many seconds it took, when it was late
  bool has_answered_in_time_ = false;
  bool has_complained_ = false;
};

namespace {

constexpr std::size_t kept_requests = 64;  // late answers are no mistake
constexpr int late_seconds = 2;            // seconds are whole, so it took more than one
constexpr int silent_seconds = 5;

namespace asio = boost::asio;
using boost::system::error_code;

constexpr std::size_t max_waiting_bytes = std::size_t{64} << 20;
constexpr std::size_t max_early_messages = 100'000;
constexpr std::size_t max_printed_line_size = std::size_t{64} << 20;
constexpr std::chrono::milliseconds between_looks{250};
constexpr int looks_a_second = 4;

std::set<std::string> names_of_nodes(const HostOptions& options) {
  std::set<std::string> names;
  for (const auto& [name, address] : options.peers) names.insert(name);
  return names;
}

class PlainHost {
 public:
  PlainHost(PlainProgram program, const HostOptions& options)
      : options_(options),
        program_(std::move(program)),
        signals_(context_, SIGTERM, SIGINT),
        looks_(context_),
        input_(context_, ::dup(program_.input)),
        output_(context_, ::dup(program_.output)),
        received_(std::move(program_.received)),
        relay_(options.self, names_of_nodes(options)) {}

  void run() {
    signals_.async_wait([this](error_code error, int) {
      if (!error) context_.stop();
    });
    mail_.emplace(context_, options_, [this](Message message) { receive(std::move(message)); });
    mail_->connect();
    try {
      if (program_.has_answered_init) begin();
      take_lines();
      read();
      look_later();
      context_.run();
    } catch (const std::exception& error) {
      mail_->say_farewell(error.what());
      throw;
    }
  }

 private:
  bool is_client(const std::string& name) const {
    return !options_.peers.contains(name) && !is_maelstrom_service(name) && name != runner_name;
  }

  // It has answered `init`.
  void begin() {
    program_.has_answered_init = true;
    log_line(options_.self, says_ready);
    for (const std::string& line : program_.greetings) waiting_ += line + "\n";
    write();
    for (const Message& message : std::exchange(early_, {})) hand_over(message);
  }

  void receive(Message arrived) {
    const std::optional<Message> message = relay_.incoming(std::move(arrived));
    if (!message) return;
    if (message->dest == options_.self) return hand_over(*message);
    remark(requests_.on_answer(*message));
    mail_->send(*message);
  }

  void hand_over(const Message& message) {
    if (!program_.has_answered_init && !is_maelstrom_service(message.src)) {
      early_.push_back(message);
      if (early_.size() > max_early_messages) early_.pop_front();
      return;
    }
    if (waiting_.size() > max_waiting_bytes) {
      throw EnvironmentError("cannot go on:", "the program does not read its standard input", 0);
    }
    if (is_client(message.src)) requests_.on_request(message);
    waiting_ += to_line(message) + "\n";
    write();
  }

  void write() {
    if (!writing_.empty() || waiting_.empty()) return;
    std::swap(writing_, waiting_);
    asio::async_write(input_, asio::buffer(writing_), [this](error_code error, std::size_t) {
      writing_.clear();
      if (error) has_closed_input_ = true;  // by its end, perhaps, which its output tells first
      if (!error) write();
    });
  }

  void read() {
    output_.async_read_some(asio::buffer(chunk_), [this](error_code error, std::size_t size) {
      if (error == asio::error::eof) {
        throw EnvironmentError("the program has stopped:", program_.describe_exit(), 0);
      }
      if (error) throw EnvironmentError("cannot read", "the program's output", error.value());
      received_.append(chunk_.data(), size);
      take_lines();
      read();
    });
  }

  void take_lines() {
    std::size_t begin = 0;
    for (std::size_t end; (end = received_.find('\n', std::max(begin, looked_))) != received_.npos;
         begin = end + 1) {
      send(std::string_view(received_).substr(begin, end - begin));
      looked_ = 0;
    }
    received_.erase(0, begin);
    looked_ = received_.size();
    if (looked_ > max_printed_line_size) {
      throw EnvironmentError("cannot go on:",
                             fmt::format("the program printed more than {} MB without an end of "
                                         "line",
                                         max_printed_line_size >> 20),
                             0);
    }
  }

  void send(std::string_view line) {
    Message message;
    try {
      message = message_from_line(line);
    } catch (const JsonError& error) {
      throw EnvironmentError(
          "cannot understand",
          fmt::format("`{}` on the program's standard output", line.substr(0, 200)), 0,
          fmt::format("{}; standard output is for messages alone, one JSON object a line; what "
                      "people are to read goes to standard error",
                      error.what()));
    }
    if (!program_.has_answered_init && answers_init(message)) return begin();
    if (message.dest == init_sender_name) return;
    if (is_client(message.dest))
      remark(requests_.on_answer(message, relay_.has_heard_of_clients()));
    if (is_maelstrom_service(message.dest) && requests_.has_asked(message.src)) {
      remark(requests_.once(
          "it passes a client's request to a service, which can answer only the node itself"));
    }
    for (const Message& each : relay_.outgoing(std::move(message))) mail_->send(each);
  }

  void remark(const std::string& text) {
    if (!text.empty()) mail_->warn(text);
  }

  // A program that is paused with its host is not looked at meanwhile, so its time stands still.
  void look_later() {
    looks_.expires_after(between_looks);
    looks_.async_wait([this](error_code error) {
      if (error) return;
      if (has_closed_input_) {
        throw EnvironmentError("cannot go on:", "the program closed its standard input", 0);
      }
      program_.check_health();
      if (++looked_times_ % looks_a_second == 0) remark(requests_.on_second());
      look_later();
    });
  }

  HostOptions options_;
  PlainProgram program_;
  asio::io_context context_{1};
  asio::signal_set signals_;
  asio::steady_timer looks_;
  asio::posix::stream_descriptor input_, output_;
  std::string received_, waiting_, writing_;
  Relay relay_;
  std::deque<Message> early_;  // came before it had answered `init`
  std::size_t looked_ = 0;     // of `received_`, how many bytes are known to have no newline
  std::array<char, 65'536> chunk_{};
  std::optional<Mail> mail_;
  AnsweredRequests requests_;
  std::uint64_t looked_times_ = 0;
  bool has_closed_input_ = false;
};

}  // namespace

void AnsweredRequests::on_request(const Message& request) {
  ++requests_;
  std::deque<Request>& requests = asked_[request.src];
  requests.push_back({request.body.integer_or("msg_id", 0), seconds_});
  if (requests.size() > kept_requests) requests.pop_front();
}

std::string AnsweredRequests::on_answer(const Message& answer, bool may_be_forwarded) {
  const auto asked = asked_.find(answer.dest);
  const Value* number = answer.body.find("in_reply_to");
  if (asked != asked_.end() && number != nullptr && number->is_integer()) {
    const auto request = std::ranges::find(asked->second, number->as_integer(), &Request::number);
    if (request != asked->second.end()) {
      const int took = seconds_ - request->second;
      if (took < late_seconds) has_answered_in_time_ = true;
      if (first_answer_ == 0) first_answer_ = took;
      return "";
    }
  }
  if ((may_be_forwarded && number != nullptr) || std::exchange(has_complained_, true)) return "";
  if (asked == asked_.end()) {
    return fmt::format("it sends {} to {}, which is no node, no service and no client that asked",
                       answer.type(), answer.dest);
  }
  return fmt::format("it answers {} with in_reply_to {}, which is the msg_id of no request",
                     answer.dest, number == nullptr ? "missing" : number->to_string());
}

std::string AnsweredRequests::on_second() {
  if (requests_ == 0 || ++seconds_ < silent_seconds) return "";
  if (has_answered_in_time_ || std::exchange(has_complained_, true)) return "";
  if (first_answer_ > 0) {
    return fmt::format(
        "it is slow: of {} requests in {} s it answered none within a second, and "
        "the first took {} s",
        requests_, seconds_, first_answer_);
  }
  return fmt::format(
      "it has answered none of {} requests in {} s: does it flush its output after every line?",
      requests_, seconds_);
}

bool answers_init(const Message& message) {
  const std::string type = message.type();
  if (type != "init_ok" && type != "error") return false;
  const bool has_number = message.body.integer_or("in_reply_to", -1) == init_msg_id;
  if (type == "error") {
    const bool is_ours = message.dest == init_sender_name || message.dest == runner_name;
    if (!has_number || !is_ours) return false;
    throw InitRefused(fmt::format("the program answers `init` with an error: {}",
                                  message.body.string_or("text", "no text")));
  }
  if (has_number) return true;
  throw EnvironmentError(
      "cannot understand", "the program's init_ok", 0,
      fmt::format("its in_reply_to is not the msg_id of `init`, {}", init_msg_id));
}

int run_plain_program(PlainProgram program, const HostOptions& options) {
  try {
    PlainHost(std::move(program), options).run();
    return 0;
  } catch (const std::exception& error) {
    log_line(options.self, error.what());
    return 1;
  }
}

}  // namespace faultrig::host
