#include "live/clients/command.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <linux/close_range.h>
#include <sched.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/readable_pipe.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <boost/asio/writable_pipe.hpp>
#include <boost/asio/write.hpp>
#include <boost/process/v2/process.hpp>
#include <boost/process/v2/stdio.hpp>
#include <boost/system/system_error.hpp>
#include <cerrno>
#include <csignal>
#include <optional>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/plan/manifest.hpp"
#include "harness/run/readiness.hpp"
#include "harness/store.hpp"
#include "live/clients/conversation.hpp"
#include "live/host/plain_paths.hpp"
#include "live/node_commands.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;
namespace process = boost::process::v2;

constexpr std::size_t max_answer_size = std::size_t{16} << 20;
constexpr std::chrono::milliseconds time_to_start{10'000};
// After so many a program counts as stuck. One that has said nothing yet may still be starting:
// ended for that, it would never get there on a busy machine.
constexpr int max_silences = 5;
constexpr int max_silences_at_first = 30;
// So often may the programs of a run end before any of them has answered.
constexpr int max_ends_at_first = 5;
constexpr std::size_t last_lines_shown = 30;  // a whole traceback
constexpr const char* last_try_log = "last-client.txt";

// What is known of all programs of a run together.
struct FirstSteps {
  bool have_answered = false;
  int ends = 0;
  // They write to one log, where their lines mix. So one more is started, with a log of its own.
  bool wants_last_try = false, has_last_try = false;
  std::chrono::steady_clock::time_point first_end;

  // Whether there is no use in starting another one.
  bool are_futile(std::chrono::milliseconds timeout) {
    const auto now = std::chrono::steady_clock::now();
    if (ends++ == 0) first_end = now;
    return !have_answered && ends >= max_ends_at_first && now - first_end >= timeout;
  }
};

// In the child, before the program: it enters the client machine, ends when we do, and has none of
// our files and sockets (close_range marks them; where the kernel cannot, most are marked already).
struct OnClientMachine {
  int space;
  template <typename Launcher>
  boost::system::error_code on_exec_setup(Launcher&, const process::filesystem::path&,
                                          const char* const*&) const {
    const bool is_there = space < 0 || ::setns(space, CLONE_NEWNET) == 0;
    if (!is_there || ::prctl(PR_SET_PDEATHSIG, SIGKILL) != 0) {
      return {errno, boost::system::system_category()};
    }
    (void)::syscall(SYS_close_range, STDERR_FILENO + 1, ~0U, CLOSE_RANGE_CLOEXEC);
    return {};
  }
};

struct RunningProgram {
  explicit RunningProgram(asio::io_context& loop) : input(loop), output(loop), program(loop) {}
  asio::writable_pipe input;
  asio::readable_pipe output;
  process::basic_process<asio::io_context::executor_type> program;  // ended with this
};

class ProgramConversation final : public ProtocolSession {
 public:
  ProgramConversation(const ClientContext& place, const ClientSettings& settings,
                      std::shared_ptr<const ClientProgram> program,
                      std::shared_ptr<FirstSteps> first_steps)
      : place_(place),
        settings_(settings),
        program_(std::move(program)),
        first_steps_(std::move(first_steps)) {}

  asio::awaitable<Value> invoke(const std::string& node, const Value& body) override {
    if (running_ == nullptr) start(node);
    try {
      co_return co_await exchange(node, body);
    } catch (const boost::system::system_error& error) {
      const bool has_ended =
          error.code() == asio::error::eof || error.code() == asio::error::broken_pipe;
      if (!has_ended) throw;
    }
    if (is_last_try_ && !first_steps_->have_answered) refuse_program();
    if (!program_->log.empty() && first_steps_->are_futile(program_->startup_timeout)) {
      first_steps_->wants_last_try = !first_steps_->has_last_try;
    }
    throw ConnectionLost("the client program ended" + last_words());
  }

  // It may be slow and not stuck, and it takes long to start. A late answer is recognised by its
  // id.
  bool cancel_request() override {
    const int most = has_answered_ ? max_silences : max_silences_at_first;
    if (running_ == nullptr || is_writing_ || ++silences_ > most) {
      hang_up();
      return false;
    }
    ++turn_;
    boost::system::error_code ignored;
    ignored = running_->output.cancel(ignored);
    return true;
  }
  // A program that was given one node's name or address would keep asking that node.
  bool can_send_to(const std::string& node) const override {
    return running_ == nullptr || node == node_ || command_for(node) == command_for(node_);
  }
  std::chrono::milliseconds extra_time() const override {
    return running_ == nullptr ? time_to_start : std::chrono::milliseconds(0);
  }

  void hang_up() override {
    if (running_ == nullptr) return;
    if (is_last_try_) first_steps_->has_last_try = false;  // it was stuck, and another may tell
    boost::system::error_code ignored;
    ignored = running_->input.close(ignored);
    ignored = running_->output.close(ignored);
    running_->program = process::basic_process<asio::io_context::executor_type>(place_.loop);
    running_.reset();
  }

 private:
  asio::awaitable<Value> exchange(const std::string& node, const Value& body) {
    Value::Map fields = body.as_map();
    fields.emplace_back("msg_id", ++last_id_);
    const std::string name = fmt::format("c{}", place_.worker + 1);
    const std::string line = to_line({name, node, Value(std::move(fields))}) + "\n";
    const asio::const_buffer bytes(line.data(), line.size());
    const std::shared_ptr<RunningProgram> running = running_;
    const int turn = turn_;
    mark_sent();
    is_writing_ = true;
    co_await asio::async_write(running->input, bytes, asio::use_awaitable);
    is_writing_ = false;
    while (true) {
      while (const std::optional<std::string> told = next_line()) {
        const Value answer = body_of(*told);
        silences_ = 0;
        has_answered_ = first_steps_->have_answered = true;
        if (answer.find("in_reply_to") == nullptr && answer.string_or("type", "").ends_with("_ok"))
          throw ProtocolError("the client program's response lacks `in_reply_to`");
        if (answer.integer_or("in_reply_to", -1) != last_id_) continue;
        const Value& server = answer.field_or_nil("served_by");
        if (server.is_string()) set_server(server.as_string());
        co_return answer;
      }
      if (received_.size() > max_answer_size) {
        throw ProtocolError("the response line does not end");
      }
      const asio::mutable_buffer room(chunk_.data(), chunk_.size());
      const std::size_t size = co_await running->output.async_read_some(room, asio::use_awaitable);
      received_.append(chunk_.data(), size);
      // It came while we were given up: the next request looks at it.
      if (turn != turn_) throw boost::system::system_error(asio::error::operation_aborted);
    }
  }

  std::filesystem::path own_log() const {
    return is_last_try_ ? program_->log.parent_path() / last_try_log : program_->log;
  }

  [[noreturn]] void refuse_program() const {
    const std::vector<std::string> lines = last_lines(own_log(), last_lines_shown);
    std::optional<LastLines> written;
    if (!lines.empty()) written = LastLines{"", last_try_log, lines};
    throw UnreadyTarget("", EndCause::unknown,
                        fmt::format("the client program {} ended {} times and never answered",
                                    program_->command.front(), first_steps_->ends + 1),
                        lines.empty() ? "it wrote nothing" : "", std::move(written));
  }

  // All clients of a run write to one log.
  std::string last_words() const {
    if (program_->log.empty()) return "";
    const std::vector<std::string> lines = last_lines(program_->log, 1);
    const std::string name = program_->log.filename().string();
    if (lines.empty()) return fmt::format(" and wrote nothing to {}", name);
    return fmt::format("; {} ends with: {}", name, lines.back());
  }

  // As clients reach them.
  std::vector<NodePlace> places_of_nodes() const {
    std::vector<NodePlace> places;
    for (const std::string& name : program_->nodes) {
      places.push_back({name, client_address(place_, settings_, name), {}});
    }
    return places;
  }

  std::vector<std::string> command_for(const std::string& node) const {
    const NodeAddress address = client_address(place_, settings_, node);
    std::map<std::string, std::string> values = program_->values;
    values.try_emplace("run", settings_.prefix);
    values.try_emplace("timeout_ms", fmt::format("{}", place_.timeout.count()));
    values["node"] = node;
    values["address"] = address.ip;
    values["port"] = fmt::format("{}", address.port);
    const std::vector<NodePlace> all = places_of_nodes();
    std::vector<NodePlace> nodes = all;
    std::erase_if(nodes,
                  [&](const NodePlace& one) { return settings_.run->unasked.contains(one.name); });
    values["peers"] = *formed_value("peers", "NAME=ADDRESS:PORT", nodes, node);
    values["nodes"] = *formed_value("peers", "NAME", nodes, node);
    const FormedValue formed = [&](const std::string& name, const std::string& form) {
      return formed_value(name, form, name == "address" ? all : nodes, node);
    };
    return PlaceholderFiller(values, formed).command(program_->command);
  }

  void start(const std::string& node) {
    const std::vector<std::string> words = command_for(node);
    const std::string file = find_program(words.front());
    if (file.empty() || ::access(file.c_str(), X_OK) != 0) {
      throw EnvironmentError("cannot run the client program", words.front(),
                             file.empty() ? ENOENT : errno, "correct `client.command`");
    }
    is_last_try_ = std::exchange(first_steps_->wants_last_try, false);
    if (is_last_try_) first_steps_->has_last_try = true;
    const Descriptor log(
        program_->log.empty()
            ? ::dup(STDERR_FILENO)
            : ::open(own_log().c_str(), O_CREAT | O_WRONLY | O_APPEND | O_CLOEXEC, 0644));
    auto running = std::make_shared<RunningProgram>(place_.loop);
    std::vector<std::string> arguments = place_.network.client_launcher();
    arguments.push_back(file);
    arguments.insert(arguments.end(), words.begin() + 1, words.end());
    const process::filesystem::path executable(arguments.front());
    arguments.erase(arguments.begin());
    const OnClientMachine there{place_.network.client_space(place_.worker)};
    boost::system::error_code error;
    running->program = process::default_process_launcher()(
        place_.loop, error, executable, arguments,
        process::process_stdio{running->input, running->output, log.get()}, there);
    if (error) {
      throw EnvironmentError("cannot run the client program", words.front(), error.value());
    }
    received_.clear();
    running_ = std::move(running);
    node_ = node;
  }

  std::optional<std::string> next_line() {
    const std::size_t end = received_.find('\n');
    if (end == std::string::npos) return std::nullopt;
    std::string line = received_.substr(0, end);
    received_.erase(0, end + 1);
    return line;
  }

  static Value body_of(const std::string& line) {
    try {
      const Value message = parse_json(line);
      const Value* body = message.find("body");
      if (body != nullptr && body->is_map()) return *body;
    } catch (const JsonError&) {
      // told below
    }
    throw ProtocolError(
        fmt::format("expected a response as one JSON line with a body, got {}", printable(line)));
  }

  ClientContext place_;
  ClientSettings settings_;
  std::shared_ptr<const ClientProgram> program_;
  std::shared_ptr<FirstSteps> first_steps_;
  std::shared_ptr<RunningProgram> running_;
  std::string node_;  // for which it was started
  std::int64_t last_id_ = 0;
  int turn_ = 0;  // grows when a request is given up
  bool is_writing_ = false;
  int silences_ = 0;  // requests in a row that got no answer in time
  bool has_answered_ = false;
  bool is_last_try_ = false;
  std::array<char, 16'384> chunk_;
  std::string received_;
};

}  // namespace

ClientMaker command_client(const ClientSettings& settings, const ClientProgram& program) {
  const auto shared = std::make_shared<const ClientProgram>(program);
  const auto first_steps = std::make_shared<FirstSteps>();
  return session_client(
      [settings, shared, first_steps](const ClientContext& place) {
        return std::make_shared<ProgramConversation>(place, settings, shared, first_steps);
      },
      settings.run);
}

}  // namespace faultrig::live
