#include "targets/host/mail.hpp"

#include <boost/asio.hpp>
#include <charconv>
#include <chrono>
#include <cstdlib>
#include <string_view>
#include <utility>

#include "harness/node/maelstrom_services.hpp"
#include "targets/host/trace_file.hpp"

namespace faultrig::host {
namespace {

constexpr std::size_t max_waiting_messages = 100'000;

std::map<NodeName, std::string> peers_of(const HostOptions& options) {
  std::map<NodeName, std::string> others = options.peers;
  others.erase(options.self);
  return others;
}

std::chrono::milliseconds latency_asked_for() {
  const char* const said = std::getenv(latency_variable);
  const std::string_view text = said == nullptr ? "" : said;
  int milliseconds = 0;
  std::from_chars(text.data(), text.data() + text.size(), milliseconds);
  return std::chrono::milliseconds(milliseconds);
}

std::set<NodeName> names_of_peers(const HostOptions& options) {
  std::set<NodeName> names;
  for (const auto& [name, address] : peers_of(options)) names.insert(name);
  return names;
}

}  // namespace

Mail::Mail(boost::asio::io_context& context, const HostOptions& options,
           std::function<void(Message)> deliver)
    : context_(context),
      options_(options),
      deliver_(std::move(deliver)),
      state_{std::chrono::steady_clock::now().time_since_epoch().count(), {}, {}},
      latency_(latency_asked_for()),
      delay_timer_(context),
      listener_(context, options.self, names_of_peers(options), options.peers.at(options.self),
                [this](Message message) { receive(std::move(message)); }) {}

void Mail::connect() { links_.emplace(context_, options_.self, peers_of(options_), options_.seed); }

void Mail::receive(Message message) {
  if (message.src == runner_name) return on_greeting(message.src);
  if (is_maelstrom_service(message.src)) {
    if (message.type() == runner_greeting) return on_greeting(message.src);
    ++state_.counts.services;
    return after_latency([this, message = std::move(message)] { deliver_(message); });
  }
  if (!options_.peers.contains(message.src)) ++state_.counts.clients;
  deliver_(std::move(message));
}

void Mail::on_greeting(const std::string& name) {
  if (name == runner_name) {
    listener_.send_to_client(to_message(options_.self, state_));
    return;
  }
  std::deque<Message> others;
  for (Message& message : std::exchange(waiting_, {})) {
    if (message.dest == name) {
      listener_.send_to_client(message);
    } else {
      others.push_back(std::move(message));
    }
  }
  waiting_ = std::move(others);
}

void Mail::send(const Message& message) {
  if (links_->knows(message.dest)) {
    ++state_.counts.nodes;
    after_latency(
        [this, dest = message.dest, line = to_line(message)] { links_->send(dest, line); });
  } else if (message.dest == options_.self) {
    ++state_.counts.nodes;
    after_latency(
        [this, message] { boost::asio::post(context_, [this, message] { deliver_(message); }); });
  } else if (is_maelstrom_service(message.dest)) {
    ++state_.counts.services;
    after_latency([this, message] { to_service(message); });
  } else if (message.dest != runner_name) {
    ++state_.counts.clients;
    listener_.send_to_client(message);
  }
}

void Mail::to_service(const Message& message) {
  const bool is_there = listener_.send_to_client(message);
  if (!is_there && waiting_.size() < max_waiting_messages) waiting_.push_back(message);
}

void Mail::after_latency(std::function<void()> act) {
  if (latency_.count() <= 0) return act();
  delayed_.push_back({std::chrono::steady_clock::now() + latency_, std::move(act)});
  if (delayed_.size() == 1) arm_delay_timer();
}

void Mail::arm_delay_timer() {
  delay_timer_.expires_at(delayed_.front().due);
  delay_timer_.async_wait([this](boost::system::error_code error) {
    if (error) return;
    const auto now = std::chrono::steady_clock::now();
    while (!delayed_.empty() && delayed_.front().due <= now) {
      const std::function<void()> act = std::move(delayed_.front().act);
      delayed_.pop_front();
      act();
    }
    if (!delayed_.empty()) arm_delay_timer();
  });
}

void Mail::warn(const std::string& text) {
  log_line(options_.self, "the program: " + text);
  state_.remarks.push_back(text);
}

void Mail::say_farewell(const std::string& why) {
  state_.remarks.push_back(why);
  listener_.send_to_client(to_message(options_.self, state_));
}

}  // namespace faultrig::host
