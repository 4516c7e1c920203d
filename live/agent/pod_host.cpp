#include "live/agent/pod_host.hpp"

#include <arpa/inet.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <sstream>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/store.hpp"
#include "live/agent/pod_programs.hpp"
#include "live/agent/protocol.hpp"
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

constexpr std::size_t max_pod_log_line = 1 << 20;  // longer ones are split

bool is_same_file(int descriptor, const std::filesystem::path& path) {
  struct stat open {};
  struct stat named {};
  return ::fstat(descriptor, &open) == 0 && ::stat(path.c_str(), &named) == 0 &&
         open.st_ino == named.st_ino;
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

void ContainerLogDecoder::decode(std::string_view bytes, std::string& output) {
  for (std::size_t end = 0; (end = bytes.find('\n')) != std::string_view::npos;) {
    record_ += bytes.substr(0, end);
    decode_record(record_, output);
    record_.clear();
    bytes.remove_prefix(end + 1);
  }
  record_ += bytes;
}

void ContainerLogDecoder::decode_record(std::string_view record, std::string& output) {
  std::string stream, text;
  if (record.starts_with('{')) {
    try {
      const Value fields = parse_json(record);
      stream = fields.string_or("stream", "");
      text = fields.string_or("log", "");
    } catch (const JsonError&) {
      return;  // reading began in the middle of this record
    }
  } else {
    std::array<std::string_view, 3> head;  // time, stream and tag
    for (std::string_view& field : head) {
      field = record.substr(0, record.find(' '));
      record.remove_prefix(std::min(record.size(), field.size() + 1));
    }
    stream = head[1];
    text = std::string(record) + (head[2].starts_with('P') ? "" : "\n");
  }
  if (stream != "stdout" && stream != "stderr") return;
  std::string& line = partial_[stream == "stderr" ? 1 : 0];
  line += text;
  if (line.size() > max_pod_log_line && !line.ends_with('\n')) line += '\n';
  if (!line.ends_with('\n')) return;
  output += line;
  line.clear();
}

bool PodLogs::exist() const {
  std::error_code missing;
  return std::filesystem::is_directory(folder_, missing);
}

std::filesystem::path PodLogs::path_of(const std::string& container, const Log& log) const {
  return folder_ / container / fmt::format("{}.log", log.restart);
}

void PodLogs::allow(const std::string& container, std::int64_t restart, bool skips_past) {
  const auto [entry, is_new] = logs_.try_emplace(container);
  Log& log = entry->second;
  log.allowed = restart;
  if (!is_new) return;
  log.restart = restart;
  log.file = Descriptor(::open(path_of(container, log).c_str(), O_RDONLY | O_CLOEXEC));
  if (skips_past && log.file.is_open()) ::lseek(log.file.get(), 0, SEEK_END);
}

std::string PodLogs::read() {
  std::string output;
  for (auto& [container, log] : logs_) read(container, log, output);
  return output;
}

void PodLogs::read(const std::string& container, Log& log, std::string& output) {
  for (std::size_t total = 0; total < most_agent_news;) {
    const std::filesystem::path path = path_of(container, log);
    if (!log.file.is_open()) log.file = Descriptor(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
    // kubelet renames a full file. The runtime writes to it until there is a new one.
    const bool is_rotated = log.file.is_open() && ::access(path.c_str(), F_OK) == 0 &&
                            !is_same_file(log.file.get(), path);
    std::array<char, 65536> chunk{};
    const ssize_t size = ::read(log.file.get(), chunk.data(), chunk.size());
    if (size > 0) {
      log.decoder.decode({chunk.data(), static_cast<std::size_t>(size)}, output);
      total += static_cast<std::size_t>(size);
      continue;
    }
    if (!is_rotated && log.restart >= log.allowed) return;
    log.file.reset();
    if (is_rotated) continue;
    ++log.restart;
    log.decoder = {};
  }
}

}  // namespace faultrig::live
