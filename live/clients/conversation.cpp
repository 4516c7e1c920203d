#include <fmt/format.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/system/system_error.hpp>
#include <exception>
#include <utility>

#include "checkers/history/json.hpp"
#include "live/clients/conversation.hpp"

// Coroutines take their arguments by value: they go on when the caller's are gone.
// NOLINTBEGIN(performance-unnecessary-value-param)
namespace faultrig::live {
namespace {

namespace asio = boost::asio;

void mask(const Secrets& secrets, RpcResult& result) {
  if (auto* failure = std::get_if<RpcFailure>(&result)) {
    failure->detail = secrets.masked(failure->detail);
  } else if (auto* malformed = std::get_if<RpcMalformed>(&result)) {
    malformed->what = secrets.masked(malformed->what);
  } else {
    result = secrets.masked_response(std::get<Value>(result));
  }
}

class TalkingClient final : public NodeClient {
 public:
  TalkingClient(const ClientContext& place, ProtocolSessionMaker maker,
                std::shared_ptr<ClientRun> run)
      : state_(std::make_shared<State>(place, std::move(maker))) {
    state_->run = std::move(run);
  }
  ~TalkingClient() override {
    state_->forget();
    state_->drop();
  }

  void call(ProcessId process, const std::string& node, const Value& body, Done done) override {
    if (state_->done) throw std::logic_error("talking client: a request is in flight already");
    state_->start(state_, process, node, body, std::move(done));
  }
  void disconnect() override { state_->forget(); }
  std::string server() const override { return state_->server; }
  bool starts_slowly() const override {
    if (state_->conversation == nullptr) state_->conversation = state_->maker(state_->place);
    return state_->conversation->extra_time().count() > 0;
  }

 private:
  // Outlives the client while a conversation still unwinds.
  struct State {
    State(const ClientContext& where, ProtocolSessionMaker make)
        : place(where), maker(std::move(make)), timer(where.loop) {}

    void start(const std::shared_ptr<State>& self, ProcessId process, const std::string& node,
               const Value& body, Done when_done) {
      if (conversation != nullptr && !conversation->can_send_to(node)) drop();
      if (conversation == nullptr) conversation = maker(place);
      conversation->begin(process);
      if (run != nullptr) {
        run->secrets.note_request(body);
        run->transcriber.begin(place.worker, process);
      }
      done = std::move(when_done);
      const std::uint64_t id = ++request;
      timer.expires_after(real_time(place.network.run_clock(), place.timeout) +
                          conversation->extra_time());
      timer.async_wait([self, id, node](boost::system::error_code error) {
        if (!error && self->request == id) self->run_out(node);
      });
      asio::co_spawn(place.loop, converse(self, conversation, id, node, body),
                     [](const std::exception_ptr& error) {
                       if (error) std::rethrow_exception(error);
                     });
    }

    void run_out(const std::string& node) {
      const bool left = conversation->may_have_been_sent();
      const char* const what = left ? "no answer" : conversation->unsent_reason();
      const std::string hint = left ? conversation->timeout_hint() : "";
      server = conversation->server();
      give_up();
      finish(request,
             RpcFailure{left ? TransportFailure::timed_out : TransportFailure::not_sent,
                        fmt::format("{}: {} within {} ms{}", server.empty() ? node : server, what,
                                    place.timeout.count(), hint)});
    }

    void finish(std::uint64_t id, const RpcResult& result) {
      if (id != request || !done) return;
      ++request;
      timer.cancel();
      const Done told = std::exchange(done, nullptr);
      told(result);
    }

    void give_up() {
      if (conversation->cancel_request()) return;
      conversation->abandon();
      conversation.reset();
    }

    void drop() {
      if (conversation != nullptr) conversation->hang_up();
      conversation.reset();
    }

    void forget() {
      ++request;
      done = nullptr;
      timer.cancel();
      if (conversation != nullptr) give_up();
    }

    ClientContext place;
    ProtocolSessionMaker maker;
    std::shared_ptr<ClientRun> run;  // may be null
    asio::steady_timer timer;
    std::shared_ptr<ProtocolSession> conversation;
    std::string server;         // of the request that ended last
    std::uint64_t request = 0;  // that is in flight, or the next one
    Done done;                  // empty: none is in flight
  };

  static asio::awaitable<void> converse(std::shared_ptr<State> state,
                                        std::shared_ptr<ProtocolSession> conversation,
                                        std::uint64_t id, std::string node, Value body) {
    RpcResult result;
    bool goes_on = false;
    try {
      Value answer = co_await conversation->invoke(node, body);
      result = std::move(answer);
      goes_on = true;
    } catch (const ProtocolError& error) {
      result = RpcMalformed{error.what()};
    } catch (const JsonError& error) {
      result = RpcMalformed{fmt::format("expected stored JSON: {}", error.what())};
    } catch (const ConnectionLost& error) {
      result = broken(*conversation, node, error.what());
    } catch (const boost::system::system_error& error) {
      result = broken(*conversation, node, error.code().message());
    }
    if (id != state->request) co_return;  // nobody waits for it any more
    state->server = conversation->server();
    if (!goes_on) state->drop();
    if (state->run != nullptr) mask(state->run->secrets, result);
    state->finish(id, result);
  }

  static RpcFailure broken(const ProtocolSession& conversation, const std::string& node,
                           const std::string& why) {
    const bool left = conversation.may_have_been_sent();
    return {
        left ? TransportFailure::broken : TransportFailure::not_sent,
        fmt::format("{}: {}", conversation.server().empty() ? node : conversation.server(), why)};
  }

  std::shared_ptr<State> state_;
};

}  // namespace

Value error_response_body(ErrorCode code, const std::string& text) {
  return Value::map({{"type", "error"}, {"code", static_cast<std::int64_t>(code)}, {"text", text}});
}

Value unsupported_response(const Value& body) {
  return error_response_body(
      ErrorCode::not_supported,
      fmt::format("this client does not support `{}`", body.string_or("type", "")));
}

ClientMaker session_client(ProtocolSessionMaker maker, std::shared_ptr<ClientRun> run) {
  return [maker = std::move(maker), run = std::move(run)](const ClientContext& place) {
    return std::make_unique<TalkingClient>(place, maker, run);
  };
}

}  // namespace faultrig::live
// NOLINTEND(performance-unnecessary-value-param)
