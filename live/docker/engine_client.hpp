// A client of the Docker engine's API: HTTP/1.1 over its unix socket, with one connection and a
// deadline for each request.
//
// The API version is negotiated. What we need has not changed since 1.30 (Docker 17.06), so we use
// 1.41 if the engine supports it, and otherwise the nearest version that it does.
// Source: https://docs.docker.com/reference/api/engine/. Cost: about 50 us for a connection.
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "checkers/history/value.hpp"
#include "harness/errors.hpp"
#include "live/switch/descriptor.hpp"

namespace faultrig::live {

struct EngineRequest {
  std::string purpose;  // follows "cannot" in an error message: "start node n1"
  std::string method;
  std::string path;  // with its query, without the version: "/containers/json?all=1"
  std::string body = {};
  std::string content_type = "application/json";
  std::chrono::milliseconds deadline = std::chrono::seconds(30);
};

struct EngineReply {
  unsigned status = 0;
  std::string body;
  bool ok() const { return status / 100 == 2 || status == 304; }  // 304: nothing had to change
};

// What a container writes, from the moment of attaching until it ends.
struct OutputStream {
  Descriptor socket;  // carries LogFrames (log_pump.hpp); the engine closes it at the end
  std::string first;  // the stream's first bytes, which arrived with the HTTP response
};

// Thread-safe. All members throw an EnvironmentError that names the request's purpose, the engine's
// socket, the response and a remedy.
class EngineClient {
 public:
  // Asks the engine for its version.
  explicit EngineClient(std::string socket);

  const std::string& socket() const { return socket_; }
  const std::string& engine_version() const { return engine_version_; }  // "20.10.24"
  const std::string& api_version() const { return api_version_; }        // "1.41"

  // Sends a request and returns the response, whatever its status.
  EngineReply ask(const EngineRequest& request) const;
  // Sends a request and parses the response as JSON (nil if it is empty). Throws for an error
  // status.
  Value ask_value(const EngineRequest& request) const;
  // Like ask_value, but returns the body unparsed.
  std::string ask_ok(const EngineRequest& request) const;
  // Returns a container's output from now on, so attach before starting it to miss nothing. With
  // `input`, writes to the socket go to the container's standard input.
  OutputStream attach(const std::string& container, const std::string& purpose,
                      bool input = false) const;

  // Builds the exception for a request that the engine has rejected.
  EnvironmentError refusal(const EngineRequest& request, const EngineReply& reply) const;

 private:
  std::string socket_;
  std::string engine_version_;
  std::string api_version_;
};

// The socket of the engine that the user means: DOCKER_HOST, else that of the current Docker
// context, else /var/run/docker.sock. Throws EnvironmentError if that is not a unix socket.
std::string engine_socket();

// Returns the API version to use with an engine that supports `oldest` to `newest`, or an empty
// string if none fits. Versions look like "1.41"; a malformed one counts as older than any other.
std::string negotiate_version(std::string_view oldest, std::string_view newest);

}  // namespace faultrig::live
