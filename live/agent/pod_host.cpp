#include "live/agent/pod_host.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <sstream>

#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/agent/pod_programs.hpp"
#include "live/node/node_life.hpp"
#include "live/spawn/posix.hpp"
#include "live/spawn/process_stat.hpp"

namespace faultrig::live {
namespace {

constexpr const char* pod_table_file = "table";
constexpr const char* pod_paused_file = "paused";

// An abstract socket name exists once in a network namespace, and is released when we exit.
Descriptor claim_network() {
  Descriptor claim(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const sockaddr_un name{AF_UNIX, "\0faultrig"};
  if (::bind(claim.get(), reinterpret_cast<const sockaddr*>(&name), sizeof name) == 0) return claim;
  throw EnvironmentError("cannot take over", "the pod", errno == EADDRINUSE ? 0 : errno,
                         errno == EADDRINUSE ? "another run of faultrig is testing it" : "");
}

// With several network plugins, kubelet's probes come from the pod's gateway.
std::vector<Ipv4> gateways() {
  std::istringstream lines(text_of_process("/proc/thread-self/net/route"));
  std::vector<Ipv4> found;
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string device, destination;
    std::uint32_t gateway = 0;
    fields >> device >> destination >> std::hex >> gateway;
    if (fields && gateway != 0) found.push_back(ntohl(gateway));
  }
  return found;
}

}  // namespace

PodHost::PodHost(const std::string& uid, const std::filesystem::path& logs, std::string table)
    : processes_(uid),
      logs_(logs),
      table_(std::move(table)),
      folder_(fmt::format("{}/agent-{}", agent_pod_folder, ::getpid())),
      claim_(claim_network()) {
  std::filesystem::create_directories(folder_);
  lock_ = Descriptor(::open(folder_.c_str(), O_RDONLY | O_CLOEXEC));
  if (::flock(lock_.get(), LOCK_EX) != 0) throw EnvironmentError("cannot lock", folder_, errno);
  write_file(folder_ / pod_table_file, table_);
  write_file(folder_ / pod_uid_file, uid);
}

void PodHost::undo() {
  if (commands_ > 0) ::kill(-std::exchange(commands_, 0), SIGKILL);
  links_.undo();
  heal_pod(folder_);
}

AgentMessage PodHost::answer(const AgentMessage& request) {
  switch (request.verb) {
    case AgentVerb::hello: {
      HelloAnswer hello;
      hello.no_filter = PacketFilter::obstacle(table_);
      return to_message(hello);
    }
    case AgentVerb::set_up:
      return to_message(set_up(from_message<PodView>(request)));
    case AgentVerb::start:
      start_commands(from_message<StartRequest>(request));
      return {};
    case AgentVerb::kill: {
      std::vector<std::string> groups = processes_.kill();
      const std::int64_t count = std::ssize(groups);
      groups.erase(std::unique(groups.begin(), groups.end()), groups.end());
      return {AgentVerb::done, count, 0, std::move(groups)};
    }
    case AgentVerb::pause:
      write_file(folder_ / pod_paused_file, "");
      return {AgentVerb::done, processes_.pause()};
    case AgentVerb::resume:
      return {AgentVerb::done, processes_.resume()};
    case AgentVerb::news:
      return to_message(news(from_message<NewsRequest>(request)));
    case AgentVerb::remarks:
      return {AgentVerb::done, logs_.exist() ? 1 : 0};
    case AgentVerb::end:
      undo();
      return {};
    default:
      return links_.answer(request, node_);
  }
}

SetUpAnswer PodHost::set_up(const PodView& view) {
  node_ = view.links.node;
  for (const auto& [container, restart] : view.logs) {
    logs_.allow(container, restart, view.skips_old_logs);
  }
  if (std::exchange(container_id_, view.container_id) != view.container_id) {
    write_file(folder_ / pod_container_file,
               fmt::format("{} {}\n", processes_.first_process_of(container_id_), container_id_));
  }
  if (!view.links.cuts_links) return {"links cannot be cut", "", ""};
  FilterPlan plan{table_, view.links.peers, view.links.clients, view.links.port,
                  {},     view.trusted,     view.is_isolated};
  if (!plan.trusted.empty()) std::ranges::copy(gateways(), std::back_inserter(plan.trusted));
  if (obstacles_) {
    links_.readdress(plan);
  } else {
    obstacles_ = SetUpAnswer{links_.set_up(plan, ShaperTrial::elsewhere), "", ""};
  }
  return *obstacles_;
}

// The command is `faultrig_agent live LIFE`, whose output joins the pod's log.
void PodHost::start_commands(const StartRequest& request) {
  NodeLife life = node_life_from(request.command.back());
  life.folder = folder_;
  life.mark = folder_ / "set-up";
  for (std::vector<std::string>* command : {&life.ready, &life.leader, &life.position}) {
    if (command->empty()) continue;
    command->insert(command->begin(), {agent_pod_program, "kubernetes", "enter", folder_});
  }
  const std::string text = to_text(life);
  Pipe ends = make_pipe();
  command_output_ = std::move(ends.reads);
  const Descriptor sink = std::move(ends.writes);
  ::fcntl(command_output_.get(), F_SETFL, O_NONBLOCK);
  commands_ = ::fork();
  if (commands_ < 0) throw EnvironmentError("cannot start", "the manifest's commands", errno);
  if (commands_ > 0) return;
  ::setpgid(0, 0);
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  ::dup2(::open("/dev/null", O_RDONLY | O_CLOEXEC), STDIN_FILENO);
  ::dup2(sink.get(), STDOUT_FILENO);
  ::dup2(sink.get(), STDERR_FILENO);
  ::execl(agent_pod_program, agent_pod_program, "live", text.c_str(), nullptr);
  ::_exit(127);
}

NewsAnswer PodHost::news(const NewsRequest& request) {
  std::string text = logs_.read();
  std::array<char, 65536> chunk{};  // as much as a pipe holds, so no line is cut
  const ssize_t size = ::read(command_output_.get(), chunk.data(), chunk.size());
  if (size > 0) text.append(chunk.data(), static_cast<std::size_t>(size));
  return {{}, {{request.files.at(0).offset, std::move(text)}}};
}

void heal_pod(const std::filesystem::path& folder) {
  std::error_code ignored;
  try {
    PodProcesses processes(read_file(folder / pod_uid_file));
    if (std::filesystem::exists(folder / pod_paused_file, ignored)) processes.resume();
    const std::string table = read_file(folder / pod_table_file);
    PacketFilter::drop_table(table);
    PacketShaper::remove(table);
  } catch (const std::exception&) {  // the pod is gone, or has been healed already
  }
  std::filesystem::remove_all(folder, ignored);
}

}  // namespace faultrig::live
