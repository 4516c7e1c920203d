#include "live/machine/qmp.hpp"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>
#include <utility>

#include "checkers/history/json.hpp"
#include "harness/errors.hpp"

namespace faultrig::live {
namespace {

using Clock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds patience = std::chrono::minutes(1);

}  // namespace

Qmp::Qmp(Descriptor socket) : socket_(std::move(socket)) {
  if (read(patience).is_nil()) {
    throw EnvironmentError("cannot start", "QEMU", 0, "see its output above");
  }
  ask("qmp_capabilities");
}

Value Qmp::read(std::chrono::milliseconds longest) {
  const auto deadline = Clock::now() + longest;
  while (true) {
    const std::size_t end = waiting_.find('\n');
    if (end != std::string::npos) {
      Value line = parse_json(std::string_view(waiting_).substr(0, end));
      waiting_.erase(0, end + 1);
      return line;
    }
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    pollfd wanted{socket_.get(), POLLIN, 0};
    if (left.count() <= 0 || ::poll(&wanted, 1, static_cast<int>(left.count())) <= 0) return {};
    char chunk[4096];
    const ssize_t size = ::recv(socket_.get(), chunk, sizeof chunk, 0);
    if (size <= 0) return {};
    waiting_.append(chunk, static_cast<std::size_t>(size));
  }
}

// With an open file beside the line, unless it is -1.
void Qmp::send(const std::string& command, const Value& arguments, int file) {
  const Value::Map request = {{"arguments", arguments}, {"execute", Value(command)}};
  std::string line = to_json(Value(request)) + "\n";
  iovec part{line.data(), line.size()};
  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(int))> room{};
  msghdr message{};
  message.msg_iov = &part;
  message.msg_iovlen = 1;
  if (file >= 0) {
    message.msg_control = room.data();
    message.msg_controllen = room.size();
    cmsghdr* const head = CMSG_FIRSTHDR(&message);
    *head = {CMSG_LEN(sizeof file), SOL_SOCKET, SCM_RIGHTS};
    std::memcpy(CMSG_DATA(head), &file, sizeof file);
  }
  if (::sendmsg(socket_.get(), &message, MSG_NOSIGNAL) < 0) {
    throw EnvironmentError("cannot ask", "QEMU to " + command, errno);
  }
}

Value Qmp::ask(const std::string& command, const Value& arguments) {
  send(command, arguments, -1);
  return answer_to(command);
}

void Qmp::give(const std::string& name, const Descriptor& file) {
  send("getfd", Value(Value::Map{{"fdname", Value(name)}}), file.get());
  answer_to("getfd");
}

Value Qmp::answer_to(const std::string& command) {
  while (true) {
    Value answer = read(patience);
    if (answer.is_nil()) throw EnvironmentError("no response from", "QEMU to " + command, 0);
    if (answer.find("event") != nullptr) {
      events_.push_back(std::move(answer));
      continue;
    }
    if (const Value* error = answer.find("error")) {
      throw EnvironmentError("QEMU rejected", command + ": " + error->string_or("desc", ""), 0);
    }
    const Value* result = answer.find("return");
    return result == nullptr ? Value() : *result;
  }
}

Value Qmp::await(const std::string& event, std::chrono::milliseconds longest) {
  const auto deadline = Clock::now() + longest;
  while (true) {
    const auto seen = std::ranges::find_if(
        events_, [&](const Value& one) { return one.string_or("event", "") == event; });
    if (seen != events_.end()) {
      Value found = std::move(*seen);
      events_.erase(seen);
      return found;
    }
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now());
    Value line = left.count() > 0 ? read(left) : Value();
    if (line.is_nil()) return line;
    events_.push_back(std::move(line));
  }
}

}  // namespace faultrig::live
