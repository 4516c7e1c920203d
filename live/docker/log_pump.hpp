// Streams the output of containers into their nodes' logs, with one thread for all of them.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "live/docker/engine_client.hpp"

namespace faultrig::live {

// How long to wait for the rest of a container's output, which the engine sends soon after its
// exit.
inline constexpr std::chrono::seconds log_patience{5};

class LogPump {
 public:
  LogPump();
  ~LogPump();  // what was not yet written is lost
  LogPump(const LogPump&) = delete;
  LogPump& operator=(const LogPump&) = delete;

  // Starts copying `output` to `log`. The node must not have an open stream already.
  void add(const std::string& node, OutputStream output, Descriptor log);
  bool flows(const std::string& node) const;  // whether the node's stream is still open
  // Waits until the engine has closed the node's stream. Returns false on timeout.
  bool await_end(const std::string& node, std::chrono::milliseconds timeout);

 private:
  class Implementation;
  std::unique_ptr<Implementation> implementation_;
};

// Decodes the engine's framing of a container's output (log_frames.cpp). A frame has an 8-byte
// header (the stream, three zeros, a big-endian length) and then that many bytes. Output is passed
// on as it arrives, so a frame is never buffered, whatever length it claims. It does no I/O.
class LogFrames {
 public:
  // Decodes the next bytes of the stream, which may end anywhere, and appends their payload to
  // `output`. After malformed input it returns false and decodes nothing more.
  bool take(std::string_view bytes, std::string& output);

 private:
  static constexpr std::size_t header_size = 8;
  std::array<unsigned char, header_size> header_{};
  std::size_t header_bytes_ = 0;  // how much of the header has arrived
  std::uint64_t left_ = 0;        // the bytes that remain of the current frame
  bool broken_ = false;
};

}  // namespace faultrig::live
