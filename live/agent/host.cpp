#include "live/agent/host.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/utsname.h>

#include <cerrno>
#include <cstdlib>
#include <sstream>
#include <utility>

#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/agent/followed_file.hpp"
#include "live/agent/host_probes.hpp"
#include "live/agent/protocol.hpp"
#include "live/agent/requests.hpp"
#include "live/agent/serving.hpp"
#include "live/ipv4.hpp"
#include "live/node/logs.hpp"
#include "live/node/member_tellers.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;

// The connection over which we are spoken to, which no cut may touch; sshd(8) tells of it.
std::optional<KeptConnection> own_connection() {
  const char* text = std::getenv("SSH_CONNECTION");
  if (text == nullptr) return std::nullopt;
  std::istringstream words(text);
  std::string peer, peer_port, own, own_port;
  words >> peer >> peer_port >> own >> own_port;
  const std::optional<Ipv4> address = parse_ipv4(peer);
  if (!address) return std::nullopt;  // IPv6: not cut
  return KeptConnection{*address, port_of(peer_port), port_of(own_port)};
}

std::string content_of(const fs::path& path) {
  try {
    return read_file(path);
  } catch (const EnvironmentError&) {
    return "";
  }
}

}  // namespace

AgentHost::AgentHost(const AgentPlace& place, ClockState& clock)
    : place_(place),
      clock_state_(clock),
      kernel_clock_(clock, kernel_clock_calls()),
      server_(std::make_unique<SpawnServer>()) {
  write_file(place_.folder / agent_mark, fmt::format("{}\n", ::getpid()));
}

void AgentHost::undo() {
  server_.reset();
  links_.undo();
  undo_everything(place_, clock_state_);
}

AgentMessage AgentHost::handle(const AgentMessage& request) {
  return answer_or_refusal([&] { return answer(request); });
}

AgentMessage AgentHost::answer(const AgentMessage& request) {
  switch (request.verb) {
    case AgentVerb::hello:
      return to_message(hello());
    case AgentVerb::set_up:
      return to_message(set_up(from_message<SetUpRequest>(request)));
    case AgentVerb::start:
      start(from_message<StartRequest>(request));
      return {};
    case AgentVerb::tell:
      tell(from_message<StartRequest>(request));
      return {};
    case AgentVerb::told:
      return told();
    case AgentVerb::kill:
      return {AgentVerb::done, units_ ? units_->kill() : server_->kill(node_)};
    case AgentVerb::pause:
      return {AgentVerb::done, units_ ? units_->pause() : server_->pause(node_)};
    case AgentVerb::resume:
      return {AgentVerb::done, units_ ? units_->resume() : server_->resume(node_)};
    case AgentVerb::news:
      return to_message(news(from_message<NewsRequest>(request)));
    case AgentVerb::link:
    case AgentVerb::shape:
    case AgentVerb::counters:
    case AgentVerb::heal:
    case AgentVerb::probe:
      return links_.answer(request, node_);
    case AgentVerb::clock:
      set_clock(clock_setting_of(request.texts));
      return {};
    case AgentVerb::clock_offset:
      return {AgentVerb::done, clock_offset().count()};
    case AgentVerb::remarks:
      return {AgentVerb::done, 0, 0, remarks()};
    case AgentVerb::power_off:
      power_off();
    case AgentVerb::end:
      undo();
      return {};
    case AgentVerb::meet:
    case AgentVerb::arrivals:
    case AgentVerb::done:
    case AgentVerb::refused:
      break;
  }
  throw EnvironmentError("cannot understand", "an answer as a request", EPROTO);
}

HelloAnswer AgentHost::hello() {
  utsname about{};
  ::uname(&about);
  run_probe_program(*server_);
  if (!place_.units.empty()) units_.emplace(place_);
  no_node_clock_ = units_ ? "a program that is already running reads its host's clock"
                          : node_clock_obstacle(*server_);
  const char* connection = std::getenv("SSH_CONNECTION");
  const std::string client = connection == nullptr ? "" : connection;
  HelloAnswer hello;
  hello.user = ::getuid();
  hello.kernel = about.release;
  hello.machine = about.machine;
  hello.seen_client = client.substr(0, client.find(' '));
  hello.no_filter = PacketFilter::obstacle(place_.table);
  hello.no_clock = no_node_clock_;
  hello.no_boot_time = boot_time_obstacle();
  hello.boot = kernel_facts().boot;
  return hello;
}

SetUpAnswer AgentHost::set_up(const SetUpRequest& request) {
  node_ = request.node;
  write_file(place_.folder / "hosts", content_of("/etc/hosts") + "\n" + request.names);
  SetUpAnswer answer;
  answer.no_clock = set_up_clock(request.other_boots, request.clocks_lie);
  no_power_off_ =
      reset_obstacle(kernel_facts(), request.other_boots, place_.disposable, place_.folder);
  if (units_) {
    no_power_off_ = "a host whose cluster was already running is never reset";
    units_->take_over();
  }
  answer.no_power = no_power_off_;
  if (no_power_off_.empty()) make_durable();
  answer.no_packet = "links cannot be cut";
  if (request.cuts_links) {
    FilterPlan plan{place_.table, request.peers, request.clients, request.port, own_connection()};
    answer.no_packet = links_.set_up(plan, ShaperTrial::elsewhere);
  }
  return answer;
}

// Returns why no clock can lie here.
std::string AgentHost::set_up_clock(const std::vector<std::string>& other_boots, bool is_to_lie) {
  if (is_to_lie && no_node_clock_.empty()) node_clocks_.add(node_, NodeClock(node_));
  sets_kernel_clock_ = place_.disposable && shared_kernel(kernel_facts(), other_boots).empty() &&
                       kernel_clock_obstacle().empty();
  if (sets_kernel_clock_ || no_node_clock_.empty()) return "";
  return no_node_clock_ +
         "; root can set the clock of a host with its own kernel if the hosts file says "
         "`disposable = true`";
}

void AgentHost::start(const StartRequest& request) {
  if (units_) {
    units_->start();
    if (server_->status(node_).state == NodeState::running) return;
  }
  NodeProgram program;
  program.name = node_;
  program.command = request.command;
  program.environment = request.environment;
  const fs::path folder = request.folder;
  program.folder = (folder / "data").string();
  program.hosts_file = (place_.folder / "hosts").string();
  program.visible = {place_.folder.string()};
  program.since_boot = request.since_boot;
  program.clock = node_clocks_.descriptor(node_);
  std::error_code error;
  const bool is_new = fs::create_directories(program.folder, error);
  if (error) throw EnvironmentError("cannot make", program.folder, error.value());
  const fs::path log = folder / "log.txt";
  const Descriptor file = open_log(log);
  program.log = file.get();
  if (is_new && no_power_off_.empty()) make_durable();
  node_clocks_.note_start(node_);
  server_->start(program);
}

void AgentHost::tell(const StartRequest& request) {
  NodeProgram program;
  program.name = teller_of(node_);
  program.command = request.command;
  program.environment = request.environment;
  program.folder = (fs::path(request.folder) / "data").string();
  program.hosts_file = (place_.folder / "hosts").string();
  program.visible = {place_.folder.string()};
  told_in_ = fs::path(request.folder) / teller_log;
  const Descriptor file = open_log(told_in_);
  program.log = file.get();
  server_->start(program);
}

AgentMessage AgentHost::told() {
  const NodeStatus status = server_->status(teller_of(node_));
  const std::vector<std::string> said = last_lines(told_in_, 1);
  return {AgentVerb::done,
          static_cast<std::int64_t>(status.state),
          0,
          {status.how, said.empty() ? "" : said.back()}};
}

NewsAnswer AgentHost::news(const NewsRequest& request) {
  return {units_ ? units_->status() : server_->status(node_), news_of(request, "")};
}

std::vector<std::string> AgentHost::remarks() const {
  if (!units_) return node_clocks_.remarks();
  std::vector<std::string> all = units_->remarks(node_);
  const NodeStatus watcher = server_->status(node_);
  if (watcher.state == NodeState::exited) {
    all.push_back(fmt::format(
        "the log and the role of node {} are incomplete, because journalctl exited ({})", node_,
        watcher.how));
  }
  return all;
}

// What is there before the node has run must outlast a reset: only what the node itself did not
// sync may be lost.
void AgentHost::make_durable() {
  const Descriptor folder(::open(place_.folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder.is_open() || ::syncfs(folder.get()) != 0)
    throw EnvironmentError("cannot sync", place_.folder.string(), errno);
}

void AgentHost::power_off() {
  if (!no_power_off_.empty()) throw EnvironmentError("cannot reset", "it", EPERM, no_power_off_);
  reset_kernel();
}

// What the kernel's own clock can do is seen by whoever reads it, waits included; to and fro, or
// standing still, or running very wrong only a node's clock can be.
void AgentHost::set_clock(const ClockSetting& setting) {
  ClockSetting rest = setting;
  if (sets_kernel_clock_) {
    const bool can_drift =
        std::abs(setting.drift_ppm) <= HostClock::farthest_ppm || !node_clocks_.has(node_);
    kernel_clock_.set({setting.offset, can_drift ? setting.drift_ppm : 0});
    rest.offset = {};
    if (can_drift) rest.drift_ppm = 0;
    if (rest == ClockSetting{} && !node_clocks_.has(node_)) return;
    if (!no_node_clock_.empty())
      throw EnvironmentError("cannot set", "a strobing or frozen clock", 0, no_node_clock_);
  }
  node_clocks_.set(node_, rest);
}

std::chrono::nanoseconds AgentHost::clock_offset() {
  const auto of_kernel = kernel_clock_.offset();
  return node_clocks_.has(node_) ? of_kernel + node_clocks_.offset(node_) : of_kernel;
}

}  // namespace faultrig::live
