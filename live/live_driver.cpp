#include "live/live_driver.hpp"

#include <fmt/format.h>

#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <map>
#include <stdexcept>
#include <utility>

#include "live/leader_hint.hpp"

namespace faultrig::live {
namespace {

namespace asio = boost::asio;
using std::chrono::steady_clock;

// How often should_stop is asked when nothing happens.
constexpr auto longest_wait = std::chrono::milliseconds(100);

Completion completion_of(const ClientCodec& codec, const Invocation& invocation,
                         const RpcResult& result) {
  struct Visitor {
    const ClientCodec& codec;
    const Invocation& invocation;
    Completion operator()(const Value& body) const { return codec.reply(invocation, body); }
    Completion operator()(const RpcFailure& failure) const {
      return completion_of_failure(codec, invocation, failure.failure, failure.detail);
    }
    Completion operator()(const RpcMalformed& malformed) const {
      const bool certain = codec.is_idempotent(invocation);
      return {certain ? Outcome::fail : Outcome::info, Value(),
              fmt::format("malformed: {}", malformed.what)};
    }
  };
  return std::visit(Visitor{codec, invocation}, result);
}

class LiveDriver : public Driver {
 public:
  LiveDriver(ClientNetwork& network, std::chrono::milliseconds timeout, ClientMaker maker)
      : network_(network), timeout_(timeout), maker_(std::move(maker)) {}

  Time now() override { return run_time(network_.run_clock()) - start_; }

  bool reports_leader_hints() const override { return true; }

  void greet(int clients, const std::vector<std::string>& nodes) override {
    // Answers may come after an error has ended this.
    const auto missing = std::make_shared<int>(0);
    for (WorkerId worker = 0; worker < clients; ++worker) {
      NodeClient& client = *client_of(worker).rpc;
      if (!client.starts_slowly()) return;
      ++*missing;
      const std::string& node = nodes[static_cast<std::size_t>(worker) % nodes.size()];
      // What is wrong with it will show in the operations.
      client.call(worker, node, Value::map({{"type", "hello"}}),
                  [missing](const RpcResult&) { --*missing; });
    }
    while (*missing > 0) loop_.run_one();
  }

  Stop drive(Interpreter& interpreter, const ClientCodec& codec, FaultInjector& injector,
             const std::function<Stop()>& should_stop) override {
    const Forgetting forgetting{*this};
    while (true) {
      loop_.poll();  // completions before invocations
      if (Stop stop = should_stop ? should_stop() : Stop()) {
        forget_requests();
        interpreter.abandon(stop.why, now());
        return stop;
      }
      const Command command = interpreter.next(now());
      if (std::holds_alternative<DoneCommand>(command)) return {};
      if (const auto* invoke = std::get_if<InvokeCommand>(&command))
        start(*invoke, interpreter, codec, injector);
      else
        wait(std::get<WaitCommand>(command).until);
    }
  }

 private:
  // Requests in flight refer to the arguments of drive() and must not outlive it, also when it is
  // left by an exception.
  struct Forgetting {
    LiveDriver& driver;
    ~Forgetting() { driver.forget_requests(); }
  };

  void start(const InvokeCommand& command, Interpreter& interpreter, const ClientCodec& codec,
             FaultInjector& injector) {
    const Invocation& invocation = command.invocation;
    if (invocation.worker == nemesis_worker) {
      const Completion completion = injector.apply(invocation, now());
      interpreter.complete(nemesis_worker, completion, now());
      return;
    }
    Client& client = client_of(invocation.worker);
    const bool has_moved = std::exchange(client.node, invocation.node) != invocation.node;
    if (command.fresh_client || has_moved) client.rpc->disconnect();
    client.in_flight = true;
    const auto done = [this, &client, &interpreter, &codec, invocation](const RpcResult& result) {
      client.in_flight = false;
      interpreter.redirect(invocation.worker, client.rpc->server());
      const Value* const reply = std::get_if<Value>(&result);
      interpreter.complete(
          invocation.worker, completion_of(codec, invocation, result), now(),
          reply != nullptr ? leader_named_in(*reply, interpreter.nodes(), network_) : "");
    };
    client.rpc->call(invocation.process, invocation.node, codec.request(invocation), done);
  }

  void wait(std::optional<Time> until) {
    const RunClock& clock = network_.run_clock();
    const std::int64_t host = host_nanoseconds();
    Duration length = longest_wait;
    if (until) length = std::clamp(*until - (Time(clock.at(host)) - start_), Duration{}, length);
    const steady_clock::time_point wake(Duration(host + clock.real_length(length.count(), host)));
    // A timer that runs out too early costs one turn of the loop; moving it costs one as well.
    if (!timer_runs_ || timer_.expiry() > wake) {
      timer_runs_ = true;
      timer_.expires_at(wake);
      timer_.async_wait([this](boost::system::error_code error) {
        if (!error) timer_runs_ = false;
      });
    }
    loop_.run_one();
  }

  void forget_requests() {
    for (auto& [worker, client] : clients_) {
      if (client.in_flight) client.rpc->disconnect();
      client.in_flight = false;
    }
  }

  struct Client {
    std::unique_ptr<NodeClient> rpc;
    bool in_flight = false;
    std::string node;  // of its last request
  };
  Client& client_of(WorkerId worker) {
    Client& client = clients_[worker];
    if (client.rpc == nullptr) client.rpc = maker_({loop_, network_, worker, timeout_});
    return client;
  }

  ClientNetwork& network_;
  const Duration start_ = run_time(network_.run_clock());
  const std::chrono::milliseconds timeout_;
  ClientMaker maker_;
  asio::io_context loop_{1};
  asio::executor_work_guard<asio::io_context::executor_type> work_ = asio::make_work_guard(loop_);
  asio::steady_timer timer_{loop_};
  bool timer_runs_ = false;
  std::map<WorkerId, Client> clients_;
};

}  // namespace

std::unique_ptr<Driver> make_live_driver(ClientNetwork& network, std::chrono::milliseconds timeout,
                                         ClientMaker maker) {
  return std::make_unique<LiveDriver>(network, timeout, std::move(maker));
}

}  // namespace faultrig::live
