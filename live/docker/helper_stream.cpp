#include "live/docker/helper_stream.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>

#include <array>
#include <cerrno>
#include <utility>

#include "harness/errors.hpp"
#include "live/agent/protocol.hpp"
#include "live/docker/meeting.hpp"

namespace faultrig::live {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::size_t longest_said = 500;

}  // namespace

HelperStream::HelperStream(Container helper, std::string where)
    : helper_(std::move(helper)), where_(std::move(where)), stream_(helper_.attach(true)) {
  const int number = stream_.socket.get();
  ::fcntl(number, F_SETFL, ::fcntl(number, F_GETFL) | O_NONBLOCK);
}

void HelperStream::write(std::string_view bytes, milliseconds patience) {
  const auto deadline = steady_clock::now() + patience;
  while (!bytes.empty()) {
    const ssize_t size = ::send(stream_.socket.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (size > 0) {
      bytes.remove_prefix(static_cast<std::size_t>(size));
    } else if (errno == EAGAIN) {
      if (!await_socket(stream_.socket, POLLOUT, deadline)) {
        throw EnvironmentError("lost", where_ + ": the engine no longer accepts input", 0,
                               "see the engine's log");
      }
    } else if (errno != EINTR) {
      tell_end();
    }
  }
}

std::string HelperStream::read(milliseconds patience) {
  std::array<char, 65536> chunk;
  std::string bytes = std::exchange(stream_.first, "");
  if (bytes.empty()) {
    if (!await_socket(stream_.socket, POLLIN, steady_clock::now() + patience)) return "";
    const ssize_t size = ::read(stream_.socket.get(), chunk.data(), chunk.size());
    if (size < 0 && (errno == EAGAIN || errno == EINTR)) return "";
    if (size <= 0) tell_end();
    bytes.assign(chunk.data(), static_cast<std::size_t>(size));
  }
  std::string output;
  if (!frames_.take(bytes, output))
    throw EnvironmentError("cannot understand", "the engine's output stream for " + where_, EPROTO);
  // Until it greets it says only why it cannot.
  if (!has_greeted_ && said_.size() < longest_said) {
    said_ += output;
    has_greeted_ = said_.find(agent_greeting()) != std::string::npos;
    if (has_greeted_) said_.clear();
  }
  return output;
}

void HelperStream::tell_end() const {
  const ContainerState state = helper_.state();
  std::string what =
      state.running ? "the engine closed its stream" : "it ended with " + how_it_ended(state);
  if (!said_.empty()) what += fmt::format(" after printing: {}", said_);
  throw EnvironmentError(
      "lost", fmt::format("{}: {}", where_, what), 0,
      "its node has no network without it; it may have been killed, so see the engine's log");
}

}  // namespace faultrig::live
