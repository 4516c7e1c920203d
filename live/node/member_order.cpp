#include "live/node/member_order.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <filesystem>
#include <optional>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"
#include "harness/node/message.hpp"
#include "harness/node/node.hpp"
#include "harness/run/member_log.hpp"
#include "harness/store.hpp"
#include "live/ipv4.hpp"
#include "live/spawn/posix.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {
namespace {

namespace fs = std::filesystem;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr milliseconds between_orders{250};
constexpr milliseconds reply_timeout{2'000};  // for an answer
constexpr std::size_t max_reply_size = 1 << 20;

void say_aloud(const std::string& line) {
  const std::string text = line + "\n";
  (void)!::write(STDOUT_FILENO, text.data(), text.size());
}

// Returns false if the disk fails. The nemesis starts no join during a disk fault, but one may be
// injected just after the join has started.
bool reset_data(const MemberOrderThere& order) {
  const auto is_disk_fault = [](int code, const char* what) {
    if (code != EIO && code != ENOSPC) return false;
    say_aloud(fmt::format("waiting for the disk: {}", what));
    return true;
  };
  try {
    for (const auto& entry : fs::directory_iterator(order.folder)) fs::remove_all(entry.path());
    for (const std::string& mark : order.marks) fs::remove(mark);
    write_file(fs::path(order.folder) / joining_file, "");
    // Otherwise a power failure could bring the old files back.
    const Descriptor folder(::open(order.folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (::fsync(folder.get()) != 0) throw EnvironmentError("cannot sync", order.folder, errno);
    return true;
  } catch (const fs::filesystem_error& error) {
    if (!is_disk_fault(error.code().value(), error.what())) throw;
  } catch (const EnvironmentError& error) {
    if (!is_disk_fault(error.error, error.what())) throw;
  }
  return false;
}

// What it prints goes to our log. Returns whether it succeeded.
bool run_member_command(const MemberOrderThere& order) {
  const std::vector<char*> arguments = exec_pointers(order.command);
  const pid_t child = ::fork();
  if (child < 0) throw EnvironmentError("cannot fork", order.command[0], errno);
  if (child == 0) {
    if (::chdir(order.folder.c_str()) == 0) ::execvp(arguments[0], arguments.data());
    ::_exit(127);
  }
  const int status = wait_for_child(child);
  if (WIFEXITED(status) && WEXITSTATUS(status) == 127) {
    throw EnvironmentError("cannot run", order.command[0], ENOENT,
                           order.is_single_attempt ? "correct the command in the manifest"
                                                   : "correct [membership] in the manifest");
  }
  return WIFEXITED(status) && WEXITSTATUS(status) == 0;
}

bool is_ready_for(int socket, short event, steady_clock::time_point deadline) {
  const auto left = std::chrono::ceil<milliseconds>(deadline - steady_clock::now());
  pollfd source{socket, event, 0};
  return left.count() > 0 && ::poll(&source, 1, static_cast<int>(left.count())) > 0;
}

Descriptor connect_to_member(const MemberOrderThere::Peer& peer,
                             steady_clock::time_point deadline) {
  Descriptor socket(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0));
  const int result = connect_socket(socket.get(), peer.ip, static_cast<std::uint16_t>(peer.port));
  if (result != 0 && (errno != EINPROGRESS || !is_ready_for(socket.get(), POLLOUT, deadline)))
    return {};
  return socket;
}

// The first line that comes back; nothing when there is none in time.
std::optional<std::string> ask_member(const MemberOrderThere::Peer& peer, const std::string& line,
                                      milliseconds timeout) {
  const auto deadline = steady_clock::now() + timeout;
  const Descriptor socket = connect_to_member(peer, deadline);
  if (!socket.is_open()) return std::nullopt;
  const auto sent = ::send(socket.get(), line.data(), line.size(), MSG_NOSIGNAL);
  if (sent != static_cast<ssize_t>(line.size())) return std::nullopt;
  std::string answer;
  while (answer.size() < max_reply_size && is_ready_for(socket.get(), POLLIN, deadline)) {
    char chunk[4096];
    const ssize_t size = ::read(socket.get(), chunk, sizeof chunk);
    if (size <= 0) return std::nullopt;
    answer.append(chunk, static_cast<std::size_t>(size));
    if (const auto end = answer.find('\n'); end != std::string::npos) return answer.substr(0, end);
  }
  return std::nullopt;
}

bool ask_peer(const MemberOrderThere& order, const MemberOrderThere::Peer& peer, int number) {
  Value::Map body = order.request.as_map();
  body.emplace_back("msg_id", number);
  const Message request{"a1", peer.name, Value(std::move(body)), nullptr};
  const std::optional<std::string> line =
      ask_member(peer, to_line(request) + "\n",
                 order.is_single_attempt ? single_attempt_timeout : reply_timeout);
  if (!line && order.is_single_attempt) say_aloud(peer.name + " did not answer");
  if (!line) return false;
  try {
    const Value answer = message_from_line(*line).body;
    say_aloud(fmt::format("{} | {}", peer.name, answer.to_string()));
    return answer.string_or("type", "error") != "error";
  } catch (const JsonError&) {
    return false;
  }
}

bool ask_all(const MemberOrderThere& order, int& number) {
  for (const MemberOrderThere::Peer& peer : order.peers) {
    if (ask_peer(order, peer, ++number)) return true;
  }
  return false;
}

}  // namespace

std::string to_text(const MemberOrderThere& order) {
  Value::List peers;
  for (const auto& peer : order.peers)
    peers.push_back(Value::list({peer.name, peer.ip, peer.port}));
  return Value::map({{"folder", order.folder},
                     {"is_new", Value(order.is_new)},
                     {"once", Value(order.is_single_attempt)},
                     {"marks", Value::List(order.marks.begin(), order.marks.end())},
                     {"command", Value::List(order.command.begin(), order.command.end())},
                     {"request", order.request},
                     {"peers", Value(std::move(peers))}})
      .to_string();
}

MemberOrderThere member_order_from(std::string_view text) {
  const Value value = parse_json(text);
  const auto list = [&](const char* name) -> const Value::List& {
    const Value* const found = value.find(name);
    if (found == nullptr || !found->is_list()) throw JsonError(0, "an order without a list");
    return found->as_list();
  };
  MemberOrderThere order;
  order.folder = value.string_or("folder", "/nowhere");
  order.is_new = *value.find("is_new") == Value(true);
  const Value* const once = value.find("once");
  order.is_single_attempt = once != nullptr && *once == Value(true);
  for (const Value& mark : list("marks")) order.marks.push_back(mark.as_string());
  for (const Value& word : list("command")) order.command.push_back(word.as_string());
  if (const Value* request = value.find("request")) order.request = *request;
  for (const Value& peer : list("peers")) {
    const Value::List& parts = peer.as_list();
    order.peers.push_back({parts.at(0).as_string(), parts.at(1).as_string(),
                           static_cast<int>(parts.at(2).as_integer())});
  }
  return order;
}

bool tell_system(const MemberOrderThere& order) {
  while (order.is_new && !reset_data(order)) {
    ::poll(nullptr, 0, static_cast<int>(between_orders.count()));
  }
  if (order.is_new) say_aloud(std::string(data_reset_line));
  int number = 0;
  while (!(order.command.empty() ? ask_all(order, number) : run_member_command(order))) {
    if (order.is_single_attempt) return false;
    ::poll(nullptr, 0, static_cast<int>(between_orders.count()));
  }
  return true;
}

}  // namespace faultrig::live
