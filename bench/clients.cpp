// Requests a second through the clients of databases, and what a client program adds to an
// operation.
//   bench_clients [PROTOCOL=PORT...]    for example redis=6379 etcd=2379 postgres=5432
// The servers run already, on 127.0.0.1. Twenty clients write and read, one request at a time each,
// for five seconds, all in one thread as in a run. The client program is this one, which then only
// answers. bench/databases starts the servers, and their own load tools beside it.
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <charconv>
#include <chrono>
#include <csignal>
#include <iostream>
#include <memory>
#include <string>
#include <vector>

#include "live/clients/catalog.hpp"
#include "live/clients/command.hpp"

namespace faultrig::live {
namespace {

using std::chrono::steady_clock;

struct Loopback final : ClientNetwork {
  int open_client_socket(int) override {
    return ::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
  }
  NodeAddress address_of(const std::string&) const override { return {"127.0.0.1", 0}; }
};

constexpr const char* this_program = "/proc/self/exe";
constexpr const char* answer_word = "answer-lines";

struct Tally {
  std::uint64_t answered = 0, failed = 0;
  std::string failure;
};

// One client, which asks as long as there is time.
class Asker {
 public:
  Asker(const ClientMaker& maker, const ClientContext& place, std::string workload, Tally& tally)
      : place_(place), workload_(std::move(workload)), tally_(tally), client_(maker(place)) {}

  void ask_until(steady_clock::time_point end) {
    if (steady_clock::now() >= end) return;
    client_->call(place_.worker, "n1", next_request(), [this, end](const RpcResult& result) {
      const auto* answer = std::get_if<Value>(&result);
      const bool is_good = answer != nullptr && answer->string_or("type", "") != "error";
      ++(is_good ? tally_.answered : tally_.failed);
      if (!is_good && answer != nullptr) tally_.failure = answer->to_string();
      boost::asio::post(place_.loop, [this, end] { ask_until(end); });
    });
  }

 private:
  Value next_request() {
    ++number_;
    if (workload_ == "set") return Value::map({{"type", "add"}, {"element", number_}});
    const Value key(place_.worker);
    if (number_ % 2 == 0) return Value::map({{"type", "read"}, {"key", key}});
    return Value::map({{"type", "write"}, {"key", key}, {"value", number_}});
  }

  ClientContext place_;
  std::string workload_;
  Tally& tally_;
  std::unique_ptr<NodeClient> client_;
  std::int64_t number_ = 0;
};

Tally measure(const ClientMaker& maker, const std::string& workload, int clients,
              std::chrono::seconds length) {
  boost::asio::io_context loop;
  Loopback network;
  Tally tally;
  std::vector<std::unique_ptr<Asker>> askers;
  const auto end = steady_clock::now() + length;
  for (int i = 0; i < clients; ++i) {
    const ClientContext place{loop, network, i, std::chrono::seconds(10)};
    askers.push_back(std::make_unique<Asker>(maker, place, workload, tally));
    askers.back()->ask_until(end);
  }
  loop.run();
  return tally;
}

void measure_protocol(const std::string& name, std::uint16_t port) {
  for (const ClientProtocol& protocol : client_protocols()) {
    if (protocol.name != name || protocol.make == nullptr) continue;
    ClientSettings settings;
    settings.port = port;
    settings.workload = name == "nats" ? "set" : "register";
    const std::chrono::seconds length(5);
    const Tally tally = measure(protocol.make(settings), settings.workload, 20, length);
    fmt::print("{:<10} {:>7} requests/s, {} failed {}\n", name,
               tally.answered / static_cast<std::uint64_t>(length.count()), tally.failed,
               tally.failure);
    return;
  }
  fmt::print("{:<10} this build has no such clients\n", name);
}

// The client program: it answers every line at once.
int answer_lines() {
  const std::string before = "\"msg_id\":";
  for (std::string line; std::getline(std::cin, line);) {
    const std::size_t at = line.find(before) + before.size();
    fmt::print(R"({{"body":{{"type":"write_ok","in_reply_to":{}}}}})"
               "\n",
               line.substr(at, line.find_first_not_of("0123456789", at) - at));
    std::fflush(stdout);
  }
  return 0;
}

// The same exchange with nothing between the program and a thread that waits for it: what the
// machine takes for two pipes and two processes that wake each other.
double bare_exchange_ms(int times) {
  int requests[2], answers[2];
  if (::pipe2(requests, O_CLOEXEC) != 0 || ::pipe2(answers, O_CLOEXEC) != 0) return 0;
  const pid_t program = ::fork();
  if (program == 0) {
    ::dup2(requests[0], STDIN_FILENO);
    ::dup2(answers[1], STDOUT_FILENO);
    ::execl(this_program, this_program, answer_word, nullptr);
    ::_exit(127);
  }
  const std::string line =
      R"({"src":"c1","dest":"n1","body":{"type":"write","key":0,"value":12345,"msg_id":12345}})"
      "\n";
  char answer[256];
  const auto exchange = [&] {
    (void)!::write(requests[1], line.data(), line.size());
    (void)!::read(answers[0], answer, sizeof answer);
  };
  exchange();  // it has started
  const auto start = steady_clock::now();
  for (int i = 0; i < times; ++i) exchange();
  const std::chrono::duration<double, std::milli> took = steady_clock::now() - start;
  for (const int end : {requests[0], requests[1], answers[0], answers[1]}) ::close(end);
  ::waitpid(program, nullptr, 0);
  return took.count() / times;
}

// In turns, since other work on the machine slows both down.
void measure_program() {
  const ClientProgram program{{this_program, answer_word}, {}};
  constexpr int turns = 5;
  const std::chrono::seconds length(1);
  std::vector<double> bare, whole;
  for (int i = 0; i < turns; ++i) {
    bare.push_back(bare_exchange_ms(10'000));
    const Tally tally = measure(command_client({}, program), "register", 1, length);
    whole.push_back(1'000.0 * static_cast<double>(length.count()) /
                    static_cast<double>(std::max<std::uint64_t>(tally.answered, 1)));
  }
  std::ranges::sort(bare);
  std::ranges::sort(whole);
  fmt::print("{:<10} {:>7.3f} ms an operation, of which {:.3f} ms the pipes themselves\n",
             "program", whole[turns / 2], bare[turns / 2]);
}

}  // namespace
}  // namespace faultrig::live

int main(int count, char** arguments) {
  std::signal(SIGPIPE, SIG_IGN);
  if (count == 2 && std::string(arguments[1]) == faultrig::live::answer_word) {
    return faultrig::live::answer_lines();
  }
  faultrig::live::measure_program();
  for (int i = 1; i < count; ++i) {
    const std::string word = arguments[i];
    const std::size_t equals = word.find('=');
    std::uint16_t port = 0;
    if (equals != std::string::npos) {
      std::from_chars(word.data() + equals + 1, word.data() + word.size(), port);
    }
    if (port == 0) {
      fmt::print(stderr, "usage: bench_clients [PROTOCOL=PORT...]\n");
      return 254;
    }
    faultrig::live::measure_protocol(word.substr(0, equals), port);
  }
  return 0;
}
