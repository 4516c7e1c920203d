#include "live/docker/engine_client.hpp"

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/un.h>

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <optional>
#include <utility>
#include <vector>

#include "checkers/history/json.hpp"
#include "checkers/history/whole.hpp"
#include "harness/store.hpp"
#include "live/http/message.hpp"

namespace faultrig::live {
namespace {

constexpr std::uint32_t largest_header = 64 << 10;
constexpr std::uint64_t largest_body = 64 << 20;
constexpr std::size_t longest_socket_path = 107;  // sockaddr_un
constexpr std::size_t longest_message = 2000;

constexpr std::string_view preferred_version = "1.41";
constexpr std::string_view oldest_known_version = "1.30";

std::string remedy_for(int error) {
  switch (error) {
    case ENOENT:
      return "check that Docker is installed and running (sudo systemctl start docker), or choose "
             "another engine with DOCKER_HOST=unix:///PATH";
    case ECONNREFUSED:
      return "the engine has stopped: start it (sudo systemctl start docker), and see its log";
    case EACCES:
    case EPERM:
      return "run as root, or join its group (sudo usermod -aG docker $USER, then log in again)";
    default:
      return "see the engine's log, and `faultrig doctor`";
  }
}

// One request and its answer, on a connection of its own, until the deadline.
class Exchange {
 public:
  Exchange(const std::string& socket, const EngineRequest& request)
      : path_(socket), request_(request), end_(Clock::now() + request.deadline) {
    if (socket.size() > longest_socket_path) {
      throw EnvironmentError(action(), fmt::format("the path {} is too long for a socket", socket),
                             0, "set DOCKER_HOST to a shorter one");
    }
  }

  EngineReply run(std::string_view version) {
    connect();
    send(version, false);
    read(false);
    return {static_cast<unsigned>(answer_.status()), answer_.body()};
  }

  // The answer when the engine did not agree to send a stream.
  std::optional<EngineReply> run_attached(std::string_view version, OutputStream& output) {
    connect();
    send(version, true);
    read(true);
    const int status = answer_.status();
    if (status != 101 && status != 200) {
      answer_.feed("");
      read(false);
      return EngineReply{static_cast<unsigned>(status), answer_.body()};
    }
    output.first = answer_.rest();
    output.socket = std::move(socket_);
    return std::nullopt;
  }

 private:
  using Clock = std::chrono::steady_clock;

  std::string action() const { return fmt::format("cannot {}:", request_.purpose); }
  std::string engine() const { return "the Docker engine at " + path_; }

  void connect() {
    socket_ = Descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
    sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
    path_.copy(address.sun_path, longest_socket_path);
    // An engine whose queue is full lets us wait.
    const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(request_.deadline);
    const timeval patience{.tv_sec = seconds.count() + 1, .tv_usec = 0};
    ::setsockopt(socket_.get(), SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    if (::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) < 0) {
      if (errno == EAGAIN) fail_late();
      throw EnvironmentError(action(), "connecting to the Docker engine at " + path_, errno,
                             remedy_for(errno));
    }
    ::fcntl(socket_.get(), F_SETFL, O_NONBLOCK);
  }

  void send(std::string_view version, bool attaches) {
    std::vector<std::pair<std::string_view, std::string>> headers = {{"Host", "docker"}};
    headers.emplace_back("Connection", attaches ? "Upgrade" : "close");
    if (attaches) headers.emplace_back("Upgrade", "tcp");
    if (!request_.body.empty()) headers.emplace_back("Content-Type", request_.content_type);
    const std::string target =
        version.empty() ? request_.path : fmt::format("/v{}{}", version, request_.path);
    const std::string text = http_request_text(request_.method, target, headers, request_.body);
    for (std::string_view left = text; !left.empty();) {
      wait_for(POLLOUT);
      const ssize_t sent = ::send(socket_.get(), left.data(), left.size(), MSG_NOSIGNAL);
      // An engine that refuses a long body answers before it has read all of it, and hangs up.
      if (sent < 0 && (errno == EPIPE || errno == ECONNRESET)) return;
      if (sent < 0 && errno != EAGAIN && errno != EINTR) fail(std::strerror(errno));
      if (sent > 0) left.remove_prefix(static_cast<std::size_t>(sent));
    }
  }

  // Until there is a header, or all of the answer.
  void read(bool only_header) {
    std::array<char, 64 << 10> chunk;
    while (!(only_header ? answer_.has_header() : answer_.is_whole())) {
      wait_for(POLLIN);
      const ssize_t size = ::recv(socket_.get(), chunk.data(), chunk.size(), 0);
      if (size < 0 && (errno == EAGAIN || errno == EINTR)) continue;
      if (size < 0 && errno != ECONNRESET) fail(std::strerror(errno));
      try {
        if (size <= 0) {
          if (answer_.end()) return;
          fail_hung_up();
        }
        const std::string_view bytes(chunk.data(), static_cast<std::size_t>(size));
        only_header ? answer_.feed_header(bytes) : answer_.feed(bytes);
      } catch (const HttpError& error) {
        fail(error.what());
      }
    }
  }

  // Returns when the socket is ready or broken, which the next call on it tells.
  void wait_for(short events) {
    pollfd waited{socket_.get(), events, 0};
    int ready = 0;
    do {
      const auto left = std::chrono::ceil<std::chrono::milliseconds>(end_ - Clock::now());
      if (left.count() <= 0) fail_late();
      ready = ::poll(&waited, 1, static_cast<int>(left.count()));
    } while (ready == 0 || (ready < 0 && errno == EINTR));
  }

  [[noreturn]] void fail_late() const {
    throw EnvironmentError(
        action(),
        fmt::format("{} did not respond within {} ms", engine(), request_.deadline.count()), 0,
        "it may be overloaded or stopped; see its log");
  }
  [[noreturn]] void fail_hung_up() const {
    throw EnvironmentError(action(), engine() + " closed the connection before it responded", 0,
                           "perhaps " + remedy_for(ECONNREFUSED));
  }
  [[noreturn]] void fail(std::string_view why) const {
    throw EnvironmentError(
        action(), fmt::format("{} sent a response that is not valid HTTP ({})", engine(), why), 0,
        "check that a Docker engine listens on that socket");
  }

  const std::string& path_;
  const EngineRequest& request_;
  Clock::time_point end_;
  Descriptor socket_;
  HttpAnswerReader answer_{{.header = largest_header, .body = largest_body}};
};

// "1.41" as something that can be compared; {0, 0} for what is no version.
std::pair<int, int> version_of(std::string_view text) {
  const std::size_t dot = text.find('.');
  if (dot == text.npos) return {};
  const auto first = whole<int>(text.substr(0, dot));
  const auto second = whole<int>(text.substr(dot + 1));
  if (!first || !second) return {};
  return {*first, *second};
}

std::string variable_or_empty(const char* name) {
  const char* const value = std::getenv(name);
  return value == nullptr ? "" : value;
}

std::filesystem::path docker_config_folder() {
  const std::string named = variable_or_empty("DOCKER_CONFIG");
  return named.empty() ? variable_or_empty("HOME") + "/.docker" : named;
}

// Nil if the file is missing or damaged, which the docker command tolerates too.
Value docker_settings(const std::filesystem::path& file) {
  try {
    return parse_json(read_file(file));
  } catch (const EnvironmentError&) {
    return {};
  } catch (const JsonError&) {
    return {};
  }
}

std::string current_context() {
  std::string named = variable_or_empty("DOCKER_CONTEXT");
  if (!named.empty()) return named;
  return docker_settings(docker_config_folder() / "config.json").string_or("currentContext", "");
}

std::string host_of_context(const std::string& context) {
  const std::filesystem::path folder = docker_config_folder() / "contexts/meta";
  std::error_code missing;
  for (const auto& entry : std::filesystem::directory_iterator(folder, missing)) {
    const Value about = docker_settings(entry.path() / "meta.json");
    const Value* const endpoints = about.find("Endpoints");
    const Value* const docker = endpoints == nullptr ? nullptr : endpoints->find("docker");
    if (about.string_or("Name", "") == context && docker != nullptr)
      return docker->string_or("Host", "");
  }
  throw EnvironmentError("cannot find",
                         fmt::format("the Docker context {} in {}", context, folder.string()), 0,
                         "choose one of `docker context ls`, or set DOCKER_HOST");
}

}  // namespace

std::string negotiate_version(std::string_view oldest, std::string_view newest) {
  const auto top = version_of(newest);
  if (top < version_of(oldest_known_version)) return "";
  if (top < version_of(preferred_version)) return std::string(newest);
  return std::string(version_of(oldest) > version_of(preferred_version) ? oldest
                                                                        : preferred_version);
}

std::string engine_socket() {
  std::string host = variable_or_empty("DOCKER_HOST");
  std::string source = "DOCKER_HOST=" + host;
  if (host.empty()) {
    const std::string context = current_context();
    if (context.empty() || context == "default") return "/var/run/docker.sock";
    host = host_of_context(context);
    source = fmt::format("{} (the Docker context {})", host, context);
  }
  constexpr std::string_view scheme = "unix://";
  if (host.starts_with(scheme)) {
    const std::filesystem::path path = host.substr(scheme.size());
    std::error_code ignored;  // what cannot be looked at is told when it is connected to
    const auto kind = std::filesystem::status(path, ignored).type();
    const bool is_other = std::filesystem::exists(std::filesystem::file_status(kind)) &&
                          kind != std::filesystem::file_type::unknown &&
                          kind != std::filesystem::file_type::socket;
    if (!path.empty() && !is_other) return path;
  }
  throw EnvironmentError("cannot use", "the Docker engine at " + source, 0,
                         "only an engine behind a unix socket can be used: "
                         "DOCKER_HOST=unix:///var/run/docker.sock");
}

EngineClient::EngineClient(std::string socket) : socket_(std::move(socket)) {
  const EngineRequest request{.purpose = "ask the Docker engine for its version",
                              .method = "GET",
                              .path = "/version",
                              .deadline = std::chrono::seconds(10)};
  const Value answer = ask_value(request);  // api_version_ is empty: the path has none yet
  engine_version_ = answer.string_or("Version", "unknown");
  const std::string oldest = answer.string_or("MinAPIVersion", "");
  const std::string newest = answer.string_or("ApiVersion", "");
  api_version_ = negotiate_version(oldest, newest);
  if (!api_version_.empty()) return;
  throw EnvironmentError(
      "cannot use", fmt::format("the Docker engine at {}", socket_), 0,
      fmt::format(
          "it speaks API version `{}`, and {} is the oldest that is supported: use Docker 17.06 "
          "or newer",
          newest, oldest_known_version));
}

EngineReply EngineClient::ask(const EngineRequest& request) const {
  return Exchange(socket_, request).run(api_version_);
}

std::string EngineClient::ask_ok(const EngineRequest& request) const {
  EngineReply reply = ask(request);
  if (!reply.ok()) throw refusal(request, reply);
  return std::move(reply.body);
}

Value EngineClient::ask_value(const EngineRequest& request) const {
  const std::string body = ask_ok(request);
  if (body.empty()) return {};
  try {
    return parse_json(body);
  } catch (const JsonError& error) {
    throw EnvironmentError(
        fmt::format("cannot {}:", request.purpose),
        fmt::format("the Docker engine at {} sent a response that is not valid JSON ({})", socket_,
                    error.what()),
        0, "check that a Docker engine listens on that socket");
  }
}

OutputStream EngineClient::attach(const std::string& container, const std::string& purpose,
                                  bool input) const {
  const EngineRequest request{
      .purpose = purpose,
      .method = "POST",
      .path = fmt::format("/containers/{}/attach?stream=1&stdout=1&stderr=1{}", container,
                          input ? "&stdin=1" : "")};
  OutputStream output;
  const auto reply = Exchange(socket_, request).run_attached(api_version_, output);
  if (reply) throw refusal(request, *reply);
  return output;
}

EnvironmentError EngineClient::refusal(const EngineRequest& request,
                                       const EngineReply& reply) const {
  std::string message = reply.body;
  try {
    message = parse_json(reply.body).string_or("message", message);
  } catch (const JsonError&) {  // as it came
  }
  if (message.size() > longest_message) message = message.substr(0, longest_message) + "...";
  std::string hint;
  if (message.find("no space left on device") != std::string::npos) {
    hint = "free space where the engine keeps its data (`docker system df` shows what it holds)";
  }
  if (message.find("cannot assign requested address") != std::string::npos)
    hint = "docker.address must be an address of the engine's host";
  return {
      fmt::format("cannot {}:", request.purpose),
      fmt::format("the Docker engine at {} says: {} (status {})", socket_, message, reply.status),
      0, hint};
}

}  // namespace faultrig::live
